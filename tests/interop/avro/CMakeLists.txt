# Our half of the suite avro-oracle.
add_executable(avro_answers avro_answers.cc)
target_link_libraries(avro_answers PRIVATE tributary_schema)
tributary_cold(avro_answers)
tributary_precompiled(avro_answers)

# Files of the archive, read by Debian's Avro library for Python.
add_executable(write_hourly_files write_hourly_files.cc)
target_link_libraries(write_hourly_files PRIVATE tributary_archive)
tributary_precompiled(write_hourly_files)
add_dependencies(tested write_hourly_files)
add_test(NAME avro COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/check_avro.py $<TARGET_FILE:write_hourly_files>)

# Our half of the suite column-round-trip.
add_executable(write_registered_files write_registered_files.cc)
target_link_libraries(write_registered_files PRIVATE tributary_archive)
target_include_directories(write_registered_files PRIVATE ${CMAKE_SOURCE_DIR}/tests)
tributary_cold(write_registered_files)
tributary_precompiled(write_registered_files)

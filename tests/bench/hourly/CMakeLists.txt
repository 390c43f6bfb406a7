# hourly_cost: CPU time of the archive's hourly files.
add_executable(hourly_cost main.cc)
target_link_libraries(hourly_cost PRIVATE tributary_archive)
target_include_directories(hourly_cost PRIVATE ${CMAKE_SOURCE_DIR}/tests)
tributary_precompiled(hourly_cost)

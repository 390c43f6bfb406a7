# Files of the archive, read by Debian's Avro library for Python.
add_executable(write_hourly_files write_hourly_files.cc)
target_link_libraries(write_hourly_files PRIVATE tributary_archive)
tributary_precompiled(write_hourly_files)
add_dependencies(tested write_hourly_files)
add_test(NAME avro COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/check_avro.py $<TARGET_FILE:write_hourly_files>)

# The sources in tests/unit/ROOM and its folders make the GoogleTest program ROOM_tests, run by ctest one program a test.
find_package(GTest CONFIG NO_SYSTEM_ENVIRONMENT_PATH)
if(NOT TARGET GTest::gmock)
  message(FATAL_ERROR "The tests need GoogleTest and GoogleMock (libgtest-dev, libgmock-dev). Install both, or pass -DBUILD_TESTING=OFF.")
endif()

# A fixture is in an unnamed namespace of its file, which GCC takes for a header because a unit includes it.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)

# What `make test` builds. The benchmarks, the fuzz targets and the helpers of the suites are not in it.
add_custom_target(tested DEPENDS tributaryd tributary)
function(tributary_test name program)
  add_test(NAME ${name} COMMAND ${program} ${ARGN})
  add_dependencies(tested ${program})
endfunction()

set(shards 8)
if(TRIBUTARY_SANITIZE) # each process needs more CPU and memory
  set(shards 3)
endif()
file(GLOB rooms RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/unit CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/unit/*)
list(PREPEND rooms base) # the others share its precompiled headers, so it must define no macro that they lack
list(REMOVE_DUPLICATES rooms)
foreach(room ${rooms})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS unit/${room}/*.cc)
  if(NOT sources)
    continue()
  endif()
  add_executable(${room}_tests)
  tributary_compile(${room}_tests ${sources})
  # Tests spend their time in the rooms' code, and their own takes three times as long to compile with optimization.
  target_compile_options(${room}_tests PRIVATE -O0)
  target_compile_options(${room}_tests PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-dangling-else>) # GoogleTest's macros contain an else
  get_target_property(home tributary_${room} TRIBUTARY_HOME)
  target_link_libraries(${room}_tests PRIVATE tributary_${room} GTest::gtest GTest::gmock GTest::gtest_main)
  target_include_directories(${room}_tests PRIVATE ${CMAKE_SOURCE_DIR}/src ${home} ${CMAKE_CURRENT_SOURCE_DIR} unit/${room})
  target_compile_definitions(${room}_tests PRIVATE TRIBUTARY_TEST_DATA="${CMAKE_CURRENT_SOURCE_DIR}")
  if(precompiled)
    target_precompile_headers(${room}_tests REUSE_FROM ${precompiled})
  else()
    target_precompile_headers(${room}_tests PRIVATE <tests/unit/pch.h>)
    set(precompiled ${room}_tests)
  endif()
  tributary_optimized_first(${room}_tests)
  add_dependencies(tested ${room}_tests)
  if(room STREQUAL "broker") # these often wait
    add_test(NAME ${room} COMMAND ${CMAKE_SOURCE_DIR}/.ci/shards ${shards} $<TARGET_FILE:${room}_tests>)
    set_tests_properties(${room} PROPERTIES RUN_SERIAL ON)
  else()
    add_test(NAME ${room} COMMAND ${room}_tests)
  endif()
endforeach()
# These need real servers. The suites hdfs and store-* run them.
set_tests_properties(hdfs stores PROPERTIES ENVIRONMENT GTEST_FILTER=-RealHdfs.*:Contract.*)
foreach(room broker erasure link) # for unit/control/test_cluster.h
  target_include_directories(${room}_tests PRIVATE ${CMAKE_SOURCE_DIR}/src/core/control)
endforeach()
target_link_libraries(formats_tests PRIVATE tributary_schema) # it parses their Avro schemas
target_link_libraries(ops_tests PRIVATE rdkafka) # its partitioners are compared with ours

# Debian's own Python: jsonschema comes as a package.
add_test(NAME marathon COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/deploy/marathon/check.py)

foreach(part sim bench fuzz interop/avro interop/stores system/platform)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()

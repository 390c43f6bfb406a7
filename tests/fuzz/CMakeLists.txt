# libFuzzer targets, one a file, with -DTRIBUTARY_FUZZ=ON (clang). The file's name begins with the room it stands on:
# wire_messages.cc links tributary_wire. Run: bin/fuzz_wire_messages -max_total_time=60
if(NOT TRIBUTARY_FUZZ)
  return()
endif()

file(GLOB fuzzers RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cc)
foreach(fuzzer ${fuzzers})
  string(REPLACE ".cc" "" name ${fuzzer})
  string(REGEX REPLACE "_.*" "" room ${name})
  add_executable(fuzz_${name} ${fuzzer})
  target_link_libraries(fuzz_${name} PRIVATE tributary_${room})
  target_include_directories(fuzz_${name} PRIVATE ${CMAKE_SOURCE_DIR}/src)
  tributary_precompiled(fuzz_${name})
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
endforeach()
target_sources(fuzz_group_modern_records PRIVATE ${CMAKE_SOURCE_DIR}/tests/unit/group/memory_environment.cc)

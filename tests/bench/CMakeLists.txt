# tributary_loadgen: the load generator of tests/bench/run; every other folder here may add its own programs.
file(GLOB loadgen_sources CONFIGURE_DEPENDS loadgen/*.cc)
add_executable(tributary_loadgen ${loadgen_sources})
target_link_libraries(tributary_loadgen PRIVATE tributary_client)
tributary_precompiled(tributary_loadgen)

add_executable(failover_gaps failover.cc)
target_link_libraries(failover_gaps PRIVATE rdkafka)

file(GLOB parts RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS */CMakeLists.txt)
foreach(part ${parts})
  get_filename_component(folder ${part} DIRECTORY)
  add_subdirectory(${folder})
endforeach()

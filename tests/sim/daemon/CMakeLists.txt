# daemon_sim: the libraries and the main() of tributaryd and tributary, on a simulated machine. See docs/internals/simulation.md.

# Its definitions of the C library's functions must reach the linker before any library does.
file(GLOB os_sources CONFIGURE_DEPENDS os/*.cc)
add_library(daemon_os OBJECT ${os_sources})
target_link_libraries(daemon_os PUBLIC tributary_base crypto)
target_compile_options(daemon_os PRIVATE -Wp,-U_FORTIFY_SOURCE) # otherwise the headers define some of those functions themselves

file(GLOB daemon_sources CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/src/main/*.cc)
list(FILTER daemon_sources EXCLUDE REGEX "/logging.cc$")
add_library(daemon_main OBJECT)
tributary_compile(daemon_main ${daemon_sources})
target_compile_definitions(daemon_main PRIVATE main=tributaryd_main TRIBUTARY_VERSION="${PROJECT_VERSION}")
target_link_libraries(daemon_main PUBLIC tributary_broker tributary_web tributary_cli tributary_cloud)

file(GLOB world_sources CONFIGURE_DEPENDS *.cc world/*.cc features/*.cc faults/*.cc)
add_library(daemon_world OBJECT)
tributary_compile(daemon_world ${world_sources})
target_include_directories(daemon_world PRIVATE . ${CMAKE_SOURCE_DIR}/src)
target_compile_definitions(daemon_world PRIVATE TRIBUTARY_KNOWN_FAULTS="${CMAKE_CURRENT_SOURCE_DIR}/known-faults.txt")
target_link_libraries(daemon_world PUBLIC daemon_main sim_world)

file(GLOB_RECURSE scenario_sources CONFIGURE_DEPENDS scenarios/*.cc)
add_library(daemon_scenarios OBJECT)
tributary_compile(daemon_scenarios ${scenario_sources})
target_include_directories(daemon_scenarios PRIVATE . ${CMAKE_SOURCE_DIR}/src)
target_link_libraries(daemon_scenarios PUBLIC daemon_world)

target_compile_options(daemon_scenarios PRIVATE -O0) # they spend their time in the daemon
target_precompile_headers(daemon_scenarios PRIVATE <src/pch.h>)
tributary_cold(daemon_main)
tributary_cold(daemon_world)
tributary_precompiled(daemon_world)

add_executable(daemon_sim)
target_link_libraries(daemon_sim PRIVATE daemon_os daemon_main daemon_world daemon_scenarios)
tributary_optimized_first(daemon_sim)
set_target_properties(daemon_sim PROPERTIES ENABLE_EXPORTS ON)
tributary_test(daemon_sim daemon_sim --first 1 --seeds 20)
tributary_test(daemon_scenarios daemon_sim --scenario all --go-on)
add_test(NAME metrics_page COMMAND ${CMAKE_COMMAND} -E env BIN=${CMAKE_RUNTIME_OUTPUT_DIRECTORY} ${PROJECT_SOURCE_DIR}/tests/structure/metrics.py)

if(TRIBUTARY_COVERAGE)
  foreach(room tributary_broker tributary_ops)
    target_compile_options(${room} PRIVATE -fprofile-instr-generate -fcoverage-mapping ${TRIBUTARY_COLD})
    target_link_options(${room} INTERFACE -fprofile-instr-generate LINKER:--undefined=__llvm_profile_write_file)
  endforeach()
endif()

# The same with the faults of the past behind switches, as in the folder above. Only the suite planted-daemon builds it.
set(planted_directory ${CMAKE_CURRENT_BINARY_DIR}/planted)
file(MAKE_DIRECTORY ${planted_directory})
add_executable(planted_daemon EXCLUDE_FROM_ALL)
foreach(folder archive cli control group link ops quorum replica share storage broker_api broker_archive broker_cluster
               broker_controller broker_coordinators broker_links broker_partitions broker_replication broker_shares broker_transactions)
  string(REGEX REPLACE "_.*" "" room ${folder})
  get_target_property(home tributary_${room} TRIBUTARY_HOME)
  file(GLOB_RECURSE sources ${home}/*.cc)
  list(APPEND daemon_originals ${sources})
  list(APPEND daemon_copies ${planted_directory}/planted_${folder}.cc)
  set_source_files_properties(${planted_directory}/planted_${folder}.cc PROPERTIES INCLUDE_DIRECTORIES ${home})
endforeach()
add_custom_command(OUTPUT ${daemon_copies} COMMAND Python3::Interpreter ${switches} write-daemon ${planted_directory}
                   DEPENDS ${switches} past_faults.py made_up_faults.py ../log_faults.py ${daemon_originals})
target_sources(planted_daemon PRIVATE ${daemon_copies})
target_include_directories(planted_daemon PRIVATE ${CMAKE_SOURCE_DIR})
target_compile_definitions(planted_daemon PRIVATE TRIBUTARY_VERSION="${PROJECT_VERSION}")
target_precompile_headers(planted_daemon PRIVATE <src/broker/pch.h> <src/pch.h>)
target_compile_options(planted_daemon PRIVATE -w)
tributary_cold(planted_daemon)
target_link_options(planted_daemon PRIVATE LINKER:--allow-multiple-definition)
target_link_libraries(planted_daemon PRIVATE daemon_os daemon_main daemon_world daemon_scenarios)
set_target_properties(planted_daemon PROPERTIES ENABLE_EXPORTS ON)
add_test(NAME planted_daemon_places COMMAND ${switches} list-daemon)

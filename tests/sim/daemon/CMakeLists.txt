# daemon_sim: the libraries and the main() of tributaryd and tributary, on a simulated machine. See docs/simulation.md.

# Its definitions of the C library's functions must reach the linker before any library does.
file(GLOB os_sources CONFIGURE_DEPENDS os/*.cc)
add_library(daemon_os OBJECT ${os_sources})
target_link_libraries(daemon_os PUBLIC tributary_base crypto)

file(GLOB daemon_sources CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/src/main/*.cc)
list(FILTER daemon_sources EXCLUDE REGEX "/logging.cc$")
add_library(daemon_main OBJECT)
tributary_compile(daemon_main 12 ${daemon_sources})
target_compile_definitions(daemon_main PRIVATE main=tributaryd_main TRIBUTARY_VERSION="${PROJECT_VERSION}")
target_link_libraries(daemon_main PUBLIC tributary_broker tributary_web tributary_cli tributary_cloud)

add_library(daemon_world OBJECT main.cc)
foreach(folder world features faults)
  file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.cc)
  tributary_compile(daemon_world 6 ${sources})
endforeach()
tributary_compile(daemon_world 2 ${CMAKE_CURRENT_SOURCE_DIR}/play.cc ${CMAKE_CURRENT_SOURCE_DIR}/runs.cc)
target_include_directories(daemon_world PRIVATE . ${CMAKE_SOURCE_DIR}/src)
target_compile_definitions(daemon_world PRIVATE TRIBUTARY_KNOWN_FAULTS="${CMAKE_CURRENT_SOURCE_DIR}/known-faults.txt")
target_link_libraries(daemon_world PUBLIC daemon_main sim_world)

foreach(target daemon_main daemon_world)
  tributary_cold(${target})
  tributary_precompiled(${target})
endforeach()

add_executable(daemon_sim)
target_link_libraries(daemon_sim PRIVATE daemon_os daemon_main daemon_world)
set_target_properties(daemon_sim PROPERTIES ENABLE_EXPORTS ON)
add_test(NAME daemon_sim COMMAND daemon_sim --first 1 --seeds 20)

# The same with the faults of the past behind switches, as in the folder above. Only `make planted` builds it.
set(planted_directory ${CMAKE_CURRENT_BINARY_DIR}/planted)
file(MAKE_DIRECTORY ${planted_directory})
add_executable(planted_daemon EXCLUDE_FROM_ALL)
foreach(folder archive cli control link ops quorum replica storage broker_api broker_archive broker_cluster broker_coordinators
               broker_links broker_partitions broker_replication broker_transactions)
  string(REPLACE "_" "/" path ${folder})
  string(REGEX REPLACE "_.*" "" room ${folder})
  file(GLOB sources ${CMAKE_SOURCE_DIR}/src/${path}/*.cc)
  list(APPEND daemon_originals ${sources})
  list(APPEND daemon_copies ${planted_directory}/planted_${folder}.cc)
  set_source_files_properties(${planted_directory}/planted_${folder}.cc PROPERTIES INCLUDE_DIRECTORIES ${CMAKE_SOURCE_DIR}/src/${room})
endforeach()
add_custom_command(OUTPUT ${daemon_copies} COMMAND Python3::Interpreter ${switches} write-daemon ${planted_directory}
                   DEPENDS ${switches} past_faults.py ../switched_faults.py ../log_faults.py ${daemon_originals})
target_sources(planted_daemon PRIVATE ${daemon_copies})
target_include_directories(planted_daemon PRIVATE ${CMAKE_SOURCE_DIR})
target_compile_definitions(planted_daemon PRIVATE TRIBUTARY_VERSION="${PROJECT_VERSION}")
target_precompile_headers(planted_daemon PRIVATE <src/net/pch.h> <src/broker/pch.h> <src/pch.h>)
target_compile_options(planted_daemon PRIVATE -w)
tributary_cold(planted_daemon)
target_link_options(planted_daemon PRIVATE LINKER:--allow-multiple-definition)
target_link_libraries(planted_daemon PRIVATE daemon_os daemon_main daemon_world)
set_target_properties(planted_daemon PROPERTIES ENABLE_EXPORTS ON)
add_test(NAME planted_daemon_places COMMAND ${switches} list-daemon)

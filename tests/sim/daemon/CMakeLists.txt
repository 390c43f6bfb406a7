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
  tributary_compile(daemon_world 12 ${sources})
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

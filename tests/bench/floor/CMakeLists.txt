# tributary_floor: the least that a broker can do for the hot rows of tests/bench/run. Without liburing 2.3 it has only epoll.
add_executable(tributary_floor main.cc epoll.cc partition.cc server.cc ../loadgen/encode.cc)
target_link_libraries(tributary_floor PRIVATE tributary_base)

find_package(PkgConfig QUIET)
if(PKG_CONFIG_FOUND)
  pkg_check_modules(URING QUIET IMPORTED_TARGET liburing>=2.3)
endif()
if(URING_FOUND)
  target_sources(tributary_floor PRIVATE uring.cc)
  target_compile_definitions(tributary_floor PRIVATE TRIBUTARY_FLOOR_URING)
  target_link_libraries(tributary_floor PRIVATE PkgConfig::URING)
endif()

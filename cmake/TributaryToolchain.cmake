# Compiler flags, sanitizers, and the third-party targets every room links by name.
find_package(Threads REQUIRED)
# Packages near the folders of PATH, such as those of an active conda environment, would not match the system's other libraries.
foreach(package fmt spdlog yaml-cpp prometheus-cpp nlohmann_json)
  find_package(${package} CONFIG REQUIRED NO_SYSTEM_ENVIRONMENT_PATH)
endforeach()
# .ci/install unpacks Boost there if an older version is installed.
find_package(Boost 1.81 CONFIG REQUIRED NO_SYSTEM_ENVIRONMENT_PATH PATHS ${CMAKE_SOURCE_DIR}/build/packages/usr)
include_directories(SYSTEM ${Boost_INCLUDE_DIRS})
find_package(Python3 REQUIRED COMPONENTS Interpreter)

add_library(tl_expected INTERFACE)
add_library(prometheus-cpp-core INTERFACE)
target_link_libraries(prometheus-cpp-core INTERFACE prometheus-cpp::core)
# Most brokers never use it, and as a shared library it would take more of their memory.
add_library(protobuf INTERFACE)
target_link_libraries(protobuf INTERFACE -l:libprotobuf.a z)

find_program(MOLD_PROGRAM mold)
if(MOLD_PROGRAM)
  add_link_options(-fuse-ld=mold)
endif()
find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_SOURCE_DIR}/cmake/launch-compiler)
endif()

# Paths relative to the tree: results in the compiler cache fit every clone.
add_compile_options(-ffile-prefix-map=${CMAKE_SOURCE_DIR}=.)
add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor -Wold-style-cast -Wextra-semi -fno-omit-frame-pointer)
if(TRIBUTARY_WERROR)
  add_compile_options(-Werror)
else() # to check format strings takes a fifteenth of the time to compile
  add_compile_definitions(FMT_CONSTEVAL=)
endif()
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_compile_options(-march=x86-64-v2) # cpu_check.cc asks for the same
endif()
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g1")
set(CMAKE_CXX_FLAGS_DEBUG "-O1 -g1")
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options(-Wthread-safety -fpch-instantiate-templates "SHELL:-Xclang -fno-pch-timestamp")
  # The hot paths need as many instructions without vectorized loops, and it takes a tenth of the time to compile to look for them.
  add_compile_options(-fno-vectorize)
  # Debug information has line numbers, but no inlined calls, which would take another tenth.
  set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -gline-directives-only")
endif()
if(TRIBUTARY_SANITIZE)
  add_compile_options(-fsanitize=${TRIBUTARY_SANITIZE} -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${TRIBUTARY_SANITIZE})
endif()
if(TRIBUTARY_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

# Boost.Asio's code that is no template, compiled once. After the flags: sanitizers have to see it.
add_library(tributary_asio STATIC ${CMAKE_SOURCE_DIR}/cmake/asio.cc)
target_compile_definitions(tributary_asio PUBLIC BOOST_ASIO_NO_DEPRECATED BOOST_ASIO_DISABLE_BOOST_REGEX
                                                 BOOST_ASIO_SEPARATE_COMPILATION)
target_link_libraries(tributary_asio PUBLIC Boost::headers Threads::Threads)

add_library(tributary_cpu_check OBJECT ${CMAKE_SOURCE_DIR}/cmake/cpu_check.cc)
target_compile_options(tributary_cpu_check PRIVATE -fno-sanitize=all $<$<STREQUAL:${CMAKE_SYSTEM_PROCESSOR},x86_64>:-march=x86-64>)

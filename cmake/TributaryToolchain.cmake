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
if(MOLD_PROGRAM AND TRIBUTARY_QUICK_BUILD) # version 1.10 crashes on some instrumented programs
  add_link_options(-fuse-ld=mold)
endif()
find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_SOURCE_DIR}/cmake/launch-compiler)
endif()

# Paths relative to the tree: results in the compiler cache fit every clone.
add_compile_options(-ffile-prefix-map=${CMAKE_SOURCE_DIR}=.)
add_compile_options(-Wall -Wextra -Wpedantic -Wnon-virtual-dtor -Wold-style-cast -Wextra-semi -fno-omit-frame-pointer)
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
  add_compile_options(-Wshadow -Wthread-safety -fpch-instantiate-templates "SHELL:-Xclang -fno-pch-timestamp")
  if(TRIBUTARY_QUICK_BUILD)
    # It takes a tenth of the time to compile to look for loops that can be vectorized.
    add_compile_options(-fno-vectorize)
    # Debug information has line numbers, but no inlined calls, which would take another tenth.
    set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -gline-directives-only")
  endif()
else()
  # Initializers leave out members on purpose, and most uses of std::optional look uninitialized to GCC.
  add_compile_options(-Wshadow=local -Wno-missing-field-initializers -Wno-maybe-uninitialized -fpch-preprocess)
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64") # -O2 implies them, and code with -O1 shares its precompiled headers
    add_compile_options(-munroll-only-small-loops -mvzeroupper)
  endif()
endif()
if(NOT TRIBUTARY_QUICK_BUILD)
  # What dpkg-buildflags gives on Debian 13 with hardening=+all.
  add_compile_options(-fPIE -fstack-protector-strong -Wformat -Werror=format-security)
  if(NOT CMAKE_CXX_FLAGS MATCHES "-D_FORTIFY_SOURCE") # a packager may ask for a higher level
    add_compile_options(-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
  endif()
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    add_compile_options(-fstack-clash-protection -fcf-protection)
  elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
    add_compile_options(-fstack-clash-protection -mbranch-protection=standard)
  endif()
  add_link_options(-pie LINKER:-z,relro,-z,now,--build-id)
endif()
if(TRIBUTARY_PROFILE AND NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  message(FATAL_ERROR "TRIBUTARY_PROFILE needs Clang, but the compiler is ${CMAKE_CXX_COMPILER}.")
elseif(TRIBUTARY_PROFILE STREQUAL "generate")
  add_compile_options(-fprofile-generate -g0)
  add_link_options(-fprofile-generate)
elseif(TRIBUTARY_PROFILE)
  if(NOT EXISTS "${TRIBUTARY_PROFILE}")
    message(FATAL_ERROR "There is no profile ${TRIBUTARY_PROFILE}. `make optimized` records one. "
                        "TRIBUTARY_PROFILE must be `generate` or the absolute path of a profile.")
  endif()
  # Without -pgso=false, all code that the training has not reached would be optimized for size.
  add_compile_options(-fprofile-use=${TRIBUTARY_PROFILE} -flto=thin "SHELL:-mllvm -pgso=false" -Wno-backend-plugin -fno-plt)
  add_link_options(-flto=thin LINKER:-plugin-opt=-pgso=false)
  # A broker that often sleeps loses much time to cache misses. lld puts functions that call each other side by side, and the parts of
  # functions that seldom run are moved out of their way.
  add_link_options(-fuse-ld=lld LINKER:-z,keep-text-section-prefix)
  add_link_options($<$<STREQUAL:${CMAKE_SYSTEM_PROCESSOR},x86_64>:-fsplit-machine-functions>)
endif()
if(TRIBUTARY_SANITIZE)
  add_compile_options(-fsanitize=${TRIBUTARY_SANITIZE} -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${TRIBUTARY_SANITIZE})
endif()
if(TRIBUTARY_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

# The C++ library of a compiler that is not the system's goes with the programs, so that they also run on other machines.
foreach(name libstdc++.so.6 libgcc_s.so.1)
  execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=${name} OUTPUT_VARIABLE path OUTPUT_STRIP_TRAILING_WHITESPACE)
  file(REAL_PATH ${path} path)
  if(EXISTS ${path} AND NOT path MATCHES "^(/usr)?/lib")
    configure_file(${path} lib/tributary/${name} COPYONLY)
    install(FILES ${CMAKE_BINARY_DIR}/lib/tributary/${name} DESTINATION lib/tributary)
    set(CMAKE_INSTALL_RPATH $ORIGIN/../lib/tributary)
    set(CMAKE_BUILD_WITH_INSTALL_RPATH ON)
  endif()
endforeach()

# Boost.Asio's code that is no template, compiled once. After the flags: sanitizers have to see it.
add_library(tributary_asio STATIC ${CMAKE_SOURCE_DIR}/cmake/asio.cc)
target_compile_definitions(tributary_asio PUBLIC BOOST_ASIO_NO_DEPRECATED BOOST_ASIO_DISABLE_BOOST_REGEX
                                                 BOOST_ASIO_SEPARATE_COMPILATION)
target_link_libraries(tributary_asio PUBLIC Boost::headers Threads::Threads)

add_library(tributary_cpu_check OBJECT ${CMAKE_SOURCE_DIR}/cmake/cpu_check.cc)
target_compile_options(tributary_cpu_check PRIVATE -fno-sanitize=all $<$<STREQUAL:${CMAKE_SYSTEM_PROCESSOR},x86_64>:-march=x86-64>)

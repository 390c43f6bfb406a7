# The library tributary_build_version. Every build asks git, but the file is written only if the answer has changed.
set(build_version_source ${CMAKE_BINARY_DIR}/build_version.cc)
add_custom_target(describe_tree COMMAND ${CMAKE_SOURCE_DIR}/cmake/build-version ${PROJECT_VERSION} ${build_version_source}
                  BYPRODUCTS ${build_version_source} VERBATIM)
add_library(tributary_build_version STATIC ${build_version_source})
target_include_directories(tributary_build_version PRIVATE ${CMAKE_SOURCE_DIR}/include)

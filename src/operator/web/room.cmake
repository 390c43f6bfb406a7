# The console: esbuild bundles src/operator/console with Debian's React and Chart.js, and embed.py turns the result into a source file.
find_program(ESBUILD_PROGRAM esbuild REQUIRED)
find_path(TRIBUTARY_NODE_MODULES react/package.json PATHS /usr/share/nodejs ENV NODE_PATH NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH REQUIRED)
set(console_from ${CMAKE_SOURCE_DIR}/src/operator/console)
set(console_made ${CMAKE_BINARY_DIR}/generated/console)
file(GLOB_RECURSE console_sources CONFIGURE_DEPENDS ${console_from}/*)

add_custom_command(
  OUTPUT ${console_made}/files.cc
  COMMAND ${CMAKE_COMMAND} -E env NODE_PATH=${TRIBUTARY_NODE_MODULES} ${ESBUILD_PROGRAM} ${console_from}/main.tsx --bundle --minify
          --jsx=automatic --define:process.env.NODE_ENV="production" --log-level=warning --outfile=${console_made}/console.js
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_SOURCE_DIR}/src/operator/web/embed.py ${console_made}/files.cc ${console_from}/index.html
          ${console_from}/icon.svg ${console_made}/console.js ${console_made}/console.css
  DEPENDS ${console_sources} ${CMAKE_SOURCE_DIR}/src/operator/web/embed.py
  COMMENT "Bundling the console"
  VERBATIM)
target_sources(tributary_web PRIVATE ${console_made}/files.cc)

# What `cmake --install` copies: both programs, the unit file, manual pages, completions, documentation and example configurations.
include(GNUInstallDirs)
set(made ${CMAKE_BINARY_DIR}/installed)
set(scripts ${made}/tributary.bash ${made}/_tributary ${made}/tributary.fish)
set(pages ${made}/tributary.1 ${made}/tributaryd.8)
file(MAKE_DIRECTORY ${made})
add_custom_command(
  OUTPUT ${scripts} ${pages}
  COMMAND tributary completion bash > ${made}/tributary.bash
  COMMAND tributary completion zsh > ${made}/_tributary
  COMMAND tributary completion fish > ${made}/tributary.fish
  COMMAND tributary man > ${made}/tributary.1
  COMMAND ${CMAKE_SOURCE_DIR}/packaging/manual $<TARGET_FILE:tributaryd> > ${made}/tributaryd.8
  DEPENDS tributary tributaryd ${CMAKE_SOURCE_DIR}/packaging/manual ${CMAKE_SOURCE_DIR}/packaging/tributaryd.h2m
  COMMENT "Writing manual pages and completions"
  VERBATIM)
add_custom_target(installed COMMAND Python3::Interpreter ${CMAKE_SOURCE_DIR}/packaging/copy-docs ${made}/doc DEPENDS ${scripts} ${pages})

install(TARGETS tributaryd tributary)
install(FILES ${made}/tributary.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES ${made}/tributaryd.8 DESTINATION ${CMAKE_INSTALL_MANDIR}/man8)
install(FILES ${made}/tributary.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME tributary)
install(FILES ${made}/_tributary DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/site-functions)
install(FILES ${made}/tributary.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
install(DIRECTORY ${made}/doc/ DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(FILES packaging/debian/copyright DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(CODE "set(unit \"${CMAKE_SOURCE_DIR}/docker/tributaryd.service\")")
install(CODE [[
  file(READ "${unit}" text)
  string(REPLACE /usr/local "${CMAKE_INSTALL_PREFIX}" text "${text}")
  set(unit "${CMAKE_INSTALL_PREFIX}/lib/systemd/system/tributaryd.service")
  message(STATUS "Installing: $ENV{DESTDIR}${unit}")
  file(WRITE "$ENV{DESTDIR}${unit}" "${text}")
]])

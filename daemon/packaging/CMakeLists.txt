# What is installed beside the programs and the man pages, and the Debian package made of it all.
find_program(GZIP gzip REQUIRED)
install(FILES trifecta.conf DESTINATION lib/sysusers.d)
install(FILES alerts.yml dashboard.json DESTINATION share/trifecta)  # for Prometheus and Grafana
# The configuration file is no conffile, because dpkg would stop an upgrade to ask about an edited
# one. postinst copies the short template once, and the commented file is only an example.
install(FILES debian/trifectad.toml DESTINATION share/trifecta)
install(FILES trifectad.toml DESTINATION share/doc/trifecta/examples)
# With the prefix /usr, as in the package, the configuration's directory is in /etc; with another
# one everything stays below it. DESTDIR moves the whole. Debian 12 packages keep units in /lib,
# where later releases forbid files.
cmake_host_system_information(RESULT codename QUERY DISTRIB_VERSION_CODENAME)
if(codename STREQUAL "bookworm")
  set(unit_root "\${root}")
else()
  set(unit_root "\${CMAKE_INSTALL_PREFIX}")
endif()
install(CODE "
  set(root \"\${CMAKE_INSTALL_PREFIX}\")
  if(root STREQUAL /usr)
    set(root \"\")
  endif()
  file(INSTALL TYPE DIRECTORY FILES \"\" DESTINATION \"\${root}/etc/trifecta\")
  file(INSTALL FILES \"${CMAKE_CURRENT_SOURCE_DIR}/trifectad.service\"
       DESTINATION \"${unit_root}/lib/systemd/system\")")
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs DESTINATION share/doc/trifecta)
install(FILES debian/copyright DESTINATION share/doc/trifecta)

set(changelog ${CMAKE_CURRENT_BINARY_DIR}/changelog.gz)
add_custom_command(OUTPUT ${changelog}
                   COMMAND ${GZIP} -9nc ${CMAKE_CURRENT_SOURCE_DIR}/debian/changelog > ${changelog}
                   DEPENDS debian/changelog VERBATIM)
add_custom_target(changelog ALL DEPENDS ${changelog})
install(FILES ${changelog} DESTINATION share/doc/trifecta)

# The command line tool writes its own completions, so that they cannot differ from its options.
set(completions ${CMAKE_CURRENT_BINARY_DIR}/completions)
file(MAKE_DIRECTORY ${completions})
foreach(shell bash zsh fish)
  add_custom_command(OUTPUT ${completions}/${shell}
                     COMMAND trifecta completion ${shell} > ${completions}/${shell}
                     DEPENDS trifecta VERBATIM)
endforeach()
add_custom_target(completions ALL
                  DEPENDS ${completions}/bash ${completions}/zsh ${completions}/fish)
install(FILES ${completions}/bash RENAME trifecta
        DESTINATION share/bash-completion/completions)
install(FILES ${completions}/zsh RENAME _trifecta DESTINATION share/zsh/vendor-completions)
install(FILES ${completions}/fish RENAME trifecta.fish
        DESTINATION share/fish/vendor_completions.d)

# CPack's Debian generator: dependencies from the libraries that the programs are linked with, and
# the files of debian/ as they are.
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_DIRECTORY ${CMAKE_BINARY_DIR}/package)
set(CPACK_PACKAGE_CONTACT "The Trifecta authors <maintainers@trifecta.invalid>")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS "systemd | systemd-standalone-sysusers, debconf (>= 0.5) | debconf-2.0")
set(CPACK_DEBIAN_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "masterless distributed autocomplete database")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION
"Trifecta stores weighted words and items durably and returns ranked
completions over HTTP and from the command line. Words match by prefix. Items,
such as products or places, match by any of their terms and can be filtered
by tags.

This package contains the server, trifectad, and the CLI, trifecta.")
foreach(script templates config postinst prerm postrm)
  list(APPEND CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${CMAKE_CURRENT_SOURCE_DIR}/debian/${script})
endforeach()
include(CPack)

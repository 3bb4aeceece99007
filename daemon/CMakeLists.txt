# The protocols: what coordinators, replicas and members say to each other, without sockets, threads
# or clocks, so that tests and simulations run the same code as the daemon.
file(GLOB replication_sources CONFIGURE_DEPENDS topology/*.cc replication/*.cc catalog/*.cc
     search/*.cc repair/*.cc update/*.cc)
add_library(trifecta_replication STATIC ${replication_sources})
trifecta_compile_by_folder(trifecta_replication)
target_link_libraries(trifecta_replication PUBLIC trifecta_net trifecta_storage)

# The formats of other releases. `trifecta check` reads them too.
file(GLOB upgrade_sources CONFIGURE_DEPENDS upgrade/*.cc)
add_library(trifecta_upgrade STATIC ${upgrade_sources})
trifecta_compile_by_folder(trifecta_upgrade)
target_link_libraries(trifecta_upgrade PUBLIC trifecta_net trifecta_storage)

# The daemon: joins the store and the network.
file(GLOB daemon_sources CONFIGURE_DEPENDS *.cc config/*.cc coordinator/*.cc admin/*.cc cluster/*.cc
     api/*.cc api/*/*.cc algolia/*.cc console/*.cc)
list(REMOVE_ITEM daemon_sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cc)
# The status page is written as files that an editor knows, and becomes a part of the program.
# Its modules are joined into one without their imports, so each must follow those that it imports.
set(page_modules dom.js api.js views.js pager.js draft.js draft_controls.js synonyms.js pins.js
                 blocks.js queries.js options_panel.js record.js fields.js look.js explanation.js
                 facets.js results_page.js findings.js fields_editor.js upload.js import_panel.js
                 items_panel.js columns_panel.js site_panel.js collection_page.js cluster.js
                 search_box.js)
foreach(file status_page.html search_view.html data_view.html tuning_view.html install_view.html
             status_page.css collection_page.css search_view.css setup.css trifecta-search.js
             trifecta-search.d.ts ${page_modules})
  file(READ console/page/${file} ${file})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS console/page/${file})
endforeach()
foreach(file ${page_modules})
  string(REGEX REPLACE "\nimport [^;]*;" "" module "${${file}}")
  string(APPEND page_script "${module}")
endforeach()
set(console_manual ${PROJECT_SOURCE_DIR}/docs/web/console.md)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${console_manual})
file(READ ${console_manual} console_manual)
configure_file(console/page/files.cc.in status_page_files.cc @ONLY)
add_library(trifecta_daemon STATIC ${daemon_sources}
                                   ${CMAKE_CURRENT_BINARY_DIR}/status_page_files.cc)
trifecta_compile_by_folder(trifecta_daemon)
target_link_libraries(trifecta_daemon PUBLIC trifecta_replication trifecta_upgrade
                      PRIVATE PkgConfig::PROMETHEUS PkgConfig::UTF8PROC
                              CLI11::CLI11 tomlplusplus::tomlplusplus)
add_executable(trifectad main.cc)
target_link_libraries(trifectad PRIVATE trifecta_daemon)
install(TARGETS trifectad DESTINATION sbin)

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
file(GLOB daemon_sources CONFIGURE_DEPENDS *.cc config/*.cc collections/*.cc coordinator/*.cc
     admin/*.cc cluster/*.cc api/*.cc api/*/*.cc algolia/*.cc console/*.cc)
list(REMOVE_ITEM daemon_sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cc)
include(console/files.cmake)
add_library(trifecta_daemon STATIC ${daemon_sources}
                                   ${CMAKE_CURRENT_BINARY_DIR}/status_page_files.cc)
trifecta_compile_by_folder(trifecta_daemon)
target_link_libraries(trifecta_daemon PUBLIC trifecta_replication trifecta_upgrade
                      PRIVATE PkgConfig::PROMETHEUS PkgConfig::UTF8PROC PkgConfig::SYSTEMD
                              CLI11::CLI11 tomlplusplus::tomlplusplus)
add_executable(trifectad main.cc)
# Both programs load libarchive on demand. This link makes the package and the image include it.
target_link_libraries(trifectad PRIVATE trifecta_daemon -Wl,--push-state,--no-as-needed
                                        ${LIBARCHIVE_LINK_LIBRARIES} -Wl,--pop-state)
install(TARGETS trifectad DESTINATION sbin)

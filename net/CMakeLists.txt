# HTTP, JSON and the client. Knows nothing of the store but storage/base.
file(GLOB net_sources CONFIGURE_DEPENDS *.cc */*.cc)
file(GLOB client_sources CONFIGURE_DEPENDS client/*.cc)
list(REMOVE_ITEM net_sources ${client_sources})
add_library(trifecta_net STATIC ${net_sources})
trifecta_compile_by_folder(trifecta_net)
# An object of its own, which `./dev httplib` replaces with one built against another version.
set_source_files_properties(http/peer_server.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# Boost.Beast is slow to compile, and this file seldom changes.
set_source_files_properties(http_reply_parser.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_link_libraries(trifecta_net PUBLIC trifecta_records
                      PRIVATE PkgConfig::HTTPLIB PkgConfig::SIMDJSON PkgConfig::ZSTD
                              PkgConfig::OPENSSL)

add_library(trifecta_client STATIC ${client_sources})
trifecta_compile_by_folder(trifecta_client)
target_link_libraries(trifecta_client PUBLIC trifecta_net)

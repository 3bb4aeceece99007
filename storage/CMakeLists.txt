# The store: words on disk and in memory. Knows nothing of the network.
file(GLOB storage_sources CONFIGURE_DEPENDS *.cc */*.cc)
add_library(trifecta_storage STATIC ${storage_sources})
trifecta_compile_by_folder(trifecta_storage)
target_link_libraries(trifecta_storage PUBLIC Threads::Threads PkgConfig::UTF8PROC PkgConfig::ZSTD)

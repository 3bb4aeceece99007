# The store: words on disk and in memory. Knows nothing of the network, and links no parser.
file(GLOB storage_sources CONFIGURE_DEPENDS *.cc */*.cc)
file(GLOB records_sources CONFIGURE_DEPENDS json/*.cc record/*.cc format/*.cc import/*.cc)
list(REMOVE_ITEM storage_sources ${records_sources})
add_library(trifecta_storage STATIC ${storage_sources})
trifecta_compile_by_folder(trifecta_storage)
target_link_libraries(trifecta_storage PUBLIC Threads::Threads PkgConfig::UTF8PROC PkgConfig::ZSTD
                      PRIVATE PkgConfig::ISAL)

# From a user's file to items. Knows nothing of the store but storage/base.
add_library(trifecta_records STATIC ${records_sources})
trifecta_compile_by_folder(trifecta_records)
target_link_libraries(trifecta_records PUBLIC trifecta_storage
                      PRIVATE PkgConfig::SIMDJSON PkgConfig::ZLIB ${LIBCSV}
                              PkgConfig::EXPAT PkgConfig::GUMBO PkgConfig::UCHARDET ${CMAKE_DL_LIBS})
target_include_directories(trifecta_records SYSTEM PUBLIC ${LIBARCHIVE_INCLUDE_DIRS})

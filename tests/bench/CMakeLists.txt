# Programs that measure: bench_NAME.cc becomes bench_NAME, what they share lies beside them and in
# common/, engines/ and items/. `./dev bench` builds and runs them. The stores that ours is compared with
# come from Debian and are used here alone.
pkg_check_modules(PEERS REQUIRED IMPORTED_TARGET lmdb marisa rocksdb sqlite3)
find_library(LEVELDB_LIBRARY leveldb REQUIRED)

file(GLOB bench_sources CONFIGURE_DEPENDS *.cc common/*.cc items/*.cc)
file(GLOB engine_sources CONFIGURE_DEPENDS engines/*.cc)
file(GLOB bench_programs CONFIGURE_DEPENDS bench_*.cc)
list(REMOVE_ITEM bench_sources ${bench_programs})

add_library(bench_support STATIC ${bench_sources} ${engine_sources})
target_link_libraries(bench_support PUBLIC trifecta_support trifecta_client trifecta_storage
                      PRIVATE PkgConfig::PEERS ${LEVELDB_LIBRARY})
trifecta_compile_by_folder(bench_support)
foreach(source ${bench_programs})
  get_filename_component(name ${source} NAME_WE)
  add_executable(${name} ${source})
  target_link_libraries(${name} PRIVATE bench_support)
endforeach()
add_library(bench_catalogs STATIC relevance/catalog_files.cc relevance/judged_queries.cc
                                  relevance/column_queries.cc relevance/column_comparison.cc)
target_link_libraries(bench_catalogs PRIVATE bench_support trifecta_cmd)
target_link_libraries(bench_items PRIVATE bench_catalogs)
target_link_libraries(bench_relevance PRIVATE bench_catalogs)

target_sources(bench_links PRIVATE links/link_set.cc links/link_stores.cc)
# They start the real programs.
foreach(name collections expiry highlights items links relevance scale_out search_box sync tables
             topology)
  add_dependencies(bench_${name} trifecta trifectad)
endforeach()

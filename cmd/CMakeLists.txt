# The command line tool.
find_package(PkgConfig REQUIRED)
pkg_check_modules(LIBARCHIVE REQUIRED IMPORTED_TARGET libarchive)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET expat)
find_package(CLI11 REQUIRED)
find_package(tomlplusplus REQUIRED)
file(GLOB cmd_sources CONFIGURE_DEPENDS *.cc */*.cc)
list(REMOVE_ITEM cmd_sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cc)
add_library(trifecta_cmd STATIC ${cmd_sources})
trifecta_compile_by_folder(trifecta_cmd)
target_link_libraries(trifecta_cmd PUBLIC trifecta_client trifecta_storage trifecta_upgrade
                      PRIVATE CLI11::CLI11 tomlplusplus::tomlplusplus PkgConfig::LIBARCHIVE
                              PkgConfig::ZSTD PkgConfig::EXPAT)
add_executable(trifecta main.cc)
target_link_libraries(trifecta PRIVATE trifecta_cmd)
install(TARGETS trifecta DESTINATION bin)

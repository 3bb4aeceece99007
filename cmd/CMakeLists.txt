# The command line tool.
file(GLOB cmd_sources CONFIGURE_DEPENDS *.cc */*.cc)
list(REMOVE_ITEM cmd_sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cc)
add_library(trifecta_cmd STATIC ${cmd_sources})
trifecta_compile_by_folder(trifecta_cmd)
target_link_libraries(trifecta_cmd PUBLIC trifecta_client trifecta_storage trifecta_upgrade
                      PRIVATE CLI11::CLI11 tomlplusplus::tomlplusplus PkgConfig::ZSTD)
add_executable(trifecta main.cc)
target_link_libraries(trifecta PRIVATE trifecta_cmd)
install(TARGETS trifecta DESTINATION bin)

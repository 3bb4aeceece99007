cmake_minimum_required(VERSION 3.25)
project(trifecta VERSION 0.8.0 LANGUAGES CXX
        DESCRIPTION "A masterless, distributed autocomplete database")

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

option(TRIFECTA_TESTS "build the test programs" ON)
option(TRIFECTA_BENCH "build the benchmark programs (needs the peers' -dev packages)" OFF)
option(TRIFECTA_FUZZ "build the libFuzzer targets (needs Clang)" OFF)
option(TRIFECTA_PRECOMPILE "precompile system headers in a build with tests or fuzz targets" OFF)
option(TRIFECTA_CI "omit the line tables that only a debugger needs" $ENV{TRIFECTA_CI})
set(TRIFECTA_SANITIZE "" CACHE STRING "sanitizers to build with: address,undefined or thread")

find_program(CCACHE ccache)
if(CCACHE)
  # Without the checkout's path in its key, a result serves every checkout.
  set(CMAKE_CXX_COMPILER_LAUNCHER
      env CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=1 ${CCACHE})
  if(TRIFECTA_PRECOMPILE)
    list(INSERT CMAKE_CXX_COMPILER_LAUNCHER 1 CCACHE_SLOPPINESS=pch_defines,time_macros)
  endif()
endif()
add_compile_options(-ffile-prefix-map=${CMAKE_SOURCE_DIR}=.)

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor
                    -Werror=return-type -Werror=unused-result)
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options(-Wthread-safety -Werror=thread-safety)
endif()
if(TRIFECTA_SANITIZE)
  add_compile_options(-fsanitize=${TRIFECTA_SANITIZE} -fno-omit-frame-pointer
                      -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${TRIFECTA_SANITIZE})
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    add_compile_options(-fsanitize-blacklist=${CMAKE_SOURCE_DIR}/tests/uninstrumented.txt)
    # Relocating the sanitizers' tables would take a quarter of a short test's time.
    add_link_options(-fuse-ld=lld -no-pie)
  endif()
elseif(TRIFECTA_CI)
  add_compile_options(-g0)  # line tables take 5% of GCC's time; tests/tsan.supp needs them
endif()
add_compile_definitions(TRIFECTA_VERSION="${PROJECT_VERSION}")
include_directories(${CMAKE_SOURCE_DIR})

# The sources of a folder are compiled as one: two thirds of the time would go into reading the same
# headers again for each. So file-local names are distinct within a folder. A header that is missing
# shows in the preset clang, which compiles each file by itself.
option(TRIFECTA_UNITY "compile the sources of a folder together" ON)
set(TRIFECTA_BY_FILE "" CACHE STRING
    "directories that are compiled file by file nevertheless, such as storage/scan;tests/cmd")
foreach(directory ${TRIFECTA_BY_FILE})
  if(NOT IS_DIRECTORY ${CMAKE_SOURCE_DIR}/${directory} OR directory MATCHES "^\\./|/$")
    message(FATAL_ERROR "TRIFECTA_BY_FILE has ${directory}; expected a directory like storage/scan")
  endif()
endforeach()
function(trifecta_compile_by_folder target)
  if(NOT TRIFECTA_UNITY)
    return()
  endif()
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  foreach(source ${sources})
    cmake_path(GET source PARENT_PATH folder)
    cmake_path(RELATIVE_PATH folder BASE_DIRECTORY ${CMAKE_SOURCE_DIR})
    string(MAKE_C_IDENTIFIER ${folder} group)
    if(NOT folder IN_LIST TRIFECTA_BY_FILE)
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
    endif()
  endforeach()
endfunction()

include(daemon/packaging/libraries.cmake)
add_subdirectory(storage)
add_subdirectory(net)
add_subdirectory(daemon)
add_subdirectory(cmd)
if(TRIFECTA_SANITIZE OR TRIFECTA_FUZZ)  # the image is built without tests/
  include(tests/instrumentation.cmake)
endif()
if(TRIFECTA_TESTS OR TRIFECTA_BENCH OR TRIFECTA_FUZZ)
  enable_testing()
  add_subdirectory(tests)
  if(TRIFECTA_PRECOMPILE)
    include(tests/precompile.cmake)
  endif()
endif()
add_subdirectory(man)
add_subdirectory(daemon/packaging)
# All that is installed, and no test.
add_custom_target(product DEPENDS trifecta trifectad man_pages changelog completions)

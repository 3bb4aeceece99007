# Finds every library, and reports all missing ones in one error.
set(missing_libraries)

# Records DESCRIPTION as missing unless the variable FOUND is true.
macro(trifecta_require found description debian_package)
  if(NOT ${found})
    string(APPEND missing_libraries "\n  ${description} (Debian: ${debian_package})")
  endif()
endmacro()

# Defines the target PkgConfig::NAME.
macro(trifecta_require_module name module debian_package)
  pkg_check_modules(${name} QUIET IMPORTED_TARGET ${module})
  trifecta_require(${name}_FOUND ${module} ${debian_package})
endmacro()

macro(trifecta_require_package name debian_package)
  find_package(${name} QUIET)
  trifecta_require(${name}_FOUND ${name} ${debian_package})
endmacro()

find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)
trifecta_require_module(HTTPLIB cpp-httplib>=0.11.4 libcpp-httplib-dev)
trifecta_require_module(SIMDJSON simdjson libsimdjson-dev)
trifecta_require_module(ZLIB zlib zlib1g-dev)
trifecta_require_module(ZSTD libzstd libzstd-dev)
trifecta_require_module(OPENSSL openssl>=3.0 libssl-dev)
trifecta_require_module(LIBARCHIVE libarchive libarchive-dev)
trifecta_require_module(EXPAT expat libexpat1-dev)
trifecta_require_module(GUMBO gumbo libgumbo-dev)
trifecta_require_module(UTF8PROC libutf8proc libutf8proc-dev)
trifecta_require_module(UCHARDET uchardet libuchardet-dev)
trifecta_require_module(ISAL libisal libisal-dev)
trifecta_require_module(SYSTEMD libsystemd libsystemd-dev)
trifecta_require_module(PROMETHEUS prometheus-cpp-core prometheus-cpp-dev)
trifecta_require_package(CLI11 libcli11-dev)
trifecta_require_package(tomlplusplus libtomlplusplus-dev)
find_library(LIBCSV csv)
trifecta_require(LIBCSV libcsv libcsv-dev)
find_path(BOOST_HEADERS boost/beast/http/parser.hpp)
trifecta_require(BOOST_HEADERS "Boost headers" libboost-dev)
if(TRIFECTA_TESTS OR TRIFECTA_BENCH OR TRIFECTA_FUZZ)
  trifecta_require_package(Catch2 catch2)
endif()

if(missing_libraries)
  message(FATAL_ERROR "cannot configure: these libraries are missing or too old; install their "
                      "development packages, or add their prefix to CMAKE_PREFIX_PATH:"
                      "${missing_libraries}")
endif()
include_directories(SYSTEM ${BOOST_HEADERS})

# One test program a layer, one file a module; each test case is a CTest test of its own.
file(GLOB support_sources CONFIGURE_DEPENDS support/*.cc)
add_library(trifecta_support STATIC ${support_sources})
trifecta_compile_by_folder(trifecta_support)
target_link_libraries(trifecta_support PUBLIC trifecta_storage Catch2::Catch2
                                       PRIVATE PkgConfig::OPENSSL)
target_compile_definitions(trifecta_support PUBLIC
  TRIFECTA_BIN="${CMAKE_BINARY_DIR}/bin" TRIFECTA_SOURCE="${CMAKE_SOURCE_DIR}")
if(TRIFECTA_SANITIZE)
  target_compile_options(trifecta_support PRIVATE -O1)  # the models that tests compare with
  include(sanitizer_exclusions.cmake)
endif()
# Tests link the objects that are shipped, but their own sources are compiled as in the preset dev.
# They keep NDEBUG, on which the size of a Mutex depends.
if(TRIFECTA_TESTS AND CMAKE_BUILD_TYPE STREQUAL "Release")
  target_compile_options(trifecta_support PRIVATE -O1)
  add_compile_options(-O1 -g0)  # a failed check names its own line
endif()

# A test that hangs is stopped after this many seconds. The longest takes a few seconds on an idle
# machine; the rest is for sanitizers and for machines whose cores are busy with something else.
set(test_timeout_seconds 300)
if(CMAKE_CROSSCOMPILING)
  set(test_timeout_seconds 3000)  # under an emulator
endif()
# 20 rounds of killing and restarting the daemon take 20 to 40 s.
set(crash_timeout_seconds 600)

# The program LAYER_tests of all sources in FOLDERS, linked to LIBRARY,
# each test stopped after TIMEOUT seconds; with a fifth argument, only those that have this tag.
function(trifecta_add_tests layer folders library timeout)
  list(TRANSFORM folders APPEND "/*.cc" OUTPUT_VARIABLE patterns)
  file(GLOB sources CONFIGURE_DEPENDS ${patterns})
  list(REMOVE_ITEM sources ${excluded_sources})
  if(NOT sources)  # the thread sanitizer skips every test of the layer
    return()
  endif()
  add_executable(${layer}_tests ${sources})
  if(NOT sources MATCHES "_test\\.cc")
    set_target_properties(${layer}_tests PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
  trifecta_compile_by_folder(${layer}_tests)
  if(TRIFECTA_SANITIZE OR NOT layer MATCHES "sim|storage")
    # A third quicker to compile; models and simulations would run longer than that.
    target_compile_options(${layer}_tests PRIVATE -O0)
  endif()
  target_link_libraries(${layer}_tests PRIVATE ${library} trifecta_support Catch2::Catch2WithMain)
  # Each case starts the program anew, which would relocate its tables each time.
  if(NOT TRIFECTA_SANITIZE)
    target_link_options(${layer}_tests PRIVATE -no-pie)
  endif()
  set(list ${CMAKE_CURRENT_BINARY_DIR}/${layer}_tests.cmake)
  set(tsan_options suppressions=${CMAKE_CURRENT_SOURCE_DIR}/tsan.supp)
  add_custom_command(TARGET ${layer}_tests POST_BUILD BYPRODUCTS ${list}
    COMMAND ${CMAKE_COMMAND} -D PROGRAM=$<TARGET_FILE:${layer}_tests> -D LAYER=${layer}
            -D TIMEOUT=${timeout} -D FILE=${list} -D TAG=${ARGV4}
            -D CATCH_VERSION=${Catch2_VERSION} -D "EMULATOR=${CMAKE_CROSSCOMPILING_EMULATOR}"
            -D ENVIRONMENT=TSAN_OPTIONS=${tsan_options} -D EXCLUSIONS=${excluded_cases_file}
            -P ${CMAKE_CURRENT_SOURCE_DIR}/discover_tests.cmake
    VERBATIM)
  set_property(TARGET ${layer}_tests PROPERTY LINK_DEPENDS ${excluded_cases_file})
  # A preset of which only some programs were built has no list of the others.
  file(WRITE ${list}.include "include(${list} OPTIONAL)\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${list}.include)
endfunction()

if(TRIFECTA_TESTS)
  if(TRIFECTA_SANITIZE STREQUAL "thread")
    set(storage_tag [threads])
  endif()
  trifecta_add_tests(storage "storage;storage/*" trifecta_storage ${test_timeout_seconds}
                     ${storage_tag})
  trifecta_add_tests(records records trifecta_records ${test_timeout_seconds})
  trifecta_add_tests(net "net;net/*" trifecta_client ${test_timeout_seconds})
  # These two also run parts of daemon/coordinator and daemon/cluster.
  trifecta_add_tests(replication "daemon/topology;daemon/replication;daemon/repair;daemon/update"
                     trifecta_daemon ${test_timeout_seconds})
  trifecta_add_tests(sim "sim;sim/collections" trifecta_daemon ${test_timeout_seconds})
  set(daemon_folders daemon daemon/api/search daemon/config daemon/coordinator daemon/admin daemon/cluster
      daemon/api daemon/bulk daemon/collections daemon/algolia daemon/upgrade)
  trifecta_add_tests(daemon "${daemon_folders}" "trifecta_daemon;trifecta_client"
                     ${test_timeout_seconds})
  trifecta_add_tests(cmd "cmd;cmd/*" "trifecta_cmd;PkgConfig::LIBARCHIVE" ${test_timeout_seconds})
  trifecta_add_tests(crash crash trifecta_storage ${crash_timeout_seconds})
  # All of them with ./dev faults.
  trifecta_add_tests(faults faults "trifecta_replication;trifecta_client"
                     ${test_timeout_seconds} [quick])
  target_sources(faults_tests PRIVATE sim/checker.cc sim/history.cc sim/word_timeline.cc
                                      sim/key_order.cc)
  foreach(layer daemon cmd crash faults)  # they start the real programs
    add_dependencies(${layer}_tests trifecta trifectad)
  endforeach()
  # The daemon of the next release, and of the one after it.
  foreach(later 1 2)
    add_executable(trifectad_${later}_later releases/later_release.cc)
    target_compile_definitions(trifectad_${later}_later PRIVATE TRIFECTA_RELEASES_LATER=${later})
    target_link_libraries(trifectad_${later}_later PRIVATE trifecta_daemon)
    add_dependencies(daemon_tests trifectad_${later}_later)
  endforeach()

  # LAYER_tests_httplib_VERSION: the same tests with each cpp-httplib that `./dev httplib` fetched.
  # Its object precedes trifecta_net on the link line, and so replaces the one in there.
  file(GLOB httplib_prefixes CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/build/httplib/*)
  foreach(prefix ${httplib_prefixes})
    cmake_path(GET prefix FILENAME version)
    add_library(httplib_${version} OBJECT EXCLUDE_FROM_ALL ../net/http/peer_server.cc)
    target_include_directories(httplib_${version} SYSTEM PRIVATE ${prefix}/include)
    target_link_libraries(httplib_${version} PRIVATE trifecta_storage)
    foreach(layer net daemon)
      set(program ${layer}_tests_httplib_${version})
      add_executable(${program} EXCLUDE_FROM_ALL $<TARGET_OBJECTS:${layer}_tests>)
      target_link_libraries(${program} PRIVATE httplib_${version} trifecta_${layer}
                                               trifecta_client trifecta_support
                                               Catch2::Catch2WithMain)
    endforeach()
  endforeach()

  file(GLOB tidy_scripts CONFIGURE_DEPENDS tidy/*.sh)
  if(TRIFECTA_SANITIZE)
    set(tidy_scripts)  # they would say the same again
  endif()
  foreach(script ${tidy_scripts})
    get_filename_component(name ${script} NAME_WE)
    string(REPLACE "_" " " name ${name})
    add_test(NAME "tidy: ${name}" COMMAND bash ${script} WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
    set_tests_properties("tidy: ${name}" PROPERTIES
      LABELS tidy TIMEOUT ${test_timeout_seconds} SKIP_REGULAR_EXPRESSION "^skipped: "
      ENVIRONMENT "TRIFECTA_BIN=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
  endforeach()
endif()
if(TRIFECTA_TESTS AND NOT TRIFECTA_SANITIZE)
  # A script that drives the built programs. These run long, so COST makes them start first.
  function(trifecta_add_script_test name script)
    add_test(NAME ${name} COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN}
             WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
    set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT ${crash_timeout_seconds}
      COST 100 LABELS manual ENVIRONMENT "TRIFECTA_BIN=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
  endfunction()
  trifecta_add_script_test("the commands of trifecta-cluster(7)" operators_page.sh)
  trifecta_add_script_test("the commands of the manual" manual_test.sh)
  add_test(NAME "the tables of the benchmark report"
           COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/bench/test_report.py)
  function(trifecta_add_model_test name)
    add_test(NAME ${name}
             COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/collection_model/run_model.py ${ARGN})
    set_tests_properties(${name} PROPERTIES TIMEOUT ${crash_timeout_seconds} COST 100
      LABELS collection_model ENVIRONMENT "TRIFECTA_BIN=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
  endfunction()
  trifecta_add_model_test("a collection keeps what is acknowledged and hides what is hidden")
  trifecta_add_model_test("counts and sorts are exact during loads, checkpoints and kills"
                          --busy --seeds=2)
  trifecta_add_model_test("a key cannot tell apart collections that differ only in private data"
                          --twins --seeds=12)
  trifecta_add_model_test("hits, totals, facets and sorts describe one set" --laws --seeds=12)
  trifecta_add_model_test("counts of several partitions describe one set"
                          --laws --first=13 --seeds=8 --nodes=3)
  trifecta_add_model_test("every write keeps the parts that it does not name" --parts --seeds=9)
  trifecta_add_model_test("writes through any of three nodes keep the parts that they do not name"
                          --parts --first=10 --seeds=6 --nodes=3)
  trifecta_add_script_test("the demo, with and without a terminal" demo_test.sh)
  trifecta_add_script_test("real word lists and a million URLs survive the loss of a node"
                           demo_checks.sh ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
endif()
if(TRIFECTA_FUZZ)
  add_subdirectory(fuzz)
endif()
if(TRIFECTA_BENCH)
  add_subdirectory(bench)
endif()

# Lists the test cases of a Catch2 program as CTest tests, each run in a process of its own. Called
# with -P after the program was built: PROGRAM, LAYER, TIMEOUT (seconds), ENVIRONMENT (NAME=VALUE),
# CATCH_VERSION, FILE (to be written), in a cross-build EMULATOR (a command), and where not all are
# meant, TAG ("[quick]") or EXCLUSIONS (sanitizer_exclusions.txt). A test that prints a line
# "skipped: REASON" counts as skipped, and one that prints a sanitizer's report fails.
#
# Catch2's own CatchAddTests.cmake splits names at semicolons and takes names that begin with "-" for
# options; both then run nothing and pass.
if(CATCH_VERSION VERSION_LESS 3)
  set(list_options --list-test-names-only)
  set(listed_status "^[0-9]+$")  # the number of tests
  set(fail_if_unmatched "-w NoTests")
else()
  set(list_options --list-tests --verbosity quiet --order decl)
  set(listed_status "^0$")
  set(fail_if_unmatched "-w UnmatchedTestSpec")
endif()
set(command ${EMULATOR} ${PROGRAM})
execute_process(COMMAND ${command} ${list_options} ${TAG}
                OUTPUT_VARIABLE names RESULT_VARIABLE status)
if(NOT status MATCHES "${listed_status}" OR names STREQUAL "")
  message(FATAL_ERROR "${PROGRAM} does not list its tests: ${status}")
endif()
list(JOIN command "]==] [==[" command)
string(REGEX REPLACE "[][]" "\\\\\\0" names "${names}")
string(REPLACE ";" "\\;" names "${names}")
string(REPLACE "\n" ";" names "${names}")

if(EXCLUSIONS)
  file(READ ${EXCLUSIONS} exclusions)
endif()

set(script)
foreach(name IN LISTS names)
  if(name STREQUAL "")
    continue()
  endif()
  string(REGEX REPLACE "\\\\([][])" "\\1" name "${name}")
  string(FIND "${exclusions}" "\nboth \"${name}\"\n" excluded_at)
  if(excluded_at GREATER -1)
    continue()
  endif()
  string(REGEX REPLACE "([\\\",])" "\\\\\\1" pattern "${name}")
  string(APPEND script
    "add_test([==[${LAYER}: ${name}]==] [==[${command}]==] [==[\"${pattern}\"]==]\n"
    "         ${fail_if_unmatched})\n"
    "set_tests_properties([==[${LAYER}: ${name}]==] PROPERTIES TIMEOUT ${TIMEOUT} LABELS ${LAYER}\n"
    "                     SKIP_REGULAR_EXPRESSION [==[(^|\n)skipped: ]==]\n"
    "                     FAIL_REGULAR_EXPRESSION [==[SUMMARY: [A-Za-z]+Sanitizer]==]\n"
    "                     ENVIRONMENT [==[${ENVIRONMENT}]==])\n")
endforeach()
file(WRITE ${FILE} "${script}")

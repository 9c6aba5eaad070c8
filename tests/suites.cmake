# cmake -D PROGRAM=... -D OUT=... -D PREFIX=... -D PROPERTIES=... -P suites.cmake: writes what ctest reads, a test for each
# suite of a test program. Under the sanitizers a process for each single test would start for longer than it runs.
# A program ends with 77 if it skipped every test that it was asked to run (support/run_tests.cpp).
execute_process(COMMAND ${PROGRAM} --gtest_list_tests OUTPUT_VARIABLE listed COMMAND_ERROR_IS_FATAL ANY)
string(REGEX MATCHALL "(^|\n)[^ \n]+\\." suites "${listed}")
set(text "")
foreach(suite ${suites})
  string(REGEX REPLACE "^\n|\\.$" "" suite "${suite}")
  string(APPEND text "add_test([=[${PREFIX}${suite}]=] [=[${PROGRAM}]=] [=[--gtest_filter=${suite}.*]=])\n"
                     "set_tests_properties([=[${PREFIX}${suite}]=] PROPERTIES SKIP_RETURN_CODE 77 ${PROPERTIES})\n")
endforeach()
file(WRITE ${OUT} "${text}")

# Gives each test of slow.txt its label. Its time becomes its cost, so that a clean checkout starts the longest first.
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/slow.txt lines REGEX "^ *[0-9]")
foreach(line ${lines})
  string(REGEX MATCH "([0-9]+) +(.*)" line "${line}")
  set_tests_properties("${CMAKE_MATCH_2}" PROPERTIES LABELS slow COST ${CMAKE_MATCH_1})
endforeach()

# A failing test stands in for each program that is not built. It must fail only that program's suite.
set_tests_properties(conformance_test_NOT_BUILT PROPERTIES LABELS slow)
set_tests_properties(mutants_test_NOT_BUILT PROPERTIES LABELS mutants)

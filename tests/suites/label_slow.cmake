# Gives each test of slow.txt its label. Its time becomes its cost, so that a clean checkout starts the longest first.
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/slow.txt lines REGEX "^ *[0-9]")
foreach(line ${lines})
  string(REGEX MATCH "([0-9]+) +(.*)" line "${line}")
  set("cost of ${CMAKE_MATCH_2}" ${CMAKE_MATCH_1})
  list(APPEND tests "${CMAKE_MATCH_2}")
endforeach()
# Versions of CMake add a parameter to a test's name in different ways.
get_cmake_property(lists VARIABLES)
list(FILTER lists INCLUDE REGEX "_test_TESTS$")
foreach(test IN LISTS tests ${lists})
  string(REGEX REPLACE "(<|  #).*" "" cost "cost of ${test}")
  if(DEFINED "${cost}")
    set_tests_properties("${test}" PROPERTIES LABELS slow COST "${${cost}}")
  endif()
endforeach()

# `tools/test tests/protocols` selects this label.
foreach(test IN LISTS conformance_test_TESTS)
  set_tests_properties("${test}" PROPERTIES LABELS protocols_test)
endforeach()

# A failing test stands in for each program that is not built. It must fail only that program's suite.
set_tests_properties(conformance_test_NOT_BUILT PROPERTIES LABELS slow)
set_tests_properties(mutants_test_NOT_BUILT PROPERTIES LABELS mutants)

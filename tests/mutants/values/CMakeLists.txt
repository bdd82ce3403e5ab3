# Mutants of value types: each *.patch plants a bug in a building block of the protocols, and the one test file that it
# names must fail (docs/development/testing.md).
#
# A mutant's killer is that test, compiled with the patched header first on the include path. Each killer takes seconds
# to compile, so by default only mutants with "Sample: yes" get one. Every patch is always applied, to check that it
# still fits.
option(FAULTLINE_ALL_MUTANTS "Kill every mutant of a value, not only the samples" OFF)
find_program(PATCH patch REQUIRED)
find_package(GTest CONFIG REQUIRED)
find_package(rapidcheck CONFIG REQUIRED)

# Builds a killer from the given tests and the patched headers in the folder `planted`, and registers it as a test.
function(faultline_killer_of_values name planted verdict)
  add_executable(mutant_of_values_${name} ${ARGN})
  # A patched source takes precedence over the library's copy, whose object file also holds other sources.
  target_link_options(mutant_of_values_${name} PRIVATE -Wl,--allow-multiple-definition)
  if("${ARGN}" MATCHES "/protocols/collector/tiers/")
    target_sources(mutant_of_values_${name} PRIVATE ${CMAKE_SOURCE_DIR}/protocols/collector/tiers/node.cc)
  endif()
  target_include_directories(mutant_of_values_${name} BEFORE PRIVATE ${planted})
  target_link_libraries(mutant_of_values_${name} PRIVATE faultline_harness GTest::gmock GTest::gtest_main rapidcheck
    rapidcheck_gtest)
  target_precompile_headers(mutant_of_values_${name} REUSE_FROM ${FIRST_TEST})  # they contain no project header
  # A planted bug may cause warnings, such as for unused variables.
  target_compile_options(mutant_of_values_${name} PRIVATE -w $<$<CONFIG:Release>:-Og>)
  add_test(NAME mutants.values.${name} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/../kill.sh ${name}
    $<TARGET_FILE:mutant_of_values_${name}> ${verdict} ${CMAKE_CURRENT_SOURCE_DIR}/killers.tsv "*")
  # Shrinking the failing case is unnecessary here.
  set_tests_properties(mutants.values.${name} PROPERTIES TIMEOUT 400
    ENVIRONMENT "RC_PARAMS=seed=20260101 noshrink=1")
endfunction()

file(GLOB MUTANTS CONFIGURE_DEPENDS *.patch)
foreach(patch ${MUTANTS})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patch})
  cmake_path(GET patch STEM name)
  file(STRINGS ${patch} test REGEX "^Test: ")
  string(REGEX REPLACE "^Test: +" "" test "${test}")
  if(NOT test MATCHES "^tests/.*_test\\.cc$" OR NOT EXISTS ${CMAKE_SOURCE_DIR}/${test})
    message(FATAL_ERROR "${patch}: want a line \"Test: FILE\" with one test that is there, not \"${test}\"")
  endif()
  list(APPEND TESTS ${CMAKE_SOURCE_DIR}/${test})
  set(planted ${CMAKE_CURRENT_BINARY_DIR}/${name})
  file(STRINGS ${patch} sources REGEX "^\\+\\+\\+ b/")
  list(TRANSFORM sources REPLACE "^\\+\\+\\+ b/([^ \t]+).*" "\\1")
  foreach(source ${sources})
    if(NOT source MATCHES "^protocols/.*\\.(h|cc)$")
      message(FATAL_ERROR "${patch}: want changes of headers or sources in protocols/")
    endif()
  endforeach()
  list(TRANSFORM sources PREPEND ${planted}/ OUTPUT_VARIABLE outputs)
  list(TRANSFORM sources PREPEND ${CMAKE_SOURCE_DIR}/)
  add_custom_command(OUTPUT ${outputs} DEPENDS ${patch} ${sources} ../plant.sh
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/../plant.sh ${PATCH} ${patch} ${CMAKE_SOURCE_DIR} ${planted} Plants Source Wrong
      Test
    COMMENT "Planting ${name}" VERBATIM)
  list(APPEND PLANTED ${outputs})
  file(STRINGS ${patch} sample REGEX "^Sample: yes$")
  if(sample OR FAULTLINE_ALL_MUTANTS)
    faultline_killer_of_values(${name} ${planted} killed ${CMAKE_SOURCE_DIR}/${test} ${outputs})
  endif()
endforeach()

# The control: the tests must pass without a bug. It reuses the objects of protocols_test.
if(FAULTLINE_UNITY)
  list(TRANSFORM TESTS REPLACE ".*/([^/]+)/[^/]+$" "/unity_\\1_")
else()
  list(TRANSFORM TESTS REPLACE ".*/tests/(.*)" "\\1.o")
endif()
list(REMOVE_DUPLICATES TESTS)
list(JOIN TESTS "|" TESTS)
faultline_killer_of_values(nothing ${CMAKE_SOURCE_DIR} survives $<FILTER:$<TARGET_OBJECTS:protocols_test>,INCLUDE,${TESTS}>)

add_custom_target(mutants_of_values ALL DEPENDS ${PLANTED})
add_test(NAME mutants.values.table COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/table.sh ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(mutants.values.table PROPERTIES TIMEOUT 60)

faultline_suite(mutants)

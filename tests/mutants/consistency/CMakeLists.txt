# Mutants of the consistency checkers: each *.patch plants a bug in one checker, and the checkers' tests must fail
# (docs/development/testing.md).
#
# To keep the build cheap, a mutant's killer compiles only the patched source. It reuses the test objects of
# consistency_test. Each of the other sources gets its own object here, whereas the product has one object for all.
find_program(PATCH patch REQUIRED)
find_package(GTest CONFIG REQUIRED)

# Example histories take no time; random histories take a second or two.
set(RANDOM_HISTORIES "*Agreement.*:AgreementOfRegisters.*:*Proof.*:*ProofOfRegisters.*")
# Excluded: tests of the oracle, the notation and the comparison itself, which do not exercise a checker. Also excluded
# are the fingerprint of all output, which any change would alter, and the slow random histories of transactions.
set(OTHERS "Oracle*:Judgements*:Notation*:RandomHistory*:AgreementBurglars*:ProofOfLongHistories.SequentialAndCausal*:Isolation*")

add_library(faultline_checkers OBJECT EXCLUDE_FROM_ALL ${CONSISTENCY})
target_link_libraries(faultline_checkers PUBLIC faultline_core GTest::gmock)
# same flags as the mutants, which share the precompiled headers
target_compile_options(faultline_checkers PRIVATE -w $<$<CONFIG:Release>:-Og>)
target_precompile_headers(faultline_checkers PRIVATE <algorithm> <map> <numeric> <set> <tuple>
  <invariants/consistency/check.h> <invariants/consistency/saturation.h> <invariants/consistency/search.h>
  <invariants/consistency/words.h>)

# Builds the killer for a source, patched or not, and registers it as a test. A patched header comes first on the
# include path, and is compiled only with its own test file.
function(faultline_killer name source verdict)
  if(source MATCHES "\\.h$")
    string(REGEX REPLACE "/invariants/.*" "" before ${source})
    cmake_path(GET source STEM test)
    add_executable(mutant_${name} ${CMAKE_SOURCE_DIR}/tests/consistency/${test}_test.cc ${source})
    target_include_directories(mutant_${name} BEFORE PRIVATE ${before})
    target_precompile_headers(mutant_${name} REUSE_FROM ${FIRST_TEST})
  else()
    cmake_path(GET source FILENAME replaced)
    add_executable(mutant_${name} ${source} $<TARGET_OBJECTS:consistency_test>
      $<FILTER:$<TARGET_OBJECTS:faultline_checkers>,EXCLUDE,/${replaced}>)
    target_precompile_headers(mutant_${name} REUSE_FROM faultline_checkers)
  endif()
  target_link_libraries(mutant_${name} PRIVATE faultline_harness faultline_consistency GTest::gmock GTest::gtest_main)
  # A planted bug may cause warnings, such as for unused variables.
  target_compile_options(mutant_${name} PRIVATE -w $<$<CONFIG:Release>:-Og>)
  add_test(NAME mutants.consistency.${name} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/../kill.sh ${name}
    $<TARGET_FILE:mutant_${name}> ${verdict} ${CMAKE_CURRENT_SOURCE_DIR}/killers.tsv
    "-${RANDOM_HISTORIES}:${OTHERS}" "${RANDOM_HISTORIES}")
  set_tests_properties(mutants.consistency.${name} PROPERTIES TIMEOUT 400
    ENVIRONMENT "FAULTLINE_HISTORIES=10000")
endfunction()

file(GLOB MUTANTS CONFIGURE_DEPENDS *.patch)
foreach(patch ${MUTANTS})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patch})
  cmake_path(GET patch STEM name)
  file(STRINGS ${patch} source REGEX "^\\+\\+\\+ b/")
  list(LENGTH source files)
  if(NOT files EQUAL 1)
    message(FATAL_ERROR "${patch}: want one patched file, since only that one is compiled anew")
  endif()
  string(REGEX REPLACE "^\\+\\+\\+ b/([^ \t]+).*" "\\1" source "${source}")
  set(planted ${CMAKE_CURRENT_BINARY_DIR}/${name}/${source})
  add_custom_command(OUTPUT ${planted} DEPENDS ${patch} ${CMAKE_SOURCE_DIR}/${source} ../plant.sh
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/../plant.sh ${PATCH} ${patch} ${CMAKE_SOURCE_DIR}
      ${CMAKE_CURRENT_BINARY_DIR}/${name} Plants Source Wrong
    COMMENT "Planting ${name} in ${source}" VERBATIM)
  faultline_killer(${name} ${planted} killed)
endforeach()

# The control: the tests must pass without a bug.
faultline_killer(nothing ${CMAKE_SOURCE_DIR}/invariants/consistency/search.cc survives)

faultline_suite(mutants)

# Every tests/<folder>/*_test.cc becomes one test program per folder, named <folder>_test.
find_package(GTest CONFIG REQUIRED)
find_package(rapidcheck CONFIG REQUIRED)
include(GoogleTest)
option(FAULTLINE_SANITIZER_TESTS "Build only the tests of tests/sanitizers" OFF)

# With the mutants there are some two hundred programs, and gold links them several times as fast.
include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=gold HAS_GOLD)
if(HAS_GOLD AND NOT FAULTLINE_SANITIZE)
  add_link_options(-fuse-ld=gold)
endif()
# gold warns of the symbols of clang's sanitizers, and the default linker takes five times as long as lld.
if(FAULTLINE_SANITIZE AND CMAKE_CXX_COMPILER_ID MATCHES Clang)
  check_linker_flag(CXX -fuse-ld=lld HAS_LLD)
  if(HAS_LLD)
    add_link_options(-fuse-ld=lld)
  endif()
endif()

# Only one small object has the paths of this checkout (paths.h), so that ccache finds all others in every checkout.
set(FAULTLINE_PROGRAM ${CMAKE_BINARY_DIR}/faultline)
if(FAULTLINE_SANITIZER_TESTS)
  set(FAULTLINE_PROGRAM ${CMAKE_CURRENT_BINARY_DIR}/sanitizers/faultline)
endif()
add_library(faultline_test_paths STATIC paths.cc)
target_compile_definitions(faultline_test_paths PRIVATE SOURCE_PATH="${CMAKE_SOURCE_DIR}" BUILD_PATH="${CMAKE_BINARY_DIR}"
  PROGRAM_PATH="${FAULTLINE_PROGRAM}")
target_link_libraries(faultline_test_paths PRIVATE absl::strings)

# Helpers that several test programs use.
file(GLOB HARNESS CONFIGURE_DEPENDS harness/*.cc consistency/*.cc)
list(FILTER HARNESS EXCLUDE REGEX "_test.cc$")
add_library(faultline_harness STATIC ${HARNESS})
target_link_libraries(faultline_harness PUBLIC faultline_scenarios faultline_protocols faultline_consistency
  faultline_test_paths)
target_compile_options(faultline_harness PRIVATE $<$<CONFIG:Release>:-Og>)  # like the tests
file(GLOB ORACLE CONFIGURE_DEPENDS consistency/*.cc)
list(FILTER ORACLE EXCLUDE REGEX "_test.cc$")  # a source with options of its own would leave its unity group
# the oracle tries every order
set_source_files_properties(${ORACLE} PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O1>)
# A new conversation must be found by the test that runs all conversations.
file(GLOB_RECURSE TESTDATA CONFIGURE_DEPENDS testdata/*.txt)
list(FILTER TESTDATA EXCLUDE REGEX "/testdata/messages/")  # tests read these by name, so a change needs no relinking

# Tests of one folder are compiled together, ten at a time, since they share most of their templates.
function(faultline_group_tests target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ${FAULTLINE_UNITY} UNITY_BUILD_MODE GROUP)
  foreach(source ${ARGN})
    cmake_path(GET source PARENT_PATH folder)
    cmake_path(GET folder FILENAME group)
    if(folder MATCHES "/tests/(sim|tools)(/[a-z_/]+)?$")  # these folders are too small for groups of their own
      set(group ${CMAKE_MATCH_1})
    endif()
    if(source MATCHES "/conformance_[a-z_]*\\.cc$")
      set(group conformance)
    elseif(source MATCHES "storm_test\\.cc$")  # separate from the value tests, which mutants link without a world
      set(group storms)
    endif()
    list(LENGTH in_${group} count)
    list(APPEND in_${group} ${source})
    math(EXPR batch "${count} / 10")
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group}_${batch})
  endforeach()
endfunction()

# RapidCheck draws a fresh seed per run unless told: a red test must stay red.
function(faultline_discover_tests target label)
  set(timeout 600)
  if(FAULTLINE_SANITIZER_TESTS)  # they are unoptimised, and so some fifty times as slow
    set(timeout 1200)
  endif()
  # A printed parameter is often a dump of bytes, with addresses, and so no part of a test's name.
  gtest_discover_tests(${target} NO_PRETTY_VALUES DISCOVERY_TIMEOUT 60
    PROPERTIES ENVIRONMENT "RC_PARAMS=seed=20260101" TIMEOUT ${timeout} LABELS ${label})
endfunction()

if(FAULTLINE_SANITIZER_TESTS)
  add_subdirectory(sanitizers)
  add_subdirectory(fuzzers)
  return()
endif()

include(suites/suites.cmake)
add_dependencies(quick_tests lint_planted lint_innocent lint_colliding)

# Most tests include these. An edit of one of them rebuilds every test.
set(OWN_HEADERS invariants/invariant.h scenarios/format/seed_file.h sim/engine/world.h tools/running/experiment.h)

function(faultline_test_program target suite label)
  add_executable(${target} ${ARGN} $<TARGET_OBJECTS:faultline_invariants> $<TARGET_OBJECTS:faultline_bindings>
    $<TARGET_OBJECTS:faultline_tools>)
  add_dependencies(${target} faultline)
  add_dependencies(${suite}_tests ${target})
  faultline_group_tests(${target} ${ARGN})
  target_link_libraries(${target} PRIVATE faultline_harness faultline_scenarios faultline_protocols
    faultline_consistency faultline_fuzz_proto CLI11::CLI11 Threads::Threads GTest::gmock GTest::gtest_main rapidcheck rapidcheck_gtest)
  set_target_properties(${target} PROPERTIES LINK_DEPENDS "${TESTDATA}")
  # The code under test is optimised. A test's cost is mostly compile time, which is a fifth lower with -Og than with
  # -O1. A third of that time goes to third-party headers.
  # GCC 12 warns falsely about `std::string(PATH) + "/x"`, depending on the length of the path.
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-Og>
    $<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds;-Wno-stringop-overflow;-Wno-stringop-overread>)
  if(NOT FIRST_TEST)
    set(FIRST_TEST ${target} PARENT_SCOPE)
    faultline_precompile_headers(${target} <gmock/gmock.h> <gtest/gtest.h> <rapidcheck/gtest.h> <algorithm>
      <chrono> <map> <optional> <set> <string> <variant> <vector> <filesystem> <fstream> <span> <thread>
      <absl/container/btree_map.h> <absl/container/btree_set.h> <absl/container/inlined_vector.h>
      <absl/functional/function_ref.h> <absl/status/statusor.h> <absl/strings/str_cat.h> <absl/strings/str_join.h>
      <google/protobuf/generated_message_reflection.h> <google/protobuf/message.h> <google/protobuf/extension_set.h>
      ${OWN_HEADERS})
  else()
    target_precompile_headers(${target} REUSE_FROM ${FIRST_TEST})
  endif()
  faultline_discover_tests(${target} ${label})
endfunction()

# The conformance tests and the storms make thousands of runs, so only Raft's are among the quick tests.
file(GLOB_RECURSE CONFORMANCE CONFIGURE_DEPENDS protocols/conformance_*_test.cc protocols/*storm_test.cc)
list(FILTER CONFORMANCE EXCLUDE REGEX "/conformance_raft_test")

file(GLOB TEST_FOLDERS CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/*)
if(NOT FAULTLINE_TRACES)
  list(REMOVE_ITEM TEST_FOLDERS programs)
endif()
foreach(folder ${TEST_FOLDERS})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*_test.cc)
  if(NOT sources)
    continue()
  endif()
  list(REMOVE_ITEM sources ${CONFORMANCE})
  set(suite quick)
  if(folder STREQUAL mutants)
    set(suite mutants)
  endif()
  faultline_test_program(${folder}_test ${suite} ${folder}_test ${sources})
endforeach()
faultline_test_program(conformance_test slow slow ${CONFORMANCE})
target_compile_options(consistency_test PRIVATE $<$<CONFIG:Release>:-O1>)  # each mutant of a checker runs these again
add_test(NAME isolation.orders COMMAND consistency_test --gtest_filter=IsolationOrder.AgreesWithTheOracle)
set_tests_properties(isolation.orders PROPERTIES TIMEOUT 900 LABELS searches ENVIRONMENT FAULTLINE_HISTORIES=100000)
add_dependencies(searches_tests consistency_test)

add_subdirectory(campaigns)
add_subdirectory(docs)
add_subdirectory(libraries)
add_subdirectory(lint)
add_subdirectory(properties)
add_subdirectory(mutants)
add_subdirectory(pictures)
add_subdirectory(stored)
add_subdirectory(fuzzers)
target_link_libraries(runtime_test PRIVATE faultline_runtime)
add_subdirectory(runtime)
if(FAULTLINE_TRACES)
  add_subdirectory(programs)
  add_subdirectory(programs/servers)
endif()

# A project outside this tree, built against the installed faultline.
add_test(NAME example COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/examples/try.sh ${CMAKE_BINARY_DIR})
set_tests_properties(example PROPERTIES TIMEOUT 1200)

add_test(NAME example.crashes COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/examples/crashes.sh ${CMAKE_BINARY_DIR})
set_tests_properties(example.crashes PROPERTIES TIMEOUT 1200 SKIP_RETURN_CODE 77)

add_test(NAME example.messages COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/examples/messages.sh ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR})
set_tests_properties(example.messages PROPERTIES TIMEOUT 300 ENVIRONMENT "CXX=${CMAKE_CXX_COMPILER}")
set_tests_properties(example example.crashes example.messages PROPERTIES LABELS projects)

add_test(NAME bootstrap COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/examples/bootstrap.sh ${CMAKE_SOURCE_DIR})
set_tests_properties(bootstrap PROPERTIES TIMEOUT 120)

add_test(NAME other_abseil COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/examples/other_abseil.sh ${CMAKE_BINARY_DIR} ${absl_DIR})
set_tests_properties(other_abseil PROPERTIES LABELS slow)

if(CACHE_SETTINGS AND CMAKE_CXX_COMPILER_ID STREQUAL GNU AND LINUX)
  add_test(NAME compiler_cache COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/examples/compiler_cache.sh ${CCACHE} ${CACHE_SETTINGS})
  set_tests_properties(compiler_cache PROPERTIES LABELS slow)
endif()

add_test(NAME embedding COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/examples/embedding.sh ${CMAKE_SOURCE_DIR})
set_tests_properties(embedding PROPERTIES LABELS slow)

# Regression tests: the seed files of fixed bugs.
add_test(NAME seeds COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/seeds/quick.sh ${FAULTLINE_PROGRAM})
add_test(NAME seeds.measured COMMAND faultline replay ${CMAKE_CURRENT_SOURCE_DIR}/seeds --expect holds --progress never)
set_tests_properties(seeds PROPERTIES TIMEOUT 600)
set_tests_properties(seeds.measured PROPERTIES TIMEOUT 1800 LABELS searches)

foreach(name accounts service known_outages known_delays)
  add_test(NAME ${name} COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/properties/${name}.py ${FAULTLINE_PROGRAM} --seed 1)
  set_tests_properties(${name} PROPERTIES TIMEOUT 300 LABELS slow)
endforeach()

foreach(name used_folders merge_sequences)
  add_test(NAME ${name} COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/properties/${name}.py ${FAULTLINE_PROGRAM})
  set_tests_properties(${name} PROPERTIES TIMEOUT 600 LABELS slow)
endforeach()

add_test(NAME given_loads COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/night/given_loads.py ${FAULTLINE_PROGRAM})
set_tests_properties(given_loads PROPERTIES TIMEOUT 300 LABELS slow)

# A seeded share of the long run.
add_test(NAME night COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/night/run ${FAULTLINE_PROGRAM} --seed 20270102 --percent 1)
set_tests_properties(night PROPERTIES TIMEOUT 900 LABELS slow)

add_subdirectory(suites)

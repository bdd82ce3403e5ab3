# The tests that CI always runs under sanitizers. The presets asan-readers and tsan build them in place of the others.
#
# To save compiling the other bindings, the command line here knows only Raft and the plain backend.
# Each preset also has a planted bug, which its sanitizer must report.

# With much address randomisation, a relocatable program may land in memory that the sanitizers reserve.
add_link_options(-no-pie)

# Only other bindings need this source, which is the slowest to compile. The target `faultline` cannot link without it.
set_source_files_properties(${PROJECT_SOURCE_DIR}/protocols/coordination/service.cc TARGET_DIRECTORY faultline_protocols
  PROPERTIES HEADER_FILE_ONLY ON)

# Each unknown field is compared with all known ones. Unoptimised, the tests that mutate scenarios would take minutes.
set_source_files_properties(${PROJECT_SOURCE_DIR}/scenarios/format/field_guide.cc
  ${PROJECT_SOURCE_DIR}/scenarios/format/meaning.cc TARGET_DIRECTORY faultline_scenarios PROPERTIES COMPILE_OPTIONS -O2)

add_library(raft_binding OBJECT ${PROJECT_BINARY_DIR}/bindings/raft.cc ${PROJECT_SOURCE_DIR}/tools/binding/plain/plain_backend.cc)
target_link_libraries(raft_binding PRIVATE faultline_tools)

function(faultline_with_raft name)
  add_executable(${name} ${ARGN})
  target_link_libraries(${name} PRIVATE raft_binding faultline_invariants faultline_tools faultline_main)
endfunction()
faultline_with_raft(faultline-raft)
set_target_properties(faultline-raft PROPERTIES OUTPUT_NAME faultline)  # tests expect this name in its hints

# Adds a test that COMMAND ends with STATUS and prints TEXT.
function(faultline_expect name status text)
  add_test(NAME ${name} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/expect.sh ${status} ${text} ${ARGN})
  set_tests_properties(${name} PROPERTIES TIMEOUT 600)
endfunction()

function(faultline_sanitized_tests name folder)
  file(GLOB sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/${folder}/*_test.cc)
  list(FILTER sources EXCLUDE REGEX "/service_record_test")  # it needs service.cc
  list(FILTER sources EXCLUDE REGEX "/power_cuts_test")  # its thousands of trials take minutes here
  add_executable(${name} ${sources})
  faultline_group_tests(${name} ${sources})
  target_link_libraries(${name} PRIVATE ${ARGN} faultline_test_paths GTest::gmock GTest::gtest_main rapidcheck
    rapidcheck_gtest)
  faultline_discover_tests(${name} ${name})
endfunction()
faultline_sanitized_tests(runtime_test runtime faultline_runtime)

if(FAULTLINE_SANITIZE STREQUAL thread)
  faultline_with_raft(planted_race planted_race.cc)
  set(CAMPAIGN fuzz ${CMAKE_CURRENT_SOURCE_DIR}/campaign.txtpb --runs 300 --jobs 2 --shrink-events 2000 --progress never)
  faultline_expect(threads.campaign 1 "smallest.seed" $<TARGET_FILE:faultline-raft> ${CAMPAIGN})
  faultline_expect(threads.planted_race 66 "ThreadSanitizer: data race.*planted_race" $<TARGET_FILE:planted_race> ${CAMPAIGN})
  return()
endif()

add_executable(readers_test ../harness/golden.cc)
foreach(pattern core/* protocols/otlp* protocols/tracing/* scenarios/kind scenarios/load scenarios/programs
    scenarios/seed_file scenarios/text scenarios/tier_* tools/inputs/collector_config/* tools/inputs/histories/check*
    tools/inputs/histories/fact_* tools/inputs/histories/field_* tools/inputs/histories/history_events
    tools/inputs/histories/history_file tools/inputs/traces/* tools/binding/tallies/field_* tools/programs/*)
  file(GLOB sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/${pattern}_test.cc)
  if(NOT sources)
    message(FATAL_ERROR "no test matches tests/${pattern}_test.cc")
  endif()
  list(APPEND READERS ${sources})
endforeach()
if(FAULTLINE_TRACES)
  list(APPEND READERS ${PROJECT_SOURCE_DIR}/tests/programs/faults/images_test.cc)
endif()
target_sources(readers_test PRIVATE ${READERS})
faultline_group_tests(readers_test ${READERS})
target_link_libraries(readers_test PRIVATE faultline_invariants faultline_tools faultline_test_paths GTest::gmock
  GTest::gtest_main rapidcheck rapidcheck_gtest)
faultline_discover_tests(readers_test readers_test)

# The sanitizers see the simulated kernel and the tracer, but not the traced guests, whose memory only ptrace reaches.
if(FAULTLINE_TRACES)
  faultline_sanitized_tests(programs_test programs/kernel faultline_tracer)
  add_subdirectory(../programs ${PROJECT_BINARY_DIR}/tests/programs)
endif()

# The fuzzers steer by the coverage of the readers. Counting it in other code adds a third to the compile time.
foreach(target readers_test programs_test runtime_test raft_binding faultline_invariants faultline_sim faultline_kernel
    faultline_tracer)
  if(TARGET ${target})
    target_compile_options(${target} PRIVATE -fno-sanitize=fuzzer-no-link)
  endif()
endforeach()
foreach(group commands parsing reports explaining)
  set_property(SOURCE ${PROJECT_BINARY_DIR}/unity/faultline_tools/unity_${group}_cxx.cxx TARGET_DIRECTORY faultline_tools
    APPEND PROPERTY COMPILE_OPTIONS -fno-sanitize=fuzzer-no-link)
endforeach()
set_property(SOURCE ${PROJECT_SOURCE_DIR}/protocols/collector/tiers/node.cc TARGET_DIRECTORY faultline_protocols
  APPEND PROPERTY COMPILE_OPTIONS -fno-sanitize=fuzzer-no-link)

add_executable(planted_bugs planted_bugs.cc)
target_link_libraries(planted_bugs PRIVATE faultline_core)
faultline_expect(planted.read_past_the_end 134 "Assertion.*size()" $<TARGET_FILE:planted_bugs> past-the-end)
faultline_expect(planted.use_after_free 1 "AddressSanitizer: heap-use-after-free" $<TARGET_FILE:planted_bugs> after-free)
faultline_expect(planted.overflow 1 "signed integer overflow" $<TARGET_FILE:planted_bugs> overflow)

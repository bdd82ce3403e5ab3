# Fuzzers for the readers of untrusted files, with libFuzzer (clang) and sanitizers. tests/fuzzers/hunt builds and runs
# them.
#
# Every source is one fuzzer. They are not part of `all` or of the tests, since a fuzzer runs until it fails or is
# stopped.
if(NOT FAULTLINE_SANITIZE MATCHES "fuzzer-no-link")
  return()
endif()
# Two protocols are enough to test the readers, and seven more would take minutes to compile.
if(TARGET raft_binding)  # in CI, the fuzzers share the build of tests/sanitizers
  add_library(fuzzed_bindings ALIAS raft_binding)
else()
  add_library(fuzzed_bindings OBJECT EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/bindings/raft.cc ${CMAKE_BINARY_DIR}/bindings/gossip.cc)
  target_link_libraries(fuzzed_bindings PUBLIC faultline_scenarios faultline_protocols faultline_invariants CLI11::CLI11)
endif()
file(GLOB FUZZERS CONFIGURE_DEPENDS *.cc)
add_custom_target(fuzzers)
foreach(source ${FUZZERS})
  cmake_path(GET source STEM name)
  add_executable(${name}_fuzzer EXCLUDE_FROM_ALL ${source} $<TARGET_OBJECTS:faultline_tools>
    $<TARGET_OBJECTS:fuzzed_bindings> $<TARGET_OBJECTS:faultline_invariants>)
  target_link_libraries(${name}_fuzzer PRIVATE faultline_scenarios faultline_protocols faultline_consistency
    faultline_fuzz_proto CLI11::CLI11 Threads::Threads)
  target_link_options(${name}_fuzzer PRIVATE -fsanitize=fuzzer)
  add_dependencies(fuzzers ${name}_fuzzer)
endforeach()
target_link_libraries(journal_fuzzer PRIVATE faultline_runtime)

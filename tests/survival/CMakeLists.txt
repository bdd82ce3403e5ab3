# A build of `faultline` whose catalog includes mutants. tests/survival/measure uses it to test whether their seed files
# survive changes of the code. Not part of `all`.
foreach(protocol raft multi_paxos)
  set(NAME ${protocol})
  set(HEADER protocols/consensus/${protocol}.h)
  configure_file(planted.cc.in ${CMAKE_CURRENT_BINARY_DIR}/${protocol}.cc @ONLY)
  list(APPEND PLANTED ${CMAKE_CURRENT_BINARY_DIR}/${protocol}.cc)
endforeach()
add_executable(survivors EXCLUDE_FROM_ALL ${PLANTED} $<TARGET_OBJECTS:faultline_main> $<TARGET_OBJECTS:faultline_tools>
  $<TARGET_OBJECTS:faultline_invariants>)
target_link_libraries(survivors PRIVATE faultline_scenarios faultline_protocols faultline_consistency
  faultline_fuzz_proto CLI11::CLI11 Threads::Threads)

add_test(NAME survival.changes COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/lint.sh ${CMAKE_SOURCE_DIR})
set_tests_properties(survival.changes PROPERTIES TIMEOUT 120)

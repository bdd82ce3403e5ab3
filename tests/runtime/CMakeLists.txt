# Tests of real processes on loopback. Each NAME_test.py is the test node.NAME.
file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
add_custom_target(node_programs ALL DEPENDS faultline faultline-node)
foreach(script ${scripts})
  string(REGEX REPLACE ".*/(.*)_test\\.py$" "node.\\1" name ${script})
  add_test(NAME ${name} COMMAND ${PYTHON_TEST} ${script})
  set_tests_properties(${name} PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77
    ENVIRONMENT "FAULTLINE=$<TARGET_FILE:faultline>;FAULTLINE_NODE=$<TARGET_FILE:faultline-node>")
endforeach()
# Three nodes decode the largest export at the same time, against real timeouts.
set_tests_properties(node.requests PROPERTIES PROCESSORS 2)

add_test(NAME node.guide
  COMMAND sh ${PROJECT_SOURCE_DIR}/tests/docs/guide.sh protocols/running $<TARGET_FILE:faultline> $<TARGET_FILE:faultline-node> curl)
set_tests_properties(node.guide PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)

# A user's protocol and invariant, for `check`.
set(ledger ${PROJECT_SOURCE_DIR}/docs/examples/ledger)
faultline_program(facts_ledger ${ledger}/ledger.cc ${ledger}/never_goes_back.cc)
faultline_server(facts_ledger_server ${ledger}/ledger.h ledger::Node)
foreach(program facts_ledger facts_ledger_server)
  target_compile_options(${program} PRIVATE $<$<CONFIG:Release>:-Og>)
  add_dependencies(node_programs ${program})
endforeach()
set_property(TEST node.facts APPEND PROPERTY ENVIRONMENT
  LEDGER=$<TARGET_FILE:facts_ledger> LEDGER_SERVER=$<TARGET_FILE:facts_ledger_server>)

faultline_suite(servers)

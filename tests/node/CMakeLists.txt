# Tests of real processes on loopback. Each NAME_test.py is the test node.NAME.
file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
add_custom_target(node_programs ALL DEPENDS faultline faultline-node)
foreach(script ${scripts})
  string(REGEX REPLACE ".*/(.*)_test\\.py$" "node.\\1" name ${script})
  add_test(NAME ${name} COMMAND python3 -B ${script})
  set_tests_properties(${name} PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77
    ENVIRONMENT "FAULTLINE=$<TARGET_FILE:faultline>;FAULTLINE_NODE=$<TARGET_FILE:faultline-node>")
endforeach()

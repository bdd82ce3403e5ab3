# Code written for an earlier release must keep compiling.
function(faultline_released_test name script)
  add_test(NAME released.${name} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
  set_tests_properties(released.${name} PROPERTIES TIMEOUT 1200 ENVIRONMENT "CXX=${CMAKE_CXX_COMPILER}")
endfunction()

faultline_released_test(headers headers.sh ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
faultline_released_test(names names/check.sh ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
faultline_released_test(negative negative.sh)
faultline_released_test(namespaces namespaces.sh ${PROJECT_BINARY_DIR})

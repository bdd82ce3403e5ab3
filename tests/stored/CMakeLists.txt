# Files that earlier releases wrote, and a project that follows the manual, must keep working.
function(faultline_stored_test name script)
  add_test(NAME stored.${name} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
  set_tests_properties(stored.${name} PROPERTIES TIMEOUT 1200 ENVIRONMENT "CXX=${CMAKE_CXX_COMPILER}")
endfunction()

faultline_stored_test(files try.sh ${PROJECT_BINARY_DIR})
faultline_stored_test(installation installation.sh ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
faultline_stored_test(headers headers.sh ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR} ${FAULTLINE_HEAP_OPTIONS})
faultline_stored_test(negative negative.sh)
faultline_suite(slow)

if(FAULTLINE_TRACES)
  faultline_stored_test(programs programs.sh $<TARGET_FILE:faultline>)
  set_tests_properties(stored.programs PROPERTIES SKIP_RETURN_CODE 77)
  faultline_suite(servers)
endif()

faultline_stored_test(namespaces namespaces.sh ${PROJECT_BINARY_DIR})
faultline_stored_test(project project.sh ${PROJECT_BINARY_DIR} e2c34b20/example)
faultline_suite(projects)

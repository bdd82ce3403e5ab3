# The tests of a GoogleTest program are known only after the build. So ctest itself labels them, when it reads this
# folder, which must be the last.
set_directory_properties(PROPERTIES TEST_INCLUDE_FILES ${CMAKE_CURRENT_SOURCE_DIR}/label_slow.cmake)

if(FAULTLINE_TRACES)  # the list also has tests of whole programs
  add_test(NAME suites.slow_list COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/check.sh ${CMAKE_CTEST_COMMAND} ${PROJECT_BINARY_DIR})
endif()
add_test(NAME suites.selection COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/selection.sh ${PROJECT_SOURCE_DIR})
faultline_suite(slow)

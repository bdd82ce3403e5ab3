# Test programs like a user's, which the scripts of this folder run.
add_executable(with_googletest program/with_googletest.cc program/highest.cc)
add_executable(without_framework program/without_framework.cc)
foreach(target with_googletest without_framework)
  target_link_libraries(${target} PRIVATE faultline::faultline)
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-Og>)
endforeach()
target_link_libraries(with_googletest PRIVATE GTest::gtest)

add_test(NAME one_verdict COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/one_verdict.py $<TARGET_FILE:with_googletest> --seed 1)
add_test(NAME printed_command COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/printed_command.py
  $<TARGET_FILE:with_googletest> $<TARGET_FILE:without_framework> --seed 1)
set_tests_properties(one_verdict printed_command PROPERTIES TIMEOUT 600)
faultline_suite(slow)

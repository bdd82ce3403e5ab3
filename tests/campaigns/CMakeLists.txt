# Tests the output of `faultline campaign` with other people's programs. A test is skipped if they are not installed.
foreach(name slurm schemas)
  add_test(NAME campaign.${name} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh $<TARGET_FILE:faultline>)
  set_tests_properties(campaign.${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 600)
endforeach()

faultline_suite(campaigns)

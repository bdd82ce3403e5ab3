# Every test belongs to one suite, and tools/test selects suites. A test's label names its suite; without such a label
# it belongs to `quick`. The target SUITE_tests builds all that the suite needs.
foreach(suite quick slow servers searches mutants projects libraries browsers campaigns)
  add_custom_target(${suite}_tests)
  add_dependencies(${suite}_tests faultline)
endforeach()
add_dependencies(slow_tests quick_tests)
foreach(suite servers searches projects)
  add_dependencies(${suite}_tests faultline-node)
endforeach()

set(PYTHON_TEST sh ${CMAKE_CURRENT_LIST_DIR}/python.sh)

# Puts the tests and programs that the current folder has defined so far into SUITE, unless an earlier call took them.
function(faultline_suite suite)
  get_directory_property(taken FAULTLINE_IN_SUITES)
  get_directory_property(tests TESTS)
  get_directory_property(targets BUILDSYSTEM_TARGETS)
  set_property(DIRECTORY PROPERTY FAULTLINE_IN_SUITES ${tests} ${targets})
  list(REMOVE_ITEM tests "" ${taken})
  list(REMOVE_ITEM targets "" ${taken})
  set_property(TEST ${tests} APPEND PROPERTY LABELS ${suite})
  foreach(target ${targets})
    get_target_property(on_request ${target} EXCLUDE_FROM_ALL)
    if(NOT on_request)
      add_dependencies(${suite}_tests ${target})
    endif()
  endforeach()
endfunction()

# Rules that a script checks better than a reader, with a negative test for each.
#
# They use only shell and awk, which every Debian has: tools/test must pass on a machine that has only the compiler.
function(faultline_lint name)
  add_test(NAME lint.${name} COMMAND sh ${ARGN} COMMAND_EXPAND_LISTS)
  set_tests_properties(lint.${name} PROPERTIES TIMEOUT 120)
endfunction()

set(LINT ${CMAKE_CURRENT_SOURCE_DIR})
faultline_lint(includes ${LINT}/includes.sh ${CMAKE_SOURCE_DIR})
faultline_lint(words ${LINT}/words.sh ${CMAKE_SOURCE_DIR})
faultline_lint(facts ${LINT}/facts.sh ${CMAKE_SOURCE_DIR})
faultline_lint(paths ${LINT}/paths.sh ${CMAKE_SOURCE_DIR})
faultline_lint(prose ${LINT}/prose.sh ${CMAKE_SOURCE_DIR})
faultline_lint(format ${LINT}/format.sh ${CMAKE_SOURCE_DIR})
set_tests_properties(lint.format PROPERTIES SKIP_RETURN_CODE 77)
faultline_lint(text_burglars ${LINT}/burglars.sh TEXT ${CMAKE_CURRENT_BINARY_DIR}/burglars)

# Generated protobuf code is in separate libraries, which are exempt.
faultline_lint(symbols ${LINT}/symbols.sh ${CMAKE_NM}
  $<TARGET_FILE:faultline_core> $<TARGET_FILE:faultline_protocols> $<TARGET_FILE:faultline_sim>
  $<TARGET_FILE:faultline_consistency> $<TARGET_OBJECTS:faultline_invariants>)

faultline_lint(namespaces ${LINT}/namespaces.sh ${CMAKE_NM}
  $<TARGET_FILE:faultline_core> $<TARGET_FILE:faultline_protocols> $<TARGET_FILE:faultline_sim>
  $<TARGET_FILE:faultline_consistency> $<TARGET_FILE:faultline_scenarios> $<TARGET_OBJECTS:faultline_invariants>
  $<TARGET_OBJECTS:faultline_bindings> $<TARGET_OBJECTS:faultline_tools> $<TARGET_FILE:faultline_tracer>)
add_library(lint_colliding OBJECT colliding.cc)
faultline_lint(namespace_burglars ${LINT}/namespaces.sh ${CMAKE_NM} $<TARGET_OBJECTS:lint_colliding>)
set_tests_properties(lint.namespace_burglars PROPERTIES PASS_REGULAR_EXPRESSION "namespace raft::inline shipped")

add_library(lint_planted OBJECT planted.cc)
add_library(lint_innocent OBJECT innocent.cc)
find_package(absl CONFIG REQUIRED)
target_link_libraries(lint_planted PRIVATE faultline_options absl::flat_hash_map absl::time)
target_link_libraries(lint_innocent PRIVATE faultline_options absl::btree absl::str_format)
faultline_lint(symbol_burglars ${LINT}/burglars.sh SYMBOLS ${CMAKE_NM} $<TARGET_OBJECTS:lint_planted>)
faultline_lint(symbol_innocents ${LINT}/symbols.sh ${CMAKE_NM} $<TARGET_OBJECTS:lint_innocent>)

# A source that includes generated code without depending on it builds only by chance in a clean tree. Ninja knows which
# files each object has read.
if(CMAKE_GENERATOR STREQUAL Ninja)
  add_test(NAME lint.missing_dependencies COMMAND ${CMAKE_MAKE_PROGRAM} -C ${CMAKE_BINARY_DIR} -t missingdeps)
endif()

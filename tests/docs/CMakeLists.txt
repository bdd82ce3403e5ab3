# Checks of the manual. tests/tools/commands/readme_test.cc plays its commands.
function(faultline_docs_test name script)
  add_test(NAME docs.${name} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
  set_tests_properties(docs.${name} PROPERTIES TIMEOUT 300)
endfunction()

faultline_docs_test(pages pages.sh ${CMAKE_SOURCE_DIR})
faultline_docs_test(links links.sh ${CMAKE_SOURCE_DIR})
faultline_docs_test(installed_links links.sh --install ${CMAKE_BINARY_DIR})
faultline_docs_test(negative negative.sh)
faultline_docs_test(tables tables.sh $<TARGET_FILE:faultline> ${CMAKE_SOURCE_DIR})
faultline_docs_test(tables_negative tables_negative.sh $<TARGET_FILE:faultline> ${CMAKE_SOURCE_DIR})
faultline_docs_test(counts counts.sh $<TARGET_FILE:faultline> ${CMAKE_SOURCE_DIR})
faultline_docs_test(counts_negative counts_negative.sh $<TARGET_FILE:faultline> ${CMAKE_SOURCE_DIR})
faultline_docs_test(distribution ../examples/distribution.sh ${CMAKE_BINARY_DIR})
set_tests_properties(docs.distribution PROPERTIES SKIP_RETURN_CODE 77)
faultline_docs_test(tutorial tutorial.sh ${CMAKE_BINARY_DIR})
faultline_docs_test(property_guide property_guide.sh ${CMAKE_BINARY_DIR})
set_tests_properties(docs.tutorial docs.property_guide PROPERTIES TIMEOUT 1200 LABELS projects)

foreach(page operating workloads)
  add_test(NAME server.${page}_guide
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/guide.sh servers/${page} $<TARGET_FILE:faultline> redis-server python3)
  set_tests_properties(server.${page}_guide PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77 LABELS servers)
endforeach()

# readme_test.cc has a case for each page. ctest lists the cases when the program is linked, so a new page must relink it.
file(GLOB PAGES CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/*.md)
foreach(folder docs invariants protocols scenarios sim tests tools)
  file(GLOB_RECURSE found CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/${folder}/*.md)
  list(APPEND PAGES ${found})
endforeach()
file(CONFIGURE OUTPUT pages.txt CONTENT "${PAGES}")
set_property(TARGET tools_test APPEND PROPERTY LINK_DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/pages.txt)

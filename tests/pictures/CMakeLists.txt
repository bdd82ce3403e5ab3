# Tests pages and exports in a real browser. try.sh skips a test whose tools are not installed. speed.test.js needs an
# otherwise idle machine, so it is run by hand.
faultline_program(markup_protocol markup_protocol.cc)
target_link_libraries(markup_protocol PRIVATE faultline_options)
target_compile_options(markup_protocol PRIVATE $<$<CONFIG:Release>:-Og>)
foreach(name page service pipeline markup exports jaeger)
  add_test(NAME picture.${name} COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/try.sh ${PROJECT_BINARY_DIR} ${name})
  set_tests_properties(picture.${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 600)
endforeach()

faultline_suite(browsers)

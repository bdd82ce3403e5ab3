set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
add_subdirectory(../example_libraft libraft)
add_subdirectory(../example_ngtcp2 ngtcp2)

# The same wrapper over a library whose guilty functions are corrected.
set(WEAKENED ${CMAKE_CURRENT_BINARY_DIR}/libraft-weakened.a)
add_custom_command(OUTPUT ${WEAKENED} DEPENDS ${LIBRAFT} VERBATIM
  COMMAND ${CMAKE_OBJCOPY} --weaken-symbol=replicationQuorum ${LIBRAFT} ${WEAKENED})
faultline_program(faultline-libraft-corrected FOREIGN libraft_corrections.cc ${WEAKENED})
target_link_libraries(faultline-libraft-corrected PRIVATE libraft_node ${WEAKENED})
file(STRINGS libraft_corrections.cc WRAPPED REGEX "^[a-z]+ __wrap_")
list(TRANSFORM WRAPPED REPLACE "^.*__wrap_([A-Za-z_]+).*$" "LINKER:--wrap=\\1")
target_link_options(faultline-libraft-corrected PRIVATE ${WRAPPED})
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS libraft_corrections.cc)

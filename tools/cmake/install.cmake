# Rules for `cmake --install`: the program, the manual, and the files that another project needs to add its own
# protocols, invariants or tests (docs/examples/ledger shows how).
include(CMakePackageConfigHelpers)
include(GNUInstallDirs)
set(FAULTLINE_INCLUDE ${CMAKE_INSTALL_INCLUDEDIR}/faultline)
set(FAULTLINE_CMAKE ${CMAKE_INSTALL_LIBDIR}/cmake/faultline)

# Users include our headers as "sim/plan.h", as in the tree. They must use our compiler options, or digests would
# differ.
target_compile_features(faultline_core PUBLIC cxx_std_20)
target_compile_options(faultline_core INTERFACE $<INSTALL_INTERFACE:-ffp-contract=off>)
foreach(target faultline_core faultline_otlp_proto faultline_scenario_proto faultline_fuzz_proto)
  target_include_directories(${target} INTERFACE $<INSTALL_INTERFACE:${FAULTLINE_INCLUDE}>)
endforeach()

install(TARGETS faultline)
# `tools/run` builds neither. An exported target must exist, so faultlineConfig.cmake looks for the library itself.
if(TARGET faultline-node)
  install(TARGETS faultline-node faultline_runtime OPTIONAL)
endif()
install(TARGETS faultline_core faultline_otlp_proto faultline_scenario_proto faultline_fuzz_proto faultline_protocols
    faultline_sim faultline_consistency faultline_scenarios faultline_invariants faultline_tools faultline_bindings
    faultline_main faultline_tracer
  EXPORT faultlineTargets
  OBJECTS DESTINATION ${CMAKE_INSTALL_LIBDIR}/faultline)
install(EXPORT faultlineTargets NAMESPACE faultline:: DESTINATION ${FAULTLINE_CMAKE})
install(CODE "set(ROOTS \"${PROJECT_SOURCE_DIR};${PROJECT_BINARY_DIR}\")\nset(TO \"${FAULTLINE_INCLUDE}\")")
install(SCRIPT tools/cmake/install_headers.cmake)
write_basic_package_version_file(${CMAKE_BINARY_DIR}/faultlineConfigVersion.cmake COMPATIBILITY AnyNewerVersion)
# find_package also searches the folders of PATH, so the top of the build folder must not have this file.
configure_file(tools/cmake/faultlineConfig.cmake.in ${PROJECT_BINARY_DIR}/to_install/faultlineConfig.cmake @ONLY)
install(FILES ${PROJECT_BINARY_DIR}/to_install/faultlineConfig.cmake tools/cmake/program.cmake
  ${CMAKE_BINARY_DIR}/faultlineConfigVersion.cmake DESTINATION ${FAULTLINE_CMAKE})

# The manual keeps the layout of the tree, so that its links work.
set(WITHOUT_OUTPUTS PATTERN build EXCLUDE PATTERN found EXCLUDE)  # of examples that were tried in the tree
install(DIRECTORY docs DESTINATION share/doc/faultline COMPONENT manual ${WITHOUT_OUTPUTS})
install(FILES README.md CHANGELOG.md CONTRIBUTING.md LICENSE DESTINATION share/doc/faultline COMPONENT manual)

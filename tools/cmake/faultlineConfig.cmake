# find_package(faultline): provides the libraries, and faultline_program to build your own programs with them.
include(CMakeFindDependencyMacro)
find_dependency(absl CONFIG)
if(NOT TARGET protobuf::libprotobuf)
  find_package(Protobuf CONFIG QUIET)  # as faultline's own build does
endif()
if(NOT TARGET protobuf::libprotobuf)
  find_dependency(Protobuf)
endif()
find_dependency(CLI11 CONFIG)
find_dependency(Threads)
include(${CMAKE_CURRENT_LIST_DIR}/faultlineTargets.cmake)
cmake_path(SET faultline_RUNTIME NORMALIZE "${CMAKE_CURRENT_LIST_DIR}/../../libfaultline_runtime.a")
if(EXISTS "${faultline_RUNTIME}" AND NOT TARGET faultline::faultline_runtime)
  add_library(faultline::faultline_runtime STATIC IMPORTED)
  set_target_properties(faultline::faultline_runtime PROPERTIES IMPORTED_LOCATION "${faultline_RUNTIME}"
    INTERFACE_LINK_LIBRARIES "faultline::faultline_protocols;Threads::Threads")
endif()
include(${CMAKE_CURRENT_LIST_DIR}/program.cmake)

# find_package(faultline): provides the libraries, and faultline_program to build your own programs with them.
include(CMakeFindDependencyMacro)
find_dependency(absl CONFIG)
find_dependency(Protobuf)
find_dependency(CLI11 CONFIG)
find_dependency(Threads)
include(${CMAKE_CURRENT_LIST_DIR}/faultlineTargets.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/program.cmake)

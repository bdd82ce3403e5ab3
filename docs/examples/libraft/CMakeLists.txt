cmake_minimum_required(VERSION 3.25)
project(example_libraft LANGUAGES CXX)
if(NOT TARGET faultline::faultline_tools)
  find_package(faultline REQUIRED)
endif()

# The static archive has the names of the library's internal functions, for the stack trace of a crash.
find_library(LIBRAFT libraft.a REQUIRED)
faultline_part(libraft_node libraft.cc)
faultline_program(faultline-libraft FOREIGN)
target_link_libraries(faultline-libraft PRIVATE libraft_node ${LIBRAFT})

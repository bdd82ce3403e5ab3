cmake_minimum_required(VERSION 3.25)
project(ledger LANGUAGES CXX)

# Uses the installed faultline. Otherwise builds it from FAULTLINE_SOURCE, which takes some minutes the first time.
set(FAULTLINE_SOURCE "" CACHE STRING "The git URL of your copy of faultline")
if(FAULTLINE_SOURCE OR FETCHCONTENT_SOURCE_DIR_FAULTLINE)
  include(FetchContent)
  FetchContent_Declare(faultline GIT_REPOSITORY "${FAULTLINE_SOURCE}" GIT_TAG HEAD FIND_PACKAGE_ARGS)
  FetchContent_MakeAvailable(faultline)
else()
  find_package(faultline REQUIRED)
endif()

# faultline's command line, with one more protocol and one more invariant.
faultline_part(ledger_node ledger.cc never_goes_back.cc)
faultline_program(ledger)
target_link_libraries(ledger PRIVATE ledger_node)

# The same node on real sockets and disks, if faultline was installed with its runtime.
if(TARGET faultline::faultline_runtime)
  faultline_server(ledger_server ledger.h ledger::Node)
endif()

# The same search as a test suite, if GoogleTest and RapidCheck are installed.
find_package(GTest CONFIG)
find_package(rapidcheck CONFIG)
if(GTest_FOUND AND rapidcheck_FOUND)
  add_executable(ledger_properties ledger_properties.cc)
  target_link_libraries(ledger_properties PRIVATE ledger_node faultline::faultline GTest::gtest_main)
  # The simulator's requirements on every node: the same seed gives the same run, messages survive the wire, and so on.
  faultline_program(ledger_conformance LIBRARY ledger_conformance.cc)
  target_link_libraries(ledger_conformance PRIVATE ledger_node GTest::gtest_main)
  enable_testing()
  add_test(NAME ledger_conformance COMMAND ledger_conformance)
  add_test(NAME ledger COMMAND ledger_properties)
endif()

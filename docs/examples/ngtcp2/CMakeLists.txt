cmake_minimum_required(VERSION 3.25)
project(example_ngtcp2 LANGUAGES CXX)
if(NOT TARGET faultline::faultline_tools)
  find_package(faultline REQUIRED)
endif()

# The static archive has the names of the library's internal functions, for the stack trace of a crash.
find_library(NGTCP2 libngtcp2.a REQUIRED)
faultline_part(ngtcp2_node ngtcp2.cc quic_amplification.cc quic_no_error.cc quic_packet_numbers.cc quic_streams.cc)
faultline_program(faultline-ngtcp2 FOREIGN)
target_link_libraries(faultline-ngtcp2 PRIVATE ngtcp2_node ${NGTCP2})

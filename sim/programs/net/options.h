// Options: the values of a socket's options, with the defaults of socket(7), ip(7) and tcp(7).
#pragma once

#include "protocols/core/types.h"

namespace sim::programs::net {

inline constexpr int kDefaultBufferBytes = 212992;  // also rmem_max and wmem_max
inline constexpr int kSegmentBytes = 65483;         // the MTU, less the headers
inline constexpr int kMostBacklog = 4096;           // somaxconn

struct Options {
  int is_ipv6 = 0;  // accepted connections inherit it
  int only_ipv6 = 0;
  int reuse_address = 0;
  int reuse_port = 0;
  int send_buffer = kDefaultBufferBytes;
  int receive_buffer = kDefaultBufferBytes;
  int low_water = 1;
  int lingers = 0;
  int linger_seconds = 0;
  core::Duration send_timeout{};  // zero: none
  core::Duration receive_timeout{};

  int keep_alive = 0;
  int keep_idle_seconds = 7200;
  int keep_interval_seconds = 75;
  int keep_probes = 9;
  int syn_retries = 6;
  int fin_timeout_seconds = 60;
  int user_timeout_milliseconds = 0;
  int cork = 0;  // only UDP holds data back

  // Requests for control messages and errors.
  int wants_credentials = 0;
  int wants_packet_info = 0;
  int wants_timeval = 0;
  int wants_timespec = 0;
  int wants_ttl = 0;
  int wants_tos = 0;
  int wants_errors = 0;

  // These have no effect on the model. They are kept for getsockopt.
  int no_delay = 0;
  int quick_ack = 1;
  int defer_accept = 0;
  int fast_open = 0;
  int segment_bytes = kSegmentBytes;
  int unsent_low_water = 0;
  int window_clamp = 0;
  int broadcast = 0;
  int dont_route = 0;
  int urgent_inline = 0;
  int priority = 0;
  int tos = 0;
  int ttl = 64;
  int mtu_discovery = 1;
  int free_bind = 0;
  int late_port = 0;
  int multicast_ttl = 1;
  int multicast_loop = 1;
  int multicast_all = 1;
  int traffic_class = 0;
  int hops = 64;
  int multicast_hops = 1;
  int wants_ipv6_control = 0;  // no control message of IPv6 is sent
  int device = 0;              // SO_BINDTODEVICE
};

}  // namespace sim::programs::net

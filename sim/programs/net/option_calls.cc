// setsockopt and getsockopt. An unknown option fails if some Linux lacks it too, and is unsupported otherwise.
#include <netinet/tcp.h>
#include <netinet/udp.h>

#include <algorithm>
#include <climits>

#include "sim/programs/net/socket.h"

namespace sim::programs::net {
namespace {

constexpr int kLeastSendBuffer = 4608;     // SOCK_MIN_SNDBUF
constexpr int kLeastReceiveBuffer = 2304;  // SOCK_MIN_RCVBUF

constexpr std::array<std::string_view, 3> kDeviceNames{"", "lo", "eth0"};  // by index

struct IntOption {
  int level;
  int name;
  int Options::*value;
  int least = 0;
  int most = 1;  // 1: a flag, which takes any number
};

constexpr IntOption kIntOptions[] = {
    {SOL_SOCKET, SO_REUSEADDR, &Options::reuse_address},
    {SOL_SOCKET, SO_REUSEPORT, &Options::reuse_port},
    {SOL_SOCKET, SO_KEEPALIVE, &Options::keep_alive},
    {SOL_SOCKET, SO_SNDBUF, &Options::send_buffer, INT_MIN, INT_MAX},
    {SOL_SOCKET, SO_RCVBUF, &Options::receive_buffer, INT_MIN, INT_MAX},
    {SOL_SOCKET, SO_RCVLOWAT, &Options::low_water, INT_MIN, INT_MAX},
    {SOL_SOCKET, SO_PASSCRED, &Options::wants_credentials},
    {SOL_SOCKET, SO_TIMESTAMP, &Options::wants_timeval},
    {SOL_SOCKET, SO_TIMESTAMPNS, &Options::wants_timespec},
    {SOL_SOCKET, SO_BROADCAST, &Options::broadcast},
    {SOL_SOCKET, SO_DONTROUTE, &Options::dont_route},
    {SOL_SOCKET, SO_OOBINLINE, &Options::urgent_inline},
    {SOL_SOCKET, SO_PRIORITY, &Options::priority, 0, INT_MAX},
    {SOL_IP, IP_PKTINFO, &Options::wants_packet_info},
    {SOL_IP, IP_RECVTTL, &Options::wants_ttl},
    {SOL_IP, IP_RECVTOS, &Options::wants_tos},
    {SOL_IP, IP_RECVERR, &Options::wants_errors},
    {SOL_IP, IP_TOS, &Options::tos, INT_MIN, INT_MAX},
    {SOL_IP, IP_TTL, &Options::ttl, -1, UINT8_MAX},
    {SOL_IP, IP_MTU_DISCOVER, &Options::mtu_discovery, 0, IP_PMTUDISC_OMIT},
    {SOL_IP, IP_FREEBIND, &Options::free_bind},
    {SOL_IP, IP_BIND_ADDRESS_NO_PORT, &Options::late_port},
    {SOL_IP, IP_MULTICAST_TTL, &Options::multicast_ttl, -1, UINT8_MAX},
    {SOL_IP, IP_MULTICAST_LOOP, &Options::multicast_loop},
    {SOL_IP, IP_MULTICAST_ALL, &Options::multicast_all},
    {SOL_IPV6, IPV6_V6ONLY, &Options::only_ipv6},
    {SOL_IPV6, IPV6_TCLASS, &Options::traffic_class, -1, UINT8_MAX},
    {SOL_IPV6, IPV6_UNICAST_HOPS, &Options::hops, -1, UINT8_MAX},
    {SOL_IPV6, IPV6_MULTICAST_HOPS, &Options::multicast_hops, -1, UINT8_MAX},
    {SOL_IPV6, IPV6_MULTICAST_LOOP, &Options::multicast_loop},
    {SOL_IPV6, IPV6_MTU_DISCOVER, &Options::mtu_discovery, 0, IPV6_PMTUDISC_OMIT},
    {SOL_IPV6, IPV6_RECVERR, &Options::wants_errors},
    {SOL_IPV6, IPV6_RECVPKTINFO, &Options::wants_ipv6_control},
    {SOL_IPV6, IPV6_RECVTCLASS, &Options::wants_ipv6_control},
    {SOL_IPV6, IPV6_RECVHOPLIMIT, &Options::wants_ipv6_control},
    {SOL_TCP, TCP_KEEPIDLE, &Options::keep_idle_seconds, 1, INT16_MAX},
    {SOL_TCP, TCP_KEEPINTVL, &Options::keep_interval_seconds, 1, INT16_MAX},
    {SOL_TCP, TCP_KEEPCNT, &Options::keep_probes, 1, INT8_MAX},
    {SOL_TCP, TCP_SYNCNT, &Options::syn_retries, 1, INT8_MAX},
    {SOL_TCP, TCP_LINGER2, &Options::fin_timeout_seconds, INT_MIN, INT_MAX},
    {SOL_TCP, TCP_USER_TIMEOUT, &Options::user_timeout_milliseconds, 0, INT_MAX},
    {SOL_TCP, TCP_NODELAY, &Options::no_delay},
    {SOL_TCP, TCP_CORK, &Options::cork},
    {SOL_TCP, TCP_QUICKACK, &Options::quick_ack},
    {SOL_TCP, TCP_DEFER_ACCEPT, &Options::defer_accept, INT_MIN, INT_MAX},
    {SOL_TCP, TCP_FASTOPEN, &Options::fast_open, 0, INT_MAX},
    {SOL_TCP, TCP_MAXSEG, &Options::segment_bytes, 0, INT16_MAX},
    {SOL_TCP, TCP_NOTSENT_LOWAT, &Options::unsent_low_water, INT_MIN, INT_MAX},
    {SOL_TCP, TCP_WINDOW_CLAMP, &Options::window_clamp, 0, INT_MAX},
    {SOL_UDP, UDP_CORK, &Options::cork},
};

constexpr std::int64_t OptionKey(std::int64_t level, std::uint32_t name) { return level << 32 | name; }

bool HasLevel(const Socket& socket, int level) {
  if (level == SOL_IPV6) return socket.kind.family == AF_INET6;
  return level == SOL_SOCKET || (socket.is_ip() && (level == SOL_IP || level == socket.kind.protocol));
}

const IntOption& FindIntOption(const Call& call, int level, int name) {
  for (const IntOption& option : kIntOptions) {
    if (option.level == level && option.name == name) return option;
  }
  // Options are numbered in the order in which Linux gained them. Programs expect that later ones may be missing.
  const bool is_everywhere = (level == SOL_SOCKET && name <= SO_ACCEPTCONN) || (level == SOL_IP && name <= IP_FREEBIND);
  if (name > 0 && is_everywhere) call.Refuse("option " + std::to_string(name) + " of level " + std::to_string(level));
  throw Errno{ENOPROTOOPT};
}

// socket(7): the kernel doubles the size.
int BufferSize(int asked, int least) {
  return std::max(2 * (asked < 0 ? kDefaultBufferBytes : std::min(asked, kDefaultBufferBytes)), least);
}

int StoredValue(const IntOption& option, int asked) {
  if (option.most == 1) return asked != 0 ? 1 : 0;
  if (asked < option.least || asked > option.most) throw Errno{EINVAL};
  const int standard = Options{}.*option.value;
  switch (OptionKey(option.level, option.name)) {
    case OptionKey(SOL_SOCKET, SO_SNDBUF):
      return BufferSize(asked, kLeastSendBuffer);
    case OptionKey(SOL_SOCKET, SO_RCVBUF):
      return BufferSize(asked, kLeastReceiveBuffer);
    case OptionKey(SOL_SOCKET, SO_RCVLOWAT):
      return asked < 0 ? INT_MAX : std::max(asked, 1);
    case OptionKey(SOL_TCP, TCP_LINGER2):
      return asked == 0 ? standard : std::clamp(asked, 0, 2 * standard);
    default:
      return asked == -1 ? standard : asked;
  }
}

Duration ParseTimeout(std::string_view bytes) {
  const auto time = FromBytes<timeval>(bytes);
  if (time.tv_usec < 0 || time.tv_usec >= std::micro::den) throw Errno{EDOM};
  if (time.tv_sec < 0) return Duration(1);
  if (time.tv_sec > INT_MAX) return Duration::zero();
  return std::chrono::seconds(time.tv_sec) + std::chrono::microseconds(time.tv_usec);
}

Result StoreOption(const Call& call, Options& options, int level, int name, std::string_view bytes) {
  switch (OptionKey(level, name)) {
    case OptionKey(SOL_SOCKET, SO_RCVTIMEO):
      options.receive_timeout = ParseTimeout(bytes);
      return 0;
    case OptionKey(SOL_SOCKET, SO_SNDTIMEO):
      options.send_timeout = ParseTimeout(bytes);
      return 0;
    case OptionKey(SOL_SOCKET, SO_LINGER):
      options.lingers = FromBytes<linger>(bytes).l_onoff != 0 ? 1 : 0;
      if (options.lingers != 0) options.linger_seconds = FromBytes<linger>(bytes).l_linger;
      return 0;
    case OptionKey(SOL_SOCKET, SO_TYPE):
    case OptionKey(SOL_SOCKET, SO_ERROR):
    case OptionKey(SOL_SOCKET, SO_ACCEPTCONN):
    case OptionKey(SOL_SOCKET, SO_SNDLOWAT):
      return -ENOPROTOOPT;
    case OptionKey(SOL_SOCKET, SO_SNDBUFFORCE):
    case OptionKey(SOL_SOCKET, SO_RCVBUFFORCE):
    case OptionKey(SOL_SOCKET, SO_MARK):
      return -EPERM;
    case OptionKey(SOL_IP, IP_MULTICAST_IF):
    case OptionKey(SOL_IP, IP_ADD_MEMBERSHIP):
    case OptionKey(SOL_IP, MCAST_JOIN_GROUP):
    case OptionKey(SOL_IPV6, IPV6_JOIN_GROUP):
      call.Refuse("multicast");
    case OptionKey(SOL_SOCKET, SO_BINDTODEVICE): {
      const auto* const device = std::ranges::find(kDeviceNames, bytes.substr(0, bytes.find('\0')));
      if (device == kDeviceNames.end()) return -ENODEV;
      options.device = static_cast<int>(device - kDeviceNames.begin());
      return 0;
    }
    case OptionKey(SOL_TCP, TCP_CONGESTION):
      return bytes.substr(0, bytes.find('\0')) == "reno" ? 0 : -ENOENT;
    default:
      break;
  }
  const IntOption& option = FindIntOption(call, level, name);
  const bool is_byte = level == SOL_IP && bytes.size() < sizeof(int);
  options.*option.value = StoredValue(option, is_byte ? FromBytes<std::uint8_t>(bytes) : FromBytes<int>(bytes));
  return 0;
}

Result SetSocketOption(Call& call) {
  constexpr int kLongestValue = sizeof(timeval);
  Socket& socket = SocketOf(call);
  if (call.Int(4) < 0) return -EINVAL;
  if (!HasLevel(socket, call.Int(1))) return socket.kind.family == AF_UNIX ? -EOPNOTSUPP : -ENOPROTOOPT;
  const std::string bytes = ReadBytes(call.memory(), call[3], std::min(call.Int(4), kLongestValue));
  const Result result = StoreOption(call, socket.options, call.Int(1), call.Int(2), bytes);
  socket.OptionsChanged();
  return result;
}

int LoadIntOption(const Call& call, Socket& socket, int level, int name) {
  switch (OptionKey(level, name)) {
    case OptionKey(SOL_SOCKET, SO_ERROR):
      return std::exchange(socket.pending_error(), 0);
    case OptionKey(SOL_SOCKET, SO_DOMAIN):
      return socket.kind.family;
    case OptionKey(SOL_SOCKET, SO_TYPE):
      return socket.kind.type;
    case OptionKey(SOL_SOCKET, SO_PROTOCOL):
      return socket.kind.protocol;
    case OptionKey(SOL_SOCKET, SO_ACCEPTCONN):
      return socket.listening() ? 1 : 0;
    case OptionKey(SOL_SOCKET, SO_SNDLOWAT):
      return 1;
    case OptionKey(SOL_SOCKET, SO_DEBUG):
    case OptionKey(SOL_SOCKET, SO_MARK):
      return 0;
    case OptionKey(SOL_IP, IP_MTU):
      return socket.connected() ? kMtu - 1 : throw Errno{ENOTCONN};
    default:
      return socket.options.*FindIntOption(call, level, name).value;
  }
}

std::string TimeoutBytes(Duration timeout) {
  const std::int64_t microseconds = timeout / std::chrono::microseconds(1);
  return std::string(BytesOf(timeval{microseconds / std::micro::den, microseconds % std::micro::den}));
}

std::string LoadOption(const Call& call, Socket& socket, int level, int name) {
  if (std::string own = socket.OwnOption(level, name); !own.empty()) return own;
  const Options& options = socket.options;
  switch (OptionKey(level, name)) {
    case OptionKey(SOL_SOCKET, SO_RCVTIMEO):
      return TimeoutBytes(options.receive_timeout);
    case OptionKey(SOL_SOCKET, SO_SNDTIMEO):
      return TimeoutBytes(options.send_timeout);
    case OptionKey(SOL_SOCKET, SO_LINGER):
      return std::string(BytesOf(linger{options.lingers, options.linger_seconds}));
    case OptionKey(SOL_SOCKET, SO_PEERCRED):
      return std::string(BytesOf(ucred{0, UINT_MAX, UINT_MAX}));
    case OptionKey(SOL_SOCKET, SO_BINDTODEVICE):
      return options.device == 0 ? "" : std::string(kDeviceNames[options.device]) + '\0';
    case OptionKey(SOL_IP, IP_OPTIONS):
      return {};
    default:
      return std::string(BytesOf(LoadIntOption(call, socket, level, name)));
  }
}

Result GetSocketOption(Call& call) {
  Socket& socket = SocketOf(call);
  if (!HasLevel(socket, call.Int(1))) return socket.kind.family == AF_NETLINK ? -ENOPROTOOPT : -EOPNOTSUPP;
  const int room = call.memory().Get<int>(call[4]);
  if (room < 0) return -EINVAL;
  const std::string value = LoadOption(call, socket, call.Int(1), call.Int(2)).substr(0, room);
  if (!value.empty()) call.memory().Write(call[3], value);
  if (room != std::ssize(value)) call.memory().Put(call[4], static_cast<int>(value.size()));
  return 0;
}

}  // namespace

void AddOptionCalls(CallTable& table) {
  table[SYS_setsockopt] = SetSocketOption;
  table[SYS_getsockopt] = GetSocketOption;
}

}  // namespace sim::programs::net

// The QUIC library ngtcp2, unmodified, as a node. It takes time, datagrams, memory and cryptography from its caller.
//
// Each node is a client of the next one. A request is a stream of a given length, which the server echoes. TLS is
// replaced by a handshake of the same shape (RFC 9001, §4.1.5), and encryption by a keyed checksum.
#pragma once

#include <netinet/in.h>
#include <ngtcp2/ngtcp2.h>

#include <cstring>
#include <numeric>
#include <span>

#include "protocols/core/needs.h"
#include "protocols/foreign/bytes.h"
#include "protocols/foreign/node.h"
#include "quic_facts.h"

namespace ngtcp2 {

using core::NodeId;
using quic::Space;

struct Config {
  enum class Congestion : std::uint8_t { kReno, kCubic, kBbr, kBbr2 };
  std::uint32_t nodes = 2;
  core::Duration initial_rtt = std::chrono::milliseconds(20);
  Congestion congestion = Congestion::kCubic;
  std::uint32_t window = 4096;
  std::uint32_t certificate = 2000;

  static void ForEachParameter(auto&& f) {
    f("initial_rtt", &Config::initial_rtt, "before the first sample; a connection may be idle for 40 times as long");
    f("congestion", &Config::congestion, "the algorithm of congestion control");
    f("window", &Config::window, "of flow control, in bytes: of a stream, and half that of a connection");
    f("certificate", &Config::certificate, "bytes that the server sends in its handshake");
  }
  void Randomize(core::Duration round_trip, auto&& draw) {
    initial_rtt = round_trip + std::chrono::milliseconds(10);
    congestion = static_cast<Congestion>(draw(4));
    window = static_cast<std::uint32_t>(2048 << draw(6));
    certificate = static_cast<std::uint32_t>(1 + draw(8000));
  }
  const char* WhyInvalid() const { return initial_rtt > std::chrono::minutes(1) ? "initial_rtt: at most 1m" : ""; }
  core::Duration RecoveryTimeout() const { return 40 * initial_rtt; }
  core::Needs Needs() const { return {.drift = {}, .clients = {}, .request = RecoveryTimeout()}; }
  std::uint32_t Unreplicated() const { return nodes; }
};

struct Datagram {
  std::uint64_t port{};  // the client's port, which identifies the connection
  bool to_server{};
  foreign::Bytes bytes;
};

class Host;
struct Types {
  using Wrapper = Host;
  using Config = ngtcp2::Config;
  using Message = std::variant<Datagram>;
  using Record = std::variant<core::None>;
  using Fact = quic::Facts;
  using Request = std::uint32_t;  // bytes
  using Reply = core::None;
  enum class Timer : std::uint8_t { kExpiry };
  using State = std::size_t;  // connections
  static constexpr std::uint32_t kExtraFiles = 0;
  static Request RandomRequest(auto&& draw, std::uint64_t) { return Request(draw(std::uint64_t{2} << draw(13))); }
};
using Process = foreign::Process<Types>;

// The content of every stream and certificate. The library keeps reading these bytes until they are acknowledged.
inline const auto kContent = [] {
  std::array<std::uint8_t, 1 << 14> content{};
  for (std::size_t i = 0; i < content.size(); ++i) content[i] = static_cast<std::uint8_t>(core::FingerprintOf(i).low);
  return content;
}();
inline constexpr ngtcp2_mem kMemory{nullptr, [](auto size, auto) { return foreign::Malloc(size); },
                                    [](auto memory, auto) { foreign::Free(memory); },
                                    [](auto count, auto size, auto) { return foreign::Calloc(count, size); },
                                    [](auto memory, auto size, auto) { return foreign::Realloc(memory, size); }};

struct Connection {
  struct Stream {
    std::uint64_t size{}, sent{};
    bool complete{}, fin_sent{};  // `size` is final; the library has been given the FIN
    core::RequestId request;
  };
  Connection(Process* at, NodeId with, std::uint64_t of, bool serves)
      : host(at), peer(with), port(of), server(serves) {}
  Process* host;
  NodeId peer;
  std::uint64_t port;
  bool server;
  quic::EndpointId id{host->env().Draw(std::uint64_t{1} << 48)};
  ngtcp2_conn* conn = nullptr;
  core::Map<std::int64_t, Stream> streams{};
  core::Queue<std::pair<core::RequestId, std::uint32_t>> waiting{};  // requests that wait for a stream
  std::array<std::string, 3> hello{};                                // handshake bytes received, by Space
  quic::SentUnvalidated unvalidated{};
  bool validated = !server, confirmed = false;  // the address; the handshake (RFC 9001, §6.1)
  sockaddr_in address{AF_INET, 1, {}, {}};      // one path, whose ends need not differ
  ngtcp2_addr end{reinterpret_cast<sockaddr*>(&address), sizeof address};
  ngtcp2_path path{end, end, nullptr};

  static Connection& Of(void* user) { return *static_cast<Connection*>(user); }
  ngtcp2_tstamp Now() const { return static_cast<ngtcp2_tstamp>(host->Uptime().count()); }
  ngtcp2_cid RandomId() const {
    ngtcp2_cid cid{.datalen = 8, .data = {}};
    return host->FillRandom(cid.data, cid.datalen), cid;
  }

  // `first`: the header of the client's first packet, for a server.
  void Open(const ngtcp2_pkt_hd& first) {
    const Config& config = host->config();
    ngtcp2_settings settings;
    ngtcp2_settings_default(&settings);
    settings.initial_ts = Now();
    settings.initial_rtt = static_cast<ngtcp2_duration>(config.initial_rtt.count());
    settings.handshake_timeout = static_cast<ngtcp2_duration>(config.RecoveryTimeout().count());
    settings.cc_algo = static_cast<ngtcp2_cc_algo>(config.congestion);
    settings.rand_ctx.native_handle = this;
    ngtcp2_transport_params params;
    ngtcp2_transport_params_default(&params);
    params.initial_max_stream_data_bidi_local = params.initial_max_stream_data_bidi_remote = config.window;
    params.initial_max_data = 2 * std::uint64_t{config.window};
    params.initial_max_streams_bidi = 4;
    params.max_idle_timeout = settings.handshake_timeout;
    params.original_dcid = first.dcid;
    const ngtcp2_callbacks callbacks = Callbacks();
    const ngtcp2_cid own = RandomId(), other = server ? first.scid : RandomId();
    (server ? ngtcp2_conn_server_new_versioned : ngtcp2_conn_client_new_versioned)(
        &conn, &other, &own, &path, NGTCP2_PROTO_VER_V1, NGTCP2_CALLBACKS_VERSION, &callbacks, NGTCP2_SETTINGS_VERSION,
        &settings, NGTCP2_TRANSPORT_PARAMS_VERSION, &params, &kMemory, this);
  }

  // Sends as much as flow control, congestion control and pacing allow. Returns the library's error, or 0.
  int Flush() {
    for (std::int64_t id = 0; !waiting.empty() && ngtcp2_conn_open_bidi_stream(conn, &id, nullptr) == 0;) {
      Write(id, waiting.front().second, true).request = waiting.front().first;
      waiting.pop_front();
    }
    std::array<std::uint8_t, NGTCP2_MAX_PMTUD_UDP_PAYLOAD_SIZE> datagram{};
    for (auto at = streams.begin();;) {
      at = std::find_if(at, streams.end(), [](const auto& s) {
        return s.second.sent < s.second.size || s.second.complete != s.second.fin_sent;
      });
      Stream none, &stream = at == streams.end() ? none : at->second;
      ngtcp2_ssize taken = -1;
      const ngtcp2_ssize size = ngtcp2_conn_write_stream(conn, nullptr, nullptr, datagram.data(), datagram.size(),
                                                         &taken, stream.complete ? NGTCP2_WRITE_STREAM_FLAG_FIN : 0,
                                                         at == streams.end() ? -1 : at->first, &kContent[stream.sent],
                                                         stream.size - stream.sent, Now());
      if (size == NGTCP2_ERR_STREAM_DATA_BLOCKED && (++at, true)) continue;
      if (size <= 0) return ngtcp2_conn_update_pkt_tx_time(conn, Now()), static_cast<int>(size);
      if (taken >= 0)
        stream.fin_sent = (stream.sent += static_cast<std::uint64_t>(taken)) == stream.size && stream.complete;
      if (!validated) unvalidated.sent += static_cast<std::uint64_t>(size), host->env().Announce(unvalidated);
      host->Send(peer, Datagram{port, !server, foreign::Bytes::Of(datagram.data(), static_cast<std::size_t>(size))});
    }
  }
  Stream& Write(std::int64_t stream, std::uint64_t size, bool complete) {
    host->env().Announce(quic::StreamWritten{{port, stream, !server}, size, complete});
    return streams[stream].size = size, streams[stream].complete = complete, streams[stream];
  }
  int Deliver(std::int64_t stream, std::uint64_t offset, std::span<const std::uint8_t> bytes, bool fin) {
    const bool intact =
        offset + bytes.size() <= kContent.size() && std::equal(bytes.begin(), bytes.end(), &kContent[offset]);
    host->env().Announce(quic::StreamDelivered{{port, stream, server}, offset, bytes.size(), intact, fin});
    if (server) Write(stream, offset + bytes.size(), fin);
    if (!server && fin) host->env().Reply(streams[stream].request, {});
    ngtcp2_conn_extend_max_offset(conn, bytes.size());
    return ngtcp2_conn_extend_max_stream_offset(conn, stream, bytes.size());
  }

  // --- in place of TLS. A key is a number whose two lowest bits are its Space ---

  static ngtcp2_crypto_aead_ctx Key(std::uint64_t secret, Space space) {
    return {std::bit_cast<void*>(core::FingerprintOf(secret).low << 2 | static_cast<std::uint64_t>(space))};
  }
  static Space SpaceOf(const ngtcp2_crypto_aead_ctx* key) { return Space(std::bit_cast<std::uint64_t>(*key) & 3); }
  static core::Fingerprint Tag(const ngtcp2_crypto_aead_ctx* key,
                               std::initializer_list<std::span<const std::uint8_t>> parts) {
    core::Fingerprint tag{std::bit_cast<std::uint64_t>(*key), 0};
    for (const auto part : parts) tag.MixBytes({reinterpret_cast<const char*>(part.data()), part.size()});
    return tag;
  }
  void InstallKeys(Space space, std::uint64_t secret) {
    static constexpr std::array<std::uint8_t, 8> kIv{};  // so that a nonce is its packet number
    const ngtcp2_crypto_ctx cipher{{this, sizeof(core::Fingerprint)}, {}, {}, UINT64_MAX, UINT64_MAX};
    const ngtcp2_crypto_aead_ctx key = Key(secret, space);
    const ngtcp2_crypto_cipher_ctx mask{};
    const auto* bytes = reinterpret_cast<const std::uint8_t*>(&secret);
    if (space == Space::kInitial) {
      ngtcp2_conn_set_initial_crypto_ctx(conn, &cipher);
      ngtcp2_conn_install_initial_key(conn, &key, kIv.data(), &mask, &key, kIv.data(), &mask, kIv.size());
    } else if (space == Space::kHandshake) {
      ngtcp2_conn_set_crypto_ctx(conn, &cipher);
      ngtcp2_conn_install_rx_handshake_key(conn, &key, kIv.data(), kIv.size(), &mask);
      ngtcp2_conn_install_tx_handshake_key(conn, &key, kIv.data(), kIv.size(), &mask);
    } else {
      ngtcp2_conn_install_rx_key(conn, bytes, sizeof secret, &key, kIv.data(), kIv.size(), &mask);
      ngtcp2_conn_install_tx_key(conn, bytes, sizeof secret, &key, kIv.data(), kIv.size(), &mask);
    }
  }
  // A hello has this end's secret, the length of its transport parameters, and the parameters.
  static constexpr std::size_t kHello = 200;
  int SendHello() {
    std::array<std::uint8_t, kHello> bytes{};
    std::memcpy(bytes.data(), &id, 8);
    bytes[8] = static_cast<std::uint8_t>(ngtcp2_conn_encode_local_transport_params(conn, &bytes[9], kHello - 9));
    return ngtcp2_conn_submit_crypto_data(conn, NGTCP2_CRYPTO_LEVEL_INITIAL, bytes.data(), bytes.size());
  }
  int Handshake(Space space, std::span<const std::uint8_t> more) {
    std::string& got = hello[static_cast<std::size_t>(space)].append(more.begin(), more.end());
    const std::size_t certificate = std::min<std::size_t>(host->config().certificate, kContent.size());
    if (got.size() != (space == Space::kInitial ? kHello : server ? 1 : certificate)) return 0;
    const auto* theirs = reinterpret_cast<const std::uint8_t*>(hello[0].data());
    auto secret = static_cast<std::uint64_t>(id);  // the server's
    if (!server) std::memcpy(&secret, theirs, 8);
    if (space == Space::kInitial) InstallKeys(Space::kHandshake, secret);
    if (space == Space::kHandshake) ngtcp2_conn_handshake_completed(conn);
    if (server != (space == Space::kInitial)) return 0;
    // The flight that answers a hello or a certificate.
    if (const int error = ngtcp2_conn_decode_remote_transport_params(conn, theirs + 9, theirs[8])) return error;
    if (server) SendHello();
    InstallKeys(Space::kApplication, secret);
    return ngtcp2_conn_submit_crypto_data(conn, NGTCP2_CRYPTO_LEVEL_HANDSHAKE, kContent.data(),
                                          server ? certificate : 1);
  }

  static ngtcp2_callbacks Callbacks() {
    ngtcp2_callbacks c{};
    c.client_initial = [](auto, void* user) { return Of(user).InstallKeys(Space::kInitial, 0), Of(user).SendHello(); };
    c.recv_client_initial = [](auto, auto, void* user) { return Of(user).InstallKeys(Space::kInitial, 0), 0; };
    c.recv_crypto_data = [](auto, ngtcp2_crypto_level level, auto, auto data, auto size, void* user) {
      return Of(user).Handshake(Space(level), {data, size});
    };
    c.encrypt = [](auto to, auto aead, auto key, auto text, auto size, auto nonce, auto, auto header, auto length) {
      const core::Fingerprint tag = Tag(key, {{text, size}, {nonce, 8}, {header, length}});
      std::memcpy(static_cast<std::uint8_t*>(std::memmove(to, text, size)) + size, &tag, sizeof tag);
      const auto number =
          std::accumulate(nonce, nonce + 8, std::uint64_t{}, [](auto n, auto byte) { return n << 8 | byte; });
      Connection& self = Of(aead->native_handle);
      return self.host->env().Announce(quic::PacketProtected{self.id, SpaceOf(key), number}), 0;
    };
    c.decrypt = [](auto to, auto aead, auto key, auto text, auto size, auto nonce, auto, auto header, auto length) {
      if (size < sizeof(core::Fingerprint)) return NGTCP2_ERR_DECRYPT;
      size -= sizeof(core::Fingerprint);
      const core::Fingerprint tag = Tag(key, {{text, size}, {nonce, 8}, {header, length}});
      if (std::memcmp(text + size, &tag, sizeof tag) != 0) return NGTCP2_ERR_DECRYPT;
      Of(aead->native_handle).validated |= SpaceOf(key) == Space::kHandshake;  // RFC 9000, §8.1
      return std::memmove(to, text, size), 0;
    };
    c.update_key = [](auto, auto rx, auto tx, auto rx_key, auto rx_iv, auto tx_key, auto tx_iv, auto last, auto,
                      auto size, auto) {
      std::uint64_t secret = 0;
      std::memcpy(&secret, last, size);
      *rx_key = *tx_key = Key(++secret, Space::kApplication);
      for (auto* to : {rx, tx}) std::memcpy(to, &secret, size);
      for (auto* iv : {rx_iv, tx_iv}) std::memset(iv, 0, 8);
      return 0;
    };
    c.handshake_confirmed = [](auto, void* user) { return Of(user).confirmed = true, 0; };
    c.hp_mask = [](auto mask, auto...) { return std::memset(mask, 0, NGTCP2_HP_MASKLEN), 0; };
    c.recv_retry = [](auto...) { return NGTCP2_ERR_CALLBACK_FAILURE; };  // no server sends a Retry
    c.delete_crypto_aead_ctx = [](auto...) {};
    c.delete_crypto_cipher_ctx = [](auto...) {};
    c.rand = [](auto to, auto size, auto context) { Of(context->native_handle).host->FillRandom(to, size); };
    c.get_path_challenge_data = [](auto, auto to, void* user) { return Of(user).host->FillRandom(to, 8), 0; };
    c.get_new_connection_id = [](auto, auto cid, auto token, auto, void* user) {
      return *cid = Of(user).RandomId(), Of(user).host->FillRandom(token, NGTCP2_STATELESS_RESET_TOKENLEN), 0;
    };
    c.recv_stream_data = [](auto, auto flags, auto stream, auto offset, auto data, auto size, void* user, auto) {
      return Of(user).Deliver(stream, offset, {data, size}, (flags & NGTCP2_STREAM_DATA_FLAG_FIN) != 0);
    };
    c.acked_stream_data_offset = [](auto, auto stream, auto offset, auto size, void* user, auto) {
      const Connection& self = Of(user);
      return self.host->env().Announce(quic::StreamAcknowledged{{self.port, stream, !self.server}, offset + size}), 0;
    };
    c.stream_close = [](auto conn, auto, auto stream, auto, void* user, auto) {
      if (Of(user).server) ngtcp2_conn_extend_max_streams_bidi(conn, 1);
      return Of(user).streams.erase(stream), 0;
    };
    return c;
  }
};

class Host : public Process {
 public:
  void Start() {}
  void On(core::RequestId id, std::uint32_t size) {
    if (!connections_.contains({port_, false})) {
      port_ = env().Draw(1'000'000'000);
      Add(NodeId{(core::Number(env().self()) + 1) % config().nodes}, port_, false).Open({});
    }
    Connection& client = connections_.at({port_, false});
    client.waiting.emplace_back(id, size);
    if (client.confirmed && env().Draw(8) == 0) ngtcp2_conn_initiate_key_update(client.conn, client.Now());
    GoOn(client, 0);
  }
  void On(NodeId from, const Datagram& datagram) {
    const auto* bytes = datagram.bytes.octets();
    const std::size_t size = datagram.bytes.data.size();
    if (!connections_.contains({datagram.port, datagram.to_server})) {
      ngtcp2_pkt_hd first;
      if (!datagram.to_server || ngtcp2_accept(&first, bytes, size) != 0) return;
      Add(from, datagram.port, true).Open(first);
    }
    Connection& connection = connections_.at({datagram.port, datagram.to_server});
    connection.unvalidated.received += size;
    GoOn(connection, ngtcp2_conn_read_pkt(connection.conn, &connection.path, nullptr, bytes, size, connection.Now()));
  }
  void On(Types::Timer) {
    for (auto next = connections_.begin(); next != connections_.end();) {
      Connection& connection = next++->second;
      if (ngtcp2_conn_get_expiry(connection.conn) <= connection.Now())
        GoOn(connection, ngtcp2_conn_handle_expiry(connection.conn, connection.Now()));
    }
  }
  Types::State Observe() {
    ngtcp2_tstamp first = UINT64_MAX;
    for (const auto& [key, connection] : connections_) first = std::min(first, ngtcp2_conn_get_expiry(connection.conn));
    const core::Duration soonest = Uptime() + std::chrono::microseconds(100);  // the event loop's latency
    if (first != UINT64_MAX) ArmAt(Types::Timer::kExpiry, std::max(core::Duration(first), soonest));
    return connections_.size();
  }

 private:
  Connection& Add(NodeId peer, std::uint64_t port, bool server) {
    return connections_.try_emplace({port, server}, this, peer, port, server).first->second;
  }
  // A server silently drops a connection that begins in the middle of an unknown handshake.
  void GoOn(Connection& connection, int error) {
    if (error == 0 && (error = connection.Flush()) == 0) return;
    const bool timed_out = error == NGTCP2_ERR_IDLE_CLOSE || error == NGTCP2_ERR_HANDSHAKE_TIMEOUT;
    if (error != NGTCP2_ERR_DROP_CONN && error != NGTCP2_ERR_RETRY)
      env().Announce(quic::ConnectionClosed{timed_out, ngtcp2_strerror(error)});
    ngtcp2_conn_del(connection.conn);
    connections_.erase({connection.port, connection.server});
  }

  core::Map<std::pair<std::uint64_t, bool>, Connection> connections_;  // by (port, is server)
  std::uint64_t port_ = 0;                                             // of this node's client connection
};

using Node = foreign::Node<Types>;

}  // namespace ngtcp2

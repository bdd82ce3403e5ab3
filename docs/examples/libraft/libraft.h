// Canonical's C library for Raft, unmodified, as a node. The library reaches its disk, network, clock and randomness
// through `struct raft_io` and its state machine through `struct raft_fsm`. This file implements both, as in raft.h.
#pragma once

#include <chrono>
#include <cstring>
#include <span>

extern "C" {
#include <raft.h>
}

#include "protocols/foreign/raft_process.h"

namespace libraft {

using namespace foreign;  // NOLINT(google-build-using-namespace): the vocabulary of wrappers
using Milliseconds = std::chrono::milliseconds;

struct Config : RaftConfig {
  Switch idle_ticks = Switch::kOff;

  template <class F>
  static void ForEachParameter(F&& f) {
    RaftConfig::ForEachParameter(f);
    f("idle_ticks", &Config::idle_ticks, "off: no tick before the election timeout; those change nothing");
  }
};

class Server;
struct Types : RaftTypes {
  using Wrapper = Server;
  using Config = libraft::Config;
  // Messages without pointers travel as they are.
  using Message = std::variant<raft_request_vote, raft_request_vote_result, AppendEntries, raft_append_entries_result,
                               InstallSnapshot, raft_timeout_now>;
  enum class Timer : std::uint8_t { kTick };
};

// --- conversions to and from the library's structs. Its ids count from 1; memory for it comes from raft_malloc ---

inline NodeId NodeOf(raft_id id) { return NodeId{static_cast<std::uint32_t>(id - 1)}; }
inline raft_id IdOf(NodeId node) { return core::Number(node) + 1; }
inline constexpr std::array kRoles{RAFT_VOTER, RAFT_STANDBY, RAFT_SPARE};  // by ServerRole
inline ServerRole RoleOf(int role) { return static_cast<ServerRole>(std::ranges::find(kRoles, role) - kRoles.begin()); }

inline Servers ValueOf(const raft_configuration& from) {
  Servers servers;
  for (const raft_server& server : std::span(from.servers, from.n)) servers.Add(NodeOf(server.id), RoleOf(server.role));
  return servers;
}
// The library has no public decoder. The format is a version, a count, and each server's id, address and role.
inline Entry ValueOf(const raft_entry& from) {
  const std::string_view bytes(static_cast<const char*>(from.buf.base), from.buf.len);
  if (from.type == RAFT_COMMAND) return {{from.term}, *static_cast<const Command*>(from.buf.base)};
  Servers servers;
  for (std::size_t left = static_cast<std::uint8_t>(bytes.at(1)), at = 9; left > 0; --left) {
    const std::size_t role = bytes.find('\0', at + 8) + 1;
    servers.Add(NodeOf(static_cast<std::uint8_t>(bytes.at(at))), RoleOf(bytes.at(role)));
    at = role + 1;
  }
  return {{from.term}, servers};
}
inline core::List<Entry> ValuesOf(const raft_entry* from, unsigned count) {
  core::List<Entry> entries;
  for (const raft_entry& entry : std::span(from, count)) entries.push_back(ValueOf(entry));
  return entries;
}

inline raft_buffer CopyOf(std::string_view bytes) { return {Copy(bytes), bytes.size()}; }
inline raft_buffer CopyOf(const Command& command) { return {new (New<Command>()) Command(command), sizeof command}; }
inline raft_configuration CopyOf(const Servers& servers) {
  raft_configuration copy{};
  for (raft_id id = 1; id <= core::Membership::kChangeable; ++id) {
    const auto role = static_cast<std::size_t>(servers.RoleOf(NodeOf(id)));
    if (role < kRoles.size()) raft_configuration_add(&copy, id, core::Text(NodeOf(id)).c_str(), kRoles[role]);
  }
  return copy;
}
// The entries of one message, or of one file, share one batch.
inline raft_entry* CopyOf(const core::List<Entry>& entries) {
  if (entries.empty()) return nullptr;
  auto* copies = New<raft_entry>(entries.size());
  std::size_t size = 0;
  for (std::size_t i = 0; i < entries.size(); size += copies[i++].buf.len) {
    const auto* command = std::get_if<Command>(&entries[i].content);
    copies[i] = {entries[i].term.value, RAFT_COMMAND, command != nullptr ? CopyOf(*command) : raft_buffer{}, nullptr};
    if (command != nullptr) continue;
    raft_configuration servers = CopyOf(std::get<Servers>(entries[i].content));
    copies[i].type = RAFT_CHANGE;
    raft_configuration_encode(&servers, &copies[i].buf);
    raft_configuration_close(&servers);
  }
  char *const batch = New<char>(size), *at = batch;
  for (raft_entry& copy : std::span(copies, entries.size())) {
    Free(std::exchange(copy.buf.base, std::memcpy(std::exchange(at, at + copy.buf.len), copy.buf.base, copy.buf.len)));
    copy.batch = batch;
  }
  return copies;
}
inline raft_snapshot* CopyOf(const Snapshot& from) {
  auto* state = new (New<raft_buffer>()) raft_buffer(CopyOf(from.state.data));
  return new (New<raft_snapshot>())
      raft_snapshot{from.index.value, from.term.value, CopyOf(from.servers), from.servers_index.value, state, 1};
}

inline raft_heap heap{nullptr,
                      [](void*, std::size_t size) { return Malloc(size); },
                      [](void*, void* memory) { Free(memory); },
                      [](void*, std::size_t count, std::size_t size) { return Calloc(count, size); },
                      [](void*, void* memory, std::size_t size) { return Realloc(memory, size); },
                      nullptr,
                      nullptr};  // only the libuv backend asks for aligned memory
inline const bool kHeapIsSet = (raft_heap_set(&heap), true);

class Server : public RaftProcess<Types> {
 public:
  void Start() {
    const auto ms = [](core::Duration time) {
      return static_cast<unsigned>(std::chrono::ceil<Milliseconds>(time).count());
    };
    AnnounceRecovered();
    raft_init(&raft_, &io_, &fsm_, IdOf(env().self()), core::Text(env().self()).c_str());
    raft_set_heartbeat_timeout(&raft_, ms(config().heartbeat));
    raft_set_election_timeout(&raft_, ms(config().ElectionTimeout()));
    raft_set_install_snapshot_timeout(&raft_, ms(2 * config().ElectionTimeout()));
    raft_set_max_catch_up_round_duration(&raft_, ms(config().ElectionTimeout()));
    raft_set_snapshot_threshold(&raft_, config().snapshot_threshold);
    raft_set_snapshot_trailing(&raft_, config().snapshot_trailing);
    raft_set_pre_vote(&raft_, config().pre_vote == Config::Switch::kOn);
    phase_ = env().Draw(raft_.heartbeat_timeout);  // processes do not start in step
    if (raft_start(&raft_) != 0) raft_.state = RAFT_UNAVAILABLE;
  }
  void On(Types::Timer) {
    next_tick_ = 0;
    tick_(&io_);
  }
  template <class M>
  void On(NodeId from, const M& content) {
    const std::string address = core::Text(from);
    raft_message message{};
    message.server_id = IdOf(from);
    message.server_address = address.c_str();
    message.type = Fill(message, content);
    receive_(&io_, &message);
  }
  void On(core::RequestId id, const Request& request) {
    Call* call = new (New<Call>()) Call{{}, this, id};
    if (Submit(*call, request) != 0) Finish(call, {});
  }
  void On(core::RequestId id, const core::Order& order) {
    if (const std::optional<Request> request = RequestFor(order)) On(id, *request);
  }

  // An unavailable server never recovers by itself. After a disk error, the application restarts it.
  RaftState Observe() {
    if (raft_.state == RAFT_UNAVAILABLE && !disk_failed())
      ReportFailure("shuts itself down, with no error of its disk");
    if (raft_.state == RAFT_UNAVAILABLE) return Exit(), RaftState{};
    raft_id leader = 0;
    const char* address = nullptr;
    raft_leader(&raft_, &leader, &address);
    const RaftState now{{raft_.current_term},
                        static_cast<Role>(raft_.state),
                        leader == 0 ? std::nullopt : std::optional(NodeOf(leader)),
                        {raft_last_index(&raft_)},
                        {raft_.last_stored},
                        {raft_.commit_index},
                        {raft_.last_applied},
                        ValueOf(raft_.configuration)};
    AnnounceChanges(now, [&log = raft_.log](Index index) -> std::optional<Entry> {
      if (index.value <= log.offset) return std::nullopt;  // discarded for a snapshot that was not stored
      return ValueOf(log.entries[(log.front + index.value - log.offset - 1) % log.size]);
    });
    for (unsigned i = 0; raft_.state == RAFT_LEADER && i < raft_.configuration.n; ++i)
      AnnounceMatch(NodeOf(raft_.configuration.servers[i].id), {raft_.leader_state.progress[i].match_index});
    ArmTick();
    return now;
  }

 private:
  // A request that the library holds until it calls back. The library's struct comes first.
  struct Call {
    union {
      struct raft_transfer transfer;
      struct raft_apply apply;
      raft_change change;
    };
    Server* server;
    core::RequestId id;
  };
  static void Finish(void* request, const Reply& reply) {
    static_cast<Call*>(request)->server->Answer(static_cast<Call*>(request)->id, reply);
    Free(request);
  }
  int Submit(Call& call, const Request& request) {
    if (request.transfer)
      return raft_transfer(&raft_, &call.transfer, IdOf(*request.transfer), [](auto* done) { Finish(done, Obeyed()); });
    if (request.change) {
      const Servers servers = ValueOf(raft_.configuration);
      const auto next = servers.NextChange(*request.change, config().nodes);
      if (!next) return RAFT_BADROLE;
      const auto [node, role] = *next;
      const raft_change_cb done = [](auto* change, int status) { Finish(change, status == 0 ? Obeyed() : Reply{}); };
      if (role == ServerRole::kAbsent) return raft_remove(&raft_, &call.change, IdOf(node), done);
      if (servers.RoleOf(node) == ServerRole::kAbsent)
        return raft_add(&raft_, &call.change, IdOf(node), core::Text(node).c_str(), done);
      return raft_assign(&raft_, &call.change, IdOf(node), kRoles[static_cast<std::size_t>(role)], done);
    }
    const raft_buffer command = CopyOf(Command{call.id, request.command});
    const int refused = raft_apply(&raft_, &call.apply, &command, 1, [](auto* done, int status, void* result) {
      Finish(done, status == 0 ? *static_cast<Reply*>(result) : Reply{});
    });
    if (refused != 0) Free(command.base);
    return refused;
  }

  raft_time Now() const { return std::chrono::floor<Milliseconds>(Uptime()).count(); }
  // Ticks are a heartbeat apart. A follower or candidate ignores the ticks before its election timeout.
  void ArmTick() {
    const bool idle = config().idle_ticks == Config::Switch::kOff && raft_.state != RAFT_LEADER && !raft_.transfer;
    const raft_time timeout = raft_.election_timer_start + raft_.follower_state.randomized_election_timeout;
    const raft_time period = raft_.heartbeat_timeout, earliest = std::max(idle ? timeout : 0, Now() + 1);
    const raft_time due = earliest + (phase_ + period - earliest % period) % period;
    if (due == next_tick_ || (next_tick_ != 0 && next_tick_ <= Now())) return;
    ArmAt(Types::Timer::kTick, Milliseconds(next_tick_ = due));
  }

  void Transmit(NodeId to, const raft_message& m) {
    if (m.type == RAFT_IO_REQUEST_VOTE) return Send(to, m.request_vote);
    if (m.type == RAFT_IO_REQUEST_VOTE_RESULT) return Send(to, m.request_vote_result);
    if (m.type == RAFT_IO_APPEND_ENTRIES_RESULT) return Send(to, m.append_entries_result);
    if (m.type == RAFT_IO_TIMEOUT_NOW) return Send(to, m.timeout_now);
    if (const auto& a = m.append_entries; m.type == RAFT_IO_APPEND_ENTRIES)
      return Send(
          to,
          AppendEntries{
              {a.term}, {a.prev_log_index}, {a.prev_log_term}, {a.leader_commit}, ValuesOf(a.entries, a.n_entries)});
    const auto& s = m.install_snapshot;
    Send(to, InstallSnapshot{
                 {s.term},
                 {{s.last_index}, {s.last_term}, ValueOf(s.conf), {s.conf_index}, Bytes::Of(s.data.base, s.data.len)}});
  }
  static int Fill(raft_message& m, const raft_request_vote& c) { return m.request_vote = c, RAFT_IO_REQUEST_VOTE; }
  static int Fill(raft_message& m, const raft_timeout_now& c) { return m.timeout_now = c, RAFT_IO_TIMEOUT_NOW; }
  static int Fill(raft_message& m, const raft_request_vote_result& c) {
    return m.request_vote_result = c, RAFT_IO_REQUEST_VOTE_RESULT;
  }
  static int Fill(raft_message& m, const raft_append_entries_result& c) {
    return m.append_entries_result = c, RAFT_IO_APPEND_ENTRIES_RESULT;
  }
  static int Fill(raft_message& m, const AppendEntries& c) {
    m.append_entries = {c.term.value,   c.previous.value,  c.previous_term.value,
                        c.commit.value, CopyOf(c.entries), static_cast<unsigned>(c.entries.size())};
    return RAFT_IO_APPEND_ENTRIES;
  }
  static int Fill(raft_message& m, const InstallSnapshot& c) {
    const Snapshot& s = c.snapshot;
    m.install_snapshot = {c.term.value,      s.index.value,         s.term.value,
                          CopyOf(s.servers), s.servers_index.value, CopyOf(s.state.data)};
    return RAFT_IO_INSTALL_SNAPSHOT;
  }

  static Server& Of(raft_io* io) { return *static_cast<Server*>(io->impl); }
  static Server& Of(raft_fsm* fsm) { return *static_cast<Server*>(fsm->data); }
  raft_io MakeIo() {
    raft_io io{};
    io.version = 1;
    io.impl = this;
    io.init = [](raft_io*, raft_id, const char*) { return 0; };
    io.load = [](raft_io* io, raft_term* term, raft_id* vote, raft_snapshot** snapshot, raft_index* first,
                 raft_entry** entries, std::size_t* count) {
      const RaftDisk& disk = Of(io).disk();
      std::tie(*term, *vote) = std::pair(disk.term.value, disk.vote ? IdOf(*disk.vote) : 0);
      *snapshot = disk.snapshot.index == Index{} ? nullptr : CopyOf(disk.snapshot);
      std::tie(*first, *entries, *count) = std::tuple(disk.base.value + 1, CopyOf(disk.entries), disk.entries.size());
      return 0;
    };
    io.start = [](raft_io* io, unsigned, raft_io_tick_cb tick, raft_io_recv_cb receive) {
      return Of(io).tick_ = tick, Of(io).receive_ = receive, 0;
    };
    io.set_term = [](raft_io* io, raft_term term) { return Of(io).SetTerm({term}) ? 0 : RAFT_NOSPACE; };
    io.set_vote = [](raft_io* io, raft_id vote) { return Of(io).SetVote(NodeOf(vote)) ? 0 : RAFT_NOSPACE; };
    io.send = [](raft_io* io, raft_io_send* request, const raft_message* message, raft_io_send_cb done) {
      Of(io).Transmit(NodeOf(message->server_id), *message);
      const int status = Of(io).env().LinkIsOpen(NodeOf(message->server_id)) ? 0 : RAFT_NOCONNECTION;
      if (done != nullptr) Of(io).Defer([=] { done(request, status); });
      return 0;
    };
    io.append = [](raft_io* io, raft_io_append* request, const raft_entry* entries, unsigned count,
                   raft_io_append_cb done) {
      Of(io).WriteLog(EntriesAppended{ValuesOf(entries, count)}, [=](bool ok) { done(request, ok ? 0 : RAFT_IOERR); });
      return 0;
    };
    io.truncate = [](raft_io* io, raft_index from) { return Of(io).WriteLog(EntriesCut{{from}}), 0; };
    io.snapshot_put = [](raft_io* io, unsigned trailing, raft_io_snapshot_put* request, const raft_snapshot* s,
                         raft_io_snapshot_put_cb done) {
      if (trailing > 0) Of(io).Observe();  // announce the commit before its snapshot
      const Snapshot snapshot{{s->index},
                              {s->term},
                              ValueOf(s->configuration),
                              {s->configuration_index},
                              Bytes::Of(s->bufs->base, s->bufs->len)};
      Of(io).WriteLog(SnapshotPut{snapshot, trailing}, [=](bool ok) { done(request, ok ? 0 : RAFT_IOERR); });
      return 0;
    };
    io.snapshot_get = [](raft_io* io, raft_io_snapshot_get* request, raft_io_snapshot_get_cb done) {
      return Of(io).Defer([=] { done(request, CopyOf(Of(io).disk().snapshot), 0); }), 0;
    };
    io.time = [](raft_io* io) { return Of(io).Now(); };
    io.random = [](raft_io* io, int min, int max) { return min + static_cast<int>(Of(io).env().Draw(max - min + 1)); };
    return io;
  }
  raft_fsm MakeFsm() {
    raft_fsm fsm{};
    fsm.version = 1;
    fsm.data = this;
    fsm.apply = [](raft_fsm* fsm, const raft_buffer* command, void** result) {
      Server& server = Of(fsm);
      server.result_ = server.Apply({server.raft_.last_applied + 1}, *static_cast<const Command*>(command->base));
      return *result = &server.result_, 0;
    };
    fsm.snapshot = [](raft_fsm* fsm, raft_buffer** parts, unsigned* count) {
      return *parts = new (New<raft_buffer>()) raft_buffer(CopyOf(Of(fsm).SaveStore())), *count = 1, 0;
    };
    fsm.restore = [](raft_fsm* fsm, raft_buffer* state) {
      Of(fsm).RestoreStore({static_cast<const char*>(state->base), state->len});
      return Free(state->base), 0;
    };
    return fsm;
  }

  struct raft raft_ {};
  raft_io io_ = MakeIo();
  raft_fsm fsm_ = MakeFsm();
  raft_io_tick_cb tick_ = nullptr;
  raft_io_recv_cb receive_ = nullptr;
  raft_time phase_ = 0;
  raft_time next_tick_ = 0;  // 0: no timer is armed
  Reply result_;             // of the last command
};

using Node = foreign::Node<Types>;

}  // namespace libraft

#include "tools/runtime/server.h"

#include <sys/timex.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <deque>
#include <filesystem>
#include <optional>

#include "absl/strings/str_cat.h"
#include "protocols/core/wire.h"
#include "tools/runtime/data_folder.h"
#include "tools/runtime/fact_log.h"
#include "tools/runtime/group_commit.h"
#include "tools/runtime/http_server.h"
#include "tools/runtime/limits.h"
#include "tools/runtime/log.h"
#include "tools/runtime/peers.h"

namespace tools::runtime {
namespace {

core::Duration ReadClock(clockid_t clock) {
  timespec now{};
  CHECK(::clock_gettime(clock, &now) == 0);
  return std::chrono::seconds(now.tv_sec) + core::Duration(now.tv_nsec);
}

// The last release that changed how nodes talk. A cluster may mix the releases since, as in a rolling upgrade.
constexpr const char* kPeerRelease = "0.1.0";

// The hash tells apart two builds of a user's protocol whose messages differ.
std::string VersionOf(const Identity& identity, const Description& description) {
  return absl::StrCat(kPeerRelease, " of ", identity.protocol, identity.store.empty() ? "" : " for ", identity.store,
                      " (messages ", core::ToHex(core::FingerprintOf(description.frames)).substr(0, 8), ")");
}

class Server final : public Platform {
 public:
  Server(const Options& options, Service& service) : options_(options), service_(service), folder_(options.data) {}

  [[noreturn]] void Run() {
    const Identity& identity = options_.identity;
    Description description = service_.Describe();
    DieUnlessOk(folder_.Open(identity, description.records, description.journals));
    if (!options_.changes_parameters) description.parameters = KeepParameters();
    for (std::uint32_t number = 0; number < description.journals; ++number) Recover(number);
    peers_.emplace(io_, options_, VersionOf(identity, description), description.parameters, folder_,
                   std::bind_front(&Server::Receive, this));
    http_.emplace(io_, options_.listen, options_.max_body_mib * limits::kMiB, std::bind_front(&Server::Handle, this));
    if (options_.logs_facts) {  // before the start counts, so that a kill leaves no start without a log
      facts_ = std::make_unique<FactLog>(
          options_.data,
          FactLogHeader{identity, folder_.IdOf(identity.self), folder_.starts() + 1, description.parameters,
                        description.fact_names, description.facts, description.kill_loses_facts});
    }
    DieUnlessOk(folder_.CountStart(description.parameters));
    NoteStart(options_.data, folder_.starts());
    WarnOfSmallDisk();
    service_.Start(*this, identity.self, folder_.starts(), RandomId());
    Log(absl::StrCat("serves http://", options_.listen.Text(), " as process ", ::getpid()));
    signals_.async_wait([this](Error, int) { BeginShutdown(); });
    Tick();
    io_.run();
    if (facts_) facts_->Close();
    Log("stopped");
    std::_Exit(0);
  }

  // Unlike CLOCK_MONOTONIC, this clock counts a suspension, so a lease cannot outlast one (clock_gettime(2)).
  [[nodiscard]] core::LocalTime Local() const override { return core::LocalTime(ReadClock(CLOCK_BOOTTIME)); }
  [[nodiscard]] core::WallTime Wall() const override { return core::WallTime(ReadClock(CLOCK_REALTIME)); }
  [[nodiscard]] core::WallInterval WallBounds() const override {
    ntptimeval state{};
    if (::ntp_gettime(&state) < 0) Die("cannot read the error bound of the clock");
    const std::chrono::microseconds error(state.maxerror);
    const core::WallTime now = Wall();
    return {now - error, now + error};
  }

  [[nodiscard]] bool DiskIsFull() const override { return std::ranges::any_of(journals_, &GroupCommit::disk_is_full); }
  [[nodiscard]] bool LinkIsOpen(core::NodeId to) const override {
    const std::uint32_t node = core::Number(to);
    return node == options_.identity.self || (node < options_.identity.nodes && peers_->IsConnected(node));
  }
  void Kill(core::Duration /*down*/) const override {
    if (facts_) facts_->Flush();
    Die("the node has ended its own process");
  }

  [[nodiscard]] bool CanSend(std::uint32_t to) const override { return peers_->HasRoom(to); }
  void Send(std::uint32_t to, std::string_view frame) override {
    peers_->Send(to, core::ToWire(facts_ ? facts_->position() : LogPosition{folder_.starts()}).append(frame));
  }
  std::string& AddRecord(std::uint32_t journal) override { return journals_[journal].Add(); }
  void BeginCheckpoint() override { journals_.front().DropEarlier(); }
  bool CheckRoomForCheckpoint() override {
    // Requests that are under way may add to the journal before the next check.
    const std::uint64_t journal = JournalBytes() + std::min<std::uint64_t>(JournalBytes(), limits::kPendingBytes);
    const bool has_room = FreeBytes() >= limits::kCheckpointPerJournal * journal;
    if (std::exchange(has_room_for_checkpoint_, has_room) != has_room)
      Log(has_room ? "the disk has room for checkpoints again"
                   : "the disk has no room for checkpoints; they are put off");
    return has_room;
  }
  [[nodiscard]] bool LogsFacts() const override { return facts_ != nullptr; }
  void LogFact(std::string_view fact) override { facts_->Add(std::string(fact)); }

  [[nodiscard]] std::string WhyUnavailable(const HttpRequest& request) const override {
    if (DiskIsFull()) return "the disk is full";
    if (IsPaused()) return "the disk is too slow";
    if (request.method == "GET") return "";
    if (JournalBytes() > options_.quota_mib * limits::kMiB)
      return absl::StrCat("the journal exceeds its --quota of ", options_.quota_mib, " MiB");
    // Each retry would add another copy of the same write.
    if (std::ranges::any_of(journals_, &GroupCommit::is_late))
      return absl::StrCat("the disk has not finished a write within ", limits::kReply.count(), " s");
    return "";
  }

 private:
  // A shutdown waits for the clients' requests, then for the node, then for the disk.
  enum class Phase : std::uint8_t { kServing, kDrainingClients, kDrainingNode, kSyncing };

  // The values of the last start replace the defaults, which a later version may change.
  std::vector<core::Parameter> KeepParameters() {
    std::vector<core::Parameter> wanted;
    for (const core::Parameter& now : service_.Describe().parameters) {
      const auto before = std::ranges::find(folder_.parameters(), now.key, &core::Parameter::key);
      if (before != folder_.parameters().end() && *before != now) wanted.push_back(*before);
    }
    wanted.insert(wanted.end(), options_.parameters.begin(), options_.parameters.end());
    DieUnlessOk(service_.Configure(options_.identity.nodes, wanted));
    std::vector<core::Parameter> all = service_.Describe().parameters;
    DieUnlessOk(folder_.CheckParameters(all));
    return all;
  }

  void Recover(std::uint32_t number) {
    Journal journal(folder_.JournalPath(number));
    DieUnlessOk(journal.Recover(std::bind_front(&Service::Replay, &service_)));
    journals_.emplace_back(io_, std::move(journal), [this, number](std::uint64_t records) {
      service_.Synced(number, records);
      EndEvent();
    });
  }

  // A node may keep its whole log in an extra file.
  [[nodiscard]] std::uint64_t JournalBytes() const {
    std::uint64_t bytes = 0;
    for (const GroupCommit& journal : journals_) bytes += journal.file_bytes();
    return bytes;
  }

  // A file system that cannot tell counts as having room.
  [[nodiscard]] std::uint64_t FreeBytes() const {
    std::error_code unknown;
    const std::filesystem::space_info space = std::filesystem::space(options_.data, unknown);
    return unknown || space.capacity == 0 ? UINT64_MAX / 2 : space.available;
  }

  void WarnOfSmallDisk() const {
    const std::uint64_t needed = std::uint64_t{1 + limits::kCheckpointPerJournal} * options_.quota_mib;
    if (const std::uint64_t usable = (FreeBytes() + JournalBytes()) / limits::kMiB; usable < needed) {
      Log(absl::StrCat("--quota ", options_.quota_mib, " may need ", needed, " MiB of disk, and only ", usable,
                       " MiB are available"));
    }
  }

  // A paused node gets no messages, requests or timers, so its backlog cannot grow. To its peers it looks cut off.
  [[nodiscard]] bool IsPaused() const {
    const auto is_behind = [](const GroupCommit& journal) { return journal.waiting_bytes() > limits::kUnsyncedBytes; };
    return phase_ == Phase::kSyncing || DiskIsFull() || service_.Held() > limits::kHeldOutputs ||
           std::ranges::any_of(journals_, is_behind);
  }

  bool Receive(std::uint32_t from, std::string_view frame) {
    if (IsPaused()) return true;
    core::WireReader in{frame};
    LogPosition position;
    core::ReadWire(in, position);
    if (!in.ok) return false;
    if (facts_) facts_->Hear(from, position);
    const bool is_valid = service_.Receive(from, in.rest);
    EndEvent();
    return is_valid;
  }

  void Handle(const HttpRequest& request, Respond respond) {
    if (request.path == "/status") return respond(request.method == "GET" ? Status() : WrongMethod("GET"));
    service_.Handle(request, [this, respond = std::move(respond)](HttpResponse response) mutable {
      responses_.emplace_back(std::move(respond), std::move(response));
    });
    EndEvent();
  }

  [[nodiscard]] HttpResponse Status() const {
    if (std::string why = WhyUnavailable({}); !why.empty()) return {503, std::move(why)};
    const Identity& identity = options_.identity;
    std::uint32_t connected = 0;
    for (std::uint32_t node = 0; node < identity.nodes; ++node) connected += peers_->IsConnected(node) ? 1 : 0;
    return {200,
            absl::StrCat(R"({"id":)", identity.self, R"(,"nodes":)", identity.nodes, R"(,"connected_peers":)",
                         connected, R"(,"starts":)", folder_.starts(), R"(,"journal_bytes":)", JournalBytes(), "}\n")};
  }

  void ReleaseResponses() {
    if (facts_) facts_->Flush();
    for (auto& [respond, response] : responses_) respond(std::move(response));
    responses_.clear();
  }

  // The events that are ready run before the flush, so their records share a sync and their messages share a packet.
  void EndEvent() {
    ReleaseResponses();
    if (!std::exchange(will_flush_, true)) asio::post(io_, [this] { Flush(); });
  }

  void Flush() {
    will_flush_ = false;
    const core::LocalTime next = IsPaused() ? core::LocalTime::max() : service_.Poll();
    ReleaseResponses();
    peers_->Flush();
    for (GroupCommit& journal : journals_) journal.Flush();
    if (next >= alarm_at_) return;
    alarm_at_ = next;
    alarm_.expires_after(next - Local());
    alarm_.async_wait([this](Error cancelled) {
      if (cancelled) return;
      alarm_at_ = core::LocalTime::max();
      EndEvent();
    });
  }

  void Tick() {
    for (GroupCommit& journal : journals_) journal.Tick();
    service_.Tick();
    if (phase_ != Phase::kServing) ContinueShutdown();
    EndEvent();
    peers_->Tick();
    http_->Tick();
    ticker_.expires_after(limits::kTick);
    ticker_.async_wait([this](Error) { Tick(); });
  }

  void BeginShutdown() {
    Log("draining");
    phase_ = Phase::kDrainingClients;
    drain_ends_ = Local() + limits::kDrain;
    http_->Drain();
  }

  void ContinueShutdown() {
    const bool is_late = Local() > drain_ends_;
    if (phase_ == Phase::kDrainingClients && (http_->drained() || is_late)) {
      phase_ = Phase::kDrainingNode;
      service_.Drain();
    } else if (phase_ == Phase::kDrainingNode && (service_.Drained() || is_late)) {
      phase_ = Phase::kSyncing;
      service_.Stop();
    } else if (phase_ == Phase::kSyncing && std::ranges::all_of(journals_, &GroupCommit::idle)) {
      io_.stop();
    } else if (phase_ == Phase::kSyncing && (DiskIsFull() || is_late)) {
      Die("stopped before the last records were written; nothing that was acknowledged depends on them");
    }
  }

  const Options& options_;
  Service& service_;
  asio::io_context io_{1};
  asio::signal_set signals_{io_, SIGTERM, SIGINT};
  asio::steady_timer ticker_{io_}, alarm_{io_};
  DataFolder folder_;
  std::deque<GroupCommit> journals_;
  std::unique_ptr<FactLog> facts_;
  std::optional<Peers> peers_;
  std::optional<HttpServer> http_;
  std::vector<std::pair<Respond, HttpResponse>> responses_;  // wait until the facts of their event are logged
  core::LocalTime alarm_at_ = core::LocalTime::max(), drain_ends_;
  Phase phase_ = Phase::kServing;
  bool will_flush_ = false;
  bool has_room_for_checkpoint_ = true;
};

}  // namespace

void Serve(const Options& options, Service& service) {
  SetLogName("n" + std::to_string(options.identity.self));
  Server server(options, service);
  try {
    server.Run();
  } catch (const std::exception& error) {  // before the server is destroyed, which would wait for the disk
    Die(error.what());
  }
}

}  // namespace tools::runtime

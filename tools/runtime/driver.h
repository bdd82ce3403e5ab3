// Driver: runs a node on a real machine. It is a Sink of the same Host as in the simulator, so the code that holds
// outputs back until their records are durable is the code that was tested.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/core/facts/election_facts.h"
#include "protocols/core/host.h"
#include "protocols/core/text.h"
#include "protocols/core/wire.h"
#include "tools/runtime/client_slots.h"
#include "tools/runtime/log.h"
#include "tools/runtime/service.h"
#include "tools/runtime/shape.h"

namespace tools::runtime {

// A real server counts no assertion, and takes no fault point.
class ServerProbes final : public core::Probes {
 public:
  void Sometimes(const core::Probe& /*probe*/, bool /*holds*/) const override {}
  [[nodiscard]] bool Takes(const core::Probe& /*point*/) const override { return false; }
  [[nodiscard]] bool HasLog() const override { return true; }
  void Log(std::string line) const override { runtime::Log(line); }
};
inline constexpr ServerProbes kServerProbes{};

// `Api` translates HTTP for this node; json_api.h shows how.
template <core::Node N, class Api>
class Driver final : public Service {
 public:
  static std::unique_ptr<Service> Make() { return std::make_unique<Driver>(); }

  absl::Status Configure(std::uint32_t nodes, const std::vector<core::Parameter>& parameters) override {
    config_.nodes = nodes;
    if constexpr (requires { Api::SetDefaults(config_); }) Api::SetDefaults(config_);
    for (const core::Parameter& parameter : parameters) {
      const absl::Status set = core::parameters::SetParameter(parameter, config_);
      if (!set.ok()) return absl::InvalidArgumentError(parameter.key + ": " + std::string(set.message()));
    }
    std::string why;
    if constexpr (requires { Api::WhyInvalid(config_); }) why = Api::WhyInvalid(config_);
    if constexpr (requires { config_.WhyInvalid(); }) why = why.empty() ? std::string(config_.WhyInvalid()) : why;
    return why.empty() ? absl::OkStatus() : absl::InvalidArgumentError(why);
  }

  [[nodiscard]] Description Describe() const override {
    const auto& names = core::kTypeNames<Fact>;
    Description description{
        .records = ShapesOf(std::type_identity<Record>()),
        .facts = ShapesOf(std::type_identity<Fact>()),
        .fact_names = {names.begin(), names.end()},
        .frames = ShapeOf<Frame>(),
        .journals = 1,
        .parameters = core::parameters::WriteParameters(core::parameters::ParameterFieldsOf<Config>(), &config_)};
    if constexpr (core::HasFiles<N>) description.journals += N::kExtraFiles;
    description.kill_loses_facts = core::ProcessNode<N>;
    return description;
  }

  bool Replay(std::string_view records) override {
    core::WireReader in{records};
    while (in.ok && !in.rest.empty()) {
      Record record;
      core::ReadWire(in, record);
      if (in.ok) core::Visit([this](const auto& read) { host_.node.Replay(read); }, record);
    }
    return in.ok;
  }

  void Start(Platform& platform, std::uint32_t self, std::uint64_t starts, std::uint64_t seed) override {
    platform_ = &platform;
    chooser_ = core::Seeded(seed);
    context_ = {core::NodeId{self}, &platform, &chooser_, &host_.draws, nullptr, &platform, &kServerProbes};
    clients_ = ClientSlots<N>(self, config_.nodes, starts);
    configured_ = config_;
    if constexpr (requires { api_.Start(starts); }) api_.Start(starts);
    PaceCheckpoints();
    host_.node.Start(env_);
    Commit();
  }

  bool Receive(std::uint32_t from, std::string_view bytes) override {
    Frame frame;
    if (!core::FromWire(bytes, frame)) return false;
    if (const Message* message = std::get_if<0>(&frame)) Deliver(core::NodeId{from}, *message);
    if (const Replied* replied = std::get_if<1>(&frame)) clients_.Answer(replied->to, replied->reply);
    return true;
  }

  void Handle(const HttpRequest& request, Respond respond) override {
    std::variant<HttpResponse, Call<N>> translated = api_.Translate(request, std::as_const(host_.node));
    if (HttpResponse* response = std::get_if<0>(&translated)) return respond(std::move(*response));
    if (std::string why = platform_->WhyUnavailable(request); !why.empty()) return respond({503, std::move(why)});
    Call<N>& call = std::get<1>(translated);
    const core::RequestId id = clients_.Begin(call, request, std::move(respond));
    bool is_repeat = false;
    if constexpr (requires { Api::JoinsEqual(host_.node, id, call.request, env_); })
      is_repeat = Api::JoinsEqual(host_.node, id, call.request, env_);
    if (!is_repeat) host_.node.On(id, std::as_const(call.request), env_);
    Commit();
  }

  void Synced(std::uint32_t journal, std::uint64_t more_records) override {
    if (journal == 0) return host_.Synced(host_.synced + more_records, *this);
    if constexpr (core::HasFiles<N>) {
      core::File<N>& file = host_.files.all[journal - 1];
      file.Store(more_records, host_.node, [this](const Fact& fact) { Announce(fact); });
      file.stored.clear();
      host_.node.OnWritten(journal - 1, more_records, true, env_);
      Commit();
    }
  }

  core::LocalTime Poll() override {
    for (const Message& message : std::exchange(to_self_, {})) Deliver(context_.self, message);
    const core::LocalTime now = env_.now();
    for (std::size_t left = timers_.size(); left > 0 && !timers_.empty() && timers_.back().deadline <= now; --left) {
      const Timer timer = timers_.back().timer;
      timers_.pop_back();
      host_.node.On(timer, env_);
      Commit();
    }
    if (!to_self_.empty()) return now;
    return timers_.empty() ? core::LocalTime::max() : timers_.back().deadline;
  }

  void Tick() override {
    platform_->DiskIsFull() ? clients_.RefuseAll("the disk is full") : clients_.Tick();
    PaceCheckpoints();
  }
  [[nodiscard]] std::size_t Held() const override { return host_.held(); }

  void Drain() override {
    if constexpr (kDrains) host_.node.Drain(env_);
    Commit();
  }
  [[nodiscard]] bool Drained() const override {
    if constexpr (kDrains) return host_.node.Drained();
    return true;
  }
  void Stop() override {
    if constexpr (kDrains) host_.node.Stop(env_);
    Commit();
  }

  // --- the Sink of the Host ------------------------------------------------------------

  void Arm(const typename N::Timer& timer, core::Between after) {
    Cancel(timer);
    const std::uint64_t extra = env_.Draw(static_cast<std::uint64_t>((after.max - after.min).count()) + 1);
    const core::LocalTime now = env_.now();
    const core::LocalTime deadline = now + std::min(after.min + core::Duration(extra), core::LocalTime::max() - now);
    const auto is_later = [deadline](const Armed& armed) { return armed.deadline > deadline; };
    timers_.insert(std::partition_point(timers_.begin(), timers_.end(), is_later), {timer, deadline});
  }
  void Cancel(const typename N::Timer& timer) {
    std::erase_if(timers_, [&](const Armed& armed) { return armed.timer == timer; });
  }

  void Send(core::NodeId to, typename N::Message&& message) {
    CHECK(core::Number(to) < config_.nodes);
    if (to == context_.self) return to_self_.push_back(std::move(message));
    SendFrame(core::Number(to), Frame(std::in_place_index<0>, std::move(message)));
  }
  void Reply(core::RequestId to, typename N::Reply&& reply) {
    const std::uint32_t home = HomeOf(to.client, config_.nodes);
    if (core::NodeId{home} == context_.self) return clients_.Answer(to, reply);
    SendFrame(home, Frame(std::in_place_index<1>, Replied{to, std::move(reply)}));
  }

  void Announce(const typename N::Fact& fact) {
    if (platform_->LogsFacts()) platform_->LogFact(core::ToWire(fact));
    if constexpr (requires { api_.Observe(fact); }) api_.Observe(fact);
    if constexpr (core::AlternativeOf<facts::LeaderElected, Fact>) {
      if (std::holds_alternative<facts::LeaderElected>(fact)) Log("became leader");
    }
  }

  // The file takes over the records. The Host keeps only their count.
  void WantSync() {
    for (; !host_.journal.empty(); host_.journal.pop_front(), ++host_.dropped) {
      const Record& record = host_.journal.front();
      if (core::kCheckpoints<Record>[record.index()]) platform_->BeginCheckpoint();
      core::AppendWire(platform_->AddRecord(0), record);
    }
  }
  void WriteFile(std::uint32_t file) requires core::HasFiles<N> {
    core::AppendWire(platform_->AddRecord(file + 1), *host_.files.all[file].pending.back().record);
  }

 private:
  using Config = typename N::Config;
  using Message = typename N::Message;
  using Record = typename N::Record;
  using Fact = typename N::Fact;
  using Timer = typename N::Timer;
  using Replied = typename core::Effects<N>::Replied;
  using Frame = std::variant<Message, Replied>;  // a node may answer a client that waits at another
  struct Armed {
    Timer timer;
    core::LocalTime deadline;
  };
  static constexpr bool kDrains = requires(N node, core::Env<N>& env) {
    node.Drain(env);
    node.Drained();
    node.Stop(env);
  };

  void Deliver(core::NodeId from, const Message& message) {
    core::Visit([&](const auto& content) { host_.node.On(from, content, env_); }, message);
    Commit();
  }

  [[gnu::noinline]] void Commit() {
    if constexpr (core::ProcessNode<N>) {
      if (const auto& fact = effects_.process.last_fact) {
        Announce(*fact);
        Log(core::Text(*fact));  // such as the reason for a library's crash
      }
      if (effects_.process.exits) platform_->Kill({});
    }
    host_.Commit(effects_, *this, core::Mutation{}, /*wait=*/true);
  }

  void PaceCheckpoints() {
    if constexpr (requires { Api::PutOffCheckpoints(config_); }) {
      config_ = configured_;
      if (!platform_->CheckRoomForCheckpoint()) Api::PutOffCheckpoints(config_);
    }
  }

  void SendFrame(std::uint32_t to, const Frame& frame) {
    if (platform_->CanSend(to)) platform_->Send(to, core::ToWire(frame));
  }

  Platform* platform_ = nullptr;
  Config config_, configured_;  // they differ while checkpoints are put off
  core::Seeded chooser_;
  core::NodeContext context_;
  core::Host<N> host_{};
  core::Effects<N> effects_;
  core::Env<N> env_{context_, config_, effects_};
  std::vector<Armed> timers_;  // the next one last
  core::List<Message> to_self_;
  ClientSlots<N> clients_;
  Api api_;
};

}  // namespace tools::runtime

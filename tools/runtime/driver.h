// Driver: runs a node on a real machine. It is a Sink of the same Host as in the simulator, so the code that holds
// outputs back until their records are durable is the code that was tested.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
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
class Driver final : public Service, private core::Host::Sink {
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
        .journals = 1 + kExtraFiles,
        .parameters = core::parameters::WriteParameters(core::parameters::ParameterFieldsOf<Config>(), &config_)};
    description.kill_loses_facts = core::ProcessNode<N>;
    return description;
  }

  bool Replay(std::string_view records) override {
    core::WireReader in{records};
    while (in.ok && !in.rest.empty()) {
      Record record;
      core::ReadWire(in, record);
      if (in.ok) host_.node->Replay(core::Any::In<Record>(std::move(record)));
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
    host_.node->Start(step_);
    Commit();
  }

  bool Receive(std::uint32_t from, std::string_view bytes) override {
    Frame frame;
    if (!core::FromWire(bytes, frame)) return false;
    if (Message* message = std::get_if<0>(&frame))
      Deliver(core::NodeId{from}, core::Any::In<Message>(std::move(*message)));
    if (const Replied* replied = std::get_if<1>(&frame)) clients_.Answer(replied->to, replied->reply);
    return true;
  }

  void Handle(const HttpRequest& request, Respond respond) override {
    std::variant<HttpResponse, Call<N>> translated = api_.Translate(request, std::as_const(node_));
    if (HttpResponse* response = std::get_if<0>(&translated)) return respond(std::move(*response));
    if (std::string why = platform_->WhyUnavailable(request); !why.empty()) return respond({503, std::move(why)});
    Call<N>& call = std::get<1>(translated);
    const core::RequestId id = clients_.Begin(call, request, std::move(respond));
    bool is_repeat = false;
    if constexpr (requires { Api::JoinsEqual(node_, id, call.request, env_); })
      is_repeat = Api::JoinsEqual(node_, id, call.request, env_);
    if (!is_repeat) host_.node->Ask(id, core::Any::Of(std::move(call.request)), step_);
    Commit();
  }

  void Synced(std::uint32_t journal, std::uint64_t more_records) override {
    if (journal == 0) return host_.Synced(host_.synced + more_records, static_cast<Sink&>(*this));
    host_.StoreFile(journal - 1, more_records, *this);
    host_.ForgetFile(journal - 1);
    host_.node->OnWritten(journal - 1, more_records, true, step_);
    Commit();
  }

  core::LocalTime Poll() override {
    for (const core::Any& message : std::exchange(to_self_, {})) Deliver(context_.self, message);
    const core::LocalTime now = env_.now();
    for (std::size_t left = timers_.size(); left > 0 && !timers_.empty() && timers_.back().deadline <= now; --left) {
      const core::AnyTimer timer = std::move(timers_.back().timer);
      timers_.pop_back();
      host_.node->Expire(timer.value(), step_);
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
    host_.node->Drain(step_);
    Commit();
  }
  [[nodiscard]] bool Drained() const override { return host_.node->Drained(context_.self); }
  void Stop() override {
    host_.node->Stop(step_);
    Commit();
  }

 private:
  using Config = typename N::Config;
  using Message = typename N::Message;
  using Record = typename N::Record;
  using Fact = typename N::Fact;
  struct Replied {
    core::RequestId to;
    typename N::Reply reply;
  };
  using Frame = std::variant<Message, Replied>;  // a node may answer a client that waits at another
  struct Armed {
    core::AnyTimer timer;
    core::LocalTime deadline;
  };
  static constexpr std::uint32_t kExtraFiles = [] {
    if constexpr (core::ProcessNode<N>) return std::uint32_t{N::kExtraFiles};
    return 0U;
  }();

  // The wire form of the variant `List` with this value.
  template <class List>
  static void AppendWire(std::string& out, const core::Any& value) {
    core::AppendVarint(out, value.place());
    core::VisitAs<List>(value, [&out](const auto& held) { core::AppendWire(out, held); });
  }

  // --- the Sink of the Host ------------------------------------------------------------

  void ChangeTimers(std::span<const core::Effects::TimerChange> changes) override {
    for (const core::Effects::TimerChange& change : changes) {
      std::erase_if(timers_, [&](const Armed& armed) { return armed.timer == change.timer; });
      if (change.after) Arm(change.timer, *change.after);
    }
  }
  void Arm(const core::AnyTimer& timer, core::Between after) {
    const std::uint64_t extra = env_.Draw(static_cast<std::uint64_t>((after.max - after.min).count()) + 1);
    const core::LocalTime now = env_.now();
    const core::LocalTime deadline = now + std::min(after.min + core::Duration(extra), core::LocalTime::max() - now);
    const auto is_later = [deadline](const Armed& armed) { return armed.deadline > deadline; };
    timers_.insert(std::partition_point(timers_.begin(), timers_.end(), is_later), {timer, deadline});
  }

  void Send(std::span<core::Effects::Sent> messages) override {
    for (core::Effects::Sent& sent : messages) {
      CHECK(core::Number(sent.to) < config_.nodes);
      if (sent.to == context_.self) {
        to_self_.push_back(std::move(sent.message));
      } else if (platform_->CanSend(core::Number(sent.to))) {
        std::string frame;
        core::AppendVarint(frame, core::kPlaceIn<Message, Frame>);
        AppendWire<Message>(frame, sent.message);
        platform_->Send(core::Number(sent.to), frame);
      }
    }
  }
  void Reply(std::span<core::Effects::Replied> replies) override {
    for (core::Effects::Replied& replied : replies) {
      auto& reply = replied.reply.As<typename N::Reply>();
      const std::uint32_t home = HomeOf(replied.to.client, config_.nodes);
      if (core::NodeId{home} == context_.self) {
        clients_.Answer(replied.to, reply);
      } else if (platform_->CanSend(home)) {
        std::string frame;
        core::AppendVarint(frame, core::kPlaceIn<Replied, Frame>);
        core::AppendWire(frame, Replied{replied.to, std::move(reply)});
        platform_->Send(home, frame);
      }
    }
  }

  void Announce(std::span<const core::Any> facts) override {
    for (const core::Any& fact : facts) {
      if (platform_->LogsFacts()) {
        std::string bytes;
        AppendWire<Fact>(bytes, fact);
        platform_->LogFact(bytes);
      }
      if constexpr (requires { api_.Observe(fact); }) api_.Observe(fact);
      if (fact.If<facts::LeaderElected>() != nullptr) Log("became leader");
    }
  }

  // The file takes over the records. The Host keeps only their count.
  void WantSync() override {
    for (const core::Any& record : host_.journal) {
      if (record.type().is_checkpoint) platform_->BeginCheckpoint();
      AppendWire<Record>(platform_->AddRecord(0), record);
    }
    host_.DropBefore(host_.written());
  }
  void WriteFile(std::uint32_t file, const core::Any& record) override {
    AppendWire<Record>(platform_->AddRecord(file + 1), record);
  }

  void Deliver(core::NodeId from, const core::Any& message) {
    host_.node->Deliver(from, message, step_);
    Commit();
  }

  [[gnu::noinline]] void Commit() {
    if constexpr (core::ProcessNode<N>) {
      if (effects_.last_fact) {
        Announce({&effects_.last_fact, 1});
        // Such as the reason for a library's crash.
        core::VisitAs<Fact>(effects_.last_fact, [](const auto& fact) { Log(core::Text(fact)); });
      }
      if (effects_.exits) platform_->Kill({});
    }
    host_.Commit(effects_, static_cast<Sink&>(*this), core::Mutation{}, /*wait=*/true);
    if constexpr (core::ProcessNode<N>) effects_.Clear();
  }

  void PaceCheckpoints() {
    if constexpr (requires { Api::PutOffCheckpoints(config_); }) {
      config_ = configured_;
      if (!platform_->CheckRoomForCheckpoint()) Api::PutOffCheckpoints(config_);
    }
  }

  Platform* platform_ = nullptr;
  Config config_, configured_;  // they differ while checkpoints are put off
  core::Seeded chooser_;
  core::NodeContext context_;
  core::Host host_{std::make_unique<core::HeldNode<N>>(), kExtraFiles};
  N& node_ = core::NodeAs<N>(*host_.node);
  core::Effects effects_;
  const core::NodeStep step_{context_, &config_, effects_};
  core::Env<N> env_ = core::EnvOf<N>(step_);
  std::vector<Armed> timers_;  // the next one last
  std::vector<core::Any> to_self_;
  ClientSlots<N> clients_;
  Api api_;
};

}  // namespace tools::runtime

#include "protocols/collector/collector.h"

#include <new>
#include <optional>
#include <span>
#include <utility>

#include "protocols/collector/application.h"
#include "protocols/collector/reader.h"
#include "protocols/collector/reading.h"
#include "protocols/collector/tiers/node.h"
#include "protocols/tracing/decision.h"

namespace collector::inline shipped {
namespace {

using core::crashes::kShutdown;

// The types that come after the substrate's, and how they carry spans (core::DescribeNode).
struct Own {
  using Config = collector::Config;
  using Message = core::JoinVariants<tiers::Node::Message, ReaderMessage>;
  using Record = tiers::Node::Record;
  using OfExports = std::variant<facts::SpanEmitted, facts::SpanDropped, facts::ExporterLevel, facts::SpanConfirmed,
                                 facts::SpanAcknowledged, facts::ChildStarted>;
  using Fact = core::JoinVariants<OfExports, facts::OfTiers, facts::OfReaders>;
  using Reply = core::None;
  using Timer = core::None;

  static void List(const Export& m, core::Manifest& manifest) { ListSpans(m.batch, manifest); }
  static void List(const Call& m, core::Manifest& manifest) { ListContext(m, manifest); }
  static core::Exchange ExchangeOf(const Export& m) { return {m.sequence, false, false}; }
  static core::Exchange ExchangeOf(const ExportAnswer& m) { return {m.sequence, false, true}; }
  static core::Exchange ExchangeOf(const ExportRefused& m) { return {m.sequence, false, true}; }
  static core::Exchange ExchangeOf(const TraceQuery& m) { return {m.query, true, false}; }
  static core::Exchange ExchangeOf(const TraceAnswer& m) { return {m.query, true, true}; }
};
enum TimerPlace : std::uint32_t { kOfSubstrate, kOfApplication, kOfTier, kOfReader };

class Env : public core::Env<Own> {
 public:
  Env(const core::NodeStep& step, core::FirstPlaces first)
      : core::Env<Own>(step.context, *static_cast<const Config*>(step.config), step.effects, first),
        effects_(step.effects) {}

  void Arm(ApplicationTimer timer, core::Between after) { Change(timer, &after); }
  void Cancel(ApplicationTimer timer) { Change(timer, nullptr); }
  void Arm(ReaderTimer timer, core::Between after) { effects_.AddTimer(&after).Set(kOfReader, timer); }
  [[nodiscard]] core::Effects& effects() const { return effects_; }

 private:
  void Change(ApplicationTimer timer, const core::Between* after) {
    effects_.AddTimer(after).Set(kOfApplication, timer, static_cast<std::uint32_t>(timer.kind));
  }

  core::Effects& effects_;
};

// The fields of a node beside its substrate, which only a collector of the cluster uses.
struct Parts {
  Application application;  // used by an application
  bool draining{};          // shutting down: starts no new work
  tiers::Node tier{};       // used by a collector in a tier
  Reader reader{};          // used by an application, if the run has readers
};

bool IsCollector(const Env& env) { return core::Number(env.self()) < env.config().collectors; }
bool IsInTier(core::NodeId node, const Env& env) {
  const std::uint32_t first = env.config().collectors;
  const Traffic* traffic = env.config().traffic.get();  // a cluster without applications needs none
  return core::Number(node) >= first && traffic != nullptr && core::Number(node) < first + traffic->tiers.nodes;
}
bool IsInTier(const Env& env) { return IsInTier(env.self(), env); }

// A substrate client has one request at a time, so each connection of a tier's collector is a separate client.
constexpr std::uint32_t kNextConnection = 1'000'000;
core::ClientId ClientOf(core::NodeId from, const Export& m, const Env& env) {
  const auto connection = static_cast<std::uint32_t>(IsInTier(from, env) ? m.sequence % tiers::kConnections : 0);
  return core::ClientId{connection * kNextConnection + core::Number(from)};
}

void Answer(core::RequestId to, SubstrateType::Outcome outcome, Env& env) {
  if (to.client == core::kOperator) return;
  const core::NodeId exporter{core::Number(to.client) % kNextConnection};
  if (outcome.answer != nullptr) return env.Send(exporter, *outcome.answer);
  if (outcome.stored == nullptr) return env.Send(exporter, ExportAnswer{to.sequence, ExportStatus::kUnavailable, 0});
  if (tracing::HasDecisions(*outcome.stored) && IsInTier(exporter, env))
    return env.Send(exporter, tiers::DecisionsLogged{*outcome.stored});
  std::uint64_t rejected = 0;
  for (const tracing::SpanSummary& span : outcome.stored->spans()) {
    if (span.valid) {
      env.Announce(facts::SpanAcknowledged{span.content});
    } else {
      ++rejected;
    }
  }
  env.Send(exporter, ExportAnswer{to.sequence, ExportStatus::kOk, rejected});
}

// The substrate marks its own handlers, so FAULTLINE_HANDLER surrounds only those of the parts.
class Node final : public core::AnyNode {
 public:
  explicit Node(const SubstrateType& type)
      : type_(type),
        first_{static_cast<std::uint32_t>(type.type.messages.size()),
               static_cast<std::uint32_t>(type.type.records.size()),
               static_cast<std::uint32_t>(type.type.fact_tags.size())},
        substrate_(type.type.make(type.type)) {}

  [[nodiscard]] std::unique_ptr<AnyNode> Clone() const override { return std::make_unique<Node>(*this); }
  [[nodiscard]] const void* value() const override { return this; }
  [[nodiscard]] const AnyNode& substrate() const { return *substrate_; }
  static void FindFields(const void* value, const void** fields) {
    const Node& node = *static_cast<const Node*>(value);
    fields[0] = node.substrate_->value();
    core::internal::FindFields<Parts>(&node.parts_, fields + 1);
  }
  static void FindSpan(const AnyNode& any, const core::Fingerprint& span, core::SpanFields& found) {
    const auto& node = static_cast<const Node&>(any);
    node.type_.type.find_span(*node.substrate_, span, found);
  }
  void Reset() override {
    substrate_->Reset();
    parts_ = {};
  }
  void Abandon() override {
    substrate_->Abandon();
    ::new (static_cast<void*>(&parts_)) Parts{};
  }

  void Replay(const core::Any& record) override {
    if (record.place() < first_.record) return substrate_->Replay(record);
    if (const auto* own = record.If<tiers::TierRecord>())
      FAULTLINE_HANDLER(core::crashes::running.node, core::crashes::kReplay, parts_.tier.Replay(*own));
  }
  void OnReplaced(const core::Replacement& replacement) override { substrate_->OnReplaced(replacement); }

  void Start(const core::NodeStep& step) override {
    Env env(step, first_);
    if (IsCollector(env)) return StepSubstrate(step, [&](const auto& inner) { substrate_->Start(inner); });
    FAULTLINE_HANDLER(core::Number(env.self()), core::crashes::kStart, StartParts(env));
  }
  void Obey(core::RequestId id, const core::Order& order, const core::NodeStep& step) override {
    StepSubstrate(step, [&](const auto& inner) { substrate_->Obey(id, order, inner); });
  }
  void Expire(const core::Any& timer, const core::NodeStep& step) override {
    if (timer.place() == kOfSubstrate)
      return StepSubstrate(step, [&](const auto& inner) { substrate_->Expire(timer, inner); });
    Env env(step, first_);
    FAULTLINE_HANDLER(core::Number(env.self()), core::crashes::kTimers, ExpireInParts(timer, env));
  }
  void Deliver(core::NodeId from, const core::Any& message, const core::NodeStep& step) override {
    if (message.place() < first_.message)
      return StepSubstrate(step, [&](const auto& inner) { substrate_->Deliver(from, message, inner); });
    DeliverOwn(from, message, step);
  }

  // A graceful shutdown. A collector over a protocol has nothing to hand over: acknowledged spans are on a majority of
  // disks, and waiting exporters retry at another collector.
  void Drain(const core::NodeStep& step) override {
    Env env(step, first_);
    parts_.draining = true;
    if (!IsCollector(env)) {
      FAULTLINE_HANDLER(core::Number(env.self()), kShutdown, DrainParts(env));
    } else if (type_.hides_store()) {
      StepSubstrate(step, [&](const auto& inner) { substrate_->Drain(inner); });
    }
  }
  [[nodiscard]] bool Drained(core::NodeId self) const override {
    return (!type_.hides_store() || substrate_->Drained(self)) && parts_.application.Drained() && parts_.tier.Drained();
  }
  void Stop(const core::NodeStep& step) override {
    Env env(step, first_);
    if (!IsCollector(env)) FAULTLINE_HANDLER(core::Number(env.self()), kShutdown, StopParts(env));
  }

  void ForEachBacklog(const void* config, absl::FunctionRef<void(const facts::Backlog&)> f) const override {
    substrate_->ForEachBacklog(static_cast<const Config*>(config)->substrate.value(), f);
  }
  [[nodiscard]] std::string_view StateName(const void* config, core::NodeId self) const override {
    return substrate_->StateName(static_cast<const Config*>(config)->substrate.value(), self);
  }

 private:
  // The substrate's effects are the node's, but its replies become answers to exporters and readers.
  template <class Call>
  void StepSubstrate(const core::NodeStep& step, Call call) {
    call(core::NodeStep{step.context, static_cast<const Config*>(step.config)->substrate.value(), step.effects});
    if (!step.effects.replied.empty()) AnswerAll(step);
  }
  void AnswerAll(const core::NodeStep& step) {
    Env env(step, first_);
    for (const core::Effects::Replied& replied : step.effects.replied)
      Answer(replied.to, type_.outcome_of(replied.reply), env);
    step.effects.replied.clear();
  }
  template <class Call>
  void StepTier(const Env& env, Call call) {
    constexpr auto kFactsBefore = static_cast<std::uint32_t>(std::variant_size_v<Own::OfExports>);
    tiers::Node::Env inner(env.node_context(), *env.config().traffic->tiers.topology, env.effects(),
                           {first_.message, first_.record, first_.fact + kFactsBefore, kOfTier});
    call(inner);
  }
  template <class M>
  void PassToTier(core::NodeId from, const M& m, const Env& env) {
    if (IsInTier(env)) StepTier(env, [&](auto& inner) { parts_.tier.On(from, m, inner); });
  }

  void StartParts(Env& env) {
    if (IsInTier(env)) return StepTier(env, [&](auto& inner) { parts_.tier.Start(inner); });
    parts_.application.Start(env);
    if (env.config().reading) parts_.reader.Start(env);
  }
  void DrainParts(Env& env) {
    if (IsInTier(env)) return StepTier(env, [&](auto& inner) { parts_.tier.Drain(inner); });
    parts_.application.Drain(env);
  }
  void StopParts(Env& env) {
    if (IsInTier(env)) return StepTier(env, [&](auto& inner) { parts_.tier.Stop(inner); });
    parts_.application.Stop(env);
  }
  void ExpireInParts(const core::Any& timer, Env& env) {
    if (timer.place() == kOfTier) return StepTier(env, [&](auto& inner) { parts_.tier.On(tiers::TierTimer{}, inner); });
    if (timer.place() == kOfReader) return parts_.reader.On(ReaderTimer{}, env);
    parts_.application.On(timer.As<ApplicationTimer>(), env);
    if (parts_.draining) parts_.application.ExportFinished(env);
  }

  [[gnu::noinline]] void DeliverOwn(core::NodeId from, const core::Any& message, const core::NodeStep& step) {
    Env env(step, first_);
    const auto deliver = [&]<class M>(const M* m) {
      if (m == nullptr) return false;
      if constexpr (std::is_same_v<M, Export> || std::is_same_v<M, TraceQuery>) {
        if (IsCollector(env) && ServeInCluster(from, *m, env, step)) return true;
      }
      FAULTLINE_HANDLER(core::Number(env.self()), core::internal::kTypeName<M>, On(from, *m, env));
      return true;
    };
    [&]<class... M>(std::type_identity<std::variant<M...>> /*list*/) {
      static_cast<void>((deliver(message.If<M>()) || ...));
    }(std::type_identity<Own::Message>());
  }

  // False: it is left to `On`.
  bool ServeInCluster(core::NodeId from, const Export& m, Env& env, const core::NodeStep& step) {
    const auto refuse = [&](const auto& answer) {
      FAULTLINE_HANDLER(core::Number(env.self()), core::internal::kTypeName<Export>, env.Send(from, answer));
    };
    if (parts_.draining) {
      refuse(ExportAnswer{m.sequence, ExportStatus::kUnavailable, 0});
    } else if (const std::optional<core::Refusal> refusal = env.Refuse()) {
      refuse(ExportRefused{m.sequence, refusal->permanent, refusal->retry_after});
    } else {
      if (!type_.hides_store() && env.config().reading) env.config().reading->index.Add(m.batch);
      const core::RequestId id{ClientOf(from, m, env), m.sequence};
      StepSubstrate(step, [&](const auto& inner) { type_.propose(*substrate_, id, m.batch, inner); });
    }
    return true;
  }
  bool ServeInCluster(core::NodeId from, const TraceQuery& m, Env& /*env*/, const core::NodeStep& step) {
    if (type_.hides_store()) StepSubstrate(step, [&](const auto& inner) { type_.query(*substrate_, from, m, inner); });
    return type_.hides_store();
  }

  void On(core::NodeId from, const Export& m, Env& env) { PassToTier(from, m, env); }
  void On(core::NodeId from, const ExportAnswer& m, Env& env) {
    if (IsInTier(env)) return PassToTier(from, m, env);
    if (IsCollector(env)) return;
    const std::optional<Exporter::Sending>& sending = parts_.application.exporter.sending;
    if (env.config().reading && m.status == ExportStatus::kOk && sending && sending->sequence == m.sequence)
      parts_.reader.OnAcknowledged(sending->batch.spans(), env);
    parts_.application.On(m, env);
  }
  void On(core::NodeId from, const ExportRefused& m, Env& env) {
    if (IsInTier(env)) return PassToTier(from, m, env);
    if (!IsCollector(env)) parts_.application.On(m, env);
  }
  void On(core::NodeId /*from*/, const Call& m, Env& env) {
    if (!IsCollector(env) && !parts_.draining) parts_.application.On(m, env);
  }
  void On(core::NodeId from, const tiers::TierMessage& m, Env& env) { PassToTier(from, m, env); }
  void On(core::NodeId from, const tiers::DecisionsLogged& m, Env& env) { PassToTier(from, m, env); }
  void On(core::NodeId from, const TraceQuery& m, Env& env) {
    if (type_.store_of == nullptr) return;
    const TraceIndex& index = env.config().reading->index;
    env.Send(from, TraceAnswer{m.query, m.trace, false, index.SpansOf(m.trace, type_.store_of(*substrate_))});
  }
  static void On(core::NodeId from, const TraceAnswer& m, Env& env) { Reader::On(from, m, env); }

  const SubstrateType& type_;
  core::FirstPlaces first_;
  core::NodeBox substrate_;
  Parts parts_{};
};

std::optional<core::Duration> TimeoutOf(core::NodeId from, core::NodeId to, const core::Any& message,
                                        const core::NodeType& type, const void* config) {
  const Traffic* traffic = static_cast<const Config*>(config)->traffic.get();
  if (traffic == nullptr) return std::nullopt;
  if (message.If<ExportAnswer>() != nullptr || message.If<ExportRefused>() != nullptr)
    return ExportTimeout(*traffic, to, from);
  if (message.If<Export>() != nullptr || type.messages[message.place()].relays_export)
    return ExportTimeout(*traffic, from, to);
  return std::nullopt;
}

// Fills `both` with the two tables, and returns it.
template <class T>
std::span<const T> Join(std::vector<T>& both, std::span<const std::type_identity_t<T>> first,
                        std::span<const std::type_identity_t<T>> second) {
  both.reserve(first.size() + second.size());
  for (const std::span<const T> part : {first, second}) both.insert(both.end(), part.begin(), part.end());
  return both;
}

}  // namespace

CollectorType::CollectorType(const SubstrateType& over) : substrate(over), fields_{} {
  const core::NodeType& inner = substrate.type;
  make = [](const core::NodeType& type) -> std::unique_ptr<core::AnyNode> {
    return std::make_unique<Node>(static_cast<const CollectorType&>(type).substrate);
  };
  messages = Join(messages_, inner.messages, core::kMessageTypes<Own, Own::Message>);
  records = Join(records_, inner.records, core::kRecordTypes<Own, Own::Record>);
  timers = Join(timers_, inner.timers, core::kTimerTypes<ApplicationTimer, tiers::TierTimer, ReaderTimer>);
  fact_texts = Join(fact_texts_, inner.fact_texts, core::internal::kAppend<Own::Fact>);
  fact_tags = Join(fact_tags_, inner.fact_tags, core::internal::kTagsOf<Own::Fact>);
  message_names = Join(message_names_, inner.message_names, core::kTypeNames<Own::Message>);
  record_names = Join(record_names_, inner.record_names, core::kTypeNames<Own::Record>);
  fact_names = Join(fact_names_, inner.fact_names, core::kTypeNames<Own::Fact>);
  fields_ = {Join(field_types_, {&substrate.as_field, 1}, core::StructTypeOf<Parts>::kValue.fields), &Node::FindFields,
             message_names, fact_names};
  fields = &fields_;
  own_messages = inner.own_messages;
  own_timers = inner.own_timers;
  own_records = inner.own_records;
  states = inner.states;
  for (const core::ProbeList* part : {&core::ProbesOf<Own>(), &core::ProbesOf<tiers::Node>(), &substrate.probes()})
    probes_.Include(*part);
  probes = &probes_;

  promise = [](const void* /*config*/) { return facts::Promise::kNothing; };
  export_timeout = &TimeoutOf;
  if (inner.find_span != nullptr) find_span = &Node::FindSpan;
  is_copyable = inner.is_copyable;
  uses_devices = carries_spans = drains = true;
  takes_orders = inner.takes_orders;
  is_replaceable = inner.is_replaceable;
  has_backlogs = inner.has_backlogs;
}

CollectorType::~CollectorType() = default;

const core::AnyNode& SubstrateOf(const core::AnyNode& collector) {
  return static_cast<const Node&>(collector).substrate();
}

}  // namespace collector::inline shipped

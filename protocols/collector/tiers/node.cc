#include "protocols/collector/tiers/node.h"

#include <functional>

#include "protocols/collector/tiers/pipeline.h"
#include "protocols/core/boxed_definitions.h"

template class core::Boxed<collector::tiers::Pipeline>;
template class core::Boxed<collector::tiers::PeerMessage>;
template class core::Boxed<collector::tiers::JournalEntry>;
template class core::WireBoxed<collector::tiers::PeerMessage>;
template class core::WireBoxed<collector::tiers::JournalEntry>;

namespace collector::inline shipped::tiers {
namespace {

template <class Handler>
void Step(Node& node, Node::Env& env, Handler handler) {
  Pipeline& pipeline = node.pipeline.Open();
  const Tier* tier = env.config().tiers.data();
  while (!tier->nodes.Contains(env.self())) ++tier;
  const Context context{env, *tier, env.now(), pipeline.process.last_number, &pipeline.process.calls};
  handler(pipeline, context);
  pipeline.EndStep(context);
}

template <class M>
void Deliver(Node& node, core::NodeId from, const M& m, Node::Env& env) {
  Step(node, env, [&](Pipeline& pipeline, const Context& context) { pipeline.On(from, m, context); });
}

}  // namespace

void Node::Replay(const TierRecord& record) {
  if (record.content.get() == nullptr) return;
  core::Visit([this](const auto& entry) { pipeline.Open().Replay(entry); }, record.content.get()->value);
}

void Node::Start(Env& env) { Step(*this, env, std::mem_fn(&Pipeline::Start)); }
void Node::On(TierTimer, Env& env) { Step(*this, env, std::mem_fn(&Pipeline::Tick)); }
void Node::Drain(Env& env) { Step(*this, env, std::mem_fn(&Pipeline::Drain)); }
void Node::Stop(Env& env) { Step(*this, env, std::mem_fn(&Pipeline::Stop)); }
bool Node::Drained() const { return pipeline.get() == nullptr || pipeline.get()->Drained(); }

void Node::On(core::NodeId from, const Export& m, Env& env) { Deliver(*this, from, m, env); }
void Node::On(core::NodeId from, const DecisionsLogged& m, Env& env) { Deliver(*this, from, m, env); }

void Node::On(core::NodeId from, const ExportAnswer& m, Env& env) {
  const auto success = m.rejected > 0 ? facts::ExportOutcome::kPartialSuccess : facts::ExportOutcome::kSuccess;
  const auto outcome = m.status == ExportStatus::kOk ? success : facts::ExportOutcome::kRetryableError;
  Deliver(*this, from, Response{m.sequence, outcome}, env);
}

void Node::On(core::NodeId from, const ExportRefused& m, Env& env) {
  const auto outcome = m.permanent ? facts::ExportOutcome::kPermanentError : facts::ExportOutcome::kRetryableError;
  Deliver(*this, from, Response{m.sequence, outcome, m.retry_after}, env);
}

void Node::On(core::NodeId from, const TierMessage& m, Env& env) {
  core::Visit([&](const auto& content) { Deliver(*this, from, content, env); }, m.content.get()->value);
}

}  // namespace collector::inline shipped::tiers

#include "tools/programs/node.h"

#include "protocols/collector/substrate.h"
#include "sim/engine/nodes.h"
#include "tools/programs/computer.h"

namespace tools::programs {
namespace {

Computer& ComputerOf(const Node::Env& env) { return *env.config().cluster->computers[core::Number(env.self())]; }

// A seed file may state a request's content. False: it does not.
bool ReplayOperation(const sim::WorkloadPlan& plan, const sim::Client& client, Request& request) {
  using Operation = sim::SentRequest::Operation;
  if (!plan.sent || client.replayed == 0 || client.probing) return false;
  const sim::SentRequest& sent = (*plan.sent)[client.replayed - 1];
  if (sent.operation == Operation::kDrawn) return false;
  request.function = sent.operation == Operation::kRead ? facts::Operation::kRead : facts::Operation::kWrite;
  request.key = sent.key;
  return true;
}

}  // namespace

facts::Promise Node::Config::Promises() const { return cluster->setup.promise; }

const core::NodeType& Machines::type() { return sim::TypeOfNode<Node, Node>(); }

void Machines::Step(core::AnyNode& node, sim::MachineStep& machine, const core::NodeStep& step,
                    absl::FunctionRef<void()> handler) {
  Node::Env env = core::EnvOf<Node>(step);
  ComputerOf(env).Step(core::NodeAs<Node>(node), machine, env, handler);
}

bool Machines::IsOutOfDate(std::uint32_t node, sim::Physics& physics) {
  return cluster_.computers[node]->IsOutOfDate(physics);
}

bool Machines::IsForKernel(const core::Any& content) const {
  const auto* timer = content.If<Timer>();
  return timer != nullptr ? timer->kind == Timer::Kind::kKernel : content.If<Packet>() != nullptr;
}

std::optional<std::uint32_t> Machines::MachineOf(core::ClientId client) const {
  const sim::Plan& plan = cluster_.setup.plan;
  const std::uint32_t node = FirstClientOf(plan) + core::Number(client);
  return node < plan.programs->machines.size() ? std::optional(node) : std::nullopt;
}

std::uint32_t Machines::Complete(core::Any& drawn, std::uint32_t to, const sim::RequestDraw& draw) {
  auto& request = drawn.As<Request>();
  request.node = core::NodeId{to};
  tools::Promises& of_registers = cluster_.setup.own_promises;
  of_registers.NoteFaults(draw);
  if (!ReplayOperation(cluster_.setup.plan.workload, draw.client, request))
    request.key = of_registers.KeyOfRegister(request.key, *request.function);
  cluster_.workload.Complete(request, draw);
  return core::Number(request.node);
}

std::uint32_t Machines::ServerOf(const core::Any& reply) const { return core::Number(reply.As<Reply>().node); }
bool Machines::HasFailed(const core::Any& reply) const { return reply.As<Reply>().failed(); }

void Node::Start(Env& env) { ComputerOf(env).Start(); }

void Node::On(core::NodeId from, const Packet& packet, Env& env) {
  ComputerOf(env).Receive(core::Number(from), packet.content);
  ComputerOf(env).Run();
}

void Node::On(core::NodeId from, const Message& message, Env& env) {
  ComputerOf(env).behaviour().OnMessage(core::Number(from), message);
  ComputerOf(env).Run();
}

void Node::On(Timer timer, Env& env) {
  if (timer.kind != Timer::Kind::kKernel) ComputerOf(env).behaviour().OnTimer(timer);
  ComputerOf(env).Run();
}

void Node::On(core::RequestId id, const Request& request, Env& env) {
  ComputerOf(env).behaviour().OnRequest(id, request);
  ComputerOf(env).Run();
}

void Node::Drain(Env& env) { ComputerOf(env).Terminate(); }
void Node::Stop(Env& env) { ComputerOf(env).behaviour().Stop(); }

Request Node::RandomRequest(const sim::RequestDraw& draw, std::uint64_t unique) {
  Request request;
  request.function = draw.mix.reads.Happens(draw) ? facts::Operation::kRead : facts::Operation::kWrite;
  request.key = draw.mix.hot.Happens(draw) ? 0 : draw(draw.mix.keys);
  request.value = unique;
  return request;
}

std::optional<facts::Invoked> Node::Describe(const Request& request) {
  if (!request.function || !request.in_history) return std::nullopt;
  const bool writes = request.function == facts::Operation::kWrite;
  return facts::Invoked{{}, *request.function, request.key, writes ? request.value : 0};
}

facts::Returned Node::Describe(const Reply& reply) { return {{}, reply.value, {}, {}, {}}; }

void Node::List(const collector::Call& call, core::Manifest& manifest) { collector::ListContext(call, manifest); }

}  // namespace tools::programs

// The arguments with which the lists instantiate released class templates. Most are named after the parameter.
#pragma once

#include <cstdint>
#include <string_view>
#include <variant>

#include "invariants/invariant.h"
#include "protocols/consensus/raft.h"
#include "protocols/convergence/lattice.h"
#include "protocols/foreign/raft_process.h"
#include "protocols/machines/key_value.h"

namespace sample {

using T = std::uint64_t;
using M = machines::KeyValue;
using N = raft::Node;
using Panel = invariants::Panel<N>;
using Lattice = convergence::Max<T>;

struct Policy {
  using State = int;
  using Operation = char;
  static constexpr std::string_view kNoOccasion{};
};

class Wrapper;
struct P : foreign::RaftTypes {
  using Wrapper = sample::Wrapper;
  using Config = N::Config;
  using Message = std::variant<foreign::AppendEntries>;
  using Timer = core::None;
};
class Wrapper : public foreign::RaftProcess<P> {};

}  // namespace sample

// Script: a conversation with the nodes of any protocol, read from a text file.
//
// A conversation is a sequence of exchanges, in the form of CockroachDB's and etcd's datadriven tests. An exchange has
// lines of events, `----`, the nodes' reactions and a blank line. No packet moves, no timer expires and no write
// becomes durable unless a line says so. A schedule from a paper can thus be written step by step. The nodes run in
// core::Host, so a message that waits for a sync is shown only when it is released.
//
//   config election_timeout 1s   before `nodes`; a parameter of the protocol
//   nodes 3                      starts n0, n1 and n2
//   request c1#1 n0 put 7 42     a client's request, with its fields in order
//   deliver n0->n1               the oldest message on that link arrives
//   deliver n0->n1 RequestVote   the oldest of that type
//   deliver n0->n1 newest        the newest: it overtakes the others
//   deliver n0->n1 all           all that are on that link now; * is any node
//   deliver all                  all that are in flight now, oldest first
//   drop …                       the same messages are lost
//   repeat …                     a copy arrives, the message stays in flight
//   sync n1, sync all            all written records become durable
//   settle                       sync all and deliver all until nothing is left
//   crash n1                     loses the records that were not synced
//   crash n1 keeping 2           only the first 2 records survive, synced or not
//   restart n1
//   expire n1 Election           an armed timer fires
//   wait 200ms                   all clocks advance by that much; timers do not fire by themselves
//   choose 0 2                   the results of the next draws, by any node
//   state n1                     the node, field by field
//   state n1 Leader Log          only its fields of these types, or lists of them; it must have them
//   in flight                    the messages, oldest first
//   expect holds                 no invariant is violated so far
//   expect violated vote-once    this one is violated; an unexpected violation fails the conversation
//   quietly VERB …               the same, not shown
#pragma once

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "protocols/core/parameter_fields.h"
#include "protocols/core/params.h"
#include "protocols/core/text.h"
#include "sim/engine/nodes.h"
#include "tests/harness/interpreter.h"

namespace harness {

// The words of one line, consumed from the front. The first error is kept, and every word taken after it is empty.
class Line {
 public:
  explicit Line(std::string_view text);

  bool empty() const { return words_.empty(); }
  bool Next(std::string_view expected);  // takes the word if it is this one
  std::string Word(std::string_view wanted);
  std::uint64_t Count(std::string_view wanted);
  std::uint64_t Labelled(char label, std::string_view wanted);  // "n3": 3
  std::string Rest();                                           // all remaining words
  void Refuse(std::string mistake);
  // The line's error, if any. Unconsumed words are an error too.
  absl::Status Mistake() const;

 private:
  std::deque<std::string> words_;
  std::string mistake_;
};

// A link as scripts write it, "n0->n1", where * is any node.
struct Link {
  std::optional<core::NodeId> from, to;
  bool Matches(core::NodeId a, core::NodeId b) const { return (!from || *from == a) && (!to || *to == b); }
};
Link ParseLink(Line& line);

// Answers draws with the numbers that the script chose.
class Scripted final : public core::Chooser {
 public:
  std::deque<std::uint64_t> answers;
  std::string mistake;
  std::uint64_t Choose(const core::ChoiceName& name, std::uint64_t bound) override;
};

// Parses a value according to its type. An aggregate is its fields in order, and trailing fields may be omitted. A list
// is one word, "n0,n2", or "none".
template <class T>
void ParseValue(Line& line, T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    const std::string word = line.Word("yes or no");
    if (word != "yes" && word != "no") line.Refuse("want yes or no, got \"" + word + "\"");
    value = word == "yes";
  } else if constexpr (std::is_same_v<T, core::NodeId>) {
    value = core::NodeId{static_cast<std::uint32_t>(line.Labelled('n', "a node such as n1"))};
  } else if constexpr (std::is_enum_v<T>) {
    constexpr int kMostEnumerators = 32;
    const std::string word = line.Word("the name of a value");
    for (int i = 0; i < kMostEnumerators; ++i) {
      std::string name = core::Text(static_cast<T>(i));
      std::transform(name.begin(), name.end(), name.begin(), [](unsigned char c) { return std::tolower(c); });
      if (name != word) continue;
      value = static_cast<T>(i);
      return;
    }
    line.Refuse("no " + std::string(core::TypeName<T>()) + " is called \"" + word + "\"");
  } else if constexpr (std::is_integral_v<T>) {
    value = static_cast<T>(line.Count("a number"));
  } else if constexpr (std::is_same_v<T, std::string>) {
    value = line.Word("a word");
  } else if constexpr (core::OptionalLike<T>) {
    if (line.Next("-")) {
      value.reset();
    } else {
      ParseValue(line, value.emplace());
    }
  } else if constexpr (core::RangeLike<T>) {
    std::istringstream word(line.Word("a list such as n0,n2, or none"));
    for (std::string element; std::getline(word, element, ',') && element != "none";) {
      Line one(element);
      ParseValue(one, value.emplace_back());
      if (absl::Status mistake = one.Mistake(); !mistake.ok()) line.Refuse(std::string(mistake.message()));
    }
  } else if constexpr (core::Aggregate<T>) {
    core::ForEachField(value, [&line](auto& field) {
      if (!line.empty()) ParseValue(line, field);
    });
  } else {
    line.Refuse("a " + std::string(core::TypeName<T>()) + " cannot be written in a script");
  }
}

// A protocol, with the functions that the tables of its binding lack.
struct ScriptedProtocol {
  const core::NodeType* type;
  core::Any config;
  absl::Status (*set_parameter)(const core::Parameter& parameter, core::Any& config);
  void (*set_nodes)(std::uint32_t nodes, core::Any& config);
  core::Any (*parse_request)(Line& line);
  const core::internal::Struct* state;
};
std::unique_ptr<Interpreter> ScriptOf(ScriptedProtocol protocol);

template <core::Node N>
std::unique_ptr<Interpreter> MakeScript() {
  using Config = typename N::Config;
  return ScriptOf({&sim::TypeOfNode<N>(), core::Any::Of(Config{}),
                   [](const core::Parameter& parameter, core::Any& config) {
                     return core::parameters::SetParameter(parameter, config.As<Config>());
                   },
                   [](std::uint32_t nodes, core::Any& config) { config.As<Config>().nodes = nodes; },
                   [](Line& line) {
                     typename N::Request request{};
                     ParseValue(line, request);
                     return core::Any::Of(std::move(request));
                   },
                   &core::internal::kStruct<N>});
}

}  // namespace harness

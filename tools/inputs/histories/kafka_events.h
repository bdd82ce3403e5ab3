// Translates the events of Jepsen's Kafka workload into the operations of a stream (jepsen.tests.kafka, "Operations";
// maelstrom.workload.kafka).
//
//   {:type :ok, :f :send, :value [[:send "3" [0 7]]]}        the message 7 has offset 0 of key 3
//   {:type :ok, :f :poll, :value [[:poll {"3" [[0 7]]}]]}
//
// These polls do not say where they began. A consumer continues after its last poll, unless it has assigned, crashed or
// failed a poll since. A subscriber's partitions may move at any time. Any other poll began, at the latest, after the
// nearest lower offset that some consumer has seen. So a message that all consumers skip is a gap.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "tools/inputs/histories/edn_reader.h"
#include "tools/inputs/histories/history_builder.h"

namespace tools {

class KafkaEvents {
 public:
  struct Event {
    std::string_view type, f;
    EdnReader value;  // at a value whose brackets match, or at the end
    std::uint32_t process = 0;
    std::int64_t at = 0;
    std::uint32_t line = 0;
    bool rewinds = false;  // :seek-to-beginning?
  };
  // Reads the value that begins with this piece. Nothing: it is invalid.
  using ReadValue = absl::FunctionRef<std::optional<consistency::ValueId>(EdnReader&, EdnReader::Piece)>;

  explicit KafkaEvents(HistoryBuilder& to) : to_(to) {}

  static bool Recognises(std::string_view f, EdnReader value);
  // Returns the wrong field and the problem, or an empty string.
  std::string Read(const Event& event, ReadValue read_value);
  void Finish();

 private:
  // A send, or the part of a poll for one key.
  struct Part {
    std::uint32_t key = 0;
    consistency::ValueId value{};
  };
  struct Steps {
    std::vector<Part> sends, polled;
    bool polls = false;
  };
  struct Pending {
    std::string f;
    consistency::Operation call;
    std::size_t first_send = 0, sends = 0;  // in the history
    bool polls = false;
  };
  struct Client {
    std::optional<Pending> pending;
    bool subscribes = false;
    bool has_rewound = false;                         // keys without a position are at offset 0
    std::map<std::uint32_t, std::int64_t> positions;  // by key: where its next poll begins
  };

  std::optional<Steps> ReadSteps(EdnReader in, ReadValue read_value);
  bool ReadParts(EdnReader& in, ReadValue read_value, std::vector<Part>& parts);
  [[nodiscard]] std::optional<std::int64_t> OffsetOf(consistency::ValueId pair) const;
  void Begin(const Event& event, const Steps& steps, Client& client);
  void EndWithoutResults(const Event& event, const Pending& pending, Client& client);
  bool EndSends(const Event& event, const Pending& pending, const std::vector<Part>& sends);
  bool AddPoll(consistency::Operation poll, Part part, Client& client);

  HistoryBuilder& to_;
  std::map<std::uint32_t, Client> clients_;
  std::map<std::uint32_t, std::set<std::int64_t>> seen_;  // by key: the polled offsets
  std::vector<std::size_t> unplaced_;                     // the polls whose consumer had no known position
  // From call to end: the polls without a result. Each may have consumed any message that was sent before its end.
  std::map<std::int64_t, std::int64_t> blind_polls_;
  std::map<std::uint32_t, std::map<std::int64_t, std::int64_t>> sent_;  // by key and offset: the call of the send
};

}  // namespace tools

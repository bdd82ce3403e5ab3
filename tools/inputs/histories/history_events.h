// Histories as Jepsen writes them, in EDN or JSON: a record for each call and another for its outcome
// (github.com/jepsen-io/history, "Operation Structure").
//
//   {:type :invoke, :f :write, :value 4, :process 0, :time 1000, :index 0}
//   {:type :ok, :f :write, :value 4, :process 0, :time 3000, :index 1}
//
// `ok`: the operation took effect. `fail`: it did not, which says nothing about the state. `info`, or no second record:
// the outcome is unknown. Non-numeric processes, such as :nemesis, are not clients. Other fields are ignored.
//
// jepsen.independent makes every value a pair [key value], which looks like any other list of two. Only some calls
// reveal this format: a read has [key nil], and a cas has [key [expected new]]. Until such a call appears, written
// pairs are kept as they are. An explicit `:key`, as in the histories of Porcupine's tests, needs no guessing.
//
// Jepsen's history.txt, and its logs (history_log.h), hold the same events without field names and times:
//
//   INFO  jepsen.util - 0  :invoke  :write  4
//
// Transactions may lack their calls or their processes, as in Elle's examples. kafka_events.h reads streams.
//
// Events are ordered by :index. Without it they are ordered by :time if all have one, since the logs of several clients
// may be concatenated. Otherwise they keep the order of the file.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/inputs/histories/edn_reader.h"
#include "tools/inputs/histories/history_builder.h"
#include "tools/inputs/histories/history_records.h"
#include "tools/inputs/histories/kafka_events.h"

namespace tools {

class HistoryEvents {
 public:
  HistoryEvents(std::string name, HistoryBuilder& to) : name_(std::move(name)), to_(to) {}

  // Whether the record is an event in the format of history.txt.
  static bool IsPrinted(std::string_view record);

  absl::Status Read(const Record& record);
  // Call after the last record, before the operations are sorted.
  absl::Status Finish();

 private:
  enum class Field : std::uint8_t { kType, kF, kProcess, kKey, kValue, kTime, kIndex, kSeek };
  static constexpr std::array<std::string_view, 8> kNames{"type",  "f",    "process", "key",
                                                          "value", "time", "index",   "seek-to-beginning?"};
  static constexpr std::size_t Place(Field field) { return static_cast<std::size_t>(field); }

  struct Event {
    std::array<std::optional<EdnReader::Piece>, kNames.size()> fields;  // the first token of each value
    std::size_t value_at = 0;                                           // offset in the record
    const std::optional<EdnReader::Piece>& operator[](Field field) const { return fields[Place(field)]; }
    [[nodiscard]] std::string_view TextOf(Field field) const { return (*this)[field] ? (*this)[field]->text : ""; }
  };
  // A value without its key. It may be a list.
  struct Content {
    bool is_list = false;
    consistency::ValueId value{};
    std::vector<consistency::ValueId> elements;  // for a cas, two separate values rather than a list
    bool is_set = false;
  };
  // A call with nil, whose :info or :fail has supplied a value.
  struct LateValue {
    consistency::ValueId argument{}, expected{};  // of the call
    bool is_pair = false;                         // `argument` may still include a key
  };
  enum class Keys : std::uint8_t { kUndecided, kInValues, kNotInValues };

  absl::Status Problem(const std::string& problem) const;
  absl::Status Problem(Field field, const std::string& problem) const;

  absl::StatusOr<Event> ReadEvent() const;
  absl::StatusOr<Event> ReadPrinted() const;
  absl::StatusOr<std::int64_t> ReadInteger(const Event& event, Field field) const;
  absl::StatusOr<std::int64_t> PlaceInOrder(const Event& event);
  [[nodiscard]] bool HasSteps(const Event& event) const;
  absl::StatusOr<consistency::Function> ReadFunction(const Event& event) const;
  absl::Status Call(const Event& event, std::uint32_t process, std::int64_t at);
  absl::Status Return(const Event& event, std::uint32_t process, std::int64_t at);
  absl::Status ReadChosenValue(const Event& event, consistency::Operation& operation);
  [[nodiscard]] bool KeepsKey(const Event& event, const consistency::Operation& operation);
  void DropErrorValues();

  [[nodiscard]] EdnReader ValueReader(const Event& event) const;
  absl::Status ReadKafka(const Event& event, std::uint32_t process, std::int64_t at);

  [[nodiscard]] bool MayStandAlone(const Event& event) const;
  absl::Status ReadAlone(const Event& event, std::uint32_t process, std::int64_t at);
  void PairAlone(const consistency::Operation& transaction, std::string_view type);
  absl::Status EndTransaction(const Event& event, consistency::Operation& transaction, std::string_view type,
                              std::int64_t at);
  absl::Status ReadSteps(const Event& event, consistency::Operation& transaction);
  absl::StatusOr<consistency::Step> ReadStep(EdnReader& in);

  absl::Status DecideKeys(const Event& event, consistency::Function function);
  void Settle(Keys keys);
  absl::Status ReadContent(const Event& event, std::uint32_t& key, Content& content);
  absl::Status ReadContent(EdnReader& in, Content& content);
  absl::StatusOr<consistency::ValueId> ReadValue(EdnReader& in, EdnReader::Piece piece, int depth);
  absl::StatusOr<consistency::ValueId> ReadMap(EdnReader& in);
  absl::StatusOr<std::string> ReadText(EdnReader::Piece piece) const;
  consistency::ValueId ValueOf(const Content& content);
  consistency::ValueId Flat(consistency::ValueId value);
  consistency::ValueId AsElement(consistency::ValueId value);
  consistency::ValueId ArgumentOf(consistency::Function function, consistency::ValueId value);

  const std::string name_;
  HistoryBuilder& to_;
  const Record* record_ = nullptr;                         // the one being read
  bool printed_ = false;                                   // in the format of history.txt
  std::unordered_map<std::uint32_t, std::uint32_t> open_;  // by process: the index of its pending operation
  consistency::Function function_{};                       // of the event being read
  Keys keys_ = Keys::kUndecided;
  std::optional<KafkaEvents> kafka_;  // set if the first event of a client belongs to that workload
  // The pending calls of transactions without a process, by the key and value of their first write.
  using FirstWrite = std::pair<std::uint32_t, consistency::ValueId>;
  std::map<FirstWrite, consistency::Operation> unpaired_;
  std::size_t pending_alone_ = 0;                 // also counts calls that only read
  bool calls_overlap_ = false;                    // the latest call began while another was pending
  std::optional<FirstWrite> latest_write_;        // of that call, until the next outcome
  std::uint32_t unclear_failure_ = 0;             // the last line with a :fail that fits several calls
  std::map<std::size_t, LateValue> late_values_;  // by the index of the operation

  std::optional<std::int64_t> last_index_;
  std::vector<std::int64_t> times_;  // of all events, where they have no index
  bool timed_ = true;                // every event has a time
  bool ascending_ = true;            // and none is earlier than the one before it
};

}  // namespace tools

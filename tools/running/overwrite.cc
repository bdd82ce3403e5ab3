#include "tools/running/overwrite.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>

#include "invariants/invariant.h"
#include "protocols/core/text.h"
#include "tools/binding/observer.h"

namespace tools {
namespace overwrite {
namespace {

// Follows one value of one key. Once an operation on it has returned, a write that begins later replaces it.
class Follower {
 public:
  Follower(std::uint64_t key, std::uint64_t value) : key_(key), value_(value) {}

  void On(core::NodeId /*node*/, const facts::Invoked& f, core::TrueTime /*now*/) {
    if (f.key != key_) return;
    const bool is_write = f.function == facts::Operation::kWrite;
    is_written_ = is_written_ || (is_write && f.value == value_);
    open_[f.request] = {is_write ? std::optional(f.value) : std::nullopt, is_stored_, !overwrite_.empty()};
  }

  void On(core::NodeId /*node*/, const facts::Returned& f, core::TrueTime /*now*/) {
    const auto ended = open_.extract(f.request);
    if (!ended || !sentence_.empty()) return;
    const auto& [written, follows_value, follows_overwrite] = ended.mapped();
    const std::optional<std::uint64_t> value = written ? written : f.value;
    if (value && value != value_ && follows_value && overwrite_.empty())
      overwrite_ = core::Texts(f.request, written ? " had written " : " had read the later value ", *value);
    if (value != value_) return;
    is_stored_ = true;
    const std::string read = core::Texts("on key ", key_, ", the read ", f.request, " returned ", value_);
    if (!is_written_) sentence_ = read + ", which no client had written";
    if (!written && follows_overwrite) sentence_ = read + ", although request " + overwrite_ + " before it began";
  }

  // Empty: neither is the case.
  [[nodiscard]] const std::string& sentence() const { return sentence_; }

 private:
  struct Open {
    std::optional<std::uint64_t> written;
    bool follows_value = false, follows_overwrite = false;
  };

  std::uint64_t key_, value_;
  std::map<core::RequestId, Open> open_;
  bool is_written_ = false, is_stored_ = false;
  std::string overwrite_, sentence_;
};

}  // namespace
}  // namespace overwrite

void NameOverwrite(const Experiment& experiment, const sim::RunOptions& request, sim::Report& report) {
  if (!report.violation || report.programs || !request.seeks_causes || request.fresh) return;
  sim::Violation& violation = *report.violation;
  const core::Details& details = violation.details;
  if (violation.monitor != "linearizability" || !details.key || details.values.size() != 1) return;
  overwrite::Follower follower(*details.key, details.values.front());
  Observer<overwrite::Follower, std::variant<facts::Invoked, facts::Returned>> observer({&follower});
  const sim::RunOptions again{.seed = request.seed, .seeks_causes = false, .span_observer = &observer};
  if (!Run(experiment, again).ok() || follower.sentence().empty()) return;
  violation.explanation = follower.sentence();
  for (sim::MonitorReport& monitor : report.monitors) {
    if (monitor.name == violation.monitor) monitor.explanation = violation.explanation;
  }
}

}  // namespace tools

// Service chart: the contents of the picture of service, without its geometry. It has a column for each run, and a row
// for each question: how long did callers wait, how many waited, what failed? Like Jepsen's latency plots
// (jepsen.checker.perf), it has a logarithmic axis for delays, and the faults as bands.
//
// All panels of a row share their axes. A colour always stands for a region.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/reports/pictures/picture.h"
#include "tools/reports/pictures/run_service.h"

namespace tools {

struct ServiceChart {
  static constexpr std::int64_t kNever = sim::Delays::kNever.count();

  // In nanoseconds for delays, and otherwise in thousandths.
  struct Point {
    std::int64_t value = 0;  // of delays: the median
    std::int64_t peak = 0;   // of delays: the longest that ended
    bool has_never = false;
  };
  struct Series {
    std::optional<std::size_t> region{};         // its place in `regions`; unset: all callers
    std::string label{};                         // "ap up to 61 s"; empty: there is nothing to say
    std::vector<std::optional<Point>> points{};  // by step
    std::vector<sim::Outage> periods{};          // instead of points, in a row of faults or outages
  };
  struct Row {
    enum class Kind : std::uint8_t { kFaults, kDelays, kLevels, kCounts, kOutages };
    Kind kind{};
    std::string title, explanation;
    std::vector<std::vector<Series>> panels{};  // by column. If all are empty, the title says everything
    std::string never{};                        // of delays: the name of kNever on the axis
  };
  struct Column {
    std::string name;
    std::vector<std::string> warnings{};
    std::optional<core::Duration> violated_at{};
  };

  std::string title;
  std::vector<std::string> regions{};
  std::vector<Column> columns{};
  std::vector<Row> rows{};  // the first has the faults
  core::Duration step{};
  core::Duration end{};  // of the axis; the series may be longer
  std::vector<std::string> notes{};
};

// Whether some run has its service, with a span or a request.
bool HasService(const Picture& picture);
// Of the runs that have their service. There must be one.
ServiceChart ChartOfService(const Picture& picture);

// "250 ms", "61 s", "12 min": two or three digits.
std::string ChartTime(core::Duration time);

// Its colours follow the reader's system, or the theme of the page that embeds it.
enum class SvgUse : std::uint8_t { kAlone, kInPage };
std::string ServiceSvg(const ServiceChart& chart, SvgUse use);

}  // namespace tools

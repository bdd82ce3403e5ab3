#include "tools/support/number_text.h"

#include <algorithm>
#include <cmath>

namespace tools {

std::string Seconds(core::Duration time) {
  const auto micros = static_cast<std::uint64_t>(time.count()) / 1000;
  std::string fraction = std::to_string(micros % 1'000'000);
  fraction.insert(0, 6 - fraction.size(), '0');
  while (fraction.size() > 3 && fraction.ends_with("0")) fraction.pop_back();
  return std::to_string(micros / 1'000'000) + "." + fraction + " s";
}

std::string Rounded(core::Duration time) {
  const auto millis = std::chrono::round<std::chrono::milliseconds>(time);
  return Seconds(millis.count() == 0 ? time : millis);
}

std::string RateText(std::uint64_t count, double seconds) {
  constexpr double kSixty = 60;
  const double rate = static_cast<double>(count) / seconds;
  const auto text = [](double number) {
    return Grouped(static_cast<std::uint64_t>(std::max(std::round(number), 1.0)));
  };
  if (rate >= 10) return text(rate) + "/s";
  return rate * kSixty >= 10 ? text(rate * kSixty) + "/min" : text(rate * kSixty * kSixty) + "/h";
}

std::string Grouped(std::uint64_t number) {
  std::string digits = std::to_string(number);
  for (std::size_t end = digits.size(); end > 3; end -= 3) digits.insert(end - 3, 1, ',');
  return digits;
}

std::string Count(std::uint64_t number, const std::string& one) {
  return Grouped(number) + " " + one + (number == 1 ? "" : one.ends_with("s") ? "es" : "s");
}

}  // namespace tools

// Random changes that a container of ours and its standard model must both understand.
#pragma once

#include <cstddef>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

namespace core::sequence_model {

// Counts live instances, and detects use after destruction.
class Counted {
 public:
  Counted() : Counted(0) {}
  explicit Counted(int number) : value(number) { ++there; }
  Counted(const Counted& other) : value(other.Live()) { ++there; }
  Counted(Counted&& other) noexcept : value(std::exchange(other.value, kMoved)) { ++there; }
  Counted& operator=(const Counted& other) {
    value = other.Live();
    return *this;
  }
  Counted& operator=(Counted&& other) noexcept {
    value = std::exchange(other.value, kMoved);
    return *this;
  }
  ~Counted() {
    value = kGone;
    --there;
  }
  bool operator==(const Counted& other) const { return Live() == other.Live(); }

  int Live() const {
    if (value < 0) throw std::logic_error("used after its end");
    return value;
  }
  int value;
  static inline int there = 0;

 private:
  static constexpr int kMoved = -1, kGone = -2;
};

template <class T>
T Make(int number) {
  if constexpr (std::is_same_v<T, std::string>) {
    return std::string(static_cast<std::size_t>(number), 'x');  // short strings point into themselves
  } else {
    return T(number);
  }
}

// Applies the same random change, at the same random position, to both containers.
template <class Ours, class Model>
void Change(Ours& ours, Model& model, int kind, std::size_t draw) {
  using T = typename Model::value_type;
  const T value = Make<T>(static_cast<int>(draw % 40));
  const std::size_t size = model.size();
  const std::size_t first = draw % (size + 1);
  const std::size_t last = first + (draw / 7) % (size - first + 1);
  const auto at = [](auto& values, std::size_t place) { return values.begin() + static_cast<std::ptrdiff_t>(place); };
  const std::vector<T> more(draw % 5, value);
  const auto both = [&](auto&& change) {
    change(ours);
    change(model);
  };
  switch (kind) {
    case 0:
      return both([&](auto& values) { values.push_back(value); });
    case 1:
      return both([&](auto& values) { values.insert(at(values, first), value); });
    case 2:
      if (more.empty()) return;  // the deque of libstdc++ 12 would then move elements onto themselves, and lose them
      return both([&](auto& values) { values.insert(at(values, first), more.begin(), more.end()); });
    case 3:
      return both([&](auto& values) { values.erase(at(values, first), at(values, last)); });
    case 4:
      return both([&](auto& values) { values.resize(draw % 30); });
    case 5:
      return both([&](auto& values) { values.resize(draw % 30, value); });
    case 6:
      return both([&](auto& values) { std::erase(values, value); });
    case 7:
      return both([&](auto& values) { values.assign(more.begin(), more.end()); });
    case 8:
      return both([&](auto& values) { values = std::remove_reference_t<decltype(values)>(values); });
    case 9:
      return both([&](auto& values) { values.shrink_to_fit(); });
    default:
      break;
  }
  // The added value is an element of the container itself, which may have to grow.
  if (size == 0) return;
  both([&](auto& values) { values.push_back(values[first % size]); });
  both([&](auto& values) { values.insert(at(values, first), values[last % size]); });
}

}  // namespace core::sequence_model

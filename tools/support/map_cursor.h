// MapCursor: finds the entries of a map for names that mostly come in the map's own order, as those of a report do.
#pragma once

#include <map>
#include <string>

namespace tools {

template <class Total>
class MapCursor {
 public:
  explicit MapCursor(std::map<std::string, Total>& totals) : totals_(totals), next_(totals.begin()) {}
  Total& operator[](const std::string& name) {
    if (next_ == totals_.end() || next_->first != name) next_ = totals_.try_emplace(name).first;
    return (next_++)->second;
  }

 private:
  std::map<std::string, Total>& totals_;
  typename std::map<std::string, Total>::iterator next_;
};

}  // namespace tools

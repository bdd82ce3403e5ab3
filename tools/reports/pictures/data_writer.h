// Data writer: the forms of JSON in a page's data. Unlike in reports, numbers are not strings.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>

#include "tools/reports/text/json_fields.h"

namespace tools {

class DataWriter {
 public:
  explicit DataWriter(FieldWriter& out) : out_(out) {}

 protected:
  void Number(std::string_view key, auto value) {
    out_.Key(key);
    out_.Number(value);
  }
  void NumberOrNull(std::string_view key, const auto& value) {
    out_.Key(key);
    value ? out_.Number(*value) : out_.Null();
  }
  void Row(auto... numbers) {
    out_.BeginArray();
    (out_.Number(numbers), ...);
    out_.EndArray();
  }
  void Object(std::string_view key, const auto& write) {
    out_.Key(key);
    out_.BeginObject();
    write();
    out_.EndObject();
  }
  void List(std::string_view key, const auto& items, const auto& write) {
    out_.Key(key);
    out_.BeginArray();
    for (const auto& item : items) write(item);
    out_.EndArray();
  }
  void Column(std::string_view key, const auto& items, const auto& number_of) {
    List(key, items, [&](const auto& item) { out_.Number(number_of(item)); });
  }
  void Differences(std::string_view key, const auto& items, const auto& number_of) {
    std::uint64_t last = 0;
    Column(key, items, [&](const auto& item) {
      const auto number = static_cast<std::uint64_t>(number_of(item));
      return number - std::exchange(last, number);
    });
  }

  FieldWriter& out_;
};

}  // namespace tools

// A block of the scenario, and the copying of a block of YAML into it.
//
// Only the keys that a caller names are copied, each as a number, a duration, a flag or a known word. This allow-list
// keeps secrets out of the scenario.
#pragma once

#include <list>
#include <string>
#include <string_view>
#include <vector>

#include "tools/inputs/collector_config/findings.h"

namespace tools::importing {

struct Field {
  std::string name;
  std::string value{};  // as printed; empty: a block
  std::string comment{};
  std::list<Field> fields{};

  Field& Add(std::string field, std::string printed = "", std::string remark = "");
};

std::string InQuotes(const std::string& word);
std::string FieldText(const Field& field, std::size_t indent = 0);

class Block {
 public:
  // `path` names `to` as --set does.
  Block(Cursor from, Field& to, std::string path, Findings& findings);

  // Adds a block to this one. `name` may end in an index, as "policy[2]" does.
  Block Add(const std::string& name, const Cursor& source);
  // Marks a key as read.
  Cursor Take(const std::string& key);
  void Set(const std::string& field, const std::string& printed, const YamlKey& where);
  // Records where a user changes a field.
  void Locate(const std::string& field, const YamlKey& where);

  // Each copies the keys that are set, to the fields of the same names.
  void Counts(std::string_view keys);
  void PositiveCounts(std::string_view keys);
  void Decimals(std::string_view keys);
  void Times(std::string_view keys);
  void Flags(std::string_view keys);
  void Word(const std::string& key, std::string_view words);

  // Each notes the keys that are set.
  void Harmless(std::string_view keys);
  void NotModelled(std::string_view keys, const std::string& consequence,
                   unsigned risks = kRiskWithoutFault | kRiskOfFalseLoad);
  void Removed(std::string_view keys);  // harmless in the older Collectors that have them
  // Notes every key that nothing has read.
  void Finish();

  Cursor from;
  Field& to;
  std::string path;
  Findings& findings;

 private:
  std::vector<std::string> known_;
};

}  // namespace tools::importing

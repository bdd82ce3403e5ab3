// list: prints the available protocols, faults, invariants and so on, one per line.
#include <algorithm>
#include <array>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "invariants/consistency/check.h"
#include "protocols/core/support/json.h"
#include "scenarios/embedded.h"
#include "scenarios/format/field_guide.h"
#include "scenarios/format/load.h"
#include "scenarios/format/meaning.h"
#include "scenarios/format/programs/program_trust.h"
#include "sim/faults/fault.h"
#include "sim/faults/targets.h"
#include "tools/binding/applicability/guarantees.h"
#include "tools/binding/catalog.h"
#include "tools/binding/registries.h"
#include "tools/commands/command.h"
#include "tools/commands/printing.h"
#include "tools/reports/text/output_options.h"
#include "tools/support/exit_code.h"

namespace tools {
namespace {

struct ListOptions {
  std::string what;
  OutputOptions output;
  std::string path{};  // of a block, for the list of fields
};

constexpr std::string_view kListOfLists =
    "scenarios      the shipped scenarios; `list NAME` prints one to start from\n"
    "fields         the fields of a scenario; `list fields cluster.clock` shows one block\n"
    "protocols      the protocols that a cluster can run; `list NAME` shows the settings of one\n"
    "faults         the kinds of faults; `list NAME` shows the parameters of one\n"
    "targets        the nodes that a fault can aim at\n"
    "invariants     the properties that a run checks\n"
    "models         the data types of client histories\n"
    "consistencies  the guarantees that `check` knows\n";
constexpr std::array kLists{"protocols", "faults", "targets", "invariants", "scenarios", "models", "consistencies"};

// One entry of a list, with its description.
struct Item {
  std::string name;
  std::string summary;
  std::vector<Parameter> parameters;
  std::string source_key;  // the JSON key of `source`: "source" or "protocol"
  std::string source;
  std::vector<std::string> functions{};
  std::vector<std::pair<std::string, std::vector<std::string>>> words{};  // names for scenarios, by category
  std::vector<std::string> needs{};                                       // the assumptions of an invariant
};

std::vector<std::string> Without(std::vector<std::string> list, const std::vector<std::string>& others) {
  std::erase_if(list, [&](const std::string& one) { return std::ranges::find(others, one) != others.end(); });
  return list;
}

std::vector<Item> Protocols() {
  std::vector<Item> items;
  for (const auto& [name, protocol] : Catalog()) {
    items.push_back({name, protocol.summary, protocol.parameters, "", ""});
    const Vocabulary &alone = protocol.of_clients, &collectors = protocol.of_collectors;
    items.back().words = {{"facts", alone.facts},
                          {"messages", alone.messages},
                          {"facts_of_collectors", Without(collectors.facts, alone.facts)},
                          {"messages_of_collectors", Without(collectors.messages, alone.messages)}};
    if (!alone.states.empty()) items.back().words.emplace_back("states", alone.states);
  }
  return items;
}

std::vector<Item> FaultItems() {
  std::vector<Item> items;
  for (const FaultEntry& entry : Faults()) items.push_back({entry.name, entry.summary, entry.parameters, "", ""});
  return items;
}

std::vector<Item> InvariantItems() {
  std::vector<Item> items;
  for (const InvariantEntry& entry : Invariants()) {
    Item& item = items.emplace_back(Item{entry.name, entry.statement, {}, "source", entry.source});
    for (const sim::Assumption* assumption : AssumptionsOf(*invariants::Find(entry.name)))
      item.needs.emplace_back(assumption->need);
  }
  return items;
}

std::vector<Item> TargetItems() {
  std::vector<Item> items;
  for (const sim::Target& target : sim::Targets())
    items.push_back({std::string(target.name), std::string(target.summary), {}, "", ""});
  return items;
}

std::vector<Item> ModelItems() {
  std::vector<Item> items;
  for (const auto* models :
       {&consistency::Models(), &consistency::CoordinationModels(), &consistency::TransactionModels()}) {
    for (const consistency::Model& model : *models) {
      items.push_back({std::string(model.name), std::string(model.summary), {}, "", ""});
      for (const consistency::Function function : model.functions)
        items.back().functions.emplace_back(consistency::NameOf(function));
    }
  }
  return items;
}

std::vector<Item> ConsistencyItems() {
  std::vector<Item> items;
  for (const auto* names :
       {&consistency::Consistencies(), &consistency::CoordinationGuarantees(), &consistency::IsolationLevels()}) {
    for (const consistency::ConsistencyName& c : *names)
      items.push_back({std::string(c.name), std::string(c.summary), {}, "column", std::string(c.column)});
  }
  for (const auto& [name, summary] :
       {std::pair{"lease", "models lock and mutex: a lock may expire, but not before --lease"},
        {"exactly-once", "model queue: each element arrives once, in any order"},
        {"at-least-once", "model queue: each element arrives, in any order"},
        {"none", "models set and counter: only final reads must have every acknowledged change"}})
    items.push_back({name, summary, {}, "column", name});
  return items;
}

absl::StatusOr<std::vector<Item>> ScenarioItems() {
  std::vector<Item> items;
  std::vector<std::string> names = scenarios::ShippedScenarios();
  for (std::string& name : scenarios::ProgramScenarios()) names.push_back(std::move(name));
  for (const std::string& name : names) {
    const absl::StatusOr<scenarios::LoadedScenario> scenario = scenarios::LoadScenario(name);
    if (!scenario.ok()) return scenario.status();
    items.push_back({name, scenario->plan.summary, {}, "protocol", scenario->plan.protocol});
    if (!scenario->variants.empty()) items.back().words.emplace_back("variants", scenario->variants);
  }
  return items;
}

// `what` is one of kLists.
absl::StatusOr<std::vector<Item>> Items(const std::string& what) {
  if (what == "protocols") return Protocols();
  if (what == "faults") return FaultItems();
  if (what == "targets") return TargetItems();
  if (what == "invariants") return InvariantItems();
  if (what == "models") return ModelItems();
  if (what == "consistencies") return ConsistencyItems();
  return ScenarioItems();
}

// The words or the range that a parameter of a fault allows, as a further line.
std::string AllowedValues(const Item& item, const Parameter& parameter, const std::string& indent) {
  const auto kind = std::ranges::find(sim::FaultKinds(), item.name, &sim::FaultKind::name);
  if (kind == sim::FaultKinds().end()) return "";
  for (const sim::FaultParameter& own : (*kind)->parameters) {
    if (own.name == parameter.name && !own.limits.empty())
      return indent + "allowed: " + absl::StrReplaceAll(std::string(own.limits), {{"|", ", "}}) + "\n";
  }
  return "";
}

std::string ParametersText(const Item& item, const std::string& indent) {
  if (item.parameters.empty()) return "";
  const Parameter heading{"parameter", "default", "meaning"};
  std::size_t of_name = heading.name.size(), of_default = heading.fallback.size();
  for (const Parameter& parameter : item.parameters) {
    of_name = std::max(of_name, parameter.name.size());
    of_default = std::max(of_default, parameter.fallback.size());
  }
  const auto row = [&](const Parameter& one) {
    return indent + one.name + std::string(of_name + 2 - one.name.size(), ' ') + one.fallback +
           std::string(of_default + 2 - one.fallback.size(), ' ') + one.help + "\n";
  };
  std::string text = row(heading);
  for (const Parameter& parameter : item.parameters)
    text += row(parameter) + AllowedValues(item, parameter, indent + std::string(of_name + of_default + 4, ' '));
  return text;
}

std::string TextOf(const std::vector<Item>& items, bool verbose) {
  std::size_t width = 0;
  for (const Item& item : items) width = std::max(width, item.name.size());
  std::string text;
  for (const Item& item : items) {
    text += item.name + std::string(width + 2 - item.name.size(), ' ') + item.summary;
    const std::string more = item.functions.empty() ? item.source : absl::StrJoin(item.functions, ", ");
    if (!more.empty() && more != item.name) text += "  (" + more + ")";
    text += "\n";
    if (!verbose) continue;
    text += ParametersText(item, std::string(width + 2, ' '));
    for (const auto& [what, words] : item.words)
      if (!words.empty())
        text += std::string(width + 2, ' ') + absl::StrReplaceAll(what, {{"_", " "}}) + ": " +
                absl::StrJoin(words, ", ") + "\n";
    for (const std::string& need : item.needs) text += std::string(width + 2, ' ') + "needs " + need + "\n";
  }
  return text;
}

void Write(const std::vector<Parameter>& parameters, tracing::JsonWriter& out) {
  out.Key("parameters");
  out.BeginArray();
  for (const Parameter& parameter : parameters) {
    out.BeginObject();
    out.Key("name");
    out.String(parameter.name);
    out.Key("default");
    out.String(parameter.fallback);
    out.Key("help");
    out.String(parameter.help);
    out.EndObject();
  }
  out.EndArray();
}

void Write(const std::string& key, const std::vector<std::string>& words, tracing::JsonWriter& out) {
  out.Key(key);
  out.BeginArray();
  for (const std::string& word : words) out.String(word);
  out.EndArray();
}

std::string JsonOf(const std::string& what, const std::vector<Item>& items) {
  tracing::JsonWriter out;
  out.BeginObject();
  out.Key(what);
  out.BeginArray();
  for (const Item& item : items) {
    out.BeginObject();
    out.Key("name");
    out.String(item.name);
    out.Key("summary");
    out.String(item.summary);
    if (!item.functions.empty()) {
      Write("functions", item.functions, out);
    } else if (!item.source_key.empty()) {
      out.Key(item.source_key);
      out.String(item.source);
    } else {
      Write(item.parameters, out);
    }
    for (const auto& [key, words] : item.words) Write(key, words, out);
    if (!item.needs.empty()) Write("needs", item.needs, out);
    out.EndObject();
  }
  out.EndArray();
  out.EndObject();
  return out.Take() + "\n";
}

// The comments of the scenario's file are left out, since they describe the scenario without the variant's changes.
int ListVariant(const std::string& name) {
  const absl::StatusOr<scenarios::LoadedScenario> scenario = scenarios::LoadScenario(name);
  if (!scenario.ok()) return PrintErrors(scenario.status());
  PrintVerbatim(scenarios::PrintText(scenario->proto));
  return kAsExpected;
}

// A copy of a scenario of programs also needs the files that it names.
void NoteFilesOf(const std::string& scenario) {
  for (const scenarios::EmbeddedFile& file : scenarios::EmbeddedFiles()) {
    const std::string name(file.path.substr(file.path.find('/') + 1));
    if (scenarios::BuiltInProgramFile(name) && !scenarios::NeedsNoCopy(name) &&
        scenario.find(name + "\"") != std::string::npos)
      PrintNote(absl::StrCat("a copy also needs: ", ProgramName(), " list ", name, " >", name));
  }
}

int ListFields(const ListOptions& options) {
  const absl::StatusOr<std::vector<scenarios::FieldEntry>> fields = scenarios::FieldsAt(options.path);
  if (!fields.ok()) return PrintErrors(fields.status());
  std::vector<Item> items;
  for (const scenarios::FieldEntry& entry : *fields)
    items.push_back({entry.path, entry.description, {}, entry.is_example ? "example" : "default", entry.value});
  Print(options.output.json ? JsonOf("fields", items) : scenarios::FieldListing(*fields));
  return kAsExpected;
}

// Describes the entry with this name, from the first list that has one.
int ListOneEntry(const ListOptions& options) {
  std::vector<scenarios::Described> known{{"fields"}};
  for (const char* list : kLists) {
    known.push_back({list});
    const absl::StatusOr<std::vector<Item>> items = Items(list);
    if (!items.ok()) return PrintErrors(items.status());
    for (const Item& item : *items) {
      known.push_back({item.name, item.summary});
      if (item.name != options.what) continue;
      Print(options.output.json ? JsonOf(list, {item}) : TextOf({item}, true));
      return kAsExpected;
    }
  }
  if (scenarios::FieldsAt(options.what).ok()) return ListFields({"fields", options.output, options.what});
  return PrintErrors(absl::InvalidArgumentError(
      "WHAT: want " + absl::StrJoin(kLists, ", ") + ", fields, or a name from one of these lists, got \"" +
      scenarios::Printable(options.what) + "\"" + scenarios::DidYouMeanOneOf(options.what, known)));
}

int ListCommand(const ListOptions& options) {
  if (options.what.empty() && options.output.json)
    return PrintErrors(absl::InvalidArgumentError("--format json: name a list"));
  if (options.what.empty()) {
    Print(std::string(kListOfLists));
    return kAsExpected;
  }
  if (options.what == "fields") return ListFields(options);
  if (!options.path.empty()) return PrintErrors(absl::InvalidArgumentError("PATH: only `list fields` takes one"));
  if (const auto text = scenarios::ShippedText(options.what)) {
    PrintVerbatim(*text);
    NoteFilesOf(*text);
    return kAsExpected;
  }
  if (const auto file = scenarios::BuiltInProgramFile(options.what)) {
    PrintVerbatim(std::string(*file));
    return kAsExpected;
  }
  if (scenarios::ShippedText(options.what.substr(0, options.what.find(':')))) return ListVariant(options.what);
  if (std::count(kLists.begin(), kLists.end(), options.what) == 0) return ListOneEntry(options);
  const absl::StatusOr<std::vector<Item>> items = Items(options.what);
  if (!items.ok()) return PrintErrors(items.status());
  Print(options.output.json ? JsonOf(options.what, *items) : TextOf(*items, options.output.verbose));
  return items->empty() ? kInconclusive : kAsExpected;
}

void DescribeList(Command& command) {
  ListOptions& options = command.Runs(&ListCommand);
  command.Add(
      "WHAT", options.what,
      "protocols, faults, targets (of faults), invariants, scenarios, fields, models or consistencies; or a name\n"
      "from these lists, to describe it. A SCENARIO or SCENARIO:VARIANT is printed as a template for your own");
  command.Add("PATH", options.path, "with fields: only this block, such as cluster.clock");
  command.AddOutput(options.output, "also list the parameters, facts and messages of each item");
  command.SetFooter(
      "Examples:\n"
      "  faultline list fields faults\n"
      "  faultline list always_available >mine.txtpb");
}
REGISTER_COMMAND(120, "list", "List protocols, faults, invariants, scenarios and more", DescribeList);

}  // namespace
}  // namespace tools

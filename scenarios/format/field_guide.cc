#include "scenarios/format/field_guide.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "protocols/core/params.h"
#include "protocols/core/support/nearest.h"
#include "scenarios/embedded.h"
#include "scenarios/format/meaning.h"
#include "scenarios/format/text.h"
#include "scenarios/scenario.pb.h"
#include "sim/faults/fault.h"

namespace scenarios::schema {
std::span<const EmbeddedFile> Files();  // generated
}  // namespace scenarios::schema

namespace scenarios {
namespace field_guide {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// By the field's full name. A comment begins on the field's line, and goes on in lines that are indented far.
std::map<std::string, std::string> ReadComments() {
  constexpr std::size_t kDeepestMessage = 8;  // columns
  std::map<std::string, std::string> comments;
  std::vector<std::string> messages{"faultline.scenarios"};
  std::string* last = nullptr;
  for (const absl::string_view whole : absl::StrSplit(std::string(schema::Files().front().bytes), '\n')) {
    const std::string line(whole);
    const std::size_t slashes = line.find("// ");
    const std::string comment = slashes == std::string::npos ? "" : line.substr(slashes + 3);
    const std::vector<std::string> words = absl::StrSplit(line.substr(0, slashes), ' ', absl::SkipEmpty());
    const auto equals = std::ranges::find(words, "=");
    if (words.empty()) {
      if (last != nullptr && !comment.empty() && slashes > kDeepestMessage) absl::StrAppend(last, " ", comment);
    } else if (words.front() == "message") {
      messages.push_back(messages.back() + "." + words[1]);
    } else if (words.front() == "}") {
      messages.pop_back();
    } else if (equals != words.end() && equals != words.begin()) {
      last = &(comments[messages.back() + "." + *(equals - 1)] = comment);
    }
  }
  return comments;
}

// The length of the value with which a comment begins: a text, a block, a number or a flag. 0: there is none.
std::size_t LengthOfValue(std::string_view comment) {
  int depth = 0;
  bool is_quoted = false;
  std::size_t end = 0;
  for (; end < comment.size() && (is_quoted || depth > 0 || (comment[end] != ':' && comment[end] != ' ')); ++end) {
    if (comment[end] == '"') is_quoted = !is_quoted;
    if (!is_quoted) depth += comment[end] == '{' ? 1 : comment[end] == '}' ? -1 : 0;
  }
  const std::string_view value = comment.substr(0, end);
  const bool is_value = !value.empty() && (value.front() == '"' || value.front() == '{' ||
                                           absl::ascii_isdigit(value.front()) || value == "true" || value == "false");
  return is_value && (end == comment.size() || comment[end] == ':') ? end : 0;
}

FieldEntry EntryOf(const FieldDescriptor& field, const std::string& path) {
  static const std::map<std::string, std::string> comments = ReadComments();
  constexpr std::string_view kExample = "e.g. ";
  std::string_view comment = comments.at(std::string(field.full_name()));
  FieldEntry entry{.path = path, .field = &field, .is_example = comment.starts_with(kExample)};
  if (entry.is_example) comment.remove_prefix(kExample.size());
  const std::size_t length = LengthOfValue(comment);
  entry.value = comment.substr(0, length);
  entry.description = comment.substr(length == 0 ? 0 : std::min(length + 2, comment.size()));
  return entry;
}

// `around` has the types of the enclosing blocks. A list of keys and values is one field.
void AddFields(const Descriptor& type, const std::string& prefix, std::set<const Descriptor*> around,
               std::vector<FieldEntry>& entries) {
  if (!around.insert(&type).second || &type == faultline::scenarios::Parameter::descriptor()) return;
  for (int place = 0; place < type.field_count(); ++place) {
    const FieldDescriptor& field = *type.field(place);
    const std::string path = absl::StrCat(prefix, field.name());
    entries.push_back(EntryOf(field, path));
    if (field.message_type() != nullptr) AddFields(*field.message_type(), path + ".", around, entries);
  }
}

// "scenario.faults[2]." becomes "faults".
std::string PlainPath(std::string_view path) {
  constexpr std::string_view kInSeedFile = "scenario.";
  if (path.starts_with(kInSeedFile)) path.remove_prefix(kInSeedFile.size());
  std::string plain;
  bool is_index = false;
  for (const char letter : path) {
    if (!is_index && letter != '[') plain += letter;
    is_index = letter == '[' || (is_index && letter != ']');
  }
  return plain.ends_with('.') ? plain.substr(0, plain.size() - 1) : plain;
}

std::string_view BlockOf(std::string_view path) {
  const std::size_t dot = path.rfind('.');
  return path.substr(0, dot == std::string_view::npos ? 0 : dot);
}

std::size_t DepthOf(const std::string& path) { return static_cast<std::size_t>(std::ranges::count(path, '.')); }

// The code, and its comment in as many lines as it needs.
std::string Commented(const std::string& code, const std::string& comment) {
  constexpr std::size_t kColumn = 38, kWidth = 120, kLeastRoom = 30;
  if (comment.empty()) return code + "\n";
  std::string text, line = code;
  if (line.size() + kLeastRoom > kWidth) text = std::exchange(line, "") + "\n";
  line.append(std::max(kColumn, line.size() + 2) - line.size(), ' ').append("#");
  for (const absl::string_view word : absl::StrSplit(comment, ' ')) {
    if (line.size() + 1 + word.size() > kWidth) text += std::exchange(line, std::string(kColumn, ' ') + "#") + "\n";
    absl::StrAppend(&line, " ", word);
  }
  return text + line + "\n";
}

ParametersOfProtocol parameters_of_protocol = nullptr;

// The form of a value, as far as its text shows.
enum class Form : std::uint8_t { kUnknown, kBlock, kFlag, kCount, kShare, kDuration };

Form FormOf(std::string_view value) {
  const bool is_quoted = value.size() > 1 && (value.front() == '"' || value.front() == '\'');
  if (is_quoted) value = value.substr(1, value.size() - 2);
  if (value.starts_with('{')) return Form::kBlock;
  if (value == "true" || value == "false") return Form::kFlag;
  if (core::ParseCount(value).ok()) return is_quoted ? Form::kUnknown : Form::kCount;  // "10" may be a percentage
  if (value.ends_with('%')) return Form::kShare;
  return core::ParseBetween(value).ok() ? Form::kDuration : Form::kUnknown;
}

// A name that the user may have meant.
struct Offer {
  Described candidate;
  std::string text;     // for "did you mean"; a field of the block itself is in quotes
  Described meaning{};  // as the user would type it, with its description
  Form form = Form::kUnknown;
  bool is_own = false;          // a field of the block itself, or a parameter of its fault
  bool is_off_subject = false;  // it is offered only for its own name
};
using Offers = std::vector<const Offer*>;

Described MeaningOf(const FieldEntry& entry, const std::string& name) {
  const bool is_block = entry.field->message_type() != nullptr;
  return {name + (is_block ? " {}" : ": " + entry.value), entry.description};
}

constexpr int kOwn = 35, kBelow = 10, kPerLevel = 8;  // bonuses

bool IsOfPrograms(const std::string& path) {
  return path.starts_with("cluster.programs.") || path.starts_with("cluster.kernel.") ||
         path.starts_with("cluster.threads.");
}

// The fields of the block count most, then those below it, and shallow ones more than deep ones. A guess of
// several words seldom means a whole block.
void OfferFields(const std::string& block, bool has_several_words, std::vector<Offer>& offers) {
  std::set<const FieldDescriptor*> offered;
  for (const FieldEntry& entry : AllFields()) {
    const std::string name(entry.field->name()), around(BlockOf(entry.path));
    const bool is_own = around == block, is_below = entry.path.starts_with(block + ".");
    if (!offered.insert(entry.field).second && !is_own && !is_below) continue;
    int bonus = is_own ? kOwn : (is_below ? kBelow : 0) - kPerLevel * static_cast<int>(DepthOf(entry.path));
    if (entry.field->message_type() != nullptr && has_several_words) bonus -= kOwn;
    const bool is_foreign = !block.empty() && !entry.path.starts_with(block.substr(0, block.find('.')));
    offers.push_back({{name, entry.description, around, bonus, !is_own, is_foreign && DepthOf(entry.path) > 1},
                      is_own ? "\"" + name + "\"" : entry.path,
                      MeaningOf(entry, is_own ? name : entry.path),
                      entry.field->message_type() != nullptr ? Form::kBlock : FormOf(entry.value),
                      is_own});
    if (!is_own && IsOfPrograms(entry.path)) offers.back().meaning.description.insert(0, "only for programs: ");
  }
}

// Much that users seek in a block, such as a full disk, is a kind of fault.
void OfferFaults(const std::string& block, std::vector<Offer>& offers) {
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    const std::string name(kind->name), summary(kind->summary), text = "faults { kind: \"" + name + "\" }";
    std::string context = "fault";
    for (const sim::FaultParameter& parameter : kind->parameters) context.append(" ").append(parameter.name);
    offers.push_back({{name, summary, context, block == "faults" ? 0 : -kPerLevel, true}, text, {text, summary}});
  }
}

// Those of the fault's kind. If that is still unknown, only the guess itself counts.
std::vector<Offer> ParametersOf(const Message& message, std::string_view guess) {
  const auto* const fault = dynamic_cast<const faultline::scenarios::Fault*>(&message);
  std::vector<Offer> offers;
  if (fault == nullptr) return offers;
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    for (const sim::FaultParameter& parameter : kind->parameters) {
      if (fault->kind().empty() ? parameter.name != guess || !offers.empty() : fault->kind() != kind->name) continue;
      const std::string key(parameter.name), help(parameter.help), begin = "params { key: \"" + key + "\" value: ";
      offers.push_back({{key, help, "", key == guess ? 2 * kOwn : kOwn - kPerLevel},
                        begin + "... }",
                        {absl::StrCat(begin, "\"", std::string(parameter.fallback), "\" }"), help},
                        FormOf(parameter.fallback),
                        true});
    }
  }
  return offers;
}

bool IsOfScenario(const Descriptor& type, const std::string& block) {
  return &type == faultline::scenarios::Scenario::descriptor() ||
         std::ranges::any_of(AllFields(), [&](const FieldEntry& entry) {
           return entry.field->containing_type() == &type && BlockOf(entry.path) == block;
         });
}

// The parameters of the scenario's own protocol, as --set names them.
void OfferConfig(const faultline::scenarios::Scenario& scenario, std::vector<Offer>& offers) {
  if (parameters_of_protocol == nullptr) return;
  for (const Described& parameter : parameters_of_protocol(scenario.cluster().protocol())) {
    const std::string path = "cluster.config." + parameter.name;
    offers.push_back(
        {{parameter.name, "", "", -kPerLevel, true}, path, {path, parameter.description}, FormOf(parameter.context)});
  }
}

// The fields and the kinds of faults. They are many, and each wrong name of a block needs the same. The result is valid
// until the next call.
const std::vector<Offer>& GeneralOffers(const std::string& block, bool has_several_words) {
  constexpr std::size_t kMostKept = 32;
  thread_local std::map<std::pair<std::string, bool>, std::vector<Offer>> known;
  if (known.size() > kMostKept) known.clear();
  std::vector<Offer>& offers = known[{block, has_several_words}];
  if (!offers.empty()) return offers;
  OfferFields(block, has_several_words, offers);
  OfferFaults(block, offers);
  if (BlockOf(block) != "cluster") return offers;
  // A part of the cluster names the subject: "size" in `cluster.disk` is not the size of a span.
  const std::string subject = block.substr(block.find('.'));
  for (Offer& offer : offers) {
    const std::vector<Described> whole{{offer.text + " " + offer.candidate.description}};
    offer.is_off_subject = offer.candidate.is_remote && ClosestInMeaning(subject, whole, 1).empty();
  }
  return offers;
}

std::vector<Offer> OffersOfProtocol(const Message& message, const std::string& block, std::string_view guess) {
  std::vector<Offer> offers;
  if (const auto* scenario = dynamic_cast<const faultline::scenarios::Scenario*>(&message))
    OfferConfig(*scenario, offers);
  if (block != "cluster") return offers;
  const auto* const cluster = dynamic_cast<const faultline::scenarios::Cluster*>(&message);
  if (cluster != nullptr && parameters_of_protocol != nullptr) {
    const std::vector<Described> parameters = parameters_of_protocol(cluster->protocol());
    for (const Described& parameter : parameters) {
      const std::string begin = "config { key: \"" + parameter.name + "\" value: ";
      offers.push_back({{parameter.name, parameter.description, "", kOwn - kPerLevel, true},
                        begin + "... }",
                        {begin + "\"" + parameter.context + "\" }", parameter.description},
                        FormOf(parameter.context)});
    }
    if (!parameters.empty()) return offers;
  }
  // While the protocol is unknown, any name may be one of its parameters.
  constexpr int kUnconfirmed = -45;
  const std::string key = Printable(guess), text = "config { key: \"" + key + "\" value: ... }";
  offers.push_back({{key, "", "", kUnconfirmed}, text});
  return offers;
}

void AddAll(const std::vector<Offer>& more, Offers& offers) {
  for (const Offer& offer : more) offers.push_back(&offer);
}

std::vector<Offer> Closest(std::string_view name, const Offers& offers, std::size_t most) {
  std::vector<const Described*> candidates;
  candidates.reserve(offers.size());
  for (const Offer* offer : offers) candidates.push_back(&offer->candidate);
  std::vector<Offer> closest;
  for (const std::size_t place : ClosestInMeaning(name, candidates, most)) closest.push_back(*offers[place]);
  return closest;
}
std::vector<Offer> Closest(std::string_view name, const std::vector<Offer>& offers, std::size_t most) {
  Offers all;
  AddAll(offers, all);
  return Closest(name, all, most);
}

// A name of the block itself that takes such a value comes first, even if only its description resembles the guess.
// A name in an inner block that is spelled like the guess is likelier still.
std::vector<Offer> ChooseAmong(const Offers& offers, const std::string& block, std::string_view name, Form form) {
  constexpr std::size_t kMostOffered = 3;
  Offers fitting;
  std::vector<Offer> own;
  for (const Offer* const one : offers) {
    const Offer& offer = *one;
    if (form != Form::kUnknown && offer.form != Form::kUnknown && offer.form != form && offer.candidate.name != name)
      continue;
    fitting.push_back(one);
    if (offer.is_own && offer.form == form && form != Form::kUnknown && form != Form::kBlock)
      own.emplace_back(offer).candidate.is_at_hand = true;
  }
  std::vector<Offer> meant = Closest(name, fitting, kMostOffered);
  const auto is_near = [&](const Offer& offer) {
    return offer.is_own ||
           (offer.candidate.name == name && (offer.text.starts_with(block) || offer.text.starts_with("config")));
  };
  if (std::ranges::none_of(meant, is_near)) {
    const std::vector<Offer> near = Closest(name, own, 1);
    if (!near.empty() && block == "faults") meant.clear();
    meant.insert(meant.begin(), near.begin(), near.end());
    meant.resize(std::min(meant.size(), kMostOffered));
  }
  return meant.empty() ? Closest(name, offers, kMostOffered) : meant;
}

std::vector<Offer> ChooseIn(const Message& message, const std::string& block, std::string_view name, Form form) {
  if (!IsOfScenario(*message.GetDescriptor(), block)) return {};
  const std::vector<Offer> of_fault = ParametersOf(message, name), of_protocol = OffersOfProtocol(message, block, name);
  Offers offers;
  AddAll(of_fault, offers);
  for (const Offer& offer : GeneralOffers(block, name.find('_') != std::string_view::npos)) {
    if (!offer.is_off_subject || offer.candidate.name == name) offers.push_back(&offer);
  }
  AddAll(of_protocol, offers);
  return ChooseAmong(offers, block, name, form);
}

// The first field of an unknown block shows which block is meant: `collectors { queue_size: 5 }`. Of the blocks that
// have it, those are offered whose descriptions resemble the guess. Empty: an offer so far has that field itself.
std::vector<Offer> ByInnerField(const std::vector<Offer>& meant, const std::string& block, std::string_view name,
                                std::string_view inner) {
  constexpr std::size_t kMostOffered = 2;
  std::vector<Offer> offers;
  for (const FieldEntry& entry : AllFields()) {
    if (entry.field->name() != inner || !entry.path.starts_with(block)) continue;
    const std::string around(BlockOf(entry.path));
    const auto is_its_block = [&](const Offer& offer) {
      return offer.is_own ? around == (block.empty() ? "" : block + ".") + offer.candidate.name : offer.text == around;
    };
    if (std::ranges::any_of(meant, is_its_block)) return {};
    Offer& offer = offers.emplace_back(
        Offer{{.name = around, .is_remote = true, .is_at_hand = true}, entry.path, MeaningOf(entry, entry.path)});
    for (const FieldEntry& outer : AllFields()) {
      if (entry.path.starts_with(outer.path + ".")) offer.candidate.description += " " + outer.description;
    }
  }
  return Closest(name, offers, kMostOffered);
}

std::vector<Offer> SeekMeant(const Message& message, const std::string& block, std::string_view name,
                             std::string_view value, const std::vector<std::string>& names) {
  const std::string nearest(core::Nearest(name, names));
  const bool is_field =
      std::ranges::any_of(AllFields(), [name](const FieldEntry& entry) { return entry.field->name() == name; });
  std::vector<Offer> meant;
  if (is_field || !IsTypo(name, nearest)) {
    meant = ChooseIn(message, block, name, FormOf(value));
    const bool is_block = value.starts_with('{') && !is_field && IsOfScenario(*message.GetDescriptor(), block);
    std::vector<Offer> inner = is_block ? ByInnerField(meant, block, name, value.substr(1)) : std::vector<Offer>{};
    if (!inner.empty()) meant = std::move(inner);
  }
  if (meant.empty() && !nearest.empty()) meant.push_back({{nearest}, "\"" + nearest + "\""});
  return meant;
}

// The likely names, the best first. One misplaced brace makes many fields unknown, often with the same name.
std::vector<Offer> MeantIn(const Message& message, const std::string& block, std::string_view name,
                           std::string_view value, const std::vector<std::string>& names) {
  constexpr std::size_t kMostKept = 4096;
  thread_local std::map<std::vector<std::string>, std::vector<Offer>> known;
  if (known.size() > kMostKept) known.clear();
  const auto* const fault = dynamic_cast<const faultline::scenarios::Fault*>(&message);
  const auto* const scenario = dynamic_cast<const faultline::scenarios::Scenario*>(&message);
  const auto* const cluster =
      scenario != nullptr ? &scenario->cluster() : dynamic_cast<const faultline::scenarios::Cluster*>(&message);
  const auto [place, is_new] =
      known.try_emplace({std::string(message.GetTypeName()), block, std::string(name), absl::StrJoin(names, " "),
                         value.starts_with('{') ? std::string(value) : absl::StrCat(static_cast<int>(FormOf(value))),
                         fault != nullptr ? fault->kind() : "",
                         cluster != nullptr && parameters_of_protocol != nullptr ? cluster->protocol() + "." : ""});
  if (is_new) place->second = SeekMeant(message, block, name, value, names);
  return place->second;
}

// `traces { tiers { name: "gateway" batch { timeout: "200ms" } } }`: the field in its blocks, with their required
// fields. Empty if it is no field, or its blocks require nothing.
std::string ExampleOf(const std::string& path) {
  const auto target = std::ranges::find(AllFields(), path, &FieldEntry::path);
  if (target == AllFields().end()) return "";
  std::string text, closing;
  bool has_requirement = false;
  for (const FieldEntry& entry : AllFields()) {
    const bool is_required = entry.path != path && entry.description.starts_with("required") &&
                             path.starts_with(std::string(BlockOf(entry.path)) + ".");
    has_requirement = has_requirement || is_required;
    if (path.starts_with(entry.path + ".")) {
      absl::StrAppend(&text, entry.field->name(), " { ");
      closing += " }";
    } else if (is_required && &entry < &*target) {
      text += MeaningOf(entry, std::string(entry.field->name())).name + " ";
    }
  }
  return has_requirement ? text + MeaningOf(*target, std::string(target->field->name())).name + closing : "";
}

// A block has a second line, with the names of its own fields.
std::vector<Described> MeaningsOfFields(const std::string& block) {
  std::vector<Described> own;
  for (const FieldEntry& entry : AllFields()) {
    if (BlockOf(entry.path) != block) continue;
    own.push_back(MeaningOf(entry, std::string(entry.field->name())));
    const Descriptor* const type = entry.field->message_type();
    if (type != nullptr && type != faultline::scenarios::Parameter::descriptor())
      own.push_back({"", "with " + absl::StrJoin(FieldNames(*type), ", ")});
  }
  return own;
}

// Describes the suggestions from other blocks, and then the fields of this block.
std::string MeaningsIn(const Message& message, const std::string& block, const std::vector<Offer>& meant) {
  std::vector<Described> remote, own = MeaningsOfFields(block);
  for (const Offer& offer : meant) {
    if (offer.candidate.is_remote) remote.push_back(offer.meaning);
  }
  const std::string example = meant.empty() ? "" : ExampleOf(meant.front().text);
  for (const Offer& parameter : ParametersOf(message, "")) own.push_back(parameter.meaning);
  return MeaningLines(remote) + (example.empty() ? "" : "\n    as in: " + example) +
         "\n  its only fields are:" + MeaningLines(own);
}

}  // namespace
}  // namespace field_guide

const std::vector<FieldEntry>& AllFields() {
  static const std::vector<FieldEntry> entries = [] {
    std::vector<FieldEntry> all;
    field_guide::AddFields(*faultline::scenarios::Scenario::descriptor(), "", {}, all);
    return all;
  }();
  return entries;
}

absl::StatusOr<std::vector<FieldEntry>> FieldsAt(std::string_view path) {
  const std::string plain = field_guide::PlainPath(path);
  std::vector<FieldEntry> entries;
  const google::protobuf::Descriptor* type = faultline::scenarios::Scenario::descriptor();
  std::string block;  // the longest known beginning of the path
  for (const FieldEntry& entry : AllFields()) {
    if (plain.empty() || entry.path == plain || entry.path.starts_with(plain + ".")) entries.push_back(entry);
    if (!plain.starts_with(entry.path + ".") || entry.field->message_type() == nullptr) continue;
    block = entry.path + ".";
    type = entry.field->message_type();
  }
  if (!entries.empty()) return entries;
  const std::string rest = plain.substr(block.size());
  const google::protobuf::Message& empty = *google::protobuf::MessageFactory::generated_factory()->GetPrototype(type);
  return absl::InvalidArgumentError(UnknownFieldText(empty, block, rest.substr(0, rest.find('.'))));
}

std::string FieldListing(const std::vector<FieldEntry>& fields) {
  using field_guide::DepthOf;
  std::string text, skipped;
  std::map<const google::protobuf::Descriptor*, std::string> shown;
  std::size_t open = 0;
  const auto close_to = [&](std::size_t depth) {
    while (open > depth) text += std::string(2 * --open, ' ') + "}\n";
  };
  for (std::size_t place = 0; place < fields.size(); ++place) {
    const FieldEntry& entry = fields[place];
    if (!skipped.empty() && entry.path.starts_with(skipped)) continue;
    const std::size_t depth = DepthOf(entry.path) - DepthOf(fields.front().path);
    close_to(depth);
    if (depth == 0 && place > 0) text += "\n";
    const std::string indent(2 * depth, ' '), name(entry.field->name());
    const google::protobuf::Descriptor* const type = entry.field->message_type();
    const bool has_fields = place + 1 < fields.size() && fields[place + 1].path.starts_with(entry.path + ".");
    if (has_fields && shown.emplace(type, entry.path).second) {
      text += field_guide::Commented(indent + name + " {", (entry.is_example ? "optional: " : "") + entry.description);
      ++open;
      continue;
    }
    skipped = entry.path + ".";
    const std::string value = entry.value.empty() ? "{}" : entry.value;
    const std::string like = shown.contains(type) ? "; its fields are those of " + shown[type] : "";
    text += field_guide::Commented(
        absl::StrCat(indent, entry.is_example ? "# " : "", name, type != nullptr ? " " : ": ", value),
        entry.description + like);
  }
  close_to(0);
  return text;
}

std::string UnknownFieldText(const google::protobuf::Message& message, std::string_view block, std::string_view name,
                             const std::vector<std::string>& others, std::string_view value) {
  const google::protobuf::Descriptor& type = *message.GetDescriptor();
  const std::string plain = field_guide::PlainPath(block);
  const bool is_top = &type == faultline::scenarios::Scenario::descriptor();
  std::vector<std::string> names = FieldNames(type);
  const std::string fields = absl::StrJoin(names, ", ");
  names.insert(names.end(), others.begin(), others.end());
  const std::vector<field_guide::Offer> meant = field_guide::MeantIn(message, plain, name, value, names);
  const std::string choice =
      absl::StrJoin(meant, " or ", [](std::string* out, const field_guide::Offer& offer) { *out += offer.text; });
  const std::string problem = Printable(absl::StrCat(is_top          ? "the scenario"
                                                     : plain.empty() ? "the file"
                                                                     : plain,
                                                     " has no field \"", std::string(name), "\"",
                                                     meant.empty() ? "." : "; did you mean " + choice + "?"));
  // The same name elsewhere may mean something else, unless the user has only left out the blocks around it.
  const bool is_certain = meant.size() == 1 && IsTypo(name, meant.front().candidate.name) &&
                          (!meant.front().candidate.is_remote || meant.front().text.starts_with(plain));
  if (is_certain || !field_guide::IsOfScenario(type, plain)) return problem + " Its fields are " + fields;
  return problem + field_guide::MeaningsIn(message, plain, meant);
}

const google::protobuf::FieldDescriptor* LikelyField(const google::protobuf::Message& message, std::string_view block,
                                                     std::string_view name, std::string_view value) {
  const google::protobuf::Descriptor& type = *message.GetDescriptor();
  const std::vector<field_guide::Offer> meant =
      field_guide::MeantIn(message, field_guide::PlainPath(block), name, value, FieldNames(type));
  const auto is_own = [](const field_guide::Offer& offer) { return offer.text.starts_with('"'); };
  if (meant.empty() || !is_own(meant.front()) || std::ranges::count_if(meant, is_own) > 1) return nullptr;
  // A further word may change the meaning: `stop_at` is not `at`.
  const std::string& likely = meant.front().candidate.name;
  return name.ends_with("_" + likely) ? nullptr : type.FindFieldByName(likely);
}

std::string FieldLinesOf(std::string_view block) {
  return MeaningLines(field_guide::MeaningsOfFields(field_guide::PlainPath(block)));
}

void SuggestParameters(ParametersOfProtocol parameters) { field_guide::parameters_of_protocol = parameters; }

std::string WithUnitOf(const google::protobuf::FieldDescriptor& field, const std::string& number) {
  const auto entry = std::ranges::find(AllFields(), &field, &FieldEntry::field);
  double value = 0;
  const bool is_number =
      number.find_first_not_of("0123456789.") == std::string::npos && absl::SimpleAtod(number, &value);
  if (entry == AllFields().end() || !is_number || entry->value.size() < 2 || !absl::ascii_isdigit(entry->value[1]))
    return number;
  const std::size_t end = entry->value.size() - 1;  // of the text in its quotes
  const std::size_t begin = entry->value.find_last_of("0123456789") + 1;
  const std::string unit = entry->value.substr(begin, end - begin);
  constexpr double kPercent = 100;
  return unit == "%" && value < 1 ? absl::StrCat(value * kPercent, "%") : number + unit;
}

}  // namespace scenarios

// Parses the command line with CLI11, by the descriptions of the registered commands (command.h).
#include "tools/commands/command_line.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>
#include <memory>
#include <sstream>

#include "CLI/CLI.hpp"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "scenarios/format/field_guide.h"
#include "scenarios/format/kind.h"
#include "scenarios/format/meaning.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/program_trust.h"
#include "tools/binding/catalog.h"
#include "tools/commands/command.h"
#include "tools/commands/completions.h"
#include "tools/commands/pages.h"
#include "tools/commands/printing.h"
#include "tools/support/build_info.h"
#include "tools/support/exit_code.h"
#include "tools/support/optimisation.h"
#include "tools/support/shell_words.h"

namespace tools {
namespace {

// Help texts write their examples with "faultline".
std::string WithProgramName(const std::string& help) {
  const std::string name = ProgramName() + " ";
  return absl::StrReplaceAll(
      help, {{"  faultline ", "  " + name}, {"`faultline ", "`" + name}, {"<(faultline ", "<(" + name}});
}

// Versions of CLI11 lay out the help differently, and the later ones break the lines of examples.
std::string HelpOf(const CLI::App* command, const std::string& name, CLI::AppFormatMode /*mode*/) {
  constexpr std::size_t kColumn = 30;
  std::vector<std::pair<std::string, std::string>> groups{{"Arguments", ""}, {"Options", ""}};
  const auto add_row = [&](const std::string& heading, const std::string& term, const std::string& meaning) {
    auto group = std::ranges::find_if(groups, [&](const auto& one) { return one.first == heading; });
    if (group == groups.end()) group = groups.insert(group, {heading, ""});
    const std::string left = "  " + term, next_line = "\n" + std::string(kColumn, ' ');
    group->second += left + (left.size() < kColumn ? std::string(kColumn - left.size(), ' ') : next_line) +
                     absl::StrReplaceAll(meaning, {{"\n", next_line}}) + "\n";
  };
  std::string help = command->get_description() + "\nUsage: " + name + " [OPTIONS]";
  for (const CLI::Option* option : command->get_options()) {
    if (option->get_positional()) {
      const std::string word = option->get_name(true) + (option->get_items_expected_max() > 1 ? "..." : "");
      help += option->get_required() ? " " + word : " [" + word + "]";
      add_row("Arguments", option->get_name(true), option->get_description());
    } else if (!option->get_group().empty()) {
      add_row(option->get_group() == "OPTIONS" ? "Options" : option->get_group(),
              option->get_name(false, true) + " " + option->get_option_text(), option->get_description());
    }
  }
  const std::vector<const CLI::App*> commands = command->get_subcommands({});
  for (const CLI::App* one : commands) add_row(one->get_group(), one->get_name(), one->get_description());
  if (command->get_footer().find(" -- ") != std::string::npos) help += " [-- TEST...]";
  help += commands.empty() ? "\n" : " [COMMAND]\n";
  for (const auto& [heading, rows] : groups) {
    if (!rows.empty()) help.append("\n").append(heading).append(":\n").append(rows);
  }
  return help + "\n" + command->get_footer() + "\n";
}

void AddArgument(CLI::App& parser, const Argument& argument) {
  const std::string help = WithProgramName(argument.help);
  const auto add = [&]<class T>(T* target) {
    if constexpr (std::is_same_v<T, bool>) {
      return parser.add_flag(argument.name, *target, help);
    } else if constexpr (std::is_same_v<T, std::optional<std::string>>) {
      // Later versions of CLI11 would take an empty value for none.
      return parser.add_option_function<std::string>(
          argument.name, [target](const std::string& value) { *target = value; }, help);
    } else {
      return parser.add_option(argument.name, *target, help);
    }
  };
  CLI::Option& option = *std::visit(add, argument.target);
  if (argument.required) option.required();
  // This text takes the place of the parser's own, such as "TEXT REQUIRED".
  const std::string value = argument.values.empty() ? argument.value_name : absl::StrJoin(argument.values, "|");
  option.option_text(value.empty() || option.get_positional() ? " " : value);
  if (option.nonpositional()) option.group(argument.group);
  if (!argument.values.empty()) option.check(CLI::IsMember(argument.values));
  if (argument.delimiter != '\0') option.delimiter(argument.delimiter);
  // An option that may be repeated takes one value each time, so that a positional argument may follow it.
  if (option.nonpositional() && std::holds_alternative<std::vector<std::string>*>(argument.target)) {
    option.allow_extra_args(false);
  }
  for (const std::string& other : argument.excludes) option.excludes(parser.get_option(other));
  for (const std::string& other : argument.needs) option.needs(parser.get_option(other));
}

constexpr const char* kAboutHeading = "About faultline";

const char* HeadingOf(const CommandEntry& entry) {
  return entry.place < 60    ? "Find violations"
         : entry.place < 95  ? "Understand runs"
         : entry.place < 120 ? "OpenTelemetry Collector"
                             : kAboutHeading;
}

// The commands that print the help in another form: the manual page and shell completions.
void DescribePages(CLI::App& root, std::string& shell) {
  root.add_subcommand("manual", "Print the manual page")
      ->group(kAboutHeading)
      ->footer(WithProgramName("Examples:\n  faultline manual | man -l -"));
  CLI::App& command = *root.add_subcommand("completion", "Print a shell completion script")->group(kAboutHeading);
  command.add_option("SHELL", shell, "bash or zsh")
      ->required()
      ->option_text(" ")
      ->check(CLI::IsMember({"bash", "zsh"}));
  command.footer(WithProgramName("Examples:\n  source <(faultline completion bash)"));
}

OptionPage PageOf(const std::string& command, const CLI::Option& option) {
  OptionPage page;
  page.description = option.get_description();
  page.positional = option.get_positional();
  page.many = option.get_expected_max() > 1;
  page.takes_value = !page.positional && option.get_items_expected_max() > 0;
  for (const std::string& name : option.get_snames()) page.names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) page.names.push_back("--" + name);
  if (option.get_option_text() != " ") page.value_name = option.get_option_text();
  if (page.positional) page.names = {option.get_name()};
  // An option with a fixed set of values has a type name such as "TEXT:{text,json}".
  const std::string type = option.get_type_name();
  const std::size_t begin = type.find('{'), end = type.find('}');
  if (end != std::string::npos) page.values = CLI::detail::split(type.substr(begin + 1, end - begin - 1), ',');
  page.offered = CompletionsOf(command, page.names.front());
  return page;
}

CommandPage PageOf(const CLI::App& command) {
  CommandPage page{command.get_name(), command.get_description(), command.get_footer(), {}};
  for (const CLI::Option* option : command.get_options()) {
    if (!option->get_group().empty()) page.options.push_back(PageOf(command.get_name(), *option));
  }
  return page;
}

int PrintPage(const CLI::App& root, const std::string& command, const std::string& shell) {
  ProgramPage page{PageOf(root), {}};
  for (const CLI::App* one : root.get_subcommands([](const CLI::App*) { return true; })) {
    page.commands.push_back(PageOf(*one));
  }
  const std::string text = command == "manual" ? ManualPage(page, std::string(Version()))
                           : shell == "zsh"    ? ZshCompletion(page)
                                               : BashCompletion(page);
  std::fputs(text.c_str(), stdout);
  return kAsExpected;
}

int Complain(const std::string& problem, const std::string& command) {
  PrintAside("error: " + problem + "\n  see `" + ProgramName() + " " + command + "--help`\n");
  return kCouldNotRun;
}

std::vector<scenarios::Described> OptionsOf(const CLI::App& command) {
  std::vector<scenarios::Described> options;
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_group().empty()) continue;
    for (const std::string& name : option->get_lnames()) options.push_back({"--" + name, option->get_description()});
  }
  return options;
}

// "; --seed is an option of `faultline run` and ...", or nothing.
std::string OtherCommandsWith(const CLI::App& root, const std::string& option) {
  constexpr std::size_t kMostNamed = 3;
  std::vector<std::string> commands;
  for (const CLI::App* command : root.get_subcommands({})) {
    const bool has_it = std::ranges::count(OptionsOf(*command), option, &scenarios::Described::name) > 0;
    if (has_it && commands.size() < kMostNamed)
      commands.push_back("`" + ProgramName() + " " + command->get_name() + " " + option + "`");
  }
  return commands.empty() ? "" : "\n  other commands have it: " + absl::StrJoin(commands, ", ");
}

// "--nodes" may stand for a field of the scenario. With `by_meaning`, so may "--replicas".
std::string AsSetting(const std::string& option, bool by_meaning) {
  constexpr int kPerLevel = 25;
  std::vector<scenarios::Described> fields;
  const std::string name =
      absl::StrReplaceAll(option.substr(std::min(option.find_first_not_of('-'), option.size())), {{"-", "_"}});
  for (const scenarios::FieldEntry& entry : scenarios::AllFields()) {
    const auto depth = static_cast<int>(std::ranges::count(entry.path, '.'));
    const bool can_be_set = entry.field->message_type() == nullptr && !entry.path.starts_with("faults.");
    if (can_be_set && (entry.field->name() == name || (by_meaning && depth <= 2 && !entry.field->is_repeated())))
      fields.push_back({std::string(entry.field->name()), "", entry.path, -kPerLevel * depth, true});
  }
  const std::vector<std::size_t> best = scenarios::ClosestInMeaning(option, fields, 1);
  return best.empty() ? "" : "\n  to change the scenario: --set " + fields[best.front()].context + "=...";
}

// With these lines the user can choose among the suggestions, or see that no option fits.
std::string MeaningsOfOptions(const CLI::App& command) {
  std::vector<scenarios::Described> options;
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_group().empty() || option->get_lnames().empty() || option == command.get_help_ptr()) continue;
    options.push_back(
        {"--" + option->get_lnames().front() + " " + option->get_option_text(), option->get_description()});
  }
  return "\n  its only options are:" + scenarios::MeaningLines(options);
}

// The message for an unknown option, such as "--sed" in `faultline run x --sed 4`. It suggests the closest options.
std::string Unknown(const CLI::App& root, const CLI::App& command, const std::string& word) {
  const std::vector<scenarios::Described> known = OptionsOf(command);
  const std::string typed = word.substr(0, word.find('='));
  std::string text = "unknown argument \"" + scenarios::Printable(word) + "\"";
  if (!typed.starts_with("-")) return text;
  const bool takes_sets = std::ranges::count(known, "--set", &scenarios::Described::name) > 0;
  const std::string elsewhere = OtherCommandsWith(root, typed);
  std::vector<scenarios::Described> names = known;
  for (scenarios::Described& option : names) option.description.clear();
  const bool resembles_option = !scenarios::DidYouMeanOneOf(typed, names).empty();
  const std::string setting = takes_sets && elsewhere.empty() ? AsSetting(typed, !resembles_option) : "";
  const bool is_typo =
      std::ranges::any_of(known, [&](const auto& option) { return scenarios::IsTypo(typed, option.name); });
  // A word that only occurs in an option's description is weaker evidence than either of those.
  return text + scenarios::DidYouMeanOneOf(typed, elsewhere.empty() && setting.empty() ? known : names) + elsewhere +
         setting + (is_typo ? "" : MeaningsOfOptions(command));
}

// "cluster.nodes=3" without its option would be taken for a file.
std::optional<std::string> BareSetting(const CLI::App& command) {
  std::vector<std::string> words = command.remaining();
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_positional()) words.insert(words.end(), option->results().begin(), option->results().end());
  }
  const std::vector<scenarios::Described> options = OptionsOf(command);
  const auto has = [&](const char* name) { return std::ranges::count(options, name, &scenarios::Described::name) > 0; };
  for (const std::string& word : words) {
    const std::size_t equals = word.find('=');
    const bool is_setting = equals != std::string::npos && equals > 0 && ::access(word.c_str(), F_OK) != 0 &&
                            scenarios::FieldsAt(word.substr(0, word.find_first_of(".[="))).ok();
    if (!is_setting || !has("--set")) continue;
    const bool has_several =
        word.find(',', equals) != std::string::npos || word.find("..", equals) != std::string::npos;
    const bool varies = has("--vary") && (has_several || command.count("--vary") == 0);
    return scenarios::Printable(
        absl::StrCat("\"", word, "\" is a setting; write ", varies ? "--vary " : "--set ", ShellQuoted(word)));
  }
  return std::nullopt;
}

int ExplainParseError(const CLI::App& root, const CLI::ParseError& error) {
  const std::vector<CLI::App*> commands = root.get_subcommands();
  const CLI::App& command = commands.empty() ? root : *commands.front();
  const std::string name = commands.empty() ? "" : command.get_name() + " ";
  const std::vector<std::string> extras = root.remaining(true);
  // A misspelt option's argument looks like one more positional: blame the option.
  for (const std::string& extra : extras) {
    if (extra.starts_with("-")) return Complain(Unknown(root, command, extra), name);
  }
  if (const auto setting = BareSetting(command)) return Complain(*setting, name);
  if (!extras.empty()) return Complain(Unknown(root, command, extras.front()), name);
  return Complain(scenarios::Printable(error.what()), name);
}

// The first word must be a command: CLI11 would only say that one is missing.
std::optional<std::string> UnknownCommand(const CLI::App& root, int argc, char** argv) {
  if (argc < 2 || argv[1][0] == '-') return std::nullopt;
  std::vector<scenarios::Described> commands;
  for (const CLI::App* command : root.get_subcommands({}))
    commands.push_back({command->get_name(), command->get_description()});
  const std::string word = argv[1];
  if (std::ranges::count(commands, word, &scenarios::Described::name) > 0) return std::nullopt;
  const std::string nearest = scenarios::DidYouMeanOneOf(word, commands);
  const std::string start = WithProgramName(
      "\n  to start a scenario of your own, copy a shipped one and run it:\n"
      "    faultline list leader_crash >mine.txtpb\n"
      "    faultline run mine.txtpb");
  return "unknown command \"" + scenarios::Printable(word) + "\"" + (nearest.empty() ? start : nearest);
}

// "--" may also stand before a scenario, as before any other argument.
bool NamesScenario(const std::string& word) {
  const std::string name = word.substr(0, word.rfind(':'));
  return word == "all" || name.ends_with(".txtpb") || std::ranges::count(NamesOfScenarios(), name) > 0 ||
         (scenarios::KindOfFile(name) == scenarios::FileKind::kScenario && ::access(name.c_str(), X_OK) != 0);
}

// Removes a test's command from the words. Returns the name of its scenario, or "".
std::string TakeTestCommand(int& argc, char** argv) {
  char** const end = argv + argc;
  char** const dashes = std::find(argv, end, std::string_view("--"));
  if (end - dashes < 2 || NamesScenario(dashes[1])) return "";
  std::vector<std::string> words(dashes, end);
  std::ranges::transform(words, words.begin(), ShellQuoted);
  argc = static_cast<int>(dashes - argv);
  return absl::StrJoin(words, " ");
}

std::vector<scenarios::Described> ParametersToSuggest(const std::string& protocol) {
  std::vector<scenarios::Described> parameters;
  const auto entry = Catalog().find(protocol);
  if (entry == Catalog().end()) return parameters;
  for (const Parameter& one : entry->second.parameters) parameters.push_back({one.name, one.help, one.fallback});
  return parameters;
}

}  // namespace

int RunCommandLine(int argc, char** argv) {
  if (argc > 0 && std::filesystem::path(argv[0]).filename() != "faultline") {
    scenarios::SetProgramName(ShellQuoted(argv[0]));
  }
  scenarios::SuggestParameters(ParametersToSuggest);
  CLI::App root("A deterministic simulator for distributed systems: same scenario, same seed, same run.",
                ProgramName());
  root.formatter_fn(HelpOf);
  root.require_subcommand(0, 1);  // in `list fields run`, the last word is no command
  const bool optimised = FAULTLINE_IS_OPTIMISED && !internal::has_unoptimised_protocol;
  root.set_version_flag("--version", "faultline " + std::string(Version()) + (optimised ? "" : " (unoptimised)"));
  root.footer(WithProgramName(
      "Examples:\n"
      "  faultline run flagship                   # traces into five collectors over Raft, under faults\n"
      "  faultline fuzz etcd --allow-programs     # search a real etcd cluster for lost writes\n"
      "  faultline size otelcol.yaml --survives 5m # does this Collector lose spans in an outage?\n"
      "  faultline list scenarios\n"
      "Exit status: 0 as expected, 1 not as expected, 2 inconclusive, 3 could not run,\n"
      "4 not deterministic, 70 internal error, 130 and 143 interrupted."));
  std::map<std::string, Command> commands;
  for (const CommandEntry& entry : RegisteredCommands()) {
    Command& command = commands[entry.name];
    entry.describe(command);
    CLI::App& parser = *root.add_subcommand(entry.name, entry.summary)->group(HeadingOf(entry));
    for (const Argument& argument : command.arguments()) AddArgument(parser, argument);
    parser.footer(WithProgramName(command.footer()));
  }
  std::string shell;
  DescribePages(root, shell);
  std::string help_option = "--help";
  std::vector<char*> words(argv, argv + argc);
  if (argc > 1 && std::string_view(argv[1]) == "help") {  // `help run` is `run --help`
    words.erase(words.begin() + 1);
    words.push_back(help_option.data());
    argv = words.data();
  }
  if (const auto unknown = UnknownCommand(root, argc, argv)) return Complain(*unknown, "");
  const bool takes_test = argc > 1 && commands.contains(argv[1]) && commands[argv[1]].take_test();
  const std::string test = takes_test ? TakeTestCommand(argc, argv) : "";
  try {
    root.parse(argc, argv);
  } catch (const CLI::Success& help) {
    std::ostringstream text;
    const int code = root.exit(help, text);
    Print(text.str());
    return code;
  } catch (const CLI::ParseError& error) {
    return ExplainParseError(root, error);
  }
  if (root.get_subcommands().empty()) {
    Print(root.help());
    return kAsExpected;
  }
  const std::string& name = root.get_subcommands().front()->get_name();
  const auto chosen = commands.find(name);
  if (chosen == commands.end()) return PrintPage(root, name, shell);
  if (const auto setting = BareSetting(*root.get_subcommands().front())) return Complain(*setting, name + " ");
  if (!test.empty()) {
    if (!chosen->second.take_test()(test))
      return Complain("want a scenario or a command after --, not both", name + " ");
    scenarios::AllowPrograms(true);  // the user has typed it
  }
  const absl::Status complete = chosen->second.Complete();
  if (!complete.ok()) return Complain(std::string(complete.message()), name + " ");
  if (internal::has_unoptimised_protocol && (name == "fuzz" || name == "run" || name == "shrink"))
    std::fputs("note: this build is unoptimised; -DCMAKE_BUILD_TYPE=Release searches much faster\n", stderr);
  return chosen->second.Run();
}

}  // namespace tools

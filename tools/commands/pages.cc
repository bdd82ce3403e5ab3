#include "tools/commands/pages.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

namespace tools {
namespace {

// The program's name without its folder: a project's own program may have been called by its path.
std::string ProgramOf(const ProgramPage& page) {
  return page.program.name.substr(page.program.name.find_last_of('/') + 1);
}

// The name of the shell's completion function.
std::string FunctionOf(std::string program) {
  std::replace_if(
      program.begin(), program.end(), [](char c) { return !absl::ascii_isalnum(c); }, '_');
  return "_" + program;
}

std::string OneLine(const std::string& text) { return absl::StrReplaceAll(text, {{"\n", " "}}); }

// --- man(7) ----------------------------------------------------------------------------

std::string Roff(const std::string& text) {
  std::string out;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    if (!out.empty()) out += '\n';
    // A line that begins with a dot or an apostrophe is a request.
    if (!line.empty() && (line[0] == '.' || line[0] == '\'')) out += "\\&";
    out += absl::StrReplaceAll(line, {{"\\", "\\e"}, {"-", "\\-"}});
  }
  return out;
}

std::string ValueNameOf(const OptionPage& option) {
  if (!option.values.empty()) return absl::StrJoin(option.values, "|");
  return option.value_name.empty() ? "VALUE" : option.value_name;
}

void AppendOptions(const CommandPage& command, std::string& out) {
  for (const OptionPage& option : command.options) {
    std::string heading = absl::StrJoin(option.names, ", ");
    if (option.takes_value) heading += " " + ValueNameOf(option);
    out += ".TP\n.B " + Roff(heading) + "\n" + Roff(OneLine(option.description)) + "\n";
  }
}

void AppendExample(const std::string& text, std::string& out) {
  if (!text.empty()) out += ".PP\n.nf\n" + Roff(text) + "\n.fi\n";
}

// --- shells -----------------------------------------------------------------------------

std::string Quoted(const std::string& text) { return "'" + absl::StrReplaceAll(text, {{"'", "'\\''"}}) + "'"; }

// Escapes the characters that have a meaning in an _arguments specification.
std::string ZshText(const std::string& text) {
  return absl::StrReplaceAll(OneLine(text), {{"\\", "\\\\"}, {":", "\\:"}, {"[", "\\["}, {"]", "\\]"}});
}

// The action of an _arguments specification: offer the possible values, or files.
std::string ZshAction(const OptionPage& option) {
  if (!option.values.empty()) return ":(" + absl::StrJoin(option.values, " ") + ")";
  if (option.offered.empty()) return ":_files";
  if (option.offered.front().ends_with('=')) return ":{compadd -S \"\" -- " + absl::StrJoin(option.offered, " ") + "}";
  return ":{_alternative \"names:name:(" + absl::StrJoin(option.offered, " ") + ")\" \"files:file:_files\"}";
}

void AppendZshArguments(const CommandPage& command, std::string& out) {
  for (const OptionPage& option : command.options) {
    if (option.positional) {
      const std::string name = absl::AsciiStrToLower(option.names.front());
      out += " \\\n        " + Quoted((option.many ? "*:" : ":") + name + ZshAction(option));
      continue;
    }
    for (const std::string& name : option.names) {
      std::string specification = name + "[" + ZshText(option.description) + "]";
      if (option.takes_value) specification += ":value" + ZshAction(option);
      out += " \\\n        " + Quoted(specification);
    }
  }
}

}  // namespace

std::string ManualPage(const ProgramPage& page, const std::string& version) {
  const std::string name = ProgramOf(page), &about = page.program.description;
  std::string out = ".TH " + absl::AsciiStrToUpper(name) + " 1 \"\" \"" + name + " " + version + "\"\n";
  out += ".SH NAME\n" +
         Roff(name + " - " + absl::AsciiStrToLower(about.substr(0, 1)) +
              std::string(absl::StripSuffix(about.substr(1), "."))) +
         "\n.SH SYNOPSIS\n.B " + Roff(name) +
         "\n.I COMMAND\n[\\fIOPTION\\fR ...] [\\fIARGUMENT\\fR ...]\n.SH OPTIONS\n";
  AppendOptions(page.program, out);
  out += ".SH COMMANDS\n";
  for (const CommandPage& command : page.commands) {
    out += ".SS " + Roff(name + " " + command.name) + "\n" + Roff(command.description) + ".\n";
    AppendOptions(command, out);
    AppendExample(command.footer, out);
  }
  out += ".SH NOTES\n";
  AppendExample(page.program.footer, out);
  return out;
}

std::string BashCompletion(const ProgramPage& page) {
  const std::string name = ProgramOf(page), function = FunctionOf(name);
  std::vector<std::string> commands;
  std::string options, values;
  for (const CommandPage& command : page.commands) {
    commands.push_back(command.name);
    std::vector<std::string> words;
    for (const OptionPage& option : command.options) {
      std::vector<std::string> offered = option.values;
      offered.insert(offered.end(), option.offered.begin(), option.offered.end());
      const std::vector<std::string>& first = option.positional ? offered : option.names;
      words.insert(words.end(), first.begin(), first.end());
      if (!option.takes_value) continue;
      for (const std::string& one : option.names) {
        values += "    '" + command.name + " " + one + "') words='" + absl::StrJoin(offered, " ") + "' ;;\n";
      }
    }
    options += "        " + command.name + ") words='" + absl::StrJoin(words, " ") + "' ;;\n";
  }
  return "# bash completion of " + name + "\n" + function +
         "() {\n"
         "  local current=${COMP_WORDS[COMP_CWORD]} previous=${COMP_WORDS[COMP_CWORD-1]} command=${COMP_WORDS[1]} "
         "words\n"
         "  [ \"$COMP_CWORD\" -gt 1 ] || command=\n"
         "  # bash splits words at \"=\". Of the settings, only the protocol has known values.\n"
         "  if [ \"$current\" = = ] || [ \"$previous\" = = ]; then\n"
         "    [ \"$current\" = = ] && current= || previous=${COMP_WORDS[COMP_CWORD-2]}\n"
         "    [[ $previous == --* ]] || { command=run; previous=--${previous##*.}; }\n"
         "    [[ $previous == --protocol || ${COMP_WORDS[*]} == *\" $previous =\"* ]] || return 0\n"
         "  fi\n"
         "  case \"$command $previous\" in\n" +
         values +
         "    *)\n"
         "      case $command in\n" +
         options + "        *) words='" + absl::StrJoin(commands, " ") +
         " --help --version' ;;\n"
         "      esac ;;\n"
         "  esac\n"
         "  mapfile -t COMPREPLY < <(compgen -W \"$words\" -- \"$current\")\n"
         "  [[ ${COMPREPLY[0]-} != *= ]] || compopt -o nospace 2>/dev/null || :\n"
         "}\n"
         "complete -o default -F " +
         function + " " + name + "\n";
}

std::string ZshCompletion(const ProgramPage& page) {
  const std::string name = ProgramOf(page), function = FunctionOf(name);
  std::string commands, arguments;
  for (const CommandPage& command : page.commands) {
    commands += "    " + Quoted(command.name + ":" + OneLine(command.description)) + "\n";
    arguments += "    " + command.name + ")\n      _arguments -s";
    AppendZshArguments(command, arguments);
    arguments += " ;;\n";
  }
  return "#compdef " + name + "\n" + function + "() {\n  local -a commands=(\n" + commands +
         "  )\n"
         "  if (( CURRENT == 2 )); then\n"
         "    _describe command commands\n"
         "    return\n"
         "  fi\n"
         "  shift words\n"
         "  (( CURRENT-- ))\n"
         "  case $words[1] in\n" +
         arguments + "  esac\n}\n" + function + " \"$@\"\n";
}

}  // namespace tools

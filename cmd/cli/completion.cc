#include "cmd/cli/completion.h"

#include "cmd/cli/command.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

std::string Spaced(std::string_view choices) {
  std::string spaced(choices);
  for (char& c : spaced) c = c == '|' ? ' ' : c;
  return spaced;
}

template <typename Names>
std::string Joined(const Names& names) {
  std::string joined;
  for (std::string_view name : names) joined += StrCat(joined.empty() ? "" : " ", name);
  return joined;
}

bool TakesFile(const OptionSpec& option) { return option.value == "FILE"; }
bool TakesNode(const OptionSpec& option) { return option.names == "--node"; }

// The words that may stand as a command's arguments, where these are known.
std::string ArgumentWords(const CommandSpec& command) {
  if (command.kind == ArgumentKind::kShell) return "bash zsh fish";
  if (command.kind == ArgumentKind::kSetting) {
    return "replication_factor read_quorum write_quorum lexicon tombstone_grace";
  }
  return command.kind == ArgumentKind::kCommand ? Joined(CommandNames("")) : "";
}

bool TakesFiles(const CommandSpec& command) {
  return command.kind == ArgumentKind::kFile || command.kind == ArgumentKind::kFolder;
}

// What the cluster is asked for, since it alone knows the arguments: "words" or "nodes"; "" for
// others.
std::string_view AsksFor(const CommandSpec& command) {
  if (command.kind == ArgumentKind::kWord) return "words";
  return command.kind == ArgumentKind::kNode ? "nodes" : "";
}

// Calls `visit` for every option of the program, each name once.
template <typename Visit>
void EachOption(const Visit& visit) {
  for (const OptionSpec& option : GlobalOptions()) visit(option);
  for (const CommandSpec& command : Commands()) {
    for (const OptionSpec& option : command.options) visit(option);
  }
}

// --- bash

// Cases of a shell's `case`: what follows an option that takes a value.
std::string BashValueCases() {
  std::string cases, seen = "|";
  EachOption([&](const OptionSpec& option) {
    std::string pattern;
    for (std::string_view name : SplitNames(option.names)) {
      if (seen.find(StrCat("|", name, "|")) != std::string::npos) return;
      seen += StrCat(name, "|");
      pattern += StrCat(pattern.empty() ? "" : " | ", name);
    }
    if (option.value.empty() || TakesNode(option)) return;
    const std::string words =
        TakesFile(option)        ? "mapfile -t COMPREPLY < <(compgen -f -- \"$current\")"
        : option.choices.empty() ? ":"
                                 : StrCat("mapfile -t COMPREPLY < <(compgen -W '",
                                          Spaced(option.choices), "' -- \"$current\")");
    cases += StrCat("    ", pattern, ") ", words, "; return ;;\n");
  });
  return cases;
}

std::string ValueOptionPattern() {
  std::string pattern, seen = "|";
  EachOption([&](const OptionSpec& option) {
    if (option.value.empty()) return;
    for (std::string_view name : SplitNames(option.names)) {
      if (seen.find(StrCat("|", name, "|")) != std::string::npos) continue;
      seen += StrCat(name, "|");
      pattern += StrCat(pattern.empty() ? "" : " | ", name);
    }
  });
  return pattern;
}

std::string BashCommandCases() {
  std::string cases = StrCat("    '') words='", Joined(CommandNames("")), "' ;;\n",
                             "    cluster) words='", Joined(CommandNames("cluster")), "' ;;\n");
  for (const CommandSpec& command : Commands()) {
    std::string options;
    for (const OptionSpec& option : command.options) {
      options += StrCat(" ", Joined(SplitNames(option.names)));
    }
    cases +=
        StrCat("    '", command.name, "') words='", ArgumentWords(command), "' options+='", options,
               "' files=", TakesFiles(command) ? "1" : "", " asks=", AsksFor(command), " ;;\n");
  }
  return cases;
}

std::string BashScript() {
  std::string globals;
  for (const OptionSpec& option : GlobalOptions()) {
    globals += StrCat(globals.empty() ? "" : " ", Joined(SplitNames(option.names)));
  }
  return StrCat(
      R"(# bash completion for trifecta; written by: trifecta completion bash
_trifecta() {
  local current previous command='' words='' asks='' files='' rest=$COMP_LINE i
  local -a line=()
  # bash takes ':' and '=' for words of their own; here HOST:PORT is one.
  for ((i = 0; i <= COMP_CWORD; i++)); do
    if ((i > 0)) && [[ $rest != [[:space:]]* ]]; then
      line[-1]+=${COMP_WORDS[i]}
    else
      line+=("${COMP_WORDS[i]}")
    fi
    rest=${rest#"${rest%%[![:space:]]*}"}
    rest=${rest#"${COMP_WORDS[i]}"}
  done
  current=${line[-1]} previous=${line[-2]}
  [[ $current == --*=* ]] && previous=${current%%=*} current=${current#*=}
  local options=')",
      globals,
      R"('
  for ((i = 1; i < ${#line[@]} - 1; i++)); do
    case ${line[i]} in
    )",
      ValueOptionPattern(),
      R"() ((i++)) ;;
    -*) ;;
    *)
      if [[ -z $command || $command == cluster ]]; then
        command="${command:+$command }${line[i]}"
      fi
      ;;
    esac
  done
  COMPREPLY=()
  case $previous in
  --node) asks=nodes ;;
)",
      BashValueCases(),
      R"(  *)
    case $command in
)",
      BashCommandCases(),
      R"(    esac
    ;;
  esac
  if [[ $current == -* ]]; then
    mapfile -t COMPREPLY < <(compgen -W "$options" -- "$current")
  elif [[ -n $files ]]; then
    mapfile -t COMPREPLY < <(compgen -f -- "$current")
  elif [[ -n $asks ]]; then
    # The matches arrive quoted. bash's own quoting of file names would leave $ and ` active.
    compopt +o filenames 2>/dev/null
    rest=${COMP_LINE:0:COMP_POINT}
    # insert-completions removes an opening quote, on which that quoting relies.
    [[ $COMP_TYPE == 42 && ${rest%"$2"} == *[\'\"] ]] && return
    mapfile -t COMPREPLY < <("${1/#\~/$HOME}" completion "bash-$asks" -- "$rest" "$2" 2>/dev/null)
  else
    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
  fi
}
complete -o filenames -F _trifecta trifecta
)");
}

// --- zsh

// For use within single quotes and zsh's brackets.
std::string ZshText(std::string_view text) {
  std::string quoted;
  for (const char c : text) {
    if (c == '[' || c == ']' || c == ':') quoted += '\\';
    quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  }
  return quoted;
}

std::string ZshOption(const OptionSpec& option) {
  std::string specs;
  for (std::string_view name : SplitNames(option.names)) {
    std::string value;
    if (!option.value.empty()) {
      const std::string action = TakesFile(option)   ? "_files"
                                 : TakesNode(option) ? " _trifecta_ask nodes"
                                 : option.choices.empty()
                                     ? " "
                                     : StrCat("(", Spaced(option.choices), ")");
      value = StrCat(":", ZshText(option.value), ":", action);
    }
    specs += StrCat(" '*", name, "[", ZshText(option.help), "]", value, "'");
  }
  return specs;
}

std::string ZshOptions(std::span<const OptionSpec> options) {
  std::string specs;
  for (const OptionSpec& option : options) specs += ZshOption(option);
  return specs;
}

std::string ZshCommandCases(std::string_view group) {
  std::string cases;
  for (const CommandSpec& command : Commands()) {
    std::string_view name = command.name;
    const bool grouped = name.find(' ') != std::string_view::npos;
    if (grouped == group.empty()) continue;
    if (grouped) name.remove_prefix(group.size() + 1);
    const std::string arguments = ArgumentWords(command);
    const std::string rest = TakesFiles(command) ? " '*:file:_files'"
                             : !AsksFor(command).empty()
                                 ? StrCat(" '*: : _trifecta_ask ", AsksFor(command), "'")
                             : arguments.empty() ? " '*: : '"
                                                 : StrCat(" '*: :(", arguments, ")'");
    cases +=
        StrCat("    ", name, ") _arguments $globals", ZshOptions(command.options), rest, " ;;\n");
  }
  return cases;
}

std::string ZshDescriptions(std::string_view group) {
  std::string list;
  for (std::string_view name : CommandNames(group)) {
    const CommandSpec* command =
        FindCommand(group.empty() ? std::string(name) : StrCat(group, " ", name));
    const std::string_view summary =
        command == nullptr ? "show the cluster, or change it" : command->summary;
    list += StrCat(" '", name, ":", ZshText(summary), "'");
  }
  return list;
}

std::string ZshFunction(std::string_view name, std::string_view group, std::string_view extra) {
  return StrCat(name,
                "() {\n"
                "  local context state line\n"
                "  typeset -A opt_args\n"
                "  local -a globals commands\n"
                "  globals=(",
                ZshOptions(GlobalOptions()),
                ")\n"
                "  commands=(",
                ZshDescriptions(group),
                ")\n"
                "  _arguments -C $globals '1: :->command' '*:: :->arguments'\n"
                "  case $state in\n"
                "  command) _describe command commands ;;\n"
                "  arguments)\n"
                "    case $words[1] in\n",
                extra, ZshCommandCases(group),
                "    esac ;;\n"
                "  esac\n"
                "}\n");
}

std::string ZshScript() {
  return StrCat(
      "#compdef trifecta\n"
      "# zsh completion for trifecta; written by: trifecta completion zsh\n"
      "_trifecta_ask() {\n"
      "  local -a line found\n"
      "  line=(${(z)LBUFFER})\n"
      "  [[ $LBUFFER == *[[:space:]] ]] && line+=('')\n"
      "  line=(\"${(@)line[${line[(I)*trifecta]},-1]}\")\n"
      "  found=(${(f)\"$(${~line[1]} completion $1 -- \"${(@)line[2,-1]}\" 2>/dev/null)\"})\n"
      "  compadd -a found\n"
      "}\n",
      ZshFunction("_trifecta_cluster", "cluster", ""),
      ZshFunction("_trifecta", "", "    cluster) _trifecta_cluster ;;\n"),
      "if [[ $funcstack[1] == _trifecta ]]; then\n"
      "  _trifecta \"$@\"\n"
      "else\n"
      "  compdef _trifecta trifecta\n"
      "fi\n");
}

// --- fish

std::string FishText(std::string_view text) {
  std::string quoted;
  for (const char c : text) {
    if (c == '\'' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted;
}

std::string FishOption(const OptionSpec& option, std::string_view condition) {
  std::string line = StrCat("complete -c trifecta", condition);
  for (std::string_view name : SplitNames(option.names)) {
    const bool is_long = name.starts_with("--");
    line += StrCat(is_long ? " -l " : " -s ", name.substr(is_long ? 2 : 1));
  }
  if (!option.value.empty()) {
    line += " -r";
    if (!option.choices.empty()) line += StrCat(" -f -a '", Spaced(option.choices), "'");
    if (option.choices.empty() && !TakesFile(option)) line += " -f";
    if (TakesNode(option)) line += " -a '(__trifecta_ask nodes)'";
  }
  return StrCat(line, " -d '", FishText(option.help), "'\n");
}

std::string FishScript() {
  std::string script =
      "# fish completion for trifecta; written by: trifecta completion fish\n"
      "function __trifecta_ask\n"
      "  set -l line (commandline -opc)\n"
      "  set -l word (commandline -ct)\n"
      "  command $line[1] completion $argv[1] -- $line[2..-1] \"$word\" 2>/dev/null\n"
      "end\n"
      "complete -c trifecta -f\n";
  for (const OptionSpec& option : GlobalOptions()) script += FishOption(option, "");
  for (const CommandSpec& command : Commands()) {
    const size_t space = command.name.find(' ');
    const std::string first(command.name.substr(0, space));
    const std::string_view last =
        command.name.substr(space == std::string_view::npos ? 0 : space + 1);
    const std::string seen = StrCat("__fish_seen_subcommand_from ", first);
    const std::string before = space == std::string_view::npos ? "__fish_use_subcommand" : seen;
    script += StrCat("complete -c trifecta -n '", before, "' -a ", last, " -d '",
                     FishText(command.summary), "'\n");
    if (space != std::string_view::npos) {
      if (!AsksFor(command).empty()) {
        script += StrCat("complete -c trifecta -n '", seen, "; and __fish_seen_subcommand_from ",
                         last, "' -a '(__trifecta_ask ", AsksFor(command), ")'\n");
      }
      continue;
    }
    const std::string condition = StrCat(" -n '", seen, "'");
    for (const OptionSpec& option : command.options) script += FishOption(option, condition);
    if (TakesFiles(command)) script += StrCat("complete -c trifecta", condition, " -F\n");
    if (!AsksFor(command).empty()) {
      script += StrCat("complete -c trifecta", condition, " -a '(__trifecta_ask ", AsksFor(command),
                       ")'\n");
    }
    if (const std::string words = ArgumentWords(command); !words.empty()) {
      script += StrCat("complete -c trifecta", condition, " -a '", words, "'\n");
    }
  }
  return script +
         "complete -c trifecta -n '__fish_use_subcommand' -a cluster -d 'show the cluster, "
         "or change it'\n";
}

}  // namespace

std::string CompletionScript(std::string_view shell) {
  if (shell == "bash") return BashScript();
  if (shell == "zsh") return ZshScript();
  return shell == "fish" ? FishScript() : "";
}

}  // namespace trifecta::cmd

#include "cmd/cli/help.h"

#include <algorithm>
#include <cassert>

#include "cmd/cli/command.h"
#include "cmd/cli/foreign_names.h"
#include "cmd/cli/table.h"
#include "storage/base/suggest.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

constexpr size_t kWidth = 79;
constexpr size_t kTextColumn = 30, kShortHelpColumn = 20;

// Names of commands or options, separated by commas. The usual ones come first.
struct HelpGroup {
  std::string_view title, names;
  std::string_view command{};  // whose options they are
};

constexpr HelpGroup kCommandGroups[] = {
    {"Usual commands", "add,del,search,load,cluster-status"},
    {"Words and items", "get,update,increment,count,tags,dump,block,unblock"},
    {"Search boxes", "key,suggest,blocked-terms,synonyms,pins,misses"},
    {"Collections", "collection,backup,restore"},
    {"Nodes", "cluster,status,health,ping,check"},
    {"This program", "help,version,completion"},
};

// The short help has only the first group of a command.
constexpr HelpGroup kOptionGroups[] = {
    {"Usual options",
     "items,sync,replace,delete,field,id-field,detail-field,tag-field,value-field,dry-run", "load"},
    {"Other kinds of loads", "update,records,increment,existing,keep-weights,tag,expect,yes",
     "load"},
    {"Other roles of columns",
     "join-field,weight-field,alias-field,expires-field,location-field,number-field,exact-tag-"
     "field,"
     "whole-record,search-all,hide-field,discard-field,no-records",
     "load"},
    {"Usual options", "type,half-life,ranking,clicks,fields,language,query-log,key-reach,max-loss",
     "collection create"},
    {"Usual options", "limit,all,fold,typos,tag,facet,sort,explain,ids,weights", "search"},
    {"Other filters", "and-tag,not-tag,not-id,range,within,distinct,distinct-tag", "search"},
    {"Ranking", "order,desc,ranking,match,tolerance,near,boost", "search"},
};

// "  search PREFIX    words that begin with ...": the text on the next line where the left is wide.
std::string Row(const std::string& left, std::string_view text, size_t column = kTextColumn) {
  std::string row = "  " + left;
  if (row.size() + 2 > column) {
    row += "\n" + std::string(column, ' ');
  } else {
    row.resize(column, ' ');
  }
  for (const char c : Wrap(text, kWidth - column)) {
    row += c;
    if (c == '\n') row.append(column, ' ');
  }
  return row + "\n";
}

std::string Rows(std::span<const OptionSpec> options) {
  std::string rows;
  for (const OptionSpec& option : options) {
    std::string left;
    for (std::string_view name : SplitNames(option.names)) {
      if (left.empty() && name.starts_with("--")) left = "    ";
      left += StrCat(left.empty() || left == "    " ? "" : ", ", name);
    }
    if (!option.value.empty()) left += StrCat(" ", option.value);
    rows += Row(left, option.help);
  }
  return rows;
}

// "How many words begin with a prefix."
std::string Sentence(std::string_view summary) {
  std::string sentence = Wrap(StrCat(summary, "."), kWidth);
  if (sentence[0] >= 'a' && sentence[0] <= 'z') sentence[0] = static_cast<char>(sentence[0] - 32);
  return sentence;
}

std::string CommandRow(const CommandSpec& command) {
  std::string left(command.name);
  if (!command.arguments.empty()) left += StrCat(" ", command.arguments);
  return Row(left, command.summary);
}

std::string Examples(std::string_view lines, size_t count = SIZE_MAX) {
  std::string text;
  while (!lines.empty() && count-- > 0) {
    const size_t end = std::min(lines.find('\n'), lines.size());
    text += StrCat("  $ ", lines.substr(0, end), "\n");
    lines.remove_prefix(std::min(end + 1, lines.size()));
  }
  return text;
}

constexpr std::string_view kExitStatuses =
    "Exit status:\n"
    "  0    success; for search and get, something was found\n"
    "  1    negative result: no match, word or item not found or already present\n"
    "       (add --if-absent), no such collection (only collection show), cluster\n"
    "       degraded\n"
    "  2    usage or configuration error\n"
    "  3    no node reachable\n"
    "  4    the server refused the request, also if the collection of -C is unknown\n"
    "  5    the server could not complete the request\n"
    "  6    partial success: lines rejected, or incomplete result or output\n"
    "  130  interrupted\n"
    "  141  standard output was closed by its reader\n";

constexpr std::string_view kEnvironment =
    "Environment: TRIFECTA_NODES, TRIFECTA_COLLECTION, TRIFECTA_CONSISTENCY,\n"
    "TRIFECTA_TIMEOUT, TRIFECTA_TOKEN_FILE, TRIFECTA_CA_FILE, TRIFECTA_CONFIG. Files:\n"
    "$XDG_CONFIG_HOME/trifecta/config.toml, /etc/trifecta/trifecta.toml. Flags\n"
    "override the environment, which overrides the files. See trifecta(1).\n";

std::string ProgramHelp(bool whole) {
  std::string text =
      "Usage: trifecta [OPTIONS] COMMAND ...\n" + Examples(
                                                      "trifecta add trial triathlon\n"
                                                      "trifecta search tria\n"
                                                      "trifecta -C shop load --items products.csv\n"
                                                      "trifecta -C shop search drill");
  for (const HelpGroup& group : kCommandGroups) {
    std::string rows;
    std::vector<std::string> names;
    for (const std::string_view name : SplitNames(group.names)) {
      for (const CommandSpec& command : Commands()) {
        if (command.name.substr(0, command.name.find(' ')) == name) rows += CommandRow(command);
      }
      const std::vector<std::string_view> own = CommandNames(name);
      names.push_back(own.empty() ? std::string(name)
                                  : StrCat(name, " (", StrJoin(own, ", "), ")"));
    }
    if (whole || &group == kCommandGroups) {
      StrAppend(&text, "\n", group.title, ":\n", rows, whole ? "" : "\nOther commands:\n");
    } else {
      text += Row(std::string(group.title), StrJoin(names, ", "), kShortHelpColumn);
    }
  }
  if (whole)
    return StrCat(text, "\nOptions:\n", Rows(GlobalOptions()), "\n", kExitStatuses, "\n",
                  kEnvironment);
  return text + "\n-C NAME chooses a collection, and --node HOST a node. --help has the rest.\n";
}

std::string OptionGroups(const CommandSpec& command, bool whole) {
  std::string text;
  std::vector<OptionSpec> rest(command.options.begin(), command.options.end());
  for (const HelpGroup& group : kOptionGroups) {
    if (group.command != command.name) continue;
    StrAppend(&text, "\n", group.title, ":\n");
    for (const std::string_view key : SplitNames(group.names)) {
      const auto option = std::ranges::find(rest, key, &OptionSpec::key);
      assert(option != rest.end());
      text += Rows({option, 1});
      rest.erase(option);
    }
    if (!whole) return StrCat(text, "\n--help lists ", rest.size(), " more options.\n");
  }
  return rest.empty()
             ? text
             : StrCat(text, text.empty() ? "\nOptions:\n" : "\nOther options:\n", Rows(rest));
}

// Only their names, so that the help of a command is about that command.
std::string GlobalOptionNames() {
  std::vector<std::string> names;
  for (const OptionSpec& option : GlobalOptions())
    names.emplace_back(SplitNames(option.names).back());
  return Wrap(StrCat("Global options, which 'trifecta --help' describes: ", StrJoin(names, ", ")),
              kWidth);
}

std::string CommandHelp(const CommandSpec& command, bool whole) {
  constexpr size_t kShortExamplesMax = 2;
  std::string text = StrCat("Usage: trifecta ", command.name);
  if (!command.options.empty()) text += " [OPTIONS]";
  if (!command.arguments.empty()) text += StrCat(" ", command.arguments);
  text += StrCat("\n", Sentence(command.summary), "\n",
                 Examples(command.examples, whole ? SIZE_MAX : kShortExamplesMax));
  if (whole && !command.details.empty()) text += StrCat("\n", Wrap(command.details, kWidth), "\n");
  text += OptionGroups(command, whole);
  if (whole) text += StrCat("\n", GlobalOptionNames(), "\n");
  return text;
}

std::string GroupHelp(std::string_view group) {
  std::string text = StrCat("Usage: trifecta ", group, " COMMAND ...\n\nCommands:\n");
  for (const CommandSpec& command : Commands()) {
    if (command.name.starts_with(StrCat(group, " "))) text += CommandRow(command);
  }
  return text;
}

void WriteOptions(JsonWriter* json, std::span<const OptionSpec> options) {
  json->Key("options").BeginArray();
  for (const OptionSpec& option : options) {
    json->BeginObject().Key("names").Strings(SplitNames(option.names));
    if (!option.value.empty()) json->Key("value").String(option.value);
    json->Key("help").String(option.help).EndObject();
  }
  json->EndArray();
}

void WriteCommand(JsonWriter* json, const CommandSpec& command) {
  json->BeginObject();
  json->Key("name").String(command.name);
  json->Key("arguments").String(command.arguments);
  json->Key("summary").String(command.summary);
  json->Key("details").String(command.details);
  WriteOptions(json, command.options);
  json->EndObject();
}

std::string JsonHelp(const CommandSpec* command, std::string_view group) {
  JsonWriter json;
  json.BeginObject().Key("commands").BeginArray();
  for (const CommandSpec& each : Commands()) {
    const bool wanted =
        command != nullptr ? &each == command : group.empty() || each.name.starts_with(group);
    if (wanted) WriteCommand(&json, each);
  }
  json.EndArray();
  WriteOptions(&json, GlobalOptions());
  return json.EndObject().Take() + "\n";
}

}  // namespace

void PrintHelp(Output* out, const CommandSpec* command, std::string_view group, bool whole) {
  if (out->json()) {
    out->Data(JsonHelp(command, group));
  } else if (command != nullptr) {
    out->Data(CommandHelp(*command, whole));
  } else {
    out->Data(group.empty() ? ProgramHelp(whole) : GroupHelp(group));
  }
}

void PrintVersion(Output* out) {
  if (out->json()) {
    out->Data(
        JsonWriter().BeginObject().Key("version").String(TRIFECTA_VERSION).EndObject().Take() +
        "\n");
  } else {
    out->Data("trifecta " TRIFECTA_VERSION "\n");
  }
}

int RunVersion(Context& context) {
  PrintVersion(&context.out());
  return kExitDone;
}

int RunHelp(Context& context) {
  const auto& words = context.arguments().positional;
  if (words.empty()) {
    PrintHelp(&context.out(), nullptr, "", false);
    return kExitDone;
  }
  const std::string name = words.size() == 1 ? words[0] : StrCat(words[0], " ", words[1]);
  const CommandSpec* const command = FindCommand(name);
  const bool group = command == nullptr && !CommandNames(name).empty();
  if (command != nullptr || group) {
    PrintHelp(&context.out(), command, group ? name : "", true);
    return kExitDone;
  }
  std::vector<std::string_view> names;
  for (const CommandSpec& each : Commands()) names.push_back(each.name);
  const std::string_view like = CommandLike(name);
  const std::string hint =
      like.empty() ? DidYouMean(name, names) : StrCat("; did you mean ", like, "?");
  return context.out().Fail({kExitUsage, "usage", StrCat("unknown command ", Quoted(name), hint),
                             "Run 'trifecta help' for the list of commands."});
}

}  // namespace trifecta::cmd

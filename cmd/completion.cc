#include "cmd/cli/completion.h"

#include <algorithm>
#include <set>

#include "cmd/cli/command.h"
#include "cmd/cli/shell_line.h"
#include "net/api/search_parameters.h"
#include "storage/base/text.h"
#include "storage/record/entry_json.h"

namespace trifecta::cmd {
namespace {

// Whoever presses Tab waits: the answer must be there within 300 ms, or there is none. Two more
// requests follow a first one that was quick.
constexpr std::chrono::milliseconds kTimeout{200};
constexpr std::chrono::milliseconds kQuick{50};

// More are never looked through.
constexpr uint64_t kOfferedWords = 50;

// The options of all commands that the line has, with their values: which cluster to ask, and how.
std::vector<std::string> GlobalsOf(const std::vector<std::string>& line) {
  std::vector<std::string> globals;
  for (size_t i = 0; i + 1 < line.size(); ++i) {
    for (const OptionSpec& option : GlobalOptions()) {
      if (option.value.empty()) continue;
      const std::vector<std::string_view> names = SplitNames(option.names);
      const bool is_name = std::ranges::find(names, line[i]) != names.end();
      const bool has_short_name = names.size() > 1 && line[i].starts_with(names.front());
      if (line[i].starts_with(StrCat(names.back(), "=")) || (has_short_name && !is_name)) {
        globals.push_back(line[i]);
      }
      if (!is_name || i + 2 >= line.size()) continue;
      globals.push_back(StrCat(names.back(), "=", line[++i]));
      break;
    }
  }
  return globals;
}

std::vector<std::string> MatchingNodes(Context* context, const std::string& begin) {
  const auto document = context->client().Nodes();
  const auto json = document.ok() ? ParseJson(*document) : document.status();
  if (!json.ok()) return {};
  std::vector<std::string> addresses;
  for (const JsonValue& node : (*json)["nodes"].array()) {
    const std::string_view address = node["host"].string();
    if (address.starts_with(begin)) addresses.emplace_back(address);
  }
  return addresses;
}

std::vector<std::string> MatchingCollections(Context* context, const std::string& begin) {
  const auto page = context->client().ListCollections(begin, "");
  if (!page.ok()) return {};
  std::vector<std::string> names;
  for (const net::CollectionInfo& collection : page->collections) names.push_back(collection.name);
  // A shell fills in the common prefix of the names, which later pages need not share.
  if (!page->next.empty()) names.push_back(begin);
  return names;
}

std::vector<std::string> MatchingIds(Context* context, const std::string& begin) {
  std::vector<std::string> ids;
  const Status read = context->client().Export(begin, "", false, [&](const WordObject& entry) {
    if (ids.size() == kOfferedWords) return Status(StatusCode::kCancelled, "");
    ids.push_back(entry.word);
    return Status::Ok();
  });
  // As for collections: the ids that were not read need not share the common prefix.
  if (!read.ok() && !ids.empty()) ids.push_back(begin);
  return ids;
}

// A search also finds items by a later term, but a shell only extends what was typed.
std::vector<std::string> MatchingTexts(const net::SearchPage& page, const std::string& begin) {
  std::set<std::string> texts;
  for (const std::string& text : page.words) {
    if (text.starts_with(begin)) texts.insert(text);
  }
  if (!page.next.empty() && !texts.empty()) texts.insert(begin);
  return {texts.begin(), texts.end()};
}

// Whether the arguments of the line's command are texts of items, and not their ids.
bool TakesTexts(const std::vector<std::string>& line) {
  Arguments typed;
  (void)ParseArguments(line, &typed);  // an incomplete line still names its command
  return typed.command != nullptr &&
         (typed.command->name == "search" || typed.command->name == "add");
}

std::vector<std::string> MatchingWords(Context* context, const std::string& begin, bool texts) {
  net::SearchRequest request;
  request.prefix = begin;
  request.limit = kOfferedWords;
  const auto start = std::chrono::steady_clock::now();
  auto best = context->client().Search(request);
  if (!best.ok()) return {};
  if (best->items) return texts ? MatchingTexts(*best, begin) : MatchingIds(context, begin);
  const auto is_path = [](const std::string& word) { return word.find('/') != word.npos; };
  if (std::ranges::any_of(best->words, is_path)) {  // paths are completed one level at a time
    request.delimiter = "/";
    request.limit = net::kSearchLimitMax;
    best = context->client().Search(request);
    if (!best.ok()) return {};
  }
  const bool quick = std::chrono::steady_clock::now() - start < kQuick;
  if (!best->next.empty() && !quick) return {};
  std::vector<std::string> words = best->words;
  // A shell fills in what all words that it is offered begin with. The first and the last of all
  // words keep it from filling in more than that.
  for (const char* order : {"asc", "desc"}) {
    if (best->next.empty()) break;
    request.order = order;
    request.limit = 1;
    const auto end = context->client().Search(request);
    if (!end.ok()) return {};
    words.insert(words.end(), end->words.begin(), end->words.end());
  }
  std::sort(words.begin(), words.end());
  words.erase(std::unique(words.begin(), words.end()), words.end());
  return words;
}

// For the key or the value of `collection set`; nothing if the line ends in something else.
std::optional<std::vector<std::string>> MatchingSettings(const std::vector<std::string>& line) {
  const std::string& begin = line.back();
  Arguments typed;
  (void)ParseArguments(line, &typed);
  const auto& given = typed.positional;
  if (typed.command == nullptr || typed.command->name != "collection set" || given.size() < 2)
    return {};
  if (given.size() == 3 && given[1] == net::kQueryLogSetting.name) return {};  // a collection
  std::vector<std::string> words;
  for (const net::Setting& setting : net::kSettings) {
    if (!setting.can_change()) continue;
    if (given.size() == 2) words.emplace_back(setting.name);
    if (given.size() == 3 && given[1] == setting.name) words = setting.Suggestions();
  }
  std::ranges::sort(words);
  std::erase_if(words, [&](const std::string& word) { return !word.starts_with(begin); });
  return words;
}

// The length of "--option=" at the start of a word, or 0.
size_t OptionBytes(const std::string& word) {
  return word.starts_with("--") ? word.find('=') + 1 : 0;
}

// What the last word of the line may become, without its "--option=". Nothing if the line's
// settings are invalid. A cluster that cannot be asked is no error here, since somebody is typing.
std::optional<std::vector<std::string>> Matches(Context& context, std::string_view kind,
                                                const std::vector<std::string>& line) {
  std::vector<std::string> words = GlobalsOf(line);
  words.emplace_back("count");
  Arguments arguments;
  if (line.empty() || !ParseArguments(words, &arguments).ok()) return {};
  const Process& process = context.process();
  auto settings = ResolveSettings(arguments, process.environment, process.system_settings);
  if (!settings.ok()) return {};
  if (kind == "words" && !ResolveCollection(arguments, process.environment, &*settings).ok()) {
    return {};
  }
  settings->timeout = std::min(settings->timeout, kTimeout);
  Context cluster(process, arguments, *settings, &context.out());
  const std::string begin = line.back().substr(OptionBytes(line.back()));
  if (kind == "collections") {
    const auto of_set = MatchingSettings(line);
    return of_set ? *of_set : MatchingCollections(&cluster, begin);
  }
  return kind == "nodes" ? MatchingNodes(&cluster, begin)
                         : MatchingWords(&cluster, begin, TakesTexts(line));
}

// `completion words -- WORD...`, or nodes or collections, is what zsh and fish call. They quote the
// matches.
int OfferUnquoted(Context& context, std::string_view kind) {
  std::vector<std::string> line;
  const auto& given = context.arguments().positional;
  for (size_t i = 1; i < given.size(); ++i) line.push_back(ParseShellLine(given[i]).words.back());
  const auto matches = Matches(context, kind, line);
  if (!matches) return kExitNo;
  for (const std::string& match : *matches) context.out().Word(match, '\n');
  return kExitDone;
}

// `completion bash-words -- LINE TAIL`, and so on: LINE ends at the cursor, and readline
// replaces only its TAIL, which starts after an open quote or after a character such as ':'. Prints
// the replacements, quoted.
int OfferToBash(Context& context, std::string_view kind) {
  const auto& given = context.arguments().positional;
  if (given.size() != 3 || !given[1].ends_with(given[2])) return kExitNo;
  const ShellLine line = ParseShellLine(given[1]);
  const ShellLine kept = ParseShellLine(given[1].substr(0, given[1].size() - given[2].size()));
  // After $' or $( other quoting rules apply.
  if (kept.expands || kept.words.size() != line.words.size()) return kExitNo;
  const auto matches = Matches(context, kind, {line.words.begin() + 1, line.words.end()});
  if (!matches) return kExitNo;
  const std::string option = line.words.back().substr(0, OptionBytes(line.words.back()));
  for (const std::string& match : *matches) {
    const std::string word = option + match;
    if (!word.starts_with(kept.words.back())) continue;
    context.out().Word(QuoteForReadline(word.substr(kept.words.back().size()), kept.open_quote),
                       '\n');
  }
  return kExitDone;
}

}  // namespace

int RunCompletion(Context& context) {
  const auto& given = context.arguments().positional;
  for (const std::string_view kind : {"words", "nodes", "collections"}) {
    if (given[0] == kind) return OfferUnquoted(context, kind);
    if (given[0] == StrCat("bash-", kind)) return OfferToBash(context, kind);
  }
  const std::string script = CompletionScript(given[0]);
  if (script.empty() || given.size() > 1) {
    return context.FailUsage(
        {StatusCode::kInvalidArgument, StrCat("no completion for '", given[script.empty() ? 0 : 1],
                                              "'; supported shells are bash, zsh and fish")});
  }
  context.out().Data(script);
  return kExitDone;
}

}  // namespace trifecta::cmd

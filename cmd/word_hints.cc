#include "cmd/word_hints.h"

#include <unistd.h>

#include <algorithm>

#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/format/encoding.h"

namespace trifecta::cmd {
namespace {

bool IsAscii(std::string_view text) {
  return std::all_of(text.begin(), text.end(),
                     [](char c) { return static_cast<uint8_t>(c) < 0x80; });
}

// The first word that begins as `prefix` does, but for case, accents and the form of Unicode.
std::string FindFolded(Context* context, const std::string& prefix) {
  if (IsAscii(prefix) || context->out().json() || context->out().quiet()) return "";
  net::SearchRequest request;
  request.prefix = prefix;
  request.fold = true;
  request.limit = 1;
  const auto page = context->client().Search(request);
  return page.ok() && !page->words.empty() ? page->words[0] : "";
}

constexpr const char* kOtherForm = "uses a different Unicode normalization form (NFC or NFD)";
constexpr const char* kOtherLetters = "differs in case or accents";

}  // namespace

void NoteOnPattern(Context* context, std::string_view command, std::string_view prefix) {
  Output* const out = &context->out();
  const std::string& collection = context->settings().collection;
  const size_t end = prefix.find_last_not_of("*%") + 1;
  if (end == prefix.size() || out->json()) return;
  std::string_view beginning = prefix.substr(0, end);
  if (prefix.substr(end) == "*" && beginning.ends_with('.')) beginning.remove_suffix(1);
  out->Note(StrCat("note: '", prefix[end], "' is not a wildcard; to match a prefix, run: trifecta ",
                   collection.empty() ? "" : StrCat("-C ", collection, " "), command, " '",
                   Escaped(beginning), "'"));
}

void NoteOnUnknownId(Context* context, std::string_view id) {
  context->out().Note(
      StrCat("no item has the id ", Quoted(id), "; 'trifecta search --ids' shows ids"));
}

void NoteOnIds(Context* context, std::string_view command) {
  if (context->out().json() || context->out().quiet()) return;
  if (const Result<bool> items = context->HoldsItems(); !items.ok() || !*items) return;
  context->out().Note(StrCat("note: '", command,
                             "' takes the ids of items, not their texts; "
                             "'trifecta search --ids' shows the ids of the matches"));
}

bool IsNewCollection(Context* context) {
  const std::string& name = context->settings().collection;
  if (name.empty() || context->out().json() || context->out().quiet() ||
      isatty(context->process().out_fd) == 0)
    return false;
  const auto found = context->client().FindCollection(name);
  return found.ok() && !*found;
}

bool HasPrivateRecords(Context* context) {
  if (context->out().json() || context->out().quiet()) return false;
  const auto found = context->client().FindCollection(context->settings().collection);
  return found.ok() && *found && (*found)->has_private_records();
}

void NoteOnUnsearchedDetails(Context* context) {
  if (context->out().json() || context->out().quiet()) return;
  const std::string& name = context->settings().collection;
  const auto found = context->client().FindCollection(name);
  if (!found.ok() || !*found || (*found)->settings.contains("ranking")) return;
  context->out().Note(StrCat("note: this collection ranks by weight, which searches no details; ",
                             "to search them, run 'trifecta collection set ", name,
                             " ranking relevance'"));
}

void NoteOnOtherCollections(Context* context) {
  Output& out = context->out();
  if (!context->settings().collection.empty() || out.json() || out.quiet()) return;
  net::SearchRequest any;
  any.limit = 1;
  const auto words = context->client().Search(any);
  if (!words.ok() || !words->words.empty()) return;
  const auto named = context->client().ListCollections("", "", 1);
  if (!named.ok() || named->collections.empty()) return;
  out.Note(
      StrCat("note: the default collection is empty; to search another one, add -C NAME, as in -C ",
             named->collections[0].name));
}

void NoteOnBlockInAdvance(Context* context, const std::string& word) {
  Output& out = context->out();
  const std::string& collection = context->settings().collection;
  if (collection.empty() || out.json() || out.quiet()) return;
  const auto found = context->client().Get(word);
  if (found.ok() && !found->found && !found->blocked) {
    out.Note(StrCat("note: no word or id is ", Quoted(word), " yet; items are blocked by id"));
  } else if (!found.ok() && context->client().problem().code == "collection_not_found") {
    out.Note(StrCat("note: collection '", collection, "' does not exist, and is created"));
  }
}

void NoteOnOtherForm(Context* context, const std::string& word) {
  const std::string other = FindFolded(context, word);
  const size_t given = CountLetterParts(word), found = CountLetterParts(other);
  // With as many letters it is no longer than the word.
  if (other.empty() || CountCharacters(word) - given != CountCharacters(other) - found) return;
  context->out().Note(StrCat("note: ", Quoted(other), " exists but ",
                             given != found ? kOtherForm : kOtherLetters,
                             "; 'trifecta search --fold' finds both"));
}

void NoteOnOtherBeginning(Context* context, const std::string& prefix) {
  const std::string other = FindFolded(context, prefix);
  if (other.empty()) return;
  const bool parts = (CountLetterParts(prefix) > 0) != (CountLetterParts(other) > 0);
  context->out().Note(StrCat("note: ", Quoted(other), " exists but ",
                             parts ? kOtherForm : kOtherLetters, "; --fold finds it"));
}

}  // namespace trifecta::cmd

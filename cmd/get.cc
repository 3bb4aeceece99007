#include <algorithm>

#include "cmd/cli/command.h"
#include "cmd/word_hints.h"
#include "cmd/words.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/record/entry_json.h"

namespace trifecta::cmd {
namespace {

// The text, or on a terminal every part.
void PrintItem(Output* out, const net::WordLookup& entry, bool weights) {
  const Item& item = entry.item;
  if (weights || !out->out_is_terminal()) {
    out->Word(item.text, '\n', weights ? entry.weight : kNoWeight);
    return;
  }
  out->Data(StrCat(Escaped(item.text), "\n  id      ", Escaped(item.id), "\n  weight  ",
                   entry.weight, "\n"));
  for (const ItemMember& member : kItemMembers) {
    if (member == kDetailsMember && !item.field(kDetailNamesField).empty()) {
      for (const DetailView& one : DetailsOf(item))
        out->Data(StrCat("  detail  ", Escaped(one.name), '=', Escaped(one.text), '\n'));
      continue;
    }
    std::string label = StrCat("  ", member.noun(), " ");
    if (label.size() < 10) label.resize(10, ' ');
    for (const std::string& string : item.Get(member)) {
      member.type == ItemMember::kJson ? out->Json(label + string + "\n")
                                       : out->Data(label + Escaped(string) + "\n");
    }
  }
}

std::string LookupJson(const std::string& word, const net::WordLookup& entry, bool is_item,
                       bool is_longest) {
  if (is_item && entry.found) {
    std::string json = ItemJson({entry.item, entry.weight, {}, {}});
    return json.insert(json.size() - 1, R"(,"found":true)");
  }
  JsonWriter json;
  json.BeginObject().Key(is_item ? "id" : "word").String(word).Key("found").Bool(entry.found);
  if (entry.found) json.Key("weight").Number(entry.weight);
  if (!entry.value.empty()) json.Key("value").Raw(entry.value);
  if (!entry.expires.empty()) json.Key("expires").String(entry.expires);
  if (is_longest && entry.found) json.Key("rest").String(entry.rest);
  if (entry.blocked) json.Key("blocked").Bool(true);
  return json.EndObject().Take();
}

}  // namespace

int RunGet(Context& context) {
  Output& out = context.out();
  const bool weights = context.arguments().Has("weights");
  const bool only_value = context.arguments().Has("value");
  if (weights && only_value) {
    return context.FailUsage(InvalidArgument("--value and --weights cannot be used together"));
  }
  const bool records = context.arguments().Has("records");
  if (records && (weights || only_value)) {
    return context.FailUsage(InvalidArgument("--records cannot be used with --value or --weights"));
  }
  const bool longest = context.arguments().Has("longest");
  if (!longest && context.arguments().Has("delimiter"))
    return context.FailUsage(InvalidArgument("--delimiter needs --longest"));
  const Result<bool> reads_input = ReadsWordsFromInput(context.arguments());
  if (!reads_input.ok()) return context.FailUsage(reads_input.status());
  context.client().mutable_scope().records = records;
  bool any = false, refused = false, items = false, has_failed = false;
  JsonWriter json;
  json.BeginArray();
  const auto get = [&](const std::string& given) {
    if (Status valid = ValidateWord(given); !valid.ok()) {
      context.FailWord(given, valid);
      refused = true;
      return true;
    }
    const auto entry =
        longest ? context.client().GetLongest(given, context.arguments().Value("delimiter"))
                : context.client().Get(given);
    has_failed = !entry.ok();
    if (has_failed) return false;
    const std::string word = given.substr(0, given.size() - entry->rest.size());
    const bool found = entry->found;
    any |= found;
    items = context.client().scope().items;
    if (out.json()) {
      json.Raw(LookupJson(word, *entry, items, longest));
    } else if (found && only_value) {
      PrintValue(&out, word, entry->value);
    } else if (found && items && records) {
      out.Json(ItemJson({entry->item, entry->weight}) + "\n");
    } else if (found && items) {
      PrintItem(&out, *entry, weights);
    } else if (found) {
      out.Word(word, '\n', weights ? entry->weight : kNoWeight);
      if (!entry->expires.empty() && out.out_is_terminal())
        out.Data(StrCat("  expiry  ", Escaped(entry->expires), "\n"));
    } else if (entry->blocked) {
      out.Note(StrCat(Quoted(word), " is blocked"));
    } else if (longest) {
      out.Note(StrCat("no stored word ",
                      context.arguments().Has("delimiter") ? "that ends at a delimiter " : "",
                      "begins ", Quoted(word)));
    } else if (items) {
      NoteOnUnknownId(&context, word);
    } else {
      out.Note(StrCat(Quoted(word), " was not found"));
      NoteOnOtherForm(&context, word);
    }
    out.Flush();
    return out.status().ok();
  };
  const Status read = *reads_input ? VisitInputLines(context, get) : Status::Ok();
  if (!*reads_input) std::ranges::find_if_not(context.arguments().positional, get);
  if (has_failed) return context.FailCall();
  if (!read.ok()) return FailToReadInput(context, read);
  if (out.json()) {
    out.Data(StrCat(items ? R"({"items":)" : R"({"words":)", json.EndArray().Take(), "}\n"));
  }
  if (refused) return any ? kExitPartial : kExitRefused;
  return any ? kExitDone : kExitNo;
}

}  // namespace trifecta::cmd

#include "cmd/load/load_summary.h"

#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

bool SkipsMissing(const LoadOptions& options) {
  return options.op == net::BulkOp::kIncrementExisting || options.op == net::BulkOp::kUpdate;
}

std::string SyncOutcome(const LoadTotals& totals, const LoadOptions& options) {
  std::string text = "nothing was sent";
  if (const auto& synced = totals.synced) {
    text = StrCat(options.dry_run ? text + "; a real run would report " : "",
                  Thousands(synced->added), " added, ");
    if (options.replace) {
      StrAppend(&text, Thousands(synced->deleted), " deleted, ", Thousands(synced->kept()),
                " kept");
    } else {
      StrAppend(&text, Thousands(synced->changed), " changed, ", Thousands(synced->unchanged),
                " unchanged, ", Thousands(synced->deleted), " deleted");
      if (synced->repeated > 0) StrAppend(&text, ", ", Thousands(synced->repeated), " repeated");
    }
    if (totals.blocks > 0 && !options.dry_run)
      StrAppend(&text, ", ", Thousands(totals.blocks), " blocked");
  }
  return text;
}

std::string Skipped(const LoadTotals& totals) {
  std::string text;
  if (totals.blocked > 0) text += StrCat(", ", Thousands(totals.blocked), " skipped as blocked");
  if (totals.rejected > 0) text += StrCat(", ", Thousands(totals.rejected), " rejected");
  if (totals.empty > 0) text += StrCat(", ", CountedNoun(totals.empty, "empty line"));
  return text;
}

std::string Outcome(const LoadTotals& totals, const LoadOptions& options) {
  if (options.compares()) return SyncOutcome(totals, options) + Skipped(totals);
  const bool adding = options.op != net::BulkOp::kDelete;
  const std::string_view least = totals.repeated ? "at least " : "";
  const std::string_view most = totals.repeated ? "at most " : "";
  if (options.atomic && !totals.published) {
    return StrCat("not published",
                  totals.rejected > 0 ? StrCat(", ", Thousands(totals.rejected), " rejected") : "");
  }
  // Blocked words are listed on their own.
  uint64_t unchanged = totals.unchanged, missing = totals.missing;
  uint64_t& with_blocked = SkipsMissing(options) ? missing : unchanged;
  with_blocked -= std::min(with_blocked, totals.blocked);
  const char* const changed = options.atomic ? " published" : adding ? " added" : " deleted";
  const char* const same = options.atomic ? " repeated"
                           : adding       ? " already present"
                                          : " not found";
  std::string text =
      options.dry_run ? "nothing was sent" : StrCat(least, Thousands(totals.changed), changed);
  if (options.op == net::BulkOp::kUpdate && !options.dry_run) {
    text = StrCat(Thousands(unchanged), " updated");
  } else if (unchanged > 0) {
    text += StrCat(", ", most, Thousands(unchanged), same);
  }
  if (missing > 0) text += StrCat(", ", Thousands(missing), " not found");
  if (totals.blocks > totals.skipped_blocks && !options.dry_run)
    text += StrCat(", ", Thousands(totals.blocks - totals.skipped_blocks), " blocked");
  return text + Skipped(totals);
}

}  // namespace

std::string ContentsText(uint64_t words, uint64_t items, uint64_t blocks, uint64_t collections) {
  std::vector<std::string> parts;
  if (words > items) parts.push_back(CountedNoun(words - items, "word"));
  if (items > 0) parts.push_back(CountedNoun(items, "item"));
  if (blocks > 0) parts.push_back(CountedNoun(blocks, "block"));
  if (parts.empty()) parts.emplace_back("0 words");
  if (collections > 0) parts.push_back(CountedNoun(collections, "collection"));
  const std::string last = parts.back();
  parts.pop_back();
  return parts.empty() ? last : StrCat(StrJoin(parts, ", "), " and ", last);
}

std::string SummaryText(const LoadTotals& totals, const LoadOptions& options, bool complete) {
  if (options.terse) return Outcome(totals, options);
  const char* verb = "loaded ";
  if (options.op == net::BulkOp::kDelete) verb = "unloaded ";
  if (options.op >= net::BulkOp::kIncrement) verb = "counted ";
  if (options.is_backup) verb = "restored ";
  if (options.syncs) verb = complete ? "synced " : "read ";
  if (options.dry_run || (options.compares() && !totals.synced)) verb = "checked ";
  const double rate = totals.seconds > 0 ? static_cast<double>(totals.words) / totals.seconds : 0;
  const bool only_items = totals.of_items || (totals.items > 0 && totals.items == totals.words);
  const std::string contents =
      totals.of_items && totals.words + totals.blocks == 0
          ? "0 items"
          : ContentsText(totals.words, totals.items, totals.blocks, totals.collections);
  return StrCat(verb, contents, " in ", Seconds(totals.seconds), " (", Rounded(rate),
                only_items ? " items/s): " : " words/s): ", Outcome(totals, options));
}

std::string ReplacedText(uint64_t former) {
  return "replaced " + CountedNoun(former, "entry", "entries");
}

std::string SummaryJson(const LoadTotals& totals, const LoadOptions& options,
                        const LoadPosition& position, const Rejects& rejects, bool complete,
                        const std::vector<ShownWord>& first_words) {
  const bool adding = options.op != net::BulkOp::kDelete;
  const double rate = totals.seconds > 0 ? static_cast<double>(totals.words) / totals.seconds : 0;
  JsonWriter json;
  json.BeginObject().Key("lines").Number(totals.lines).Key("words").Number(totals.words);
  const Synced synced = totals.synced.value_or(Synced());
  if (options.syncs) {
    json.Key("added").Number(synced.added).Key("changed").Number(synced.changed);
    json.Key("unchanged").Number(synced.unchanged).Key("deleted").Number(synced.deleted);
    json.Key("repeated").Number(synced.repeated);
  } else if (options.compares()) {
    json.Key("added").Number(synced.added).Key("deleted").Number(synced.deleted);
    json.Key("kept").Number(synced.kept());
  } else {
    json.Key(adding ? "added" : "deleted").Number(totals.changed);
    json.Key(adding ? "existing" : "missing").Number(totals.unchanged);
  }
  if (SkipsMissing(options)) json.Key("missing").Number(totals.missing);
  if (totals.blocked > 0) json.Key("blocked").Number(totals.blocked);
  if (totals.blocks > 0) json.Key("blocks").Number(totals.blocks);
  if (totals.collections > 0) json.Key("collections").Number(totals.collections);
  if (options.atomic) json.Key("published").Bool(totals.published);
  json.Key("exact").Bool(!totals.repeated);
  json.Key("rejected").Number(totals.rejected).Key("empty").Number(totals.empty);
  json.Key("seconds").Number(totals.seconds, 3).Key("words_per_second").Number(rate, 0);
  if (totals.former) json.Key("replaced").Number(*totals.former);
  json.Key("dry_run").Bool(options.dry_run).Key("complete").Bool(complete);
  if (!complete && !options.deletes_unlisted() && !options.is_backup) {
    json.Key("file").String(Escaped(options.files[position.input]));
    json.Key("start_line").Number(position.line);
  }
  if (options.dry_run && !options.syncs) {
    json.Key("first_words").BeginArray();
    for (const ShownWord& shown : first_words) json.String(shown.word);
    json.EndArray().Key("first_weights").BeginArray();
    for (const ShownWord& shown : first_words) {
      if (shown.weight == kNoWeight) {
        json.Null();
      } else {
        json.Number(shown.weight);
      }
    }
    json.EndArray();
  }
  if (!totals.notes.empty()) json.Key("notes").Strings(totals.notes);
  json.Key("errors").BeginArray();
  for (const Rejects::Listed& line : rejects.listed()) {
    json.BeginObject().Key("file").String(Escaped(line.input)).Key("line").Number(line.line);
    json.Key("code").String(line.code).Key("detail").String(Escaped(line.detail)).EndObject();
  }
  return json.EndArray().EndObject().Take() + "\n";
}

}  // namespace trifecta::cmd

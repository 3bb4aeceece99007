#include "cmd/load/load_summary.h"

#include "net/json.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

std::string Plural(uint64_t count, std::string_view one, std::string_view many) {
  return StrCat(Thousands(count), " ", count == 1 ? one : many);
}

std::string Outcome(const LoadTotals& totals, const LoadOptions& options) {
  const bool adding = options.op != net::BulkOp::kDelete;
  const std::string_view least = totals.repeated ? "at least " : "";
  const std::string_view most = totals.repeated ? "at most " : "";
  std::string text = options.dry_run
                         ? "nothing was sent"
                         : StrCat(least, Thousands(totals.changed), adding ? " added" : " deleted");
  if (const auto& replaced = totals.replaced) {
    const std::string rest =
        StrCat(Thousands(replaced->deleted), " deleted, ", most, Thousands(totals.kept()), " kept");
    text += options.dry_run ? StrCat("; a real run would report ", Thousands(replaced->listed),
                                     " added, ", rest)
                            : StrCat(", ", rest);
  } else if (totals.unchanged > 0) {
    text +=
        StrCat(", ", most, Thousands(totals.unchanged), adding ? " already present" : " not found");
  }
  if (totals.missing > 0) text += StrCat(", ", Thousands(totals.missing), " not found");
  if (totals.rejected > 0) text += StrCat(", ", Thousands(totals.rejected), " rejected");
  if (totals.empty > 0) text += StrCat(", ", Plural(totals.empty, "empty line", "empty lines"));
  return text;
}

}  // namespace

std::string SummaryText(const LoadTotals& totals, const LoadOptions& options) {
  if (options.terse) return Outcome(totals, options);
  const char* verb = "loaded ";
  if (options.op == net::BulkOp::kDelete) verb = "unloaded ";
  if (options.op >= net::BulkOp::kIncrement) verb = "counted ";
  if (options.format == LoadFormat::kBackup) verb = "restored ";
  if (options.dry_run) verb = "checked ";
  const double rate = totals.seconds > 0 ? static_cast<double>(totals.words) / totals.seconds : 0;
  return StrCat(verb, Plural(totals.words, "word", "words"), " in ", Seconds(totals.seconds), " (",
                Rounded(rate), " words/s): ", Outcome(totals, options));
}

std::string SummaryJson(const LoadTotals& totals, const LoadOptions& options,
                        const LoadPosition& position, const Rejects& rejects, bool complete,
                        const std::vector<ShownWord>& first_words) {
  const bool adding = options.op != net::BulkOp::kDelete;
  const double rate = totals.seconds > 0 ? static_cast<double>(totals.words) / totals.seconds : 0;
  net::JsonWriter json;
  json.BeginObject().Key("lines").Number(totals.lines).Key("words").Number(totals.words);
  if (const auto& replaced = totals.replaced) {
    json.Key("added").Number(options.dry_run ? replaced->listed : totals.changed);
    json.Key("deleted").Number(replaced->deleted).Key("kept").Number(totals.kept());
  } else {
    json.Key(adding ? "added" : "deleted").Number(totals.changed);
    json.Key(adding ? "existing" : "missing").Number(totals.unchanged);
  }
  if (options.op == net::BulkOp::kIncrementExisting) json.Key("missing").Number(totals.missing);
  json.Key("exact").Bool(!totals.repeated);
  json.Key("rejected").Number(totals.rejected).Key("empty").Number(totals.empty);
  json.Key("seconds").Number(totals.seconds, 3).Key("words_per_second").Number(rate, 0);
  json.Key("dry_run").Bool(options.dry_run).Key("complete").Bool(complete);
  if (!complete && !options.replace && options.format != LoadFormat::kBackup) {
    json.Key("file").String(Escaped(options.files[position.input]));
    json.Key("start_line").Number(position.line);
  }
  if (options.dry_run) {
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
  json.Key("errors").BeginArray();
  for (const Rejects::Listed& line : rejects.listed()) {
    json.BeginObject().Key("file").String(Escaped(line.input)).Key("line").Number(line.line);
    json.Key("code").String(line.code).Key("detail").String(Escaped(line.detail)).EndObject();
  }
  return json.EndArray().EndObject().Take() + "\n";
}

}  // namespace trifecta::cmd

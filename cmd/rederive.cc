#include "cmd/rederive.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <utility>

#include "cmd/load/progress.h"
#include "cmd/load/settings_change.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/fields_setting.h"
#include "storage/record/finding.h"
#include "storage/record/number_style.h"
#include "storage/record/veil.h"

namespace trifecta::cmd {
namespace {

constexpr size_t kShownFailures = 10;

void WarnOfFailures(const JsonValue& errors, Output* out) {
  for (size_t i = 0; i < std::min(errors.array().size(), kShownFailures); ++i) {
    const JsonValue& error = errors.array()[i];
    const std::string item = error["id"].is_null() ? ""
                                                   : StrCat("item '", error["id"].string(), "', ",
                                                            error["member"].string(), ": ");
    out->Warn(Escaped(StrCat(item, error["detail"].string())));
  }
}

// The last report, once it is done.
Result<std::string> PollDerivation(Context& context, const std::string& name) {
  constexpr std::chrono::milliseconds kPauseMin{50}, kPauseMax{1000};
  net::Client& client = context.client();
  const auto start = std::chrono::steady_clock::now();
  std::atomic<uint64_t> stale = 0, stale_max = 0;
  const Progress progress(
      &context.out(), ParseProgress(context.arguments().Value("progress")), [&] {
        const std::chrono::duration<double> time = std::chrono::steady_clock::now() - start;
        const uint64_t left = stale, all = std::max(left, stale_max.load());
        return ProgressState{.name = "deriving " + name,
                             .words = all - left,
                             .seconds = time.count(),
                             .words_in_all = all,
                             .noun = "items"};
      });
  for (auto pause = kPauseMin;; pause = std::min(2 * pause, kPauseMax)) {
    Result<std::string> report = client.Derivation(name);
    if (!report.ok() || JsonMember(*report, "done") == "true") return report;
    const uint64_t left = ParseDecimal<uint64_t>(JsonMember(*report, "stale")).value_or(0);
    stale_max = std::max(left, stale_max.load());
    if (stale.exchange(left) == left) {
      const auto found = client.FindCollection(name);
      if (!found.ok()) return found.status();
      if (*found && !Derives(**found, &client))
        return Status(StatusCode::kConflict,
                      "another change has stopped the derivation; check the roles, and repeat the "
                      "command");
    }
    if (!context.Pause(pause)) return Status(StatusCode::kCancelled, "interrupted");
  }
}

}  // namespace

void PrintNotesOf(std::string_view preview, Output* out) {
  const Result<JsonValue> notes = ParseJson(JsonMember(preview, "notes"));
  for (size_t i = 0; notes.ok() && i < notes->array().size(); ++i)
    out->Note("note: " + Escaped(notes->array()[i].string()));
}

void WarnOfUnreadColumns(std::string_view preview, Output* out) {
  const Result<JsonValue> findings = ParseJson(JsonMember(preview, "findings"));
  for (size_t i = 0; findings.ok() && !out->json() && i < findings->array().size(); ++i) {
    const JsonValue& one = findings->array()[i];
    if (one["kind"].string() == Finding::kTopicNames[Finding::kNoNumbers])
      out->Warn("warning: " + Escaped(one["detail"].string()));
  }
}

std::string WithStylesOf(std::string_view preview, std::string_view fields) {
  const std::string_view styles = JsonMember(JsonMember(preview, "fields"), kStylesName);
  return styles.empty() ? std::string(fields) : WithMember(fields, kStylesName, styles);
}

std::optional<int> RefuseDoubt(std::string_view preview, Output* out) {
  const Result<JsonValue> doubt = ParseJson(JsonMember(preview, "doubt"));
  if (!doubt.ok() || doubt->is_null()) return std::nullopt;
  return out->Fail({kExitRefused, "invalid_collection", Escaped(doubt->string()), ""});
}

int ReportDryRun(std::string_view preview, Output* out) {
  const uint64_t failed = ParseDecimal<uint64_t>(JsonMember(preview, "rejected")).value_or(0);
  if (const Result<JsonValue> errors = ParseJson(JsonMember(preview, "errors"));
      errors.ok() && !out->json()) {
    WarnOfFailures(*errors, out);
    out->Note(StrCat("nothing was changed; of the first stored items, ", Thousands(failed),
                     " would fail"));
  }
  return failed > 0 ? kExitPartial : kExitDone;
}

int PreviewFields(Context& context, const std::string& name, const std::string& fields) {
  Output& out = context.out();
  const Result<std::string> preview = context.client().Preview(name, fields);
  if (!preview.ok()) return context.FailCall();
  if (const std::optional<int> refused = RefuseDoubt(*preview, &out)) return *refused;
  if (out.json()) {
    out.Data(*preview + "\n");
  } else {
    for (const std::string_view item : JsonParts(JsonMember(*preview, "items")))
      out.Json(StrCat(item, '\n'));
    out.Flush();
    PrintNotesOf(*preview, &out);
  }
  return ReportDryRun(*preview, &out);
}

std::string NoteOnFields(Context& context, const std::string& name, const std::string& fields) {
  Output& out = context.out();
  const bool tells = !out.json() && !out.quiet();
  if (!tells && JsonMember(fields, kNumbersMember.name).empty()) return "";
  const auto found = context.client().FindCollection(name);
  if (!found.ok() || !*found) return "";
  if (net::kRecordsSetting.In((*found)->settings) != "true" &&
      LiftedPaths((*found)->fields(), "").empty())
    return "";
  Result<std::string> preview = context.client().Preview(name, fields);
  if (!preview.ok()) return "";
  if (tells) PrintNotesOf(*preview, &out);
  return std::move(*preview);
}

int AwaitDerivation(Context& context, const std::string& name, bool withholds, JsonWriter summary) {
  Output& out = context.out();
  context.client().LearnNodes();
  const Result<std::string> text = PollDerivation(context, name);
  const Result<JsonValue> report = text.ok() ? ParseJson(*text) : text.status();
  if (report.status().code() == StatusCode::kConflict)
    return out.Fail({kExitPartial, "conflict", report.status().message(), ""});
  if (!report.ok()) {
    Error error = context.interrupted() ? Error{kExitInterrupted, "interrupted", "interrupted", ""}
                                        : context.Explain(context.client().problem());
    error.hint = "The fields are set, and the nodes go on. To wait again, repeat the command.";
    return out.Fail(error);
  }
  const uint64_t failed = (*report)["failed"].number(), bare = (*report)["no_record"].number();
  if (out.json()) {
    out.Data(summary.Key("derivation").Raw(*text).EndObject().Take() + "\n");
    return failed > 0 ? kExitPartial : kExitDone;
  }
  WarnOfFailures((*report)["errors"], &out);
  if (bare > 0) {
    out.Note(StrCat("note: ", CountedNoun(bare, "item"), " without a record stayed unchanged; ",
                    withholds
                        ? "they may hold hidden paths, so search keys get them in part or not "
                          "at all, until you load the file again with --replace"
                        : "to supply records, load the file again with --sync --keep-weights"));
  }
  if (const uint64_t cut = (*report)["cut"].number(); cut > 0) {
    out.Note(StrCat("note: ", CountedNoun(cut, "item"),
                    " had no room for all searched words; search "
                    "fewer columns, or divide long texts among several records"));
  }
  if (failed == 0) {
    out.Note("all items with a record follow the fields");
    return kExitDone;
  }
  return out.Fail(
      {kExitPartial, "failed",
       StrCat(CountedNoun(failed, "item"), " could not follow the fields in every part"),
       "Those parts are as they were. Correct the records or the fields."});
}

}  // namespace trifecta::cmd

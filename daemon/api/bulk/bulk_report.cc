#include "daemon/api/bulk/bulk_report.h"

#include <set>
#include <string>

#include "net/api/rejection_code.h"
#include "storage/base/text.h"
#include "storage/import/finding_log.h"

namespace trifecta::daemon {
namespace {

std::string RemedyFor(const Finding& refusal, const ImportOptions& options, bool is_table) {
  if (refusal.role == "encoding") return "; if so, add encoding=" + refusal.value;
  if (refusal.role == "increment") return "; add op=increment to add them up, or on_repeat=last";
  if (refusal.role == "on-repeat" || refusal.topic == Finding::kNoUniqueId)
    return "; add on_repeat=last to keep the last";
  if (refusal.topic == Finding::kFilter) return "; convert it first with: " + refusal.value;
  if (refusal.topic == Finding::kOption)
    return refusal.role == "style" ? "" : "; use 'trifecta load'";
  if (!is_table) return "";
  if (!options.followed) return "; name them word and weight, or use 'trifecta load'";
  return StrCat("; name them as the setting fields does, or ",
                options.followed->has_records()
                    ? "merge partial records with op=update&records=true or "
                    : "change parts of items with ",
                "'trifecta load --update'");
}

}  // namespace

void WriteRejectedLines(uint64_t count, std::span<const RejectedLine> first, JsonWriter* json) {
  json->Key("rejected").Number(count).Key("errors").BeginArray();
  for (const RejectedLine& error : first) {
    json->BeginObject().Key("line").Number(error.line);
    json->Key("code").String(net::CodeOfRejection(error.reason));
    json->Key("detail").String(error.reason.message()).EndObject();
  }
  json->EndArray();
}

void WriteFindings(std::span<const Finding> findings, JsonWriter* json) {
  std::set<std::string> notes;
  for (const Finding& one : findings) {
    if (one.kind == Finding::kAmbiguity) continue;
    notes.insert(one.topic == Finding::kInvalidPart ? StrCat("line ", one.line, ": ", one.sentence)
                                                    : one.sentence);
  }
  json->Key("notes").BeginArray();
  for (const std::string& note : notes) json->String(note);
  json->EndArray().Key("findings").BeginArray();
  for (const Finding& one : findings) WriteFinding(one, json);
  json->EndArray();
}

Status RefusalOf(const Importer& importer) {
  const ImportPlan& plan = importer.plan();
  if (!plan.is_refused()) return Status::Ok();
  const TablePlan* const table = plan.table();
  return InvalidArgument(StrCat(plan.name.empty()  ? "the file is "
                                : table != nullptr ? "the table cannot be read: "
                                                   : "",
                                plan.refusal.sentence,
                                table != nullptr ? "; the columns are " + table->ListColumns() : "",
                                RemedyFor(plan.refusal, importer.options(), table != nullptr)));
}

Finding NoteOnSheets(const FileText& text) {
  if (!text.has_other_sheets()) return {};
  return {StrCat("sheet '", text.sheet()->name, "' is read; the parameter sheet chooses from ",
                 text.sheet()->choices),
          Finding::kRemark, Finding::kOtherSheets};
}

}  // namespace trifecta::daemon

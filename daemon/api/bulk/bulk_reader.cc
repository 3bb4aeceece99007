#include "daemon/api/bulk/bulk_reader.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "net/api/rejection_code.h"
#include "net/limits.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"
#include "storage/import/table_choice.h"
#include "storage/record/entry_json.h"
#include "storage/record/item_patch.h"

namespace trifecta::daemon {
namespace {

static_assert(kLineBytesMax == net::kBulkLineBytesMax);

std::optional<Layout::Form> FormOf(BodyType type) {
  if (type == BodyType::kTable) return Layout::kTable;
  if (type == BodyType::kArray) return Layout::kJsonArray;
  return type == BodyType::kNdjson ? std::optional(Layout::kLines) : std::nullopt;
}

}  // namespace

void WriteNotes(const FindingsBySentence& notes, JsonWriter* json) {
  json->Key("notes").BeginArray();
  for (const auto& [sentence, finding] : notes) json->String(sentence);
  json->EndArray();
}

void WriteRejectedLines(uint64_t count, std::span<const RejectedLine> first, JsonWriter* json) {
  json->Key("rejected").Number(count).Key("errors").BeginArray();
  for (const RejectedLine& error : first) {
    json->BeginObject().Key("line").Number(error.line);
    json->Key("code").String(net::CodeOfRejection(error.reason));
    json->Key("detail").String(error.reason.message()).EndObject();
  }
  json->EndArray();
}

Result<bool> BulkReader::Begin(ByteSource body, BodyType type) {
  type_ = type;
  return Start(std::move(body), {{type == BodyType::kArray ? Layout::kJsonArray : Layout::kLines}});
}

Result<bool> BulkReader::Begin(FileText* text, BodyType type, TableUse use, bool is_upload,
                               const std::function<ByteSource()>& take) {
  type_ = BodyType::kTable;
  if (!HasJsonObjects(type) && text->is_whole() && FilledLines(text->sample(), 1).empty())
    return true;
  std::optional<ImportPlan> plan;
  if (has_records_) {
    auto options = ImportOptions::Following(*fields_, use, has_patches_, leniency_);
    options.history.is_stored = is_stored;
    options.form = FormOf(type);
    Result<ChosenImport> chosen = ChooseImport(text, options);
    if (!chosen.ok()) return chosen.status();
    has_records_ = chosen->is_stored_table || adds_ || is_upload;
    if (has_records_) plan = Accept(std::move(*chosen));
  }
  if (!has_records_) plan = PlanWords(*text, use);
  if (!plan) return true;
  if (!plan->table)
    type_ = plan->layout.form == Layout::kJsonArray ? BodyType::kArray : BodyType::kNdjson;
  for (const size_t index : plan->table ? plan->table->Unused() : std::vector<size_t>()) {
    if (plan->table->fields.has_records()) break;
    const std::string& name = plan->table->shape.columns[index].name;
    ignored_columns_.push_back(IsValidUtf8(name) ? name : "");
  }
  return Start(take(), std::move(*plan));
}

// Counts the pieces within which no record has ended.
ByteSource BulkReader::Reserving(ByteSource text) {
  constexpr size_t kBytesPerByte = 16;  // the record, its copies, and the parser's
  return [this, text = std::move(text), line = UINT64_MAX,
          last = size_t{0}]() mutable -> Result<std::string_view> {
    unfinished_bytes_ =
        std::exchange(line, line_) == line_ ? std::min(unfinished_bytes_ + last, bytes_max_) : 0;
    if (unfinished_bytes_ > reserved_bytes_) {
      TRIFECTA_RETURN_IF_ERROR(reserve(kBytesPerByte * (unfinished_bytes_ - reserved_bytes_)));
      reserved_bytes_ = unfinished_bytes_;
    }
    const Result<std::string_view> piece = text();
    last = piece.ok() ? piece->size() : 0;
    return piece;
  };
}

Result<bool> BulkReader::Start(ByteSource text, ImportPlan plan) {
  const Layout::Form form = plan.layout.form;
  if (reserve && form != Layout::kTable) {
    bytes_max_ = kJsonRecordBytesMax;
    text = Reserving(std::move(text));
  }
  // One more for the CR of a line that is just as long as allowed.
  plan.bytes_max = bytes_max_ + (form == Layout::kLines ? 1 : 0);
  reader_.emplace(std::move(text), std::move(plan));
  if (has_records_) reader_->on_finding = note_;
  if (form != Layout::kJsonArray || reader_->OpenArray()) return true;
  TRIFECTA_RETURN_IF_ERROR(reader_->status());
  return false;
}

std::optional<ImportPlan> BulkReader::PlanWords(const FileText& text, TableUse use) {
  const std::string_view lines = WholeLinesOf(text.sample(), text.is_whole());
  std::optional<TableShape> shape = DetectKnownTable({lines, nullptr}, {}, {}, use);
  ChosenImport chosen{{.layout = {Layout::kTable}, .use = use, .of_items = false}};
  if (shape && shape->has_header)
    chosen.plan.table = PlanTable(std::move(*shape), lines, {}, use, false);
  return Accept(std::move(chosen));
}

std::optional<ImportPlan> BulkReader::Accept(ChosenImport chosen) {
  std::ranges::for_each(chosen.choice.notes, note_);
  if (chosen.plan.layout.form != Layout::kTable) return std::move(chosen.plan);
  const std::optional<TablePlan>& table = chosen.plan.table;
  if (!table) {
    problem_ = InvalidArgument(
        "no header was found; send UTF-8 text with its line breaks (curl --data-binary) and a "
        "line such as word,weight");
    return std::nullopt;
  }
  if (chosen.choice.doubt.empty() && table->problem.empty()) return std::move(chosen.plan);
  const std::string_view remedy =
      !has_records_ ? "name them word and weight, or use 'trifecta load'"
      : fields_->has_records()
          ? "name them as the setting fields does, or merge partial records with "
            "op=update&records=true or 'trifecta load --update'"
          : "name them as the setting fields does, or change parts of items with 'trifecta load "
            "--update'";
  problem_ = InvalidArgument(
      StrCat(has_records_ ? "the table cannot be read: " + chosen.choice.doubt.sentence
                          : table->problem.sentence,
             "; the columns are ", table->ListColumns(), "; ", remedy));
  return std::nullopt;
}

void BulkReader::SetFields(std::shared_ptr<const RecordRules> fields) {
  if (reader_ && has_records_ && fields != fields_) reader_->Follow(*fields);
  fields_ = std::move(fields);
}

Result<ItemObject> BulkReader::ParseItem(std::string_view text) {
  Result<ItemObject> line = ParseItemObject(text, {}, true);
  if (!line.ok() || !line->item.text.empty() || line->item.field(kRecordField).empty()) return line;
  if (fields_ == nullptr) {
    return Status(StatusCode::kInvalidItem,
                  R"(a "record" without "text" needs a collection with the setting fields)");
  }
  TRIFECTA_RETURN_IF_ERROR(DeriveLine(*fields_, note_, leniency_, &*line));
  return line;
}

void BulkReader::NoteFaults() {
  if (fields_ != nullptr) numbers_.Add(record_);
  for (const RecordFault& fault : record_.faults) {
    if (!fault.is_noted) Note({StrCat("line ", line_, ": ", DescribeFault(fault)), Finding::kLoss});
  }
}

void BulkReader::Note(const Finding& finding) {
  if (notes_.size() < net::kBulkErrorsMax && !notes_.contains(finding.sentence) &&
      IsValidUtf8(finding.sentence))
    notes_.emplace(finding.sentence, finding);
}

// For a merge, an increment or a deletion.
Result<ItemObject> BulkReader::ReadNamingRecord() const {
  const Result<std::string> json = reader_->ToRecord();
  if (!json.ok()) return json.status();
  const RecordText record{*json, has_table()};
  return has_patches_ ? ReadPartialRecord(record, *fields_, note_)
                      : ReadWholeRecord(record, *fields_, false, note_, leniency_);
}

bool BulkReader::TakeRecord() {
  if (adds_ || (has_table() && !has_patches_)) {
    const Result<bool> is_taken = reader_->Convert(&record_);
    if (is_taken.ok() && !*is_taken) return false;
    problem_ = is_taken.status();
    if (problem_.ok() && has_table()) {
      problem_ = ValidateItemParts(record_.item);
    } else if (problem_.ok() && record_.item.text.empty()) {
      problem_ = {StatusCode::kInvalidItem, StrCat("no text in \"", fields_->word, '"')};
    }
  } else {
    Result<ItemObject> named = ReadNamingRecord();
    problem_ = named.status();
    if (named.ok()) record_ = std::move(*named);
  }
  if (problem_.ok()) NoteFaults();
  word_ = record_.item.id;
  return true;
}

bool BulkReader::TakeRow() {
  if (reader_->is_blank()) return false;
  if (has_records_) return TakeRecord();
  problem_ = reader_->Convert(&row_).status();
  word_ = row_.item.text;
  record_.weight = row_.weight;
  if (has_items_ && problem_.ok()) TakeWordAsItem();
  return true;
}

bool BulkReader::TakeLine() {
  constexpr size_t kStartBytes = 64;
  const bool is_element = type_ == BodyType::kArray;
  text_ = reader_->line().text;
  if (!is_element && text_.ends_with('\r')) text_.remove_suffix(1);
  if (reader_->line().overlong() || text_.size() > bytes_max_) {
    if (line_ == 1) overlong_start_ = text_.substr(0, kStartBytes);
    text_ = {};
    problem_ = {
        is_element ? StatusCode::kInvalidArgument : StatusCode::kInvalidWord,
        StrCat("the ", is_element ? "element" : "line", " is longer than ", bytes_max_, " bytes")};
    return true;
  }
  // Excel and PowerShell begin their text with U+FEFF. A first word that really begins so has the
  // mark before it once more.
  if (line_ == 1 && text_.starts_with(kByteOrderMark)) text_.remove_prefix(kByteOrderMark.size());
  if (has_records_ ? reader_->is_blank() : text_.empty()) return false;
  if (!has_records_) {
    ParseWord(text_);
  } else if (!TakeRecord()) {
    return false;
  }
  return problem_.ok() || type_ != BodyType::kNdjson || !ParseExportEnd(text_);
}

void BulkReader::TakeWordAsItem() {
  record_.item.id = record_.item.text = word_;
  problem_ = ValidateItem(record_.item);
}

Result<bool> BulkReader::Next() {
  while (reader_ && reader_->Next()) {
    line_ = reader_->line().number + reader_->line().more;
    if (!(has_table() ? TakeRow() : TakeLine())) continue;
    // After a syntax error, it is not known where the next element begins.
    if (type_ == BodyType::kArray && !problem_.ok() && !text_.empty())
      TRIFECTA_RETURN_IF_ERROR(CheckJson(text_).WithContext(StrCat("element ", line_)));
    return true;
  }
  if (reader_) TRIFECTA_RETURN_IF_ERROR(reader_->status());
  for (const Finding& counted : numbers_.Findings()) notes_.emplace(counted.sentence, counted);
  return false;
}

void BulkReader::ReadItems() {
  assert(has_items_ || !has_records_);
  has_items_ = true;
  if (!text_.empty()) ParseWord(text_);
}

void BulkReader::ParseWord(std::string_view text) {
  if (!problem_.ok()) problem_ = Status::Ok();
  record_.weight.reset();
  if (HasJsonObjects(type_)) {
    problem_ = ParseObject(text);
    return;
  }
  ParseText(text);
  if (has_items_ && problem_.ok()) TakeWordAsItem();
}

void BulkReader::ParseText(std::string_view text) {
  // No word has a tab.
  const size_t tab = text.find('\t');
  word_ = text.substr(0, tab);
  // Databases print a number that is not there as nothing.
  if (tab == std::string_view::npos || tab + 1 == text.size()) return;
  const Result<uint64_t> weight = ParseWeight(text.substr(tab + 1));
  if (weight.ok()) {
    record_.weight = *weight;
  } else {
    problem_ = weight.status();
  }
}

Status BulkReader::ParseObject(std::string_view text) {
  Result<ItemObject> record = has_patches_
                                  ? (has_items_ ? ParseItemPatch(text) : ParseWordPatch(text))
                              : has_items_ ? ParseItem(text)
                                           : ParseWordRecord(text);
  if (!record.ok()) return record.status();
  record_ = std::move(*record);
  NoteFaults();
  word_ = record_.item.id;
  return Status::Ok();
}

}  // namespace trifecta::daemon

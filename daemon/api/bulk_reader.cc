#include "daemon/api/bulk_reader.h"

#include <algorithm>
#include <cstring>

#include "net/entry_json.h"
#include "net/item_patch.h"
#include "net/limits.h"
#include "net/record/derive.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"

namespace trifecta::daemon {
namespace {

// What is asked of the body at once.
constexpr size_t kReadBytes = 64 * 1024;

std::string_view CodeOfRejection(const Status& reason) {
  if (reason.code() == StatusCode::kInvalidWeight) return "invalid_weight";
  if (reason.code() == StatusCode::kInvalidValue) return "invalid_value";
  if (reason.code() == StatusCode::kInvalidItem) return "invalid_item";
  return reason.code() == StatusCode::kInvalidWord ? "invalid_word" : "bad_request";
}

}  // namespace

void WriteRejectedLines(uint64_t count, std::span<const RejectedLine> first,
                        net::JsonWriter* json) {
  json->Key("rejected").Number(count).Key("errors").BeginArray();
  for (const RejectedLine& error : first) {
    json->BeginObject().Key("line").Number(error.line);
    json->Key("code").String(CodeOfRejection(error.reason));
    json->Key("detail").String(error.reason.message()).EndObject();
  }
  json->EndArray();
}

BulkReader::BulkReader(net::BodyReader* body, BodyType format)
    : body_(body), format_(format), buffer_(net::kBulkLineBytesMax + kReadBytes) {}

Result<std::string_view> BulkReader::ReadPiece() {
  const Result<size_t> read = ended_ ? Result<size_t>(0) : body_->Read(buffer_);
  if (!read.ok()) return read.status();
  ended_ = *read == 0;
  return std::string_view(buffer_.data(), *read);
}

Result<bool> BulkReader::BeginArray() {
  return array_
      .emplace([this] { return ReadPiece(); }, JsonSplitter::kArray, net::kBulkLineBytesMax)
      .Open();
}

Result<bool> BulkReader::NextElement() {
  const Result<bool> more = array_->Next();
  if (!more.ok() || !*more) return more;
  ++line_;
  text_ = array_->is_too_long() ? std::string_view() : array_->part();
  if (text_.empty()) {
    problem_ =
        InvalidArgument(StrCat("the element is longer than ", net::kBulkLineBytesMax, " bytes"));
    return true;
  }
  ParseWord(text_);
  // After a syntax error, it is not known where the next element begins.
  if (!problem_.ok())
    TRIFECTA_RETURN_IF_ERROR(net::CheckJson(text_).WithContext(StrCat("element ", line_)));
  return true;
}

Result<net::ItemObject> BulkReader::ReadRecord(net::RecordText record) {
  return has_patches_ ? net::ReadPartialRecord(record, *fields_, note_)
                      : net::ReadWholeRecord(record, *fields_, adds_, note_, leniency_);
}

Result<net::ItemObject> BulkReader::ParseItem(std::string_view text) {
  Result<net::ItemObject> line = net::ParseItemObject(text, {}, true);
  if (!line.ok() || !line->item.text.empty() || line->item.field(kRecordField).empty()) return line;
  if (fields_ == nullptr) {
    return Status(StatusCode::kInvalidItem,
                  R"(a "record" without "text" needs a collection with the setting fields)");
  }
  TRIFECTA_RETURN_IF_ERROR(net::DeriveLine(*fields_, note_, leniency_, &*line));
  return line;
}

void BulkReader::NoteFaults() {
  for (const net::RecordFault& fault : record_.faults) {
    if (!fault.is_noted) Note(StrCat("line ", line_, ": ", net::DescribeFault(fault)));
  }
}

void BulkReader::Note(std::string_view sentence) {
  if (notes_.size() < net::kBulkErrorsMax && !notes_.contains(sentence) && IsValidUtf8(sentence))
    notes_.emplace(sentence);
}

Result<net::TablePlan> BulkReader::PlanRows(std::string_view lines, net::TableUse use,
                                            bool has_records) {
  net::LoadHistory history{.is_first = false, .must_fit = adds_, .is_stored = is_stored};
  net::RecordRules given;
  given.patches = given.merges = has_patches_;
  given.leniency = leniency_;
  if (has_records_) {
    net::Fields& stored = history.stored.emplace(*(planned_ = fields_));
    given.keeps_records = fields_->keeps_records;
    given.revision = fields_->revision;
    given.names_details = fields_->names_details;
    // No usual name adds to what the fields would derive again.
    if (fields_->has_records()) stored.only_named.fill(true);
    if (fields_->has_records() && stored.weight.empty()) stored.weight = net::kNoWeightField;
  }
  const net::TableText text{lines, nullptr, is_workbook_};
  bool is_recalled = false;
  std::optional<net::TableShape> shape =
      net::DetectKnownTable(text, given, history, use, &is_recalled);
  if (has_records_ && !is_recalled && !adds_ && !has_records) {
    has_records_ = false;
    shape = net::DetectKnownTable(text, {}, {}, use);
  }
  if (!shape || (!shape->has_header && !has_records_)) {
    return InvalidArgument(
        "no header was found; send UTF-8 text with its line breaks (curl --data-binary) and a "
        "line such as word,weight");
  }
  net::TablePlan plan;
  if (has_records_) {
    auto [sample, choice, chosen] = net::ChooseTable(std::move(*shape), text, given, history, use);
    plan = std::move(chosen);
    const std::string& key = fields_->id.empty() ? fields_->word : fields_->id;
    if (!choice.is_unfit && sample.Find(key) == nullptr)
      choice.doubt = {StrCat("it lacks the collection's id '", key, "'")};
    if (!choice.doubt.empty())
      plan.problem = {"the table cannot be read: " + choice.doubt.sentence};
    std::ranges::for_each(choice.notes, note_);
  } else {
    plan = net::PlanTable(std::move(*shape), lines, {}, use, false);
  }
  if (plan.problem.empty()) return plan;
  const std::string_view remedy =
      !has_records_ ? "name them word and weight, or use 'trifecta load'"
      : fields_->has_records()
          ? "name them as the setting fields does, or merge partial records with "
            "op=update&records=true or 'trifecta load --update --records'"
          : "name them as the setting fields does, or change parts of items with 'trifecta load "
            "--update'";
  return InvalidArgument(
      StrCat(plan.problem.sentence, "; the columns are ", plan.ListColumns(), "; ", remedy));
}

Status BulkReader::BeginTable(net::TableUse use, bool has_records) {
  constexpr size_t kSampleBytes = 256 * 1024;
  const net::ByteSource rest = [this] { return ReadPiece(); };
  while (!ended_ && sample_.size() < kSampleBytes) {
    const Result<std::string_view> piece = rest();
    if (!piece.ok()) return piece.status();
    sample_.append(*piece);
  }
  if (sample_.starts_with(kByteOrderMark)) sample_.erase(0, kByteOrderMark.size());
  if (net::FilledLines(sample_, 1).empty() && ended_) return Status::Ok();
  const std::string_view lines =
      std::string_view(sample_).substr(0, ended_ ? sample_.size() : sample_.rfind('\n') + 1);
  Result<net::TablePlan> plan = PlanRows(lines, use, has_records);
  problem_ = plan.status();
  if (!plan.ok()) return Status::Ok();
  for (const size_t index : plan->Unused()) {
    if (plan->fields.has_records()) break;
    const std::string& name = plan->shape.columns[index].name;
    ignored_columns_.push_back(IsValidUtf8(name) ? name : "");
  }
  table_.emplace(net::SourceOf(sample_, rest), std::move(*plan));
  if (has_records_) table_->on_note = note_;
  return Status::Ok();
}

Status BulkReader::ConvertRow() {
  if (!has_patches_ && fields_ == planned_) {
    TRIFECTA_RETURN_IF_ERROR(table_->Convert(&record_, true));
    return ValidateItemParts(record_.item);
  }
  const Result<std::string> row = table_->ToRecord();
  Result<net::ItemObject> read = row.ok() ? ReadRecord({*row, true}) : row.status();
  if (read.ok()) record_ = std::move(*read);
  return read.status();
}

Result<bool> BulkReader::NextRow() {
  while (table_ && table_->Next()) {
    line_ = table_->last_line();
    if (table_->row().is_blank()) continue;
    if (has_records_ && adds_ && table_->IsDraft()) {
      Note("products that are drafts or not published are skipped");
      continue;
    }
    if (has_records_) {
      problem_ = ConvertRow();
      if (problem_.ok()) NoteFaults();
      word_ = record_.item.id;
      return true;
    }
    problem_ = table_->Convert(&row_);
    word_ = row_.item.text;
    record_.weight = row_.weight;
    if (has_items_ && problem_.ok()) TakeWordAsItem();
    return true;
  }
  if (table_) TRIFECTA_RETURN_IF_ERROR(table_->status());
  return false;
}

void BulkReader::TakeWordAsItem() {
  record_.item.id = record_.item.text = word_;
  problem_ = ValidateItem(record_.item);
}

Result<bool> BulkReader::Next() {
  if (format_ == BodyType::kTable) return NextRow();
  if (format_ == BodyType::kArray) return NextElement();
  while (true) {
    std::string_view text;
    const Result<bool> more = NextLine(&text);
    if (!more.ok() || !*more) return more;
    // Excel and PowerShell begin their text with U+FEFF. A first word that really begins so has the
    // mark before it once more.
    if (++line_ == 1 && text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
    text_ = too_long_ ? std::string_view() : text;
    if (too_long_) {
      problem_ = Status(StatusCode::kInvalidWord,
                        StrCat("the line is longer than ", net::kBulkLineBytesMax, " bytes"));
      too_long_ = false;
      return true;
    }
    if (text.empty()) continue;
    ParseWord(text);
    const bool is_end = !problem_.ok() && format_ == BodyType::kNdjson && net::ParseExportEnd(text);
    if (!is_end) return true;
  }
}

void BulkReader::ReadItems() {
  has_items_ = true;
  if (!text_.empty()) ParseWord(text_);
}

void BulkReader::ParseWord(std::string_view text) {
  if (!problem_.ok()) problem_ = Status::Ok();
  record_.weight.reset();
  if (HasJsonObjects(format_)) {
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
  if (has_records_) TRIFECTA_RETURN_IF_ERROR(net::CheckJson(text));
  Result<net::ItemObject> record = has_records_   ? ReadRecord({text})
                                   : has_patches_ ? net::ParseItemPatch(text)
                                   : has_items_   ? ParseItem(text)
                                                  : net::ParseWordRecord(text);
  if (!record.ok()) return record.status();
  record_ = std::move(*record);
  NoteFaults();
  word_ = record_.item.id;
  return Status::Ok();
}

Result<bool> BulkReader::NextLine(std::string_view* text) {
  while (true) {
    const char* unread = buffer_.data() + begin_;
    const size_t size = end_ - begin_;
    const void* newline = std::memchr(unread + scanned_, '\n', size - scanned_);
    if (newline != nullptr) {
      const size_t length = static_cast<const char*>(newline) - unread;
      Take(length, length + 1, text);
      return true;
    }
    if (ended_) {
      if (size == 0 && !too_long_) return false;
      Take(size, size, text);
      return true;
    }
    scanned_ = size;
    // One more for the CR of a line that is just as long as allowed.
    if (size > net::kBulkLineBytesMax + 1) {
      MarkTooLong();
      begin_ = end_ = scanned_ = 0;
    }
    TRIFECTA_RETURN_IF_ERROR(Fill());
  }
}

void BulkReader::MarkTooLong() {
  constexpr size_t kStartBytes = 64;
  if (line_ == 0 && !too_long_) overlong_start_.assign(buffer_.data() + begin_, kStartBytes);
  too_long_ = true;
}

void BulkReader::Take(size_t length, size_t dropped, std::string_view* text) {
  *text = {buffer_.data() + begin_, length};
  if (text->ends_with('\r')) text->remove_suffix(1);
  if (text->size() > net::kBulkLineBytesMax) MarkTooLong();
  begin_ += dropped;
  scanned_ = 0;
}

Status BulkReader::Fill() {
  if (buffer_.size() - end_ < kReadBytes / 2) {
    std::memmove(buffer_.data(), buffer_.data() + begin_, end_ - begin_);
    end_ -= begin_;
    begin_ = 0;
  }
  const Result<size_t> read = body_->Read({buffer_.data() + end_, buffer_.size() - end_});
  if (!read.ok()) return read.status();
  ended_ = *read == 0;
  end_ += *read;
  return Status::Ok();
}

}  // namespace trifecta::daemon

#include "cmd/load/batch_reader.h"

#include <algorithm>
#include <utility>

#include "net/api/rejection_code.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// What a value grows by when it becomes {"word":"...","weight":...}.
constexpr size_t kWordObjectBytes = 16 + 28;

}  // namespace

void BatchReader::ReadAll(BatchSender* sender, Sync* sync,
                          std::shared_ptr<const RecordRules> fields, Keep keep) {
  fields_ = std::move(fields);
  sender_ = sender;
  sync_ = sync;
  keep_ = std::move(keep);
  for (size_t i = 0; i < options_.files.size(); ++i) {
    reading_ = i;
    const uint64_t rows_before = rows_;
    if (!ReadInput(i)) return;
    if (sync_ && rows_ == rows_before) sync_->NoteEmptyInput(i);
  }
  complete_ = true;
}

// False when the load ends here.
bool BatchReader::ReadInput(size_t index) {
  auto begun = inputs_.Take(index);
  if (!begun.ok()) {
    failure_ = begun.status();
    return false;
  }
  input_ = &begun->input();
  if (options_.is_stream) input_->set_on_idle([this] { return SubmitIfDue(); });
  bytes_before_ = bytes_;
  lines_before_ = 0;
  const uint64_t first = index == 0 ? options_.start_line : 1;
  NewBatch(index, first);
  // The lines of an archive are counted through all its files.
  Result<bool> more = true;
  while (more.ok() && *more) {
    if (!ReadList(*begun)) return false;
    more = inputs_.Next(&*begun, first - std::min(first - 1, lines_before_));
  }
  failure_ = more.status();
  if (failure_.ok() && lines_before_ < first) NoteNothingThere(index, lines_before_);
  return failure_.ok();
}

bool BatchReader::ReadList(const BegunInput& begun) {
  importer_ = &begun.importer();
  if (of_items()) importer_->ReadItems();
  importer_->Follow(fields_);
  if (options_.target.reports_findings && !options_.dry_run && !options_.deletes_unlisted())
    importer_->LeaveDerivationToNode();
  importer_->on_overlong = [this](std::string_view piece) { TakePiece(piece); };
  importer_->on_finding = [this](Finding found) {
    found.line += lines_before_;
    report_.NoteFinding(input_->name(), found);
  };
  importer_->Begin(begun.Take());
  const bool is_read = ReadLines(begun.first_line + lines_before_);
  rows_ += importer_->rows();
  return is_read;
}

bool BatchReader::ReadLines(uint64_t first) {
  Line line;
  while (importer_->Next()) {
    line = importer_->line();
    line.number += lines_before_;
    if (line.number < first) continue;
    if (!HasRoom(line) && !Submit()) return false;
    const Importer::Outcome outcome = importer_->outcome();
    if (outcome == Importer::kEmpty) ++batch_->empty;
    if (outcome == Importer::kRejected) Reject(line, importer_->problem());
    if (outcome == Importer::kWrite) Take(line);
    if (options_.deletes_unlisted() && importer_->IsCutOff()) {
      failure_ = InvalidArgument(StrCat(
          input_->name(), ":", line.number, ": the input ends in the middle of this row",
          outcome == Importer::kRejected ? "" : "; if it is complete, end it with a line break"));
    }
    batch_->end_line = line.number + line.more + 1;
    if (!failure_.ok()) return false;
    if (rejected_stop_) {
      batch_->end_line = line.number;  // where to go on
      Submit();
      return false;
    }
    if (IsFull() && !Submit()) return false;
  }
  if (!Submit()) return false;
  failure_ = importer_->status();
  lines_before_ = std::max(lines_before_, line.number + line.more);
  return failure_.ok();
}

// A start line behind the end is a mistake. One that is just behind the last line is not: an
// interrupted load that had stored everything says so.
void BatchReader::NoteNothingThere(size_t input, uint64_t lines) {
  if (lines + 1 >= options_.start_line) return;
  report_.Note(StrCat("note: ", Escaped(InputName(options_, input)), " has ",
                      CountedNoun(lines, "line"), ": --start-line ", options_.start_line,
                      " is past its end"));
}

void BatchReader::NewBatch(size_t input, uint64_t first_line) {
  batch_ = std::make_unique<Batch>();
  due_.reset();
  batch_->input = input;
  batch_->first_line = batch_->end_line = first_line;
}

// Whether the body stays below kBulkBatchBytes with this line.
bool BatchReader::HasRoom(const Line& line) const {
  const size_t copies = of_items() ? 2 : 1;  // a text may also become the id
  return batch_->body.size() + copies * line.text.size() + kWordObjectBytes < net::kBulkBatchBytes;
}

// With eight batches queued or in progress, a load holds about 10 MB.
bool BatchReader::IsFull() const {
  return batch_->end_line - batch_->first_line >= options_.batch_lines ||
         batch_->rejected_bytes >= net::kBulkBatchBytes;
}

bool BatchReader::Submit() {
  const size_t input = batch_->input;
  const uint64_t next_line = batch_->end_line;
  batch_->ndjson = EncodesJson();
  bytes_ = bytes_before_ + input_->consumed();
  if (options_.dry_run) report_.TakeResult(*batch_, {});
  const bool queued = options_.dry_run || sender_->Submit(std::move(batch_));
  NewBatch(input, next_line);
  return queued;
}

// A pipe that is empty for a moment does not end a batch.
Result<std::chrono::milliseconds> BatchReader::SubmitIfDue() {
  constexpr std::chrono::milliseconds kBatchTime{200}, kCheckPeriod{1'000};
  if (batch_->end_line > batch_->first_line) {
    const auto now = std::chrono::steady_clock::now();
    if (!due_) due_ = now + kBatchTime;
    if (now < *due_) return std::chrono::ceil<std::chrono::milliseconds>(*due_ - now);
    Submit();
  }
  if (!sender_->problem() && !sender_->stopped()) return kCheckPeriod;
  return Status(StatusCode::kUnavailable, "the load has ended");
}

bool BatchReader::EncodesJson() const {
  return options_.compares() || options_.updates_words || importer_->needs_json();
}

void BatchReader::Take(const Line& line) {
  const ItemObject& entry = importer_->entry();
  const std::string_view key = importer_->key();
  const bool json = EncodesJson(), blocks = entry.blocked == true;
  const uint64_t weight = entry.weight.value_or(kNoWeight);
  if (options_.syncs && entry.blocked) {
    if (blocks)
      return Reject(line,
                    InvalidArgument("--sync does not change blocks; load this line without it"));
    if (of_items() && entry.item.text.empty()) return Reject(line, MissingItemText());
    importer_->IgnoreBlock();
  }
  std::string_view encoded = json ? importer_->ToJson(options_.compares()) : key;
  if (!json && entry.weight) {
    encoded_.clear();
    StrAppend(&encoded_, key, '\t', weight);
    encoded = encoded_;
  }
  report_.CountNumbers(entry);
  if (first_item_.empty() && json && !entry.item.text.empty()) first_item_ = encoded;
  if (options_.dry_run && !options_.syncs && !blocks)
    report_.Show(entry.item.text.empty() ? key : entry.item.text, weight);
  if (sync_ && !blocks) {
    if (std::exchange(in_blocks_, false) && Submit()) sender_->Drain();
    ++batch_->kept;
    failure_ = sync_->Add(batch_->input, line, {.key = key, .weight = weight, .json = encoded});
    return;
  }
  // Blocks go in batches of their own, because a response counts them like added words. After a
  // failure here, the next Submit fails too.
  if (json && blocks != std::exchange(in_blocks_, blocks) && Submit()) sender_->Drain();
  // A row's record also has the names of its columns.
  if (batch_->body.size() + encoded.size() >= net::kBulkBatchBytes) Submit();
  batch_->blocks = blocks;
  batch_->has_records |= importer_->is_named();
  batch_->Add(encoded, line.number);
  if (report_.rejects().has_file()) {
    batch_->originals.emplace_back(line.text);
    // Rows may be long.
    if (importer_->plan().table() != nullptr || of_items())
      batch_->rejected_bytes += line.text.size();
  }
  if (blocks) return;
  if ((entry.weight || json || of_items()) && options_.op == net::BulkOp::kAdd)
    batch_->keys.push_back(std::hash<std::string_view>()(key));
  if (!of_items() && (key.starts_with(' ') || key.ends_with(' ')) &&
      !std::exchange(noted_spaces_, true)) {
    report_.NoteFinding(
        input_->name(),
        {.sentence = "this word begins or ends with a space; such words are stored unchanged",
         .line = line.number});
  }
  keep_(key);
}

void BatchReader::Reject(const Line& line, const Status& reason) {
  RejectedLine rejected{line.number, "", std::string(net::CodeOfRejection(reason)),
                        reason.message()};
  if (line.overlong() && importer_->plan().layout.form == Layout::kJsonValues) {
    rejected.written = true;  // a part of a JSON value is of no use in the file
  } else if (line.overlong() && report_.rejects().has_file()) {
    // Its bytes are in the file already, and everything before it has been handed back.
    report_.rejects().EndLine();
    rejected.written = true;
  } else if (!line.overlong()) {
    rejected.bytes = line.text;
  }
  in_pieces_ = false;
  batch_->Reject(std::move(rejected));
  rejected_stop_ = options_.stop;
}

// A piece of a line that is too long to be kept. Earlier rejected lines must be in the file
// first.
void BatchReader::TakePiece(std::string_view piece) {
  if (!report_.rejects().has_file()) return;
  if (!in_pieces_) {
    in_pieces_ = true;
    if (!Submit()) return;
    sender_->Drain();
  }
  report_.rejects().Write(piece);
}

}  // namespace trifecta::cmd

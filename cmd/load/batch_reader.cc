#include "cmd/load/batch_reader.h"

#include <algorithm>
#include <utility>

#include "cmd/load/field_notes.h"
#include "cmd/load/json_kind.h"
#include "net/api/rejection_code.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// What a value grows by when it becomes {"word":"...","weight":...}.
constexpr size_t kWordObjectBytes = 16 + 28;

}  // namespace

void BatchReader::ReadAll(BatchSender* sender, Sync* sync, Keep keep) {
  sender_ = sender;
  sync_ = sync;
  keep_ = std::move(keep);
  for (size_t i = 0; i < options_.files.size(); ++i) {
    reading_ = i;
    const uint64_t rows_before = parser_.rows();
    if (!ReadInput(i)) return;
    if (sync_ && parser_.rows() == rows_before) sync_->NoteEmptyInput(i);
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
    if (!ReadList(*begun, first)) return false;
    more = inputs_.Next(&*begun);
  }
  failure_ = more.status();
  if (failure_.ok() && lines_before_ < first) NoteNothingThere(index, lines_before_);
  return failure_.ok();
}

bool BatchReader::ReadList(const BegunInput& begun, uint64_t first) {
  RecordReader reader(begun.Take(), parser_.Begin(begun.kind, of_items(), input_->name()));
  reader.OnOverlong([this](std::string_view piece) { TakePiece(piece); });
  reader.on_finding = [this](const Finding& found) {
    parser_.Note(lines_before_ + found.line, WithAdvice(found));
  };
  if (!ReadLines(&reader, first)) return false;
  failure_ = inputs_.CheckNoTable(begun, parser_.sample());
  // The beginning, by which the input was judged, had no such object.
  if (!reader.found_beside().empty() && options_.fields.word.empty()) {
    const ListKind both = JsonWithBoth(reader.found_beside(), begun.kind.json_member);
    failure_ = InvalidArgument(StrCat(input_->name(), ": ", both.name, "; ", both.advice));
  }
  return failure_.ok();
}

bool BatchReader::ReadLines(RecordReader* reader, uint64_t first) {
  Line line;
  while (reader->Next()) {
    line = reader->line();
    line.number += lines_before_;
    if (line.number < first) {
      reader->Skip();
      continue;
    }
    if (!HasRoom(line) && !Submit()) return false;
    const Status parsed = parser_.Parse(reader, line);
    if (!parsed.ok()) Reject(line, parsed);
    if (options_.deletes_unlisted() && parser_.IsCutOff(line, parsed)) {
      failure_ = InvalidArgument(
          StrCat(input_->name(), ":", line.number, ": the input ends in the middle of this row",
                 parsed.ok() ? "; if it is complete, end it with a line break" : ""));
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
  failure_ = reader->status();
  lines_before_ = std::max(lines_before_, line.number + line.more);
  return failure_.ok();
}

// A start line behind the end is a mistake. One that is just behind the last line is not: an
// interrupted load that had stored everything says so.
void BatchReader::NoteNothingThere(size_t input, uint64_t lines) {
  if (lines + 1 >= options_.start_line) return;
  report_.Note(StrCat("note: ", Escaped(InputName(options_, input)), " has ", Thousands(lines),
                      lines == 1 ? " line" : " lines", ": --start-line ", options_.start_line,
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
  batch_->ndjson = parser_.EncodesJson();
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

void BatchReader::SkipEmpty() { ++batch_->empty; }

void BatchReader::Take(const Line& line, const LoadEntry& entry) {
  if (first_item_.empty() && !entry.text.empty()) first_item_ = entry.encoded;
  if (options_.dry_run && !options_.syncs && !entry.blocks)
    report_.Show(entry.text.empty() ? entry.key : entry.text, entry.weight);
  if (sync_ && !entry.blocks) {
    if (std::exchange(in_blocks_, false) && Submit()) sender_->Drain();
    ++batch_->kept;
    failure_ = sync_->Add(batch_->input, line, entry);
    return;
  }
  const bool json = parser_.EncodesJson();
  // Blocks go in batches of their own, because a response counts them like added words. After a
  // failure here, the next Submit fails too.
  if (json && entry.blocks != std::exchange(in_blocks_, entry.blocks) && Submit()) sender_->Drain();
  // A row's record also has the names of its columns.
  if (batch_->body.size() + entry.encoded.size() >= net::kBulkBatchBytes) Submit();
  batch_->blocks = entry.blocks;
  batch_->Add(entry.encoded, line.number);
  if (report_.rejects().has_file()) {
    batch_->originals.emplace_back(line.text);
    // Rows may be long.
    if (parser_.format() == LoadFormat::kCsv || of_items())
      batch_->rejected_bytes += line.text.size();
  }
  if (entry.blocks) return;
  const std::string_view word = entry.key, text = entry.text.empty() ? word : entry.text;
  const bool sets = entry.weight != kNoWeight || json || of_items();
  if (sets && options_.op == net::BulkOp::kAdd) {
    batch_->keys.push_back(std::hash<std::string_view>()(word));
  }
  const bool has_spaces = !of_items() && (text.starts_with(' ') || text.ends_with(' '));
  if (has_spaces && !std::exchange(noted_spaces_, true)) {
    NoteOnLine(line.number,
               "this word begins or ends with a space; such words are stored unchanged");
  }
  keep_(word);
}

void BatchReader::Reject(const Line& line, const Status& reason) {
  RejectedLine rejected{line.number, "", std::string(net::CodeOfRejection(reason)),
                        reason.message()};
  if (line.overlong() && parser_.format() == LoadFormat::kJson) {
    rejected.written = true;  // a part of a JSON value is of no use in the file
  } else if (line.overlong() && report_.rejects().has_file()) {
    // Its bytes are in the file already, and everything before it has been handed back.
    report_.rejects().EndPieces();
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
  report_.rejects().WritePiece(piece);
}

void BatchReader::NoteOnLine(uint64_t line, std::string_view sentence) {
  report_.NoteOnLine(input_->name(), line, sentence);
}

void BatchReader::ReportFault(uint64_t line, std::string_view sentence) {
  report_.ReportFault(input_->name(), line, sentence);
}

}  // namespace trifecta::cmd

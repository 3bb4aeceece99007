// The entries of a bulk request, one after the other: words, items, patches or records.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/bulk/bulk_body.h"
#include "net/limits.h"
#include "storage/base/entry.h"
#include "storage/base/status.h"
#include "storage/import/import_choice.h"
#include "storage/import/number_tally.h"
#include "storage/record/entry_json.h"

namespace trifecta::daemon {

using FindingsBySentence = std::map<std::string, Finding>;
// The member "notes" of a response.
void WriteNotes(const FindingsBySentence& notes, JsonWriter* json);

struct RejectedLine {
  uint64_t line;
  Status reason;
};

// The members "rejected" and "errors" of a response.
void WriteRejectedLines(uint64_t count, std::span<const RejectedLine> first, JsonWriter* json);

// Lines end with LF or CRLF; the last one may lack its end. Lines without a character are counted
// and skipped, and so is the line that ends an export as NDJSON; a byte order mark at the start of
// the body is dropped. Memory does not depend on the body's length.
class BulkReader {
 public:
  // The following come before Begin.

  // The entries are patches.
  void ReadPatches() { has_patches_ = true; }
  // The items are the user's own records.
  void ReadRecords() { has_records_ = true; }
  // Records are added, and not only named.
  void AddWholeItems(Leniency leniency) {
    adds_ = true;
    leniency_ = leniency;
  }
  // If it is set, a JSON record may be longer than a line, and this is asked for the memory.
  std::function<Status(size_t bytes)> reserve;
  // See LoadHistory. The first may be null.
  std::function<bool(std::string_view id)> is_stored;

  // One of these two comes before Next. They return false if the body is said to be an array, and
  // is none. A status says that the body broke off; problem() says why a table has no entries.

  // For lines, or an array. `body` is decompressed.
  Result<bool> Begin(ByteSource body, BodyType type);
  // For a table, or a file of records. `text` is open, and must outlive this object. `take` gives
  // that text once it has been examined. Without ReadRecords, and for a mere list of ids unless it
  // `is_upload`, usual names choose the columns.
  Result<bool> Begin(FileText* text, BodyType type, TableUse use, bool is_upload,
                     const std::function<ByteSource()>& take);
  // Of a table: the names of the columns that are not read.
  const std::vector<std::string>& ignored_columns() const { return ignored_columns_; }

  // Moves to the next line that holds something. False at the end of the body. A status says that
  // the body broke off; what stood in a line without its end is dropped then.
  Result<bool> Next();

  // How many lines there were so far, empty ones included: also the number of this line.
  uint64_t line() const { return line_; }
  // The line as it stands, until the next call of Next(); empty where it is too long.
  std::string_view text() const { return text_; }
  // The line's word, until the next call of Next(); it still has to be validated. Only when
  // problem() is ok.
  std::string_view word() const { return word_; }
  // The rest of the line. Only NDJSON has more than a weight and, for an item, the id and text.
  const ItemObject& record() const { return record_; }
  // From this line on, the body holds items, and word() is the id.
  void ReadItems();
  // At any time: how records become items from now on. Without this, lines cannot be records.
  void SetFields(std::shared_ptr<const RecordRules> fields);
  // What the conversion of records has left out.
  const FindingsBySentence& notes() const { return notes_; }
  void Note(const Finding& finding);
  // The beginning of the first line, if that is too long.
  std::string_view overlong_start() const { return overlong_start_; }
  // Why the line holds no word: not JSON, a weight that is none, or too long.
  const Status& problem() const { return problem_; }

 private:
  bool has_table() const { return type_ == BodyType::kTable; }
  ByteSource Reserving(ByteSource text);
  Result<bool> Start(ByteSource text, ImportPlan plan);
  // These two set `problem_`, and return nothing, if the body has no usable table.
  std::optional<ImportPlan> PlanWords(const FileText& text, TableUse use);
  std::optional<ImportPlan> Accept(ChosenImport chosen);
  // These three return false if the line is skipped.
  bool TakeLine();
  bool TakeRow();
  bool TakeRecord();
  Result<ItemObject> ReadNamingRecord() const;
  Result<ItemObject> ParseItem(std::string_view text);
  void NoteFaults();
  void TakeWordAsItem();
  void ParseWord(std::string_view text);
  void ParseText(std::string_view text);
  Status ParseObject(std::string_view text);

  BodyType type_ = BodyType::kLines;
  std::optional<RecordReader> reader_;  // none if a table is empty
  uint64_t line_ = 0;
  size_t bytes_max_ = net::kBulkLineBytesMax;
  size_t unfinished_bytes_ = 0, reserved_bytes_ = 0;  // of the next record, and of the longest
  std::string_view text_, word_;
  ItemObject record_, row_;
  Status problem_;
  std::shared_ptr<const RecordRules> fields_;
  bool has_items_ = false, has_patches_ = false, has_records_ = false, adds_ = false;
  Leniency leniency_ = Leniency::kNone;
  const NoteSink note_ = [this](const Finding& found) { Note(found); };
  FindingsBySentence notes_;
  NumberTally numbers_;
  std::string overlong_start_;
  std::vector<std::string> ignored_columns_;
};

}  // namespace trifecta::daemon

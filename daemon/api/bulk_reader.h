// The lines of a bulk request, one after the other, from a body that arrives in pieces.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/bulk_body.h"
#include "daemon/api/json_splitter.h"
#include "net/entry_json.h"
#include "net/http/http.h"
#include "net/record/derive.h"
#include "net/table/table_choice.h"
#include "net/table/table_reader.h"
#include "storage/base/entry.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

struct RejectedLine {
  uint64_t line;
  Status reason;
};

// The members "rejected" and "errors" of a response.
void WriteRejectedLines(uint64_t count, std::span<const RejectedLine> first, net::JsonWriter* json);

// Lines end with LF or CRLF; the last one may lack its end. Lines without a character are counted
// and skipped, and so is the line that ends an export as NDJSON; a byte order mark at the start of
// the body is dropped. Memory is two buffers of net::kBulkLineBytesMax, whatever the body's length.
class BulkReader {
 public:
  // `body`, decoded, outlives this.
  BulkReader(net::BodyReader* body, BodyType format);

  // Before anything is read: the body turns out to have this format.
  void SetFormat(BodyType format, bool is_workbook) {
    format_ = format;
    is_workbook_ = is_workbook;
  }

  // With kTable, before the first Next: reads the beginning of the body and chooses the columns by
  // the fields of ReadRecords. Without those, and for a mere list of ids unless it `has_records`,
  // usual names decide. A status says that the body broke off; problem() says why it has no words.
  Status BeginTable(net::TableUse use, bool has_records = false);
  // May be null; see net::LoadHistory.
  std::function<bool(std::string_view id)> is_stored;
  // With kArray, before the first Next. False if the body is no array.
  Result<bool> BeginArray();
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
  const net::ItemObject& record() const { return record_; }
  // From this line on, the body holds items, and word() is the id.
  void ReadItems();
  // Before the first line: the items are patches.
  void ReadPatches() { has_patches_ = true; }
  // Before the first line: the items are the user's own records.
  void ReadRecords() { has_records_ = true; }
  // At any time: how records become items from now on. Without this, lines cannot be records.
  void SetFields(std::shared_ptr<const net::RecordRules> fields) { fields_ = std::move(fields); }
  // Before the first line: records are added, and not only named.
  void AddWholeItems(net::Leniency leniency) {
    adds_ = true;
    leniency_ = leniency;
  }
  // What the conversion of records has left out.
  const std::set<std::string, std::less<>>& notes() const { return notes_; }
  void Note(std::string_view sentence);
  // The beginning of the first line, if that is too long.
  std::string_view overlong_start() const { return overlong_start_; }
  // Why the line holds no word: not JSON, a weight that is none, or too long.
  const Status& problem() const { return problem_; }

 private:
  // The next line, its end taken off; false at the end of the body.
  Result<bool> NextLine(std::string_view* text);
  // Hands out the first `length` bytes of what is buffered, and drops `dropped` in all.
  void Take(size_t length, size_t dropped, std::string_view* text);
  // Reads more behind what is buffered.
  Status Fill();
  Result<std::string_view> ReadPiece();
  void MarkTooLong();
  Result<bool> NextElement();
  Result<net::ItemObject> ReadRecord(net::RecordText record);
  Result<net::TablePlan> PlanRows(std::string_view lines, net::TableUse use, bool has_records);
  Result<net::ItemObject> ParseItem(std::string_view text);
  Status ConvertRow();
  void NoteFaults();
  Result<bool> NextRow();
  void TakeWordAsItem();
  void ParseWord(std::string_view text);
  void ParseText(std::string_view text);
  Status ParseObject(std::string_view text);

  net::BodyReader* const body_;
  BodyType format_;
  bool is_workbook_ = false;
  std::vector<char> buffer_;
  size_t begin_ = 0, end_ = 0;  // what of it is unread
  size_t scanned_ = 0;          // unread bytes known to hold no line end
  bool ended_ = false;          // the body has
  bool too_long_ = false;       // the present line exceeds the limit; its front was dropped
  uint64_t line_ = 0;
  std::string_view text_;
  std::string_view word_;
  net::ItemObject record_;
  bool has_items_ = false;
  bool has_patches_ = false;
  Status problem_;
  std::string sample_;  // the beginning of a table
  std::optional<net::TableReader> table_;
  std::optional<JsonSplitter> array_;
  std::shared_ptr<const net::RecordRules> fields_;
  std::shared_ptr<const net::RecordRules> planned_;  // by which the table is read
  bool has_records_ = false, adds_ = false;
  net::Leniency leniency_ = net::Leniency::kNone;
  const net::NoteSink note_ = [this](const net::Finding& found) { Note(found.sentence); };
  std::set<std::string, std::less<>> notes_;
  std::string overlong_start_;
  net::ItemObject row_;
  std::vector<std::string> ignored_columns_;
};

}  // namespace trifecta::daemon

// Divides a text into lines, values or rows. Of records, it omits those that a shop does not show,
// and converts the others. Only the importer and its samples use it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/format/json_reader.h"
#include "storage/format/line_reader.h"
#include "storage/import/json_layout.h"
#include "storage/import/repeated_ids.h"
#include "storage/import/shop_rows.h"
#include "storage/import/table_reader.h"
#include "storage/record/derive.h"

namespace trifecta {

// An item is often a small part of its record, such as the name of a country with its borders.
inline constexpr size_t kJsonRecordBytesMax = size_t{16} << 20;

// The shape of a file whose rows or objects are read by fields.
struct Records {
  RecordRules fields{};  // for JSON; a table's plan has its own
  std::optional<TablePlan> table{};
  // Sorted. If there are any, a later object with another member gets a note.
  std::vector<std::string> sampled_members{};
  bool are_dumped = false;  // the fields apply to the records in the lines of a dump

  const RecordRules& rules() const { return table ? table->fields : fields; }
};

struct ReaderPlan : Records {
  Layout layout{};
  TableUse use = TableUse::kAdd;
  bool of_items = true;              // otherwise, the rows of a table are words
  size_t bytes_max = kLineBytesMax;  // of a line or a JSON value
  std::string name = "the file";     // for errors
};

inline Status TakeEntry(Result<ItemObject> read, ItemObject* entry) {
  if (read.ok()) *entry = std::move(*read);
  return read.status();
}

// One thread.
class RecordReader {
 public:
  // `text` gives UTF-8 from its first line, without a byte order mark.
  RecordReader(ByteSource text, ReaderPlan plan);
  RecordReader(const RecordReader&) = delete;
  RecordReader& operator=(const RecordReader&) = delete;

  // Receives the findings about records, with their lines. It must not be null.
  NoteSink on_finding = IgnoreNote;
  // Before the first Next. `sink` receives all bytes of an overlong line or row, in pieces.
  void OnOverlong(std::function<void(std::string_view piece)> sink);
  // With Layout::kJsonArray, before the first Next. False if the text is no array: see status().
  bool OpenArray() { return json_->Open(); }
  // From now on, these rules derive the items.
  void Follow(const RecordRules& rules);

  // Moves to the next line, value or row. False at the end, and after a failure: see status().
  bool Next();
  const Status& status() const;
  const ReaderPlan& plan() const { return plan_; }
  // See JsonReader::found_beside.
  std::string_view found_beside() const { return json_ ? json_->found_beside() : ""; }

  // The rest is about the current record, and valid until the next call of Next.

  const Line& line() const { return line_; }
  // The line without a carriage return at its end, or a byte order mark before it.
  std::string_view text() const;
  // Null unless the text is a table.
  const CsvRow* row() const { return table_ ? &table_->row() : nullptr; }
  // How many further rows belong to it.
  size_t variants() const { return table_ ? table_->variants() : 0; }
  // Whether it has no cell, or only white space.
  bool is_blank() const;

  // For a record that is neither blank nor overlong. Returns false if it is omitted, which a
  // finding explains. The item of a record without a text has only an id.
  // A caller that leaves the derivation to a node passes `record`. If the record alone gives the
  // same item, that is set, and the entry has only the id and the text.
  Result<bool> Convert(ItemObject* entry, std::string* record = nullptr);
  // For a record that an earlier load has stored, so that later ones get the same ids as in that.
  void Skip();
  // For a caller that has converted a record itself: whether Convert would have omitted the item.
  bool OmitsVariant(const Item& item) { return shop_.OmitsVariant(item, note_); }
  // The record as compact JSON; that of a row has its filled cells.
  Result<std::string> ToRecord() const;

 private:
  const RecordRules& rules() const;
  bool adds_items() const { return plan_.of_items && plan_.use == TableUse::kAdd; }
  Status ConvertRow(ItemObject* entry, std::string* record);
  Status ConvertValue(ItemObject* entry, std::string* record);
  void NoteUnsampledMembers(const std::vector<MemberText>& members);

  const ReaderPlan plan_;
  std::optional<LineReader> lines_;  // exactly one of these three is set
  std::optional<JsonReader> json_;
  std::optional<TableReader> table_;
  std::optional<RecordRules> later_rules_;
  RecordRules naming_rules_;  // read only the id and the text
  ShopRows shop_;
  RepeatedIds repeated_ids_;
  Line line_;
  std::string renamed_;      // its text
  size_t member_count_ = 0;  // of the previous object
  const NoteSink note_ = [this](Finding finding) {
    finding.line = line_.number;
    on_finding(finding);
  };
};

}  // namespace trifecta

// Turns the records of a load (lines, table rows and JSON values) into validated entries.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "cmd/load/item_line.h"
#include "cmd/load/list_kind.h"
#include "storage/import/number_tally.h"
#include "storage/import/record_reader.h"

namespace trifecta::cmd {

struct LoadEntry {
  std::string_view encoded;  // as a line of a bulk request; for a sync, as WordJson or ItemJson
  std::string_view key;      // the word, or the item's id
  uint64_t weight = kNoWeight;
  bool blocks = false;
  std::string_view text = {};  // of an item
};

class RecordParser {
 public:
  // Views are valid only during a call.
  struct Sink {
    virtual ~Sink() = default;
    virtual void Take(const Line& line, const LoadEntry& entry) = 0;
    virtual void SkipEmpty() = 0;
    virtual void NoteOnLine(uint64_t line, std::string_view sentence) = 0;
    // The item of the line is taken without a part.
    virtual void ReportFault(uint64_t line, std::string_view sentence) = 0;
  };

  RecordParser(const LoadOptions* options, Sink* sink) : options_(*options), sink_(*sink) {}

  // Those of the collection after the load. What a load leaves out or adds is an edit.
  void ExpectFields(std::optional<RecordRules> fields) { in_force_ = std::move(fields); }
  // Begins the next list, and returns the plan for its reader.
  ImportPlan Begin(const ListKind& kind, bool of_items, const std::string& name);
  // Passes the entry of the reader's record, if it has one, to the sink, or returns why it is
  // rejected. `line` is that of the reader, but counted through the whole input.
  Status Parse(RecordReader* reader, const Line& line);
  // Passes each sentence to the sink once.
  void Note(uint64_t line, std::string_view sentence);

  LoadFormat format() const { return kind_.format; }
  bool EncodesJson() const {
    return IsJson() || options_.compares() || options_.updates_words ||
           (kind_.table && (of_items_ || kind_.fields.has_word_members()));
  }
  // The records so far, valid or not, without empty ones.
  uint64_t rows() const { return rows_; }
  const NumberTally& numbers() const { return numbers_; }
  // Whether the input seems to end in the middle of this record, for which Parse gave `parsed`.
  bool IsCutOff(const Line& line, const Status& parsed) const;
  // With --replace or --sync: the first lines of a text list.
  const std::string& sample() const { return sample_; }

 private:
  bool IsJson() const { return format() == LoadFormat::kNdjson || format() == LoadFormat::kJson; }
  // Longer lines and JSON values are rejected unread.
  size_t RecordBytesMax() const;
  Status TakeRow(const Line& line, std::string_view text);
  Status TakeRecord(const Line& line, std::string_view text);
  Status TakeDumpedRecord(const Line& line, std::string_view text, ItemObject dumped);
  Status AddRecordToPatch(ItemObject* patch) const;
  void MakeRoomForSyncTag(const Line& line, Item* item);
  Status FitToSync(ItemLine* parsed) const;
  Status TakeText(const Line& line, std::string_view text);
  Status TakeWord(const Line& line, ItemObject* entry);
  Status TakeItem(const Line& line, std::string_view text, ItemLine* parsed);
  Status TakePatch(const Line& line, std::string_view text);
  Status TakeJson(const Line& line, std::string_view text);
  std::string_view Encode(std::string_view word, uint64_t weight);
  void NoteRepeatedId(const Line& line, const Item& item);
  void NoteIgnoredMembers(const Line& line, std::string_view text);

  const LoadOptions& options_;
  Sink& sink_;
  ListKind kind_;
  std::vector<std::string> field_names_;
  std::optional<RecordRules> in_force_;
  std::optional<std::vector<std::string>> sources_;  // of the edits
  bool notes_edits_ = false, of_items_ = false;
  RecordReader* reader_ = nullptr;  // of the last Parse
  ItemLine row_;
  std::string encoded_, sample_;
  uint64_t rows_ = 0;
  NumberTally numbers_;
  bool noted_members_ = false;
  std::set<std::string, std::less<>> noted_;
  std::unordered_set<size_t> ids_;  // hashes of the first ids
};

}  // namespace trifecta::cmd

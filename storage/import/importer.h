// Turns the bytes of a file into writes, for the CLI, bulk requests and previews alike.
//
// Open decides on a plan, or refuses the file. Begin and Next then give each line, value or row,
// with the write that it stands for, or with the reason for its rejection.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/format/file_text.h"
#include "storage/import/import_plan.h"
#include "storage/import/seen_keys.h"

namespace trifecta {

// The weight of the first entry of a ranked list. Each further one gets one less.
inline constexpr uint64_t kFirstRankWeight = 1'000'000'000;

// The parts of a bulk line with a record that is only named.
inline constexpr std::string_view kNamedId = R"({"id":)", kNamedRecord = R"(,"record":)",
                                  kNamedRowEnd = R"(,"origin":{"row":true}})";

// One thread.
class Importer {
 public:
  enum Outcome : uint8_t { kWrite, kRejected, kEmpty, kOmitted };

  explicit Importer(ImportOptions options);
  Importer(const Importer&) = delete;
  Importer& operator=(const Importer&) = delete;

  // Examines the beginning of `text`, which is open. It fails only if the text does: see the plan's
  // refusal. Declared lines, which may come slowly, need no Open, nor does a declared array of the
  // API's entries.
  Status Open(FileText* text);
  const ImportPlan& plan() const { return plan_; }
  const ImportOptions& options() const { return options_; }

  // These three may be called at any time. The first converts the current line again.

  // The collection holds items, so a word becomes the item with that id and text.
  void ReadItems();
  // The fields that the collection has when the next writes reach it. They may be null.
  void Follow(std::shared_ptr<const RecordRules> fields);
  // A node will derive the items, so a record that it would read alike is only named.
  void LeaveDerivationToNode() { leaves_derivation_ = true; }

  // Receives the remarks and losses of each line. The same one may come for many.
  NoteSink on_finding = IgnoreNote;
  // If it is set before Begin, it receives all bytes of an overlong line or row, in pieces.
  std::function<void(std::string_view piece)> on_overlong;

  // `text` gives the file from its start. False if it is no array, although it was declared one.
  bool Begin(ByteSource text, size_t bytes_max = kLineBytesMax);
  // Moves to the next line. Those before ImportOptions::first_line are omitted. False at the end,
  // and after a failure: see status().
  bool Next();
  Status status() const;
  // The lines, values or rows so far, valid or not, without the empty ones.
  uint64_t rows() const { return rows_; }

  // The rest is about the current line, and valid until the next call of Next.

  Outcome outcome() const { return outcome_; }
  const Line& line() const { return reader_->line(); }
  // Without a carriage return or a byte order mark.
  std::string_view text() const { return text_; }
  // Why it is rejected.
  const Status& problem() const { return problem_; }
  // Whether the file seems to end in the middle of it.
  bool IsCutOff() const;

  // The word or the id of a write. That of a declared format still has to be validated.
  std::string_view key() const { return key_; }
  // Its other parts. That of a word has no text.
  const ItemObject& entry() const { return entry_; }
  // Whether it has only an id and a text, because a node is to derive it.
  bool is_named() const { return !record_.empty(); }
  void IgnoreBlock() { entry_.blocked.reset(); }
  // The write as a line of a bulk request. If it is `canonical`, equal entries have equal bytes.
  std::string_view ToJson(bool canonical);
  // Whether a word, a tab and a weight cannot say all that the file's lines may have.
  bool needs_json() const;

 private:
  void Try(FileText* text);
  Status Convert();
  Status ConvertLine(WordLines* shape);
  Status ConvertDeclared();
  Status ConvertWord(const RecordRules& fields);
  Status ConvertItem(const RecordRules& fields);
  Status ConvertPatch(std::string_view json);
  Status ConvertRecord(const RecordRules& fields);
  Status ConvertNamingRecord();
  Status ConvertDumped(ItemObject dumped);
  Status Omit(Outcome outcome = kOmitted);
  Status TakeWord(const Fields& fields);
  Status TakeItem();
  Status TakeUpdate();
  Status FitToOperation();
  Status AddTag();
  Status CheckRepeat();
  void Note(Finding finding);

  const RecordRules& rules() const { return plan_.fields() ? *plan_.fields() : options_.given; }
  bool adds() const { return options_.use() == TableUse::kAdd; }
  bool is_json() const { return !is_table_ && !std::holds_alternative<WordLines>(plan_.shape); }
  bool has_own_fields() const { return !options_.is_declared && !options_.followed; }

  const ImportOptions options_;
  ImportPlan plan_;
  std::optional<RecordReader> reader_;
  size_t bytes_max_ = 0;
  bool of_items_ = false, is_table_ = false, leaves_derivation_ = false;
  std::shared_ptr<const RecordRules> collection_;
  bool has_edits_ = false;  // the collection's fields derive other items than the plan's
  std::optional<std::vector<std::string>> sources_;  // of those edits
  std::vector<std::string> field_names_;
  const NoteSink note_ = [this](const Finding& finding) { Note(finding); };

  SeenKeys seen_;
  bool is_trial_ = false, counts_rows_ = false;  // the first column of the table does
  uint64_t rows_ = 0, sum_ = 0;                  // of the weights of a list
  uint64_t repeats_ = 0;                         // of words without a weight, in a trial
  std::string repeated_;                         // the first of those
  Status failure_;

  Outcome outcome_ = kEmpty;
  std::string_view text_, key_;
  ItemObject entry_;
  bool is_verbatim_ = false;  // a bulk request may hold `text_` as it is
  std::string json_;          // of a patch
  std::string record_;        // that is only named
  Status problem_;
  Finding ambiguity_;
};

}  // namespace trifecta

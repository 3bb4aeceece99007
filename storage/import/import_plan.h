// What an importer is asked to do, and how it has decided to read its file.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "storage/import/field_choice.h"
#include "storage/import/record_reader.h"
#include "storage/import/value_shape.h"

namespace trifecta {

enum class FileFormat : uint8_t {
  kAuto,       // the beginning of the file decides
  kLines,      // a word, or a word, a tab and its weight
  kCounts,     // a number and a word, or a word and a number
  kNdjson,     // a JSON value on each line
  kJsonArray,  // exactly one
  kJson,       // in any layout
  kCsv,        // a table with any separator
  kTsv,
  kXlsx,
};

enum class ImportOp : uint8_t { kAdd, kDelete, kIncrement, kUpdate };

struct ImportOptions {
  // For a write by the rules of a collection.
  void Follow(const RecordRules& stored);

  ImportOp op = ImportOp::kAdd;
  FileFormat format = FileFormat::kAuto;
  // A content type has named the format. Lines and JSON are then read as strictly as by the API.
  bool is_declared = false;
  std::string name{};  // of the file
  char terminator = '\n';
  uint64_t first_line = 1;
  bool is_ranked = false;       // the order of the entries gives their weights
  uint64_t weight = kNoWeight;  // of each line that has none
  bool takes_last = false;      // of the entries with one key, whatever their differences

  RecordRules given{};         // by the user
  bool names_columns = false;  // the user has, if only as the collection does
  bool are_records = false;    // each row or object is one, even if it has the form of the API
  bool needs_records = false;  // an update takes no patch in the form of the API
  std::optional<RecordRules> followed{};  // read the records, so that no fields are chosen
  LoadHistory history{};
  bool has_items = false;            // the collection
  bool has_private_records = false;  // likewise
  ValueShape values{};               // likewise, for an update
  bool deletes_unlisted = false;     // so that a misread file would delete entries
  bool accepts_loss = false;
  std::string added_tag{};  // to each item
  // Whether the collection has that word. It may be null.
  std::function<bool(std::string_view word)> has_word{};

  TableUse use() const {
    if (op == ImportOp::kAdd || (op == ImportOp::kUpdate && !given.patches)) return TableUse::kAdd;
    return op == ImportOp::kDelete ? TableUse::kDelete : TableUse::kIncrement;
  }
  // Whether a file that has the collection's stored columns is read by them.
  bool recalls_fields() const {
    return history.stored && (op == ImportOp::kAdd || !given.has_column_flags());
  }
};

struct WordLines {
  enum Number : uint8_t { kAfterTab, kBefore, kBehind };

  Number number = kAfterTab;
  bool is_exact = false;     // as a dump is: spaces stay, and every line is a word
  bool keeps_marks = false;  // a word may begin with U+FEFF
  std::string_view comment_mark{};
  WeightColumn weights{};
};

// Strings, and objects with the members of the API or those that `fields` name.
struct ApiEntries {
  RecordRules fields{};
};

struct Patches {};

struct ImportPlan {
  Layout layout{};
  std::variant<WordLines, ApiEntries, Patches, Records> shape{};
  bool has_items = false;

  // The rest is for messages.

  std::string name{};  // of the layout, such as "a JSON array of strings"; empty if none was found
  Finding refusal{};   // an ambiguity; empty if the file can be read
  std::vector<Finding> remarks{};
  // Of items. A refused file of words has only suggested fields.
  FieldChoice choice{};
  std::optional<RecordSample> sample{};          // if the choice has needed one
  bool is_dump = false;                          // of items
  bool follows_stored = false;                   // JSON objects have the collection's fields
  Fields shown{};                                // the members of JSON that are read
  std::vector<std::string> members{}, unread{};  // all of them, and the others
  std::vector<std::string> text_paths{};         // that could have the words which were not found

  bool is_refused() const { return !refusal.empty(); }
  // Null unless the file is a table.
  const TablePlan* table() const {
    const auto* const records = std::get_if<Records>(&shape);
    return records != nullptr && records->table ? &*records->table : nullptr;
  }
  // Null unless the shape has any.
  const RecordRules* fields() const {
    if (const auto* const records = std::get_if<Records>(&shape)) return &records->rules();
    const auto* const entries = std::get_if<ApiEntries>(&shape);
    return entries == nullptr ? nullptr : &entries->fields;
  }
  // The fields that were chosen for records, as a setting; empty if there are none.
  std::string setting() const { return sample && !is_dump ? SettingOfFields(choice.fields) : ""; }

  ImportPlan& Refuse(Finding reason) {
    refusal = std::move(reason);
    refusal.kind = Finding::kAmbiguity;
    return *this;
  }
};

}  // namespace trifecta

// The conversion of a record, which is a table's row or a JSON object, to an entry.
#pragma once

#include <cstdint>
#include <forward_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/record/entry_json.h"
#include "storage/record/finding.h"
#include "storage/record/record_rules.h"

namespace trifecta {

struct RecordField {
  std::string_view name;
  std::string_view content;  // empty if the record lacks it
  // Of tags: what precedes their '='. None if the content has whole tags.
  std::optional<std::string_view> tag_name{};
  std::string exact_values{};  // of an exact tag in JSON, in place of `content`: FindExactValues
  Status problem{};            // why it cannot be read
  bool is_json = false;        // even in a row
};

// The fields of a record by their roles.
struct Record {
  bool is_json = false;  // contents are valid JSON, not cells
  bool is_item = false;
  RecordField text{};
  std::optional<RecordField> id{};
  std::optional<uint64_t> weight{};
  PerMember<std::vector<RecordField>> members{};
  std::vector<RecordField> joined{};  // further parts of the text
  std::vector<RecordField> id_parts{};
  Leniency leniency = Leniency::kNone;
  bool is_partial = false;  // to be merged, so its members get notes even if it has no text
  Status weight_problem{};
  std::span<const std::string> present_tags{};  // of the item, which get room before others
  std::forward_list<std::string> cells{};       // owns contents that had to be decoded
};

// A word becomes the entry's text. The id of an item defaults to its text, and an item without a
// text has only an id, a weight and an expiry, unless `search` is to give it one. Each string of
// the details has the name of its field. Only the limits of details, of JSON, of aliases and of
// tags are applied. A part that the record's leniency lets fail is among the entry's faults.
Status ConvertRecord(const Record& record, const RecordRules& fields, const NoteSink& note,
                     ItemObject* entry);

}  // namespace trifecta

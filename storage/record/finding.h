// What a user should know about a file or a record. Code branches on the kind, never on the
// sentence. A sentence names no flag of the CLI: cmd/load/field_notes.h adds that advice.
#pragma once

#include <cstdint>
#include <functional>
#include <iterator>
#include <string>
#include <string_view>

namespace trifecta {

struct Finding {
  enum Kind : uint8_t {
    kRemark,
    // About one record.
    kLoss,              // a part of the record is not in its item
    kUnreadableMember,  // likewise, because `column` has the wrong type for `role`
    kOversizedRecord,
    kFractionalId,
    kUnreadArray,
    kUnsplitList,  // `value` is the likely separator
    // About the choice of fields.
    kGuess,
    kInvalidWeights,
    kRivalWeights,
    kMass,         // `column` is named like a weight, but seems to be in grams
    kNoUpdateId,   // no column identifies the items to update
    kNoUniqueId,   // the id that `value` describes would merge different records
    kNumberedIds,  // the records cannot tell which of the items with one id they mean
    kRenamedExactTag,
    kAbsentExactTag,  // `value` is the name of the tag
    kAbsentRole,      // a table lacks `column`, which has `role`
    kOneCoordinate,
    kPublicValue,  // visitors would see `column`
    kUnpublished,  // the private `column` has `value`, such as "draft"
    kOtherSheets,  // a workbook has several, and none was named
    // About all records.
    kNoNumbers,  // no cell of `column` has given a number
  };

  // For the preview. DO NOT CHANGE the names.
  std::string_view kind_name() const {
    constexpr std::string_view kNames[] = {"remark",           "loss",          "unreadable_member",
                                           "oversized_record", "fractional_id", "unread_array",
                                           "unsplit_list",     "guess",         "invalid_weights",
                                           "rival_weights",    "mass",          "no_update_id",
                                           "no_unique_id",     "numbered_ids",  "renamed_exact_tag",
                                           "absent_exact_tag", "absent_role",   "one_coordinate",
                                           "public_value",     "unpublished",   "other_sheets",
                                           "no_numbers"};
    static_assert(std::size(kNames) == kNoNumbers + 1);
    return kNames[kind];
  }
  bool empty() const { return sentence.empty(); }
  bool is_loss() const { return kind == kLoss || kind == kUnreadableMember; }

  std::string sentence{};
  Kind kind = kRemark;
  // What would settle it, if anything: a member of the setting `fields`, and a column.
  std::string_view role{};
  std::string column{}, value{};
  uint64_t line = 0;  // from 1; 0 if it is about the whole file
};

// Receives the findings about the current record. The same one may come for many records.
using NoteSink = std::function<void(const Finding&)>;

inline void IgnoreNote(const Finding& /*finding*/) {}

}  // namespace trifecta

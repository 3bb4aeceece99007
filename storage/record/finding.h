// What a user should know about a file or a record. Its kind alone decides the outcome of a load.
// Code branches on the kind and the topic, never on the sentence. A sentence names no flag of the
// CLI: cmd/load/plan_notes.h adds that advice.
#pragma once

#include <cstdint>
#include <functional>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>

namespace trifecta {

struct Finding {
  enum Kind : uint8_t {
    kRemark,
    kAmbiguity,  // refuses the file, or its line once others have been stored
    kLoss,       // a part of the record is not stored, which fails the load's status
  };
  enum Topic : uint8_t {
    kGeneral,
    // About one record.
    kUnreadableMember,  // `column` has the wrong type for `role`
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
    kNoNumbers,    // no cell of `column` has given a number
    kFewNumbers,   // some have not
    kInvalidPart,  // of the record on `line`
    // About the file.
    kOption,  // the option `role` of a load, such as "encoding", with `value` would settle it
    kFilter,  // the shell command `value` would make a list of it
  };

  // DO NOT CHANGE the names.
  static constexpr std::string_view kKindNames[] = {"remark", "ambiguity", "loss"};
  static constexpr std::string_view kTopicNames[] = {"",
                                                     "unreadable_member",
                                                     "oversized_record",
                                                     "fractional_id",
                                                     "unread_array",
                                                     "unsplit_list",
                                                     "guess",
                                                     "invalid_weights",
                                                     "rival_weights",
                                                     "mass",
                                                     "no_update_id",
                                                     "no_unique_id",
                                                     "numbered_ids",
                                                     "renamed_exact_tag",
                                                     "absent_exact_tag",
                                                     "absent_role",
                                                     "one_coordinate",
                                                     "public_value",
                                                     "unpublished",
                                                     "other_sheets",
                                                     "no_numbers",
                                                     "few_numbers",
                                                     "invalid_part",
                                                     "option",
                                                     "filter"};
  static_assert(std::size(kTopicNames) == kFilter + 1);

  static Finding OfOption(std::string sentence, std::string_view option, std::string value,
                          Kind kind = kAmbiguity) {
    return {std::move(sentence), kind, kOption, option, "", std::move(value)};
  }

  static Finding OfRole(std::string sentence, std::string_view role, Kind kind = kRemark) {
    return {std::move(sentence), kind, kGeneral, role};
  }
  // In the API, it is called the kind.
  std::string_view name() const {
    return topic == kGeneral ? kKindNames[kind] : kTopicNames[topic];
  }
  bool empty() const { return sentence.empty(); }

  std::string sentence{};
  Kind kind = kRemark;
  Topic topic = kGeneral;
  // What would settle it, if anything: a member of the setting `fields`, and a column.
  std::string_view role{};
  std::string column{}, value{};
  uint64_t line = 0;   // from 1; 0 if it is about the whole file
  uint64_t count = 1;  // of the records or cells that it is about
};

// Receives the findings about the current record. The same one may come for many records.
using NoteSink = std::function<void(const Finding&)>;

inline void IgnoreNote(const Finding& /*finding*/) {}

}  // namespace trifecta

// The record that an item was derived from, and how it was. Both are tagged fields of the item's
// body (docs/internals/disk-format.md, "Records"). They are no rows of kItemMembers, because
// searches print every row.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/item.h"

namespace trifecta {

// The numbers of the fields. DO NOT CHANGE.
inline constexpr size_t kRecordField = 64, kOriginField = 65;
inline constexpr size_t kRecordBytesMax = kItemValueBytesMax;
// Of Origin::edited: enough to have added every tag of an item.
inline constexpr size_t kEditBytesMax = kItemTagBytesMax + 512;
// Beyond this, the edits of single details or numbers become one edit of their member.
inline constexpr size_t kSingleEditBytesMax = 2304;
// The roles and the size of Origin::sources.
inline constexpr std::string_view kSourceRoles[] = {
    "text", "aliases", "details", "tags", "value", "location", "weight", "order", "numbers"};
inline constexpr size_t kSourceBytesMax = 1024;
// What a body leaves free for a revision, an expiry and the names of all parts.
inline constexpr size_t kOriginSlackBytes = 256;

struct Origin {
  // DO NOT CHANGE.
  enum Flag : uint8_t {
    kValueIsRecord = 1,
    kRow = 2,  // the record's strings are cells of a table
    // The member `search` of the setting `fields` has put strings into these. Only releases before
    // protocol 6 have made aliases of them.
    kSearchedText = 4,
    kSearchedAliases = 8,
    kSearchedDetails = 16,
    kCutDetails = 32,  // some of their words have found no room
  };

  // Of the setting `fields` that has made the item; 0 if that is unknown. The item is stale if the
  // setting has a later one.
  uint64_t revision = 0;
  uint8_t flags = 0;
  uint64_t weight = 0;  // that the record gave
  // What direct writes have changed: the names of parts, such as "text"; "+TAG" or "-TAG";
  // "=NAME" for the details of that name; and "#NAME" for that number.
  std::vector<std::string> edited{};
  // The names of the parts that the record could not give.
  std::vector<std::string> failed{};
  // What a load has read for the edits, such as "aliases=codes". It is empty if they are all direct
  // writes, and absent if that is unknown.
  std::optional<std::vector<std::string>> sources{};

  // Of an Item or an ItemView. An item without the field has the default.
  static Origin Of(const auto& item) { return Decode(item.field(kOriginField)); }
  static Origin Decode(std::string_view bytes);
  std::string Encode() const;

  bool Has(Flag flag) const { return (flags & flag) != 0; }
  void Set(Flag flag, bool is_set) { flags = is_set ? flags | flag : flags & ~flag; }
  bool IsEdited(std::string_view edit) const;
  bool HasEditedDetails() const;  // all of them, or those of a name
  void AddEdit(std::string_view edit);
  // Replaces the edits of single details by one of them all.
  void JoinDetailEdits();
  bool operator==(const Origin&) const = default;
};

// Minified JSON; empty if the Item or ItemView keeps none.
std::string_view RecordOf(const auto& item) {
  if (const std::string_view record = item.field(kRecordField); !record.empty()) return record;
  return Origin::Of(item).Has(Origin::kValueIsRecord) ? item.field(kValueMember.number) : "";
}

// Sets both fields. `record` may be empty, and may point into the item. Origin::kValueIsRecord
// stays only if it is true.
void SetOrigin(Origin origin, std::string_view record, Item* item);

// Drops the record if it is too large, or leaves the body no room for a longer origin. Returns
// whether it has.
bool DropOversizedRecord(Item* item);

// Notes in the origin of `to`, which keeps a record, how it differs from `from`, apart from the
// weight and the expiry. If the value is the record, a change of it changes the record, and makes
// the item stale.
void NoteEdits(const Item& from, Item* to);
// Notes whether `weight`, which a write has given to an item with a record, is not that of the
// record.
void NoteGivenWeight(uint64_t weight, Item* item);

// Marks are tokens of the index that no request can name. An item has one for its revision, and
// these if it keeps a record, if a part has failed, and if details or numbers were cut.
inline constexpr std::string_view kRecordMark = "k", kFailedMark = "f", kCutMark = "c";
std::string RevisionMark(uint64_t revision);
std::vector<std::string> MarksOf(const ItemView& item);

}  // namespace trifecta

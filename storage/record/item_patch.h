// Partial updates of items: a JSON Merge Patch (RFC 7396), plus `add_tags` and `remove_tags`.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "storage/record/entry_json.h"

namespace trifecta {

// Enough to replace every member of the largest item, even with escapes.
inline constexpr size_t kPatchBytesMax = 512 << 10;

// What a patch does to the body of an item. For {"aliases":null,"value":{"a":1}}, `names` has the
// aliases and the value, and `parts` has only the value.
struct ItemPatch {
  // The text unless it is kept, and the new content of each named member. That of a JSON member is
  // merged into the stored one.
  Item parts;
  PerMember<bool> names{};
  std::vector<std::string> add_tags, remove_tags;
  std::string text;  // as it was given, which nodes exchange
  uint64_t ttl = 0;  // unless 0, whoever applies the patch sets the expiry by it
  // Members that replace their namesakes in the item's record. Empty if there are none.
  std::string record{};
  bool is_row = false;           // their strings are cells
  bool has_only_record = false;  // so it is a merge
  // Set if that is an object, unless "details" differs from it: see MergeNamedDetails.
  std::optional<std::vector<Detail>> detail_changes{};
  // Set if "numbers" is an object: the names that it replaces or removes.
  std::optional<std::vector<std::string>> number_changes{};
  // Those of its parts, as in Origin. Without that member, a patch is a direct write unless it is a
  // load's row.
  std::optional<std::vector<std::string>> sources{};
};

// Checks all that does not depend on the stored item. The record has the ID, the patch, and
// the text and weight if the patch sets them. Fails like ParseItemObject.
Result<ItemObject> ParseItemPatch(std::string_view text, std::string_view known_id = {});

// ParseWordRecord for a patch, which has the value and the expiry that it names.
Result<ItemObject> ParseWordPatch(std::string_view text, std::string_view known = {});

// The patched item, or why it is invalid. Tags are replaced, then removed, then added. The changes
// become edits of the item's origin. `patch.record` is left to the caller.
Result<Item> ApplyItemPatch(const ItemView& item, const ItemPatch& patch);

// The text of a patch with that JSON as the member "sources" of its origin.
std::string WithSources(std::string_view patch, std::string_view sources);

// RFC 7396, for valid documents; an empty `target` is an absent one. Members keep their order, and
// numbers and strings their spelling.
std::string MergePatch(std::string_view target, std::string_view patch);

}  // namespace trifecta

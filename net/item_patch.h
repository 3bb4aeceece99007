// Partial updates of items: a JSON Merge Patch (RFC 7396), plus `add_tags` and `remove_tags`.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "net/entry_json.h"

namespace trifecta::net {

// Enough to replace every member of the largest item, even with escapes.
inline constexpr size_t kPatchBytesMax = 48 << 10;

// Checks all that does not depend on the stored item. The record has the ID, the patch, and the
// text and weight if the patch sets them. Fails like ParseItemObject.
Result<ItemObject> ParseItemPatch(std::string_view text, std::string_view known_id = {});

// The patched item, or why it is invalid. Tags are replaced, then removed, then added.
Result<Item> ApplyItemPatch(const ItemView& item, std::string_view patch);

// RFC 7396, for valid documents; an empty `target` is an absent one. Members keep their order, and
// numbers and strings their spelling.
std::string MergePatch(std::string_view target, std::string_view patch);

}  // namespace trifecta::net

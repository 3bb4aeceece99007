// The numbers of an item that only searches read: the hash of its group, and the numbers of its
// record that the fields do not declare.
//
// No JSON shows them. A node sets them as the last step of each write, in the room that the item
// has left, so they never make a write fail.
#pragma once

#include <string>
#include <string_view>

#include "storage/base/item.h"
#include "storage/record/record_rules.h"

namespace trifecta {

// Replaces the item's kInternalNumbersField. The item is otherwise complete.
void SetInternalNumbers(const RecordRules& fields, Item* item);

// The name under which items store the undeclared number at `path`; empty if they cannot.
std::string UndeclaredNumberName(std::string_view path);

}  // namespace trifecta

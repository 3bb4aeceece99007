// Reads the items that a query selects by id. They are so few that it needs no index.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "storage/match/deadline.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// `record` is null for an item that lies below the active memtables. Returns whether to go on.
using SelectedItemVisitor =
    std::function<bool(std::string_view key, const WordState& state, const MemtableRecord* record)>;

// Visits those that exist, in the order of `ids`, which ascend. Inside a guard of the epoch.
Status VisitSelectedItems(const View& view, std::string_view lead, std::span<const std::string> ids,
                          Deadline* deadline, const SelectedItemVisitor& visit);

}  // namespace trifecta::storage

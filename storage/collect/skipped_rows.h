// The rows of segments that a count must skip: those of the keys in the memtables, and of excluded
// ids. With them, a count need not read the id of each match.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "storage/base/page.h"
#include "storage/scan/part_rows.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// By segment, a bit for each row. A segment without such rows has no bits.
using SkippedRows = std::vector<std::vector<uint64_t>>;

// Returns the rows of `keys`, which have the `hashes` and begin with `lead`. `cache` belongs to any
// part of the view's index. Returns nothing if a read fails, or if more than `lookups_max` keys are
// not in the cache. The keys that it did look up are cached even then.
std::optional<SkippedRows> FindSkippedRows(const View& view, std::string_view lead,
                                           const Page& keys, std::span<const uint64_t> hashes,
                                           size_t lookups_max, PartRows* cache);

}  // namespace trifecta::storage

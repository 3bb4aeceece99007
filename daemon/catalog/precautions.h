// Until its lease ends, a node shows items by the former fields, although other nodes already
// derive them by the new ones. A change that gives a hidden path a role therefore has two steps.
// Pure. See docs/internals/records.md.
#pragma once

#include <optional>
#include <string_view>

#include "daemon/catalog/catalog.h"

namespace trifecta::replication {

// The change of `record` that every node must know before any node uses the setting `next` as its
// fields. It only withholds more. There is none if an old lease does no harm. It is empty if the
// record withholds enough, which a node may have yet to learn.
std::optional<net::SettingValues> PrecautionsFor(const CatalogRecord& record,
                                                 std::string_view next);

}  // namespace trifecta::replication

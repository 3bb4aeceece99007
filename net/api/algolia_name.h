// The collection that the name of an index of Algolia's stands for.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "storage/base/status.h"

namespace trifecta::net {

// What Algolia's clients append to an application ID such as "db.example:8000/" to get its host.
inline constexpr std::string_view kIndexHostSuffixes[] = {
    "/.algolia.net", "/-dsn.algolia.net", "/-1.algolianet.com", "/-2.algolianet.com",
    "/-3.algolianet.com"};

inline constexpr size_t kIndexNameBytesMax = 256;

// The name in lower case, if a collection can have that. Otherwise its beginning and its hash.
// DO NOT CHANGE the result: collections, tokens and keys have it. Fails with kInvalidArgument.
Result<std::string> CollectionOfIndex(std::string_view index);

// Names that differ only in case have one collection, but are different indexes to Algolia. Fails
// with kInvalidArgument if `sent` is such a variant of the `stored` name in the setting `algolia`.
// Any other stored name, as in a backup that was restored under another one, rules out nothing.
Status CheckIndexSpelling(std::string_view sent, std::string_view stored);

}  // namespace trifecta::net

// What a collection says of records. It is apart from fields.h, so that a change of that header
// does not recompile the catalog and replication.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

namespace trifecta {

struct RecordRules;

struct Mapping {
  std::string_view fields;  // that setting
  bool splits_tags = true;  // the setting `tag_strings`
  bool keeps_records = false;
  uint64_t revision = 0;
  bool search_gives_aliases = false;
  bool gives_leaves = true;
  bool derives = false;  // stale items are derived again

  // Requests take the result from their collection's Schema instead.
  std::shared_ptr<const RecordRules> Parse() const;
};

}  // namespace trifecta

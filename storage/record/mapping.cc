#include "storage/record/mapping.h"

#include <utility>

#include "storage/record/record_rules.h"

namespace trifecta {

std::shared_ptr<const RecordRules> Mapping::Parse() const {
  RecordRules parsed = RecordRules::Of(FieldsOfSetting(fields));
  parsed.splits_all = splits_tags;
  parsed.keeps_records = keeps_records;
  parsed.revision = revision;
  parsed.search_gives_aliases = search_gives_aliases;
  parsed.gives_leaves = gives_leaves;
  parsed.derives = derives;
  return std::make_shared<const RecordRules>(std::move(parsed));
}

}  // namespace trifecta

#include "storage/record/mapping.h"

#include <string>
#include <utility>

#include "storage/record/record_rules.h"

namespace trifecta {

std::shared_ptr<const RecordRules> Mapping::Parse() const {
  thread_local std::string text;
  thread_local std::shared_ptr<const RecordRules> last;
  if (last == nullptr || text != fields || last->splits_all != splits_tags ||
      last->keeps_records != keeps_records || last->revision != revision ||
      last->names_details != names_details || last->search_gives_aliases != search_gives_aliases) {
    RecordRules parsed = RecordRules::Of(FieldsOfSetting(text = fields));
    parsed.splits_all = splits_tags;
    parsed.keeps_records = keeps_records;
    parsed.revision = revision;
    parsed.names_details = names_details;
    parsed.search_gives_aliases = search_gives_aliases;
    last = std::make_shared<const RecordRules>(std::move(parsed));
  }
  return last;
}

}  // namespace trifecta

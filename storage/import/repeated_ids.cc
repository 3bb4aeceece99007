#include "storage/import/repeated_ids.h"

#include <functional>

#include "storage/base/text.h"

namespace trifecta {

Status RepeatedIds::Number(std::string_view record, std::string* id) {
  if (++count_ > kNumberedRecordsMax) {
    return {StatusCode::kInvalidItem,
            StrCat("repeated ids are numbered in at most ", kNumberedRecordsMax,
                   " records; add a column of unique ids, and make it the id")};
  }
  const std::hash<std::string_view> hash;
  if (records_.Insert(hash(record)) && !ids_.Insert(hash(*id))) {
    uint32_t& last = last_by_id_.try_emplace(hash(*id), 1).first->second;
    // Another record may have "Bolt|2" as its own id.
    while (!ids_.Insert(hash(StrCat(*id, '|', ++last)))) continue;
    by_record_[hash(record)] = last;
  }
  if (const auto found = by_record_.find(hash(record)); found != by_record_.end())
    StrAppend(id, '|', found->second);
  return Status::Ok();
}

}  // namespace trifecta

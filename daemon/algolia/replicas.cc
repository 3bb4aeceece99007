#include "daemon/algolia/replicas.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "daemon/algolia/handlers.h"
#include "daemon/api/parameters.h"
#include "net/api/algolia_name.h"
#include "storage/base/text.h"

namespace trifecta::daemon::algolia {
namespace {

// Of a name in a valid setting.
Index IndexNamed(const std::string& name) {
  const Result<std::string> collection = net::CollectionOfIndex(name);
  assert(collection.ok());
  return {name, collection.ok() ? *collection : ""};
}

Result<bool> HasRecords(const IndexCall& call, const Index& index, const CatalogRecord& record) {
  if (!record.exists) return false;
  const Result<uint64_t> count = call.context.coordinator->Count(
      LeadOfWords(index.collection, record.generation), call.Part());
  return count.ok() ? Result<bool>(*count > 0) : count.status();
}

Status SetPrimary(const IndexCall& call, const Index& replica, const std::string& primary) {
  return ChangeIndex(call, replica, [&](const CatalogRecord& record) -> Result<net::SettingValues> {
    net::IndexSetting index = IndexSettingOf(record);
    if (index.name.empty()) index.name = replica.name;
    index.primary = primary;
    const Result<std::string> text = net::kIndexSetting.Parse(index.Json());
    if (!text.ok()) return text.status();
    return net::SettingValues{{std::string(net::kIndexSetting.name), *text}};
  });
}

Status CheckCanBeReplica(const IndexCall& call, const Index& replica) {
  const auto refuse = [&replica](std::string_view cause) {
    return InvalidArgument(StrCat(Shown(replica.name), " cannot be a replica: ", cause));
  };
  if (replica.collection == call.index.collection) return refuse("it is the index itself");
  TRIFECTA_RETURN_IF_ERROR(call.FindWritable(replica).status());
  const auto record = call.collections().ReadRecord(replica.collection, call.Part());
  const Result<bool> has_records =
      record.ok() ? HasRecords(call, replica, *record) : record.status();
  if (!has_records.ok()) return has_records.status();
  if (*has_records) return refuse("it has records; delete that index, or use another name");
  const net::IndexSetting index = IndexSettingOf(*record);
  if (!index.Replicas().empty()) return refuse("it has replicas of its own");
  const std::optional<Index> other = PrimaryOf(index);
  if (!other || other->collection == call.index.collection) return Status::Ok();
  const auto primary = call.collections().ReadRecord(other->collection, call.Part());
  if (!primary.ok() || !IndexSettingOf(*primary).ListsReplica(replica.collection))
    return primary.status();
  return refuse("another index lists it; remove it there first");
}

}  // namespace

std::optional<Index> PrimaryOf(const net::IndexSetting& index) {
  return index.primary.empty() ? std::nullopt : std::optional(IndexNamed(index.primary));
}

Status CheckIsNoReplica(const Scope& scope) {
  return IndexSettingOf(scope.record).primary.empty()
             ? Status::Ok()
             : Collections::CheckTakesEntries(scope.name, scope.record);
}

Status AdoptReplicas(IndexCall& call, const net::IndexSetting& after) {
  const std::vector<std::string> names = after.Replicas();
  if (!names.empty() && !after.primary.empty())
    return InvalidArgument("a replica cannot have replicas");
  for (const std::string& name : names) {
    const Result<Index> replica = call.Authorize(name, net::Permission::kWrite);
    TRIFECTA_RETURN_IF_ERROR(replica.ok() ? CheckCanBeReplica(call, *replica) : replica.status());
  }
  for (const std::string& name : names)
    TRIFECTA_RETURN_IF_ERROR(SetPrimary(call, IndexNamed(name), call.index.name));
  return Status::Ok();
}

Status DropReplicas(const IndexCall& call, const net::IndexSetting& before,
                    const net::IndexSetting& after) {
  for (const std::string& name : before.Replicas()) {
    const Index replica = IndexNamed(name);
    if (after.ListsReplica(replica.collection)) continue;
    const auto record = call.collections().ReadRecord(replica.collection, call.Part());
    if (!record.ok()) return record.status();
    const std::optional<Index> primary = PrimaryOf(IndexSettingOf(*record));
    if (!record->exists || !primary || primary->collection != call.index.collection) continue;
    // A write may have arrived while it became a replica. Its records must not be lost.
    const Result<bool> has_records = HasRecords(call, replica, *record);
    if (!has_records.ok()) return has_records.status();
    TRIFECTA_RETURN_IF_ERROR(
        *has_records ? SetPrimary(call, replica, "")
                     : call.collections().Drop(replica.collection, call.Part()).status());
  }
  return Status::Ok();
}

Result<std::vector<std::string>> SortedPathsOf(const IndexCall& call,
                                               const net::IndexSetting& index) {
  std::vector<std::string> paths;
  for (const std::string& name : index.Replicas()) {
    const auto record = call.collections().ReadRecord(IndexNamed(name).collection, call.Part());
    if (!record.ok()) return record.status();
    for (const std::string& key : IndexSettingOf(*record).Sort()) {
      std::string path = storage::SortName::Of(key).name;
      if (std::ranges::count(paths, path) == 0) paths.push_back(std::move(path));
    }
  }
  return paths;
}

}  // namespace trifecta::daemon::algolia

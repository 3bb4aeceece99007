#include "daemon/algolia/replicas.h"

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

Status NoReplica(const Index& index, std::string_view cause) {
  return InvalidArgument(StrCat(Shown(index.name), " cannot be a replica: ", cause));
}

constexpr std::string_view kHasPrimary =
    "it belongs to another index; remove it there, or delete it";

// Fails if its primary is neither `former` nor the new one.
Status SetPrimary(const IndexCall& call, const Index& replica, const std::string& former,
                  const std::string& primary) {
  return ChangeIndex(call, replica, [&](const CatalogRecord& record) -> Result<net::SettingValues> {
    net::IndexSetting index = IndexSettingOf(record);
    if (index.primary != former && index.primary != primary) return NoReplica(replica, kHasPrimary);
    if (index.name.empty()) index.name = replica.name;
    index.primary = primary;
    const Result<std::string> text = net::kIndexSetting.Parse(index.Json());
    if (!text.ok()) return text.status();
    return net::SettingValues{{std::string(net::kIndexSetting.name), *text}};
  });
}

// The latest record of an index that is to become a replica. Fails if the index has records.
Result<CatalogRecord> ReadEmpty(const IndexCall& call, const Index& replica) {
  Result<CatalogRecord> record = call.collections().ReadRecord(replica.collection, call.Part());
  const Result<bool> has_records =
      record.ok() ? HasRecords(call, replica, *record) : record.status();
  if (!has_records.ok()) return has_records.status();
  if (*has_records)
    return NoReplica(replica, "it has records; delete that index, or use another name");
  return record;
}

// Returns its present primary, or "".
Result<std::string> CheckCanBeReplica(const IndexCall& call, const Index& replica) {
  if (replica.collection == call.index.collection)
    return NoReplica(replica, "it is the index itself");
  TRIFECTA_RETURN_IF_ERROR(call.FindWritable(replica).status());
  const Result<CatalogRecord> record = ReadEmpty(call, replica);
  if (!record.ok()) return record.status();
  const net::IndexSetting index = IndexSettingOf(*record);
  if (!index.Replicas().empty()) return NoReplica(replica, "it has replicas of its own");
  const std::optional<Index> other = PrimaryOf(index);
  if (!other || other->collection == call.index.collection) return index.primary;
  // One that exists may be about to list it.
  const auto primary = call.collections().ReadRecord(other->collection, call.Part());
  if (!primary.ok()) return primary.status();
  if (primary->exists) return NoReplica(replica, kHasPrimary);
  return index.primary;
}

}  // namespace

std::optional<Index> PrimaryOf(const net::IndexSetting& index) {
  return index.primary.empty() ? std::nullopt : std::optional(IndexNamed(index.primary));
}

Status AdoptReplicas(IndexCall& call, const net::IndexSetting& after) {
  const std::vector<std::string> names = after.Replicas();
  if (!names.empty() && !after.primary.empty())
    return InvalidArgument("a replica cannot have replicas");
  std::vector<std::pair<Index, std::string>> adopted;  // with their former primaries
  for (const std::string& name : names) {
    const Result<Index> replica = call.Authorize(name, net::Permission::kWrite);
    const Result<std::string> former =
        replica.ok() ? CheckCanBeReplica(call, *replica) : replica.status();
    if (!former.ok()) return former.status();
    if (*former != call.index.name) adopted.emplace_back(*replica, *former);
  }
  if (adopted.empty()) return Status::Ok();
  Status status = call.Establish(call.index).status();
  for (const auto& [replica, former] : adopted) {
    if (status.ok()) status = SetPrimary(call, replica, former, call.index.name);
  }
  if (status.ok()) call.collections().AwaitLeases();
  // Other nodes have taken writes until they saw the change.
  for (const auto& [replica, former] : adopted) {
    if (status.ok()) status = ReadEmpty(call, replica).status();
  }
  // After any other failure, a retry goes on.
  for (const auto& [replica, former] : adopted) {
    if (status.code() == StatusCode::kInvalidArgument)
      (void)SetPrimary(call, replica, call.index.name, "");
  }
  return status;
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
        *has_records ? SetPrimary(call, replica, primary->name, "")
                     : call.collections().Drop(replica.collection, call.Part()).status());
  }
  return Status::Ok();
}

Result<std::vector<std::string>> SortedPathsOf(const IndexCall& call,
                                               const net::IndexSetting& index) {
  return index.SortedPaths([&call](const std::string& name) -> Result<net::IndexSetting> {
    const Result<CatalogRecord> record = call.collections().ReadRecord(name, call.Part());
    if (!record.ok()) return record.status();
    return IndexSettingOf(*record);
  });
}

}  // namespace trifecta::daemon::algolia

#include "cmd/backup/collection_export.h"

#include <algorithm>
#include <map>

#include "cmd/backup/backup_format.h"

namespace trifecta::cmd {
namespace {

net::WordObject EntryOfItem(const net::ExportedEntry& exported, uint64_t* format) {
  if (format != nullptr) *format = std::max(*format, ItemFormat(ProtocolNeedOf(*exported.item)));
  return {exported.word, exported.weight, {}, ItemField(*exported.item), exported.blocked};
}

}  // namespace

Status ExportCollection(net::Client* client, const std::string& name,
                        const std::function<Status(const net::WordObject& entry)>& sink,
                        bool raw_weights, uint64_t* format) {
  // The blocks are read before and after the words. With either read alone, a word that is blocked
  // or unblocked in between would be in neither list.
  std::map<std::string, net::WordObject> blocks;
  const auto keep = [&](const net::ExportedEntry& block) {
    net::WordObject& kept = blocks[block.word];
    kept = block.item ? EntryOfItem(block, format) : net::WordObject(block);
    kept.blocked = true;
    return Status::Ok();
  };
  const auto pass = [&](const net::ExportedEntry& entry) {
    return entry.item ? sink(EntryOfItem(entry, format)) : sink(entry);
  };
  client->Use({.collection = name, .raw_weights = raw_weights, .records = true});
  TRIFECTA_RETURN_IF_ERROR(client->ExportAll("", true, keep, true));
  client->Use({.collection = name,
               .generation = client->exported_generation(),
               .raw_weights = raw_weights,
               .records = client->scope().records});
  TRIFECTA_RETURN_IF_ERROR(client->ExportAll("", true, pass));
  const Status again = client->ExportAll("", true, keep, true);
  if (!again.ok() && !IsCollectionGone(client->problem())) return again;
  for (const auto& [word, block] : blocks) TRIFECTA_RETURN_IF_ERROR(sink(block));
  return Status::Ok();
}

bool IsCollectionGone(const net::Problem& problem) {
  return problem.code == "collection_not_found" || problem.code == "stale_generation";
}

}  // namespace trifecta::cmd

#include "cmd/backup/collection_export.h"

#include <map>

#include "cmd/backup/backup_format.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

WordObject EntryOfItem(const net::ExportedEntry& exported) {
  return {exported.word, exported.weight, {}, ItemField(*exported.item), exported.blocked};
}

}  // namespace

Status ExportCollection(net::Client* client, const std::string& name,
                        const std::function<Status(const WordObject& entry)>& sink,
                        bool raw_weights) {
  // The blocks are read before and after the words. With either read alone, a word that is blocked
  // or unblocked in between would be in neither list.
  std::map<std::string, WordObject> blocks;
  const auto keep = [&](const net::ExportedEntry& block) {
    WordObject& kept = blocks[block.word];
    kept = block.item ? EntryOfItem(block) : WordObject(block);
    kept.blocked = true;
    return Status::Ok();
  };
  const auto pass = [&](const net::ExportedEntry& entry) {
    return entry.item ? sink(EntryOfItem(entry)) : sink(entry);
  };
  const auto read = [&](const net::ExportSink& take, bool blocked) {
    std::string unknown;
    const Status status = client->ExportAll(
        "", true,
        [&](const net::ExportedEntry& entry) {
          unknown = entry.unknown_member;
          return unknown.empty() ? take(entry) : Status(StatusCode::kCancelled, "");
        },
        blocked);
    if (unknown.empty()) return status;
    return client->Outdated(StrCat("a backup would lack the member ", unknown, " of its entries"));
  };
  client->Use({.collection = name, .raw_weights = raw_weights, .records = true});
  TRIFECTA_RETURN_IF_ERROR(read(keep, true));
  client->Use({.collection = name,
               .generation = client->exported_generation(),
               .raw_weights = raw_weights,
               .records = true});
  TRIFECTA_RETURN_IF_ERROR(read(pass, false));
  const Status again = read(keep, true);
  if (!again.ok() && !IsCollectionGone(client->problem())) return again;
  for (const auto& [word, block] : blocks) TRIFECTA_RETURN_IF_ERROR(sink(block));
  return Status::Ok();
}

bool IsCollectionGone(const net::Problem& problem) {
  return problem.code == "collection_not_found" || problem.code == "stale_generation";
}

}  // namespace trifecta::cmd

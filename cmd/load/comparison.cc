#include "cmd/load/comparison.h"

#include <set>
#include <string>

namespace trifecta::cmd {

Status Comparison::Run(net::Client* client, std::optional<net::Problem>* problem) const {
  std::set<std::string, std::less<>> blocks;
  std::string last;
  Status taken;
  // An empty `end` follows all keys.
  const auto take_new_before = [&](std::string_view end) {
    while (!key().empty() && (end.empty() || key() < end))
      TRIFECTA_RETURN_IF_ERROR(take_listed(nullptr, blocks.contains(key())));
    return Status::Ok();
  };
  const auto take = [&](const net::ExportedEntry& entry) -> Status {
    // In another order, entries would be missed in the input, and deleted.
    if (entry.word <= last || entry.word.find('\t') != std::string::npos)
      return {StatusCode::kInternal, "the cluster returned entries out of order"};
    TRIFECTA_RETURN_IF_ERROR(take_new_before(last = entry.word));
    if (key() == entry.word) return take_listed(&entry, false);
    return take_unlisted ? take_unlisted(entry) : Status::Ok();
  };
  bool is_done = false;
  for (const bool of_blocks : {true, false}) {
    const auto sink = [&](const net::ExportedEntry& entry) {
      if (of_blocks) blocks.insert(entry.word);
      if (!of_blocks) taken = take(entry);
      is_done = !take_unlisted && key().empty();
      return is_done ? Status(StatusCode::kCancelled, "") : taken;
    };
    const Status read = client->ExportAll("", true, sink, of_blocks);
    if (!taken.ok() || is_done) return taken;
    if (!read.ok() && of_blocks && client->problem().code == "collection_not_found") break;
    if (!read.ok()) *problem = client->problem();
    TRIFECTA_RETURN_IF_ERROR(read);
    // The result is void if the collection is replaced, and nodes then refuse this generation.
    client->mutable_scope().generation = client->exported_generation();
  }
  return take_new_before("");
}

net::ClientOptions OptionsForComparison(net::ClientOptions options, bool records) {
  options.scope.records = records;
  if (options.consistency != "all") options.consistency = "quorum";
  options.scope.unparsed_exports = true;
  options.scope.repairs = "all";
  return options;
}

}  // namespace trifecta::cmd

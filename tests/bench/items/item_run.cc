#include "tests/bench/items/item_run.h"

#include <deque>
#include <filesystem>

#include "tests/bench/common/die.h"
#include "tests/bench/items/item_client.h"

namespace trifecta::bench {

std::vector<std::string> TypeQueries(std::span<const std::string> queries, size_t count,
                                     std::vector<size_t>* sources) {
  constexpr size_t kTypists = 32;
  std::vector<std::string> searches;
  std::deque<std::pair<size_t, size_t>> typists;  // a query's index, and its typed bytes
  for (size_t next = 0; searches.size() < count;) {
    while (typists.size() < kTypists && next < queries.size()) typists.emplace_back(next++, 0);
    if (typists.empty()) break;
    auto [index, typed] = typists.front();
    typists.pop_front();
    const std::string& query = queries[index];
    ++typed;
    while (IsWithinCharacter(query, typed)) ++typed;
    searches.push_back(query.substr(0, typed));
    if (sources != nullptr) sources->push_back(index);
    if (typed < query.size()) typists.emplace_back(index, typed);
  }
  return searches;
}

// A kept database is named after its content, so that a changed catalog is loaded again.
std::unique_ptr<Meilisearch> LoadedMeilisearch(const TypedCatalog& catalog, const ItemRun& run) {
  Items items = catalog.items;
  size_t number = 0, hash = 0;
  bool has_aliases = false;
  for (WeightedItem& item : items) {
    item.id = StrCat(number++);  // it allows few characters in an id
    has_aliases = has_aliases || !item.aliases.empty();
    hash = std::hash<std::string>()(
        StrCat(hash, item.text, item.weight, item.tag, StrJoin(item.aliases, "\n"), item.location));
  }
  const std::string directory = run.kept.empty()
                                    ? run.work.Fresh(StrCat("meilisearch-", items.size()))
                                    : StrCat(run.kept, "/", catalog.name, "-", hash);
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) Die(StrCat("cannot create ", directory, ": ", error.message()));
  auto server = std::make_unique<Meilisearch>(run.meilisearch, directory);
  if (server->Count() != items.size()) {
    run.Progress(catalog.name + ": loading Meilisearch");
    if (has_aliases) server->Configure(R"({"searchableAttributes":["text","aliases"]})");
    if (!items[0].location.empty()) {
      server->Configure(R"({"sortableAttributes":["_geo"],)"
                        R"("rankingRules":["words","typo","sort","weight:desc"]})");
    }
    LoadItems(items, *server);
  }
  return server;
}

}  // namespace trifecta::bench

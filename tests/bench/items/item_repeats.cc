// The server CPU of queries with repeated words or synonyms, beside the same queries without.
#include <set>

#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/die.h"
#include "tests/bench/items/item_run.h"
#include "tests/bench/items/metered_server.h"

namespace trifecta::bench {
namespace {

constexpr double kRepeatFactorMax = 10;

struct QueryPair {
  std::string title, query;
  size_t synonyms = 0, synonym_words = 0;  // for each term
  std::string ranking = "relevance";
};

std::vector<QueryPair> QueryPairs() {
  const auto after_the = [](size_t times, const char* rest) {
    return StrCat(StrJoin(std::vector<std::string>(times, "the"), " "), " ", rest);
  };
  const auto literal = [](const char* query) { return QueryPair{StrCat("`", query, "`"), query}; };
  constexpr char kNouns[] = "house night love world";
  return {literal("the lord of the rings"),
          literal("the man and the boy and the dog in the sun by the sea"),
          literal("the cat the dog the hen the fox the owl the pig"),
          {"`the` 7 times, then `zq`", after_the(7, "zq")},
          {"`the` 8 times, then `zq`", after_the(8, "zq")},
          {"The same by weight", after_the(8, "zq"), 0, 0, "weight"},
          {"`the` 240 times, then five unknown terms", after_the(240, "zq qx xq qz zx")},
          {StrCat("`", kNouns, "`, each with 3 synonyms"), kNouns, 3, 1},
          {"The same with 15 synonyms of two words", kNouns, 15, 2},
          {"The same with 15 synonyms of four words", kNouns, 15, 4}};
}

std::string WithoutRepeats(const std::string& query) {
  std::vector<std::string> terms = TypedTerms(query);
  std::set<std::string> seen;
  std::erase_if(terms, [&](const std::string& term) { return !seen.insert(term).second; });
  return StrJoin(terms, " ");
}

// Synonyms are the first words of titles, so they occur, and have common words.
std::string RuleGroups(const QueryPair& pair, const Items& titles) {
  const std::vector<std::string> terms = TypedTerms(pair.query);
  std::set<std::string> used(terms.begin(), terms.end());
  std::vector<std::string> groups;
  auto title = titles.begin();
  for (const std::string& term : terms) {
    std::vector<std::string> group = {term};
    for (; group.size() <= pair.synonyms; ++title) {
      if (title == titles.end()) Die("invalid --prose: too few titles have four words");
      std::vector<std::string> words = TypedTerms(title->text);
      if (words.size() < pair.synonym_words) continue;
      words.resize(pair.synonym_words);
      const std::string synonym = StrJoin(words, " ");
      if (used.insert(synonym).second) group.push_back(synonym);
    }
    AppendJsonStrings(&groups.emplace_back(), group);
  }
  return StrJoin(groups, ",");
}

struct QueryCost {
  std::vector<double> ms;
  std::string failure;
};

// A query that takes a second is not repeated.
QueryCost CostOfQuery(MeteredServer& server, const std::string& query, size_t rounds,
                      size_t* searches) {
  server.Search(Punctuation(++*searches));  // connects, and reads changed synonyms
  QueryCost cost;
  for (const Timer timer; cost.ms.size() < rounds && timer.Seconds() < 1;) {
    const MeteredSearch search = server.Search(StrCat(Punctuation(++*searches), " ", query));
    cost.ms.push_back(search.cpu_us / 1e3);
    if (search.reply.status != 200) cost.failure = StrCat(" (status ", search.reply.status, ")");
  }
  return cost;
}

}  // namespace

void MeasureItemRepeats(const Items& titles, ItemRun* run) {
  run->Progress("repeats");
  std::printf("titles of prose: %zu items\n", titles.size());
  LoadedCluster node({run->daemon, 1, "repeats"}, run->work);
  LoadItems(titles, &node);
  const auto put_synonyms = [&](const std::string& groups) {
    Send(node, {"PUT", ItemsRoute() + "/synonyms", StrCat(R"({"synonyms":[)", groups, "]}")});
  };
  size_t searches = 0;
  for (const QueryPair& pair : QueryPairs()) {
    MeteredServer server(node.ports()[0], node.node(0).process().pid(),
                         TrifectaApi("&ranking=" + pair.ranking));
    const double hits = node.ReadMetrics().cache_hits;
    const QueryCost without =
        CostOfQuery(server, WithoutRepeats(pair.query), run->rounds, &searches);
    if (pair.synonyms > 0) put_synonyms(RuleGroups(pair, titles));
    const QueryCost with = CostOfQuery(server, pair.query, run->rounds, &searches);
    if (pair.synonyms > 0) put_synonyms("");
    const bool was_cached = node.ReadMetrics().cache_hits != hits;
    const double factor = Median(with.ms) / Median(without.ms);
    const bool is_met = factor <= kRepeatFactorMax && with.failure.empty() &&
                        without.failure.empty() && !was_cached;
    run->repeats.Add({pair.title, Figure(with.ms[0], 2), Figure(Median(with.ms), 2) + with.failure,
                      Figure(Median(without.ms), 2) + without.failure,
                      was_cached ? "cached" : Figure(factor, 1), "≤ " + Figure(kRepeatFactorMax),
                      is_met ? "yes" : "NO"});
  }
}

}  // namespace trifecta::bench

// Completion best first: what people get while they type, beside the alphabetical search of the
// same store and beside SQLite and Lucene, on the same phrases in the same run.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <thread>

#include "tests/bench/common/die.h"
#include "tests/bench/common/flags.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/store_writer.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/common/work_folder.h"
#include "tests/bench/engines/ranked_sqlite.h"
#include "tests/bench/ranked_checks.h"
#include "tests/bench/ranked_searches.h"
#include "tests/bench/ranked_typos.h"
#include "tests/support/search_options.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_ranked [FLAGS]

  --phrases FILE  sorted phrases and their counts, separated by a tab (the data set phrases)
  --count N       use at most N phrases
  --rounds N      report the median of N rounds; the engines alternate (5)
  --queries N     searches per prefix length and round (10k)
  --peers NAMES   sqlite, lucene or none (sqlite,lucene)
  --dir DIR       a directory on the disk to measure (the data set cache)
  --quick         one round, 20,000 phrases: a smoke test, not a measurement

tests/bench/README.md, "Ranked search", explains the method. "NO" marks a missed target.
)";

constexpr size_t kQuickPhrases = 20'000;
constexpr size_t kTop = 10;
constexpr size_t kChangedPhrases = 100'000;
// So many prefixes of a length are checked with many answers, too.
constexpr size_t kLongChecks = 200, kManyAnswers = 1'000;
// So many of a length are checked with fold, and with typos: each reads some 200,000 phrases.
constexpr size_t kReadingChecks = 40;
constexpr double kWantedMoreBytes = 1.25, kWantedLoadShare = 0.8;

double PerPhrase(double bytes, const PhraseList& list) {
  return bytes / static_cast<double>(list.size());
}

std::vector<std::string> SizeRow(const std::string& name, double bytes, const PhraseList& list) {
  return {name, Figure(PerPhrase(bytes, list), 1)};
}

struct LoadFigures {
  std::vector<double> rates, bytes;

  void Measure(const std::string& folder, const PhraseList& list,
               std::span<const uint64_t> weights) {
    const auto store = OpenStore(folder);
    const Timer timer;
    LoadStore(store.get(), list.phrases(), weights);
    rates.push_back(static_cast<double>(list.size()) / timer.Seconds() / 1e6);
    Must(store->Close());
    bytes.push_back(PerPhrase(static_cast<double>(SizeOfFolder(folder).bytes), list));
  }
};

// Returns the folder of a store with all phrases and their weights.
std::string MeasureLoads(const WorkFolder& folder, const PhraseList& list, size_t rounds) {
  LoadFigures with, without;
  std::string loaded;
  for (size_t round = 0; round < rounds; ++round) {
    without.Measure(folder.Fresh("without"), list, {});
    loaded = folder.Fresh("with");
    with.Measure(loaded, list, list.weights());
  }
  Table table({"bulk load", "bytes/phrase", "M phrases/s"});
  table.Add(
      {"without weights", Figure(Median(without.bytes), 2), Figure(Median(without.rates), 2)});
  table.Add({"with weights", Figure(Median(with.bytes), 2), Figure(Median(with.rates), 2)});
  table.Add({"  more, and the share",
             AtMost(Median(with.bytes) - Median(without.bytes), kWantedMoreBytes),
             AtLeast(Median(with.rates) / Median(without.rates), kWantedLoadShare)});
  table.Add({"  wanted", "<= " + Figure(kWantedMoreBytes, 2), ">= " + Figure(kWantedLoadShare, 2)});
  table.Print();
  return loaded;
}

// Gives phrases another weight, above all those that are chosen often, as a day of searches does.
void ChangeWeights(storage::Store* store, PhraseList* list) {
  const size_t count = std::min(kChangedPhrases, list->size() / 10);
  std::vector<bool> changed(list->size());
  std::vector<std::string_view> phrases;
  std::vector<uint64_t> weights;
  for (uint64_t seed = 1; phrases.size() < count; ++seed) {
    for (const size_t i : list->Draw(count, seed)) {
      if (changed[i] || phrases.size() == count) continue;
      changed[i] = true;
      const uint64_t weight = list->weight(i);
      list->SetWeight(i, i % 2 == 0 ? weight + weight / 2 + 1 : weight - weight / 3);
      phrases.push_back(list->phrases()[i]);
      weights.push_back(list->weight(i));
    }
  }
  constexpr size_t kBatch = 100;
  StoreWriter writer(store, 1);
  for (size_t begin = 0; begin < count; begin += kBatch) {
    const size_t length = std::min(kBatch, count - begin);
    writer.Add(std::span(phrases).subspan(begin, length),
               std::span(weights).subspan(begin, length));
  }
}

void CheckSearches(const storage::Store& store, const PhraseList& list,
                   const TypedByLength& typed) {
  size_t checked = 0;
  for (const auto& [length, group] : typed) {
    checked += CheckTops(store, list, group.prefixes, kTop);
    PackedWords some;
    for (size_t i = 0; i < std::min(kLongChecks, group.prefixes.size()); ++i) {
      some.Add(group.prefixes[i]);
    }
    CheckTops(store, list, some, kManyAnswers);
  }
  PackedWords capitalised;
  for (const auto& [length, group] : typed) {
    for (size_t i = 0; i < std::min(kReadingChecks, group.prefixes.size()); ++i) {
      // As it is stored, a prefix has words of both kinds: those that begin so, and folded ones.
      capitalised.Add(i % 2 == 0 ? group.capitalised[i] : group.prefixes[i]);
    }
  }
  storage::SearchOptions folded;
  folded.order = storage::Order::kRanked;
  folded.fold = true;
  CheckByReading(store, list, capitalised, capitalised.size(), folded);
  std::printf("the answers to %s prefixes are right\n",
              Figure(static_cast<double>(checked)).c_str());
}

void CheckMistyped(const storage::Store& store, const PhraseList& list,
                   const std::map<std::string, LuceneQueries>& mistyped) {
  for (const auto& [name, group] : mistyped) {
    storage::SearchOptions search;
    search.order = storage::Order::kRanked;
    search.typos = group.errors;
    CheckByReading(store, list, group.typed, kReadingChecks, search);
  }
}

Searcher MakeSqliteSearcher(const std::string& name, const std::string& path,
                            const PhraseList& list, const TypedByLength& typed, bool with_tops,
                            Table* sizes) {
  const auto sqlite = std::make_shared<RankedSqlite>(path, list, with_tops);
  sizes->Add(SizeRow(name, static_cast<double>(std::filesystem::file_size(path)), list));
  for (const auto& [length, group] : typed) {
    const std::string_view prefix = group.prefixes[0];
    const std::vector<size_t> best = list.Top(prefix, kTop, false);
    bool right = sqlite->Search(prefix) == best.size();
    for (size_t i = 0; right && i < best.size(); ++i) {
      right = sqlite->answer(i) == list.phrases()[best[i]];
    }
    if (!right) Die(name + ": a wrong answer to '" + std::string(prefix) + "'");
  }
  return {name, [sqlite](std::string_view prefix) { return sqlite->Search(prefix); }};
}

std::string TypedGroup(size_t length) { return std::to_string(length) + " typed"; }

// All that Lucene is asked, in one run of its own.
LuceneRun AskLucene(const WorkFolder& folder, const std::string& phrases, const PhraseList& list,
                    const TypedByLength& typed, std::map<std::string, LuceneQueries> groups,
                    size_t rounds) {
  for (const auto& [length, group] : typed) groups[TypedGroup(length)] = {0, group.prefixes};
  LuceneRun run = MeasureLucene(folder.path(), phrases, groups, rounds);
  for (const auto& [length, group] : typed) {
    uint64_t weights = 0;
    for (size_t i = 0; i < std::min(kLuceneChecked, group.prefixes.size()); ++i) {
      for (const size_t best : list.Top(group.prefixes[i], kTop, false)) {
        weights += list.weight(best);
      }
    }
    if (run.groups[TypedGroup(length)].weights != weights) {
      Die("lucene: wrong answers to " + TypedGroup(length));
    }
  }
  return run;
}

void Run(const Flags& flags) {
  const bool quick = flags.Has("quick");
  const size_t rounds = flags.Number("rounds", quick ? 1 : 5);
  const size_t queries = flags.Number("queries", quick ? 1'000 : 10'000);
  const std::vector<std::string> peers = flags.List("peers", "sqlite,lucene");
  const auto asked = [&](const char* peer) {
    return std::find(peers.begin(), peers.end(), peer) != peers.end();
  };
  const PhraseList list(DataSetFile(flags.Text("phrases", "phrases")),
                        flags.Number("count", quick ? kQuickPhrases : 0));
  std::printf("%s phrases; medians of %zu; %u cores\n\n",
              Figure(static_cast<double>(list.size())).c_str(), rounds,
              std::thread::hardware_concurrency());
  const TypedByLength typed = DrawTyped(list, queries);
  const WorkFolder folder(flags.Text("dir", ""), "ranked");
  const auto mistyped = DrawMistyped(list, queries);

  const std::string loaded = MeasureLoads(folder, list, rounds);
  Table sizes({"Index", "Bytes per phrase"});
  sizes.Add(SizeRow("Trifecta", static_cast<double>(SizeOfFolder(loaded).bytes), list));
  const std::string copy = folder.path() + "/changed";
  std::filesystem::copy(loaded, copy, std::filesystem::copy_options::recursive);
  storage::StoreOptions options;
  options.background = false;  // what is changed stays in the memtables
  const auto store = OpenStore(loaded, options);
  const auto changed = OpenStore(copy, options);
  PhraseList changed_list = list;
  ChangeWeights(changed.get(), &changed_list);
  CheckSearches(*store, list, typed);
  CheckSearches(*changed, changed_list, typed);
  CheckMistyped(*store, list, mistyped);

  const std::string phrases = PhrasesFile(list, folder);
  LuceneRun lucene;
  std::vector<Searcher> searchers = StoreSearchers(store.get(), changed.get());
  if (asked("sqlite")) {
    searchers.push_back(MakeSqliteSearcher(
        "SQLite, range scan and sort", folder.path() + "/sorted.db", list, typed, false, &sizes));
    searchers.push_back(MakeSqliteSearcher("SQLite, precomputed top 10", folder.path() + "/tops.db",
                                           list, typed, true, &sizes));
  }
  MeasureSearches(typed, rounds, &searchers);
  if (asked("lucene")) {
    lucene = AskLucene(folder, phrases, list, typed, mistyped, rounds);
    sizes.Add(SizeRow("Lucene WFST, in memory", lucene.bytes[0], list));
    Searcher& searcher = searchers.emplace_back(Searcher{"Lucene WFST", {}});
    for (const auto& [length, group] : typed) {
      searcher.rounds[length] = {lucene.groups[TypedGroup(length)].mean_ns / 1e3};
    }
  }
  std::printf("\n");
  sizes.Print();
  PrintSearches(typed, searchers);
  CompareMistyped(*store, mistyped, rounds, lucene);
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench

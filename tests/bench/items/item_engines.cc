// Item searches in one thread: Trifecta's storage engine, SQLite FTS5 and Lucene.
#include <algorithm>
#include <array>
#include <ctime>
#include <fstream>
#include <memory>
#include <utility>

#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/random.h"
#include "storage/query/item_query.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/store_writer.h"
#include "tests/bench/engines/lucene_suggester.h"
#include "tests/bench/engines/sqlite_db.h"
#include "tests/bench/items/item_run.h"
#include "tests/support/await.h"
#include "tests/support/search_options.h"

namespace trifecta::bench {
namespace {

using Clock = std::chrono::steady_clock;

constexpr size_t kGroups = 3;  // queries of one, two and three terms
constexpr size_t kQueriesPerPass = 5'000;
constexpr double kPassSeconds = 0.2;
constexpr size_t kBatchItems = 10'000;
constexpr double kRequestTimeoutMs = 10'000;  // the daemon's default

using QueryGroups = std::array<PackedWords, kGroups>;
using PerGroup = std::array<double, kGroups>;

// Every keystroke of phrases drawn by weight, shuffled and grouped by the number of terms.
QueryGroups DrawKeystrokes(const PhraseList& list, size_t count) {
  std::array<std::vector<std::string_view>, kGroups> typed;
  for (const size_t i : list.Draw(4 * count, 1)) {
    const std::string_view phrase = list.phrases()[i];
    for (size_t end = 1, group = 0; end <= phrase.size(); ++end) {
      if (phrase[end - 1] == ' ') {
        ++group;
      } else {
        typed.at(group).push_back(phrase.substr(0, end));
      }
    }
  }
  QueryGroups groups;
  for (size_t group = 0; group < kGroups; ++group) {
    if (typed[group].empty()) Die(StrCat("no item has ", group + 1, " terms; use more items"));
    Random(1).Shuffle(&typed[group]);
    for (size_t i = 0; i < count; ++i) groups[group].Add(typed[group][i % typed[group].size()]);
  }
  return groups;
}

class ItemStore {
 public:
  explicit ItemStore(std::string directory)
      : directory_(std::move(directory)), store_(OpenStore(directory_)) {}

  storage::StoreStats Stats() const { return store_->Stats(); }

  void Write(const Items& items) {
    for (size_t begin = 0; begin < items.size(); begin += kBatchItems) {
      ++version_.time;
      std::vector<std::string> keys(std::min(kBatchItems, items.size() - begin));
      std::vector<Entry> entries;
      for (size_t i = 0; i < keys.size(); ++i) {
        const WeightedItem& source = items[begin + i];
        Item item;
        item.id = source.id;
        item.text = source.text;
        item.tags = {source.tag};
        keys[i] = lead_ + source.id;
        entries.emplace_back(keys[i], WordState::Added(version_, source.weight, EncodeItem(item)));
      }
      Must(store_->Write(entries, {}));
    }
  }

  // Moves all items into base files, and reopens the store.
  void Settle() {
    Must(store_->Close());
    store_.reset();
    store_ = OpenStore(directory_);
  }

  Status Search(std::string_view text, unsigned typos = 0,
                Clock::time_point deadline = Clock::time_point::max()) {
    storage::SearchOptions options;
    options.prefix = lead_;
    options.order = storage::Order::kRanked;
    options.typos = typos;
    options.deadline = deadline;
    options.items = Must(storage::ItemQuery::Parse(text, {}));
    return store_->Search(options, &page_);
  }

  // The total weight of the top 10.
  uint64_t Top(std::string_view text) {
    Must(Search(text));
    uint64_t weights = 0;
    for (size_t i = 0; i < page_.size(); ++i) weights += page_.state(i).weight;
    return weights;
  }

  // The same with a suffix that never recurs.
  uint64_t TopUncached(std::string_view text) {
    return Top(StrCat(text, " ", Punctuation(++searches_)));
  }

 private:
  size_t searches_ = 0;
  const std::string directory_;
  const std::string lead_ = LeadOfWords("items", 1);
  std::unique_ptr<storage::Store> store_;
  Version version_{uint64_t{1'700'000'000'000} << 16, 1};
  storage::Page page_;
};

// Waits until the background threads of this process have been idle for longer than the indexer
// of recent writes ever pauses.
void AwaitBackgroundWork() {
  constexpr double kWindowSeconds = 0.5;
  constexpr std::clock_t kIdleTicks = CLOCKS_PER_SEC / 200;
  Timer window;
  std::clock_t before = std::clock();
  const auto idle = [&] {
    if (window.Seconds() < kWindowSeconds) return false;
    window = Timer();
    const std::clock_t now = std::clock();
    return now - std::exchange(before, now) < kIdleTicks;
  };
  if (!test::Await(idle, std::chrono::seconds(30))) Die("the store is still busy after 30 s");
}

// `count` random items, each with a slightly greater weight, as after some clicks.
Items Clicked(Items items, size_t count) {
  Random random(2);
  random.Shuffle(&items);
  items.resize(count);
  for (WeightedItem& item : items) item.weight += 1 + random.Below(10);
  return items;
}

// Row IDs follow the order of weights, so the same index serves both ways of ordering.
class Fts5 {
 public:
  Fts5(const std::string& path, const Items& items) : db_(path) {
    std::vector<const WeightedItem*> ranked;
    for (const WeightedItem& item : items) ranked.push_back(&item);
    std::ranges::stable_sort(ranked, std::greater(), &WeightedItem::weight);
    db_.Run("create table items (n integer primary key, id text, text text, weight integer)");
    db_.Run("begin");
    SqliteStatement insert(&db_,
                           "insert into items values (null, cast(? as text), cast(? as text), ?)");
    for (const WeightedItem* item : ranked) {
      insert.Bind(1, item->id);
      insert.Bind(2, item->text);
      insert.Bind(3, static_cast<int64_t>(item->weight));
      insert.Run();
    }
    db_.Run(
        "create virtual table terms using fts5(text, content=items, content_rowid=n, detail=none,"
        " columnsize=0, prefix='1 2 3 4', tokenize='unicode61 remove_diacritics 2');"
        "insert into terms(terms) values ('rebuild');"
        "insert into terms(terms) values ('optimize');"
        "commit; pragma wal_checkpoint(truncate)");
  }

  // Returns a function like ItemStore::Top. It must not outlive this object.
  std::function<uint64_t(std::string_view)> OrderedBy(std::string_view order) {
    const std::string sql = StrCat(
        "select weight, id, items.text from terms join items on n = terms.rowid"
        " where terms match cast(? as text) order by ",
        order, " limit 10");
    return [select = std::make_shared<SqliteStatement>(&db_, sql.c_str())](std::string_view text) {
      const std::string match = StrCat(text, "*");
      uint64_t weights = 0;
      select->Bind(1, match);
      while (select->Step()) weights += std::stoull(std::string(select->Word()));
      select->Reset();
      return weights;
    };
  }

 private:
  SqliteDb db_;
};

struct Contender {
  std::string title;
  double limit;  // of the ratio of times; 0 if there is no target
  bool is_peer;  // the ratio is Trifecta's time over its time, otherwise the inverse
  std::function<uint64_t(std::string_view)> top;
  std::array<std::vector<double>, kGroups> rounds = {};  // mean microseconds
};

// Each round has its own queries. Round 0 warms up.
void RunPass(const QueryGroups& groups, size_t round, Contender* contender) {
  for (size_t group = 0; group < kGroups; ++group) {
    const Timer timer;
    size_t done = 0;
    while (done < kQueriesPerPass && timer.Seconds() < kPassSeconds) {
      Use(contender->top(groups[group][round * kQueriesPerPass + done++]));
    }
    const double mean = timer.Seconds() * 1e6 / static_cast<double>(done);
    if (round > 0) contender->rounds[group].push_back(mean);
  }
}

PerGroup CheckedWeights(const QueryGroups& groups,
                        const std::function<uint64_t(std::string_view)>& top) {
  PerGroup weights{};
  for (size_t group = 0; group < kGroups; ++group) {
    for (size_t i = 0; i < kLuceneChecked; ++i) {
      weights[group] += static_cast<double>(top(groups[group][i]));
    }
  }
  return weights;
}

// Peers split terms a little differently and complete only the last one, so results are not equal.
void CheckComparable(const std::string& peer, const PerGroup& theirs, const PerGroup& ours) {
  for (size_t group = 0; group < kGroups; ++group) {
    const double share = theirs[group] / ours[group];
    std::fprintf(stderr, "bench: %s, %zu-term queries: results weigh %.3f of Trifecta's\n",
                 peer.c_str(), group + 1, share);
    if (!(share > 0.5 && share < 1.1)) Die(peer + " and Trifecta return different results");
  }
}

Contender MeasureInfixSuggester(const ItemSet& set, const QueryGroups& groups,
                                const PerGroup& weights, const ItemRun& run) {
  const std::string directory = run.work.Fresh("lucene"), path = directory + "/items.tsv";
  std::ofstream file(path);
  for (const WeightedItem& item : set.items) file << item.text << '\t' << item.weight << '\n';
  if (!file.flush()) Die("cannot write " + path);
  std::map<std::string, PackedWords> queries;
  for (size_t group = 0; group < kGroups; ++group) {
    PackedWords& typed = queries[StrCat(group)];
    for (size_t i = 0; i < kQueriesPerPass; ++i) typed.Add(groups[group][i]);
  }
  const auto figures = MeasureLucene(directory, path, queries, run.rounds);
  Contender lucene{"Lucene", 0.2, true, nullptr};
  PerGroup theirs{};
  for (size_t group = 0; group < kGroups; ++group) {
    lucene.rounds[group] = {figures.at(StrCat(group)).mean_ns / 1e3};
    theirs[group] = static_cast<double>(figures.at(StrCat(group)).weights);
  }
  CheckComparable(lucene.title, theirs, weights);
  return lucene;
}

// The first contender is the reference for peers, and the second, without the cache, for the
// others.
void Report(const std::string& set, const std::vector<Contender>& all, ItemRun* run) {
  for (const Contender& contender : all) {
    std::vector<std::string> row = {StrCat(set, ": ", contender.title)};
    for (size_t group = 0; group < kGroups; ++group) {
      const double time = Median(contender.rounds[group]);
      const double base = Median(all[contender.is_peer ? 0 : 1].rounds[group]);
      row.push_back(Figure(time, 1));
      if (&contender <= &all[1]) continue;
      const std::string title =
          StrCat(set, ", ", group + 1, group == 0 ? " term: time " : " terms: time ",
                 contender.is_peer ? "/ " + contender.title : contender.title + " / without");
      const double ratio = contender.is_peer ? base / time : time / base;
      if (contender.limit > 0) {
        run->targets.AtMost(title, ratio, contender.limit, contender.is_peer ? 3 : 2);
      } else {
        run->targets.Add(title, 0, {ratio}, {}, contender.is_peer ? 3 : 2);
      }
    }
    run->times.Add(row);
  }
}

// Each query's time is the least of three runs, which excludes scheduling noise.
void MeasureWorst(const std::string& title, const ItemSet& set, ItemStore* store, ItemRun* run) {
  constexpr size_t kQueries = 30, kTerms = 8, kLettersForTwoTypos = 5;
  const PhraseSampler sampler(set.phrases);
  std::mt19937_64 random(3);
  const auto draw_term = [&](size_t letters) {
    while (true) {
      const std::string_view phrase = set.phrases.phrases()[sampler.Draw(&random)];
      const std::string_view term = phrase.substr(0, phrase.find_first_of(" 0123456789"));
      if (term.size() >= letters) return std::string(term.substr(0, letters));
    }
  };
  size_t repeats = 0;  // spaces make each run another query to the cache
  const auto milliseconds = [&](const std::string& query, std::chrono::milliseconds limit) {
    double least = kRequestTimeoutMs * 2;
    for (int attempt = 0; attempt < 3; ++attempt) {
      const Timer timer;
      const Status status =
          store->Search(query + std::string(++repeats % 64, ' '), 2, Clock::now() + limit);
      if (status.code() != StatusCode::kTimeout) Must(status);
      least = std::min(least, timer.Milliseconds());
    }
    return least;
  };
  double slowest_of_all = 0;
  for (const size_t letters : {size_t{1}, kLettersForTwoTypos}) {
    double sum = 0, slowest = 0, slowest_cut = 0;
    for (size_t i = 0; i < kQueries; ++i) {
      std::set<std::string> terms;
      for (int draws = 0; terms.size() < kTerms && draws < 1000; ++draws) {
        terms.insert(draw_term(letters));
      }
      const std::string query = StrJoin(terms, " ");
      const double time = milliseconds(query, std::chrono::minutes(1));
      sum += time;
      slowest = std::max(slowest, time);
      slowest_cut = std::max(slowest_cut, milliseconds(query, std::chrono::milliseconds(1)));
    }
    run->worst.Add({title + (letters == 1 ? ": 8 single letters" : ": 8 terms, `typos=2`"),
                    Figure(sum / kQueries, 2), Figure(slowest, 2), Figure(slowest_cut, 2)});
    slowest_of_all = std::max(slowest_of_all, slowest);
  }
  run->targets.AtMost(title + ": worst query, ms", slowest_of_all, kRequestTimeoutMs, 1);
}

}  // namespace

void MeasureItemEngines(const ItemSet& set, const Growth& growth, ItemRun* run) {
  const bool grows = growth.count > 0 && run->Has("growth");
  if (!run->Has("engine") && !run->Has("changed") && !run->Has("worst") && !grows) return;
  const QueryGroups groups = DrawKeystrokes(set.phrases, (run->rounds + 1) * kQueriesPerPass);
  const auto uncached = [](ItemStore* store) {
    return std::bind_front(&ItemStore::TopUncached, store);
  };

  run->Progress(set.name + ": loading the storage engine");
  ItemStore store(run->work.Fresh("store"));
  store.Write(set.items);
  store.Settle();
  const PerGroup weights = CheckedWeights(groups, uncached(&store));
  std::unique_ptr<Fts5> fts5;  // outlives the statements in `all`
  std::vector<Contender> all = {{"Trifecta", 0, false, std::bind_front(&ItemStore::Top, &store)},
                                {"without the cache", 0, false, uncached(&store)}};

  ItemStore changed(run->work.Fresh("changed"));
  const size_t changes = std::min(run->changes, set.items.size());
  if (run->Has("changed")) {
    changed.Write(set.items);
    changed.Settle();
    changed.Write(Clicked(set.items, changes));
    all.push_back({"with " + Figure(static_cast<double>(changes)) + " changed items", 2, false,
                   uncached(&changed)});
  }
  ItemStore large(run->work.Fresh("large"));
  const std::string large_title = Figure(static_cast<double>(growth.count)) + " items";
  if (grows) {
    run->Progress(set.name + ": loading " + large_title);
    for (size_t begin = 0; begin < growth.count; begin += kBatchItems) {
      large.Write(growth.items(begin, std::min(begin + kBatchItems, growth.count)));
    }
    large.Settle();
    all.push_back({"with " + large_title, 4, false, uncached(&large)});
  }
  if (run->Has("engine") && run->Has("sqlite")) {
    run->Progress(set.name + ": loading SQLite");
    fts5 = std::make_unique<Fts5>(run->work.Fresh("sqlite") + "/items.db", set.items);
    all.push_back({"SQLite FTS5 by weight", 0.2, true, fts5->OrderedBy("weight desc")});
    all.push_back({"SQLite FTS5 by presorted row ID", 0, true, fts5->OrderedBy("terms.rowid")});
    CheckComparable("SQLite", CheckedWeights(groups, all.back().top), weights);
  }

  run->Progress(set.name + ": searching");
  AwaitBackgroundWork();
  for (size_t round = 0; round <= run->rounds; ++round) {
    for (Contender& contender : all) RunPass(groups, round, &contender);
  }
  if (run->Has("changed")) {
    const uint64_t kept = changed.Stats().memtable_entries;
    run->targets.Add(set.name + ": changed items in memtables", 0, {static_cast<double>(kept)},
                     {.min = static_cast<double>(changes)}, 0);
  }
  if (run->Has("worst")) MeasureWorst(set.name, set, &store, run);
  if (run->Has("worst") && grows) MeasureWorst(large_title, set, &large, run);
  if (run->Has("engine") && run->Has("lucene")) {
    run->Progress(set.name + ": Lucene");
    all.push_back(MeasureInfixSuggester(set, groups, weights, *run));
  }
  Report(set.name, all, run);
}

}  // namespace trifecta::bench

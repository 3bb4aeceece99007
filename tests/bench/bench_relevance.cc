// How well item searches find what was meant, in both rankings and in Meilisearch.
#include <algorithm>
#include <cmath>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>

#include "net/client/http_client.h"
#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/items/item_client.h"
#include "tests/bench/relevance/catalog_files.h"
#include "tests/bench/relevance/column_comparison.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_relevance [FLAGS]

  --catalog FILE      items as NDJSON: id, text, and optionally weight and aliases
  --queries FILE      for the catalog: lines of kind, query and acceptable ids, with tabs between
                      the fields and commas between the ids (generated from the names). Kinds:
                        keys, keys_u    a name, typed until it is in the top 5
                        keys_mid        the same from a later word
                        exact, exact_u  a whole name
                        misspelt        one word has a misspelling from codespell's list
                        first           one word begins with a neighboring key
                        joined, split   a space is missing, or cuts a word into two known words
                        extra           a word of another name comes before or after
                        plural          one word is plural
                      Names are drawn uniformly for `_u`, otherwise by weight.
  --graded FILE       real queries for the catalog: lines of query, id and grade, with tabs.
                      The grade is the gain in nDCG; items without one gain nothing.
  --columns FILE      records as NDJSON: title, author, optionally weight, and further strings.
                      All are searched. It measures misspelled authors, author plus title, titles
                      first, the CPU time per keystroke and the size of the index.
  --sets NAMES        some of cities,packages,columns,languages, or none (all; none with a file)
  --languages CODES   for `languages`, some of ar,de,ja,ko,ru,th,zh (all)
  --peers NAMES       meilisearch or none (meilisearch)
  --searches N        generated queries of each kind (200)
  --misses            list the queries that fail with ranking=relevance, and what came first
  --daemon FILE       the trifectad to measure (this build's)
  --beside FILE       another trifectad, which gets its own columns with ranking=relevance
  --meilisearch FILE  the program (that in build/meilisearch, which ./dev installs)
  --packages FILE     lines of text, weight, id and tag, separated by tabs (`packages`)
  --cities FILE       the same (`cities`)
  --dir DIR           a directory for the servers' data (the data set cache)
  --quick             20 queries of each kind, 3,000 items per set: a smoke test

The first four files may be compressed. A name that never reaches the top 5 counts as its length
plus one keystroke.

A second table for each catalog counts unrelated results. It searches 300 of the items for single
words: the last words of all names, and misspellings. A row lacks a word if its text and aliases
contain neither the singular nor the plural.
)";

constexpr size_t kPageItems = 5, kGradedItems = 10;
constexpr char kByRelevance[] = "&ranking=relevance";

enum class Metric {
  kKeystrokes,
  kFirst,
  kShown,
  kNotShown,
  kPartial,
  kEmpty,
  kNotEmpty,
  kRowCount,
  kUnrelated,
  kInPage,
  kReciprocalRank,
  kNdcg
};
using enum Metric;

struct Row {
  std::string_view title, kind;
  Metric metric;
  int decimals = 1;
};
constexpr Row kRows[] = {
    {"Keystrokes to the top 5, by weight", "keys", kKeystrokes, 2},
    {"Keystrokes to the top 5, uniformly", "keys_u", kKeystrokes, 2},
    {"Keystrokes from a later word", "keys_mid", kKeystrokes, 2},
    {"Full name first, by weight, %", "exact", kFirst},
    {"Full name not in top 5, by weight, %", "exact", kNotShown},
    {"Full name first, uniformly, %", "exact_u", kFirst},
    {"Full name not in top 5, uniformly, %", "exact_u", kNotShown},
    {"Real misspelling, in top 5, %", "misspelt", kShown},
    {"Wrong first letter, in top 5, %", "first", kShown},
    {"Joined words, in top 5, %", "joined", kShown},
    {"Split word, in top 5, %", "split", kShown},
    {"Extra word, in top 5, %", "extra", kShown},
    {"Plural, first, %", "plural", kFirst},
    {"Full name, top 5 missing a term, %", "exact", kPartial},
    {"Present word, rows that lack it, %", "present", kUnrelated},
    {"Absent word, any result, %", "absent", kNotEmpty},
    {"Absent word, rows", "absent", kRowCount},
    {"Misspelled word, in top 10, %", "word", kInPage},
    {"The same half typed, in top 10, %", "half", kInPage},
    {"Real queries without results, %", kGradedKind, kEmpty},
    {"Real queries, nDCG@10", kGradedKind, kNdcg, 3},
};

double DiscountedGain(const std::vector<double>& grades) {
  double sum = 0;
  for (size_t i = 0; i < std::min(grades.size(), kGradedItems); ++i)
    sum += grades[i] / std::log2(i + 2);
  return sum;
}

// Scores the results of one server in one configuration.
class Judge {
 public:
  // `positions` is set for Meilisearch, whose ids are positions in it. `misses` may be null.
  Judge(uint16_t port, SearchApi api, const Items* positions = nullptr,
        std::set<std::string>* misses = nullptr)
      : client_({"127.0.0.1", port}, {}),
        api_(std::move(api)),
        positions_(positions),
        misses_(misses) {}

  // The title, then a cell for each of kRows, which is empty if there is no query of its kind.
  std::vector<std::string> Column(const std::string& title, const JudgedQueries& queries) {
    std::vector<std::string> cells = {title};
    for (const Row& row : kRows) {
      const double mean = Mean(row.metric, row.kind, queries);
      cells.push_back(mean >= 0 ? Figure(mean, row.decimals) : "");
    }
    return cells;
  }

  // Negative if there is no query of the kind.
  double Mean(Metric metric, std::string_view kind, const JudgedQueries& queries) {
    double sum = 0, count = 0;
    for (const JudgedQuery& query : queries) {
      if (query.kind != kind) continue;
      sum += Score(metric, query);
      count += metric == kUnrelated ? Score(kRowCount, query) : 1;
    }
    return count > 0 ? sum / count : -1;
  }

 private:
  // A query that the server rejects has no results.
  const JsonValue::Array& Search(std::string_view text, size_t limit,
                                 std::string_view parameters = "") {
    net::HttpCall call;
    call.target = StrCat(api_.Target(text), "&limit=", limit, parameters);
    const auto [page, is_new] = pages_.try_emplace(call.target);
    if (!is_new) return page->second;
    const net::HttpReply reply = Must(client_.Send(call));
    if (reply.status == 400 || reply.status == 422) {
      std::fprintf(stderr, "bench: %s was rejected: %s\n", call.target.c_str(), reply.body.c_str());
    } else if (reply.status != 200) {
      Die(StrCat(call.target, " failed: ", reply.body));
    }
    return page->second = Must(ParseJson(reply.body))[api_.results].array();
  }

  double Grade(const JudgedQuery& query, const JsonValue& item) const {
    const std::string id(item["id"].string());
    const auto found =
        query.grades.find(positions_ != nullptr ? positions_->at(std::stoul(id)).id : id);
    return found == query.grades.end() ? 0 : found->second;
  }

  // Whether the first `typed` bytes put an acceptable item into the first `places` of a page.
  bool Finds(const JudgedQuery& query, size_t places, size_t typed = SIZE_MAX) {
    const auto& page = Search(query.text.substr(0, typed), std::max(places, kPageItems));
    for (size_t i = 0; i < std::min(places, page.size()); ++i) {
      if (Grade(query, page[i]) > 0) return true;
    }
    if (misses_ != nullptr && typed >= query.text.size()) {
      misses_->insert(StrCat(query.kind, "\t", JsonString(query.text), "\tfirst: ",
                             page.empty() ? "nothing" : JsonString(page[0]["text"].string()),
                             "\twanted: ", JsonString(query.wanted)));
    }
    return false;
  }

  double CountKeystrokes(const JudgedQuery& query) {
    double count = 1;
    for (size_t end = 1; end <= query.text.size(); ++end) {
      if (end < query.text.size() && IsWithinCharacter(query.text, end)) continue;
      if (Finds(query, kPageItems, end)) break;
      ++count;
    }
    return count;
  }

  // Meilisearch does not mark results that miss a term, but ranks them after all others.
  size_t CountPartial(const std::string& text) {
    const auto& page = Search(text, kPageItems);
    if (positions_ != nullptr) {
      return page.size() -
             std::min(page.size(), Search(text, kPageItems, "&matchingStrategy=all").size());
    }
    return std::ranges::count_if(page,
                                 [](const auto& item) { return !item["missing"].array().empty(); });
  }

  double ReciprocalRank(const JudgedQuery& query) {
    if (!Finds(query, kGradedItems)) return 0;
    const auto& page = Search(query.text, kGradedItems);
    const auto first =
        std::ranges::find_if(page, [&](const auto& item) { return Grade(query, item) > 0; });
    return 1 / static_cast<double>(first - page.begin() + 1);
  }

  double Ndcg(const JudgedQuery& query) {
    if (!Finds(query, kGradedItems)) return 0;
    std::vector<double> found, ideal;
    for (const auto& item : Search(query.text, kGradedItems)) found.push_back(Grade(query, item));
    for (const auto& [id, grade] : query.grades) ideal.push_back(grade);
    std::ranges::sort(ideal, std::greater());
    return DiscountedGain(found) / DiscountedGain(ideal);
  }

  double Score(Metric metric, const JudgedQuery& query) {
    switch (metric) {
      case kKeystrokes:
        return CountKeystrokes(query);
      case kFirst:
        return Finds(query, 1) ? 100 : 0;
      case kShown:
        return Finds(query, kPageItems) ? 100 : 0;
      case kNotShown:
        return Finds(query, kPageItems) ? 0 : 100;
      case kPartial:
        return 100 * static_cast<double>(CountPartial(query.text)) / kPageItems;
      case kEmpty:
        return Search(query.text, kGradedItems).empty() ? 100 : 0;
      case kNotEmpty:
        return 100 - Score(kEmpty, query);
      case kRowCount:
        return static_cast<double>(Search(query.text, kGradedItems).size());
      case kUnrelated:
        return 100 * static_cast<double>(std::ranges::count_if(
                         Search(query.text, kGradedItems),
                         [&](const auto& item) { return Grade(query, item) == 0; }));
      case kInPage:
        return Finds(query, kGradedItems) ? 100 : 0;
      case kReciprocalRank:
        return 100 * ReciprocalRank(query);
      case kNdcg:
        break;
    }
    return Ndcg(query);
  }

  net::HttpClient client_;
  const SearchApi api_;
  const Items* const positions_;
  std::set<std::string>* const misses_;
  std::map<std::string, JsonValue::Array> pages_;  // by request target
};

// Sets `wanted`. Exits if a query refers to an item that the catalog lacks.
void ResolveIds(const Items& items, JudgedQueries* queries) {
  std::map<std::string_view, std::string_view> texts;
  for (const WeightedItem& item : items) texts[item.id] = item.text;
  for (JudgedQuery& query : *queries) {
    for (const auto& [id, grade] : query.grades) {
      if (texts.contains(id)) continue;
      Die(StrCat("query ", JsonString(query.text), ": the catalog has no id ", JsonString(id)));
    }
    const auto best = std::ranges::max_element(query.grades, {}, &Grades::value_type::second);
    if (best != query.grades.end()) query.wanted = texts.at(best->first);
  }
}

using Columns = std::vector<std::vector<std::string>>;

using Judging = std::function<void(const std::string& title, Judge&& judge)>;

// Calls `judging` for each of two settings, or not at all if Meilisearch is left out.
void JudgeMeilisearch(const Items& items, const Flags& flags, const WorkFolder& work,
                      const Judging& judging) {
  if (!flags.Choices("peers", {"meilisearch", "none"}, "all").contains("meilisearch")) return;
  const std::string program = FindMeilisearch(flags);
  if (program.empty()) return;
  const Meilisearch server(program, work.Fresh("meilisearch"));
  Items numbered = items;  // it allows few characters in ids
  for (size_t i = 0; i < items.size(); ++i) numbered[i].id = StrCat(i);
  server.Configure(R"({"searchableAttributes":["text","aliases"]})");
  LoadItems(numbered, server);
  const auto add = [&](const std::string& title, std::string_view settings) {
    server.Configure(settings);
    judging(title, Judge(server.port(), MeilisearchApi(""), &items));
  };
  add(server.title(),
      R"({"rankingRules":["words","typo","proximity","attribute","exactness","weight:desc"]})");
  add("Meilisearch, weight first",
      R"({"rankingRules":["words","typo","weight:desc"],)"
      R"("typoTolerance":{"minWordSizeForTypos":{"oneTypo":3,"twoTypos":5}}})");
}

void PrintColumns(const std::string& heading, const Columns& columns) {
  const auto line = [&](std::string_view title, size_t i) {
    std::vector<std::string> cells = {std::string(title)};
    for (const auto& column : columns) cells.push_back(column[i]);
    return cells;
  };
  Table table(line(heading, 0));
  for (size_t i = 1; i <= std::size(kRows); ++i) {
    if (!columns[0][i].empty()) table.Add(line(kRows[i - 1].title, i));
  }
  table.Print();
}

void Compare(const std::string& name, const Items& items, JudgedQueries queries,
             const Flags& flags) {
  if (queries.empty()) Die(name + ": no item has a name of 1 to 8 Latin words; use --queries");
  ResolveIds(items, &queries);
  const std::string daemon = ExistingProgram(flags.Text("daemon", test::DaemonProgram()));
  std::printf("%s: %zu items, %zu queries\n\n", name.c_str(), items.size(), queries.size());

  const WorkFolder work(flags.Text("dir", ""), "relevance");
  LoadedCluster node({daemon, 1, "node"}, work);
  LoadItems(items, &node);
  const auto ours = [&](const std::string& ranking, std::set<std::string>* misses) {
    Judge judge(node.ports()[0], TrifectaApi("&" + ranking), nullptr, misses);
    return judge.Column("`" + ranking + "`", queries);
  };
  std::set<std::string> misses;
  Columns columns = {ours("ranking=weight", nullptr)};
  JudgeMeilisearch(items, flags, work, [&](const std::string& title, Judge&& judge) {
    columns.push_back(judge.Column(title, queries));
  });
  if (flags.Has("beside")) {
    LoadedCluster other({ExistingProgram(flags.Text("beside", "")), 1, "other"}, work);
    LoadItems(items, &other);
    columns.push_back(
        Judge(other.ports()[0], TrifectaApi(kByRelevance)).Column("Other build", queries));
  }
  columns.push_back(Judge(node.ports()[0], TrifectaApi(StrCat(kByRelevance, "&tolerance=wide")))
                        .Column("`tolerance=wide`", queries));
  columns.push_back(ours("ranking=relevance", flags.Has("misses") ? &misses : nullptr));
  PrintColumns("Relevance: " + name, columns);
  if (!misses.empty()) std::printf("%s\n\n", StrJoin(misses, "\n").c_str());
}

struct KeywordScore {
  std::string server;
  double reciprocal_rank, empty;
};

// Meilisearch gets the better of its settings.
std::vector<KeywordScore> ScoreKeywords(const std::string& language, const AnnotatedNames& names,
                                        const Flags& flags) {
  const WorkFolder work(flags.Text("dir", ""), "relevance");
  std::vector<KeywordScore> scores;
  const auto add = [&](const std::string& title, Judge&& judge) {
    scores.push_back({title, judge.Mean(kReciprocalRank, language, names.queries),
                      judge.Mean(kEmpty, language, names.queries)});
  };
  const auto add_build = [&](const char* title, const char* flag, std::set<std::string>* misses) {
    LoadedCluster node({ExistingProgram(flags.Text(flag, test::DaemonProgram())), 1, flag}, work);
    LoadItems(names.items, &node);
    SetLanguage(node, language);
    add(title, Judge(node.ports()[0], TrifectaApi(kByRelevance), nullptr, misses));
  };
  std::set<std::string> misses;
  add_build("Trifecta", "daemon", flags.Has("misses") ? &misses : nullptr);
  if (!misses.empty()) std::printf("%s\n\n", StrJoin(misses, "\n").c_str());
  if (flags.Has("beside")) add_build("Other build", "beside", nullptr);
  const size_t peer = scores.size();
  JudgeMeilisearch(names.items, flags, work, add);
  for (; scores.size() > peer + 1; scores.pop_back()) {
    scores.back().server = scores[peer].server;
    scores[peer] =
        std::ranges::max(scores[peer], scores.back(), {}, &KeywordScore::reciprocal_rank);
  }
  return scores;
}

void CompareLanguages(const Flags& flags, size_t queries_max) {
  const auto chosen = flags.Choices("languages", {"ar", "de", "ja", "ko", "ru", "th", "zh"}, "all");
  std::optional<Table> table;
  for (auto& [language, names] : ReadAnnotations(DataSetFile("annotations"))) {
    if (!chosen.contains(language)) continue;
    names.queries.resize(std::min(names.queries.size(), queries_max));
    ResolveIds(names.items, &names.queries);
    std::vector<std::string> header = {"Language", "Names", "Keywords"};
    std::vector<std::string> row = {language, Figure(static_cast<double>(names.items.size())),
                                    Figure(static_cast<double>(names.queries.size()))};
    for (const KeywordScore& score : ScoreKeywords(language, names, flags)) {
      header.push_back(score.server);
      row.push_back(StrCat(Figure(score.reciprocal_rank, 1), " (", Figure(score.empty), ")"));
    }
    if (!table) table.emplace(header);
    table->Add(row);
  }
  std::puts("languages: 100 × MRR@10, and in parentheses the percentage of empty pages\n");
  if (table) table->Print();
}

void Run(const Flags& flags) {
  const bool quick = flags.Has("quick"), has_catalog = flags.Has("catalog");
  const auto searches = Positive<size_t>(flags, "searches", quick ? "20" : "200");
  const auto sets = flags.Choices("sets", {"cities", "packages", "columns", "languages", "none"},
                                  has_catalog || flags.Has("columns") ? "none" : "all");
  const auto generate = [&](const Items& items) {
    return GenerateQueries(items, ReadMisspellings(DataSetFile("misspelt")), searches);
  };
  const auto compare_sample = [&](const std::string& name, const Items& items) {
    CatalogSample sample =
        SampleCatalog(items, ReadMisspellings(DataSetFile("misspelt")), searches);
    if (!sample.queries.empty())
      Compare("sample of " + name, sample.items, std::move(sample.queries), flags);
  };
  if (has_catalog) {
    const std::filesystem::path path = flags.Text("catalog", "");
    const Items items = ReadCatalog(path);
    JudgedQueries queries =
        flags.Has("queries") ? ReadQueries(flags.Text("queries", "")) : generate(items);
    if (flags.Has("graded")) {
      std::ranges::move(ReadGradedQueries(flags.Text("graded", "")), std::back_inserter(queries));
    }
    Compare(path.stem().stem(), items, std::move(queries), flags);
    compare_sample(path.stem().stem(), items);
  } else if (flags.Has("queries") || flags.Has("graded")) {
    Die("--queries and --graded need --catalog");
  }
  for (const char* name : {"cities", "packages"}) {
    if (!sets.contains(name)) continue;
    const Items items = ReadItems(DataSetFile(flags.Text(name, name)), quick ? 3'000 : SIZE_MAX);
    Compare(name, items, generate(items), flags);
    compare_sample(name, items);
  }
  if (flags.Has("columns")) {
    const std::filesystem::path path = flags.Text("columns", "");
    CompareColumns(path.stem().stem(), ReadColumnCatalog(path), searches, flags);
  }
  if (sets.contains("columns")) {
    ColumnCatalog catalog = ReadColumnCatalog(DataSetFile("columns"));
    if (quick) catalog.records.resize(std::min<size_t>(catalog.records.size(), 3'000));
    CompareColumns("packages", catalog, searches, flags);
  }
  if (sets.contains("languages")) CompareLanguages(flags, quick ? searches : SIZE_MAX);
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench

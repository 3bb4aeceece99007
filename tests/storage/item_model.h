// Random items and queries, and a store that is held against a full scan of them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "storage/base/details.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/check/check.h"
#include "storage/match/terms.h"
#include "tests/support/catch.h"
#include "tests/support/search_options.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {

inline std::string ItemLead(size_t collection = 0) {
  return LeadOfWords(StrCat("shop", collection), 7);
}

inline WordState ItemState(uint64_t time, uint64_t weight, const Item& item) {
  return WordState::Added({time, 1}, weight, EncodeItem(item));
}

inline SearchOptions ItemOptions(std::string_view lead, std::string_view text, unsigned typos = 0,
                                 const std::vector<std::string>& tags = {}) {
  std::vector<Clause> filters;
  AppendTagClauses(tags, &filters);
  return {.prefix = lead,
          .after = {},
          .order = Order::kRanked,
          .typos = typos,
          .items = *ItemQuery::Parse(text, filters)};
}

// Few letters, so that terms share prefixes and are near each other.
inline std::string RandomItemText(test::Twister* random, size_t words_max) {
  static const std::vector<std::string> kParts = {
      "a", "a", "b",  "b",  "c", "c",   "d",   "E", "é",   "ß", "я",    "1", "-",
      "'", "+", "京", "か", "s", "ies", "1.2", "2", " - ", "™", "the ", "½"};
  static const std::vector<std::vector<std::string>> kScripts = {
      {"1", "1", "2", "0", "00", ",000", ".", "/", "-", " ", " ", "a", "×", "µ", "+"},
      {"电", "電", "脑", "腦", "发", "發", "髮", "京", "カ", "が", "め", "r"},
      {"ร", "อ", "ง", "เ", "ท้", "청", "소"},
      {"\u0627\u0644", "\u0627", "\u0628", "ф", "и", "С", "б"},
      {"Ab", "AB", "a", "by", "bies", "&", " and ", ".", ",", "abca"}};
  const size_t script = test::Below(random, 2 * kScripts.size());
  std::string text;
  for (size_t words = 1 + test::Below(random, words_max); words > 0; --words) {
    for (size_t parts = 1 + test::Below(random, 7); parts > 0; --parts) {
      text += script < kScripts.size() && test::Below(random, 8) > 0
                  ? kScripts[script][test::Below(random, kScripts[script].size())]
                  : kParts[test::Below(random, test::Below(random, 4) == 0 ? kParts.size() : 8)];
    }
    if (words > 1) text += ' ';
  }
  return text;
}

// One without a name, or some with names. A third of those are mostly prose.
inline void AddRandomDetails(test::Twister* random, Item* item) {
  std::vector<Detail> details(test::Below(random, 5));
  for (Detail& one : details) {
    one.name = StrCat("d", test::Below(random, 3));
    one.text = RandomItemText(random, test::Below(random, 3) == 0 ? 30 : 3);
  }
  if (details.empty()) details.push_back({"", RandomItemText(random, 3)});
  SetDetails(std::move(details), item);
}

// Up to three consecutive words of one of the item's details, which it must have.
inline std::string RandomWordsOfDetails(test::Twister* random, const auto& item) {
  const std::vector<DetailView> details = DetailsOf(item);
  const std::string_view text = details[test::Below(random, details.size())].text;
  const size_t begin = text.rfind(' ', test::Below(random, text.size())) + 1;
  size_t end = begin;
  for (size_t words = 1 + test::Below(random, 3); words > 0 && end < text.size(); --words)
    end = std::min(text.find(' ', end + 1), text.size());
  return std::string(text.substr(begin, end - begin));
}

inline std::vector<std::string> RandomItemTags(test::Twister* random) {
  std::vector<std::string> tags(test::Below(random, 3));
  for (std::string& tag : tags)
    tag = StrCat("t", test::Below(random, 2), "=", test::Below(random, 4));
  return tags;
}

// At any distance from a pole, the date line or a corner of all cells.
inline Location RandomLocation(test::Twister* random) {
  constexpr int64_t kQuarter = int64_t{90} * Location::kDegree;
  constexpr int64_t kHubs[][2] = {{1, 0}, {-1, 1}, {0, 2}, {0, 2}, {0, 0}};
  const auto [lat, lon] = kHubs[test::Below(random, std::size(kHubs))];
  const auto offset = [&, reach = kQuarter >> test::Below(random, 18)] {
    return static_cast<int64_t>(test::Below(random, 2 * reach)) - reach;
  };
  return {static_cast<int32_t>(std::clamp(lat * kQuarter + offset(), -kQuarter, kQuarter)),
          static_cast<int32_t>(((lon + 2) * kQuarter + offset()) % (4 * kQuarter) - 2 * kQuarter)};
}

// Two names are common. The others are more than a part has columns for.
inline std::string RandomNumberName(test::Twister* random) {
  return StrCat('n', test::Below(random, test::Below(random, 4) == 0 ? 48 : 2));
}

// Many are equal, and their sums are exact.
inline double RandomNumber(test::Twister* random) {
  return static_cast<double>(test::Below(random, test::Below(random, 2) == 0 ? 4 : 400)) / 2 - 1;
}

inline void AddRandomNumbers(test::Twister* random, Item* item) {
  std::vector<std::string> numbers(test::Below(random, 7));
  for (std::string& one : numbers)
    one = StrCat(RandomNumberName(random), '=', FormatNumber(RandomNumber(random)));
  item->Set(kNumbersMember, std::move(numbers));
  if (test::Below(random, 4) == 0)
    item->set_field(kNumbersMember.number, WithoutInnerValues(item->field(kNumbersMember.number)));
}

inline Clause RandomRanges(test::Twister* random) {
  std::vector<NumberRange> ranges(1 + test::Below(random, 2));
  for (NumberRange& range : ranges) {
    range.name = RandomNumberName(random);
    if (test::Below(random, 2) == 0) range.low = RandomNumber(random);
    if (test::Below(random, 2) == 0) range.high = RandomNumber(random);
  }
  Clause clause = Clause::AnyRange(std::move(ranges));
  if (test::Below(random, 2) == 0) return clause;
  clause.kind = test::Below(random, 3) == 0 ? Clause::kNoValue : Clause::kAnyValue;
  if (clause.kind == Clause::kAnyValue && test::Below(random, 2) == 0)
    clause.strings = RandomItemTags(random);
  return clause;
}

inline std::string IndexedStoreFaults(const std::string& directory) {
  std::string faults;
  CheckSummary summary;
  const auto report = [&](const Fault& fault) {
    StrAppend(&faults, fault.path, ": ", fault.what, "\n");
  };
  REQUIRE(CheckFolder(PosixFileSystem(), directory, report, &summary).ok());
  return faults;
}

// Makes all parts lazy, and lets small sets reach the word records or the sieve.
inline LazyPolicy RandomLazyPolicy(uint64_t seed) {
  constexpr uint32_t kPostingsPerRecord[] = {1, 1'000'000, 8};
  return {0, seed % 4 == 3 ? 8U : 0U, kPostingsPerRecord[seed % 3]};
}

// A store, and what it should hold.
class ItemModel {
 public:
  ItemModel(uint64_t seed, size_t ids, uint64_t tablet_bytes, FileSystem* files = PosixFileSystem())
      : random_(seed),
        ids_(ids),
        weights_(seed % 3 == 0   ? 1
                 : seed % 3 == 1 ? 4
                                 : 1'000'000),
        options_(test::SmallStore(files, dir_.path())) {
    options_.tablet_bytes = tablet_bytes;
    if (seed % 4 == 3) options_.cache_bytes = options_.row_cache_bytes_max = 100'000;
    if (seed % 2 == 1) options_.lazy_policy = RandomLazyPolicy(seed / 2);
    options_.log_segment_bytes = ids < 100 ? 8 << 10 : 1 << 20;
    Restart();
  }

  void Restart() {
    store_.reset();
    store_ = test::MustOpen(options_);
  }
  Store& store() { return *store_; }
  const std::string& directory() const { return options_.folder; }

  void Stop() { store_.reset(); }
  // Stops the store, and checks its directory.
  std::string Faults() {
    Stop();
    return IndexedStoreFaults(dir_.path());
  }

  // Removes the items whose ids end with 7.
  void Purge() {
    REQUIRE(store_->Purge([](const Entry& entry) { return !entry.word.ends_with('7'); }).ok());
    std::erase_if(model_, [](const auto& entry) { return entry.first.ends_with('7'); });
  }

  // Adds, edits, counts and deletes items, and adds plain words among them.
  void Write(size_t count) {
    test::EntryMap batch;
    for (size_t i = 0; i < count; ++i) {
      Item item{StrCat(test::Below(&random_, ids_)),
                RandomItemText(&random_, i % 64 == 63 ? 40 : 3)};
      const std::string key = ItemLead(test::Below(&random_, 6) == 0 ? 1 : 0) + item.id;
      const auto known = model_.find(key);
      const uint64_t kind = test::Below(&random_, 20);
      if (kind < 3) {
        batch[key] = WordState({++time_, 1}, true);
      } else if (kind == 3) {
        batch[key] = WordState::Added({++time_, 1}, 5, Value("\"word\""));
      } else if (kind < 8 && known != model_.end() && !known->second.tombstone) {
        batch[key] = known->second;
        batch[key].weight += 1 + test::Below(&random_, weights_);
      } else {
        if (test::Below(&random_, 4) == 0) item.aliases.push_back(RandomItemText(&random_, 2));
        if (test::Below(&random_, 3) == 0) AddRandomDetails(&random_, &item);
        item.tags = RandomItemTags(&random_);
        if (kind > 9) item.Set(kLocationMember, {RandomLocation(&random_).ToString()});
        AddRandomNumbers(&random_, &item);
        batch[key] = ItemState(++time_, test::Below(&random_, weights_), item);
      }
    }
    Apply(batch);
  }

  // Changes only the weights of some items, mostly upward, and a few of their values.
  void Click(size_t count) {
    test::EntryMap batch;
    for (size_t i = 0; i < count; ++i) {
      const auto known = model_.find(StrCat(ItemLead(i % 16 / 15), test::Below(&random_, ids_)));
      if (known == model_.end() || known->second.tombstone) continue;
      const uint64_t weight =
          (i % 8 == 0 ? 0 : known->second.weight) + test::Below(&random_, 1 + (weights_ << i % 4));
      Value body = known->second.value;
      if (i % 5 == 4 && IsItemBody(body.bytes())) {
        Item item = ItemView(TextOf(known->first), body.bytes()).ToItem();
        item.value = StrCat(time_);
        body = EncodeItem(item, HalfLifeOf(body.bytes()));
      }
      batch[known->first] = WordState::Added({++time_, 1}, weight, body);
    }
    Apply(batch);
  }

  // Writes some items again as they are, with new versions.
  void Reload(size_t count) {
    test::EntryMap batch;
    for (auto next = model_.lower_bound(StrCat(ItemLead(), test::Below(&random_, ids_)));
         next != model_.end() && batch.size() < count; ++next) {
      const WordState& state = next->second;
      if (!state.tombstone)
        batch[next->first] = WordState::Added({++time_, 1}, state.weight, state.value);
    }
    Apply(batch);
  }

  // Reads the first pages at each of the first keystrokes of a random query.
  void CheckRandomKeystrokes() {
    const std::string text = RandomQueryText();
    for (unsigned typed = 3; typed <= std::min<size_t>(10, CountCharacters(text)); ++typed)
      CheckQuery(ShardRoot(text, typed), true);
  }

  // Reads the first pages of a random query in each ranking.
  void CheckRandomQuery() {
    for (const bool relevance : {false, true}) CheckQuery(RandomQueryText(), relevance);
    CheckRandomListing();
  }

  // Reads the first page for a random piece of an item's text, as a phrase and as a beginning.
  // Returns the number of results.
  size_t CheckRandomPhrase() {
    const auto near = model_.lower_bound(StrCat(ItemLead(), test::Below(&random_, ids_)));
    std::string whole = RandomItemText(&random_, 3);
    if (near != model_.end() && IsItemBody(near->second.value.bytes()))
      whole = ItemView(TextOf(near->first), near->second.value.bytes()).text();
    const std::string text(
        ShardRoot(whole.substr(whole.rfind(' ', test::Below(&random_, whole.size())) + 1),
                  1 + test::Below(&random_, 12)));
    if (TermsOfQuery(text).empty()) return 0;
    size_t results = 0;
    for (const Clause::Kind kind : {Clause::kInnerPhrase, Clause::kBeginning}) {
      INFO("phrase '" << text << "' of the kind " << int{kind});
      const std::string lead = ItemLead();
      SearchOptions options = ItemOptions(lead, text);
      options.items = *ItemQuery::Parse(text, {Clause{kind, {text}}});
      options.limit = 64;
      const std::vector<Scanned> expected = Scan(options);
      Page page;
      REQUIRE(store_->Search(options, &page).ok());
      REQUIRE(page.size() == std::min(options.limit, expected.size()));
      for (size_t i = 0; i < page.size(); ++i) REQUIRE(page.word(i) == std::get<3>(expected[i]));
      results += page.size();
    }
    return results;
  }

 private:
  void Apply(const test::EntryMap& batch) {
    REQUIRE(test::WriteAll(store_.get(), batch).ok());
    for (const auto& [key, state] : batch) test::Merge(&model_, key, state);
  }

  // Half are near the text or the details of an item, and some repeat their terms.
  std::string RandomQueryText() {
    const auto one_in = [this](size_t count) { return test::Below(&random_, count) == 0; };
    const auto near = model_.lower_bound(StrCat(ItemLead(), test::Below(&random_, ids_)));
    if (near == model_.end() || one_in(2)) {
      const std::string text = one_in(10) ? "" : RandomItemText(&random_, 2);
      return one_in(2) ? text : std::string(ShardRoot(text, 1 + test::Below(&random_, 4)));
    }
    const ItemView item(TextOf(near->first), near->second.value.bytes());
    std::string wanted(item.texts().back()), text;
    if (!item.details().empty() && one_in(2)) wanted.clear();
    for (bool goes_on = !item.details().empty(); goes_on; goes_on = one_in(3))
      StrAppend(&wanted, wanted.empty() ? "" : " ", RandomWordsOfDetails(&random_, item));
    for (size_t copies = one_in(8) ? 5 : 1; copies > 0; --copies) {
      for (const char byte : wanted + " ") {
        if (!isascii(byte) || !one_in(12)) text += byte;
        if (isascii(byte) && one_in(16)) text += " sa"[test::Below(&random_, 3)];
      }
    }
    return one_in(4) ? text + RandomItemText(&random_, 1) : text;
  }

  RelevanceOptions RandomRelevance() {
    RelevanceOptions options{test::Below(&random_, 5) == 0,
                             test::Below(&random_, 5) == 0 ? 1U : 0U};
    while (test::Below(&random_, 3) == 0) {
      options.synonyms.push_back({test::Below(&random_, 2), 1 + test::Below(&random_, 2),
                                  RandomItemText(&random_, 2),
                                  static_cast<unsigned>(test::Below(&random_, 3)) * kCostUnit / 2});
    }
    if (test::Below(&random_, 2) == 0)
      options.language = kLanguageRows[test::Below(&random_, kLanguageRows.size())];
    options.strength_min = static_cast<Strength>(test::Below(&random_, 3));
    options.corrects_less = test::Below(&random_, 3) == 0;
    options.keeps_close_matches = options.match_all || options.synonyms.size() == 1;
    return options;
  }

  void AddRandomContext(bool relevance, std::vector<Clause>* clauses) {
    constexpr double kFactors[] = {kBoostMin, 0.7, 1, 1.1, 3, 3, 100, kBoostMax};
    const auto one_in = [this](size_t count) { return test::Below(&random_, count) == 0; };
    const Location center = RandomLocation(&random_);
    if (one_in(4)) clauses->push_back(Clause::NoTag(RandomItemTags(&random_)));
    while (one_in(2)) clauses->push_back(Clause::NoId({StrCat(test::Below(&random_, ids_))}));
    if (one_in(4))
      clauses->push_back(Clause::Within(center, 30'000'000 >> test::Below(&random_, 18)));
    while (one_in(4)) clauses->push_back(RandomRanges(&random_));
    if (!relevance) return;
    if (!one_in(3)) clauses->push_back(Clause::Near(center));
    for (size_t rounds = one_in(2) ? 0 : 1 + test::Below(&random_, 6); rounds > 0; --rounds) {
      for (const std::string& tag : RandomItemTags(&random_))
        clauses->push_back(
            Clause::Boost(tag, kFactors[test::Below(&random_, std::size(kFactors))]));
    }
  }

  void CheckQuery(std::string_view text, bool relevance) {
    const std::string lead = ItemLead(test::Below(&random_, 6) == 0 ? 1 : 0);
    SearchOptions options = ItemOptions(
        lead, text, test::Below(&random_, 3),
        test::Below(&random_, 3) == 0 ? RandomItemTags(&random_) : std::vector<std::string>());
    std::vector<Clause> clauses = options.items->clauses().list();
    if (test::Below(&random_, 2) == 0) AddRandomContext(relevance, &clauses);
    options.items = *ItemQuery::Parse(text, clauses,
                                      relevance ? std::optional(RandomRelevance()) : std::nullopt);
    options.limit = test::Below(&random_, 4) == 0 ? 300 : 1 + test::Below(&random_, 12);
    INFO("query '" << text << "', typos " << options.typos << ", limit " << options.limit
                   << ", relevance " << relevance);
    const std::vector<Scanned> expected = Scan(options);
    for (size_t done = 0, pages = 0; pages < 4; ++pages) {
      Page page;
      REQUIRE(store_->Search(options, &page).ok());
      REQUIRE(page.size() == std::min(options.limit, expected.size() - done));
      for (size_t i = 0; i < page.size(); ++i, ++done) {
        const std::string& key = std::get<3>(expected[done]);
        if (page.word(i) != key || page.state(i) != model_[key]) FAIL("result " << done);
      }
      if (page.size() < options.limit) break;
      const auto& [errors, lightness, length, key] = expected[done - 1];
      options.ContinueAfter({errors, ~lightness, length, key});
    }
  }

  void CheckRandomListing() {
    const std::string prefix =
        test::Below(&random_, 3) == 0 ? StrCat(test::Below(&random_, 20)) : "";
    const std::vector<std::string> tags = RandomItemTags(&random_);
    SearchPlan plan{.prefix = ItemLead(),
                    .query = TermQuery{*ItemQuery::Listing(prefix, {Clause::AnyTag(tags)})},
                    .limit = 1 + test::Below(&random_, ids_ / 10),
                    .values = true};
    INFO("prefix '" << prefix << "', tags " << StrJoin(tags, " ") << ", limit " << plan.limit);
    std::vector<std::pair<std::string, WordState>> expected, listed;
    for (const auto& [key, state] : model_) {
      if (!key.starts_with(plan.prefix + prefix) || !IsItemBody(state.value.bytes())) continue;
      const ItemView item(TextOf(key), state.value.bytes());
      if (std::ranges::find_first_of(tags, item.tags()) != tags.end())
        expected.emplace_back(key, state);
    }
    for (Page page;; plan.after.key = listed.back().first) {
      REQUIRE(store_->Search(plan, &page).ok());
      for (size_t i = 0; i < page.size(); ++i) listed.emplace_back(page.word(i), page.state(i));
      if (page.size() < plan.limit) break;
    }
    REQUIRE((listed == expected));
  }

  using Scanned = std::tuple<unsigned, uint64_t, uint32_t, std::string>;

  std::vector<Scanned> Scan(const SearchOptions& options) const {
    ItemMatcher matcher(options.items.get(), options.typos);
    std::vector<Scanned> found;
    for (const auto& [key, state] : model_) {
      if (LeadOf(key) != options.prefix || !IsItemBody(state.value.bytes())) continue;
      const ItemView item(TextOf(key), state.value.bytes());
      const SortKey rank = matcher.KeyOf(key, state.weight, state.value.bytes());
      if (rank.matches())
        found.emplace_back(rank.tier, ~rank.score, CountCharacters(item.text()), key);
    }
    std::sort(found.begin(), found.end());
    return found;
  }

  test::Twister random_;
  const size_t ids_;
  const uint64_t weights_;
  const test::TempDir dir_;
  StoreOptions options_;
  std::unique_ptr<Store> store_;
  test::EntryMap model_;
  uint64_t time_ = 0;
};

// "item N" with the id and the weight N.
inline test::EntryMap NumberedItems(size_t count, uint64_t time = 1) {
  test::EntryMap entries;
  for (size_t i = 0; i < count; ++i) {
    entries[StrCat(ItemLead(), i)] = ItemState(time, i, {StrCat(i), StrCat("item ", i)});
  }
  return entries;
}

inline std::string FoundIds(const Store& store, std::string_view text, size_t limit = 3) {
  const std::string lead = ItemLead();
  SearchOptions options = ItemOptions(lead, text);
  options.limit = limit;
  Page page;
  const Status status = store.Search(options, &page);
  std::vector<std::string_view> ids;
  for (size_t i = 0; i < page.size(); ++i) ids.push_back(TextOf(page.word(i)));
  return status.ok() ? StrJoin(ids, " ") : std::string(StatusCodeName(status.code()));
}

}  // namespace trifecta::storage

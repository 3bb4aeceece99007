#include "storage/search/ranked_search.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/key.h"
#include "storage/base/word.h"
#include "storage/memtable/memtable_walk.h"
#include "storage/tablet/base_walk.h"
#include "storage/view/deleted_row.h"
#include "storage/view/live_counts.h"
#include "storage/view/older_lookup.h"

namespace trifecta::storage {
namespace {

struct Found {
  std::string word;
  WordState state;
};

// Whether a word ranks behind a place.
bool ComesBehind(const RankedWalk::Place& place, const Found& found) {
  return ComesFirst(ByWeight(place.weight, place.word), ByWeight(found.state.weight, found.word));
}

bool IsBetter(const Found& a, const Found& b) { return ComesBehind({a.state.weight, a.word}, b); }

// Sorts them, and leaves out what comes twice.
void KeepDistinct(std::vector<std::string>* words) {
  std::sort(words->begin(), words->end());
  words->erase(std::unique(words->begin(), words->end()), words->end());
}

// The same, and what begins with another one.
void KeepShortest(std::vector<std::string>* beginnings) {
  KeepDistinct(beginnings);
  auto last = beginnings->begin();
  for (auto it = beginnings->begin(); it != beginnings->end(); ++it) {
    if (it == beginnings->begin() || it->starts_with(*last)) continue;
    ++last;
    if (last != it) *last = std::move(*it);
  }
  if (last != beginnings->end()) beginnings->erase(last + 1, beginnings->end());
}

// Whether `text` begins with one of the others, which are as KeepShortest leaves them.
bool HasBeginning(const std::vector<std::string>& beginnings, std::string_view text) {
  const auto above = std::upper_bound(beginnings.begin(), beginnings.end(), text);
  return above != beginnings.begin() && text.starts_with(*std::prev(above));
}

// A listing of children runs plain searches within its own walk.
RankedWalk& WalkOfThread(bool lists_children) {
  // What a search allocates serves the next one: for ten words that would be half of the time.
  static thread_local RankedWalk walk, of_children;
  return lists_children ? of_children : walk;
}

}  // namespace

RankedSearch::RankedSearch(const View& view, ResultCache* cache, const SearchPlan& plan,
                           bool counts_hold)
    : view_(view),
      cache_(cache),
      plan_(plan),
      words_(std::get<PrefixQuery>(plan.query)),
      lead_(LeadOf(plan.prefix)),
      counts_hold_(counts_hold),
      weights_alone_(!plan.values),
      walk_(WalkOfThread(!plan.delimiter.empty())),
      deadline_(plan.deadline) {
  if (!plan.delimiter.empty()) children_.emplace(plan.WordQuery());
}

bool RankedSearch::HasWeights(const View& view) {
  if (view.tablets.weight_max() != 0) return true;
  if (view.frozen != nullptr && view.frozen->weight_max() != 0) return true;
  return std::ranges::any_of(view.active.parts(),
                             [](const auto& part) { return part.memtable->weight_max() != 0; });
}

Status RankedSearch::Fill(size_t limit, Page* page) {
  if (plan_.after.empty() && limit > 0 && !children_) {
    if (!plan_.values) return FillFirstPage(limit, page);
    const Result<bool> filled = FillFirstPageWithStates(limit, page);
    if (!filled.ok() || *filled) return filled.status();
    // Start over, and take each word together with its state.
    page->Clear();
    has_folded_ = false;
    folded_ = {};
    passed_.reset();
  }
  return plan_.has_scattered_matches() ? FillByQuery(limit, page) : WalkAsTyped(limit, page);
}

// Ranks by weights alone, which the cache can serve, and then looks up the state of each result.
// False: a concurrent write has changed the rank of one of them.
Result<bool> RankedSearch::FillFirstPageWithStates(size_t limit, Page* page) {
  static thread_local Page ranked;
  ranked.Clear();
  weights_alone_ = true;
  TRIFECTA_RETURN_IF_ERROR(FillFirstPage(limit, &ranked));
  weights_alone_ = false;
  // The words that no active memtable has are looked up together, which overlaps their cache
  // misses.
  static thread_local std::vector<const MemtableRecord*> records;
  static thread_local std::vector<Entry> others;
  static thread_local std::vector<Lookup> older;
  records.assign(ranked.size(), nullptr);
  others.clear();
  const bool has_active = !view_.active.empty();
  for (size_t i = 0; i < ranked.size(); ++i) {
    if (has_active) records[i] = view_.active.Find(ranked.word(i));
    if (records[i] == nullptr) others.push_back(ranked.entry(i));
  }
  older.resize(others.size());
  TRIFECTA_RETURN_IF_ERROR(OlderLookup(view_).Find(others, older));
  for (size_t i = 0, other = 0; i < ranked.size(); ++i) {
    Lookup found = records[i] != nullptr ? Lookup(records[i]->state()) : std::move(older[other++]);
    if (!found.live() || found.weight != ranked.state(i).weight) return false;
    page->Add({ranked.word(i), std::move(found)});
  }
  return true;
}

// The states may have weights alone.
Status RankedSearch::FillFirstPage(size_t limit, Page* page) {
  const bool is_plain = !plan_.has_scattered_matches();
  // A plain search is worth caching only if it is short, and so frequent, or slow because of newer
  // entries.
  constexpr size_t kShortBytes = 3, kSlowSources = 16;
  const std::string_view typed = plan_.prefix;
  const bool keep = !is_plain || typed.size() <= lead_.size() + kShortBytes;
  const ResultCache::Key key{typed, words_.fold, words_.typos.allowed, view_.freezes};
  ResultCache::Ticket ticket;
  if (keep || view_.tablets.delta_files() != 0 || view_.frozen != nullptr ||
      !view_.active.For(typed)->empty()) {
    if (cache_->Find(key, limit, page, &ticket)) return Status::Ok();
  }
  TRIFECTA_RETURN_IF_ERROR(is_plain ? WalkAsTyped(limit, page) : FillByQuery(limit, page));
  if (keep || walk_.opened() > kSlowSources)
    cache_->Keep(key, limit, ticket, *page, beginnings_ ? &*beginnings_ : nullptr);
  return Status::Ok();
}

// Words that begin with the prefix byte by byte, and before them the prefix itself.
Status RankedSearch::WalkAsTyped(size_t limit, Page* page) {
  const std::string_view typed = plan_.prefix;
  // Behind the typed word come all others, whatever they weigh.
  RankedWalk::Place after{UINT64_MAX, {}};
  if (plan_.after.key != typed) after = {plan_.after.score, plan_.after.key};
  const RankedWalk::Place* const behind = plan_.after.empty() ? nullptr : &after;
  walk_.BeginTyped(&view_, &typed, behind);
  // The typed word comes first or, on a later page, not at all.
  const auto is_answer = [&](std::string_view word) {
    return word != typed || (page->empty() && behind == nullptr);
  };
  TRIFECTA_RETURN_IF_ERROR(FillFromWalk({&typed, 1}, behind, is_answer, limit, page));
  PutInOrder(!page->empty() && page->word(0) == typed ? 1 : 0, page);
  return Status::Ok();
}

// Adds the words that the walk, which has begun, gives.
template <typename IsAnswer>
Status RankedSearch::FillFromWalk(std::span<const std::string_view> beginnings,
                                  const RankedWalk::Place* after, const IsAnswer& is_answer,
                                  size_t limit, Page* page) {
  // The cache would take a first page that ends early for all matches.
  const size_t bytes_max = plan_.after.empty() ? SIZE_MAX : plan_.bytes_max;
  for (size_t bytes = 0; page->size() < limit && bytes <= bytes_max;) {
    if (walk_.Next(&deadline_)) {
      if (!deadline_.Spend(walk_.word().size())) return Deadline::Exceeded();
      if (!is_answer(walk_.word())) continue;
      const Result<bool> is_new = IsNewChild(walk_.word());
      if (!is_new.ok()) return is_new.status();
      if (!*is_new) continue;
      TRIFECTA_RETURN_IF_ERROR(Add(page));
      if (!deadline_.Hold(bytes += page->entry_bytes(page->size() - 1)))
        return Deadline::Exceeded();
      continue;
    }
    if (!walk_.paused() || !walk_.status().ok()) return walk_.status();
    if (AreFewLeft(beginnings)) return FillWithFew(beginnings, after, is_answer, limit, page);
  }
  return Status::Ok();
}

// Whether reading all live words is quicker than to go on with a walk that has paused: one among
// many deleted words takes as long as some dozen sources of the walk.
bool RankedSearch::AreFewLeft(std::span<const std::string_view> beginnings) {
  constexpr uint64_t kSourcesForOne = 50;
  if (!counts_hold_) return false;
  uint64_t live = 0;
  for (const std::string_view beginning : beginnings) {
    if (!deadline_.Spend(kSourcesForOne)) return false;  // the walk then fails, too
    const Result<int64_t> count =
        LiveCounts(&view_).Between(StartOfSearch(beginning), PrefixEnd(beginning));
    if (!count.ok()) return false;
    live += static_cast<uint64_t>(*count);
  }
  return live * kSourcesForOne <= walk_.opened();
}

// Reads all live words with these beginnings, and adds the best that are not on the page yet.
Status RankedSearch::FillWithFew(std::span<const std::string_view> beginnings,
                                 const RankedWalk::Place* after,
                                 const std::function<bool(std::string_view)>& is_answer,
                                 size_t limit, Page* page) {
  std::set<std::string, std::less<>> given;
  for (size_t i = 0; i < page->size(); ++i) given.emplace(page->word(i));
  std::vector<Found> all;
  for (const std::string_view beginning : beginnings) {
    ViewCursor cursor(view_);
    cursor.Seek(StartOfSearch(beginning));
    DeletedRow<Ascending> deleted(&view_, beginning, counts_hold_);
    while (cursor.valid() && cursor.word().starts_with(beginning)) {
      if (!deadline_.Spend(Deadline::kEntrySteps + cursor.word().size()))
        return Deadline::Exceeded();
      if (cursor.tombstone()) {
        if (!deleted.Pass(&cursor)) break;
        continue;
      }
      const Found found{std::string(cursor.word()), cursor.state()};
      const bool is_behind = after == nullptr || ComesBehind(*after, found);
      if (is_behind && is_answer(found.word) && !given.contains(found.word)) all.push_back(found);
      deleted.End();
      cursor.Next();
    }
    TRIFECTA_RETURN_IF_ERROR(cursor.status());
  }
  std::sort(all.begin(), all.end(), IsBetter);
  for (size_t i = 0; i < all.size() && page->size() < limit; ++i) {
    const Result<bool> is_new = IsNewChild(all[i].word);
    if (!is_new.ok()) return is_new.status();
    if (*is_new) page->Add({all[i].word, all[i].state});
  }
  return Status::Ok();
}

Status RankedSearch::FillByQuery(size_t limit, Page* page) {
  const Query query = plan_.WordQuery();
  const Closeness from =
      plan_.after.empty() ? Closeness::kTyped : query.ClosenessOf(plan_.after.key);
  const RankedWalk::Place after{plan_.after.score, plan_.after.key};
  std::vector<std::string> closer;  // how the words begin that are closer
  for (const Query::Level& level : query.levels()) {
    if (page->size() == limit) break;
    if (level.has_whole_words() && level.closeness < from) continue;
    PatternMatches matches;
    TRIFECTA_RETURN_IF_ERROR(FindLevel(query, level, &matches));
    if (level.has_whole_words()) {
      TRIFECTA_RETURN_IF_ERROR(FillWithEqual(query, level, matches.words, limit, page));
      continue;
    }
    std::vector<std::string>& beginnings = matches.beginnings;
    std::erase_if(beginnings,
                  [&](const std::string& beginning) { return HasBeginning(closer, beginning); });
    if (beginnings.empty()) continue;
    if (level.closeness >= from) {
      const std::vector<std::string_view> views(beginnings.begin(), beginnings.end());
      const bool goes_on = !plan_.after.empty() && level.closeness == from;
      walk_.Begin(&view_, views, goes_on ? &after : nullptr);
      const size_t first = page->size();
      // A beginning may be shared with closer words.
      const auto is_answer = [&](std::string_view word) {
        return query.ClosenessOf(word) == level.closeness;
      };
      TRIFECTA_RETURN_IF_ERROR(
          FillFromWalk(views, goes_on ? &after : nullptr, is_answer, limit, page));
      PutInOrder(first, page);
    }
    if (&level == &query.levels().back()) break;
    closer.insert(closer.end(), std::make_move_iterator(beginnings.begin()),
                  std::make_move_iterator(beginnings.end()));
    KeepShortest(&closer);
  }
  return Status::Ok();
}

// The words that are what was typed: a few at most.
Status RankedSearch::FillWithEqual(const Query& query, const Query::Level& level,
                                   std::span<const std::string> words, size_t limit, Page* page) {
  const bool is_first_page = plan_.after.empty();
  const SortKey after = is_first_page ? SortKey() : query.KeyOf(plan_.after.key, plan_.after.score);
  std::vector<Found> all;
  for (const std::string& word : words) {
    if (!deadline_.Spend(Deadline::kEntrySteps + word.size())) return Deadline::Exceeded();
    if (query.ClosenessOf(word) != level.closeness) continue;
    Lookup found;
    TRIFECTA_RETURN_IF_ERROR(Find(word, &found));
    if (!found.live()) continue;
    if (!is_first_page && !ComesFirst(after, query.KeyOf(word, found.weight))) continue;
    all.push_back({word, found});
  }
  std::sort(all.begin(), all.end(), IsBetter);
  for (const Found& found : all) {
    if (page->size() == limit) break;
    page->Add({found.word, found.state});
  }
  return Status::Ok();
}

// What matches of a level. One walk serves several levels, since two thirds of the time are spent
// there: with fold all of them that have no errors, and with errors the two that have as many.
Status RankedSearch::FindLevel(const Query& query, const Query::Level& level,
                               PatternMatches* matches) {
  if (level.closeness > Closeness::kFolded) {
    if (!level.has_whole_words() && passed_.has_value()) {
      matches->beginnings = *std::exchange(passed_, std::nullopt);
      return Status::Ok();
    }
    TRIFECTA_RETURN_IF_ERROR(FindMatchesWithCache(level.pattern, matches));
    if (level.has_whole_words()) passed_ = std::move(matches->beginnings);
    return Status::Ok();
  }
  if (query.folded() == nullptr) {
    const std::string lead(lead_);
    return FindMatches(level.pattern, {&lead, 1}, matches);
  }
  if (!has_folded_) TRIFECTA_RETURN_IF_ERROR(FindMatchesWithCache(*query.folded(), &folded_));
  has_folded_ = true;
  if (level.closeness == Closeness::kFolded) {
    matches->beginnings = folded_.beginnings;
  } else if (level.closeness == Closeness::kBegins) {
    for (const std::string& beginning : folded_.beginnings) {
      if (!deadline_.Spend(beginning.size())) return Deadline::Exceeded();
      const Pattern::Share share = level.pattern.ShareOf(TextOf(beginning));
      // An accent behind the last letter was typed, and some of the words have it.
      if (share == Pattern::Share::kSome) {
        matches->beginnings.clear();
        return FindMatches(level.pattern, folded_.beginnings, matches);
      }
      if (share == Pattern::Share::kAll) matches->beginnings.push_back(beginning);
    }
  } else {
    matches->words = folded_.words;
  }
  return Status::Ok();
}

// Every match of a query also matches each prefix of the query. So the walk starts where that of an
// earlier keystroke ended, if the cache has it.
Status RankedSearch::FindMatchesWithCache(const Pattern& pattern, PatternMatches* matches) {
  std::vector<std::string> within;
  const ResultCache::Key key{plan_.prefix, words_.fold, pattern.errors(), view_.freezes};
  if (!cache_->FindBeginnings(key, &within)) within.emplace_back(lead_);
  TRIFECTA_RETURN_IF_ERROR(FindMatches(pattern, within, matches));
  if (pattern.errors() == words_.typos.allowed) beginnings_ = matches->beginnings;
  return Status::Ok();
}

// What matches in all layers, in order, given that it begins with one of `within`. Of the
// beginnings none begins with another one.
Status RankedSearch::FindMatches(const Pattern& pattern, std::span<const std::string> within,
                                 PatternMatches* matches) {
  if (pattern.IsLiteral()) {
    matches->beginnings.emplace_back(plan_.prefix);
    matches->words.emplace_back(plan_.prefix);
    return Status::Ok();
  }
  for (const std::string& prefix : within) {
    TRIFECTA_RETURN_IF_ERROR(FindMatchesWithin(pattern, prefix, matches));
  }
  KeepDistinct(&matches->words);
  KeepShortest(&matches->beginnings);
  return Status::Ok();
}

Status RankedSearch::FindMatchesWithin(const Pattern& pattern, std::string_view within,
                                       PatternMatches* matches) {
  const auto walk = [&](const Memtable* memtable) {
    return memtable == nullptr ||
           storage::FindMatches(*memtable, pattern, matches, &deadline_, within);
  };
  const MemtableSet& active = view_.active;
  const std::string_view start = StartOfSearch(within);
  for (size_t i = active.IndexFor(start); i < active.size(); ++i) {
    if (!walk(active[i].memtable)) return Deadline::Exceeded();
    if (!active.EndOf(i).starts_with(within)) break;
  }
  if (!walk(view_.frozen)) return Deadline::Exceeded();
  const TabletMap& tablets = view_.tablets;
  bool walked_previous = false;
  for (size_t i = tablets.empty() ? 0 : tablets.IndexFor(start); i < tablets.size(); ++i) {
    const Tablet& tablet = *tablets[i];
    const bool is_last = !tablets.EndOf(i).starts_with(within);
    const bool walks =
        is_last || pattern.MayMatchBetween(lead_, tablet.record.low, tablets.EndOf(i));
    // A delta is walked beyond its slice, which at worst adds matches without a live word.
    for (size_t layer = 0; walks && layer < tablet.layers(); ++layer) {
      if (walked_previous && tablets.SharesWithPrevious(i, layer)) continue;
      TRIFECTA_RETURN_IF_ERROR(
          BaseWalk(tablet.layer(layer).get(), &pattern, matches).Run(&deadline_, within));
    }
    walked_previous = walks;
    if (is_last) break;
  }
  return Status::Ok();
}

// The newest state of a word.
Status RankedSearch::Find(std::string_view word, Lookup* found) const {
  if (const MemtableRecord* record = view_.FindRecord(word, HashBytes(word)); record != nullptr) {
    *found = Lookup(record->state());
    return Status::Ok();
  }
  return view_.tablets.Find(word, found);
}

// Whether neither this page nor an earlier one has the word's child. Words come best first.
Result<bool> RankedSearch::IsNewChild(std::string_view word) {
  const std::string_view branch = children_ ? children_->BranchOf(word) : "";
  if (branch.empty()) return true;
  if (!walk_.Skip(branch)) return false;
  if (plan_.after.empty()) return true;
  const SearchPlan below = plan_.ForBranch(branch);
  Page best;
  TRIFECTA_RETURN_IF_ERROR(
      RankedSearch(view_, cache_, below, counts_hold_).Fill(below.limit, &best));
  return !best.empty() && ComesFirst(children_->KeyOf(plan_.after.key, plan_.after.score),
                                     children_->KeyOf(branch, HeaviestOf(best).weight));
}

// Adds the walk's word.
Status RankedSearch::Add(Page* page) const {
  if (weights_alone_) {
    page->Add({walk_.word(), WordState::Weighing(walk_.weight())});
    return Status::Ok();
  }
  Result<WordState> state = walk_.State();
  if (!state.ok()) return state.status();
  page->Add({walk_.word(), *state});
  return Status::Ok();
}

// The words from the first one on, where some became heavier while the search passed them.
void RankedSearch::PutInOrder(size_t first, Page* page) const {
  if (walk_.in_order()) return;
  std::vector<Found> all;
  for (size_t i = 0; i < page->size(); ++i) {
    all.push_back({std::string(page->word(i)), page->state(i)});
  }
  std::sort(all.begin() + static_cast<ptrdiff_t>(first), all.end(), IsBetter);
  page->Clear();
  for (const Found& found : all) page->Add({found.word, found.state});
}

}  // namespace trifecta::storage

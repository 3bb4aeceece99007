// The one description of a search, from the API down to the store and across to other replicas.
//
// A plan is compiled once and then only read. Another page or attempt is another plan. Code outside
// this directory needs only the plan's methods and a Ranker, and not what kind of query it holds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "storage/base/limits.h"
#include "storage/base/page.h"
#include "storage/base/word_range.h"
#include "storage/match/deadline.h"
#include "storage/match/query.h"
#include "storage/match/sort_key.h"
#include "storage/query/item_query.h"
#include "storage/query/match_counts.h"

namespace trifecta::storage {

enum class Order {
  kAscending,
  kDescending,
  kRanked,  // by ComesFirst
};

struct TypoLimit {
  unsigned allowed = 0;    // at most Pattern::kErrorsMax
  bool automatic = false;  // SearchPlan::Relaxed allows more
};

// The keys that begin with the prefix, in byte order. The empty prefix means all keys.
struct ByteRange {
  bool descending = false;
  bool tombstones = false;  // deleted entries too
  WordRange within{};
};

// The best words that begin like the prefix, in its key space (storage/base/key.h). The empty
// prefix means the default collection.
struct PrefixQuery {
  bool fold = false;  // case and accents do not matter
  TypoLimit typos{};
};

// The best items under the prefix, which is a lead. The plan has `values`.
struct TermQuery {
  std::shared_ptr<const ItemQuery> parsed;  // not null
  TypoLimit typos{};                        // per term
  unsigned tier_max = kQueryErrorsMax;      // lower only with relevance: see SearchPlan::Relaxed

  // Whether an item with this sort key is among the results.
  bool Admits(const SortKey& key) const;
  // The class of a match, which rises with the sort key, or MatchCounts::kNoMatch. By weight it is
  // the number of typos. With relevance it is 0 for a cost below 1, and otherwise the greatest
  // cost, in eighths, that has the same quarters.
  unsigned ClassOf(const SortKey& key) const;
  unsigned ClassOfCost(unsigned cost) const;
};

// Keeps the pages of a counted search to the set that its counts describe: the matches of the
// lowest class in its scope, less those that its other clauses reject.
struct CountedSet {
  std::optional<unsigned> cost{};  // that class, once it is known
  // The query without the clauses that only narrow the set; null if it has none.
  std::shared_ptr<const ItemQuery> scope{};
};

struct PinRequest;

inline constexpr size_t kDelimiterBytesMax = 16;

struct SearchPlan {
  // In the encoding. DO NOT CHANGE.
  enum Flags : uint8_t {
    kDescending = 1,
    kRanked = 2,
    kWithValues = 4,
    kItems = 8,
    kRelevance = 16,
    kListing = 32,   // of items, or else of the children of words
    kLanguage = 64,  // and the costs of synonyms
    kClauses = 128,  // of other kinds than Clause::kAnyTag
  };

  // Bits among the rules of relevance; the first is always set. DO NOT CHANGE.
  static constexpr uint8_t kPresentRules = 8, kCorrectsLess = 16, kCloseSpellings = 32,
                           kOnlySpellings = 64;

  std::string prefix{};
  std::variant<ByteRange, PrefixQuery, TermQuery> query{};
  Cursor after{};     // the tier of a word follows from its key: see Ranker::Start
  size_t limit = 10;  // at most limit_max()
  // Ranked results come with versions and values, at a lookup per word, and replicas must agree on
  // the values.
  bool values = false;
  Deadline::Limits deadline{};  // beyond them the search fails with kTimeout
  // For Page::counts; may be null. The plan is ranked, has `values`, and is no listing.
  std::shared_ptr<const CountRequest> count{};
  // For the coordinator alone; may be null. The plan has relevance. See
  // storage/collect/pinned_page.h.
  std::shared_ptr<const PinRequest> pins{};
  // For the coordinator alone. A plan of items without it is a drop-down, which costlier matches
  // fill.
  std::optional<CountedSet> set{};
  // The page, and that of a sort, is cut after so many bytes. Each node applies its own.
  size_t bytes_max = SIZE_MAX;
  // Unless it is empty, a search of words lists children (Query::ChildOf), and `after` names one.
  // A store returns the heaviest word of each. Such a plan has no typos, values or count.
  std::string delimiter{};

  // Whether entries may follow the page. Its size alone does not tell.
  bool HasMoreAfter(const Page& page) const { return page.is_cut() || page.size() >= limit; }
  Order order() const;
  bool is_ranked() const { return !std::holds_alternative<ByteRange>(query); }
  size_t limit_max() const { return is_ranked() ? kRankedEntriesMax : kPageEntriesMax; }
  // Whether a match may lack the bytes of the prefix. Ranker::MayMatchBetween says where they lie.
  bool has_scattered_matches() const;

  // For a search of words.
  Query WordQuery() const;
  // The plan whose page, given to HeaviestOf, tells the heaviest word that begins with `branch`.
  SearchPlan ForBranch(std::string_view branch) const {
    return {
        .prefix = std::string(branch), .query = PrefixQuery(), .limit = 2, .deadline = deadline};
  }
  // The plan for so many further results.
  SearchPlan After(Cursor cursor, size_t results) const;
  // Whether the first page calls for costlier matches than a plan with relevance allows. It does
  // not if the best item has several terms as a phrase: the user is typing it. If that is only
  // in another spelling, a typo is as likely. That item must be graded.
  bool NeedsCostlierMatches(const Page& found) const;
  // The strictness for the results after those `found`, which are graded, in a plan with relevance.
  // If the best needs no correction, the query is corrected less. If the best also has the whole
  // last term, corrections must be close. Only the merged first page can tell.
  Strictness StrictnessAfter(const Page& found) const;
  // The plan to try instead if this one `found` nothing, or left room for such matches. Whatever
  // matches this one ranks first there, so only the last attempt needs to be confirmed by other
  // replicas.
  std::optional<SearchPlan> Relaxed(const Page& found) const;
  // The plan to start over with if the final result shows that leading blanks were not meant.
  std::optional<SearchPlan> Corrected(const Page& found) const;
  // The plan for the best match in the scope of the `set`, which has one.
  SearchPlan ForScope() const;
  // A plan that matches whatever this one does, and that many searches have in common.
  std::optional<SearchPlan> Widened() const;
  // What a replica runs for a merge by version: a plain scan in byte order covers the tombstones
  // too, and only `range`.
  SearchPlan ForMerge(const WordRange& range) const;

  // Appends the bytes by which peers and caches know the plan (docs/internals/wire-protocol.md).
  // They omit the deadline, the count, the pins, the set, the bytes and what ForMerge sets.
  void Encode(std::string* to) const;
};

// The page is not empty. Its first word may be the branch itself, whatever that weighs.
inline Entry HeaviestOf(const Page& page) {
  return page.entry(page.size() > 1 && page.state(1).weight > page.state(0).weight ? 1 : 0);
}

// The first entry of a graded page, from `begin` on, that is no match or has a class above `cost`.
size_t EndOfCounted(const SearchPlan& plan, const Page& page, size_t begin, unsigned cost);

// The search for the items under `lead` that pass the clause: the best ones, or all by their ids.
SearchPlan PlanOfMarkedItems(std::string lead, std::vector<Clause> clauses, bool is_listing,
                             size_t limit);

}  // namespace trifecta::storage

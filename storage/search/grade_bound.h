// What the index of a segment part can tell about the grades of its items.
//
// A feature is a union of posting lists, such as the items that have a term with one typo, or that
// begin with it. From the features that an item may have follows the best grade that it may get.
// More features never give a worse bound. The index has no positions, so the bound assumes that
// terms form a phrase.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/uint128.h"
#include "storage/index/list_union.h"
#include "storage/index/token_trie.h"
#include "storage/search/item_query.h"

namespace trifecta::storage {

// One thread. Keeps its memory and its automata from part to part.
class GradeBound {
 public:
  using Features = Uint128;  // a bit for each of features()

  // The query has relevance, and outlives the bound.
  GradeBound(const ItemQuery* query, unsigned typos);

  // Finds the features that matter to grades from `least` on. False if no item can reach that.
  bool Open(const SegmentPart& part, Grade least);
  // Those that rule out the most tend to come first.
  std::span<const ListUnion> features() const { return features_; }
  Features all() const { return (Features{1} << features_.size()) - 1; }
  PostingLists* lists() { return &lists_; }

  Grade Of(Features features);
  // The work done since the last call, in the steps of Deadline.
  size_t TakeSteps() { return std::exchange(steps_, 0); }

 private:
  // As conditions: no item meets the first, and any item may meet the second.
  static constexpr size_t kFeaturesMax = 127;
  static constexpr Features kNever = Features{1} << kFeaturesMax, kUnknown = 0;

  // A reading, and the features that an item needs for it and for its factors.
  struct Edge {
    const Reading* reading;
    std::string_view first_word{}, last_word{};  // empty if it needs no AddFactors
    bool significant = false;
    Features matches = kUnknown, whole = kUnknown;
    Features begins_text = kUnknown, begins_alias = kUnknown, ends_name = kUnknown;
    bool in_details = false;

    unsigned cost() const { return in_details ? kDetailsCost : reading->cost; }
  };
  struct Typos {
    TermAutomaton automaton;
    TokenTrie::Variants variants{};
  };
  // What any of the cheapest ways through the first terms may have.
  struct Way {
    unsigned cost, missing, traits;
  };

  void AddEdges(const Reading& reading);
  void AddEdge(const Reading& reading, Features matches, std::string_view first,
               std::string_view last);
  void AddDetails(unsigned cost_max);
  void AddFactors(Edge* edge, size_t missing_max);
  std::optional<Typos>& TyposOf(const Reading& reading);
  // Appends the lists of a word, or of all that begin with it. False if there are none.
  bool AppendWord(std::string_view word, bool whole);
  // Makes a feature of the lists that have been appended since the last one.
  Features TakeFeature();
  unsigned TraitsAfter(unsigned traits, const Edge& edge, Features features) const;

  const ItemQuery& query_;
  const RelevanceQuery& relevance_;
  const unsigned typos_allowed_;
  const std::vector<bool> drives_;           // by term
  std::vector<std::optional<Typos>> typos_;  // by reading

  std::optional<TokenTrie> trie_;
  PostingLists lists_;
  std::vector<ListUnion> features_;
  std::vector<Edge> edges_;
  Features passes_filters_ = kUnknown, equal_ = kUnknown, has_code_ = kNever;
  std::vector<Way> ways_;
  size_t steps_ = 0;
};

}  // namespace trifecta::storage

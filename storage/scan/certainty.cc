#include "storage/scan/certainty.h"

#include <cstdint>
#include <span>
#include <string>

#include "storage/base/word.h"
#include "storage/match/deadline.h"

namespace trifecta::storage {
namespace {

// Whether the word has what a term may have in place of ™, ℠, ½, the µ of 10µF or the + of A+B.
bool MayStandForSign(const QueryWord& word) {
  const auto has = [&](const char* text) { return word.letters.find(text) != std::string::npos; };
  return word.has_digits() || has("tm") || has("sm") || has("μ") || has("+") || has("#");
}

}  // namespace

bool IsCertain(const RelevanceQuery& query, const QueryGraph::Edge& edge) {
  using Edge = QueryGraph::Edge;
  if (edge.reading == nullptr) return edge.kind != Edge::kText;
  const Reading& reading = *edge.reading;
  if (reading.kind == Reading::kPartial) return true;
  // Lists have no positions.
  if (!reading.is_of_one_term() || reading.words > 1 || reading.kind == Reading::kSpelling ||
      reading.kind == Reading::kLayout)
    return false;
  // Tokens are cut, and lack the separators of numbers.
  const QueryWord& word = query.WordsIn(reading)[0];
  if (word.spelled() != word.letters || word.follows_point ||
      CountCharacters(word.letters) >= (word.unspaced ? kUnspacedTermLettersMax : kTermLettersMax))
    return false;
  if (edge.kind == Edge::kDetails) return !word.has_digits();
  return reading.places_min == 1 || edge.cost == kLooseCost ||
         (reading.ending == Reading::kAnywhere && word.letters.size() <= sizeof(uint64_t));
}

// Relevance shares the tokens of terms with the ranking by weight, which reads a few signs
// differently: "Core™" has the term "coretm", but only the part "core".
FeaturePtr DoubtfulRows(const QueryGraph& graph, const SegmentPart& part, size_t* steps) {
  const RelevanceQuery& query = graph.query();
  TokenTrie trie(&part);
  PostingLists lists;
  bool may_meet_sign = false, has_digits = false;
  for (const QueryGraph::Edge& edge : graph.edges()) {
    if (edge.reading == nullptr || edge.kind == QueryGraph::Edge::kDetails ||
        !IsCertain(query, edge))
      continue;
    const QueryWord& word = query.WordsIn(*edge.reading)[0];
    has_digits |= word.has_digits();
    may_meet_sign |= edge.cost >= kCostUnit || MayStandForSign(word);
    if (word.letters.ends_with('t') || word.letters.ends_with('s'))
      trie.AppendPrefix({kTermMark, word.letters + 'm'}, &lists);
  }
  if (may_meet_sign) {
    // If each part of an item is a term, then each term is a part, unless ™ or ℠ begins it.
    trie.AppendPrefix({kPartTokenMark, ""}, &lists);
    for (const char* sign : {"tm", "sm"}) trie.AppendPrefix({kTermMark, sign}, &lists);
  } else {
    trie.AppendPrefix({kPartTokenMark, "x"}, &lists);  // terms omit a ×
  }
  if (has_digits) trie.AppendPrefix({kSignTokenMark, ""}, &lists);
  // See RelevanceMatcher::IsHalfOfSplit.
  for (std::span terms = query.terms(); terms.size() > 1; terms = terms.subspan(1)) {
    const std::string joined = terms[0].letters + terms[1].letters;
    for (const char mark : {kTermMark, kPartTokenMark})
      trie.AppendToken({mark, CutAsTerm(joined)}, &lists);
  }
  *steps += Deadline::kEntrySteps * trie.visits();
  return Feature::AnyOf(&lists);
}

}  // namespace trifecta::storage

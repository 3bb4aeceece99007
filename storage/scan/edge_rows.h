// The edges of a query as one segment part sees them: the rows that have an edge, and where the
// record of a row has it. They lead through the names, or through the names and the details.
// Nothing is looked up before it is needed.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "storage/index/word_record.h"
#include "storage/scan/query_edges.h"
#include "storage/scan/term_pieces.h"

namespace trifecta::storage {

// Where the phrases of some terms may go on: all of them, those of whole words that began a name,
// and those that began the text.
struct Phrases {
  Places any = 0, of_names = 0, of_start = 0;
};

// What a record shows of an edge.
struct EdgeMatch {
  bool is_found = false, is_whole = false, is_typed = false, may_have_accents = false;
  Phrases next{};
  bool needs_prose = false;
  Places unmoved = 0;  // those of `next` that an ampersand, which takes no place, has left
};

// One search.
class EdgeRows {
 public:
  // Some of the matches of an edge; for a partial one, of the readings that lend it places.
  enum Role : uint8_t {
    kAll,
    kCertain,  // no row that has it lacks the match
    kTyped,    // no synonym
    kPlain,    // not in prose
    kWhole,
    kInShort,  // at least its first word is in a short detail
    kBeginningText,
    kBeginningName,
    kEndingName,
    kAccented,
    kRoles,
  };

  // Both outlive it.
  EdgeRows(const QueryEdges* edges, PartRows* rows, bool with_details);

  bool with_details() const { return with_details_; }
  // Of its paths.
  Progress Start() const { return edges_.Start(with_details_); }
  // Whether the record shows all that an edge may match, apart from prose.
  bool IsShownBy(const WordRecord& record) const {
    return !record.empty() && !(with_details_ && record.lacks_short_details());
  }
  // The rows whose items have prose.
  Rows WithProse();

  bool IsKnownEmpty(const Edge& edge) const { return is_empty_[edges_.IndexOf(edge)] != 0; }
  // No path from this term to the end is cheaper. It rises as edges turn out to be empty.
  unsigned LeastCostFrom(size_t term) const { return least_costs_[term]; }
  // About so many rows have the term as it was typed.
  uint64_t PostingsOfTerm(size_t term);

  // Those of `rows` that have the edge. Unless it sets `is_exact`, Match may refuse some.
  Rows Filter(const Edge& edge, const Rows& rows, bool* is_exact);
  // Those that are sure to have it.
  Rows FilterCertain(const Edge& edge, const Rows& rows);
  // At least the rows in which the edge has that role, and for kCertain at most those.
  Rows RowsOf(const Edge& edge, Role role);
  bool HasSynonym(const Edge& edge);
  // At least the rows in which a correction by the edge is close.
  Rows CloseRows(const Edge& edge);
  // IsShownBy holds. The row has an edge that is partial, or that it may have in prose.
  EdgeMatch Match(const Edge& edge, const WordRecord& record, uint32_t rank, const Phrases& before);

  // At least the rows whose details have the query as a code. Only the former rules ask for that.
  Rows WithCode();
  // The rows in which a certain edge may not hold: see TextMatch::IsHalfOfSplit.
  Rows WithJoinedTerms();

 private:
  struct Found {
    std::vector<Form> forms;
    std::array<std::optional<Rows>, kRoles> rows;
    bool is_exact = true;  // of the role kAll
    bool may_be_in_prose = false;
    uint64_t checked_rows = 0;
  };

  Found& LookUp(const Edge& edge) {
    Found* const found = found_[edges_.IndexOf(edge)].get();
    return found != nullptr ? *found : LookUpFirst(edge);
  }
  Found& LookUpFirst(const Edge& edge);
  void NoteEmpty(const Edge& edge);
  TermPieces& PiecesOf(const Edge& edge);
  Rows FindRows(Found* found, Role role);
  // Of a form that is not plain.
  Rows RowsOfPhrase(const Form& form, bool* is_exact);
  bool PrefersRecords(Found* found, const Rows& rows);
  // The rows whose records have any of the forms, or cannot tell.
  Rows Check(std::span<const Form> forms, const Rows& rows, bool* has_doubts);
  void Match(const Form& form, const WordRecord& record, Phrases before, EdgeMatch* match) const;

  const QueryEdges& edges_;
  const RelevanceQuery& query_;
  PartRows& rows_;
  RowArena& arena_;
  const bool with_details_;
  std::optional<Rows> with_prose_;
  WordFinder finder_;
  std::vector<std::unique_ptr<Found>> found_;        // by edge
  std::vector<uint8_t> is_empty_;                    // by edge
  std::vector<unsigned> least_costs_;                // by term
  std::vector<std::unique_ptr<TermPieces>> pieces_;  // by term
  std::vector<WordSpan> words_, short_words_;
};

}  // namespace trifecta::storage

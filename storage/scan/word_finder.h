// Looks up readings among the words of a segment part. A row has a form of each reading that
// storage/relevance/word_match.h accepts for its item, and seldom another.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/relevance/relevance_query.h"
#include "storage/scan/part_rows.h"

namespace trifecta::storage {

// One way in which a part has a reading: a sequence of pieces, each of which is any of some words.
// "newyork" has one form with a piece, and one with two for each word that begins it, such as
// "new".
struct Form {
  // Where an item must have its words.
  enum Side : uint8_t {
    kNames,
    kShort,         // in a short detail
    kDetails,       // in any
    kProse,         // beside another form, which covers all but the prose
    kNamesOrShort,  // for its places together
  };

  const Reading* reading;
  uint32_t first_piece, pieces;  // see WordFinder
  Side side = kNames;
  uint8_t places_min = 1;
  bool is_certain = false;  // every item that has it matches, but see TextMatch::IsHalfOfSplit

  bool may_be_in_prose() const { return side == kDetails || side == kProse; }
  // Whether the postings of its words are its rows. For kShort, only those with that flag are.
  bool is_plain() const {
    return pieces == 1 && places_min == 1 && reading->kind != Reading::kName && side != kProse;
  }
};

// One search.
class WordFinder {
 public:
  // Both outlive it.
  WordFinder(const RelevanceQuery* query, PartRows* rows)
      : query_(*query), rows_(*rows), trie_(rows->trie()) {}

  // These append the forms that the part has: in the names, and in the details if asked.
  void Find(const Reading& reading, bool is_loose, bool with_details, std::vector<Form>* forms);
  void FindByFormerRules(const Reading& reading, std::vector<Form>* forms);

  // These ascend, and are valid until the next lookup.
  std::span<const WordSpan> WordsOf(const Form& form, size_t piece) const {
    const auto [begin, end] = pieces_[form.first_piece + piece];
    return {spans_.data() + begin, spans_.data() + end};
  }
  // Those that match the last piece as a whole.
  std::span<const WordSpan> WholeWordsOf(const Form& form) const {
    return WordsOf(form, form.pieces);
  }

  // Appends the words with a mark that have these letters, or begin with them, whatever separators
  // their numbers have.
  void FindLetters(char mark, std::string_view letters, bool is_whole,
                   std::vector<WordSpan>* words);
  // Appends at least the words that are a close typo by this reading.
  void FindCloseTypos(char mark, const Reading& reading, std::vector<WordSpan>* words);

 private:
  using Spot = TokenTrie::Spot;
  // Where a piece is looked for.
  enum Where : uint8_t {
    kAsSpelled = 1,
    kAfterPoint = 2,
    kAnySeparators = 4,
    kWithGaps = 8,
    kWithZeros = 16,
  };
  struct Piece {
    std::string_view text;
    Reading::Ending ending;
    unsigned where = kAsSpelled;
  };
  class CloseWalk;

  static unsigned WhereIs(const QueryWord& word, bool is_loose);
  static char MarkOf(Form::Side side) {
    return side == Form::kNames ? kTermMark : kDetailsTokenMark;
  }
  // These three take kNames, kShort or kDetails, and the last also the other sides.
  void FindSpellings(const Reading& reading, bool is_loose, Form::Side side,
                     std::vector<Form>* forms);
  void FindTypos(const Reading& reading, Form::Side side, std::vector<Form>* forms);
  void FindWords(const Reading& reading, bool is_loose, Form::Side side, std::vector<Form>* forms);
  // Of `wanted_`. Returns null if the part lacks a piece.
  Form* AddForm(const Reading& reading, Form::Side side, std::vector<Form>* forms);
  // Adds to `spots_` where the piece ends among the words of names, or those of details.
  void Descend(char mark, const Piece& piece);
  void Descend(Spot spot, std::string_view text, bool skips_separators);
  // Appends the words that go on from `spots_` as the ending allows, after `last`.
  void AppendWords(Reading::Ending ending, char last, std::vector<WordSpan>* words);
  // Makes a piece of the spans from `first` on. Returns whether there are any.
  bool EndPiece(size_t first);

  const RelevanceQuery& query_;
  PartRows& rows_;
  TokenTrie& trie_;
  std::vector<WordSpan> spans_;
  // In `spans_`: the words of each piece of a form, and then the whole ones.
  std::vector<std::pair<uint32_t, uint32_t>> pieces_;
  std::vector<Piece> wanted_;
  std::vector<Spot> spots_;
};

}  // namespace trifecta::storage

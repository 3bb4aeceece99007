// Looks up the readings of a query in the dictionary of one segment part.
//
// A reading is one way to match query terms, such as a prefix, a plural or a typo. The result of a
// lookup is a list of forms, which EdgeRows turns into rows. The rows with a form are a superset of
// those whose items match the reading by storage/relevance/word_match.h, and seldom a larger one.
// DESIGN.md, "Terms of a search", defines the other terms.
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

// One way in which a part has a reading. It is a sequence of pieces that an item must have one
// after the other, and each piece is a set of words of the dictionary. For "newyork", one form has
// the single piece "newyork...", and another has the pieces "new" and "york...".
struct Form {
  // Where an item must have the words of the form.
  enum Side : uint8_t {
    kNames,         // in its text or an alias
    kShort,         // in a short detail
    kDetails,       // in any detail
    kProse,         // in prose; another form covers the other places
    kNamesOrShort,  // in either; matches in both count toward `places_min`
  };

  const Reading* reading;
  uint32_t first_piece, pieces;  // see WordFinder
  Side side = kNames;
  uint8_t places_min = 1;  // see Reading::places_min
  // Every item that has this form matches the reading, but see EdgeRows::WithJoinedTerms.
  bool is_certain = false;

  bool may_be_in_prose() const { return side == kDetails || side == kProse; }
  // Returns whether the postings of its words alone give its rows, without word records. For
  // kShort, only the postings with the flag kInShortDetail count.
  bool is_plain() const {
    return pieces == 1 && places_min == 1 && reading->kind != Reading::kName && side != kProse;
  }
};

// An object serves one search, on one thread.
class WordFinder {
 public:
  // `query` and `rows` must outlive this object.
  WordFinder(const RelevanceQuery* query, PartRows* rows)
      : query_(*query), rows_(*rows), trie_(rows->trie()) {}

  // Appends to `forms` the forms of `reading` in the names, and in the details too if
  // `with_details` is set. For `is_loose`, see Reading::may_be_loose.
  void Find(const Reading& reading, bool is_loose, bool with_details, std::vector<Form>* forms);

  // Returns the words of the piece number `piece` of `form`, in ascending order. They are valid
  // until the next lookup.
  std::span<const WordSpan> WordsOf(const Form& form, size_t piece) const {
    const auto [begin, end] = pieces_[form.first_piece + piece];
    return {spans_.data() + begin, spans_.data() + end};
  }
  // Returns those words that match the last piece of `form` as a whole, not only by a prefix.
  std::span<const WordSpan> WholeWordsOf(const Form& form) const {
    return WordsOf(form, form.pieces);
  }

  // Appends to `words` the words under `mark` that equal `letters` if `is_whole` is set, and
  // otherwise those that begin with `letters`. Separators inside numbers are ignored.
  void FindLetters(char mark, std::string_view letters, bool is_whole,
                   std::vector<WordSpan>* words);
  // Returns the words on `side` that the mistyped word of `reading` may mean. With `only_close`,
  // they are a superset of those that it matches with Strength::kClose.
  const TokenTrie::NearWords& NearWordsOf(const Reading& reading, Form::Side side,
                                          bool only_close = false);

 private:
  using Spot = TokenTrie::Spot;
  // Flags for the variants of a piece to look up: as it is spelled, after a decimal point, with any
  // separators in its numbers, with spaces among its digits, or with leading zeros.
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
    const TokenTrie::NearWords* near = nullptr;  // if set, these are its words
  };
  class CloseWalk;

  static unsigned WhereIs(const QueryWord& word, bool is_loose);
  static char MarkOf(Form::Side side) {
    return side == Form::kNames ? kTermMark : kDetailsTokenMark;
  }
  // These three do the work of Find for one `side` and one kind of `reading`. `side` must be
  // kNames, kShort or kDetails, except that FindWords takes any side.
  void FindSpellings(const Reading& reading, bool is_loose, Form::Side side,
                     std::vector<Form>* forms);
  void FindTypos(const Reading& reading, Form::Side side, std::vector<Form>* forms);
  void FindWords(const Reading& reading, bool is_loose, Form::Side side, std::vector<Form>* forms);
  // Appends to `forms` the form with the pieces in `wanted_`, and returns it. Returns null if the
  // part lacks one of the pieces.
  Form* AddForm(const Reading& reading, Form::Side side, std::vector<Form>* forms);
  // Adds to `spots_` each position in the trie at which `piece` ends, among the words under `mark`.
  void Descend(char mark, const Piece& piece);
  void Descend(Spot spot, std::string_view text, bool skips_separators);
  // Appends to `words` the words that continue from `spots_` as `ending` allows. `last` is the last
  // byte of the piece.
  void AppendWords(Reading::Ending ending, char last, std::vector<WordSpan>* words);
  // Makes a piece of `spans_` from the index `first` on. Returns whether the piece has any word.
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

#include "storage/scan/phrase_screen.h"

#include <algorithm>
#include <cassert>

#include "storage/index/word_record.h"
#include "storage/match/phrase.h"

namespace trifecta::storage {

PhraseScreen::PhraseScreen(const Clause& phrase, const SegmentPart* part)
    : part_(*part), begins_text_(phrase.kind == Clause::kBeginning) {
  assert(phrase.has_phrase());
  TokenTrie trie(part);
  const Phrase typed(phrase.strings[0]);
  for (const Phrase::Word& begin : typed.words()) {
    const std::string_view rest = std::string_view(typed.folded()).substr(begin.folded),
                           word = rest.substr(0, rest.find(' '));
    std::optional<WordSpan>& span = words_.emplace_back();
    // Only such a word is certain to be one chunk, and spelled alike in the index.
    if (!std::ranges::all_of(word, [](char byte) { return byte >= 'a' && byte <= 'z'; })) continue;
    TokenTrie::Spot spot = trie.Start(kTermMark);
    const bool is_known = trie.Follow(CutAsWord(word), &spot);
    span = !is_known ? WordSpan() : word == rest ? spot.words() : spot.word();
  }
}

bool PhraseScreen::Passes(uint32_t rank) const {
  constexpr Places kAnywhere = ~Places{0};
  std::string_view record;
  (void)part_.Row(rank, &record);
  const WordRecord words(record);
  if (words.empty()) return true;
  Places places = begins_text_ ? 1 : kAnywhere;
  for (const std::optional<WordSpan>& span : words_) {
    if (span) places &= span->empty() ? 0 : words.Find({&*span, 1}).all;
    if (places == 0) return false;
    places = span ? words.Following(places) : kAnywhere;
  }
  return true;
}

}  // namespace trifecta::storage

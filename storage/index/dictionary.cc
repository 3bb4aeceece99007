#include "storage/index/dictionary.h"

#include "storage/match/letter_kinds.h"
#include "storage/match/terms.h"

namespace trifecta::storage {
namespace {

// Where the last letter that a word can have ends; npos if it has fewer.
size_t EndOfLongestWord(std::string_view spelled) {
  if (spelled.size() < kUnspacedTermLettersMax) return std::string_view::npos;
  size_t left = BeginsUnspaced(spelled) ? kUnspacedTermLettersMax : kTermLettersMax;
  if (spelled.size() < left) return std::string_view::npos;
  for (size_t at = 0; at < spelled.size();) {
    left -= IsNumberSeparator(spelled[at]) ? 0 : 1;
    for (++at; at < spelled.size() && (spelled[at] & 0xc0) == 0x80;) ++at;
    if (left == 0) return at;
  }
  return std::string_view::npos;
}

}  // namespace

std::string_view CutAsWord(std::string_view spelled) {
  return spelled.substr(0, EndOfLongestWord(spelled));
}

bool MayBeCutWord(std::string_view spelled) {
  return EndOfLongestWord(spelled) != std::string_view::npos;
}

}  // namespace trifecta::storage

#include "storage/query/text_screen.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "storage/match/letter_kinds.h"
#include "storage/relevance/relevance_query.h"

namespace trifecta::storage {
namespace {

// By byte: the ASCII letter or digit in lower case, or else 0.
constexpr auto kScreenedLetters = [] {
  std::array<char, 256> letters{};
  for (size_t byte = 0; byte < kAsciiKinds.size(); ++byte) {
    const size_t small = byte >= 'A' && byte <= 'Z' ? byte - 'A' + 'a' : byte;
    if (kAsciiKinds[small] == LetterKind::kLetter) letters[byte] = static_cast<char>(small);
  }
  return letters;
}();

}  // namespace

TextScreen::TextScreen(const ItemQuery& query) {
  const auto add = [this](std::string_view word) {
    word = word.substr(0, word.find_first_of("+#"));
    const auto covers = [word](const std::string& other) { return word.starts_with(other); };
    if (std::ranges::none_of(std::span(words_).last(std::min<size_t>(words_.size(), 8)), covers))
      words_.emplace_back(word);
  };
  for (const QueryTerm& term : query.terms()) add(term.text);
  if (const RelevanceQuery* const relevance = query.relevance()) {
    for (const Reading& reading : relevance->readings()) {
      if (reading.kind != Reading::kPartial) add(relevance->WordsIn(reading)[0].letters);
    }
  }
}

bool TextScreen::Passes(std::string_view text, unsigned typos) {
  if (words_.empty()) return false;
  if (letters_.size() < text.size()) letters_.resize(text.size());
  char* end = letters_.data();
  unsigned bits = 0;
  for (const char byte : text) {
    bits |= static_cast<uint8_t>(byte);
    *end = kScreenedLetters[static_cast<uint8_t>(byte)];
    end += *end != 0 ? 1 : 0;
  }
  if (bits >= 0x80) return true;
  const std::string_view letters(letters_.data(), end);
  // Each character of a word that the text lacks takes a typo.
  const auto is_lacking = [letters](char byte) {
    return (byte & 0xc0) != 0x80 && letters.find(byte) == std::string_view::npos;
  };
  return std::ranges::any_of(words_, [&](const std::string& word) {
    if (word == kAmpersand) return text.find_first_of("&+") != std::string_view::npos;
    return typos == 0 ? letters.find(word) != std::string_view::npos
                      : std::ranges::count_if(word, is_lacking) <= typos;
  });
}

}  // namespace trifecta::storage

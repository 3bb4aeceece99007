#include "storage/index/sketch.h"

#include <utility>

#include "storage/base/word.h"
#include "storage/match/letter_kinds.h"
#include "storage/relevance/han_variants.h"

namespace trifecta::storage {
namespace {

constexpr unsigned kFirstLetters = 32, kSecondLetters = 8;

// Takes the first letter off `letters`. The sum gives each vowel a value of its own.
unsigned TakeHead(std::string_view* letters) {
  constexpr std::string_view kDigitsAs = "q{|}~_`jzy";  // which begin few words, or none
  char32_t first = Simplified(TakeCharacter(letters));
  if (IsAsciiDigit(first)) first = static_cast<uint8_t>(kDigitsAs[first - '0']);
  std::string_view rest = *letters;
  const char32_t second = rest.empty() ? 0 : Simplified(TakeCharacter(&rest));
  return first % kFirstLetters * kSecondLetters + (second + second / 8) % kSecondLetters;
}

}  // namespace

Heads HeadsOf(std::string_view letters) {
  const unsigned head = TakeHead(&letters);
  return Heads(letters.empty() ? (1U << kSecondLetters) - 1 : 1) << head;
}

void SketchWriter::Add(const TextParts& text) {
  bool ended_name = false;
  for (const TextPart& part : text.parts()) {
    if (heads_.size() > Sketch::kPartsMax) return;
    const Sketch::Places place = Sketch::Places{1} << heads_.size();
    if (part.begins < TextPart::kChunk || text.ContinuesDigits(part)) inner_ |= place;
    if (part.begins_name && place > 1) aliases_ |= place;
    if (std::exchange(ended_name, part.ends_name) && part.begins == TextPart::kChunk)
      subtitles_ |= place;
    std::string_view letters = text.Letters(part, part.chunk_end);
    heads_.push_back(static_cast<char>(TakeHead(&letters)));
  }
}

std::string_view SketchWriter::Finish() {
  bytes_.clear();
  for (Sketch::Places* places : {&inner_, &aliases_, &subtitles_})
    PutVarint(&bytes_, std::exchange(*places, 0));
  bytes_ += heads_;
  if (heads_.size() > Sketch::kPartsMax) bytes_.clear();
  heads_.clear();
  return bytes_;
}

}  // namespace trifecta::storage

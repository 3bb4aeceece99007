#include "storage/relevance/han_variants.h"

#include <unordered_map>

#include "storage/match/letter_kinds.h"

namespace trifecta::storage {
namespace {

constexpr char32_t kHanPairs[] =
#include "storage/relevance/han_variants.inc"
    ;

struct HanVariants {
  HanVariants() {
    for (const char32_t* pair = kHanPairs; *pair != 0; pair += 2) {
      simplified[pair[0]] = pair[1];
      traditional[pair[1]] += pair[0];
    }
  }
  static const HanVariants& Get() {
    static const HanVariants* const kVariants = new HanVariants;
    return *kVariants;
  }

  std::unordered_map<char32_t, char32_t> simplified;
  std::unordered_map<char32_t, std::u32string> traditional;
};

}  // namespace

char32_t Simplified(char32_t letter) {
  if (letter < kHanPairs[0]) return letter;
  const auto& simplified = HanVariants::Get().simplified;
  const auto found = simplified.find(letter);
  return found == simplified.end() ? letter : found->second;
}

std::string Simplified(std::string_view letters) {
  if (!IsValidUtf8(letters)) return std::string(letters);
  std::string simplified;
  while (!letters.empty()) AppendLetter(Simplified(TakeCharacter(&letters)), &simplified);
  return simplified;
}

std::u32string_view TraditionalVariantsOf(char32_t letter) {
  const auto& traditional = HanVariants::Get().traditional;
  const auto found = traditional.find(letter);
  return found == traditional.end() ? std::u32string_view() : found->second;
}

}  // namespace trifecta::storage

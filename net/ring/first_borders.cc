#include "net/ring/first_borders.h"

#include <cstdint>
#include <string_view>

#include "storage/base/key.h"
#include "storage/base/utf8.h"

namespace trifecta::net {
namespace {

constexpr std::string_view kDigits = "0123456789";
constexpr std::string_view kUpper = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
constexpr std::string_view kLower = "abcdefghijklmnopqrstuvwxyz";

// Which part of the words begins below the first one of each kind, in thousandths.
constexpr uint64_t kUpperAt = 80, kLowerAt = 160, kOthersAt = 970, kEnd = 1'000;

// Three letters divide each kind finely enough for 8,192 borders.
constexpr uint64_t kLetters = 3;

// From the first letter with an accent to the last common one of East Asia; none is a surrogate.
constexpr uint64_t kFirstOther = 0xc0, kLastOther = 0x9fff;

// The place `part` of the way, of `whole`, through all words of three letters. Without the first
// letters at its end, which divide no words that people have.
std::string Between(std::string_view letters, uint64_t part, uint64_t whole) {
  uint64_t words = 1;
  for (uint64_t i = 0; i < kLetters; ++i) words *= letters.size();
  uint64_t word = words * part / whole;
  std::string border(kLetters, letters[0]);
  for (uint64_t i = kLetters; i-- > 0; word /= letters.size()) {
    border[i] = letters[word % letters.size()];
  }
  while (border.size() > 1 && border.back() == letters[0]) border.pop_back();
  return border;
}

}  // namespace

std::vector<std::string> FirstBorders(unsigned count) {
  std::vector<std::string> borders = {""};
  for (uint64_t i = 1; i < count; ++i) {
    const uint64_t place = i * kEnd;  // in thousandths of `count`
    const auto part = [&](uint64_t from) { return place - from * count; };
    const auto whole = [&](uint64_t from, uint64_t to) { return (to - from) * count; };
    if (place < kUpperAt * count) {
      borders.push_back(Between(kDigits, part(0), whole(0, kUpperAt)));
    } else if (place < kLowerAt * count) {
      borders.push_back(Between(kUpper, part(kUpperAt), whole(kUpperAt, kLowerAt)));
    } else if (place < kOthersAt * count) {
      borders.push_back(Between(kLower, part(kLowerAt), whole(kLowerAt, kOthersAt)));
    } else {
      const uint64_t codes = kLastOther - kFirstOther;
      borders.push_back(Utf8Of(kFirstOther + codes * part(kOthersAt) / whole(kOthersAt, kEnd)));
    }
  }
  return borders;
}

bool MayBeFirstBorder(std::string_view border) {
  return !HasLead(border) && border.size() <= kLetters;
}

}  // namespace trifecta::net

#include "storage/relevance/text_parts.h"

#include <algorithm>

#include "storage/match/letter_kinds.h"

namespace trifecta::storage {
namespace {

// These fold to letters or digits, which must not run together with their neighbors.
bool IsTrademark(std::string_view character) { return character == "™" || character == "℠"; }
bool IsFraction(std::string_view character) {
  return (character >= "¼" && character <= "¾") || (character >= "⅐" && character <= "⅞");
}

char NumberSeparator(char32_t letter) {
  if (letter == '.' || letter == ',') return '.';
  return letter == '/' || letter == U'⁄' ? '/' : '-';
}

// Whether the + at `at` means "and", as in Black+Decker.
bool JoinsWords(std::string_view text, size_t at) {
  const auto is_letter = [](char byte) { return (byte | 0x20) >= 'a' && (byte | 0x20) <= 'z'; };
  return text[at] == '+' && at >= 2 && at + 1 < text.size() && is_letter(text[at - 2]) &&
         is_letter(text[at - 1]) && is_letter(text[at + 1]);
}

size_t EndOfName(std::string_view text) {
  return std::min({text.find(" - "), text.find(" ("), text.find(": ")});
}

// Finds what each letter begins, from the letter before it and the characters between the two.
class PartFinder {
 public:
  void Skip(char32_t letter, LetterKind kind) {
    using enum LetterKind;
    separator_ = gap_ == TextPart::kNothing ? NumberSeparator(letter) : '-';
    gap_ = std::max(gap_, kind == kSpace        ? TextPart::kChunk
                          : kind == kApostrophe ? TextPart::kPart
                                                : TextPart::kWord);
  }

  TextPart Take(char32_t letter, LetterKind kind) {
    using enum LetterKind;
    const bool digit = IsAsciiDigit(letter);
    TextPart part{.begins = std::exchange(gap_, TextPart::kNothing), .unspaced = kind == kUnspaced};
    if (digit && digit_ && part.begins != TextPart::kNothing && part.begins < TextPart::kChunk) {
      part.separator = separator_;
      part.begins = separator_ == '-' ? TextPart::kWord : TextPart::kPart;
    } else if (kind != kSuffix && kind != kind_) {
      part.begins = std::max(part.begins, TextPart::kWord);
    } else if (kind != kSuffix && (digit != digit_ || part.unspaced)) {
      part.begins = std::max(part.begins, TextPart::kPart);
    }
    kind_ = kind;
    digit_ = digit;
    return part;
  }

 private:
  TextPart::Begins gap_ = TextPart::kText;
  char separator_ = 0;
  LetterKind kind_ = LetterKind::kLetter;
  bool digit_ = false;
};

}  // namespace

void TextParts::Assign(std::span<const std::string_view> texts) {
  constexpr size_t kUsualParts = 16;
  size_ = 0;
  parts_.clear();
  parts_.reserve(kUsualParts);
  Append(texts[0], 0);
  const size_t first_size = size_;
  for (size_t i = 1; i < texts.size(); ++i) Append(texts[i], static_cast<uint8_t>(i));
  identity_ = first_size == 0 ? texts[0] : std::string_view(letters_.data(), first_size);
}

void TextParts::Append(std::string_view text, uint8_t index) {
  using enum LetterKind;
  const size_t first = parts_.size();
  PartFinder finder;
  LetterKind previous = kSpace;
  size_t read = 0;
  VisitLetters(
      text, [&](char32_t letter, LetterKind kind, size_t begin,
                size_t end) __attribute__((always_inline)) {
        if (kind == kNothing) return;
        if (end - begin > 1) [[unlikely]] {
          const std::string_view character = text.substr(begin, end - begin);
          if (IsTrademark(character)) kind = kPunctuation;
          if (std::exchange(read, end) != end && IsFraction(character)) finder.Skip(' ', kSpace);
        }
        if (kind == kSuffix && JoinsWords(text, begin)) kind = kPunctuation;
        previous = kind = KindAfter(previous, kind);
        if (kind == kSpace || kind == kPunctuation || kind == kApostrophe)
          return finder.Skip(letter, kind);
        if (TextPart part = finder.Take(letter, kind); part.begins != TextPart::kNothing) {
          part.begin = size_;
          part.text = index;
          parts_.push_back(part);
        }
        if (size_ + kLetterBytesMax > letters_.size()) {
          letters_.resize(2 * (size_ + text.size()) + kLetterBytesMax);
          sources_.resize(letters_.size());
        }
        const uint32_t at = size_;
        size_ += WriteLetter(letter, &letters_[at]);
        sources_[at] = sources_[size_ - 1] = {begin, end};
      });
  SetEnds(first, text);
}

void TextParts::SetEnds(size_t first, std::string_view text) {
  const size_t name_end = EndOfName(text);
  uint32_t word_end = size_, chunk_end = size_;
  for (size_t i = parts_.size(); i-- > first;) {
    TextPart& part = parts_[i];
    part.word_end = word_end;
    part.chunk_end = chunk_end;
    part.ends_name = chunk_end == size_ || (sources_[part.begin].first < name_end &&
                                            sources_[chunk_end].first > name_end);
    if (part.begins >= TextPart::kWord) word_end = part.begin;
    if (part.begins >= TextPart::kChunk) chunk_end = part.begin;
  }
}

std::string TextParts::Spelling(const TextPart& part, size_t end) const {
  std::string spelling;
  for (const TextPart* at = &part; at != nullptr && at->begin < end;) {
    const TextPart* const next = Next(*at, 0);
    if (at->separator != 0 && (at != &part || at->begins == TextPart::kPart))
      spelling += at->separator;
    spelling += Letters(*at, next == nullptr ? end : std::min<size_t>(end, next->begin));
    at = next;
  }
  return spelling;
}

bool TextParts::BeginsCode(const TextPart& part) const {
  return part.begins >= TextPart::kChunk &&
         (part.word_end < part.chunk_end ||
          std::ranges::any_of(Letters(part, part.chunk_end), IsAsciiDigit));
}

const TextPart* TextParts::Next(const TextPart& part, size_t at) const {
  const TextPart* const end = parts_.data() + parts_.size();
  const TextPart* next = &part + 1;
  if (next != end && next->begin < at)
    next = std::ranges::lower_bound(next, end, at, {}, &TextPart::begin);
  return next != end && next->text == part.text ? next : nullptr;
}

}  // namespace trifecta::storage

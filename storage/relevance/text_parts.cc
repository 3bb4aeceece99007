#include "storage/relevance/text_parts.h"

#include <algorithm>
#include <cassert>

#include "storage/match/letter_kinds.h"
#include "storage/match/phrase.h"
#include "storage/relevance/han_variants.h"

namespace trifecta::storage {
namespace {

// These fold to digits, which must not run together with their neighbors.
bool IsFraction(std::string_view character) {
  return (character >= "¼" && character <= "¾") || (character >= "⅐" && character <= "⅞");
}

char NumberSeparator(char32_t letter) {
  if (letter == '.' || letter == ',') return '.';
  return letter == '/' || letter == U'⁄' ? '/' : '-';
}

// Outside the text, that of a space.
uint8_t ByteAt(std::string_view text, size_t at) { return at < text.size() ? text[at] : ' '; }
bool IsLetterAt(std::string_view text, size_t at) {
  return (ByteAt(text, at) | 0x20) >= 'a' && (ByteAt(text, at) | 0x20) <= 'z';
}

// Whether the + at `at` means "and", as in Black+Decker.
bool JoinsWords(std::string_view text, size_t at) {
  return text[at] == '+' && IsLetterAt(text, at - 2) && IsLetterAt(text, at - 1) &&
         IsLetterAt(text, at + 1);
}

// Whether the mu from `begin` to `end` means "micro", as in 10µF, and is not part of a Greek word.
bool IsMicro(std::string_view text, size_t begin, size_t end) {
  const bool precedes_greek = ByteAt(text, end) == 0xce || ByteAt(text, end) == 0xcf;
  return IsLetterAt(text, end) || (IsAsciiDigit(ByteAt(text, begin - 1)) && !precedes_greek);
}

bool IsCapital(std::string_view character) {
  if (character.size() == 1) return character[0] >= 'A' && character[0] <= 'Z';
  const char32_t own = TakeCharacter(&character);
  const Letters small = FoldTable::CaseAndMarks().Fold(own);
  return own != U'ς' && own != U'µ' && !small.empty() && *small.begin() != own;
}

// Whether the capital that ends at `end` begins a word after other capitals, as in HTMLElement.
bool PrecedesSmallLetters(std::string_view text, size_t end) {
  const auto is_small = [text](size_t at) {
    return ByteAt(text, at) >= 'a' && ByteAt(text, at) <= 'z';
  };
  return is_small(end) && is_small(end + 1);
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

  void Break(TextPart::Begins unit) { gap_ = std::max(gap_, unit); }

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
  size_ = texts_ = 0;
  parts_.clear();
  parts_.reserve(kUsualParts);
  Append(texts[0], TextPart::kName);
  const size_t first_size = size_;
  for (size_t i = 1; i < texts.size(); ++i) Append(texts[i], TextPart::kName);
  identity_ = first_size == 0 ? texts[0] : std::string_view(letters_.data(), first_size);
  name_letters_ = size_;
  name_parts_ = static_cast<uint32_t>(parts_.size());
}

void TextParts::AddDetail(std::string_view text, size_t offset, TextPart::Source source) {
  assert(source != TextPart::kName && offset + text.size() <= UINT16_MAX);
  const size_t first_part = parts_.size(), first_letter = size_;
  identity_ = {};
  Append(text, source);
  const auto shift = static_cast<uint16_t>(offset);
  for (size_t at = first_letter; at < size_; ++at) {
    sources_[at].first += shift;
    sources_[at].second += shift;
  }
  for (TextPart& part : std::span(parts_).subspan(first_part)) {
    if (part.ampersand_end != 0) part.ampersand_end += shift;
    if (source == TextPart::kProse && part.begins == TextPart::kChunk) ++texts_;
    part.text = texts_ - 1;
  }
}

void TextParts::Append(std::string_view text, TextPart::Source source) {
  using enum LetterKind;
  const size_t first = parts_.size();
  const uint16_t index = texts_++;
  PartFinder finder;
  LetterKind previous = kSpace;
  size_t read = 0;
  uint16_t ampersand_end = 0;
  bool was_capital = false;
  VisitLetters(
      text, [&](char32_t letter, LetterKind kind, size_t begin,
                size_t end) __attribute__((always_inline)) {
        if (kind == kNothing) return;
        const std::string_view character(&text[begin], end - begin);
        bool begins_character = true, is_times = false;
        if (character.size() > 1) [[unlikely]] {
          begins_character = std::exchange(read, end) != end;
          is_times = letter == U'×';
          if (IsTrademark(character)) kind = kPunctuation;
          if (begins_character && IsFraction(character)) finder.Skip(' ', kSpace);
          if (letter == U'μ' && IsMicro(text, begin, end)) letter = 'u';
          if (simplifies_han_) letter = Simplified(letter);
          if (is_times) {
            letter = 'x';
            kind = kLetter;
            if (!IsAsciiDigit(ByteAt(text, begin - 1))) finder.Break(TextPart::kWord);
          }
        }
        if (kind == kSuffix && JoinsWords(text, begin)) kind = kPunctuation;
        previous = kind = KindAfter(previous, kind);
        if (kind == kSpace || kind == kPunctuation || kind == kApostrophe) {
          if (character == "&" || character == "+") ampersand_end = static_cast<uint16_t>(end);
          return finder.Skip(letter, kind);
        }
        if (kind == kLetter && begins_character) {
          const bool is_capital = IsCapital(character);
          if (is_capital && (!was_capital || PrecedesSmallLetters(text, end)))
            finder.Break(TextPart::kPart);
          was_capital = is_capital;
        }
        if (TextPart part = finder.Take(letter, kind); part.begins != TextPart::kNothing) {
          part.begin = size_;
          part.text = index;
          part.source = source;
          part.ampersand_end = std::exchange(ampersand_end, 0);
          part.follows_point = IsAsciiDigit(letter) && ByteAt(text, begin - 1) == '.' &&
                               ByteAt(text, begin - 2) == ' ';
          parts_.push_back(part);
        }
        if (is_times && !IsAsciiDigit(ByteAt(text, end))) {
          finder.Break(TextPart::kWord);
          previous = kPunctuation;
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
  FindQualifiers(first, text);
}

void TextParts::SetEnds(size_t first, std::string_view text) {
  const size_t name_end = EndOfName(text);
  uint32_t word_end = size_, chunk_end = size_;
  for (size_t i = parts_.size(); i-- > first;) {
    TextPart& part = parts_[i];
    part.is_grouping = part.separator != 0 && IsGrouping(i);
    part.begins_name = i == first;
    part.word_end = word_end;
    part.chunk_end = chunk_end;
    part.ends_name = chunk_end == size_ || (sources_[part.begin].first < name_end &&
                                            sources_[chunk_end].first > name_end);
    if (part.begins >= TextPart::kWord) word_end = part.begin;
    if (part.begins >= TextPart::kChunk) chunk_end = part.begin;
  }
}

// Shorter endings are mostly those of files and domains.
void TextParts::FindQualifiers(size_t first, std::string_view text) {
  constexpr size_t kNameBytesMin = 4;
  for (size_t i = first + 1; i < parts_.size() && parts_[first].chunk_end == size_; ++i) {
    TextPart& part = parts_[i];
    const uint8_t before = ByteAt(text, sources_[part.begin].first - size_t{1});
    part.begins_name = part.begins == TextPart::kWord && part.begin + kNameBytesMin <= size_ &&
                       (before == '.' || before == '/' || before == ':' || before == '\\');
  }
}

bool TextParts::IsGrouping(size_t part) const {
  const TextPart& own = parts_[part];
  const std::string_view before = Letters(parts_[part - 1], own.begin);
  const auto after = std::ranges::count_if(
      Letters(own, part + 1 < parts_.size() ? parts_[part + 1].begin : size_), IsAsciiDigit);
  if (own.separator == '.') return after == 3 && before.size() <= 3 && before != "0";
  return own.separator == '-' || before.size() > 2;  // the numerator of a fraction is short
}

bool TextParts::ContinuesDigits(const TextPart& part) const {
  return part.begins == TextPart::kChunk && IsAsciiDigit(letters_[part.begin]) &&
         IsAsciiDigit(letters_[part.begin - 1]);
}

bool TextParts::HasIdentity(std::string_view identity) const {
  size_t end = size_;
  for (auto part = parts_.rbegin(); part != parts_.rend() && part->text > 0; ++part) {
    if (part->begins == TextPart::kText &&
        Letters(*part, std::exchange(end, part->begin)) == identity)
      return true;
  }
  return identity == identity_;
}

std::string TextParts::Spelling(const TextPart& part, size_t end, bool with_grouping) const {
  std::string spelling;
  for (const TextPart* at = &part; at != nullptr && at->begin < end;) {
    const TextPart* const next = Next(*at, 0);
    if (at->separator != 0 &&
        (at == &part ? at->begins == TextPart::kPart : with_grouping || !at->is_grouping))
      spelling += at->separator;
    spelling += Letters(*at, next == nullptr ? end : std::min<size_t>(end, next->begin));
    at = next;
  }
  return spelling;
}

const TextPart* TextParts::Next(const TextPart& part, size_t at) const {
  const TextPart* const end = parts_.data() + parts_.size();
  const TextPart* next = &part + 1;
  if (next != end && next->begin < at)
    next = std::ranges::lower_bound(next, end, at, {}, &TextPart::begin);
  return next != end && next->text == part.text ? next : nullptr;
}

}  // namespace trifecta::storage

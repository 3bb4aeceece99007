#include "storage/index/item_tokens.h"

#include <algorithm>
#include <array>
#include <bit>
#include <span>

#include "storage/base/crc32c.h"
#include "storage/base/origin.h"
#include "storage/base/word_head.h"
#include "storage/index/cells.h"
#include "storage/match/letter_kinds.h"
#include "storage/relevance/grams.h"
#include "storage/relevance/han_variants.h"
#include "storage/relevance/reading.h"

namespace trifecta::storage {

std::string IdentityToken(std::string_view identity) {
  const uint32_t hash = IsAscii(identity) ? Crc32c(identity) : Crc32c(Simplified(identity));
  return {static_cast<char>('0' + hash % 64), static_cast<char>('0' + hash / 64 % 64)};
}

std::string CodeToken(std::string_view letters) { return std::string(CutAsTerm(letters)) + ' '; }

std::string RepeatToken(size_t parts, std::string_view letters) {
  return std::string(1, static_cast<char>('0' + parts)).append(letters.substr(0, sizeof(uint64_t)));
}

std::string PointToken(char digit) { return {'.', digit}; }

ForwardRecord ItemTokens::Visit(const ItemView& item) {
  beginnings_.clear();
  for (const std::string_view& text : item.texts()) {
    terms_.Assign(text);
    for (size_t i = 0; i < terms_.size(); ++i) visitor_(terms_[i]);
    VisitParts(text, &text != item.texts().data());
    VisitSpacedDigits();
    VisitGrams();
  }
  VisitRepeats();
  if (const std::string_view details = item.details(); !details.empty()) VisitDetails(details);
  for (const std::string_view tag : item.tags()) {
    if (tag.size() <= kTagBytesMax) VisitMarked(kTagTokenMark, tag);
  }
  for (const std::string& mark : MarksOf(item)) VisitMarked(kOriginTokenMark, mark);
  const Position position = Position::Of(item.location());
  if (position.is_set()) VisitMarked(kCellTokenMark, CellToken(position));
  return {sketch_.Finish(), position};
}

void ItemTokens::VisitParts(std::string_view text, bool is_alias) {
  parts_.Assign({&text, 1});
  sketch_.Add(parts_);
  VisitMarked(kIdentityTokenMark, IdentityToken(parts_.identity()));
  // Most parts are terms too, in the same order. Missing that only costs a token.
  auto is_term = [this, next = size_t{0}](std::string_view letters) mutable {
    for (size_t i = next; i < std::min(next + 3, terms_.size()); ++i) {
      if (terms_[i] != letters) continue;
      next = i + 1;
      return true;
    }
    return false;
  };
  for (const TextPart& part : parts_.parts()) {
    const std::string_view rest = CutAsTerm(parts_.Letters(part, part.chunk_end));
    const std::string_view word = rest.substr(0, part.word_end - part.begin);
    if (!is_term(rest)) VisitMarked(kPartTokenMark, rest);
    if (word.size() < rest.size()) VisitMarked(kPartTokenMark, word);
    if (part.begins == TextPart::kText && !is_alias) {
      VisitMarked(kStartTokenMark, rest);
    } else if (part.begins_name) {
      VisitMarked(kAliasTokenMark, rest);
      VisitMarked(kAliasTokenMark, word);
    }
    if (!part.unspaced) beginnings_.push_back(WordHead(rest));
    if (part.follows_point) VisitMarked(kSignTokenMark, PointToken(rest[0]));
    if (part.ampersand_end != 0) VisitMarked(kSignTokenMark, kAmpersand);
    if (part.ends_name && part.begins >= TextPart::kWord) VisitMarked(kEndTokenMark, rest);
    if (part.separator != 0 && part.begins == TextPart::kPart)
      VisitMarked(kSignTokenMark, std::string{rest.data()[-1], part.separator, rest[0]});
  }
}

void ItemTokens::VisitSpacedDigits() {
  size_t end = 0;  // of the digits that the part begins, if there is a space among them
  const std::span<const TextPart> parts = parts_.parts();
  for (auto part = parts.rbegin(); part != parts.rend(); ++part) {
    if (!IsAsciiDigit(parts_.letters()[part->begin])) end = 0;
    if (end != 0) VisitMarked(kDigitsTokenMark, CutAsTerm(parts_.Letters(*part, end)));
    if (end == 0 && parts_.ContinuesDigits(*part)) end = part->chunk_end;
  }
}

void ItemTokens::VisitGrams() {
  const std::span<const TextPart> parts = parts_.parts();
  const std::string_view letters = parts_.letters();
  std::array<size_t, kGramLetters> begins{};  // of the latest letters, as a ring
  size_t run = 0;
  for (size_t i = 0; i < parts.size(); ++i) {
    if (parts[i].unspaced || parts[i].begins >= TextPart::kChunk) run = 0;
    if (parts[i].unspaced) continue;
    const size_t end = i + 1 < parts.size() ? parts[i + 1].begin : letters.size();
    for (size_t at = parts[i].begin; at < end;) {
      begins[run++ % kGramLetters] = at;
      at += std::max(1, std::countl_one(static_cast<uint8_t>(letters[at])));
      const size_t begin = begins[run % kGramLetters];
      if (run >= kGramLetters) VisitMarked(kGramTokenMark, letters.substr(begin, at - begin));
    }
  }
}

// In sorted order, the parts with a common beginning are neighbors.
void ItemTokens::VisitRepeats() {
  std::ranges::sort(beginnings_);
  for (std::span rest(beginnings_); !rest.empty(); rest = rest.subspan(1)) {
    for (size_t parts = 2; parts <= std::min<size_t>(rest.size(), Reading::kPlacesMax); ++parts) {
      const size_t shared = std::countl_zero(rest[0] ^ rest[parts - 1]) / 8;
      if (shared == 0) break;
      std::string letters;
      for (uint64_t head = rest[0]; head != 0 && letters.size() < shared; head <<= 8)
        letters += static_cast<char>(head >> 56);
      VisitMarked(kRepeatTokenMark, RepeatToken(parts, letters));
    }
  }
}

void ItemTokens::VisitDetails(std::string_view details) {
  parts_.Assign({&details, 1});
  for (const TextPart& part : parts_.parts()) {
    const std::string_view rest = CutAsTerm(parts_.Letters(part, part.chunk_end));
    const std::string_view word = rest.substr(0, part.word_end - part.begin);
    VisitMarked(kDetailsTokenMark, rest);
    if (word.size() < rest.size()) VisitMarked(kDetailsTokenMark, word);
    if (parts_.BeginsCode(part)) VisitMarked(kDetailsTokenMark, CodeToken(rest));
  }
}

void ItemTokens::VisitMarked(char mark, std::string_view text) {
  std::array<char, kTokenBytesMax> token;
  token[0] = mark;
  visitor_({token.data(), 1 + text.copy(&token[1], token.size() - 1)});
}

}  // namespace trifecta::storage

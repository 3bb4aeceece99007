#include "storage/index/item_tokens.h"

#include <algorithm>
#include <array>
#include <bit>
#include <span>
#include <utility>

#include "storage/base/crc32c.h"
#include "storage/base/origin.h"
#include "storage/base/word_head.h"
#include "storage/index/cells.h"
#include "storage/match/letter_kinds.h"
#include "storage/relevance/grams.h"
#include "storage/relevance/han_variants.h"
#include "storage/relevance/word_match.h"

namespace trifecta::storage {
namespace {

bool HasSeparator(const TextPart& part) { return part.separator != 0 || part.follows_point; }

unsigned EndFlagOf(const TextPart& part) {
  return part.ends_name && part.source != TextPart::kProse ? kEndsName : kAnyWord;
}

// A combining mark may follow the last letter.
unsigned AccentFlagOf(const TextParts& parts, const TextPart& part, std::string_view text) {
  const auto [begin, end] = parts.Source(part.begin, part.chunk_end);
  return IsAscii(text.substr(begin, end + 1 - begin)) ? kAnyWord : kMayHaveAccents;
}

}  // namespace

std::string IdentityToken(std::string_view identity) {
  const uint32_t hash = IsAscii(identity) ? Crc32c(identity) : Crc32c(Simplified(identity));
  return {static_cast<char>('0' + hash % 64), static_cast<char>('0' + hash / 64 % 64)};
}

std::string RepeatToken(size_t parts, std::string_view letters, bool with_details) {
  return std::string(1, static_cast<char>('0' + parts + (with_details ? kPlacesMax : 0)))
      .append(letters.substr(0, sizeof(uint64_t)));
}

ForwardRecord ItemTokens::Visit(const ItemView& item) {
  for (const std::string_view text : item.texts()) {
    terms_.Assign(text);
    for (size_t i = 0; i < terms_.size(); ++i) visit_list_(terms_[i]);
  }
  parts_.Assign(item.texts());
  VisitIdentities();
  VisitGrams();
  const size_t plain_parts = ReadDetailsOf(item);
  VisitWords(item, plain_parts);
  name_repeats_.clear();
  VisitRepeats(parts_.name_parts(), false);
  if (plain_parts > parts_.name_parts().size())
    VisitRepeats(parts_.parts().first(plain_parts), true);
  if (plain_parts < parts_.parts().size()) VisitMarked(kRepeatTokenMark, kProseToken);
  for (const std::string_view tag : item.tags()) {
    if (tag.size() <= kTagBytesMax) VisitMarked(kTagTokenMark, tag);
  }
  for (const std::string& mark : MarksOf(item)) VisitMarked(kOriginTokenMark, mark);
  const Position position = Position::Of(item.location());
  if (position.is_set()) VisitMarked(kCellTokenMark, CellToken(position));
  const std::string_view internal = item.internal_numbers();
  return {record_, position,
          internal.empty() ? item.numbers() : numbers_.assign(internal).append(item.numbers())};
}

size_t ItemTokens::ReadDetailsOf(const ItemView& item) {
  const std::string_view joined = item.details();
  if (joined.empty()) return parts_.parts().size();
  ReadDetails(joined, item.field(kDetailNamesField), &details_);
  const auto add = [&](TextPart::Source source) {
    for (const DetailView& one : details_) {
      if (one.is_prose() == (source == TextPart::kProse))
        parts_.AddDetail(one.text, one.text.data() - joined.data(), source);
    }
    return parts_.parts().size();
  };
  const size_t plain_parts = add(TextPart::kShort);
  add(TextPart::kProse);
  return plain_parts;
}

void ItemTokens::VisitWords(const ItemView& item, size_t plain_parts) {
  const std::span<const TextPart> parts = parts_.parts();
  size_t recorded = parts_.name_parts().size();
  if (recorded > 0 && plain_parts <= WordRecord::kPartsMax) recorded = plain_parts;
  if (recorded > WordRecord::kPartsMax) recorded = 0;
  record_.clear();
  if (recorded > 0) WordRecord::AppendHead(parts_, recorded, &record_);
  const std::string_view details = item.details();
  for (const TextPart& part : parts) {
    is_recording_ = &part < parts.data() + recorded;
    is_at_next_place_ = &part != parts.data();
    const bool is_name = part.source == TextPart::kName, is_prose = part.source == TextPart::kProse;
    unsigned flags = AccentFlagOf(parts_, part, is_name ? item.texts()[part.text] : details);
    if (is_name && !is_at_next_place_) flags |= kBeginsText;
    if (part.source == TextPart::kShort) flags |= kInShortDetail;
    if (part.begins_name && !is_prose) flags |= kBeginsName;
    VisitPart(part, flags);
    if (part.ampersand_end != 0 && !is_prose)
      VisitWord(part, kTermMark, kAmpersand, is_name ? kAnyWord : kInShortDetail);
    if (IsAsciiDigit(parts_.letters()[part.begin])) VisitNumber(part, flags);
  }
}

void ItemTokens::VisitPart(const TextPart& part, unsigned flags) {
  const size_t end = part.begin + CutAsTerm(parts_.Letters(part, part.chunk_end)).size();
  const TextPart* const last = &parts_.parts().back();
  bool has_separators = false;
  for (const TextPart* one = &part; one <= last && one->begin < end; ++one)
    has_separators |= HasSeparator(*one);
  const auto visit = [&](size_t to, unsigned own_flags) {
    if (!has_separators)
      return VisitWord(part, kTermMark, parts_.Letters(part, to), own_flags, to == end);
    const std::string_view point = part.follows_point ? kLeadingPoint : "";
    VisitWord(part, kTermMark, std::string(point) + parts_.Spelling(part, to), own_flags,
              to == end);
  };
  visit(end, flags | EndFlagOf(part));
  if (part.word_end < end) visit(part.word_end, flags);
}

// The other spellings of the digits from here on: see MatchSpelling.
void ItemTokens::VisitNumber(const TextPart& part, unsigned flags) {
  if (part.separator != 0 && part.begins == TextPart::kPart) return;
  const auto end_of = [this](const TextPart& one) {
    const TextPart* const next = parts_.Next(one, 0);
    return next == nullptr ? one.chunk_end : next->begin;
  };
  const size_t zeros = part.follows_point ? 0 : LeadingZerosOf(parts_.Letters(part, end_of(part)));
  bool has_gap = false;
  for (const TextPart* last = &part;;) {
    if (has_gap || zeros > 0) {
      const std::string spelled = parts_.Spelling(part, end_of(*last), false);
      const unsigned own = flags | kMayHaveAccents | EndFlagOf(*last);
      const std::string_view stripped = std::string_view(spelled).substr(zeros);
      if (has_gap) VisitWord(part, kGapTokenMark, CutAsWord(spelled), own);
      if (zeros > 0)
        VisitWord(part, has_gap ? kGapTokenMark : kZerosTokenMark, CutAsWord(stripped), own);
      if (MayBeCutWord(stripped)) return;
    }
    last = parts_.Next(*last, 0);
    if (last == nullptr || last->follows_point || !IsAsciiDigit(parts_.letters()[last->begin]))
      return;
    has_gap |= last->is_grouping || last->begins == TextPart::kChunk;
  }
}

void ItemTokens::VisitWord(const TextPart& part, char mark, std::string_view spelled,
                           unsigned flags, bool ends_chunk) {
  token_.clear();
  if (part.source != TextPart::kName) token_ += kDetailsTokenMark;
  if (mark != kTermMark) token_ += mark;
  if (!token_.empty()) spelled = token_.append(spelled);
  const uint32_t number = visit_word_(spelled, flags);
  if (!is_recording_) return;
  uint32_t slot = number << WordRecord::kSlotFlagBits;
  if (std::exchange(is_at_next_place_, false)) slot |= WordRecord::kAtNextPlace;
  if (ends_chunk) slot |= WordRecord::kEndsChunk;
  if ((flags & kMayHaveAccents) != 0) slot |= WordRecord::kAccented;
  PutFixed(&record_, slot);
}

void ItemTokens::VisitIdentities() {
  VisitMarked(kIdentityTokenMark, IdentityToken(parts_.identity()));
  size_t end = parts_.letters().size();
  const std::span<const TextPart> parts = parts_.parts();
  for (auto part = parts.rbegin(); part != parts.rend() && part->text > 0; ++part) {
    if (part->begins != TextPart::kText) continue;
    VisitMarked(kIdentityTokenMark,
                IdentityToken(parts_.Letters(*part, std::exchange(end, part->begin))));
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
void ItemTokens::VisitRepeats(std::span<const TextPart> parts, bool with_details) {
  beginnings_.clear();
  for (const TextPart& part : parts) {
    if (!part.unspaced) beginnings_.push_back(WordHead(parts_.Letters(part, part.chunk_end)));
  }
  std::ranges::sort(beginnings_);
  if (with_details) std::ranges::sort(name_repeats_);
  for (std::span rest(beginnings_); !rest.empty(); rest = rest.subspan(1)) {
    for (size_t count = 2; count <= std::min<size_t>(rest.size(), kPlacesMax); ++count) {
      const size_t shared = std::countl_zero(rest[0] ^ rest[count - 1]) / 8;
      if (shared == 0) break;
      std::string letters;
      for (uint64_t head = rest[0]; head != 0 && letters.size() < shared; head <<= 8)
        letters += static_cast<char>(head >> 56);
      std::string token = RepeatToken(count, letters);
      if (!with_details) {
        VisitMarked(kRepeatTokenMark, name_repeats_.emplace_back(std::move(token)));
      } else if (!std::ranges::binary_search(name_repeats_, token)) {
        VisitMarked(kRepeatTokenMark, RepeatToken(count, letters, true));
      }
    }
  }
}

void ItemTokens::VisitMarked(char mark, std::string_view text) {
  std::array<char, kTokenBytesMax> token;
  token[0] = mark;
  visit_list_({token.data(), 1 + text.copy(&token[1], token.size() - 1)});
}

}  // namespace trifecta::storage

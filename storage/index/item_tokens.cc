#include "storage/index/item_tokens.h"

#include <algorithm>
#include <array>

#include "storage/base/crc32c.h"

namespace trifecta::storage {

std::string IdentityToken(std::string_view identity) {
  const uint32_t hash = Crc32c(identity);
  return {static_cast<char>('0' + hash % 64), static_cast<char>('0' + hash / 64 % 64)};
}

std::string CodeToken(std::string_view letters) { return std::string(CutAsTerm(letters)) + ' '; }

std::string_view ItemTokens::Visit(const ItemView& item) {
  for (const std::string_view& text : item.texts()) {
    terms_.Assign(text);
    for (size_t i = 0; i < terms_.size(); ++i) visitor_(terms_[i]);
    VisitParts(text, &text != item.texts().data());
  }
  if (const std::string_view details = item.details(); !details.empty()) VisitDetails(details);
  for (const std::string_view tag : item.tags()) {
    if (tag.size() <= kTagBytesMax) VisitMarked(kTagTokenMark, tag);
  }
  return sketch_.Finish();
}

void ItemTokens::VisitParts(std::string_view text, bool is_alias) {
  parts_.Assign({&text, 1});
  sketch_.Add(parts_);
  if (!is_alias) VisitMarked(kIdentityTokenMark, IdentityToken(parts_.identity()));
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
    if (part.begins == TextPart::kText) {
      VisitMarked(is_alias ? kAliasTokenMark : kStartTokenMark, rest);
      if (is_alias) VisitMarked(kAliasTokenMark, word);
    }
    if (part.ends_name && part.begins >= TextPart::kWord) VisitMarked(kEndTokenMark, rest);
    if (part.separator != 0 && part.begins == TextPart::kPart)
      VisitMarked(kNumberTokenMark, std::string{rest.data()[-1], part.separator, rest[0]});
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

#include "storage/query/blocked_terms.h"

#include <algorithm>
#include <cassert>
#include <span>
#include <utility>

#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/match/fold_table.h"
#include "storage/match/letter_kinds.h"
#include "storage/match/phrase.h"

namespace trifecta::storage {
namespace {

// Each mark of punctuation is a word too, or else is left out.
std::string KeyOfTerm(std::string_view text, bool with_punctuation) {
  std::string key;
  const auto end_word = [&key] {
    if (!key.empty() && key.back() != ' ') key += ' ';
  };
  while (!text.empty()) {
    const std::string_view rest = text;
    const Letters letters = FoldTable::Full().Fold(TakeCharacter(&text));
    const bool is_trademark = IsTrademark(rest.substr(0, rest.size() - text.size()));
    for (const char32_t letter : letters) {
      using enum LetterKind;
      const LetterKind kind = is_trademark ? kPunctuation : KindOfLetter(letter);
      if (kind != kLetter) end_word();
      if (kind == kLetter || kind == kUnspaced || (with_punctuation && kind != kSpace))
        AppendLetter(letter, &key);
      if (kind != kLetter) end_word();
    }
  }
  end_word();
  return key;
}

// Punctuation at an end belongs to the term, or "a$$" would block "a".
std::string KeyOfTerm(std::string_view term) {
  const std::string whole = KeyOfTerm(term, true), bare = KeyOfTerm(term, false);
  const std::string_view first = std::string_view(bare).substr(0, bare.find(' ') + 1),
                         last = std::string_view(bare).substr(bare.rfind(' ', bare.size() - 2) + 1);
  return !bare.empty() && whole.starts_with(first) && whole.ends_with(last) ? bare : whole;
}

bool HasAnyKey(std::span<const std::string> keys, std::string_view text) {
  assert(text.empty() || text.ends_with(' '));
  for (; !text.empty(); text.remove_prefix(text.find(' ') + 1)) {
    for (size_t end = 0; end < text.size();) {
      const std::string_view words = text.substr(0, end = text.find(' ', end) + 1);
      const auto next = std::ranges::lower_bound(keys, words);
      if (next == keys.end() || !next->starts_with(words)) break;
      if (*next == words) return true;
    }
  }
  return false;
}

}  // namespace

Result<std::shared_ptr<const BlockedTerms>> BlockedTerms::Compile(Groups groups) {
  auto terms = std::make_shared<BlockedTerms>();
  size_t bytes = 0;
  for (const std::vector<std::string>& group : groups) {
    const std::string_view term = group.size() == 1 ? group[0] : std::string_view();
    const bool are_too_many = terms->keys_.size() == kBlockedTermsMax;
    if (are_too_many || (bytes += term.size()) > kBlockedTermBytesMax) {
      return Status(StatusCode::kTooLarge,
                    StrCat("a collection can have at most ",
                           are_too_many ? kBlockedTermsMax : kBlockedTermBytesMax,
                           are_too_many ? "" : " bytes of", " blocked terms; remove some"));
    }
    Status valid = ValidateWord(term);
    if (terms->keys_.emplace_back(valid.ok() ? KeyOfTerm(term) : "").empty() && valid.ok())
      valid = InvalidArgument("it is blank; remove it");
    if (!valid.ok()) {
      return Status(StatusCode::kInvalidCollection,
                    StrCat("term ", terms->keys_.size(), ": ", valid.message()));
    }
  }
  std::ranges::sort(terms->keys_);
  terms->groups_ = std::move(groups);
  return std::shared_ptr<const BlockedTerms>(std::move(terms));
}

bool BlockedTerms::AreIn(std::string_view text) const {
  return HasAnyKey(keys_, KeyOfTerm(text, false)) || HasAnyKey(keys_, KeyOfTerm(text, true));
}

}  // namespace trifecta::storage

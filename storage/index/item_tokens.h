// The tokens under which an item is indexed: docs/internals/disk-format.md, "Tokens".
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/details.h"
#include "storage/index/forward_record.h"
#include "storage/index/segment_format.h"
#include "storage/index/word_record.h"
#include "storage/match/terms.h"

namespace trifecta::storage {

// The token, after kIdentityTokenMark, of the texts with this TextParts::identity and some others.
std::string IdentityToken(std::string_view identity);
// What follows kRepeatTokenMark for an item whose names have so many parts that begin with these
// letters, or which has them only `with_details` that are short.
std::string RepeatToken(size_t parts, std::string_view letters, bool with_details = false);
// The same for an item with prose, whose repeats have no tokens.
inline constexpr std::string_view kProseToken = "p";

// One thread. Reuses its memory from item to item.
class ItemTokens {
 public:
  // Each of these may get a token more than once. The first gets those that have a list.
  using ListVisitor = std::function<void(std::string_view token)>;
  // Gets the words with their WordFlags, and returns the number by which the record knows each.
  using WordVisitor = std::function<uint32_t(std::string_view token, unsigned flags)>;

  ItemTokens(ListVisitor visit_list, WordVisitor visit_word)
      : visit_list_(std::move(visit_list)), visit_word_(std::move(visit_word)) {}

  // The result is valid until the next call.
  ForwardRecord Visit(const ItemView& item);

 private:
  void VisitIdentities();
  void VisitGrams();
  // Of these parts. With details, it skips the tokens that the names alone have.
  void VisitRepeats(std::span<const TextPart> parts, bool with_details);
  // Adds them to `parts_`, the short ones first. Returns the number of parts without the prose.
  size_t ReadDetailsOf(const ItemView& item);
  void VisitWords(const ItemView& item, size_t plain_parts);
  // Visits the rest of the part's chunk, and that of its word.
  void VisitPart(const TextPart& part, unsigned flags);
  void VisitNumber(const TextPart& part, unsigned flags);
  void VisitWord(const TextPart& part, char mark, std::string_view spelled, unsigned flags,
                 bool ends_chunk = true);
  void VisitMarked(char mark, std::string_view text);

  const ListVisitor visit_list_;
  const WordVisitor visit_word_;
  ItemTerms terms_;
  TextParts parts_;
  std::vector<DetailView> details_;
  std::string record_, token_, numbers_;
  bool is_recording_ = false, is_at_next_place_ = false;
  std::vector<uint64_t> beginnings_;  // the WordHead of each part
  std::vector<std::string> name_repeats_;
};

}  // namespace trifecta::storage

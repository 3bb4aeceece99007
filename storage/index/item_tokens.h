// The tokens under which an item is indexed: docs/internals/disk-format.md, "Tokens".
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/item.h"
#include "storage/index/forward_record.h"
#include "storage/index/segment_format.h"
#include "storage/index/word_record.h"
#include "storage/match/terms.h"

namespace trifecta::storage {

// The token, after kIdentityTokenMark, of the texts with this TextParts::identity and some others.
std::string IdentityToken(std::string_view identity);
// What follows kRepeatTokenMark for an item with so many parts that begin with these letters.
std::string RepeatToken(size_t parts, std::string_view letters);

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
  // Of `parts_`, which has these texts.
  void VisitTexts(std::span<const std::string_view> texts);
  void VisitIdentities();
  void VisitNumber(const TextPart& part, unsigned flags);
  void VisitGrams();
  void VisitRepeats();
  void VisitDetails(std::string_view details);
  // Visits the rest of the part's chunk, and that of its word.
  void VisitPart(char mark, const TextPart& part, unsigned flags);
  void VisitWord(char mark, std::string_view spelled, unsigned flags, bool ends_chunk = true);
  void VisitMarked(char mark, std::string_view text);

  const ListVisitor visit_list_;
  const WordVisitor visit_word_;
  ItemTerms terms_;
  TextParts parts_;
  bool has_separators_ = false;  // in `parts_`
  std::string record_, token_;
  bool is_recording_ = false, is_at_next_place_ = false;
  std::vector<uint64_t> beginnings_;  // the WordHead of each part
};

}  // namespace trifecta::storage

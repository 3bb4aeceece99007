// The tokens under which an item is indexed: docs/internals/disk-format.md, "Tokens".
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/item.h"
#include "storage/index/forward_record.h"
#include "storage/index/segment_format.h"
#include "storage/index/sketch.h"
#include "storage/match/terms.h"
#include "storage/relevance/text_parts.h"

namespace trifecta::storage {

// The token, after kIdentityTokenMark, of the texts with this TextParts::identity and some others.
std::string IdentityToken(std::string_view identity);
// The token, after kDetailsTokenMark, of a code with these letters.
std::string CodeToken(std::string_view letters);
// What follows kRepeatTokenMark for an item with so many parts that begin with these letters.
std::string RepeatToken(size_t parts, std::string_view letters);
// The token, after kSignTokenMark, of a number like .5.
std::string PointToken(char digit);

// One thread. Reuses its memory from item to item.
class ItemTokens {
 public:
  // Gets each token, perhaps more than once.
  using Visitor = std::function<void(std::string_view token)>;

  explicit ItemTokens(Visitor visitor) : visitor_(std::move(visitor)) {}

  // The result is valid until the next call.
  ForwardRecord Visit(const ItemView& item);

 private:
  void VisitParts(std::string_view text, bool is_alias);
  void VisitSpacedDigits();
  void VisitGrams();
  void VisitRepeats();
  void VisitDetails(std::string_view details);
  void VisitMarked(char mark, std::string_view text);

  const Visitor visitor_;
  ItemTerms terms_;
  TextParts parts_;
  SketchWriter sketch_;
  std::vector<uint64_t> beginnings_;  // the WordHead of each part of all texts
};

}  // namespace trifecta::storage

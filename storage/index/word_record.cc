#include "storage/index/word_record.h"

#include <cassert>
#include <cstring>

namespace trifecta::storage {

void WordRecord::AppendHead(const TextParts& text, size_t parts, std::string* to) {
  assert(!text.name_parts().empty() && parts >= text.name_parts().size() && parts <= kPartsMax);
  Places inner = 0, name_begins = 0, name_ends = 0, details = 0, place = 1;
  const std::span<const TextPart> all = text.parts();
  for (const TextPart& part : all.first(parts)) {
    const bool ends_chunk = &part == &all.back() || (&part)[1].begins >= TextPart::kChunk;
    if (part.begins < TextPart::kChunk || text.ContinuesDigits(part)) inner |= place;
    if (part.begins_name) name_begins |= place;
    place <<= 1;
    if (part.ends_name && ends_chunk) name_ends |= place;
    if (part.source != TextPart::kName && part.begins == TextPart::kText) details |= place;
  }
  if (parts < all.size() && all[parts].source == TextPart::kShort) details |= kLacksShortDetails;
  if (all.back().source == TextPart::kProse) details |= kHasProse;
  assert((inner & kIsNarrow) == 0);
  if (details != 0) name_ends |= kHasDetails;
  for (const Places places : {inner, name_begins, name_ends}) PutVarint(to, places);
  if (details != 0) PutVarint(to, details);
}

void WordRecord::Narrow(size_t begin, size_t first, std::string* bytes) {
  (*bytes)[begin] = static_cast<char>((*bytes)[begin] | kIsNarrow);
  size_t end = first;
  for (size_t at = first; at < bytes->size(); at += kSlotBytes, end += kSlotBytes - 1)
    std::memmove(&(*bytes)[end], &(*bytes)[at], kSlotBytes - 1);
  bytes->resize(end);
}

}  // namespace trifecta::storage

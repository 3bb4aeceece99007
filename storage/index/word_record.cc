#include "storage/index/word_record.h"

namespace trifecta::storage {

void WordRecord::AppendHead(const TextParts& text, std::string* to) {
  Places inner = 0, name_begins = 0, name_ends = 0, place = 1;
  const std::span<const TextPart> parts = text.parts();
  for (const TextPart& part : parts) {
    const bool ends_chunk = &part == &parts.back() || (&part)[1].begins >= TextPart::kChunk;
    if (part.begins < TextPart::kChunk || text.ContinuesDigits(part)) inner |= place;
    if (part.begins_name) name_begins |= place;
    place <<= 1;
    if (part.ends_name && ends_chunk) name_ends |= place;
  }
  for (const Places places : {inner, name_begins, name_ends}) PutVarint(to, places);
}

}  // namespace trifecta::storage

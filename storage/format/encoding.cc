#include "storage/format/encoding.h"

#include <uchardet.h>

#include <algorithm>
#include <cstdint>
#include <memory>

#include "storage/format/decoded_text.h"

namespace trifecta {
namespace {

std::string Decoded(std::string_view text, const std::string& encoding) {
  const Result<ByteSource> source = DecodedText("", SourceOf(text), encoding, "");
  std::string all;
  while (source.ok()) {
    const Result<std::string_view> piece = (*source)();
    if (!piece.ok() || piece->empty()) break;
    all += *piece;
  }
  return all;
}

}  // namespace

std::string GuessEncoding(std::string_view text) {
  // uchardet gives these names to one in six Western tables.
  constexpr std::string_view kWestern[] = {"ISO-8859-1", "ISO-8859-3", "ISO-8859-15", "IBM852",
                                           "MAC-CENTRALEUROPE"};
  const std::unique_ptr<uchardet, void (*)(uchardet_t)> detector(uchardet_new(), uchardet_delete);
  uchardet_handle_data(detector.get(), text.data(), text.size());
  uchardet_data_end(detector.get());
  const std::string name = uchardet_get_charset(detector.get()), western(kWesternCodePage);
  // A few letters fit many encodings, which may not differ in them.
  const bool is_western = std::ranges::count(kWestern, name) > 0 ||
                          (!name.empty() && Decoded(text, name) == Decoded(text, western));
  return is_western ? western : name;
}

size_t CountLetterParts(std::string_view text) {
  size_t parts = 0;
  for (size_t i = 0; i + 1 < text.size(); ++i) {
    const auto byte = static_cast<uint8_t>(text[i]), next = static_cast<uint8_t>(text[i + 1]);
    const auto last = i + 2 < text.size() ? static_cast<uint8_t>(text[i + 2]) : uint8_t{0};
    const bool is_mark = byte == 0xcc || (byte == 0xcd && next < 0xb0);  // U+0300..U+036F
    const bool is_korean =                                               // U+1160..U+11FF
        byte == 0xe1 && ((next == 0x85 && last >= 0xa0) || next == 0x86 || next == 0x87);
    parts += is_mark || is_korean;
  }
  return parts;
}

}  // namespace trifecta

#include "storage/tablet/symbol_table.h"

#include "storage/base/coding.h"
#include "storage/base/text.h"

namespace trifecta::storage {
namespace {

Status InvalidSymbols(std::string_view what) {
  return {StatusCode::kDataDamaged, StrCat("symbol table: ", what)};
}

}  // namespace

Result<SymbolTable> SymbolTable::Parse(std::string_view bytes, Encoding encoding) {
  const bool compact = encoding == Encoding::kCompact;
  const size_t length_max = compact ? kSymbolBytesMax : kCompatibleSymbolBytesMax;
  Decoder decoder(bytes);
  SymbolTable table;
  table.short_codes_ = decoder.Fixed<uint8_t>();
  const unsigned firsts = table.short_codes_ + (compact ? decoder.Fixed<uint8_t>() : 0);
  if (firsts > kEscape) return InvalidSymbols("more than 255 symbols and groups");
  uint32_t offset = 0;
  for (unsigned first = 0; first < firsts; ++first) {
    const auto length = decoder.Fixed<uint8_t>();
    const bool is_group = first >= table.short_codes_;
    const auto count = static_cast<uint16_t>(is_group ? decoder.Fixed<uint8_t>() + 1 : 1);
    if (!decoder.ok()) break;
    if (length == 0 || length > length_max) {
      return InvalidSymbols(StrCat("a symbol length is not between 1 and ", length_max));
    }
    table.groups_[first] = is_group ? Group{offset, count, length, length}
                                    : Group{offset, kGroupSymbolsMax, length, 0};
    offset += count * length;
  }
  table.bytes_ = decoder.Bytes(offset).data();
  if (!decoder.ok()) return InvalidSymbols("truncated");
  if (!decoder.empty()) return InvalidSymbols("trailing bytes after the last symbol");
  return table;
}

std::vector<std::vector<std::string_view>> SymbolTable::symbols() const {
  std::vector<std::vector<std::string_view>> all;
  for (const Group& group : groups_) {
    if (group.symbols == 0) break;
    std::vector<std::string_view>& symbols = all.emplace_back();
    for (size_t i = 0; i < (group.stride == 0 ? 1 : group.symbols); ++i) {
      symbols.emplace_back(bytes_ + group.offset + i * group.length, group.length);
    }
  }
  return all;
}

}  // namespace trifecta::storage

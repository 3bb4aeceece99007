#include "storage/tablet/symbol_encoder.h"

#include "storage/base/coding.h"

namespace trifecta::storage {

SymbolList SymbolList::Of(const SymbolTable& table) {
  SymbolList list;
  list.short_codes = table.short_codes();
  for (const std::vector<std::string_view>& group : table.symbols()) {
    if (list.symbols.size() >= list.short_codes) list.group_sizes.push_back(group.size());
    for (const std::string_view text : group) list.symbols.emplace_back(text);
  }
  return list;
}

SymbolEncoder::SymbolEncoder(const SymbolList& list)
    : parser_(list.symbols), short_codes_(list.short_codes), group_sizes_(list.group_sizes) {
  const auto add_group = [this](size_t first, size_t size) {
    for (size_t i = 0; i < size; ++i) codes_.push_back(static_cast<uint16_t>(first | i << 8));
  };
  add_group(kEscape, kLiteralTokens);
  size_t first = 0;
  while (first < short_codes_) add_group(first++, 1);
  for (const size_t size : group_sizes_) add_group(first++, size);
}

std::string SymbolEncoder::Serialize() const {
  const std::span<const Symbol> symbols = parser_.symbols();
  std::string bytes;
  PutFixed(&bytes, static_cast<uint8_t>(short_codes_));
  PutFixed(&bytes, static_cast<uint8_t>(group_sizes_.size()));
  size_t next = 0;
  for (; next < short_codes_; ++next) PutFixed(&bytes, symbols[next].length);
  for (const size_t size : group_sizes_) {
    PutFixed(&bytes, symbols[next].length);
    PutFixed(&bytes, static_cast<uint8_t>(size - 1));
    next += size;
  }
  for (const Symbol& symbol : symbols) bytes.append(symbol.text());
  return bytes;
}

uint8_t* SymbolEncoder::WriteCodes(std::span<const Token> tokens, uint8_t* to) const {
  const uint16_t* const codes = codes_.data();
  const size_t short_codes = short_codes_;
  for (const Token token : tokens) {
    StoreFixed(to, codes[token]);
    to += size_t{token} - kLiteralTokens < short_codes ? 1 : 2;
  }
  return to;
}

uint8_t* SymbolEncoder::Encode(std::string_view text, ParsedTexts* scratch, uint8_t* to) const {
  parser_.Parse({&text, 1}, scratch);
  return WriteCodes((*scratch)[0], to);
}

}  // namespace trifecta::storage

// Dictionary compression of suffixes: the encoder (storage/tablet/symbol_table.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/tablet/symbol_parser.h"
#include "storage/tablet/symbol_table.h"

namespace trifecta::storage {

// Symbols in the order of their codes.
struct SymbolList {
  std::vector<Symbol> symbols;
  size_t short_codes = 0;           // so many have one-byte codes
  std::vector<size_t> group_sizes;  // of the rest

  static SymbolList Of(const SymbolTable& table);
};

// Immutable and thread-safe.
class SymbolEncoder {
 public:
  explicit SymbolEncoder(const SymbolList& list);

  const SymbolParser& parser() const { return parser_; }
  // The symbols section of a base file.
  std::string Serialize() const;

  // Writes two bytes per token at most, and returns the end of the codes.
  uint8_t* WriteCodes(std::span<const Token> tokens, uint8_t* to) const;
  // Parses a single text and writes its codes. Batches are several times faster per byte.
  uint8_t* Encode(std::string_view text, ParsedTexts* scratch, uint8_t* to) const;

 private:
  SymbolParser parser_;
  size_t short_codes_;
  std::vector<size_t> group_sizes_;
  std::vector<uint16_t> codes_;  // by token; the first byte is the low one
};

}  // namespace trifecta::storage

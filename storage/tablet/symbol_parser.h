// Splits texts into symbols (storage/tablet/symbol_table.h), greedily by longest match.
//
// A filter, indexed by hashes of a few prefixes of the text,
// gives the lengths at which a symbol may match; a hash table is then probed from the longest down.
// Each step depends on a cache miss and an unpredictable outcome, so many texts are parsed side by
// side, a step for all of them at a time and without branches.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "storage/tablet/symbol_table.h"

namespace trifecta::storage {

// Up to 16 bytes, padded with zeros.
struct Symbol {
  std::array<uint64_t, 2> words{};
  uint8_t length = 0;

  Symbol() = default;
  explicit Symbol(std::string_view text) : length(static_cast<uint8_t>(text.size())) {
    text.copy(reinterpret_cast<char*>(words.data()), text.size());
  }
  std::string_view text() const { return {reinterpret_cast<const char*>(words.data()), length}; }
};

// A literal byte, or the index of a symbol plus kLiteralTokens.
using Token = uint16_t;
inline constexpr unsigned kLiteralTokens = 256;

// The tokens of a batch of texts.
class ParsedTexts {
 public:
  static constexpr size_t kTextsMax = 256;

  std::span<const Token> operator[](size_t i) const {
    return {tokens_.data() + begins_[i], tokens_.data() + ends_[i]};
  }

 private:
  friend class SymbolParser;
  std::vector<Token> tokens_;
  std::array<uint32_t, kTextsMax> begins_{}, ends_{};
};

// Immutable and thread-safe. All texts must be followed by kSymbolBytesMax readable bytes.
class SymbolParser {
 public:
  // At most 65,280 symbols. The hash table is lossy: one
  // or two symbols in a hundred find their bucket full, and are never used.
  explicit SymbolParser(std::span<const Symbol> symbols);

  std::span<const Symbol> symbols() const { return std::span(by_token_).subspan(kLiteralTokens); }
  // By token, so with the literals.
  std::span<const Symbol> tokens() const { return by_token_; }

  // Parses at most ParsedTexts::kTextsMax texts.
  void Parse(std::span<const std::string_view> texts, ParsedTexts* parsed) const;

 private:
  struct Lane;
  // Two symbols: for each, 16 bits of its hash and then its token. 0 if there is none.
  using Bucket = std::array<uint32_t, 2>;

  unsigned PossibleLengths(const Lane& lane) const;
  void BeginProbe(Lane* lane) const;
  bool FinishProbe(Lane* lane) const;
  bool Matches(const Lane& lane) const;

  std::vector<Symbol> by_token_;
  unsigned shift_ = 0;            // from a hash to an index of the next two
  std::vector<uint16_t> filter_;  // bit n - 1 is set by symbols of n bytes
  std::vector<Bucket> buckets_;
  std::array<Token, kLiteralTokens> byte_tokens_{};
};

}  // namespace trifecta::storage

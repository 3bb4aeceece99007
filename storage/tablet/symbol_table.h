// Dictionary compression of suffixes: the decoder.
//
// A symbol is a string of 1 to 16 bytes. The most frequent symbols have codes of one byte. The
// others are in groups of up to 256 of equal length, and have codes of two bytes: the group, and
// the position in it. So a table of first bytes locates any symbol, and decoding never waits for
// one symbol to find the next. kEscape precedes a literal byte.
//
// Without groups this is FSST (Boncz, Neumann and Leis, 2020). Each string is coded by itself, so
// one suffix decodes without its neighbours, which a block compressor cannot do.
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/tablet/base_format.h"

namespace trifecta::storage {

inline constexpr uint8_t kEscape = 255;
inline constexpr size_t kSymbolBytesMax = 16;
inline constexpr size_t kGroupSymbolsMax = 256;

// Immutable and thread-safe. Reads the symbols in place.
class SymbolTable {
 public:
  // No symbols: every byte is escaped.
  SymbolTable() = default;

  // `bytes` must outlive the table and be followed by kSymbolBytesMax readable bytes.
  static Result<SymbolTable> Parse(std::string_view bytes, Encoding encoding);

  // For each first byte in use, the symbols that its codes stand for.
  std::vector<std::vector<std::string_view>> symbols() const;
  // How many of those first bytes are a whole code.
  unsigned short_codes() const { return short_codes_; }

  // Decodes `count` bytes of codes to `out`, and returns the end of the output. Returns null if a
  // code is truncated or unassigned, or the output would pass `out_end`. May read one byte after
  // the codes, and overwrite kSymbolBytesMax bytes after the output or `out_end`.
  char* Decode(const uint8_t* codes, size_t count, char* out, const char* out_end) const {
    const char* const bytes = bytes_;
    const unsigned short_codes = short_codes_;
    const uint8_t* const end = codes + count;
    while (codes < end) {
      out = Step(bytes, short_codes, &codes, out);
      if (out == nullptr || out > out_end) [[unlikely]]
        return nullptr;
    }
    return codes == end ? out : nullptr;
  }
  // The same for the next code only, which must exist. Advances `codes`.
  char* DecodeOne(const uint8_t** codes, const uint8_t* codes_end, char* out,
                  const char* out_end) const {
    out = Step(bytes_, short_codes_, codes, out);
    return out == nullptr || out > out_end || *codes > codes_end ? nullptr : out;
  }
  // The first byte of what a code decodes to, or 0 if it is unassigned. Reads two bytes.
  uint8_t FirstByte(const uint8_t* code) const {
    const Group group = groups_[code[0]];
    if (code[1] >= group.symbols) [[unlikely]]
      return code[0] == kEscape ? code[1] : 0;
    return static_cast<uint8_t>(bytes_[group.offset + code[1] * group.stride]);
  }

 private:
  // What a first byte stands for. A one-byte code ignores the next byte: it accepts all 256 values,
  // with a stride of 0.
  struct Group {
    uint32_t offset = 0;
    uint16_t symbols = 0;
    uint8_t length = 0, stride = 0;
  };

  // Takes members by value, so that the compiler need not reload them after each write.
  char* Step(const char* bytes, unsigned short_codes, const uint8_t** codes, char* out) const {
    const unsigned first = (*codes)[0], second = (*codes)[1];
    *codes += first >= short_codes ? 2 : 1;
    const Group group = groups_[first];
    if (second >= group.symbols) [[unlikely]] {
      *out = static_cast<char>(second);
      return first == kEscape ? out + 1 : nullptr;
    }
    std::memcpy(out, bytes + group.offset + second * group.stride, kSymbolBytesMax);
    return out + group.length;
  }

  const char* bytes_ = nullptr;
  unsigned short_codes_ = 0;
  std::array<Group, 256> groups_{};
};

}  // namespace trifecta::storage

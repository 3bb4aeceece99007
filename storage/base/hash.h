// A quick 64-bit hash of bytes, for tables and filters in memory. Never written to disk or sent.
#pragma once

#include <cstdint>
#include <cstring>
#include <string_view>

#include "storage/base/uint128.h"
#include "storage/base/word_head.h"

namespace trifecta {

// Multiply and fold, 8 bytes a step, in the manner of wyhash: about 3 ns for a word of 10 bytes.
inline uint64_t HashBytes(std::string_view bytes) {
  constexpr uint64_t kFirst = 0xa0761d6478bd642f, kSecond = 0xe7037ed1a0b428db;
  const auto mix = [](uint64_t a, uint64_t b) {
    const auto product = static_cast<Uint128>(a) * b;
    return static_cast<uint64_t>(product) ^ static_cast<uint64_t>(product >> 64);
  };
  const char* at = bytes.data();
  size_t left = bytes.size();
  uint64_t hash = left;
  uint64_t chunk;
  for (; left > 8; left -= 8, at += 8) {
    std::memcpy(&chunk, at, 8);
    hash = mix(chunk ^ kSecond, hash ^ kFirst);
  }
  return mix(LoadAtMost8(at, left) ^ kSecond, hash ^ kFirst);
}

}  // namespace trifecta

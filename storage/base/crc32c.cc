#include "storage/base/crc32c.h"

#include <array>
#include <cstddef>
#include <cstring>

#include "storage/base/coding.h"
#include "storage/base/prefetch.h"
#include "storage/base/text.h"

#if defined(__x86_64__)
#include <nmmintrin.h>
#elif defined(__aarch64__)
#include <sys/auxv.h>
#endif

namespace trifecta {
namespace {

constexpr uint32_t kPolynomial = 0x82f63b78;  // reflected

constexpr std::array<uint32_t, 256> MakeTable() {
  std::array<uint32_t, 256> table{};
  for (uint32_t i = 0; i < 256; ++i) {
    uint32_t crc = i;
    for (int bit = 0; bit < 8; ++bit) crc = (crc >> 1) ^ ((crc & 1) ? kPolynomial : 0);
    table[i] = crc;
  }
  return table;
}
constexpr std::array<uint32_t, 256> kTable = MakeTable();

uint32_t ByTable(const char* data, size_t size, uint32_t crc) {
  for (size_t i = 0; i < size; ++i) {
    crc = (crc >> 8) ^ kTable[(crc ^ static_cast<uint8_t>(data[i])) & 0xff];
  }
  return crc;
}

#if defined(__x86_64__)
// The instruction takes three cycles, but one can start in each. So a block is summed as four
// independent stripes, whose sums are then joined.
constexpr size_t kStripeBytes = 1024, kStripedBytes = 4 * kStripeBytes;

// What a stripe of zeros makes of each byte of a sum. That is linear, so single bits determine it.
constexpr std::array<std::array<uint32_t, 256>, 4> kPastStripe = [] {
  std::array<std::array<uint32_t, 256>, 4> tables{};
  for (unsigned bit = 0; bit < 32; ++bit) {
    uint32_t crc = 1U << bit;
    for (size_t i = 0; i < kStripeBytes; ++i) crc = (crc >> 8) ^ kTable[crc & 0xff];
    std::array<uint32_t, 256>& table = tables[bit / 8];
    const unsigned high = 1U << (bit % 8);
    for (unsigned low = 0; low < high; ++low) table[high + low] = table[low] ^ crc;
  }
  return tables;
}();

uint64_t PastStripe(uint64_t crc) {
  return kPastStripe[0][crc & 0xff] ^ kPastStripe[1][(crc >> 8) & 0xff] ^
         kPastStripe[2][(crc >> 16) & 0xff] ^ kPastStripe[3][crc >> 24];
}

__attribute__((target("sse4.2"))) uint64_t ByStripes(const char* block, uint64_t first) {
  constexpr size_t kLineBytes = 64;
  // A page is usually checked at its first use, when it is in no CPU cache.
  for (size_t at = 0; at < kStripedBytes; at += kLineBytes) Prefetch(block + at);
  uint64_t second = 0, third = 0, fourth = 0;
  for (const char* at = block; at < block + kStripeBytes; at += 8) {
    first = _mm_crc32_u64(first, LoadFixed<uint64_t>(at));
    second = _mm_crc32_u64(second, LoadFixed<uint64_t>(at + kStripeBytes));
    third = _mm_crc32_u64(third, LoadFixed<uint64_t>(at + 2 * kStripeBytes));
    fourth = _mm_crc32_u64(fourth, LoadFixed<uint64_t>(at + 3 * kStripeBytes));
  }
  return PastStripe(PastStripe(PastStripe(first) ^ second) ^ third) ^ fourth;
}

__attribute__((target("sse4.2"))) uint32_t ByInstruction(const char* data, size_t size,
                                                         uint32_t crc) {
  uint64_t wide = crc;
  for (; size >= kStripedBytes; size -= kStripedBytes, data += kStripedBytes)
    wide = ByStripes(data, wide);
  for (; size >= 8; size -= 8, data += 8) {
    uint64_t word;
    std::memcpy(&word, data, 8);
    wide = _mm_crc32_u64(wide, word);
  }
  crc = static_cast<uint32_t>(wide);
  for (; size > 0; --size, ++data) crc = _mm_crc32_u8(crc, static_cast<uint8_t>(*data));
  return crc;
}
#elif defined(__aarch64__)
// Inline assembly, because compilers disagree on how to enable the intrinsics for one function.
uint32_t ByInstruction(const char* data, size_t size, uint32_t crc) {
  for (; size >= 8; size -= 8, data += 8) {
    uint64_t word = 0;
    std::memcpy(&word, data, 8);
    asm volatile(".arch_extension crc\ncrc32cx %w0, %w0, %x1" : "+r"(crc) : "r"(word));
  }
  for (; size > 0; --size, ++data) {
    const uint32_t byte = static_cast<uint8_t>(*data);
    asm volatile(".arch_extension crc\ncrc32cb %w0, %w0, %w1" : "+r"(crc) : "r"(byte));
  }
  return crc;
}
#endif

}  // namespace

uint32_t Crc32c(std::string_view bytes, uint32_t crc) {
#if defined(__x86_64__)
  static const bool has_instruction = __builtin_cpu_supports("sse4.2");
  if (has_instruction) return ~ByInstruction(bytes.data(), bytes.size(), ~crc);
#elif defined(__aarch64__)
  static const bool has_instruction = (getauxval(AT_HWCAP) & HWCAP_CRC32) != 0;
  if (has_instruction) return ~ByInstruction(bytes.data(), bytes.size(), ~crc);
#endif
  return ~ByTable(bytes.data(), bytes.size(), ~crc);
}

bool EndsWithCrc32c(std::string_view bytes) {
  if (bytes.size() < sizeof(uint32_t)) return false;
  const std::string_view body = bytes.substr(0, bytes.size() - sizeof(uint32_t));
  return LoadFixed<uint32_t>(bytes.data() + body.size()) == Crc32c(body);
}

std::string WithCrc32cLine(std::string_view text) {
  return StrCat(text, "crc32c ", ToHex(Crc32c(text), 8), "\n");
}

}  // namespace trifecta

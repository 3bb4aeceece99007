// Sixteen bytes compared at once.
#pragma once

#include <cstddef>
#include <cstdint>

#if defined(__SSE2__)
#include <emmintrin.h>
#endif

namespace trifecta {

inline constexpr size_t kMaskBytes = 16;

// A bit for each of the kMaskBytes bytes at `at` that is equal to `value`, the first one lowest.
inline uint32_t MaskOfEqual(const uint8_t* at, uint8_t value) {
#if defined(__SSE2__)
  const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(at));
  return static_cast<uint32_t>(
      _mm_movemask_epi8(_mm_cmpeq_epi8(bytes, _mm_set1_epi8(static_cast<char>(value)))));
#else
  uint32_t mask = 0;
  for (size_t i = 0; i < kMaskBytes; ++i) mask |= uint32_t{at[i] == value} << i;
  return mask;
#endif
}

}  // namespace trifecta

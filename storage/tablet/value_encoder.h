// Compresses the values of a base file with zstd and a trained dictionary.
//
// Each value is compressed by itself. So a lookup decodes only its own, and a merge that keeps the
// dictionary copies values as they are.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

struct ZSTD_CCtx_s;
struct ZSTD_CDict_s;

namespace trifecta::storage {

// Shorter values do not make up for the headers of a block.
inline constexpr size_t kCompressibleBytesMin = 24;

// The size of the dictionary that so many bytes of values pay for. 0: none.
size_t DictionaryBytesFor(uint64_t value_bytes);
// Empty if zstd finds the sample of no use.
std::string TrainDictionary(std::span<const std::string> sample, size_t bytes);

// Not thread-safe.
class ValueEncoder {
 public:
  explicit ValueEncoder(std::string_view dictionary);

  // Valid until the next call. Empty if compression would not shorten the value.
  std::string_view Compress(std::string_view value);

  // What the sample takes, in thousandths of what it takes as one frame without a dictionary. That
  // rises as values grow unlike those of the training, however compressible they are.
  uint64_t CostOf(std::span<const std::string> sample);

 private:
  std::shared_ptr<ZSTD_CCtx_s> context_;
  std::shared_ptr<ZSTD_CDict_s> dictionary_;
  std::string frame_;
};

}  // namespace trifecta::storage

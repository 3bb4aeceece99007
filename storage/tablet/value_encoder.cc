#include "storage/tablet/value_encoder.h"

#include <zdict.h>
#include <zstd.h>

#include <algorithm>
#include <bit>
#include <new>
#include <vector>

#include "storage/base/text.h"
#include "storage/tablet/value_decoder.h"

namespace trifecta::storage {
namespace {

// Higher levels gain next to nothing on short values.
constexpr int kValueLevel = 2;

// RFC 8878, section 3.1.1.1.
size_t FrameHeaderBytes(uint8_t descriptor) {
  const size_t single_segment = descriptor >> 5 & 1, size_flag = descriptor >> 6;
  return 6 - single_segment + (size_t{1} << (descriptor & 3)) / 2 +
         (size_flag == 0 ? single_segment : size_t{1} << size_flag);
}

}  // namespace

size_t DictionaryBytesFor(uint64_t value_bytes) {
  constexpr uint64_t kShare = 32, kBytesMin = 4 << 10;
  const uint64_t bytes =
      std::min<uint64_t>(std::bit_floor(value_bytes / kShare), kDictionaryBytesMax);
  return bytes < kBytesMin ? 0 : bytes;
}

std::string TrainDictionary(std::span<const std::string> sample, size_t bytes) {
  std::vector<size_t> sizes;
  for (const std::string& value : sample) sizes.push_back(value.size());
  std::string dictionary(bytes, '\0');
  const size_t size = ZDICT_trainFromBuffer(dictionary.data(), bytes, StrJoin(sample, "").data(),
                                            sizes.data(), static_cast<unsigned>(sizes.size()));
  dictionary.resize(ZDICT_isError(size) != 0 ? 0 : size);
  return dictionary;
}

ValueEncoder::ValueEncoder(std::string_view dictionary)
    : context_(ZSTD_createCCtx(), ZSTD_freeCCtx),
      dictionary_(ZSTD_createCDict(dictionary.data(), dictionary.size(), kValueLevel),
                  ZSTD_freeCDict) {
  if (context_ == nullptr) throw std::bad_alloc();
}

std::string_view ValueEncoder::Compress(std::string_view value) {
  if (value.size() < kCompressibleBytesMin || value.size() > kCompressibleBytesMax ||
      dictionary_ == nullptr)
    return {};
  frame_.resize(std::max(frame_.size(), ZSTD_compressBound(value.size())));
  const size_t size = ZSTD_compress_usingCDict(context_.get(), frame_.data(), frame_.size(),
                                               value.data(), value.size(), dictionary_.get());
  if (ZSTD_isError(size) != 0) return {};
  const std::string_view blocks =
      std::string_view(frame_.data(), size).substr(FrameHeaderBytes(frame_[4]));
  const std::string_view content = blocks.substr(BlockHeaderOf(0).size());
  const bool is_one_block = blocks.starts_with(BlockHeaderOf(content.size()));
  return is_one_block && content.size() < value.size() ? content : std::string_view();
}

uint64_t ValueEncoder::CostOf(std::span<const std::string> sample) {
  uint64_t bytes = 0;
  for (const std::string& value : sample) {
    const std::string_view compressed = Compress(value);
    bytes += compressed.empty() ? value.size() : compressed.size();
  }
  const std::string all = StrJoin(sample, "");
  std::string frame(ZSTD_compressBound(all.size()), '\0');
  return 1'000 * bytes / ZSTD_compress(frame.data(), frame.size(), all.data(), all.size(), 1);
}

}  // namespace trifecta::storage

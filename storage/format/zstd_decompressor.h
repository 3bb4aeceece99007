// Undoes zstd (RFC 8878) in request bodies.
#pragma once

#include <memory>

#include "storage/format/decompressor.h"

struct ZSTD_DCtx_s;

namespace trifecta {

// The window is what a decoder has to keep in memory. RFC 9659 lets a receiver of Content-Encoding:
// zstd refuse more than this; `zstd -19` needs just as much, `--ultra` and `--long` more.
inline constexpr int kZstdWindowLogMax = 23;  // 8 MiB

// Takes one or more frames, one after the other, those to be skipped too, and checks the checksums
// that they have. Holds the window and some 300 KB. Up to an `output` of
// what was decoded just before damage may not be handed out.
class ZstdDecompressor : public Decompressor {
 public:
  ZstdDecompressor();

  Result<size_t> Decompress(std::string_view* compressed, std::span<char> output) override;
  Status CheckEnd() const override;

 private:
  const std::unique_ptr<ZSTD_DCtx_s, size_t (*)(ZSTD_DCtx_s*)> context_;
  bool complete_ = false;  // the last frame begun; false before the first
  Status failure_;         // for good
};

}  // namespace trifecta

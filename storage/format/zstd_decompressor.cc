#include "storage/format/zstd_decompressor.h"

#include <zstd.h>
#include <zstd_errors.h>

#include <new>

#include "storage/base/text.h"

namespace trifecta {
namespace {

Status Failure(size_t result) {
  switch (ZSTD_getErrorCode(result)) {
    case ZSTD_error_memory_allocation:
      return {StatusCode::kUnavailable, "cannot decompress zstd: out of memory"};
    case ZSTD_error_frameParameter_windowTooLarge:
      return {StatusCode::kInvalidArgument,
              StrCat("the zstd data needs a window of more than ", (1 << kZstdWindowLogMax) >> 20,
                     " MiB; compress it without --long and --ultra")};
    default:
      return {StatusCode::kDataDamaged,
              StrCat("the data is corrupt or not zstd (", ZSTD_getErrorName(result), ")")};
  }
}

}  // namespace

ZstdDecompressor::ZstdDecompressor() : context_(ZSTD_createDCtx(), ZSTD_freeDCtx) {
  if (context_ == nullptr) throw std::bad_alloc();
  ZSTD_DCtx_setParameter(context_.get(), ZSTD_d_windowLogMax, kZstdWindowLogMax);
}

Result<size_t> ZstdDecompressor::Decompress(std::string_view* compressed, std::span<char> output) {
  ZSTD_outBuffer out{output.data(), output.size(), 0};
  // Headers, checksums and frames to be skipped give no output: go on to what does. An empty
  // `compressed` goes round once, for output that the decoder still holds.
  do {
    if (!failure_.ok()) return failure_;
    if (complete_ && compressed->empty()) break;  // a call would begin another frame
    ZSTD_inBuffer in{compressed->data(), compressed->size(), 0};
    const size_t result = ZSTD_decompressStream(context_.get(), &out, &in);
    compressed->remove_prefix(in.pos);
    if (ZSTD_isError(result) != 0) {
      failure_ = Failure(result);
    } else {
      complete_ = result == 0;
    }
  } while (out.pos == 0 && (!compressed->empty() || !failure_.ok()));
  return out.pos;
}

Status ZstdDecompressor::CheckEnd() const {
  if (!failure_.ok() || complete_) return failure_;
  return {StatusCode::kDataDamaged, "the zstd data is truncated"};
}

}  // namespace trifecta

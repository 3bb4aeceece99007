#include "net/ring/difference.h"

#include <zstd.h>

#include <algorithm>
#include <bit>
#include <memory>
#include <new>

#include "storage/base/text.h"

namespace trifecta::net {
namespace {

// A window that reaches from the end of the one back to the begin of the other.
int WindowLogFor(size_t bytes) {
  return std::clamp(static_cast<int>(std::bit_width(bytes)), 17, 27);
}

}  // namespace

std::string DifferenceOf(std::string_view from, std::string_view to) {
  const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(),
                                                                     ZSTD_freeCCtx);
  if (context == nullptr) throw std::bad_alloc();
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_windowLog, WindowLogFor(from.size() + to.size()));
  // Else only the last 128 KB or so of `from` are searched.
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_enableLongDistanceMatching, 1);
  // At lower levels, zstd 1.5.7 adds a kilobyte per megabyte of unchanged input.
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, 5);
  ZSTD_CCtx_refPrefix(context.get(), from.data(), from.size());
  std::string difference(ZSTD_compressBound(to.size()), '\0');
  const size_t size =
      ZSTD_compress2(context.get(), difference.data(), difference.size(), to.data(), to.size());
  if (ZSTD_isError(size) != 0) throw std::bad_alloc();  // nothing else can be wrong here
  difference.resize(size);
  difference.shrink_to_fit();
  return difference;
}

Result<std::string> ApplyDifference(std::string_view from, std::string_view difference,
                                    size_t bytes_max) {
  const auto damaged = [](std::string_view why) {
    return Status(StatusCode::kDataDamaged, StrCat("malformed delta: ", why));
  };
  const unsigned long long size = ZSTD_getFrameContentSize(difference.data(), difference.size());
  if (size == ZSTD_CONTENTSIZE_ERROR || size > bytes_max) return damaged("wrong size");
  const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(ZSTD_createDCtx(),
                                                                     ZSTD_freeDCtx);
  if (context == nullptr) throw std::bad_alloc();
  ZSTD_DCtx_refPrefix(context.get(), from.data(), from.size());
  std::string to(size, '\0');
  const size_t made = ZSTD_decompressDCtx(context.get(), to.data(), to.size(), difference.data(),
                                          difference.size());
  if (ZSTD_isError(made) != 0) return damaged(ZSTD_getErrorName(made));
  if (made != to.size()) return damaged("truncated");
  return to;
}

}  // namespace trifecta::net

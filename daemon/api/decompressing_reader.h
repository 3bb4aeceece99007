// A request body that arrives compressed, read as what it was before.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string_view>

#include "net/http/http.h"
#include "storage/format/decompressor.h"

namespace trifecta::daemon {

// Content-Encoding of a request.
enum class BodyCoding { kNone, kGzip, kZstd };

// Decompresses as it is read, in bounded memory however much a body unpacks to: the reader bounds
// that, by reading no further. What is accepted is said in storage/format/inflater.h and
// storage/format/zstd_decompressor.h; anything else is kInvalidArgument, with the byte where it was
// found.
class DecompressingReader : public net::BodyReader {
 public:
  // `compressed` outlives this. `coding` is not kNone.
  DecompressingReader(net::BodyReader* compressed, BodyCoding coding);

  Result<size_t> Read(std::span<char> buffer) override;

 private:
  Status Refused(const Status& reason) const;

  net::BodyReader* const compressed_;
  const std::unique_ptr<Decompressor> decompressor_;
  std::array<char, 32 * 1024> input_;
  std::string_view unread_;  // of input_
  uint64_t received_ = 0;    // compressed bytes
  bool ended_ = false;       // the compressed body has
};

}  // namespace trifecta::daemon

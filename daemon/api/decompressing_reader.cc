#include "daemon/api/decompressing_reader.h"

#include "storage/base/text.h"
#include "storage/format/inflater.h"
#include "storage/format/zstd_decompressor.h"

namespace trifecta::daemon {
namespace {

std::unique_ptr<Decompressor> DecompressorFor(BodyCoding coding) {
  if (coding == BodyCoding::kZstd) return std::make_unique<ZstdDecompressor>();
  return std::make_unique<Inflater>();
}

}  // namespace

DecompressingReader::DecompressingReader(net::BodyReader* compressed, BodyCoding coding)
    : compressed_(compressed), decompressor_(DecompressorFor(coding)) {}

// Damage is the client's mistake here, not ours.
Status DecompressingReader::Refused(const Status& reason) const {
  if (reason.code() == StatusCode::kUnavailable) return reason;
  return Status(StatusCode::kInvalidArgument, reason.message())
      .WithContext(
          StrCat("the body, at byte ", received_ - unread_.size(), " of the compressed data"));
}

Result<size_t> DecompressingReader::Read(std::span<char> buffer) {
  while (true) {
    if (unread_.empty() && !ended_) {
      const Result<size_t> read = compressed_->Read(input_);
      if (!read.ok()) return read.status();
      ended_ = *read == 0;
      unread_ = {input_.data(), *read};
      received_ += *read;
    }
    const Result<size_t> size = decompressor_->Decompress(&unread_, buffer);
    if (!size.ok()) return Refused(size.status());
    if (*size > 0) return size;
    if (!ended_) continue;
    if (const Status end = decompressor_->CheckEnd(); !end.ok()) return Refused(end);
    return size_t{0};
  }
}

}  // namespace trifecta::daemon

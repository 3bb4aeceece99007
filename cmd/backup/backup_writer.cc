#include "cmd/backup/backup_writer.h"

#include <zstd.h>

#include <new>
#include <utility>

#include "storage/base/crc32c.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// Text that is compressed at once: calls cost nothing then, and it stays in the processor's cache.
constexpr size_t kFlushBytes = size_t{128} * 1024;

// A million URLs take 0.24 s at level 1 and 18.2 MiB, 0.53 s at level 3 and 17.4 MiB; to read them
// from a node takes 0.6 s.
constexpr int kZstdLevel = 1;

}  // namespace

struct BackupWriter::Zstd {
  ZSTD_CCtx* const context = ZSTD_createCCtx();
  std::string out = std::string(ZSTD_CStreamOutSize(), '\0');
  ~Zstd() { ZSTD_freeCCtx(context); }
};

BackupWriter::BackupWriter(const BackupHead& head, Sink sink)
    : format_(head.format),
      sink_(std::move(sink)),
      zstd_(std::make_unique<Zstd>()),
      text_(HeadLine(head)) {
  if (zstd_->context == nullptr) throw std::bad_alloc();
  ZSTD_CCtx_setParameter(zstd_->context, ZSTD_c_compressionLevel, kZstdLevel);
  // So that `zstd -t` finds damage, too.
  ZSTD_CCtx_setParameter(zstd_->context, ZSTD_c_checksumFlag, 1);
}

BackupWriter::~BackupWriter() = default;

Status BackupWriter::Add(std::string_view word, uint64_t weight, std::string_view value,
                         bool blocked, uint64_t expiry) {
  if (blocked && !std::exchange(in_blocks_, true)) {
    StrAppend(&text_, kBlocksLine, '\n');
    last_.clear();
  }
  if (word <= last_ || blocked != in_blocks_)
    return {StatusCode::kInternal, "the node returned words out of order"};
  last_ = word;
  StrAppend(&text_, word, '\t', weight, value.empty() && expiry == 0 ? "" : "\t", value);
  if (expiry != 0) StrAppend(&text_, '\t', kExpiryFieldBegin, FormatUtcTime(expiry));
  text_.push_back('\n');
  ++(blocked ? blocks_ : words_);
  if (in_items_ && !blocked) ++items_;
  return text_.size() < kFlushBytes ? Status::Ok() : Flush(false);
}

Status BackupWriter::BeginCollection(const BackupCollection& collection) {
  if (collection.name <= collection_) {
    return {StatusCode::kInternal, "the node returned collections out of order"};
  }
  // A backup must not be written if it cannot be restored.
  const std::string line = CollectionLine(collection);
  if (RuleMemberCounts members{};
      !ParseCollectionLine(std::string_view(line).substr(0, line.size() - 1), &members).ok()) {
    return {StatusCode::kInternal, StrCat("collection '", collection.name,
                                          "' has unknown settings; use a newer trifecta")};
  }
  collection_ = collection.name;
  last_.clear();
  in_blocks_ = false;
  in_items_ = collection.has_items();
  ++collections_;
  text_ += line + RuleMemberLines(collection);
  return text_.size() < kFlushBytes ? Status::Ok() : Flush(false);
}

Status BackupWriter::Finish(std::string finished) {
  text_ +=
      EndLine({words_, std::move(finished), blocks_, collections_}, Crc32c(text_, crc_), format_);
  return Flush(true);
}

Status BackupWriter::Flush(bool end) {
  crc_ = Crc32c(text_, crc_);
  ZSTD_inBuffer in{text_.data(), text_.size(), 0};
  for (size_t left = 1; end ? left > 0 : in.pos < in.size;) {
    ZSTD_outBuffer out{zstd_->out.data(), zstd_->out.size(), 0};
    left = ZSTD_compressStream2(zstd_->context, &out, &in, end ? ZSTD_e_end : ZSTD_e_continue);
    if (ZSTD_isError(left) != 0) {
      return {StatusCode::kInternal, StrCat("zstd: ", ZSTD_getErrorName(left))};
    }
    bytes_ += out.pos;
    if (out.pos > 0) TRIFECTA_RETURN_IF_ERROR(sink_({zstd_->out.data(), out.pos}));
  }
  text_.clear();
  return Status::Ok();
}

}  // namespace trifecta::cmd

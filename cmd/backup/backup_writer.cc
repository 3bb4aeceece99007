#include "cmd/backup/backup_writer.h"

#include <zstd.h>

#include <cassert>
#include <new>
#include <utility>

#include "storage/base/crc32c.h"
#include "storage/base/entry.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// Text that is compressed at once: calls cost nothing then, and it stays in the processor's cache.
constexpr size_t kFlushBytes = size_t{128} * 1024;

// A million URLs take 0.24 s at level 1 and 18.2 MiB, 0.53 s at level 3 and 17.4 MiB; to read them
// from a node takes 0.6 s.
constexpr int kZstdLevel = 1;

// Far more than the text of one flush, which may end with all the rules of a collection.
constexpr size_t kPieceBytesMax = size_t{64} << 20;

Status StatusOfZstd(size_t result) {
  if (ZSTD_isError(result) == 0) return Status::Ok();
  return {StatusCode::kInternal, StrCat("zstd: ", ZSTD_getErrorName(result))};
}

}  // namespace

struct BackupWriter::Zstd {
  ZSTD_CCtx* const context = ZSTD_createCCtx();
  ZSTD_CCtx* const aside = ZSTD_createCCtx();
  std::string out = std::string(ZSTD_CStreamOutSize(), '\0');
  ~Zstd() {
    ZSTD_freeCCtx(context);
    ZSTD_freeCCtx(aside);
  }
};

BackupWriter::BackupWriter(const BackupHead& head, Sink sink)
    : sink_(std::move(sink)),
      zstd_(std::make_unique<Zstd>()),
      text_(HeadLine(head)),
      format_(head.format) {
  for (ZSTD_CCtx* const context : {zstd_->context, zstd_->aside}) {
    if (context == nullptr) throw std::bad_alloc();
    ZSTD_CCtx_setParameter(context, ZSTD_c_compressionLevel, kZstdLevel);
    // So that `zstd -t` finds damage, too.
    ZSTD_CCtx_setParameter(context, ZSTD_c_checksumFlag, 1);
  }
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
  if (weight == kNoWeight && blocked && !in_items_ && format_ >= kAbsenceBackupFormat) {
    assert(value.empty() && expiry == 0);
    StrAppend(&text_, word, '\t', kAbsenceField);
  } else {
    StrAppend(&text_, word, '\t', weight == kNoWeight ? 0 : weight,
              value.empty() && expiry == 0 ? "" : "\t", value);
  }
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

Status BackupWriter::Hold(Sink aside) {
  assert(!held_);
  TRIFECTA_RETURN_IF_ERROR(Flush(false));
  held_ = Held{std::move(aside), collection_, words_, items_, blocks_, collections_};
  return Status::Ok();
}

Status BackupWriter::Commit(const std::function<Result<std::string_view>()>& next) {
  held_.reset();
  for (std::string text;;) {
    const Result<std::string_view> piece = next();
    if (!piece.ok() || piece->empty()) return piece.status();
    // The size is missing only from a piece that the disk has corrupted.
    const uint64_t size = ZSTD_getFrameContentSize(piece->data(), piece->size());
    text.resize(size < kPieceBytesMax ? size : 0);
    if (ZSTD_decompress(text.data(), text.size(), piece->data(), piece->size()) != size ||
        text.empty())
      return {StatusCode::kDataDamaged, "a temporary file is corrupt; check the disk of TMPDIR"};
    TRIFECTA_RETURN_IF_ERROR(Compress(text, false));
  }
}

void BackupWriter::Undo() {
  if (!held_) return;
  text_.clear();
  collection_ = held_->collection;
  words_ = held_->words;
  items_ = held_->items;
  blocks_ = held_->blocks;
  collections_ = held_->collections;
  held_.reset();
}

Status BackupWriter::Finish(std::string finished) {
  assert(!held_);
  text_ += EndLine({words_, std::move(finished), blocks_, collections_}, Crc32c(text_, crc_));
  return Flush(true);
}

Status BackupWriter::Flush(bool end) {
  if (held_) {
    std::string piece(ZSTD_compressBound(text_.size()), '\0');
    const size_t size =
        ZSTD_compress2(zstd_->aside, piece.data(), piece.size(), text_.data(), text_.size());
    TRIFECTA_RETURN_IF_ERROR(StatusOfZstd(size));
    TRIFECTA_RETURN_IF_ERROR(held_->aside({piece.data(), size}));
  } else {
    TRIFECTA_RETURN_IF_ERROR(Compress(text_, end));
  }
  text_.clear();
  return Status::Ok();
}

Status BackupWriter::Compress(std::string_view text, bool end) {
  crc_ = Crc32c(text, crc_);
  ZSTD_inBuffer in{text.data(), text.size(), 0};
  for (size_t left = 1; end ? left > 0 : in.pos < in.size;) {
    ZSTD_outBuffer out{zstd_->out.data(), zstd_->out.size(), 0};
    left = ZSTD_compressStream2(zstd_->context, &out, &in, end ? ZSTD_e_end : ZSTD_e_continue);
    TRIFECTA_RETURN_IF_ERROR(StatusOfZstd(left));
    bytes_ += out.pos;
    if (out.pos > 0) TRIFECTA_RETURN_IF_ERROR(sink_({zstd_->out.data(), out.pos}));
  }
  return Status::Ok();
}

}  // namespace trifecta::cmd

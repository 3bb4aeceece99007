#include "daemon/api/bulk/upload_reader.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string_view>
#include <utility>

#include "daemon/api/bulk/bulk_body.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::daemon {
namespace {

// Of a workbook's strings, which are held in memory too.
constexpr size_t kUploadStringBytesMax = size_t{96} << 20;
// Of the text that a preview holds.
constexpr size_t kPreviewedTextBytesMax = size_t{16} << 20;

}  // namespace

Status UploadTooLarge() {
  return {StatusCode::kTooLarge,
          StrCat("a workbook or a preview may have ", kUploadBytesMax >> 20,
                 " MiB; save the sheet as CSV, preview only the beginning of a text, or use "
                 "'trifecta load'")};
}

Status UploadReader::Open(ByteSource body, bool needs_sample) {
  TRIFECTA_RETURN_IF_ERROR(
      Begin(std::move(body), {.sample_bytes = needs_sample ? kSampleBytes : kZipMagic.size()}));
  return text_->failure();
}

Status UploadReader::OpenWhole(const ByteSource& body, bool is_truncated) {
  TRIFECTA_RETURN_IF_ERROR(ReadWhole(body));
  // In pieces, so that no conversion copies all of it.
  const auto pieces = [rest = std::string_view(whole_),
                       is_cut =
                           is_truncated && !whole_.empty()]() mutable -> Result<std::string_view> {
    if (rest.empty() && is_cut) return Status(StatusCode::kDataDamaged, "the file is truncated");
    const std::string_view piece = rest.substr(0, kBodyPieceBytes);
    rest.remove_prefix(piece.size());
    return piece;
  };
  return Begin(pieces, {.read_ahead_bytes = kPreviewedTextBytesMax,
                        .reserve_text = [this](size_t bytes) { return request_.Reserve(bytes); }});
}

Status UploadReader::ReadWhole(const ByteSource& source) {
  for (Result<std::string_view> piece = source(); !piece.ok() || !piece->empty();
       piece = source()) {
    if (!piece.ok()) return piece.status();
    if (whole_.size() + piece->size() > kUploadBytesMax) return UploadTooLarge();
    TRIFECTA_RETURN_IF_ERROR(request_.Reserve(piece->size()));
    whole_.append(*piece);
  }
  turn_ = context_.upload_window->Enter(
      1, std::min(request_.deadline, std::chrono::steady_clock::now() + context_.request_timeout));
  if (turn_ != nullptr) return Status::Ok();
  return {StatusCode::kUnavailable,
          "the node is reading another workbook or preview; retry later, or on another node"};
}

Status UploadReader::Begin(ByteSource source, FileText::Options options) {
  options.sheet = request_.Query("sheet").value_or("");
  options.encoding = request_.Query("encoding").value_or("");
  if (!IsValidUtf8(options.sheet) || !IsValidUtf8(options.encoding))
    return InvalidArgument("sheet and encoding must be valid UTF-8");
  options.open_zip = [this](const ByteSource& bytes) -> Result<std::unique_ptr<ZipFile>> {
    if (turn_ == nullptr) TRIFECTA_RETURN_IF_ERROR(ReadWhole(bytes));
    return ZipFile::Open(whole_);
  };
  options.reserve_strings = [this](size_t bytes) {
    if ((string_bytes_ += bytes) <= kUploadStringBytesMax) return request_.Reserve(bytes);
    return Status(StatusCode::kTooLarge,
                  StrCat("the workbook's texts unpack to more than ", kUploadStringBytesMax >> 20,
                         " MiB; save the sheet as CSV, or use 'trifecta load'"));
  };
  TRIFECTA_RETURN_IF_ERROR(text_.emplace(std::move(source), std::move(options)).Open());
  const std::string_view packed =
      text_->sheet() || text_->archive() != nullptr ? "" : DescribePacked(text_->sample());
  return packed.empty() ? Status::Ok() : InvalidArgument(StrCat("the file is ", packed));
}

// Counts the pieces within which no record has ended.
void UploadReader::Import(ByteSource text, Importer* importer) {
  constexpr size_t kBytesPerByte = 16;  // the record, its copies, and the parser's
  if (!importer->options().followed || importer->plan().table() != nullptr)
    return void(importer->Begin(std::move(text)));
  const auto reserving = [this, importer, text = std::move(text), rows = UINT64_MAX,
                          last = size_t{0}, unfinished = size_t{0},
                          reserved = size_t{0}]() mutable -> Result<std::string_view> {
    unfinished = std::exchange(rows, importer->rows()) == importer->rows()
                     ? std::min(unfinished + last, kJsonRecordBytesMax)
                     : 0;
    if (unfinished > reserved)
      TRIFECTA_RETURN_IF_ERROR(
          request_.Reserve(kBytesPerByte * (unfinished - std::exchange(reserved, unfinished))));
    const Result<std::string_view> piece = text();
    last = piece.ok() ? piece->size() : 0;
    return piece;
  };
  importer->Begin(reserving, kJsonRecordBytesMax);
}

}  // namespace trifecta::daemon

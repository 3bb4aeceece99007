#include "daemon/api/bulk/upload_reader.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string_view>
#include <utility>

#include "daemon/api/bulk/bulk_body.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json_source.h"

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
  return text_->sheet() ? Status::Ok() : CheckIsText();
}

Status UploadReader::CheckIsText() const {
  if (const ZipFile* const zip = text_->archive()) {
    return InvalidArgument(
        IsOfficeDocument(*zip)
            ? "the file is an office document, but no xlsx workbook; save the table as CSV or xlsx"
            : "the file is a zip archive, but no xlsx workbook; unpack it first");
  }
  const std::string_view begin = text_->sample();
  if (begin.starts_with("\xd0\xcf\x11\xe0")) {
    return InvalidArgument(
        "the file is an xls workbook, or has a password; save it as xlsx without one, or as CSV");
  }
  for (const std::string_view magic : {"%PDF", "\x89PNG", "\xff\xd8\xff", "GIF8"}) {
    if (begin.starts_with(magic))
      return InvalidArgument("the file is a PDF or an image; send CSV, JSON or xlsx");
  }
  if (const std::string_view packed = DescribePacked(begin); !packed.empty())
    return InvalidArgument(StrCat("the file is ", packed));
  for (const std::string_view markup : {"<!doctype", "<html", "<?xml"}) {
    if (EqualsIgnoringCase(WithoutJsonSpace(begin).substr(0, markup.size()), markup))
      return InvalidArgument("the file is HTML or XML; send CSV, JSON or xlsx");
  }
  if (request_.Query("sheet").value_or("").empty()) return Status::Ok();
  return InvalidArgument("the file is no xlsx workbook; omit sheet");
}

std::string UploadReader::note() const {
  const std::optional<OpenedSheet>& sheet = text_->sheet();
  if (!sheet || !request_.Query("sheet").value_or("").empty() ||
      sheet->other_sheets <= sheet->skipped_sheets)
    return "";
  return StrCat("sheet '", sheet->name, "' is read; the parameter sheet chooses from ",
                sheet->choices);
}

}  // namespace trifecta::daemon

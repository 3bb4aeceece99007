#include "storage/format/file_text.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/format/decoded_text.h"
#include "storage/format/encoding.h"

namespace trifecta {
std::string_view WholeLinesOf(std::string_view sample, bool is_whole) {
  const size_t last = is_whole ? std::string_view::npos : sample.rfind('\n');
  return last == std::string_view::npos ? sample : sample.substr(0, last + 1);
}

Status FileText::Open() {
  TRIFECTA_RETURN_IF_ERROR(ReadSample());
  const bool repairs_all = options_.repairs == Options::kAll;
  if (repairs_all && begin_.starts_with(kZipMagic)) return OpenWorkbook();
  if (!options_.sheet.empty())
    return InvalidArgument(
        StrCat(options_.name, ": not an xlsx workbook, so it has no sheet to name"));
  const std::string_view marked = EncodingOfMark(begin_);
  has_mark_ = begin_.starts_with(kByteOrderMark);
  if (has_mark_) {
    begin_.erase(0, kByteOrderMark.size());
  } else if (options_.repairs != Options::kNone && !(marked.empty() && options_.encoding.empty())) {
    TRIFECTA_RETURN_IF_ERROR(Decode(marked.empty() ? options_.encoding : std::string(marked)));
  }
  if (repairs_all && HasOnlyCarriageReturns(begin_))
    return Convert(WithNewlines(std::move(begin_), Rest()));
  if (repairs_all && HasDoubledCarriageReturns(begin_))
    return Convert(WithoutCarriageReturns(std::move(begin_), Rest()));
  return Status::Ok();
}

// By most lines that are not ASCII, so that a damaged line costs only itself.
std::optional<std::string> FileText::GuessEncoding() const {
  if (options_.repairs == Options::kNone || has_mark_ || sheet_ || !encoding_.empty()) return {};
  size_t valid = 0, invalid = 0;
  for (std::string_view rest = WholeLinesOf(sample(), is_whole()); !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    if (std::ranges::any_of(line, [](char c) { return (c & 0x80) != 0; }))
      ++(IsValidUtf8(line) ? valid : invalid);
  }
  if (invalid <= valid) return {};
  const std::string guess = trifecta::GuessEncoding(sample());
  return guess == kWesternCodePage || invalid > 1 ? std::optional(guess) : std::nullopt;
}

Status FileText::Decode(std::string encoding) {
  encoding_ = std::move(encoding);
  TRIFECTA_RETURN_IF_ERROR(
      Convert(DecodedText(std::move(begin_), Rest(), encoding_, options_.name)));
  if (begin_.starts_with(kByteOrderMark)) begin_.erase(0, kByteOrderMark.size());
  return Status::Ok();
}

ByteSource FileText::Rest() {
  if (!is_ended_) return std::exchange(rest_, nullptr);
  return [failure = failure_]() -> Result<std::string_view> {
    if (failure.ok()) return std::string_view();
    return failure;
  };
}

void FileText::ReadPiece() {
  assert(!is_ended_ && rest_ != nullptr);
  const Result<std::string_view> piece = rest_();
  failure_ =
      piece.ok() && options_.reserve_text ? options_.reserve_text(piece->size()) : piece.status();
  is_ended_ = !failure_.ok() || piece->empty();
  if (!is_ended_) begin_.append(*piece);
}

Status FileText::ReadSample() {
  begin_.clear();
  is_ended_ = false;
  while (begin_.size() < options_.sample_bytes && !is_ended_) {
    // Lines that come slowly are judged by those that are there.
    if (begin_.find('\n') != std::string::npos && Pauses()) break;
    ReadPiece();
  }
  // What precedes damage can be loaded, but a workbook is refused.
  const bool is_fatal = begin_.empty() || sheet_ ||
                        (failure_.code() == StatusCode::kCancelled && !options_.survives_interrupt);
  return is_fatal ? failure_ : Status::Ok();
}

Status FileText::Convert(Result<ByteSource> converted) {
  if (!converted.ok()) return converted.status();
  rest_ = std::move(*converted);
  is_converted_ = true;
  return ReadSample();
}

Status FileText::OpenWorkbook() {
  Result<std::unique_ptr<ZipFile>> zip = options_.open_zip(Take());
  if (!zip.ok()) return zip.status().WithContext(options_.name);
  if (!IsWorkbook(zip->get())) {
    archive_ = std::move(*zip);
    return Status::Ok();
  }
  Result<OpenedSheet> opened = OpenSheet(std::move(*zip), options_.name, options_.sheet,
                                         options_.as_shown, options_.reserve_strings);
  if (!opened.ok()) return opened.status().WithContext(options_.name);
  rest_ = std::move(sheet_.emplace(std::move(*opened)).csv);
  return ReadSample();
}

ByteSource FileText::Reread() {
  return [this, offset = size_t{0}]() mutable -> Result<std::string_view> {
    constexpr size_t kPieceBytes = size_t{64} << 10;
    if (offset == begin_.size() && !is_ended_) {
      if (begin_.size() >= options_.read_ahead_bytes || Pauses())
        return Status(StatusCode::kCancelled, "the sample ends here");
      begin_.reserve(options_.read_ahead_bytes + kSampleBytes);  // growing would hold two copies
      ReadPiece();
    }
    if (offset == begin_.size() && !failure_.ok()) return failure_;
    const std::string_view piece = std::string_view(begin_).substr(offset, kPieceBytes);
    offset += piece.size();
    return piece;
  };
}

}  // namespace trifecta

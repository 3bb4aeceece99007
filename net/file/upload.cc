#include "net/file/upload.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "net/file/decoded_text.h"
#include "net/file/encoding.h"
#include "net/file/json_reader.h"
#include "net/file/workbook.h"
#include "net/http_text.h"
#include "net/json_source.h"
#include "net/record/json_fields.h"
#include "net/table/table_shape.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::net {
namespace {

constexpr size_t kUploadSampleBytes = size_t{256} << 10;
constexpr std::string_view kUploadName = "the file";

// By most lines that are not ASCII, so that a damaged line costs only itself.
size_t CountForeignLines(std::string_view lines) {
  size_t valid = 0, invalid = 0;
  for (const std::string_view line : FilledLines(lines)) {
    if (std::ranges::any_of(line, [](char c) { return (c & 0x80) != 0; }))
      ++(IsValidUtf8(line) ? valid : invalid);
  }
  return invalid > valid ? invalid : 0;
}

// The values that JsonReader finds, each on a line.
ByteSource LinesOfJson(ByteSource source, const std::string& member) {
  const auto reader =
      std::make_shared<JsonReader>(std::move(source), member, kBulkLineBytesMax + 1, kUploadName);
  return [reader, line = std::string()]() mutable -> Result<std::string_view> {
    Line value;
    if (!reader->Next(&value)) {
      if (reader->status().ok()) return std::string_view();
      return reader->status();
    }
    line = value.text;
    std::ranges::replace(line, '\n', ' ');
    if (value.overlong()) line.resize(kBulkLineBytesMax + 2, '?');
    return std::string_view(line += '\n');
  };
}

}  // namespace

std::string_view DescribePacked(std::string_view beginning) {
  constexpr std::pair<std::string_view, std::string_view> kKinds[] = {
      {"\x1f\x8b", "gzip data: send it with 'Content-Encoding: gzip'"},
      {"\x28\xb5\x2f\xfd", "zstd data: send it with 'Content-Encoding: zstd'"},
      {"\xfd\x37zX", "xz data: decompress it first, or use 'trifecta load'"},
      {"BZh", "bzip2 data: decompress it first, or use 'trifecta load'"},
      {"\x04\x22\x4d\x18", "lz4 data: decompress it first, or use 'trifecta load'"},
      {kZipMagic, "a workbook or zip archive: use 'trifecta load'"}};
  for (const auto& [magic, description] : kKinds) {
    if (beginning.starts_with(magic)) return description;
  }
  return {};
}

Status UploadTooLarge() {
  return {StatusCode::kTooLarge,
          StrCat("a workbook or a preview may have ", kUploadBytesMax >> 20,
                 " MiB; save the sheet as CSV, preview only the beginning of a text, or use "
                 "'trifecta load'")};
}

Result<std::string> ReadWholeUpload(const ByteSource& source,
                                    const std::function<Status(size_t bytes)>& reserve) {
  std::string bytes;
  for (Result<std::string_view> piece = source();; piece = source()) {
    if (!piece.ok()) return piece.status();
    if (piece->empty()) return bytes;
    if (bytes.size() + piece->size() > kUploadBytesMax) return UploadTooLarge();
    if (reserve) TRIFECTA_RETURN_IF_ERROR(reserve(piece->size()));
    bytes.append(*piece);
  }
}

Status Upload::Reserve(size_t bytes) const {
  return options_.reserve ? options_.reserve(bytes) : Status::Ok();
}

Result<std::string_view> Upload::Peek(size_t bytes) {
  std::string& begin = held_.emplace_back();
  while (source_ && begin.size() < bytes) {
    const Result<std::string_view> piece = source_();
    if (!piece.ok()) return piece.status();
    if (piece->empty()) source_ = nullptr;
    begin.append(*piece);
  }
  if (begin.starts_with(kByteOrderMark) && held_.size() > 1) begin.erase(0, kByteOrderMark.size());
  source_ = SourceOf(begin, std::move(source_));
  return std::string_view(begin);
}

Status Upload::Open() {
  Result<std::string_view> begin = Peek(kZipMagic.size());
  if (!begin.ok()) return begin.status();
  if (begin->starts_with(kZipMagic)) return OpenWorkbook();
  if (begin->starts_with("\xd0\xcf\x11\xe0")) {
    return InvalidArgument(
        "the file is an xls workbook, or has a password; save it as xlsx without one, or as CSV");
  }
  for (const std::string_view magic : {"%PDF", "\x89PNG", "\xff\xd8\xff", "GIF8"}) {
    if (begin->starts_with(magic))
      return InvalidArgument("the file is a PDF or an image; send CSV, JSON or xlsx");
  }
  if (const std::string_view packed = DescribePacked(*begin); !packed.empty())
    return InvalidArgument(StrCat("the file is ", packed));
  if (!options_.sheet.empty()) return InvalidArgument("the file is no xlsx workbook; omit sheet");
  const bool has_mark = begin->starts_with(kByteOrderMark);
  std::string encoding(EncodingOfMark(*begin));
  if (encoding.empty() && !has_mark) encoding = options_.encoding;
  if (!encoding.empty()) TRIFECTA_RETURN_IF_ERROR(Decode(encoding));
  // Lines of JSON may come slowly, and need no judgment.
  begin = Peek(form_ == Form::kJsonLines ? kByteOrderMark.size() : kUploadSampleBytes);
  if (!begin.ok() || form_ == Form::kJsonLines) return begin.status();
  const std::string_view text = WithoutJsonSpace(*begin);
  for (const std::string_view markup : {"<!doctype", "<html", "<?xml"}) {
    if (EqualsIgnoringCase(text.substr(0, markup.size()), markup))
      return InvalidArgument("the file is HTML or XML; send CSV, JSON or xlsx");
  }
  const bool has_objects =
      text.starts_with('{') ||
      (text.starts_with('[') && WithoutJsonSpace(text.substr(1)).find_first_of("{]") == 0);
  if (form_ == Form::kUnknown) form_ = has_objects ? Form::kJsonArray : Form::kTable;
  if (form_ == Form::kTable) return RepairTable(has_mark || !encoding.empty());
  return text.starts_with('{') ? FindJsonRecords() : Status::Ok();
}

Status Upload::OpenWorkbook() {
  Result<std::string> bytes = ReadWholeUpload(source_, options_.reserve);
  if (!bytes.ok()) return bytes.status();
  if (options_.await_turn) TRIFECTA_RETURN_IF_ERROR(options_.await_turn());
  auto zip = ZipFile::Open(held_.emplace_back(std::move(*bytes)));
  if (!zip.ok()) return InvalidArgument(zip.status().message());
  if (!IsWorkbook(**zip)) {
    const auto& members = (*zip)->members();
    return InvalidArgument(
        members.contains("mimetype") || members.contains("[Content_Types].xml")
            ? "the file is an office document, but no xlsx workbook; save the table as CSV or xlsx"
            : "the file is a zip archive, but no xlsx workbook; unpack it first");
  }
  size_t strings = 0;
  const auto reserve = [&](size_t more) {
    if ((strings += more) <= kUploadStringBytesMax) return Reserve(more);
    return Status(StatusCode::kTooLarge,
                  StrCat("the workbook's texts unpack to more than ", kUploadStringBytesMax >> 20,
                         " MiB; save the sheet as CSV, or use 'trifecta load'"));
  };
  Result<OpenedSheet> sheet =
      OpenSheet(std::move(*zip), std::string(kUploadName), options_.sheet, true, reserve);
  if (sheet.status().code() == StatusCode::kDataDamaged)
    return InvalidArgument(sheet.status().message());
  if (!sheet.ok()) return sheet.status();
  if (options_.sheet.empty() && sheet->other_sheets > sheet->skipped_sheets)
    note_ = StrCat("sheet '", sheet->name, "' is read; the parameter sheet chooses from ",
                   sheet->choices);
  source_ = std::move(sheet->csv);
  form_ = Form::kTable;
  is_workbook_ = true;
  return Status::Ok();
}

Status Upload::Decode(const std::string& encoding) {
  Result<ByteSource> decoded =
      DecodedText("", std::move(source_), encoding, std::string(kUploadName));
  if (decoded.ok()) source_ = std::move(*decoded);
  return decoded.status();
}

Status Upload::RepairTable(bool knows_encoding) {
  const std::string_view sample = held_.back();
  if (HasOnlyCarriageReturns(sample)) source_ = WithNewlines("", std::move(source_));
  if (HasDoubledCarriageReturns(sample)) source_ = WithoutCarriageReturns("", std::move(source_));
  const bool is_cut = sample.size() >= kUploadSampleBytes;
  const size_t foreign =
      CountForeignLines(sample.substr(0, is_cut ? sample.find_last_of("\r\n") : sample.size()));
  if (knows_encoding || foreign == 0) return Status::Ok();
  const std::string guess(GuessCodePage(sample));
  if (guess == kWesternCodePage) return Decode(guess);
  if (foreign == 1) return Status::Ok();
  return InvalidArgument(
      StrCat("the file is not UTF-8, but probably ", guess, "; if so, add encoding=", guess));
}

// The text is a sequence of objects, or one object around the records.
Status Upload::FindJsonRecords() {
  const std::string_view sample = WithoutJsonSpace(held_.back());
  const std::vector<std::string> objects = FirstValues(sample, "");
  const auto has_key = [this](std::string_view object) {
    const auto member = FindMember(object, options_.key);
    return !options_.key.empty() && member.ok() && !member->empty();
  };
  std::vector<std::string> arrays;
  if (objects.empty() || (objects.size() == 1 && !has_key(objects[0])))
    arrays = NamesOfArrays(sample);
  if (!std::ranges::all_of(arrays, IsAsideName)) std::erase_if(arrays, IsAsideName);
  if (arrays.size() > 1) {
    return InvalidArgument(StrCat("the file has several arrays (\"", StrJoin(arrays, "\", \""),
                                  "\"); send only the one with the records"));
  }
  form_ = Form::kJsonLines;
  // A line that is damaged must not swallow those after it.
  if (arrays.empty() && CheckJson(sample.substr(0, sample.find('\n'))).ok()) return Status::Ok();
  source_ = LinesOfJson(std::move(source_), arrays.empty() ? "" : arrays[0]);
  return Status::Ok();
}

}  // namespace trifecta::net

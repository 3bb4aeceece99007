// A file as UTF-8 text: a workbook's sheet as CSV, another encoding, or other line ends. The
// beginning of the text is held in memory, so that it can be examined before it is read.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "storage/format/byte_source.h"
#include "storage/format/workbook.h"
#include "storage/format/zip_file.h"

namespace trifecta {

// How much of a text is examined: enough that a hundred thousand words tell their encoding.
inline constexpr size_t kSampleBytes = size_t{1} << 20;

// One thread.
class FileText {
 public:
  struct Options {
    enum Repairs { kNone, kEncoding, kAll };

    std::string name = "the file";  // for errors
    std::string sheet{};            // a name, a number from 1, or empty for the first with cells
    std::string encoding{};         // of a file without a byte order mark; empty for UTF-8
    Repairs repairs = kAll;         // below kAll, line ends stay and no workbook is opened
    bool as_shown = true;           // see OpenSheet
    size_t sample_bytes = kSampleBytes;
    size_t read_ahead_bytes = size_t{24} << 20;
    bool survives_interrupt = false;  // kCancelled then counts like any other failure
    // Opens the zip archive that has these bytes. It is required with kAll.
    std::function<Result<std::unique_ptr<ZipFile>>(const ByteSource& bytes)> open_zip{};
    // These may be null. The first waits briefly for more bytes, and returns false if none come.
    std::function<bool()> has_more{};
    std::function<Status(size_t bytes)> reserve_strings{}, reserve_text{};
  };

  FileText(ByteSource bytes, Options options)
      : rest_(std::move(bytes)), options_(std::move(options)) {}
  FileText(const FileText&) = delete;
  FileText& operator=(const FileText&) = delete;

  // Reads the sample. If the source fails after some text, the result is ok, and failure() is not.
  Status Open();

  // The rest is for after Open.

  // The likely encoding of a text that is not UTF-8, which is empty if it is unknown. Nothing if
  // the file or the options name an encoding, or if only one line is damaged.
  std::optional<std::string> GuessEncoding() const;
  // Converts the text from that encoding, and reads the sample again.
  Status Decode(std::string encoding);

  // Without a byte order mark. Reread may move it.
  std::string_view sample() const { return std::string_view(begin_).substr(0, kSampleBytes); }
  // Whether the sample is the whole text.
  bool is_whole() const { return is_ended_ && failure_.ok() && begin_.size() <= kSampleBytes; }
  const Status& failure() const { return failure_; }
  bool has_mark() const { return has_mark_; }
  // That which was decoded; empty for UTF-8.
  const std::string& encoding() const { return encoding_; }
  // Whether the text has another encoding or other line ends than the file.
  bool is_converted() const { return is_converted_; }
  // Set if the text is a sheet, whose `csv` this object has taken.
  const std::optional<OpenedSheet>& sheet() const { return sheet_; }
  // Whether that sheet was not named, and the user may have meant another.
  bool has_other_sheets() const {
    return sheet_ && options_.sheet.empty() && sheet_->other_sheets > sheet_->skipped_sheets;
  }
  // Not null if the file is a zip archive but no workbook. Then there is no text.
  const ZipFile* archive() const { return archive_.get(); }

  // Gives the text from its start, and keeps it. The source fails with kCancelled where it stops
  // before the end: at Options::read_ahead_bytes, or at a pause.
  ByteSource Reread();
  // Gives the whole text, once. This object must outlive the source.
  ByteSource Take() { return SourceOf(begin_, Rest()); }

 private:
  ByteSource Rest();
  // Appends one piece to `begin_`.
  void ReadPiece();
  bool Pauses() const { return options_.has_more && !sheet_ && !options_.has_more(); }
  Status ReadSample();
  Status Convert(Result<ByteSource> converted);
  Status OpenWorkbook();

  ByteSource rest_;  // follows `begin_`
  const Options options_;
  std::string begin_, encoding_;
  bool is_ended_ = false, has_mark_ = false, is_converted_ = false;
  Status failure_;  // with which `rest_` has ended
  std::optional<OpenedSheet> sheet_;
  std::unique_ptr<ZipFile> archive_;
};

// The sample up to its last line break, unless it `is_whole` or has none.
std::string_view WholeLinesOf(std::string_view sample, bool is_whole);

}  // namespace trifecta

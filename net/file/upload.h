// A file of records that arrives over HTTP, as UTF-8 text in one of three forms.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <string>
#include <string_view>

#include "net/table/csv_reader.h"
#include "storage/base/status.h"

namespace trifecta::net {

// Of a workbook, which is held in memory, and of a file for a preview.
inline constexpr size_t kUploadBytesMax = size_t{32} << 20;
// Of the XML with a workbook's strings, which are held in memory too.
inline constexpr size_t kUploadStringBytesMax = size_t{96} << 20;

// If a body that begins so is compressed or an archive: which kind, and what to do. Otherwise "".
std::string_view DescribePacked(std::string_view beginning);

// One thread.
class Upload {
 public:
  enum class Form { kUnknown, kTable, kJsonLines, kJsonArray };

  struct Options {
    Form form = Form::kUnknown;  // as the client has declared it
    std::string sheet{}, encoding{};
    std::string key{};  // a member that records have, and an object around them has not
    // Both may be null. The first is asked for memory, and the second before a workbook is opened.
    std::function<Status(size_t bytes)> reserve{};
    std::function<Status()> await_turn{};
  };

  Upload(ByteSource body, Options options)
      : source_(std::move(body)), options_(std::move(options)), form_(options_.form) {}
  Upload(const Upload&) = delete;
  Upload& operator=(const Upload&) = delete;

  // Reads the beginning, or all of a workbook. Fails like the body and the options' functions, with
  // kTooLarge, or with kInvalidArgument.
  Status Open();

  // After Open.
  Form form() const { return form_; }
  bool is_workbook() const { return is_workbook_; }
  // Which of several sheets was chosen; empty if there was no choice.
  const std::string& note() const { return note_; }
  // Gives the text once, without a byte order mark.
  const ByteSource& text() const { return source_; }

 private:
  // The first `bytes` or more of the source, which still gives them. Valid as long as this.
  Result<std::string_view> Peek(size_t bytes);
  Status OpenWorkbook();
  Status Decode(const std::string& encoding);
  Status RepairTable(bool knows_encoding);
  Status FindJsonRecords();
  Status Reserve(size_t bytes) const;

  ByteSource source_;
  const Options options_;
  Form form_;
  bool is_workbook_ = false;
  std::string note_;
  std::deque<std::string> held_;  // what the sources point into
};

// Reads the source to its end. kTooLarge beyond kUploadBytesMax. `reserve` may be null.
Result<std::string> ReadWholeUpload(const ByteSource& source,
                                    const std::function<Status(size_t bytes)>& reserve);
Status UploadTooLarge();

}  // namespace trifecta::net

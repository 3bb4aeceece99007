// The file in the body of a request, as text, within the node's memory.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "daemon/api/api.h"
#include "storage/format/file_text.h"
#include "storage/import/importer.h"

namespace trifecta::daemon {

// Of a workbook, which is held in memory, and of a file for a preview.
inline constexpr size_t kUploadBytesMax = size_t{32} << 20;
Status UploadTooLarge();

class UploadReader {
 public:
  // Both must outlive this object.
  UploadReader(const ApiContext& context, const net::Request& request)
      : context_(context), request_(request) {}

  // These two read the parameters `sheet` and `encoding`, and refuse what is still
  // compressed. `body` is decompressed. A failure is one for BodyProblem.

  // `needs_sample` is false for lines of JSON, which may come slowly.
  Status Open(ByteSource body, bool needs_sample);
  // For a preview, whose whole body is read before it waits for its turn. If that `is_truncated`,
  // the text ends with a failure, so that no reader takes the half of a record.
  Status OpenWhole(const ByteSource& body, bool is_truncated);

  // After either.
  FileText& text() { return *text_; }
  // Begins the importer with that text. Before a record takes memory, the request reserves it.
  void Import(ByteSource text, Importer* importer);

 private:
  Status Begin(ByteSource source, FileText::Options options);
  // Fills `whole_`, and waits for the turn of this request.
  Status ReadWhole(const ByteSource& source);

  const ApiContext& context_;
  const net::Request& request_;
  std::string whole_;
  size_t string_bytes_ = 0;
  BulkWindow::Slot turn_;
  std::optional<FileText> text_;
};

}  // namespace trifecta::daemon

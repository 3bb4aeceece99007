#include "net/http/response_writer.h"

#include <algorithm>
#include <charconv>
#include <ctime>
#include <string_view>

#include "net/limits.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

// Collects a stream's short writes, so that one chunk and one system call carry many of them.
class ChunkWriter : public BodyWriter {
 public:
  // `*bytes` holds what is not sent yet, at first the head. Unless `chunked`, nothing is framed.
  ChunkWriter(bool chunked, BodyWriter* sink, std::string* bytes)
      : chunked_(chunked), sink_(sink), bytes_(bytes) {}

  bool Write(std::string_view data) override {
    if (failed_) return false;
    chunk_.append(data);
    if (chunk_.size() < kStreamPieceBytes) return true;
    EndChunk();
    failed_ = !sink_->Write(*bytes_);
    bytes_->clear();
    return !failed_;
  }

  // Leaves the rest in `*bytes`. Only a complete stream gets the last chunk; returns whether it is.
  bool Finish(bool complete) {
    if (failed_) return false;
    EndChunk();
    if (complete && chunked_) bytes_->append("0\r\n\r\n");
    return complete;
  }

 private:
  void EndChunk() {
    if (chunked_ && !chunk_.empty()) {
      char size[2 * sizeof(size_t)];
      bytes_->append(size, std::to_chars(size, std::end(size), chunk_.size(), 16).ptr);
      StrAppend(bytes_, "\r\n", chunk_, "\r\n");
    } else {
      bytes_->append(chunk_);
    }
    chunk_.clear();
  }

  const bool chunked_;
  BodyWriter* const sink_;
  std::string* const bytes_;
  std::string chunk_;
  bool failed_ = false;
};

// Formatted once per second and thread.
const std::string& DateNow() {
  thread_local time_t made_at = 0;
  thread_local std::string text;
  const time_t now = time(nullptr);
  if (now != made_at) {
    tm parts;
    char buffer[40];
    const size_t size =
        strftime(buffer, sizeof buffer, "%a, %d %b %Y %H:%M:%S GMT", gmtime_r(&now, &parts));
    text.assign(buffer, size);
    made_at = now;
  }
  return text;
}

bool SetsHeader(const Response& response, std::string_view name) {
  return std::ranges::any_of(response.headers, [name](const auto& header) {
    return EqualsIgnoringCase(header.first, name);
  });
}

bool HasLineBreak(std::string_view text) { return text.find_first_of("\r\n") != text.npos; }

}  // namespace

bool ResponseWriter::Write(const Response& response, BodyWriter* sink, std::string* bytes) const {
  try {
    AppendHead(response, bytes);
    if (head_only_) return true;
    if (!response.stream) {
      bytes->append(response.body);
      return true;
    }
    ChunkWriter writer(!http10_, sink, bytes);
    bool complete = false;
    try {
      complete = response.stream(writer);
    } catch (...) {
      // The status may have been sent: the missing last chunk is the only way to report this.
    }
    return writer.Finish(complete);
  } catch (const std::bad_alloc&) {
    bytes->clear();
    return false;
  }
}

void ResponseWriter::AppendHead(const Response& response, std::string* bytes) const {
  StrAppend(bytes, kResponseStart, response.status, " ", ReasonPhrase(response.status));
  if (response.stream) {
    // HTTP/1.0 has no chunks: its body ends with the connection.
    if (!http10_) bytes->append("\r\nTransfer-Encoding: chunked");
  } else if (response.status != 204) {  // RFC 9110, section 8.6
    StrAppend(bytes, "\r\nContent-Length: ", response.body.size());
  }
  if (response.stream || !response.body.empty()) {
    StrAppend(bytes, "\r\nContent-Type: ", response.content_type);
  }
  AppendHeaders(response, bytes);
  bytes->append("\r\n\r\n");
}

void ResponseWriter::AppendHeaders(const Response& response, std::string* lines) const {
  if (response.close) {
    lines->append("\r\nConnection: close");
  } else if (http10_) {
    lines->append("\r\nConnection: keep-alive");
  }
  StrAppend(lines, "\r\nDate: ", DateNow());
  if (!SetsHeader(response, "Cache-Control")) lines->append("\r\nCache-Control: no-cache");
  if (!SetsHeader(response, "X-Content-Type-Options")) {
    lines->append("\r\nX-Content-Type-Options: nosniff");
  }
  lines->append(more_headers_);
  for (const auto& [name, value] : response.headers) {
    if (!HasLineBreak(name) && !HasLineBreak(value)) StrAppend(lines, "\r\n", name, ": ", value);
  }
}

}  // namespace trifecta::net

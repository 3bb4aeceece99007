#include "net/http/answer_writer.h"

#include <httplib.h>

#include <ctime>
#include <string_view>
#include <utility>

#include "net/limits.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

// The answer that this thread writes: the library's callbacks have no argument to hand it through.
struct Writing {
  const AnswerWriter::Form& form;
  Response* response;
  bool streams = false;
  bool cut = false;  // the stream did not come to its end
};
thread_local Writing* writing = nullptr;

// The library's view of a connection: an empty request to read, and a buffer for what it writes.
class AnswerStream : public httplib::Stream {
 public:
  AnswerStream(std::string_view request, BodyWriter* sink, std::string* bytes)
      : request_(request), sink_(sink), bytes_(bytes) {}

  ssize_t read(char* to, size_t size) override {
    const size_t count = request_.copy(to, size);
    request_.remove_prefix(count);
    return static_cast<ssize_t>(count);
  }

  // Gathers head and body into one send; a stream is passed on whenever enough has gathered.
  ssize_t write(const char* from, size_t size) override {
    bytes_->append(from, size);
    if (writing->streams && bytes_->size() >= kStreamPieceBytes) {
      const bool taken = sink_->Write(*bytes_);
      bytes_->clear();
      if (!taken) return -1;
    }
    return static_cast<ssize_t>(size);
  }

  bool is_readable() const override { return true; }
  bool is_writable() const override { return true; }
  void get_remote_ip_and_port(std::string&, int&) const override {}
  void get_local_ip_and_port(std::string&, int&) const override {}
  socket_t socket() const override { return INVALID_SOCKET; }

 private:
  std::string_view request_;
  BodyWriter* const sink_;
  std::string* const bytes_;
};

// Words are short: gathers them, so that a chunk's framing and the library's two copies of it are
// paid once for many.
class ChunkWriter : public BodyWriter {
 public:
  explicit ChunkWriter(httplib::DataSink* sink) : sink_(sink) { buffer_.reserve(kPieceBytes); }

  bool Write(std::string_view bytes) override {
    if (!bytes.empty()) buffer_.append(bytes);
    return !failed_ && (buffer_.size() < kPieceBytes || Flush());
  }

  bool Flush() {
    if (buffer_.empty() || failed_) return !failed_;
    failed_ = !sink_->write(buffer_.data(), buffer_.size());
    buffer_.clear();
    return !failed_;
  }

 private:
  static constexpr size_t kPieceBytes = kStreamPieceBytes / 2;
  httplib::DataSink* const sink_;
  std::string buffer_;
  bool failed_ = false;
};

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

// What nearly every answer is: found, with a body, without headers of its own.
bool IsPlain(const Response& response) {
  return response.status == 200 && !response.stream && response.headers.empty() &&
         !response.body.empty();
}

// Writes a plain answer as the library would, which takes longer for it than a search.
void WritePlain(const AnswerWriter::Form& form, const Response& response, std::string* bytes) {
  std::string_view connection;
  if (response.close) {
    connection = "Connection: close\r\n";
  } else if (form.http10) {
    connection = "Connection: keep-alive\r\n";
  }
  StrAppend(bytes, "HTTP/1.1 200 OK\r\n", connection, "Content-Length: ", response.body.size(),
            "\r\nContent-Type: ", response.content_type, "\r\nDate: ", DateNow(),
            "\r\nCache-Control: no-cache\r\nX-Content-Type-Options: nosniff", form.more_headers,
            "\r\n\r\n", form.head ? std::string_view() : std::string_view(response.body));
}

// Called by the library for its answer to the empty request, in place of its routes.
httplib::Server::HandlerResponse FillAnswer(const httplib::Request&, httplib::Response& answer) {
  Response& response = *writing->response;
  answer.status = response.status;
  for (const auto& [name, value] : response.headers) answer.set_header(name, value);
  const std::string type(response.content_type);
  if (!response.stream) {
    answer.body = std::move(response.body);
    if (!answer.body.empty()) answer.set_header("Content-Type", type);
    return httplib::Server::HandlerResponse::Handled;
  }

  // The library calls the provider until that says done, or fails.
  writing->streams = true;
  const auto provide = [&response](size_t, httplib::DataSink& sink) {
    bool whole = false;
    ChunkWriter writer(&sink);
    try {
      whole = response.stream(writer);
    } catch (...) {
      // The status is given already: all that can be said is that the answer is not whole.
    }
    whole = writer.Flush() && whole;
    if (whole) sink.done();
    writing->cut = !whole;
    return whole;
  };
  if (writing->form.http10) {  // knows no chunks: the end of the connection is the body's
    answer.set_content_provider(type, provide);
  } else {
    answer.set_chunked_content_provider(type, provide);
  }
  return httplib::Server::HandlerResponse::Handled;
}

// Called by the library before it writes the headers: puts true ones in place of its own.
void FixHeaders(const httplib::Request&, httplib::Response& answer) {
  answer.headers.erase("Accept-Ranges");
  answer.headers.erase("Connection");
  if (answer.status == 204) answer.headers.erase("Content-Length");  // RFC 9110, section 8.6
  if (writing->response->close) {
    answer.headers.emplace("Connection", "close");
  } else if (writing->form.http10) {
    answer.headers.emplace("Connection", "keep-alive");
  }
  // A header costs the library some 1 us, so the constant ones are lines within the date's value.
  std::string date = DateNow();
  if (!answer.has_header("Cache-Control")) date += "\r\nCache-Control: no-cache";
  if (!answer.has_header("X-Content-Type-Options")) date += "\r\nX-Content-Type-Options: nosniff";
  date += writing->form.more_headers;
  answer.headers.emplace("Date", std::move(date));
}

}  // namespace

class AnswerWriter::Library : public httplib::Server {
 public:
  Library() {
    set_pre_routing_handler(&FillAnswer);
    set_post_routing_handler(&FixHeaders);
    svr_sock_ = 0;  // any but INVALID_SOCKET, which would end every stream at once
  }

  bool Answer(httplib::Stream* stream) {
    bool closed = false;
    // "Close" is the cheaper of its two headers to replace.
    return process_request(*stream, true, closed, nullptr);
  }
};

AnswerWriter::AnswerWriter() : library_(std::make_unique<Library>()) {}
AnswerWriter::~AnswerWriter() = default;

bool AnswerWriter::Write(const Form& form, Response&& response, BodyWriter* sink,
                         std::string* bytes) {
  AnswerStream stream(form.head ? "HEAD / HTTP/1.1\r\n\r\n" : "GET / HTTP/1.1\r\n\r\n", sink,
                      bytes);
  Writing answer{form, &response};
  writing = &answer;
  bool written = true;
  try {
    if (IsPlain(response)) {
      WritePlain(form, response, bytes);
    } else {
      written = library_->Answer(&stream);
    }
  } catch (...) {
    bytes->clear();  // out of memory, or a defect of the library
    written = false;
  }
  writing = nullptr;
  return written && !answer.cut;
}

}  // namespace trifecta::net

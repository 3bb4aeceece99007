// Serializes a Response as HTTP/1.1: status line, headers, and a fixed or chunked body.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "net/http/http.h"

namespace trifecta::net {

inline constexpr std::string_view kResponseStart = "HTTP/1.1 ";

// Writes the response to one request.
class ResponseWriter {
 public:
  // `more_headers` is added to the response: header lines, each preceded by CR LF.
  ResponseWriter(const HttpHead& request, std::string more_headers)
      : head_only_(request.method == "HEAD"),
        http10_(request.http10),
        more_headers_(std::move(more_headers)) {}

  // Appends the response to `*bytes`. A stream is passed to `sink` piece by piece, and only its end
  // remains in `*bytes`. Returns false if the response is incomplete; the connection must then be
  // closed. Never throws.
  bool Write(const Response& response, BodyWriter* sink, std::string* bytes) const;

  // Appends every header except those that describe the body, each preceded by CR LF: Connection,
  // Date, `more_headers` and the response's own. "Cache-Control: no-cache" and
  // "X-Content-Type-Options: nosniff" are defaults that the response may replace.
  void AppendHeaders(const Response& response, std::string* lines) const;

 private:
  void AppendHead(const Response& response, std::string* bytes) const;

  bool head_only_;
  bool http10_;
  std::string more_headers_;
};

}  // namespace trifecta::net

#include "net/http/response_writer.h"

#include <stdexcept>
#include <string>

#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

struct StringSink : BodyWriter {
  bool Write(std::string_view bytes) override {
    if (open) sent.append(bytes);
    return open;
  }
  std::string sent;
  bool open = true;
};

// Everything that is sent, without the date, and with "<cut>" after an incomplete response.
std::string Serialized(const Response& response, std::string_view method = "GET",
                       bool http10 = false, const std::string& more_headers = "") {
  HttpHead head;
  head.method = method;
  head.http10 = http10;
  StringSink sink;
  std::string rest;
  const bool complete = ResponseWriter(head, more_headers).Write(response, &sink, &rest);
  std::string bytes = sink.sent + rest + (complete ? "" : "<cut>");
  const size_t date = bytes.find("Date: ");
  REQUIRE(date != std::string::npos);
  return bytes.erase(date, bytes.find("\r\n", date) + 2 - date);
}

std::string WithDefaults(const std::string& before, const std::string& after) {
  return before + "Cache-Control: no-cache\r\nX-Content-Type-Options: nosniff\r\n" + after;
}

TEST_CASE("a response has a status line, a length, default headers and a body") {
  Response response;
  response.content_type = "text/plain";
  response.body = "hello";
  const std::string start = "HTTP/1.1 200 OK\r\nContent-Length: 5\r\nContent-Type: text/plain\r\n";
  CHECK(Serialized(response) == WithDefaults(start, "\r\nhello"));
  CHECK(Serialized(response, "HEAD") == WithDefaults(start, "\r\n"));
  CHECK(Serialized(response, "GET", true, "\r\nA: 1") ==
        WithDefaults(start + "Connection: keep-alive\r\n", "A: 1\r\n\r\nhello"));
  response.close = true;
  CHECK(Serialized(response) == WithDefaults(start + "Connection: close\r\n", "\r\nhello"));
}

TEST_CASE("an empty response has no content type, and a 204 no length either") {
  Response response;
  response.status = 404;
  CHECK(Serialized(response) ==
        WithDefaults("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n", "\r\n"));
  response.status = 204;
  CHECK(Serialized(response) == WithDefaults("HTTP/1.1 204 No Content\r\n", "\r\n"));
}

TEST_CASE("a response's headers replace the defaults, and cannot inject lines") {
  Response response;
  response.headers = {{"cache-control", "max-age=1"}, {"A", "1\r\nB: 2"}, {"C\nD", "3"}};
  CHECK(Serialized(response) ==
        "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nX-Content-Type-Options: nosniff\r\n"
        "cache-control: max-age=1\r\n\r\n");
}

TEST_CASE("a stream is chunked, and only a complete one gets the last chunk") {
  const std::string head = WithDefaults(
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nContent-Type: text/plain\r\n", "\r\n");
  Response response;
  response.content_type = "text/plain";
  response.stream = [](BodyWriter& out) { return out.Write("0123456789") && out.Write("a"); };
  CHECK(Serialized(response) == head + "b\r\n0123456789a\r\n0\r\n\r\n");
  CHECK(Serialized(response, "HEAD") == head);
  response.close = true;
  CHECK(Serialized(response, "GET", true) ==
        WithDefaults("HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nConnection: close\r\n",
                     "\r\n0123456789a"));
  response.close = false;
  response.stream = [](BodyWriter& out) { return out.Write(""); };
  CHECK(Serialized(response) == head + "0\r\n\r\n");
  response.stream = [](BodyWriter& out) { return !out.Write("a"); };
  CHECK(Serialized(response) == head + "1\r\na\r\n<cut>");
  response.stream = [](BodyWriter&) -> bool { throw std::runtime_error("failed"); };
  CHECK(Serialized(response) == head + "<cut>");
}

TEST_CASE("a stream is incomplete once its client is gone, whatever its handler returns") {
  Response response;
  response.stream = [](BodyWriter& out) {
    CHECK_FALSE(out.Write(std::string(kStreamPieceBytes, 'x')));
    CHECK_FALSE(out.Write("more"));
    return true;
  };
  StringSink sink;
  sink.open = false;
  std::string rest;
  CHECK_FALSE(ResponseWriter({}, "").Write(response, &sink, &rest));
  CHECK(rest.empty());
}

}  // namespace
}  // namespace trifecta::net

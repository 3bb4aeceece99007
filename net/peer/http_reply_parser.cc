#include "net/peer/http_reply_parser.h"

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <utility>

namespace trifecta::net {

namespace beast_http = boost::beast::http;

struct HttpReplyParser::Parser : beast_http::response_parser<beast_http::string_body> {
  std::string head;  // until it is complete
};

HttpReplyParser::HttpReplyParser(size_t body_bytes_max) : body_bytes_max_(body_bytes_max) {
  Clear();
}

HttpReplyParser::~HttpReplyParser() = default;

void HttpReplyParser::Clear() {
  parser_ = std::make_unique<Parser>();
  parser_->body_limit(body_bytes_max_);
  began_ = false;
  problem_ = Status::Ok();
}

HttpReplyParser::State HttpReplyParser::Take(std::string_view bytes) {
  began_ = began_ || !bytes.empty();
  boost::beast::error_code error;
  if (!parser_->is_header_done()) {
    bytes = parser_->head.append(bytes);
    // Checked early: a server of another protocol may wait for us after its greeting.
    constexpr std::string_view kVersion = "HTTP/1.1 ";
    if (!kVersion.starts_with(bytes.substr(0, kVersion.size()))) {
      return Bad(StatusCode::kInternal, "no status line");
    }
    const size_t end = bytes.substr(0, kReplyHeadBytesMax).find("\r\n\r\n");
    if (end == std::string_view::npos) {
      if (bytes.size() < kReplyHeadBytesMax) return State::kMore;
      return Bad(StatusCode::kInternal, "headers too long");
    }
    bytes.remove_prefix(parser_->put(boost::asio::buffer(bytes.data(), end + 4), error));
    if (!error && (status() < 200 || parser_->get().count("Content-Length") != 1)) {
      return Bad(StatusCode::kInternal, "not a final response with one Content-Length");
    }
  }
  if (!error && !parser_->is_done() && !bytes.empty()) {
    bytes.remove_prefix(parser_->put(boost::asio::buffer(bytes.data(), bytes.size()), error));
  }
  if (error) return Bad(StatusCode::kInternal, error.message());
  if (!bytes.empty()) return Bad(StatusCode::kInternal, "unexpected data after the response");
  return parser_->is_done() ? State::kDone : State::kMore;
}

HttpReplyParser::State HttpReplyParser::TakeEnd() {
  return Bad(StatusCode::kUnavailable, began_ ? "connection closed in the middle of the response"
                                              : "connection closed before a response arrived");
}

int HttpReplyParser::status() const { return static_cast<int>(parser_->get().result_int()); }
std::string& HttpReplyParser::body() { return parser_->get().body(); }
bool HttpReplyParser::keep_alive() const { return parser_->keep_alive(); }

HttpReplyParser::State HttpReplyParser::Bad(StatusCode code, std::string text) {
  problem_ = Status(code, std::move(text));
  return State::kBad;
}

}  // namespace trifecta::net

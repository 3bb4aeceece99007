#include "net/http_reply_parser.h"

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <utility>

#include "storage/base/ascii.h"

namespace trifecta::net {
namespace {

// Of any server, also for the head of a chunk. Beast takes no longer field.
constexpr uint32_t kAnyHeadBytesMax = 65'000;

// Beast would reserve the length that a response announces, although its reader may not keep it.
struct GrowingBody : boost::beast::http::string_body {
  struct reader : boost::beast::http::string_body::reader {
    using boost::beast::http::string_body::reader::reader;
    static void init(const auto& /*length*/, boost::beast::error_code& error) { error = {}; }
  };
};

}  // namespace

struct HttpReplyParser::Parser : boost::beast::http::response_parser<GrowingBody> {};

HttpReplyParser::HttpReplyParser(std::optional<size_t> peer_bytes_max)
    : peer_bytes_max_(peer_bytes_max) {
  Clear();
}

HttpReplyParser::~HttpReplyParser() = default;

void HttpReplyParser::Clear() {
  BeginResponse();
  unparsed_.clear();
  began_ = false;
  problem_ = Status::Ok();
}

void HttpReplyParser::BeginResponse() {
  parser_ = std::make_unique<Parser>();
  parser_->header_limit(kAnyHeadBytesMax);
  parser_->body_limit(peer_bytes_max_.value_or(SIZE_MAX));
}

HttpReplyParser::State HttpReplyParser::Take(std::string_view bytes) {
  began_ = began_ || !bytes.empty();
  if (!unparsed_.empty()) bytes = unparsed_.append(bytes);
  while (!bytes.empty() && !parser_->is_done()) {
    const bool is_head = !parser_->is_header_done();
    const Result<size_t> size = is_head ? SizeOfHead(bytes) : bytes.size();
    if (!size.ok()) return Bad(StatusCode::kInternal, size.status().message());
    if (*size == 0) break;
    boost::beast::error_code error;
    bytes.remove_prefix(parser_->put(boost::asio::buffer(bytes.data(), *size), error));
    if (error == boost::beast::http::error::need_more && bytes.size() <= kAnyHeadBytesMax) break;
    if (error) return Bad(StatusCode::kInternal, error.message());
    if (!is_head) continue;
    if (peer_bytes_max_ && (status() < 200 || parser_->get().count("Content-Length") != 1))
      return Bad(StatusCode::kInternal, "not a final response with one Content-Length");
    if (status() < 200) BeginResponse();
    if (peer_bytes_max_ && !parser_->is_done()) body().reserve(*parser_->content_length());
  }
  unparsed_ = std::string(bytes);
  if (!parser_->is_done()) return State::kMore;
  if (unparsed_.empty() || !peer_bytes_max_) return State::kDone;
  return Bad(StatusCode::kInternal, "unexpected data after the response");
}

Result<size_t> HttpReplyParser::SizeOfHead(std::string_view bytes) const {
  // Checked early: a server of another protocol may wait for us after its greeting.
  const std::string_view version = peer_bytes_max_ ? "HTTP/1.1 " : "HTTP/1.";
  if (!version.starts_with(bytes.substr(0, version.size())))
    return InvalidArgument("no status line");
  const size_t bytes_max = peer_bytes_max_ ? kReplyHeadBytesMax : kAnyHeadBytesMax;
  const size_t end = bytes.substr(0, bytes_max).find("\r\n\r\n");
  if (end != std::string_view::npos) return end + 4;
  if (bytes.size() < bytes_max) return size_t{0};
  return InvalidArgument("headers too long");
}

HttpReplyParser::State HttpReplyParser::TakeEnd() {
  if (has_head() && parser_->need_eof()) return State::kDone;
  return Bad(StatusCode::kUnavailable, began_ ? "connection closed in the middle of the response"
                                              : "connection closed before a response arrived");
}

bool HttpReplyParser::has_head() const { return parser_->is_header_done(); }
int HttpReplyParser::status() const { return static_cast<int>(parser_->get().result_int()); }
std::string& HttpReplyParser::body() { return parser_->get().body(); }
bool HttpReplyParser::keep_alive() const { return parser_->keep_alive() && unparsed_.empty(); }

std::vector<std::pair<std::string, std::string>> HttpReplyParser::headers() const {
  std::vector<std::pair<std::string, std::string>> headers;
  for (const auto& field : parser_->get())
    headers.emplace_back(LowerCase(std::string(field.name_string())), field.value());
  return headers;
}

HttpReplyParser::State HttpReplyParser::Bad(StatusCode code, std::string text) {
  problem_ = Status(code, std::move(text));
  return State::kBad;
}

}  // namespace trifecta::net

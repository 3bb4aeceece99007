#include "net/http_reply_parser.h"

#include <algorithm>
#include <charconv>

#include "net/http_text.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

constexpr std::string_view kReplyBegin = "HTTP/1.";

template <typename T>
bool ParseDigits(std::string_view text, T* number) {
  const char* end = text.data() + text.size();
  const auto [parsed, error] = std::from_chars(text.data(), end, *number);
  return error == std::errc() && parsed == end && !text.empty() && text.front() != '-';
}

}  // namespace

void HttpReplyParser::Clear() {
  began_ = head_complete_ = false;
  keep_alive_ = true;
  head_.clear();
  head_bytes_ = 0;
  status_ = 0;
  headers_.clear();
  length_.reset();
  body_.clear();
  problem_ = Status::Ok();
}

HttpReplyParser::State HttpReplyParser::Take(std::string_view bytes) {
  began_ = began_ || !bytes.empty();
  if (head_complete_) return TakeBody(bytes);
  head_.append(bytes);
  if (!TakeHead()) return State::kBad;
  if (!head_complete_) return State::kMore;
  return TakeBody(std::string_view(head_).substr(head_bytes_));
}

HttpReplyParser::State HttpReplyParser::TakeEnd() {
  return Bad(StatusCode::kUnavailable, began_ ? "connection closed in the middle of the response"
                                              : "connection closed before a response arrived");
}

// Parses the head if all of it is there. False when it is bad.
bool HttpReplyParser::TakeHead() {
  // A server of another protocol may wait for us after its greeting.
  if (std::string_view(head_).substr(0, kReplyBegin.size()) !=
      kReplyBegin.substr(0, head_.size())) {
    return Refuse("no status line");
  }
  const size_t end = head_.find("\r\n\r\n");
  if (std::min(end, head_.size()) > kReplyHeadBytesMax) return Refuse("headers too long");
  if (end == std::string::npos) return true;

  // Lines that all end with CR LF, the status line first.
  std::string_view lines = std::string_view(head_).substr(0, end + 2);
  for (bool first = true; !lines.empty(); first = false) {
    const size_t line_end = lines.find("\r\n");
    const std::string_view line = lines.substr(0, line_end);
    if (!(first ? ParseStatusLine(line) : ParseHeader(line))) return false;
    lines.remove_prefix(line_end + 2);
  }
  head_bytes_ = end + 4;
  return StartBody();
}

// "HTTP/1.1 200 OK"
bool HttpReplyParser::ParseStatusLine(std::string_view line) {
  const bool valid = line.size() >= 12 && line.starts_with("HTTP/1.1 ") &&
                     ParseDigits(line.substr(9, 3), &status_) && status_ >= 200;
  return valid || Refuse("no status line");
}

bool HttpReplyParser::ParseHeader(std::string_view line) {
  const size_t colon = line.find(':');
  if (colon == std::string_view::npos) return Refuse("malformed header");
  const std::string_view name = line.substr(0, colon);
  const std::string_view value = Trim(line.substr(colon + 1));
  headers_.emplace_back(name, value);
  if (EqualsIgnoringCase(name, "content-length")) {
    uint64_t length = 0;
    if (length_ || !ParseDigits(value, &length)) return Refuse("invalid Content-Length");
    length_ = length;
  } else if (EqualsIgnoringCase(name, "transfer-encoding")) {
    return Refuse("unsupported Transfer-Encoding");
  } else if (EqualsIgnoringCase(name, "connection")) {
    keep_alive_ = EqualsIgnoringCase(value, "keep-alive") ||
                  (keep_alive_ && !EqualsIgnoringCase(value, "close"));
  }
  return true;
}

bool HttpReplyParser::StartBody() {
  if (!length_) return Refuse("missing Content-Length");
  if (*length_ > body_bytes_max_) {
    return Refuse(StrCat("response too large (", *length_, " bytes)"));
  }
  head_complete_ = true;
  body_bytes_ = status_ == 204 || status_ == 304 ? 0 : *length_;  // these never have a body
  body_.reserve(body_bytes_);
  return true;
}

HttpReplyParser::State HttpReplyParser::TakeBody(std::string_view bytes) {
  if (body_.size() + bytes.size() > body_bytes_) {
    return Bad(StatusCode::kInternal, "unexpected data after the response");
  }
  body_.append(bytes);
  return body_.size() == body_bytes_ ? State::kDone : State::kMore;
}

HttpReplyParser::State HttpReplyParser::Bad(StatusCode code, std::string text) {
  problem_ = Status(code, std::move(text));
  return State::kBad;
}

bool HttpReplyParser::Refuse(std::string text) {
  Bad(StatusCode::kInternal, std::move(text));
  return false;
}

}  // namespace trifecta::net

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
  began_ = head_complete_ = chunked_ = to_end_ = false;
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
  if (to_end_) return State::kDone;
  return Bad(StatusCode::kUnavailable, began_ ? "connection closed in the middle of the response"
                                              : "connection closed before a response arrived");
}

// Parses the head if all of it is there. False when it is bad.
bool HttpReplyParser::TakeHead() {
  while (true) {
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
    if (status_ >= 200) return StartBody();

    // An interim answer, "100 Continue" for example, comes before the real one.
    const std::string rest = head_.substr(head_bytes_);
    Clear();
    began_ = true;
    head_ = rest;
  }
}

// "HTTP/1.1 200 OK"
bool HttpReplyParser::ParseStatusLine(std::string_view line) {
  const bool node = server_ == Server::kNode;
  const bool http11 = line.starts_with("HTTP/1.1 ");
  if (line.size() < 12 || line[8] != ' ' || (node && !http11) ||
      !ParseDigits(line.substr(9, 3), &status_) || status_ < (node ? 200 : 100)) {
    return Refuse("no status line");
  }
  keep_alive_ = http11;
  return true;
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
    if (!EqualsIgnoringCase(value, "chunked")) return Refuse("unsupported Transfer-Encoding");
    chunked_ = true;
  } else if (EqualsIgnoringCase(name, "connection")) {
    keep_alive_ = EqualsIgnoringCase(value, "keep-alive") ||
                  (keep_alive_ && !EqualsIgnoringCase(value, "close"));
  }
  return true;
}

bool HttpReplyParser::StartBody() {
  if (chunked_ && length_) return Refuse("both Content-Length and chunked encoding");
  if (server_ == Server::kNode) {
    if (!length_) return Refuse("missing Content-Length");
    if (*length_ > body_bytes_max_)
      return Refuse(StrCat("response too large (", *length_, " bytes)"));
  }
  head_complete_ = true;
  if (status_ == 204 || status_ == 304) length_ = 0;  // never has a body
  if (chunked_) {
    decoder_.StartChunked();
  } else if (length_) {
    decoder_.StartLength(*length_);
    body_.reserve(std::min<uint64_t>(*length_, body_bytes_max_));
  } else {
    to_end_ = true;
    keep_alive_ = false;
  }
  return true;
}

HttpReplyParser::State HttpReplyParser::TakeBody(std::string_view bytes) {
  if (to_end_) {
    body_.append(bytes);
  } else {
    std::string_view piece;
    while (!(piece = decoder_.Next(&bytes, bytes.size())).empty()) body_.append(piece);
    if (decoder_.state() == BodyDecoder::State::kBad) {
      return Bad(StatusCode::kInternal, "malformed chunk");
    }
    if (!bytes.empty()) return Bad(StatusCode::kInternal, "unexpected data after the response");
  }
  if (body_.size() > body_bytes_max_) {
    return Bad(StatusCode::kTooLarge,
               StrCat("the response is larger than ", body_bytes_max_, " bytes"));
  }
  return !to_end_ && decoder_.state() == BodyDecoder::State::kDone ? State::kDone : State::kMore;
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

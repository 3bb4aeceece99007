#include "net/http/http_head.h"

#include <algorithm>
#include <array>

#include "net/api/algolia_name.h"
#include "net/limits.h"
#include "net/tls/tls_session.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

constexpr HeadRefusal kBadLine{
    400, "bad_request", "malformed request line: expected METHOD SP TARGET SP HTTP/1.1 CRLF"};
constexpr HeadRefusal kUnexpectedTls{
    400, "bad_request", "received a TLS handshake instead of an HTTP request; use http://"};
constexpr HeadRefusal kBadHeader{
    400, "bad_request",
    "malformed header: expected NAME: VALUE CRLF on one line, without control characters"};
constexpr HeadRefusal kBareLineFeed{400, "bad_request",
                                    "request and header lines must end with CRLF, not LF"};
constexpr HeadRefusal kBadLength{400, "bad_request",
                                 "Content-Length must be given once, in decimal digits"};
constexpr HeadRefusal kBothFramings{
    400, "bad_request",
    "Transfer-Encoding cannot be combined with Content-Length or used with HTTP/1.0"};
constexpr HeadRefusal kBadHost{400, "bad_request", "exactly one valid Host header is required"};
constexpr HeadRefusal kBadVersion{505, "http_version",
                                  "unsupported HTTP version; use HTTP/1.1 or HTTP/1.0"};
constexpr HeadRefusal kBadCoding{501, "not_implemented",
                                 "unsupported Transfer-Encoding; only chunked is supported"};
constexpr HeadRefusal kBadExpectation{417, "expectation_failed",
                                      "unsupported Expect header; only 100-continue is supported"};
constexpr HeadRefusal kTargetTooLong{
    414, "uri_too_long",
    "the request target is longer than 8,192 bytes; send a long search by POST"};
constexpr HeadRefusal kHeadersTooLarge{
    431, "headers_too_large",
    "the request has more than 100 headers or more than 16,384 bytes of headers"};

// Where a byte may stand.
enum Place : uint8_t {
  kInToken = 1,   // RFC 9110, section 5.6.2
  kInTarget = 2,  // bytes above ASCII, too: a shell sends a word as it was typed
  kInValue = 4,
  kInHost = 8,  // of those of a value
};
constexpr std::array<uint8_t, 256> kPlaces = [] {
  std::array<uint8_t, 256> table{};
  for (int c = 0; c < 256; ++c) {
    const auto among = [c](std::string_view set) {
      return set.find(static_cast<char>(c)) != std::string_view::npos;
    };
    const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    const bool visible = c > ' ' && c != 0x7f;
    if (letter || among("0123456789!#$%&'*+-.^_`|~")) table[c] |= kInToken;
    if (visible && c != '#') table[c] |= kInTarget;
    if (visible || among(" \t")) table[c] |= kInValue;
    if (visible && !among("/@?#\\,")) table[c] |= kInHost;
  }
  return table;
}();

// Without a branch for each byte: hardly any text fails.
bool MayStand(Place place, std::string_view text) {
  uint8_t all = place;
#pragma GCC unroll 4
  for (const char c : text) all &= kPlaces[static_cast<uint8_t>(c)];
  return all != 0;
}

bool IsToken(std::string_view text) { return !text.empty() && MayStand(kInToken, text); }

// The next line without its CR LF; nothing when it ends otherwise.
std::optional<std::string_view> TakeLine(std::string_view* bytes) {
  const size_t end = bytes->find('\n');
  if (end == std::string_view::npos || end == 0 || (*bytes)[end - 1] != '\r') return std::nullopt;
  const std::string_view line = bytes->substr(0, end - 1);
  bytes->remove_prefix(end + 1);
  return line;
}

// "http://host:port/path" (a proxy's form) to "/path" and the host that then counts.
bool SplitAbsoluteForm(std::string_view* target, std::string_view* authority) {
  const size_t scheme = target->find("://");
  if (scheme == std::string_view::npos) return false;
  const std::string_view name = target->substr(0, scheme);
  if (!EqualsIgnoringCase(name, "http") && !EqualsIgnoringCase(name, "https")) return false;
  target->remove_prefix(scheme + 3);
  const size_t end = std::min(target->find_first_of("/?"), target->size());
  *authority = target->substr(0, end);
  target->remove_prefix(end);
  return !authority->empty();
}

std::optional<HeadRefusal> ParseRequestLine(std::string_view line, HttpHead* head) {
  const size_t first = line.find(' ');
  const size_t last = line.rfind(' ');
  if (first == std::string_view::npos || first == last) return kBadLine;
  head->method = line.substr(0, first);
  std::string_view target = line.substr(first + 1, last - first - 1);
  const std::string_view version = line.substr(last + 1);
  if (!IsToken(head->method)) return kBadLine;
  if (target.size() > kTargetBytesMax) return kTargetTooLong;
  if (version.size() != 8 || !version.starts_with("HTTP/") || version[6] != '.') return kBadLine;
  // A later minor version is served as HTTP/1.1 (RFC 9110, section 2.5).
  if (version[5] != '1' || version[7] < '0' || version[7] > '9') return kBadVersion;
  head->http10 = version.back() == '0';
  if (target.empty() || !MayStand(kInTarget, target)) return kBadLine;
  const bool whole_server = target == "*" && head->method == "OPTIONS";
  if (!whole_server && target.front() != '/' && !SplitAbsoluteForm(&target, &head->host))
    return kBadLine;
  const size_t question = target.find('?');
  head->path = target.substr(0, question);
  if (head->path.empty()) head->path = "/";  // the absolute form may omit it
  if (question != std::string_view::npos) head->query = target.substr(question + 1);
  return std::nullopt;
}

std::optional<HeadRefusal> SetContentLength(std::string_view value, HttpHead* head) {
  const auto length = ParseDecimal<uint64_t>(value);
  if (head->content_length || !length) return kBadLength;
  head->content_length = length;
  return std::nullopt;
}

// Removes the first element of a comma-separated list and returns it; it may be empty.
std::string_view TakeListElement(std::string_view* list) {
  const size_t comma = std::min(list->find(','), list->size());
  const std::string_view element = Trim(list->substr(0, comma));
  list->remove_prefix(std::min(comma + 1, list->size()));
  return element;
}

bool ListHas(std::string_view list, std::string_view item) {
  while (!list.empty()) {
    if (EqualsIgnoringCase(TakeListElement(&list), item)) return true;
  }
  return false;
}

std::optional<HeadRefusal> SetExpectations(std::string_view list, HttpHead* head) {
  while (!list.empty()) {
    const std::string_view expectation = TakeListElement(&list);
    if (expectation.empty()) continue;
    if (!EqualsIgnoringCase(expectation, "100-continue")) return kBadExpectation;
    head->expect_continue = true;
  }
  return std::nullopt;
}

// What the headers seen so far said, as far as it is settled only at the end.
struct Connection {
  bool close = false;
  bool keep_alive = false;
  int hosts = 0;
};

std::optional<HeadRefusal> ApplyHeader(std::string_view name, std::string_view value,
                                       Connection* connection, HttpHead* head) {
  if (EqualsIgnoringCase(name, "content-length")) return SetContentLength(value, head);
  if (EqualsIgnoringCase(name, "transfer-encoding")) {
    if (head->chunked || !EqualsIgnoringCase(value, "chunked")) return kBadCoding;
    head->chunked = true;
  } else if (EqualsIgnoringCase(name, "host")) {
    ++connection->hosts;
    // Version 3 of Algolia's client for PHP sends all that it takes for the host.
    if (const size_t slash = value.find('/');
        slash < value.size() && std::ranges::count(kIndexHostSuffixes, value.substr(slash)) > 0)
      value = value.substr(0, slash);
    if (!MayStand(kInHost, value)) return kBadHost;
    if (head->host.empty()) head->host = value;
  } else if (EqualsIgnoringCase(name, "connection")) {
    connection->close |= ListHas(value, "close");
    connection->keep_alive |= ListHas(value, "keep-alive");
  } else if (EqualsIgnoringCase(name, "expect")) {
    return SetExpectations(value, head);
  }
  return std::nullopt;
}

std::optional<HeadRefusal> ParseHeader(std::string_view line, Connection* connection,
                                       HttpHead* head) {
  const size_t colon = line.find(':');
  const std::string_view name = line.substr(0, colon);
  if (colon == std::string_view::npos || !IsToken(name)) return kBadHeader;
  const std::string_view value = Trim(line.substr(colon + 1));
  if (!MayStand(kInValue, value)) return kBadHeader;
  if (head->headers.size() == kHeadersMax) return kHeadersTooLarge;
  head->headers.emplace_back(name, value);
  return ApplyHeader(name, value, connection, head);
}

std::optional<HeadRefusal> Settle(const Connection& connection, HttpHead* head) {
  if (head->chunked && (head->content_length || head->http10)) return kBothFramings;
  if (connection.hosts > 1 || (connection.hosts == 0 && !head->http10)) return kBadHost;
  head->close = connection.close || (head->http10 && !connection.keep_alive);
  head->expect_continue &= !head->http10;
  return std::nullopt;
}

std::string_view WithoutDefaultPort(std::string_view authority, std::string_view port) {
  if (authority.ends_with(port)) authority.remove_suffix(port.size());
  return authority;
}

}  // namespace

std::string_view HeaderValue(std::span<const std::pair<std::string_view, std::string_view>> headers,
                             std::string_view name) {
  for (const auto& [key, value] : headers) {
    if (EqualsIgnoringCase(key, name)) return value;
  }
  return {};
}

std::string HeaderList(std::span<const std::pair<std::string_view, std::string_view>> headers,
                       std::string_view name) {
  std::string list;
  for (auto [key, value] : headers) {
    if (!EqualsIgnoringCase(key, name)) continue;
    while (!value.empty()) {
      const std::string_view element = TakeListElement(&value);
      if (!element.empty()) list.append(list.empty() ? "" : ", ").append(element);
    }
  }
  return list;
}

void HttpHead::Clear() {
  auto kept = std::move(headers);
  kept.clear();
  *this = HttpHead();
  headers = std::move(kept);
}

size_t FindHeadEnd(std::string_view bytes, size_t* scanned) {
  if (!bytes.empty() && !IsToken({bytes.data(), 1})) return bytes.size();
  size_t from = *scanned;
  while (true) {
    const size_t line_end = bytes.find('\n', from);
    if (line_end == std::string_view::npos) return 0;
    const size_t next = line_end + 1;
    if (next < bytes.size() && bytes[next] == '\n') return next + 1;
    if (next + 1 < bytes.size() && bytes[next] == '\r' && bytes[next + 1] == '\n') return next + 2;
    if (next + 1 >= bytes.size()) {
      *scanned = line_end;  // what follows this line end is not all there yet
      return 0;
    }
    from = *scanned = next;
  }
}

HeadRefusal HeadTooLarge(std::string_view bytes) {
  // What is as long as this in a request line is its target.
  return std::min(bytes.find('\n'), bytes.size()) > kTargetBytesMax ? kTargetTooLong
                                                                    : kHeadersTooLarge;
}

std::optional<HeadRefusal> ParseHead(std::string_view bytes, HttpHead* head) {
  head->Clear();
  if (bytes.starts_with(kTlsFirstByte)) return kUnexpectedTls;
  const std::optional<std::string_view> request_line = TakeLine(&bytes);
  if (!request_line) {
    return bytes.find('\n') == std::string_view::npos ? kBadLine : kBareLineFeed;
  }
  if (auto refusal = ParseRequestLine(*request_line, head)) return refusal;
  Connection connection;
  while (true) {
    const std::optional<std::string_view> line = TakeLine(&bytes);
    if (!line) return kBareLineFeed;
    if (line->empty()) return Settle(connection, head);
    if (auto refusal = ParseHeader(*line, &connection, head)) return refusal;
  }
}

bool SameOrigin(std::string_view origin, std::string_view host) {
  const size_t scheme_end = origin.find("://");
  if (scheme_end == std::string_view::npos) return false;
  const std::string_view scheme = origin.substr(0, scheme_end);
  const std::string_view port = EqualsIgnoringCase(scheme, "https") ? ":443" : ":80";
  return EqualsIgnoringCase(WithoutDefaultPort(origin.substr(scheme_end + 3), port),
                            WithoutDefaultPort(host, port));
}

}  // namespace trifecta::net

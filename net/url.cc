#include "net/url.h"

#include <algorithm>

#include "net/limits.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

bool Unreserved(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
         c == '.' || c == '_' || c == '~';
}

Result<std::string> Decode(std::string_view text, bool plus_is_space) {
  const auto has = [text](char c) { return text.find(c) != std::string_view::npos; };
  if (!has('%') && !(plus_is_space && has('+'))) return std::string(text);
  std::string bytes;
  bytes.reserve(text.size());
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '%') {
      const int high = i + 1 < text.size() ? HexDigit(text[i + 1]) : -1;
      const int low = i + 2 < text.size() ? HexDigit(text[i + 2]) : -1;
      if (high < 0 || low < 0) {
        return Status(StatusCode::kInvalidArgument,
                      StrCat("bad escape at byte ", i + 1,
                             ": \"%\" must be followed by two hexadecimal digits (write \"%\" as "
                             "\"%25\")"));
      }
      bytes.push_back(static_cast<char>(high << 4 | low));
      i += 2;
    } else {
      bytes.push_back(plus_is_space && text[i] == '+' ? ' ' : text[i]);
    }
  }
  return bytes;
}

Status AddParameter(std::string_view piece, size_t most, QueryParameters* parameters) {
  const size_t equals = piece.find('=');
  Result<std::string> name = Decode(piece.substr(0, equals), true);
  if (!name.ok()) return name.status();
  if (name->empty()) return {StatusCode::kInvalidArgument, "a parameter has no name"};
  Result<std::string> value = Decode(
      equals == std::string_view::npos ? std::string_view() : piece.substr(equals + 1), true);
  if (!value.ok()) return value.status();
  if (parameters->size() == most) {
    return {StatusCode::kInvalidArgument,
            StrCat("more than ", most, " parameters",
                   most == kQueryParametersMax ? "; send a longer search by POST" : "")};
  }
  parameters->emplace_back(std::move(*name), std::move(*value));
  return Status::Ok();
}

}  // namespace

Result<std::string> PercentDecode(std::string_view text) { return Decode(text, false); }

std::string PercentEncode(std::string_view bytes) {
  static constexpr char kDigits[] = "0123456789ABCDEF";
  std::string text;
  text.reserve(bytes.size());
  for (const char c : bytes) {
    if (Unreserved(c)) {
      text.push_back(c);
    } else {
      const auto byte = static_cast<unsigned char>(c);
      text.push_back('%');
      text.push_back(kDigits[byte >> 4]);
      text.push_back(kDigits[byte & 15]);
    }
  }
  return text;
}

Result<QueryParameters> ParseQuery(std::string_view query, size_t most) {
  QueryParameters parameters;
  while (!query.empty()) {
    const size_t end = std::min(query.find('&'), query.size());
    if (end > 0) {
      Status status = AddParameter(query.substr(0, end), most, &parameters);
      if (!status.ok()) return status.WithContext("query");
    }
    query.remove_prefix(std::min(end + 1, query.size()));
  }
  return parameters;
}

}  // namespace trifecta::net

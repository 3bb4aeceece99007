#include "daemon/api/parameters.h"

#include <algorithm>
#include <charconv>

#include "net/api/search_parameters.h"
#include "net/limits.h"
#include "storage/base/ascii.h"
#include "storage/base/suggest.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"

namespace trifecta::daemon {
namespace {

constexpr size_t kShownBytesMax = 64;

Status BadParameter(std::string_view name, std::string_view value, std::string_view allowed) {
  return {StatusCode::kInvalidArgument, StrCat(name, "=", Shown(value), ": expected ", allowed)};
}

std::string Joined(std::span<const std::string_view> names) {
  std::string text;
  for (std::string_view name : names) {
    if (!text.empty()) text.append(name == names.back() ? " or " : ", ");
    text.append(name);
  }
  return text;
}

// Only a search has context parameters. On other routes, `id` names one item.
bool MayRepeat(std::string_view name, std::span<const std::string_view> known) {
  const net::ContextParameter* const parameter = net::FindContextParameter(name);
  return name == "tag" ||
         (parameter != nullptr && parameter->most > 1 && std::ranges::count(known, "q") > 0);
}

}  // namespace

std::string Shown(std::string_view text) {
  std::string shown(FirstBytesOf(text, kShownBytesMax));
  if (!ValidatePrefix(shown).ok()) {
    const auto strange = [](char c) { return c < 0x20 || c > 0x7e; };
    std::replace_if(shown.begin(), shown.end(), strange, '?');
  }
  return StrCat("'", shown, shown.size() < text.size() ? "...'" : "'");
}

Status CheckParameterNames(const net::Request& request, std::span<const std::string_view> known,
                           bool (*ignores)(std::string_view name)) {
  for (const auto& [name, value] : request.query) {
    if (std::ranges::find(known, name) != known.end() || (ignores != nullptr && ignores(name)))
      continue;
    const std::string hint = DidYouMean(name, known);
    return {StatusCode::kInvalidArgument,
            StrCat("unknown query parameter ", Shown(name),
                   hint.empty() ? "; expected " + Joined(known) : hint)};
  }
  return Status::Ok();
}

Status CheckGivenOnce(const net::Request& request, std::span<const std::string_view> known) {
  if (request.query.size() < 2) return Status::Ok();
  for (const std::string_view name : known) {
    if (std::count_if(request.query.begin(), request.query.end(),
                      [name](const auto& one) { return one.first == name; }) > 1 &&
        !MayRepeat(name, known)) {
      return {StatusCode::kInvalidArgument,
              StrCat("the query parameter ", name, " is given twice")};
    }
  }
  return Status::Ok();
}

Result<uint64_t> NumberParameter(const net::Request& request, std::string_view name, uint64_t least,
                                 uint64_t most, uint64_t fallback) {
  const auto text = request.Query(name);
  if (!text) return fallback;
  const auto number = ParseDecimal<uint64_t>(*text);
  if (number && *number >= least && *number <= most) return *number;
  return BadParameter(name, *text, StrCat("an integer from ", least, " to ", most));
}

Result<std::optional<std::chrono::milliseconds>> TimeParameter(const net::Request& request,
                                                               std::string_view name) {
  using std::chrono::milliseconds;
  const auto text = request.Query(name);
  if (!text) return std::optional<milliseconds>();
  constexpr uint32_t kMost = 1'000'000;
  uint32_t number = 0;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), number);
  const std::string_view unit = text->substr(end - text->data());
  if (error == std::errc() && number > 0 && number <= kMost) {
    if (unit == "ms") return std::optional(milliseconds(number));
    if (unit == "s") return std::optional(milliseconds(number * int64_t{1'000}));
    if (unit == "m") return std::optional(milliseconds(number * int64_t{60'000}));
  }
  return BadParameter(name, *text, "a duration such as 200ms, 5s or 2m");
}

Result<std::optional<uint64_t>> WeightParameter(const net::Request& request,
                                                std::string_view name) {
  const auto text = request.Query(name);
  if (!text) return std::optional<uint64_t>();
  const Result<uint64_t> weight = ParseWeight(*text);
  return weight.ok() ? Result(std::optional(*weight)) : weight.status();
}

Result<size_t> ChoiceParameter(const net::Request& request, std::string_view name,
                               std::initializer_list<std::string_view> choices) {
  const auto text = request.Query(name);
  if (!text) return size_t{0};
  const auto chosen = std::find(choices.begin(), choices.end(), *text);
  if (chosen != choices.end()) return static_cast<size_t>(chosen - choices.begin());
  const std::span<const std::string_view> all(choices.begin(), choices.size());
  return BadParameter(name, *text, Joined(all) + DidYouMean(*text, all));
}

Status ParseFlagParameter(const net::Request& request, std::string_view name, bool* flag) {
  const Result<size_t> choice = ChoiceParameter(request, name, {"false", "true"});
  *flag = choice.ok() && *choice == 1;
  return choice.status();
}

Result<std::string_view> PrefixParameter(const net::Request& request, std::string_view name) {
  const std::string_view prefix = request.Query(name).value_or(std::string_view());
  TRIFECTA_RETURN_IF_ERROR(ValidatePrefix(prefix).WithContext(name));
  return prefix;
}

Result<std::string_view> DelimiterParameter(const net::Request& request) {
  const Result<std::string_view> delimiter = PrefixParameter(request, "delimiter");
  if (!delimiter.ok() || delimiter->size() <= storage::kDelimiterBytesMax) return delimiter;
  return BadParameter("delimiter", *delimiter,
                      StrCat("at most ", storage::kDelimiterBytesMax, " bytes, such as /"));
}

std::string WithPlainSpaces(std::string_view text) {
  const auto is_white_space = [](char c) { return c >= '\t' && c <= '\r'; };
  std::string plain(text);
  std::ranges::replace_if(plain, is_white_space, ' ');
  return plain;
}

Result<CallOptions> CallOptionsOf(const net::Request& request) {
  const Result<size_t> choice = ChoiceParameter(request, "consistency", {"quorum", "one", "all"});
  if (!choice.ok()) return choice.status();
  constexpr Consistency kChoices[] = {Consistency::kQuorum, Consistency::kOne, Consistency::kAll};
  return CallOptionsOf(request, kChoices[*choice]);
}

CallOptions CallOptionsOf(const net::Request& request, Consistency consistency) {
  return {consistency, request.deadline, request.trace, request.client, request.arrived};
}

CallOptions ForClientRead(const net::Request& request, CallOptions options) {
  options.may_use_mirror = true;
  options.is_bounded = !request.Query("consistency");
  return options;
}

std::string MediaType(std::string_view header) {
  return LowerCase(Trim(header.substr(0, header.find(';'))));
}

std::string MediaTypeParameter(std::string_view header, std::string_view name) {
  size_t semicolon = header.find(';');
  while (semicolon != std::string_view::npos) {
    header.remove_prefix(semicolon + 1);
    semicolon = header.find(';');
    const std::string_view parameter = header.substr(0, semicolon);
    const size_t equals = parameter.find('=');
    if (equals == std::string_view::npos || LowerCase(Trim(parameter.substr(0, equals))) != name) {
      continue;
    }
    std::string_view value = Trim(parameter.substr(equals + 1));
    if (value.size() >= 2 && value.starts_with('"') && value.ends_with('"')) {
      value = value.substr(1, value.size() - 2);
    }
    return LowerCase(value);
  }
  return {};
}

Result<BodyCoding> BodyCodingOf(const net::Request& request) {
  const std::string header = net::HeaderList(request.headers, "content-encoding");
  if (header.empty()) return BodyCoding::kNone;
  const std::string coding = MediaType(header);
  if (coding.empty() || coding == "identity") return BodyCoding::kNone;
  if (coding == "gzip" || coding == "x-gzip") return BodyCoding::kGzip;
  if (coding == "zstd") return BodyCoding::kZstd;
  return Status(StatusCode::kInvalidArgument,
                StrCat("Content-Encoding ", Shown(coding),
                       " is not supported; use gzip, zstd or no encoding"));
}

Result<std::string_view> ReadSmallBody(const net::Request& request, BodyCoding coding,
                                       std::string* room, size_t bytes_max) {
  constexpr size_t kBodyCopies = 4;  // the text, and what a handler makes of it
  const auto whole = coding == BodyCoding::kNone ? request.body->Whole() : std::nullopt;
  if (whole && whole->size() <= bytes_max) {
    if (whole->size() > net::kBufferedBodyBytes)
      TRIFECTA_RETURN_IF_ERROR(request.Reserve(kBodyCopies * whole->size()));
    return *whole;
  }

  // Not an optional one: GCC 12 would set its 32 KiB to zero for every body, compressed or not.
  std::unique_ptr<DecompressingReader> plain;
  if (coding != BodyCoding::kNone) {
    plain = std::make_unique<DecompressingReader>(request.body, coding);
  }
  net::BodyReader* const body = plain ? plain.get() : request.body;

  room->clear();
  char piece[4096];
  while (true) {
    const Result<size_t> read = body->Read(piece);
    if (!read.ok()) return read.status();
    if (*read == 0) return std::string_view(*room);
    TRIFECTA_RETURN_IF_ERROR(request.Reserve(kBodyCopies * *read));
    room->append(piece, *read);
    if (room->size() > bytes_max) {
      return Status(StatusCode::kTooLarge, StrCat("the request body exceeds ", bytes_max,
                                                  " bytes; send less in one request"));
    }
  }
}

}  // namespace trifecta::daemon

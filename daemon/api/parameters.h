// The parts of a request as values, checked: query parameters, media types, bodies. A failure is a
// Status whose sentence names the part, what it was and what is allowed.
#pragma once

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "daemon/api/decompressing_reader.h"
#include "daemon/collections/requests.h"
#include "net/http/http.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

// A query parameter in the OpenAPI document. `schema` is JSON.
struct Parameter {
  std::string_view name, schema, description;
};
inline constexpr std::string_view kString = R"({"type":"string"})";
inline constexpr std::string_view kFlag = R"({"type":"boolean","default":false})";

// Up to 64 bytes of `text` as a sentence may show them: quoted, and valid UTF-8 whatever it was.
std::string Shown(std::string_view text);

// kInvalidArgument for a query parameter that is not among `known`, naming it and the nearest.
Status CheckParameterNames(const net::Request& request, std::span<const std::string_view> known,
                           bool (*ignores)(std::string_view name) = nullptr);
// kInvalidArgument for one of `known` that is given twice: nobody can tell which is meant.
Status CheckGivenOnce(const net::Request& request, std::span<const std::string_view> known);

// A number from `least` to `most`; `fallback` where the parameter is absent.
Result<uint64_t> NumberParameter(const net::Request& request, std::string_view name, uint64_t least,
                                 uint64_t most, uint64_t fallback);

// A time such as "200ms", "5s" or "2m"; nothing where the parameter is absent.
Result<std::optional<std::chrono::milliseconds>> TimeParameter(const net::Request& request,
                                                               std::string_view name);

// A weight (storage/base/weight.h); nothing where the parameter is absent.
Result<std::optional<uint64_t>> WeightParameter(const net::Request& request, std::string_view name);

// Which of `choices` it is, by index; the first where it is absent.
Result<size_t> ChoiceParameter(const net::Request& request, std::string_view name,
                               std::initializer_list<std::string_view> choices);

// "true" or "false"; the second if it is absent.
Status ParseFlagParameter(const net::Request& request, std::string_view name, bool* flag);
// A valid prefix; "" where it is absent.
Result<std::string_view> PrefixParameter(const net::Request& request, std::string_view name);

// The parameter `delimiter`; "" if it is absent or empty.
Result<std::string_view> DelimiterParameter(const net::Request& request);

// With a space for each tab and line break, which pasted text may have.
std::string WithPlainSpaces(std::string_view text);

// What the coordinator is told of each request: `consistency`, the deadline, which `timeout` may
// bring nearer, and the trace.
Result<CallOptions> CallOptionsOf(const net::Request& request);
// The same for a route that has no such parameter.
CallOptions CallOptionsOf(const net::Request& request, Consistency consistency);
// For a search or lookup whose result only the client gets. A mirror may answer it, and
// max_staleness applies unless it names a consistency.
CallOptions ForClientRead(const net::Request& request, CallOptions options);

// A media type or content coding: in lower case, without parameters and blanks.
std::string MediaType(std::string_view header);
// The value of a media type's parameter, in lower case, without quotes; "" when absent.
std::string MediaTypeParameter(std::string_view header, std::string_view name);

// How the request's body is compressed; kInvalidArgument for a coding that is not known (HTTP 415).
Result<BodyCoding> BodyCodingOf(const net::Request& request);

// The whole body, decoded, and charged to the request's memory. kTooLarge above `bytes_max`. The
// view is of the request, or of `room`.
Result<std::string_view> ReadSmallBody(const net::Request& request, BodyCoding coding,
                                       std::string* room, size_t bytes_max);

}  // namespace trifecta::daemon

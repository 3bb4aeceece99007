#include "net/http/http.h"

#include <algorithm>

#include "storage/json/json.h"

namespace trifecta::net {
namespace {

struct StatusTitle {
  int status;
  std::string_view reason;  // in the status line
  std::string_view title;   // in a problem
};
constexpr StatusTitle kTitles[] = {
    {200, "OK", ""},
    {201, "Created", ""},
    {202, "Accepted", ""},
    {204, "No Content", ""},
    {400, "Bad Request", "Bad request"},
    {401, "Unauthorized", "Unauthorized"},
    {403, "Forbidden", "Forbidden"},
    {404, "Not Found", "Not found"},
    {405, "Method Not Allowed", "Method not allowed"},
    {406, "Not Acceptable", "Not acceptable"},
    {408, "Request Timeout", "Request timeout"},
    {409, "Conflict", "Conflict"},
    {411, "Length Required", "Length required"},
    {412, "Precondition Failed", "Precondition failed"},
    {413, "Payload Too Large", "Content too large"},
    {414, "URI Too Long", "URI too long"},
    {415, "Unsupported Media Type", "Unsupported media type"},
    {417, "Expectation Failed", "Expectation failed"},
    {421, "Misdirected Request", "Misdirected request"},
    {422, "Unprocessable Entity", "Unprocessable content"},
    {429, "Too Many Requests", "Too many requests"},
    {431, "Request Header Fields Too Large", "Request header fields too large"},
    {500, "Internal Server Error", "Internal server error"},
    {501, "Not Implemented", "Not implemented"},
    {503, "Service Unavailable", "Service unavailable"},
    {504, "Gateway Timeout", "Timeout"},
    {505, "HTTP Version Not Supported", "HTTP version not supported"},
    {507, "Insufficient Storage", "Insufficient storage"},
};

std::string_view Title(int status) {
  for (const StatusTitle& known : kTitles) {
    if (known.status == status) return known.title;
  }
  return status < 500 ? "Request refused" : "Internal server error";
}

// The same request, sent again later, may be answered.
bool Retryable(int status) {
  return status == 408 || status == 429 || status == 503 || status == 504;
}

}  // namespace

std::string_view ReasonPhrase(int status) {
  for (const StatusTitle& known : kTitles) {
    if (known.status == status) return known.reason;
  }
  return {};
}

std::optional<std::string_view> Request::Query(std::string_view name) const {
  for (const auto& [key, value] : query) {
    if (key == name) return value;
  }
  return std::nullopt;
}

Status Request::Reserve(size_t bytes) const {
  if (memory == nullptr) return Status::Ok();
  const auto until = std::min(deadline, std::chrono::steady_clock::now() + memory_patience);
  return memory->Grow(bytes, until) ? Status::Ok() : MemoryClaim::Refusal();
}

Response ProblemResponse(int status, std::string_view code, std::string_view detail,
                         std::string_view extra, Retry retry) {
  const bool retryable = retry == Retry::kByStatus && Retryable(status);
  JsonWriter json;
  json.BeginObject();
  json.Key("type").String(std::string("urn:trifecta:problem:").append(code));
  json.Key("title").String(Title(status));
  json.Key("status").Number(int64_t{status});
  json.Key("code").String(code);
  json.Key("detail").String(detail);
  json.Key("retryable").Bool(retryable);
  json.EndObject();

  Response response;
  response.status = status;
  response.content_type = "application/problem+json";
  response.body = json.Take();
  if (!extra.empty()) {
    response.body.back() = ',';
    response.body.append(extra).push_back('}');
  }
  if (status == 429 || status == 503) response.headers.emplace_back("Retry-After", "1");
  return response;
}

Response ResponseFor(const Status& status, std::string_view extra) {
  struct Mapping {
    StatusCode from;
    int status;
    std::string_view code;
  };
  static constexpr Mapping kMappings[] = {
      {StatusCode::kInvalidArgument, 400, "bad_request"},
      {StatusCode::kInvalidWord, 422, "invalid_word"},
      {StatusCode::kInvalidWeight, 422, "invalid_weight"},
      {StatusCode::kInvalidValue, 422, "invalid_value"},
      {StatusCode::kInvalidItem, 422, "invalid_item"},
      {StatusCode::kInvalidCollection, 422, "invalid_collection"},
      {StatusCode::kInvalidGeneration, 422, "invalid_generation"},
      {StatusCode::kCollectionNotFound, 404, "collection_not_found"},
      {StatusCode::kWrongCollectionType, 409, "wrong_collection_type"},
      {StatusCode::kStaleGeneration, 409, "stale_generation"},
      {StatusCode::kConflict, 409, "conflict"},
      {StatusCode::kTooMuchLoss, 409, "too_much_loss"},
      {StatusCode::kAlreadyExists, 412, "already_exists"},
      {StatusCode::kPreconditionFailed, 412, "precondition_failed"},
      {StatusCode::kNotFound, 404, "not_found"},
      {StatusCode::kTooLarge, 413, "too_large"},
      {StatusCode::kUnavailable, 503, "unavailable"},
      {StatusCode::kUnreachable, 503, "unavailable"},
      {StatusCode::kTimeout, 504, "timeout"},
      {StatusCode::kDiskFull, 507, "disk_full"},
      {StatusCode::kIoError, 500, "io_error"},
  };
  if (status.code() == StatusCode::kDataDamaged) {
    return ProblemResponse(503, "unavailable", status.message(), extra, Retry::kNever);
  }
  for (const Mapping& mapping : kMappings) {
    if (mapping.from == status.code()) {
      return ProblemResponse(mapping.status, mapping.code, status.message(), extra);
    }
  }
  return ProblemResponse(500, "internal", status.message(), extra);
}

}  // namespace trifecta::net

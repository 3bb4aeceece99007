#include "daemon/api/admin_request.h"

#include <utility>

#include "daemon/admin/cluster_setting.h"
#include "daemon/api/parameters.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json.h"

namespace trifecta::daemon {
namespace {

Result<JsonValue> ParseObject(std::string_view body) {
  Result<JsonValue> json = ParseJson(body);
  if (!json.ok()) return json.status().WithContext("request body");
  if (!std::holds_alternative<JsonValue::Object>(json->value_)) return BadBody("not a JSON object");
  return json;
}

// Reads "dry_run", and the string called `key` into `field`.
Result<AdminRequest> ParseNamed(std::string_view body, std::string_view key,
                                std::string AdminRequest::*field) {
  const Result<JsonValue> json = ParseObject(body);
  if (!json.ok()) return json.status();
  AdminRequest request;
  for (const auto& [name, value] : json->object()) {
    if (name == key) {
      const auto* text = std::get_if<std::string>(&value.value_);
      if (text == nullptr) return BadBody(StrCat("\"", key, "\" must be a string"));
      request.*field = *text;
    } else if (name == "dry_run") {
      const auto* flag = std::get_if<bool>(&value.value_);
      if (flag == nullptr) return BadBody("\"dry_run\" must be true or false");
      request.dry_run = *flag;
    } else {
      return BadBody(
          StrCat("unknown member ", Shown(name), "; expected \"", key, "\" or \"dry_run\""));
    }
  }
  TRIFECTA_RETURN_IF_ERROR(ValidatePrefix(request.prefix).WithContext("prefix"));
  return request;
}

}  // namespace

Status BadBody(std::string_view text) { return InvalidArgument(StrCat("request body: ", text)); }

Result<AdminRequest> ParseNodeRequest(std::string_view body) {
  return ParseNamed(body, "node", &AdminRequest::node);
}

Result<AdminRequest> ParseRepairRequest(std::string_view body) {
  return ParseNamed(body, "prefix", &AdminRequest::prefix);
}

Result<AdminRequest> ParseRecoverRequest(std::string_view body) {
  const Result<JsonValue> json = ParseObject(body);
  if (!json.ok()) return json.status();
  AdminRequest request;
  for (const auto& [name, value] : json->object()) {
    if (name == "lost") {
      for (const JsonValue& id : value.array()) request.lost.emplace_back(id.string());
    } else if (name == "dry_run" && std::holds_alternative<bool>(value.value_)) {
      request.dry_run = value.boolean();
    } else {
      return BadBody(
          "expected only \"lost\" (an array of node IDs) and \"dry_run\" (true or false)");
    }
  }
  if (request.lost.empty() && !request.dry_run) {
    return BadBody(
        "\"lost\" is missing; list the IDs of all permanently lost nodes, as shown by a dry run");
  }
  return request;
}

Result<SettingRequest> ParseSettingRequest(std::string_view body) {
  const Result<JsonValue> json = ParseJson(body);
  if (!json.ok()) return json.status().WithContext("request body");
  const JsonValue& value = (*json)["value"];
  const bool number = std::holds_alternative<int64_t>(value.value_);
  if (json->object().size() != 2 || (*json)["key"].string().empty() ||
      !(number || std::holds_alternative<std::string>(value.value_))) {
    return BadBody("expected only \"key\" and \"value\" (a number or a string)");
  }
  SettingRequest request;
  request.key = (*json)["key"].string();
  request.value = number ? StrCat(value.number()) : std::string(value.string());
  Result<net::SettingChange> change = ParseSetting(request.key, request.value);
  if (!change.ok()) return change.status();
  request.change = std::move(*change);
  return request;
}

}  // namespace trifecta::daemon

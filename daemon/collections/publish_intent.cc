#include "daemon/collections/publish_intent.h"

#include <algorithm>

namespace trifecta::daemon {

WordState PublishIntent::Encode() const {
  std::string bytes =
      EncodeGeneration(std::max(generation, floor)) + EncodeGeneration(milliseconds);
  if (!settings.empty() || !if_match.empty() || floor > generation) {
    JsonWriter json;
    net::WriteSettings(settings, json.BeginObject()).Key("if_match").String(if_match);
    StrAppend(&bytes, EncodeGeneration(generation), json.EndObject().Take());
  }
  return WordState::Added({1, 0}, kNoWeight, Value(bytes));
}

Result<PublishIntent> PublishIntent::Decode(const Lookup& state) {
  if (!state.known) return PublishIntent();
  std::string_view rest = state.value.bytes();
  const auto take = [&rest] {
    const Generation number = DecodeGeneration(rest.substr(0, kGenerationBytes)).value_or(0);
    rest.remove_prefix(std::min(rest.size(), kGenerationBytes));
    return number;
  };
  PublishIntent intent{take(), take()};
  intent.floor = intent.generation;
  if (!rest.empty()) {
    intent.generation = take();
    if (const Result<JsonValue> json = ParseJson(rest); json.ok()) {
      if (const auto given = net::ParseSettings(*json, false); given.ok()) intent.settings = *given;
      intent.if_match = (*json)["if_match"].string();
    }
  }
  if (intent.Encode().value == state.value) return intent;
  return Status(StatusCode::kDataDamaged, "malformed publish intent in the catalog");
}

}  // namespace trifecta::daemon

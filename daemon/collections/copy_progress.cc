#include "daemon/collections/copy_progress.h"

#include <algorithm>
#include <array>

#include "storage/base/text.h"

namespace trifecta::daemon {

std::string CopyProgress::Key(std::string_view name) { return StrCat(kOptionsPrefix, name, "/m"); }

WordState CopyProgress::Encode() const {
  std::string bytes;
  for (const uint64_t number : {generation, items, uint64_t{checksum}, uint64_t{may_expire},
                                source_generation, basis, revision})
    bytes += EncodeGeneration(number);
  JsonWriter json;
  StrAppend(&bytes, source, net::WriteSettings(settings, json.BeginObject()).EndObject().Take());
  return WordState::Added({1, 0}, kNoWeight, Value(bytes));
}

Result<CopyProgress> CopyProgress::Decode(const Lookup& state) {
  if (!state.known) return CopyProgress();
  std::string_view rest = state.value.bytes();
  std::array<uint64_t, 7> numbers{};
  for (uint64_t& number : numbers) {
    number = DecodeGeneration(rest.substr(0, kGenerationBytes)).value_or(0);
    rest.remove_prefix(std::min(rest.size(), kGenerationBytes));
  }
  const std::string_view source = rest.substr(0, rest.find('{'));
  const Result<JsonValue> json = ParseJson(rest.substr(source.size()));
  if (const auto settings = json.ok() ? net::ParseSettings(*json, false) : json.status();
      settings.ok()) {
    CopyProgress progress{numbers[0],      numbers[1],          static_cast<uint32_t>(numbers[2]),
                          numbers[3] != 0, numbers[4],          numbers[5],
                          numbers[6],      std::string(source), *settings};
    if (progress.Encode() == state) return progress;
  }
  return Status(StatusCode::kDataDamaged, "malformed progress of a copy in the catalog");
}

}  // namespace trifecta::daemon

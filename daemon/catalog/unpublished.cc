#include "daemon/catalog/unpublished.h"

#include <string>
#include <utility>

#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// Each precedes a generation, and settings follow the last. DO NOT CHANGE: they are stored.
constexpr char kAbandonedMark = 'a', kTemporaryMark = 't', kStagedMark = 's';
constexpr size_t kListedGenerationsMax = 100;

}  // namespace

Unpublished Unpublished::Of(const CatalogRecord& record) {
  Unpublished all;
  std::string_view rest = record.stored(Option::kUnpublished).text.bytes();
  while (rest.size() > kGenerationBytes) {
    const char mark = rest[0];
    const Generation generation = DecodeGeneration(rest.substr(1, kGenerationBytes)).value_or(0);
    rest.remove_prefix(1 + kGenerationBytes);
    if (mark == kStagedMark) {
      const Result<JsonValue> json = ParseJson(rest);
      const auto settings = json.ok() ? net::ParseSettings(*json, false) : json.status();
      if (settings.ok() && generation > record.generation) {
        all.staged = generation;
        all.staged_settings = *settings;
      }
      break;
    }
    if (generation > record.generation)
      (mark == kAbandonedMark ? all.abandoned : all.temporary).insert(generation);
  }
  return all;
}

void Unpublished::StoreIn(CatalogRecord* record, Generation revision) const {
  std::string text;
  for (const auto& [mark, list] :
       {std::pair(kAbandonedMark, &abandoned), {kTemporaryMark, &temporary}}) {
    size_t listed = 0;
    for (auto one = list->rbegin(); one != list->rend() && listed++ < kListedGenerationsMax; ++one)
      StrAppend(&text, mark, EncodeGeneration(*one));
  }
  if (staged != 0) {
    const net::SettingValues none;
    JsonWriter json;
    StrAppend(
        &text, kStagedMark, EncodeGeneration(staged),
        net::WriteSettings(abandoned.contains(staged) ? none : staged_settings, json.BeginObject())
            .EndObject()
            .Take());
  }
  if (text != record->stored(Option::kUnpublished).text.bytes())
    record->SetAt(Option::kUnpublished, 0, text, revision);
}

bool Unpublished::ApplyStaged(Generation generation, CatalogRecord* record) const {
  if (generation != staged || !record->has_items() || record->mapping_revision() >= generation)
    return false;
  record->ChangeForGeneration(staged_settings, generation);
  return record->mapping_revision() == generation;
}

}  // namespace trifecta::replication

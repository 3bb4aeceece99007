// Reads any bytes as a first load of items does. Records come in order, and a taken item is valid.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>

#include "storage/import/import_choice.h"

namespace trifecta {

inline void FuzzImport(const uint8_t* data, size_t size, std::optional<Layout::Form> form) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  FileText text(SourceOf(bytes),
                {.read_ahead_bytes = kSampleBytes,
                 .open_zip = [bytes](const ByteSource&) { return ZipFile::Open(bytes); }});
  if (!text.Open().ok() || text.archive() != nullptr) return;
  ImportOptions options{.given = RecordRules::Of({}), .history = {.creates = true}, .form = form};
  options.given.keeps_records = true;
  options.given.leniency = Leniency::kOptional;
  const Result<ChosenImport> chosen = ChooseImport(&text, options);
  if (!chosen.ok() || !chosen->choice.doubt.empty()) return;
  RecordReader reader(text.Reread(), chosen->plan);
  ItemObject entry;
  for (uint64_t line = 0; reader.Next(); line = reader.line().number) {
    if (reader.line().number <= line) std::abort();
    if (reader.is_blank() || reader.line().overlong()) continue;
    const Result<bool> is_taken = reader.Convert(&entry);
    if (is_taken.ok() && *is_taken && reader.row() == nullptr &&
        !ValidateItemId(entry.item.id).ok())
      std::abort();
  }
}

}  // namespace trifecta

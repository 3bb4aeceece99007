// Reads any bytes with an importer. Lines come in order, and each write is a valid bulk line.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "storage/import/importer.h"

namespace trifecta {

inline void FuzzImporter(std::string_view bytes, ImportOptions options) {
  FileText text(SourceOf(bytes),
                {.read_ahead_bytes = kSampleBytes,
                 .open_zip = [bytes](const ByteSource&) { return ZipFile::Open(bytes); }});
  Importer importer(std::move(options));
  if (!text.Open().ok() || !importer.Open(&text).ok() || importer.plan().is_refused()) return;
  const bool has_items = importer.plan().has_items || importer.options().has_items;
  if (has_items) importer.ReadItems();
  importer.Begin(text.Reread());
  for (uint64_t line = 0; importer.Next(); line = importer.line().number) {
    if (importer.line().number <= line) std::abort();
    if (importer.outcome() != Importer::kWrite || importer.entry().patch) continue;
    const std::string_view json = importer.ToJson(true);
    if (!(has_items ? ParseItemObject(json).ok() : ParseWordObject(json).ok())) std::abort();
  }
}

// As a first load of items does.
inline void FuzzImport(const uint8_t* data, size_t size, FileFormat format) {
  ImportOptions options{
      .format = format, .given = RecordRules::Of({}), .history = {.creates = true}};
  options.given.keeps_records = true;
  options.given.leniency = Leniency::kOptional;
  FuzzImporter({reinterpret_cast<const char*>(data), size}, std::move(options));
}

}  // namespace trifecta

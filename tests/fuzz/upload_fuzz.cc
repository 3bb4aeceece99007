// A file as a request brings it. Its text is read to the end, and a table's fields are chosen.
#include <cstdint>
#include <string_view>

#include "net/file/upload.h"
#include "net/table/table_choice.h"
#include "net/table/table_reader.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace trifecta::net;
  Upload upload(SourceOf({reinterpret_cast<const char*>(data), size}), {});
  if (!upload.Open().ok()) return 0;
  const auto text = ReadWholeUpload(upload.text(), nullptr);
  if (!text.ok() || upload.form() != Upload::Form::kTable) return 0;
  const TableText table{*text, nullptr, upload.is_workbook()};
  RecordRules given = RecordRules::Of({});
  given.keeps_records = true;
  given.leniency = Leniency::kOptional;
  const LoadHistory history{.creates = true};
  auto shape = DetectKnownTable(table, given, history, TableUse::kAdd);
  if (!shape) return 0;
  const ChosenTable chosen = ChooseTable(*shape, table, given, history, TableUse::kAdd);
  if (!chosen.plan.problem.empty() || !chosen.choice.doubt.empty()) return 0;
  ItemObject entry;
  for (TableReader reader(SourceOf(*text), chosen.plan); reader.Next();) {
    if (!reader.row().is_blank()) (void)reader.Convert(&entry, true);
  }
  return 0;
}

// Any input is safe to judge, and a table that is accepted is read to its end, in order.
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "cmd/load/list_kind.h"
#include "cmd/load/table_kind.h"
#include "storage/import/table_reader.h"
#include "storage/record/cell_list.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace trifecta;  // NOLINT: the target is about nothing else
  const std::string_view sample(reinterpret_cast<const char*>(data), size);
  if (cmd::RefuseRowLikeLines(sample, "words.txt") && !cmd::RefuseRowLikeLines(sample, "a.csv")) {
    std::abort();
  }
  cmd::LoadOptions with_fields;
  with_fields.fields = {{"1", "b"}};
  with_fields.fields.members.fill({"1", "1"});
  cmd::LoadOptions as_items;
  as_items.fields.items = true;
  cmd::LoadOptions recalled = as_items;
  recalled.target.history.stored =
      FieldsOfSetting(R"({"id":"id","text":["a","b"],"tags":["t=c.d"],"value":"*"})");
  (void)TextsOfArrayCell(sample);
  for (const cmd::LoadOptions& options : {cmd::LoadOptions(), with_fields, as_items, recalled}) {
    const cmd::ListKind kind = cmd::RecogniseList(sample, true, size % 2 ? "a.csv" : "a", options);
    if (!kind.table) continue;
    TableReader table(SourceOf(sample), *kind.table);
    ItemObject entry;
    for (uint64_t line = 0; table.Next(); line = table.last_line()) {
      if (table.line() <= line) std::abort();
      if (!table.row().is_blank()) (void)table.Convert(&entry, kind.items);
    }
  }
  return 0;
}

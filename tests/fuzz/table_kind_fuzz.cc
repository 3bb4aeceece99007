// Any input is safe to detect, as words and as items, and one that is accepted is read to its end.
#include <cstdint>
#include <string_view>

#include "storage/record/cell_list.h"
#include "tests/fuzz/import_fuzz.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace trifecta;  // NOLINT: the target is about nothing else
  const std::string_view sample(reinterpret_cast<const char*>(data), size);
  const ImportOptions words{.name = size % 2 == 1 ? "a.csv" : "a",
                            .deletes_unlisted = size % 3 == 0};
  ImportOptions with_fields = words, as_items = words, ranked = words;
  with_fields.given = {{"1", "b"}};
  with_fields.given.members.fill({"1", "1"});
  ranked.is_ranked = as_items.given.items = true;
  ImportOptions recalled = as_items;
  recalled.history.stored =
      FieldsOfSetting(R"({"id":"id","text":["a","b"],"tags":["t=c.d"],"value":"*"})");
  (void)TextsOfArrayCell(sample);
  for (const ImportOptions& options : {words, ranked, with_fields, as_items, recalled})
    FuzzImporter(sample, options);
  return 0;
}

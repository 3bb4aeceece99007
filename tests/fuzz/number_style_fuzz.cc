// The lines of the input as the cells of a column, and the input as the JSON of styles.
#include <cmath>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/check.h"
#include "storage/import/number_evidence.h"
#include "storage/record/cell_list.h"
#include "storage/record/time_cell.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace trifecta;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::vector<std::string> cells = SplitCell(text, "\n");
  NumberEvidence evidence;
  for (const std::string& cell : cells) evidence.Observe(cell);
  const char usual = size % 2 == 0 ? '.' : ',';
  const NumberStyle style = evidence.Decide({usual, size % 3 == 0, size % 5 == 0});
  TRIFECTA_CHECK(evidence.ReadsAlike(style, style, usual));
  for (const std::string& cell : cells) {
    TRIFECTA_CHECK(std::isfinite(NumberOfCell(cell, style, usual).value.value_or(0)));
    TRIFECTA_CHECK(TimeOfCell(cell, IgnoreNote).value_or(1) > 0);
  }
  const Result<JsonValue> json = ParseJson(text);
  if (!json.ok()) return 0;
  evidence.ObserveJson(text);
  if (const Result<NumberStyles> styles = NumberStyles::Of(*json); styles.ok())
    TRIFECTA_CHECK(*NumberStyles::Of(*ParseJson(styles->Json())) == *styles);
  return 0;
}

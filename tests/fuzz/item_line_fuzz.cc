// Items in a load's input: what is accepted is sent as JSON that means the same item.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "cmd/load/item_line.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using trifecta::net::BulkOp;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  (void)trifecta::cmd::LooksLikeItem(text);
  for (const BulkOp op : {BulkOp::kAdd, BulkOp::kDelete, BulkOp::kIncrement}) {
    (void)trifecta::cmd::ParseItemLine(text, {"", "w", "i", {"a.b"}, {"t"}, {"v", "id"}}, op);
    const auto line = trifecta::cmd::ParseItemLine(text, {}, op);
    if (!line.ok()) continue;
    const std::string sent = trifecta::net::ItemJson(line->object);
    const auto again = trifecta::cmd::ParseItemLine(sent, {}, op);
    if (!again.ok() || trifecta::net::ItemJson(again->object) != sent) std::abort();
  }
  return 0;
}

// Items in a load's input: what is accepted is sent as JSON that means the same item.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "cmd/load/item_line.h"
#include "cmd/load/value_shape.h"
#include "storage/record/json_fields.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using trifecta::net::BulkOp;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  (void)trifecta::cmd::LooksLikeItem(text);
  const auto ignore = trifecta::IgnoreNote;
  trifecta::RecordRules named{{"", "w", "i"}};
  named.members.fill({"t"});
  named.members[trifecta::kAliasesMember] = {"a.b"};
  named.members[trifecta::kValueMember] = {"v", "id"};
  const trifecta::RecordRules choices[] = {{}, {{}, true}, named};
  for (const auto& fields : choices) {
    for (const BulkOp op : {BulkOp::kAdd, BulkOp::kDelete, BulkOp::kIncrement}) {
      auto line = trifecta::cmd::ParseItemLine(text, fields, fields.Names(), ignore);
      if (!line.ok() || !trifecta::cmd::FitToOperation(op, &*line).ok()) continue;
      const std::string sent = trifecta::ItemJson(line->object);
      const auto again = trifecta::ParseItemObject(sent);
      if (!again.ok() || trifecta::ItemJson(*again) != sent) std::abort();
    }
  }
  if (!trifecta::CheckJson(text).ok()) return 0;
  static const trifecta::RecordRules kStored = trifecta::RecordRules::Of(trifecta::FieldsOfSetting(
      R"({"id":"id","text":["text","t"],"weight":"w","tags":["a.b"],"value":"*"})"));
  const auto record = trifecta::ItemOfRecord(text, trifecta::MembersOf(text), kStored, ignore);
  if (!record.ok() || record->item.value.empty()) return 0;
  trifecta::cmd::ValueShape shape;
  shape.Observe(R"({"ID":1,"w":true})");
  if (!trifecta::CheckJson(shape.Fit(record->item.value, true)).ok()) std::abort();
  return 0;
}

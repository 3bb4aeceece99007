// Items in a load's input: what is accepted is sent as JSON that means the same item.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "storage/import/item_line.h"
#include "storage/import/value_shape.h"
#include "storage/record/json_fields.h"
#include "tests/fuzz/import_fuzz.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using trifecta::ImportOp;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  (void)trifecta::LooksLikeItem(text);
  const auto ignore = trifecta::IgnoreNote;
  trifecta::RecordRules named{{"", "w", "i"}};
  named.members.fill({"t"});
  named.members[trifecta::kAliasesMember] = {"a.b"};
  named.members[trifecta::kValueMember] = {"v", "id"};
  const trifecta::RecordRules choices[] = {{}, {{}, true}, named};
  for (const auto& fields : choices) {
    for (const ImportOp op : {ImportOp::kAdd, ImportOp::kDelete, ImportOp::kIncrement}) {
      trifecta::FuzzImporter(
          text,
          {.op = op, .format = trifecta::FileFormat::kNdjson, .given = fields, .has_items = true});
    }
  }
  if (!trifecta::CheckJson(text).ok()) return 0;
  static const trifecta::RecordRules kStored = trifecta::RecordRules::Of(trifecta::FieldsOfSetting(
      R"({"id":"id","text":["text","t"],"weight":"w","tags":["a.b"],"value":"*"})"));
  const auto record = trifecta::ItemOfRecord(text, trifecta::MembersOf(text), kStored, ignore);
  if (!record.ok() || record->item.value.empty()) return 0;
  trifecta::ValueShape shape;
  shape.Observe(R"({"ID":1,"w":true})");
  if (!trifecta::CheckJson(shape.Fit(record->item.value, true)).ok()) std::abort();
  return 0;
}

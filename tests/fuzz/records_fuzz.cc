// The first line is the setting `fields`, and the rest is records or Algolia's batch. Each ends in
// an error or in a valid item, alone, merged into the ones before, and under other fields.
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "daemon/algolia/write_request.h"
#include "storage/record/fields_setting.h"
#include "storage/record/item_patch.h"
#include "storage/record/rederive.h"

namespace {

using namespace trifecta;

void Check(const Item& item) {
  if (!ValidateItem(item).ok() || (!item.value.empty() && !CheckJson(item.value).ok()) ||
      ItemView(item.id, EncodeItem(item).bytes()).ToItem() != item ||
      !ParseItemObject(ItemJson({item})).ok()) {
    std::abort();
  }
}

void Apply(const Result<ItemObject>& record, const RecordRules& fields, Item* stored) {
  if (!record.ok()) return;
  if (!ValidateItemId(record->item.id).ok()) std::abort();
  StoredItem next{record->patch ? *stored : record->item};
  if (record->patch && !MergeRecord({record->patch->text}, fields, &next).ok()) return;
  if (next.item.text.empty()) return;
  Check(*stored = next.item);
  const Mapping other{R"({"id":"id","search":"*","tags":["a","b"],"value":"*"})", false, true};
  Rederive(*other.Parse(), &next);
  Check(next.item);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view rest(reinterpret_cast<const char*>(data), size);
  const auto next_line = [&rest] {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(line.size() + (line.size() < rest.size() ? 1 : 0));
    return line;
  };
  const std::string_view setting = next_line();
  if (!CheckFieldsSetting(setting).ok()) return 0;
  const RecordRules fields = *Mapping{setting, false, size % 2 == 0, 1}.Parse();
  Item stored{"1", {}};
  const auto target_of = [&fields](std::string_view) {
    return trifecta::daemon::algolia::WriteTarget{0, &fields};
  };
  if (const auto writes = trifecta::daemon::algolia::ParseWrites(rest, target_of); writes.ok()) {
    for (const auto& write : *writes) Apply(write.record, fields, &stored);
  }
  while (!rest.empty()) {
    const std::string_view line = next_line();
    if (!CheckJson(line).ok()) continue;
    Apply(ReadPartialRecord({line}, fields), fields, &stored);
    Apply(ReadWholeRecord({line}, fields, false), fields, &stored);
    Apply(ReadWholeRecord({line, true}, fields, true, nullptr, Leniency::kOptional), fields,
          &stored);
    if (const auto given = ParseItemObject(line); given.ok()) Apply(given, fields, &stored);
    (void)Origin::Decode(line);
  }
  return 0;
}

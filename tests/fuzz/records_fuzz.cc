// The first line is the setting `fields`, and the rest is records or Algolia's batch. Each ends in
// an error or in a valid item, both alone and merged into the ones before.
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "daemon/algolia/write_request.h"
#include "net/fields_setting.h"
#include "net/item_patch.h"
#include "net/record/record_writes.h"

namespace {

using namespace trifecta;

void Apply(const Result<net::ItemObject>& record, const net::Fields& fields, Item* stored) {
  if (!record.ok()) return;
  if (!ValidateItemId(record->item.id).ok()) std::abort();
  const Result<Item> item =
      record->patch ? net::MergeRecord(*stored, record->patch->text, fields) : record->item;
  if (!item.ok() || item->text.empty()) return;
  if (!ValidateItem(*item).ok() || (!item->value.empty() && !net::CheckJson(item->value).ok()) ||
      ItemView(item->id, EncodeItem(*item).bytes()).ToItem() != *item) {
    std::abort();
  }
  *stored = *item;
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
  if (!net::CheckFieldsSetting(setting).ok()) return 0;
  const net::Fields fields = net::FieldsOfSetting(setting);
  Item stored{"1", {}};
  if (const auto writes = trifecta::daemon::algolia::ParseWrites(rest, fields); writes.ok()) {
    for (const auto& write : *writes) Apply(write.record, fields, &stored);
  }
  while (!rest.empty()) {
    const std::string_view line = next_line();
    if (!net::CheckJson(line).ok()) continue;
    Apply(net::ReadPartialRecord(line, fields), fields, &stored);
    Apply(net::ReadWholeRecord(line, fields, false), fields, &stored);
  }
  return 0;
}

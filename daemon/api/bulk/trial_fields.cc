#include "daemon/api/bulk/trial_fields.h"

#include "net/api/collection_settings.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/fields.h"
#include "storage/record/fields_setting.h"

namespace trifecta::daemon {

Status CheckTrialFields(std::string_view given) {
  if (given.empty()) return Status::Ok();
  Status valid = CheckJson(given);
  if (valid.ok() && !given.starts_with('{')) valid = InvalidArgument("expected a JSON object");
  if (valid.ok()) valid = CheckSomeFields(given, false);
  return valid.ok() ? valid : InvalidArgument(StrCat("fields: ", valid.message()));
}

Result<std::string> SettingIn(const Scope& scope, std::string_view json) {
  const Result<JsonValue> fields = ParseJson(json);
  const Result<std::string> text =
      fields.ok() ? net::kFieldsSetting.Parse(*fields) : fields.status();
  if (!text.ok()) return text.status();
  const auto all = net::WithImpliedSettings({{"fields", *text}}, scope.record.Shown());
  if (!all.ok()) return all.status();
  return std::string(net::kFieldsSetting.In(*all));
}

// As WithImpliedSettings leaves it.
bool WouldSplitTags(const Scope& scope) {
  const Mapping stored = scope.record.mapping();
  return stored.splits_tags && !FieldsOfSetting(stored.fields).tags().empty();
}

}  // namespace trifecta::daemon

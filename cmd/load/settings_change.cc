#include "cmd/load/settings_change.h"

#include <algorithm>
#include <optional>

#include "cmd/cli/output.h"
#include "net/api/lasting_lists.h"
#include "storage/base/text.h"
#include "storage/record/fields_setting.h"

namespace trifecta::cmd {
namespace {

using Present = std::optional<net::CollectionInfo>;

Result<Present> ReadPresent(net::Client* client, const std::string& name) {
  Result<net::CollectionInfo> shown = client->ShowCollection(name);
  if (shown.ok()) return Present(std::move(*shown));
  if (client->problem().code == "collection_not_found") return Present();
  // A count needs every partition, and the change does not.
  return client->FindCollection(name);
}

// Calls `send` with the present settings, until it fails for another reason than their change.
bool SendWithPresent(net::Client* client, const std::string& name,
                     const std::function<bool(const Present& present)>& send) {
  for (int attempts = 1;; ++attempts) {
    const Result<Present> present = ReadPresent(client, name);
    if (!present.ok()) return false;
    if (send(*present)) return true;
    if (!AwaitsNewSettings(client, attempts)) return false;
  }
}

}  // namespace

bool AwaitsNewSettings(net::Client* client, int attempts) {
  // A node may show the former settings for as long as its lease lasts.
  constexpr std::chrono::milliseconds kPause{250};
  constexpr int kAttemptsMax = 60;
  return client->problem().http_status == 412 && attempts < kAttemptsMax &&
         !net::WaitForInterrupt(client->options().cancel_fd, kPause);
}

void AwaitLeases(net::Client* client, const std::string& name) {
  // The writes that follow report whatever matters of a failure.
  (void)client->ChangeCollection(name, {});
}

std::string KeepingPolicy(std::string_view fields, std::string_view present) {
  if (Result<std::string> both = net::WithLastingListsOf(fields, present); both.ok()) return *both;
  // A list that is not named stays.
  std::string unnamed(fields);
  for (const std::string_view list : kLastingLists)
    unnamed = fields.empty() ? "" : WithMember(unnamed, list, "");
  return unnamed;
}

void NoteFormerReads(std::string_view fields_of_items, const net::CollectionInfo& present,
                     net::SettingValues* values) {
  const auto after = net::WithImpliedSettings(*values, present.settings);
  if (present.etag.empty() || !after.ok()) return;
  FieldsHistory history("");
  history.NoteChange(fields_of_items, 1,
                     net::kFieldsSetting.In(after->contains("fields") ? *after : present.settings),
                     2);
  const std::string all = UnitedWithheld(history.AllReads(), net::kWithheldSetting.In(*values));
  // The node would release the present reads that the setting does not name.
  if (!all.empty())
    (*values)["withheld"] = UnitedWithheld(all, net::kWithheldSetting.In(present.settings));
}

std::string WithheldNote(const net::CollectionInfo& collection) {
  const std::string_view withheld = net::kWithheldSetting.In(collection.settings);
  if (withheld.empty()) return "";
  return Escaped(StrCat(
      "items of earlier fields may hold the hidden paths ", withheld,
      "; search keys get those items without these parts, or not at all, until they are derived "
      "or loaded again. Items without a record need 'load --replace'"));
}

bool ChangeSettings(net::Client* client, const std::string& name, const SettingsFor& settings_for) {
  return SendWithPresent(client, name, [&](const Present& present) {
    const net::SettingValues values = present ? settings_for(*present) : net::SettingValues();
    return values.empty() || client->ChangeCollection(name, values, present->etag).ok();
  });
}

bool StagedGeneration::Begin(net::Client* client) {
  const Result<Present> present = ReadPresent(client, scope_.collection);
  if (!present.ok()) return false;
  const bool is_temporary = *present && !(*present)->etag.empty();
  const net::SettingValues values =
      *present && settings_for_ ? settings_for_(**present) : net::SettingValues();
  changes_settings_ = !values.empty();
  Result<net::Scope> scope =
      client->CreateGeneration(scope_.collection, is_temporary ? &values : nullptr);
  if (scope.ok()) scope_ = std::move(*scope);
  may_abandon_ = scope.ok() && (is_temporary || !*present);
  return scope.ok();
}

net::Loss StagedGeneration::Measure(net::Client* client, uint64_t blocked) {
  const Result<net::CollectionInfo> present = client->ShowCollection(scope_.collection);
  if (!present.ok()) return {};
  replaced_ = present->count;
  const net::Scope former = client->scope();
  client->Use(scope_);
  const Result<uint64_t> count = client->Count("");
  client->Use(former);
  if (!count.ok()) return {};
  return net::Loss::OfReplacement(scope_.collection, net::kMaxLossSetting.In(present->settings),
                                  present->count, *count - std::min(*count, blocked));
}

bool StagedGeneration::Publish(net::Client* client, bool force, std::chrono::milliseconds patience,
                               const std::function<void()>& on_retry) {
  const auto publish = [&](const net::SettingValues& values = {}, std::string_view etag = {}) {
    const auto former = client->Publish(scope_, values, etag, force, patience, on_retry);
    if (former.ok() && *former) replaced_ = *former;
    return former.ok();
  };
  bool was_read = false;
  const auto send = [&](const Present& present) {
    was_read = true;
    const net::SettingValues values = present ? settings_for_(*present) : net::SettingValues();
    return values.empty() ? publish() : publish(values, present->etag);
  };
  bool is_published = settings_for_ && SendWithPresent(client, scope_.collection, send);
  // Without settings to change, the publish waits for a cluster that cannot be read just now.
  if (!was_read && !changes_settings_) is_published = publish();
  may_abandon_ &= !is_published;
  return is_published;
}

void StagedGeneration::Abandon(net::ClientOptions options) const {
  if (!may_abandon_) return;
  options.cancel_fd = -1;
  options.refused_patience = {};
  (void)net::Client(std::move(options)).Abandon(scope_);
}

bool Derives(const net::CollectionInfo& collection, net::Client* client) {
  if (collection.fields().empty() || Rederives(collection.fields()))
    return !collection.fields().empty();
  const Result<uint64_t> protocol = client->Protocol();
  return protocol.ok() && *protocol > net::kProtocolFloor &&
         net::kStaleItemsSetting.In(collection.settings) == "derive";
}

}  // namespace trifecta::cmd

// The names, settings, orders, secured keys and cursors of Algolia's indexes, and the progress of a
// copy. Any text ends in an error or in something valid.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "daemon/algolia/browse_cursor.h"
#include "daemon/algolia/request.h"
#include "daemon/catalog/unpublished.h"
#include "daemon/collections/copy_progress.h"
#include "net/api/algolia_name.h"
#include "net/api/search_key.h"
#include "storage/record/order_weight.h"
#include "tests/support/signed_key.h"

namespace trifecta {
namespace {

void CheckSettings(std::string_view text) {
  const Result<JsonValue> json = ParseJson(text);
  if (!json.ok()) return;
  Fields ordered;
  ordered.order = {"-a", "b.c"};
  if (OrderWeight(MembersOf(text), ordered, false) >> 52 != 1) std::abort();
  net::IndexSetting index, none;
  if (!index.Merge(*json).ok()) return;
  daemon::algolia::Query query;
  (void)daemon::algolia::ApplyDefaults(index.settings, &query);
  const JsonValue fields = net::WithIndexSettings(*ParseJson(net::kIndexFields), {}, &index);
  // Resetting all settings must leave nothing of them.
  const auto reset =
      net::kFieldsSetting.Parse(ReplacedFields({}, net::WithIndexSettings(fields, index, &none)));
  if (!reset.ok() || *reset != net::kIndexFields) std::abort();
}

// A decided change may hold any history, and any list of generations.
void CheckCatalogTexts(std::string_view text) {
  constexpr std::string_view kFields = R"({"hidden":["a","b.c"],"text":"t"})";
  if (const auto change = replication::DecodeChange(text.substr(0, kEntryValueBytesMax));
      change.ok())
    (void)replication::Unpublished::Of(*change);
  FieldsHistory history(text);
  if (history.Text().size() > kSettingBytesMax) std::abort();
  history.Release(kFields);
  (void)history.ReadsHiddenBy(kFields).Text();
}

void CheckKeys(std::string_view text) {
  static const std::string kSecret = "secret";
  static const net::SearchKeys kKeys({&kSecret, 1});
  if (kKeys.Verify(test::SecuredKeyOf(text, "other"), 1).ok()) std::abort();
  const Result<net::GrantPtr> grant = kKeys.Verify(test::SecuredKeyOf(text), 1);
  if (!grant.ok()) return;
  if ((*grant)->rules.empty() || (*grant)->For("") != net::Permission::kNone) std::abort();
  daemon::algolia::Query query;
  (void)daemon::algolia::AddKeyFilters(**grant, &query);
}

}  // namespace
}  // namespace trifecta

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace trifecta;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const Result<std::string> collection = net::CollectionOfIndex(text);
  if (collection.ok() && !ValidateCollectionName(*collection).ok()) std::abort();
  const std::string encoded = net::EncodeBase64Url(text);
  const auto cursor = daemon::algolia::BrowseCursor::Decode(encoded);
  if (cursor.ok() && cursor->Encode() != encoded) std::abort();
  (void)daemon::CopyProgress::Decode(
      Lookup(WordState::Added({1, 0}, kNoWeight, Value(text.substr(0, kEntryValueBytesMax)))));
  CheckCatalogTexts(text);
  CheckSettings(text);
  CheckKeys(text);
  return 0;
}

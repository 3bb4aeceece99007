#include "net/api/algolia_key.h"

#include <algorithm>
#include <charconv>
#include <utility>
#include <vector>

#include "net/api/algolia_name.h"
#include "net/api/search_key.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/record/fields_setting.h"

namespace trifecta::net {
namespace {

Status AllowIndexes(const std::string& list, Grant* grant) {
  const Result<JsonValue> json = ParseJson(list.starts_with('[') ? list : "");
  const std::vector<std::string> indexes = json.ok() ? NamesInSetting(*json) : SplitAtCommas(list);
  if (!grant->rules.empty() || indexes.size() > kSearchKeyCollectionsMax)
    return InvalidArgument(
        StrCat("expected one list of up to ", kSearchKeyCollectionsMax, " names"));
  for (const std::string& index : indexes) {
    Result<std::string> collection = CollectionOfIndex(index);
    if (!collection.ok()) return collection.status();
    grant->rules.push_back({Permission::kSearch, std::move(*collection)});
    grant->indexes.push_back(index);
  }
  return Status::Ok();
}

}  // namespace

std::optional<SecuredKey> SecuredKey::Split(std::string_view key) {
  constexpr size_t kDigits = 64;
  if (key.size() < kDigits || key.size() > kSearchKeyBytesMax) return std::nullopt;
  std::string text(key.substr(0, key.find_last_not_of('=') + 1));
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  const std::optional<std::string> bytes = DecodeBase64Url(text);
  if (!bytes || bytes->size() < kDigits) return std::nullopt;
  SecuredKey parts{{}, bytes->substr(kDigits)};
  for (const char* at = bytes->data(); at < bytes->data() + kDigits; at += 2) {
    uint8_t byte = 0;
    if (std::from_chars(at, at + 2, byte, 16).ptr != at + 2) return std::nullopt;
    parts.signature += static_cast<char>(byte);
  }
  return parts;
}

QueryParameters SecuredKey::Filters() const {
  Result<QueryParameters> all = ParseQuery(parameters);
  if (!all.ok()) return {};
  std::erase_if(*all,
                [](auto& one) { return std::ranges::count(kFilterParameters, one.first) == 0; });
  return std::move(*all);
}

Result<Grant> SecuredKey::ToGrant(double* expires) const {
  Result<QueryParameters> all = ParseQuery(parameters);
  if (!all.ok()) return InvalidArgument("its parameters are not URL-encoded");
  Grant grant{.is_search_key = true, .is_secured_key = true, .filters = Filters()};
  for (auto& [name, value] : *all) {
    if (name == "restrictIndices") {
      TRIFECTA_RETURN_IF_ERROR(AllowIndexes(value, &grant).WithContext(name));
    } else if (name == "validUntil") {
      const double seconds = ParseDecimal<double>(value).value_or(-1);
      if (!(seconds >= 0 && seconds <= kKeySecondsMax))
        return InvalidArgument("its validUntil must be in seconds since 1970");
      *expires = std::min(*expires, seconds);
    } else if (name == "userToken") {
      grant.visitor = std::move(value);
    } else if (std::ranges::count(kFilterParameters, name) == 0) {
      return InvalidArgument(
          "it has a parameter that is not supported; use only restrictIndices, validUntil, "
          "userToken and filters");
    }
  }
  // This also keeps the signature of a JSON Web Token from serving as that of a secured key.
  if (grant.rules.empty()) return InvalidArgument("it needs restrictIndices");
  return grant;
}

}  // namespace trifecta::net

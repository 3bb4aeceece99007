#include "net/api/search_key.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <utility>
#include <variant>

#include "net/api/algolia_key.h"
#include "net/api/secret_file.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::net {
namespace {

template <typename... Types>
bool HoldsOneOf(const JsonValue& value) {
  return (std::holds_alternative<Types>(value.value_) || ...);
}

std::optional<JsonValue> DecodeKeyPart(std::string_view part) {
  const std::optional<std::string> text = DecodeBase64Url(part);
  if (!text) return std::nullopt;
  Result<JsonValue> json = ParseJson(*text);
  if (!json.ok() || !HoldsOneOf<JsonValue::Object>(*json)) return std::nullopt;
  return std::move(*json);
}

// Nothing unless `key` has the form of a key that is signed with HS256.
std::optional<std::string> SignatureOfKey(std::string_view key) {
  constexpr size_t kSignatureBytes = 32;
  if (!HasFormOfSearchKey(key)) return std::nullopt;
  const std::optional<std::string> code = DecodeBase64Url(key.substr(key.rfind('.') + 1));
  return code && code->size() == kSignatureBytes ? code : std::nullopt;
}

Status ReadTimeClaim(const JsonValue& claims, std::string_view name, double* seconds) {
  if (!claims.object().contains(name)) return Status::Ok();
  if (!HoldsOneOf<int64_t, uint64_t, double>(claims[name])) {
    return InvalidArgument(StrCat("its claim ", name, " must be a number of seconds since 1970"));
  }
  *seconds = claims[name].real();
  if (*seconds <= kKeySecondsMax) return Status::Ok();
  return InvalidArgument(
      StrCat("its claim ", name, " must be in seconds since 1970, not in milliseconds"));
}

bool IsListOfStrings(const JsonValue& value) {
  return HoldsOneOf<JsonValue::Array>(value) &&
         std::ranges::all_of(value.array(), HoldsOneOf<std::string>);
}

// A claim of the wrong type is an error, null too: ignoring it would widen the key.
Result<Grant> GrantOfClaims(const JsonValue& claims) {
  Grant grant{.is_search_key = true};
  const auto allow = [&grant](const JsonValue& name) {
    if (!name.string().empty())
      grant.rules.push_back({Permission::kSearch, std::string(name.string())});
  };
  const JsonValue& names = claims["collection"];
  if (!claims.object().contains("collection")) {
    grant.rules.push_back({Permission::kSearch, ""});
  } else if (HoldsOneOf<std::string>(names)) {
    allow(names);
  } else if (IsListOfStrings(names) && !names.array().empty() &&
             names.array().size() <= kSearchKeyCollectionsMax) {
    std::ranges::for_each(names.array(), allow);
  } else {
    return InvalidArgument(StrCat("its claim collection must be a string, or a list of 1 to ",
                                  kSearchKeyCollectionsMax, " strings"));
  }
  if (claims.object().contains("tags") && !IsListOfStrings(claims["tags"])) {
    return InvalidArgument("its claim tags must be a list of strings");
  }
  for (const JsonValue& tag : claims["tags"].array()) grant.tags.emplace_back(tag.string());
  if (claims.object().contains("tags") && grant.tags.empty()) {
    return InvalidArgument(
        "its claim tags is an empty list, which would restrict nothing; sign no key for a user "
        "without tags, and omit the claim for one who may find everything");
  }
  for (const char* const name : {"tag", "filters"}) {
    if (!claims.object().contains(name)) continue;
    return InvalidArgument(StrCat("its claim ", name, " would restrict nothing; use the claim ",
                                  R"(tags with a list, as in ["team=red"])"));
  }
  return grant;
}

}  // namespace

struct SearchKeys::Verified {
  std::string key;
  Grant grant;
  double not_before = 0;
  double expires = std::numeric_limits<double>::infinity();
};

Result<RevokedKeys> ParseRevokedKeys(std::string_view bytes) {
  RevokedKeys revoked;
  const std::vector<std::string> lines = AsciiLines(bytes);
  for (size_t i = 0; i < lines.size(); ++i) {
    if (lines[i].empty() || lines[i].starts_with('#')) continue;
    const std::optional<SecuredKey> secured = SecuredKey::Split(lines[i]);
    std::optional<std::string> signature = secured ? secured->signature : SignatureOfKey(lines[i]);
    if (!signature || !HasFormOfSecret(lines[i])) {
      return InvalidArgument(
          StrCat("line ", i + 1,
                 " is not a search key; put one whole key on each line, or # before a comment"));
    }
    revoked.insert(std::move(*signature));
  }
  return revoked;
}

SearchKeys::SearchKeys(std::span<const std::string> secrets, RevokedKeys revoked)
    : revoked_(std::move(revoked)) {
  for (const std::string& secret : secrets) secrets_.emplace_back(secret);
}

std::string SearchKeys::Sign(std::optional<uint64_t> expires, const SearchScope& scope) const {
  JsonWriter json;
  json.BeginObject();
  if (scope.collections.size() == 1) {  // the only form that release 0.2.0 accepts
    json.Key("collection").String(scope.collections.front());
  } else if (!scope.collections.empty()) {
    json.Key("collection").Strings(scope.collections);
  }
  if (expires) json.Key("exp").Number(*expires);
  if (!scope.id.empty()) json.Key("jti").String(scope.id);
  if (!scope.tags.empty()) json.Key("tags").Strings(scope.tags);
  const std::string claims = json.EndObject().Take();
  const std::string message =
      StrCat(EncodeBase64Url(R"({"alg":"HS256","typ":"JWT"})"), ".", EncodeBase64Url(claims));
  return StrCat(message, ".", EncodeBase64Url(secrets_.front().Sign(message)));
}

Result<GrantPtr> SearchKeys::Verify(std::string_view key, uint64_t now) const {
  const size_t slot = std::hash<std::string_view>()(key) % kCachedKeys;
  std::shared_ptr<const Verified> verified;
  {
    const MutexLock lock(&mutex_);
    verified = cache_[slot];
  }
  if (verified == nullptr || !EqualInConstantTime(verified->key, key)) {
    const auto decoded = Decode(key);
    if (!decoded.ok()) return decoded.status();
    const MutexLock lock(&mutex_);
    cache_[slot] = verified = *decoded;
  }
  if (verified->expires <= static_cast<double>(now))
    return InvalidArgument("it has expired; sign a new one");
  // Signers set nbf to their own time, which may be ahead of ours (RFC 7519, section 4.1.5).
  constexpr uint64_t kNotBeforeLeewaySeconds = 60;
  if (verified->not_before > static_cast<double>(now + kNotBeforeLeewaySeconds)) {
    return InvalidArgument("it is not valid yet (claim nbf)");
  }
  return GrantPtr(verified, &verified->grant);
}

uint64_t SearchKeys::SecondsLeft(std::string_view key, uint64_t now) const {
  const auto decoded = Decode(key);
  if (!decoded.ok() || std::isinf((*decoded)->expires)) return 0;
  return static_cast<uint64_t>(
      std::clamp((*decoded)->expires - static_cast<double>(now), 1.0, double{INT32_MAX}));
}

Status SearchKeys::CheckSignature(std::string_view message, const std::string& code) const {
  const auto has_signed = [&](const HmacSha256& secret) { return secret.Verify(message, code); };
  if (std::ranges::none_of(secrets_, has_signed)) {
    return InvalidArgument(
        "its signature is wrong; sign it with HS256 and a secret from this node's search_key_file");
  }
  return revoked_.contains(code) ? InvalidArgument("it has been revoked; get a new one")
                                 : Status::Ok();
}

Result<std::shared_ptr<const SearchKeys::Verified>> SearchKeys::Decode(std::string_view key) const {
  if (key.size() > kSearchKeyBytesMax) {
    return InvalidArgument(StrCat("it is longer than ", kSearchKeyBytesMax, " bytes"));
  }
  if (const std::optional<SecuredKey> secured = SecuredKey::Split(key)) {
    TRIFECTA_RETURN_IF_ERROR(CheckSignature(secured->parameters, secured->signature));
    Verified verified{std::string(key), {}};
    Result<Grant> grant = secured->ToGrant(&verified.expires);
    if (!grant.ok()) return grant.status();
    verified.grant = std::move(*grant);
    return std::make_shared<const Verified>(std::move(verified));
  }
  if (!HasFormOfSearchKey(key)) return InvalidArgument("it is not a JSON Web Token");
  // The signature comes first, so that no JSON of an unauthenticated client is parsed.
  const std::string_view message = key.substr(0, key.rfind('.'));
  TRIFECTA_RETURN_IF_ERROR(CheckSignature(message, SignatureOfKey(key).value_or("")));
  const size_t dot = message.find('.');
  const std::optional<JsonValue> header = DecodeKeyPart(message.substr(0, dot));
  const std::optional<JsonValue> claims = DecodeKeyPart(message.substr(dot + 1));
  if (!header || !claims) return InvalidArgument("its header and claims must be JSON objects");
  if ((*header)["alg"].string() != "HS256") return InvalidArgument("its algorithm is not HS256");
  // RFC 7515, section 4.1.11
  if (header->object().contains("crit")) return InvalidArgument("it requires an extension (crit)");
  Result<Grant> grant = GrantOfClaims(*claims);
  if (!grant.ok()) return grant.status();
  Verified verified{std::string(key), std::move(*grant)};
  TRIFECTA_RETURN_IF_ERROR(ReadTimeClaim(*claims, "exp", &verified.expires));
  TRIFECTA_RETURN_IF_ERROR(ReadTimeClaim(*claims, "nbf", &verified.not_before));
  return std::make_shared<const Verified>(std::move(verified));
}

std::vector<std::string> TagsOfUnverifiedKey(std::string_view key) {
  if (!HasFormOfSearchKey(key) || key.size() > kSearchKeyBytesMax) return {};
  const size_t begin = key.find('.') + 1;
  const std::string text = DecodeBase64Url(key.substr(begin, key.rfind('.') - begin)).value_or("");
  // Most keys have none. The name of a claim may be written with escapes.
  if (text.find("tags") == std::string::npos && text.find('\\') == std::string::npos) return {};
  const Result<JsonValue> claims = ParseJson(text);
  Result<Grant> grant = claims.ok() ? GrantOfClaims(*claims) : claims.status();
  return grant.ok() ? std::move(grant->tags) : std::vector<std::string>();
}

bool HasFormOfSearchKey(std::string_view text) { return std::ranges::count(text, '.') == 2; }

}  // namespace trifecta::net

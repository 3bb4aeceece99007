#include "net/api/search_key.h"

#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/support/catch.h"
#include "tests/support/signed_key.h"

namespace trifecta::net {
namespace {

using test::SignedKey;

SearchKeys TwoSecrets() { return SearchKeys(std::vector<std::string>{"secret", "older"}); }

// Empty if the key is valid at time 1,000.
std::string WhyInvalid(std::string_view key) {
  return TwoSecrets().Verify(key, 1'000).status().message();
}

TEST_CASE("A search key has the bytes that Python's hmac and base64 modules produce") {
  CHECK(TwoSecrets().Sign(2'000) ==
        "eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9.eyJleHAiOjIwMDB9."
        "C9ScozzNBtP8ZYA6zbYSXCi11u2aIKVg91jaiDKRTRY");
}

TEST_CASE("Every secret verifies search keys, and no other does") {
  CHECK(WhyInvalid(TwoSecrets().Sign(std::nullopt)).empty());
  CHECK(WhyInvalid(SignedKey("{}", "older")).empty());
  CHECK(WhyInvalid(SignedKey("{}", "other")).starts_with("its signature is wrong"));
}

TEST_CASE("A search key with any character changed, removed or appended is invalid") {
  const std::string key = TwoSecrets().Sign(2'000);
  size_t accepted = 0;
  for (size_t i = 0; i < key.size(); ++i) {
    accepted += WhyInvalid(std::string(key).erase(i, 1)).empty() ? 1 : 0;
    for (char other = ' '; other <= '~'; ++other) {
      std::string changed = key;
      changed[i] = other;
      if (i + 1 < key.size() && other != 'A') continue;  // only the last one has unused bits
      accepted += changed != key && WhyInvalid(changed).empty() ? 1 : 0;
    }
  }
  CHECK(accepted == 0);
  for (const char* tail : {"=", " ", "A", "."}) CHECK_FALSE(WhyInvalid(key + tail).empty());
}

TEST_CASE("A search key with another algorithm or a critical extension is invalid") {
  for (const char* header :
       {R"({"alg":"none"})", R"({"alg":"HS512"})", R"({"alg":"hs256"})", "{}"}) {
    CHECK(WhyInvalid(SignedKey("{}", "secret", header)) == "its algorithm is not HS256");
  }
  const std::string unsigned_key = EncodeBase64Url(R"({"alg":"none"})") + ".e30.";
  CHECK(WhyInvalid(unsigned_key).starts_with("its signature is wrong"));
  CHECK(WhyInvalid(SignedKey("{}", "secret", R"({"alg":"HS256","crit":["b64"]})")) ==
        "it requires an extension (crit)");
}

TEST_CASE("A search key is valid from a minute before nbf until just before exp") {
  for (const char* claims : {R"({"exp":1001})", R"({"exp":1000.5})", R"({"nbf":1000,"sub":"a"})"}) {
    CHECK(WhyInvalid(SignedKey(claims)).empty());
  }
  for (const char* claims : {R"({"exp":1000})", R"({"exp":0})", R"({"exp":-1})"}) {
    CHECK(WhyInvalid(SignedKey(claims)).starts_with("it has expired"));
  }
  for (const char* claims : {R"({"nbf":1000.5})", R"({"nbf":1001})", R"({"nbf":1060})"}) {
    CHECK(WhyInvalid(SignedKey(claims)).empty());
  }
  CHECK(WhyInvalid(SignedKey(R"({"nbf":1061})")).starts_with("it is not valid yet"));
}

TEST_CASE("A search key's aud is ignored") {
  CHECK(WhyInvalid(SignedKey(R"({"aud":"other"})")).empty());
}

TEST_CASE("A search key is invalid if a claim would allow more than its signer meant") {
  const auto [claims, cause] = GENERATE(table<const char*, const char*>({
      {R"({"exp":1700000000000})", "not in milliseconds"},
      {R"({"collection":"shop","tags":[]})", "empty list"},
      {R"({"collection":"shop","tag":"team=red"})", "use the claim tags"},
      {R"({"collection":"shop","filters":"team:red"})", "use the claim tags"},
  }));
  CHECK_THAT(WhyInvalid(SignedKey(claims)), Catch::Contains(cause));
}

TEST_CASE("A claim of the wrong type invalidates a search key instead of widening it") {
  for (const char* claims :
       {R"({"exp":"2000"})", R"({"exp":null})", R"({"collection":null})", R"({"collection":7})",
        R"({"tags":"a=b"})", R"({"tags":["a=b",1]})", R"({"exp":1,"exp":2000})", "[]", "{"}) {
    INFO(claims);
    CHECK_FALSE(WhyInvalid(SignedKey(claims)).empty());
  }
}

TEST_CASE("The scope of a search key is its collection and tags") {
  const auto scope = TwoSecrets().Verify(SignedKey(R"({"collection":"shop","tags":["a=b"]})"), 1);
  REQUIRE(scope.ok());
  CHECK((*scope)->rules == std::vector<Grant::Rule>{{Permission::kSearch, "shop"}});
  CHECK((*scope)->tags == std::vector<std::string>{"a=b"});
}

TEST_CASE("A search key names 1 to 16 collections") {
  SearchScope scope;
  for (size_t count = 1; count <= 17; ++count) {
    scope.collections.push_back(StrCat("c", count));
    const auto grant = TwoSecrets().Verify(TwoSecrets().Sign(std::nullopt, scope), 1);
    CHECK((grant.ok() ? (*grant)->rules.size() : 0) == (count <= 16 ? count : 0));
  }
  CHECK_FALSE(WhyInvalid(SignedKey(R"({"collection":[]})")).empty());
  CHECK_FALSE(WhyInvalid(SignedKey(R"({"collection":["a",null]})")).empty());
}

TEST_CASE("A cached search key still expires, and never stands in for another") {
  const SearchKeys keys = TwoSecrets();
  for (uint64_t expires = 1; expires < 2'000; ++expires) {
    const std::string key = keys.Sign(expires);
    REQUIRE(keys.Verify(key, expires - 1).ok());
    REQUIRE_FALSE(keys.Verify(key, expires).ok());
    REQUIRE_FALSE(keys.Verify(key + "A", 0).ok());
  }
}

TEST_CASE("A search key beyond the size limit is invalid") {
  const std::string claims = StrCat(R"({"sub":")", std::string(kSearchKeyBytesMax, 'x'), R"("})");
  CHECK(WhyInvalid(SignedKey(claims)).starts_with("it is longer than"));
}

}  // namespace
}  // namespace trifecta::net

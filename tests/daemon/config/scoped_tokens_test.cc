// The format of scoped_token_file.
#include "daemon/config/scoped_tokens.h"

#include <string>

#include "daemon/cluster/access_token.h"
#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

TEST_CASE("Scoped tokens read alike with comments, tabs, CRLF, a byte order mark and UTF-16") {
  const ScopedTokens expected = {
      {"t", {.rules = {{net::Permission::kWrite, "a"}, {net::Permission::kRead, "b-", true}}}}};
  const std::string text = "# teams\r\n t\twrite  a # shop\r\n\r\nt read b-*";
  std::string little = "\xff\xfe", big = "\xfe\xff";
  for (const char c : text) {
    little += {c, '\0'};
    big += {'\0', c};
  }
  for (const std::string& bytes : {text, "\xef\xbb\xbf" + text, little, big}) {
    const Result<ScopedTokens> tokens = ParseScopedTokens(bytes);
    REQUIRE(tokens.ok());
    CHECK(*tokens == expected);
  }
  CHECK(ParseScopedTokens("")->empty());
}

TEST_CASE("A malformed line of scoped tokens is named by its number and not quoted") {
  for (const char* line :
       {"S3CRET", "S3CRET read", "S3CRET admin a", "a read S3CRET", "S3CRET read a,b",
        "S3CRET read *a", "S3CRET read a**", "S3CRET\x7f read a"}) {
    INFO(line);
    const std::string message =
        ParseScopedTokens(std::string("t read a\n") + line).status().message();
    CHECK(message.starts_with("line 2: "));
    CHECK(message.find("S3CRET") == std::string::npos);
  }
}

TEST_CASE("A scoped token that another file gives more rights is warned of") {
  const ScopedTokens scoped = *ParseScopedTokens("t read a");
  CHECK(WarningAboutTokens({{"full"}, {}, {}, {}, scoped}).empty());
  CHECK(
      WarningAboutTokens({{"full"}, {"t"}, {}, {}, scoped}).starts_with("a token in scoped_token"));
}

}  // namespace

}  // namespace trifecta::daemon

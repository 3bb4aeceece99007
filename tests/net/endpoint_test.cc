#include "net/endpoint.h"

#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

std::string Parsed(std::string_view text) {
  auto endpoint = ParseEndpoint(text);
  return endpoint.ok() ? endpoint->ToString() : endpoint.status().message();
}

TEST_CASE("a node's address is a host with or without port, IPv6 and scheme included") {
  CHECK(Parsed("db1") == "db1:8000");
  CHECK(Parsed("db1:9000") == "db1:9000");
  CHECK(Parsed("10.0.0.1:80") == "10.0.0.1:80");
  CHECK(Parsed("http://db1:9000/") == "db1:9000");
  CHECK(Parsed("https://db1/") == "https://db1:8000");
  CHECK(ParseEndpoint("https://[::1]:9000")->HostAndPort() == "[::1]:9000");
  CHECK(Parsed("::1") == "[::1]:8000");
  CHECK(Parsed("[::1]:9000") == "[::1]:9000");
  CHECK(Parsed("[fe80::1%eth0]") == "[fe80::1%eth0]:8000");
}

TEST_CASE("what is no address is refused with the reason") {
  CHECK(Parsed("") == "'' is not a valid node address: the host is missing; use HOST or HOST:PORT");
  for (std::string_view text : {":8000", "db1:", "db1:0", "db1:70000", "db1:80x", "[::1", "[::1]x",
                                "db 1", "db1/path", "https://", "http://", "ftp://db1"}) {
    INFO(text);
    CHECK_FALSE(ParseEndpoint(text).ok());
  }
}

std::string ParsedUrl(std::string_view text) {
  auto endpoint = ParseNodeUrl(text);
  return endpoint.ok() ? endpoint->ToString() : endpoint.status().message();
}

TEST_CASE("a URL with a path defaults to the scheme's port, and one without to 8000") {
  CHECK(ParsedUrl("http://site:81/words/") == "http://site:81/words");
  CHECK(ParsedUrl("http://site/words") == "http://site:80/words");
  CHECK(ParsedUrl("https://site/a/b:c@d//") == "https://site:443/a/b:c@d");
  CHECK(ParsedUrl("http://[::1]/w%20x/wörter") == "http://[::1]:80/w%20x/w%C3%B6rter");
  CHECK(ParsedUrl("http://site") == "site:8000");
  CHECK(ParsedUrl("https://site/") == "https://site:8000");
  CHECK(*ParseNodeUrl("http://site") == *ParseNodeUrl("site:8000"));
  CHECK(*ParseNodeUrl("http://site/a") != *ParseNodeUrl("http://site/b"));
}

TEST_CASE("an unusable URL is rejected with the reason") {
  const auto [text, reason] = GENERATE(table<std::string, std::string>({
      {"site:80/words", "a path requires a scheme"},
      {"ftp://site/words", "the scheme must be http or https"},
      {"http:///words", "the host is missing"},
      {"http://user@site/words", "the host contains invalid characters"},
      {"http://site:x/words", "the port must be a number"},
      {"http://site/words?a=b", "a query or fragment"},
      {"http://site/words/#top", "a query or fragment"},
      {"http://site/50%", "two hexadecimal digits"},
      {"http://site/a b", "must be percent-encoded"},
      {"http://site/a\r\nX:y", "must be percent-encoded"},
  }));
  CHECK(ParsedUrl(text).find(reason) != std::string::npos);
  CHECK(Parsed("http://site:80/words").find("a path is not allowed here") != std::string::npos);
}

TEST_CASE("an address to listen on may leave the port to the system") {
  CHECK(ParseEndpoint("db1:0", 0)->port == 0);
  CHECK(ParseEndpoint("db1:65536", 0).status().message() ==
        "'db1:65536' is not a valid node address: the port must be a number from 0 to 65535; use "
        "HOST or HOST:PORT");
}

TEST_CASE("loopback addresses are known as such") {
  CHECK(ParseEndpoint("localhost")->IsLoopback());
  CHECK(ParseEndpoint("127.0.0.1:1")->IsLoopback());
  CHECK(ParseEndpoint("127.1")->IsLoopback());
  CHECK(ParseEndpoint("::1")->IsLoopback());
  CHECK(ParseEndpoint("[0:0::0:1]:80")->IsLoopback());
  for (const char* other : {"10.0.0.1", "128.0.0.1", "::2", "0.0.0.0", "127.example.org", "127.",
                            "127.0.0.1.nip.io", "localhost.example.org"}) {
    INFO(other);
    CHECK_FALSE(ParseEndpoint(other)->IsLoopback());
  }
}

}  // namespace
}  // namespace trifecta::net

// add, del, get, search, count and dump, against a node with canned answers.
#include "tests/cmd/tool.h"
#include "tests/support/canned_server.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

using test::Answer;
using test::CannedAnswer;
using test::CannedRequest;
using test::CannedServer;

CannedServer::Handler Always(int status, std::string body) {
  return [=](const CannedRequest&) { return Answer(status, body); };
}

const CannedServer::Handler kCreated = Always(200, R"({"created":true,"deleted":true})");

TEST_CASE("a few words are added one by one, and the outcome is a note") {
  CannedServer server(kCreated);
  const ToolResult result = RunAt(server, {"add", "trial", "[x]"});
  CHECK(result.status == 0);
  CHECK(result.output.empty());
  CHECK(result.error == "2 added\n");
  REQUIRE(server.requests().size() == 2);
  CHECK(server.requests()[1].body == R"({"word":"[x]"})");
  CHECK(RunAt(server, {"add", "trial", "-q"}).error.empty());
}

TEST_CASE("a weight for words that are there already is told") {
  CannedServer server(Always(200, R"({"message":"","word":"w","created":false})"));
  CHECK(RunAt(server, {"add", "w", "--weight", "9"}).error ==
        "1 already present, weight set to 9\n");
  CHECK(RunAt(server, {"add", "w"}).error == "0 added, 1 already present\n");
}

TEST_CASE("del --prefix goes on after a timeout, and adds up the counts") {
  const bool is_exact = GENERATE(true, false);
  bool has_timed_out = false;
  CannedServer server([&](const CannedRequest& request) {
    if (request.method != "DELETE") return Answer(200, "{}");
    if (std::exchange(has_timed_out, true)) return Answer(200, R"({"deleted":2})");
    return Answer(504, std::string(R"({"type":"urn:trifecta:problem:timeout","code":"timeout",)"
                                   R"("retryable":true,"outcome":"unknown","deleted":5)") +
                           (is_exact ? "}" : R"(,"exhaustive":false})"));
  });
  const ToolResult result = RunAt(server, {"del", "--prefix", "a", "--yes", "--json"});
  CHECK(result.status == 0);
  CHECK(result.output ==
        (is_exact ? "{\"deleted\":7}\n" : "{\"deleted\":7,\"exhaustive\":false}\n"));
}

TEST_CASE("many words are one bulk request") {
  CannedServer server(
      Always(200, R"({"lines":5,"added":4,"existing":1,"rejected":0,"errors":[]})"));
  const ToolResult result = RunAt(server, {"add", "a", "b", "c", "d", "e"});
  CHECK(result.status == 0);
  CHECK(result.error == "4 added, 1 already present\n");
  REQUIRE(server.requests().size() == 1);
  CHECK(server.requests()[0].target == "/api/v1/bulk?op=add&on_error=skip&timeout=4000ms");
  CHECK(server.requests()[0].body == "a\nb\nc\nd\ne\n");
}

TEST_CASE("an invalid word is told by name; alone it is refused, beside others it is partial") {
  CannedServer server(kCreated);
  ToolResult result = RunAt(server, {"add", "bad\x01word"});
  CHECK(result.status == 4);
  CHECK(result.error ==
        "trifecta: 'bad\\x01word': control character U+0001 at byte 4 (words may not contain "
        "control characters)\n");
  CHECK(server.requests().empty());
  result = RunAt(server, {"add", "good", "bad\xff"});
  CHECK(result.status == 6);
  CHECK(result.error == "trifecta: 'bad\\xff': not valid UTF-8 at byte 4\n1 added\n");
  // JSON has its own escapes.
  CHECK(RunAt(server, {"add", "a\tb", "--json"}).output.find(R"("word":"a\tb")") !=
        std::string::npos);
  CHECK(RunAt(server, {"add", "a\xff", "--json"}).output.find(R"("word":"a\\xff")") !=
        std::string::npos);
}

TEST_CASE("a word that the node refuses is told by name too, one by one and in bulk") {
  CannedServer single(Always(422, R"({"code":"invalid_word","detail":"not in the lexicon"})"));
  ToolResult result = RunAt(single, {"add", "trial"});
  CHECK(result.status == 4);
  CHECK(result.error == "trifecta: 'trial': not in the lexicon\n");

  CannedServer bulk(Always(200, R"({"lines":5,"added":4,"existing":0,"rejected":1,)"
                                R"("errors":[{"line":3,"code":"invalid_word","detail":"no"}]})"));
  result = RunAt(bulk, {"add", "a", "b", "c", "d", "e"});
  CHECK(result.status == 6);
  CHECK(result.error == "trifecta: 'c': no\n4 added\n");
}

TEST_CASE("refused words that the answer does not list are counted") {
  CannedServer server(Always(200, R"({"lines":5,"added":1,"existing":0,"rejected":4,"errors":[)"
                                  R"({"line":2,"code":"invalid_word","detail":"not allowed"}]})"));
  const ToolResult result = RunAt(server, {"add", "a", "b", "c", "d", "e"});
  CHECK(result.status == 6);
  CHECK(result.error ==
        "trifecta: 'b': not allowed\ntrifecta: 3 more words were refused\n1 added\n");
  CHECK(RunAt(server, {"add", "a", "b", "c", "d", "e", "--json"}).output.find(R"("rejected":4)") !=
        std::string::npos);
}

TEST_CASE("with --json the outcome of add is one object") {
  CannedServer server(kCreated);
  const ToolResult result = RunAt(server, {"add", "good", "bad\xff", "--json"});
  CHECK(result.output ==
        "{\"added\":1,\"existing\":0,\"rejected\":1,\"errors\":[{\"word\":\"bad\\\\xff\","
        "\"code\":\"invalid_word\",\"detail\":\"not valid UTF-8 at byte 4\"}]}\n");
  CHECK(result.error.empty());
}

TEST_CASE("del says no when none of its words was there") {
  CannedServer gone(Always(404, R"({"code":"word_not_found"})"));
  ToolResult result = RunAt(gone, {"del", "nosuch"});
  CHECK(result.status == 1);
  CHECK(result.error == "0 deleted, 1 not found\n");
  CannedServer there(kCreated);
  CHECK(RunAt(there, {"del", "trial"}).status == 0);
  CHECK(there.requests()[0].method == "DELETE");
}

TEST_CASE("add - reads words from standard input, a line each") {
  CannedServer server([](const CannedRequest& request) {
    if (request.method == "GET") return Answer(200, R"({"nodes":[]})");
    return Answer(200, R"({"lines":2,"added":2,"existing":0,"rejected":0,"errors":[]})");
  });
  ToolResult result = RunAt(server, {"add", "-"}, {.input = "a\r\n\n{\"word\":\"b\"}\n"});
  CHECK(result.status == 0);
  CHECK(result.error == "2 added, 1 empty line\n");
  CHECK(server.requests().back().body == "a\n{\"word\":\"b\"}\n");
  result = RunAt(server, {"add", "-"}, {.input = "\x01\n"});
  CHECK(result.status == 4);
  CHECK(result.error.starts_with("trifecta: standard input:1: control character"));
  CHECK(RunAt(server, {"add", "-", "x"}).status == 2);
}

TEST_CASE("load takes an export as NDJSON as it is, and sends no last line") {
  CannedServer server([](const CannedRequest& request) {
    if (request.method == "GET") return Answer(200, R"({"nodes":[]})");
    return Answer(200, R"({"lines":1,"added":1,"existing":0,"rejected":0,"errors":[]})");
  });
  const std::string end = "{\"end\":true,\"count\":1}\n";
  CHECK(RunAt(server, {"load"}, {.input = "{\"word\":\"a\"}\n" + end}).status == 0);
  CHECK(server.requests().back().body == "{\"word\":\"a\"}\n");
  // One without words, too.
  const size_t before = server.requests().size();
  CHECK(RunAt(server, {"load"}, {.input = end}).status == 0);
  for (size_t i = before; i < server.requests().size(); ++i) {
    CHECK(server.requests()[i].body.empty());
  }
}

TEST_CASE("behind -- a dash is a word") {
  CannedServer server(kCreated);
  CHECK(RunAt(server, {"add", "--", "-", "-x", "--"}).status == 0);
  CHECK(RunAt(server, {"del", "--", "-", "-x", "--"}).status == 0);
  const auto requests = server.requests();
  REQUIRE(requests.size() == 6);
  const char* const words[] = {"-", "-x", "--"};
  for (size_t i = 0; i < 3; ++i) {
    CHECK(requests[i].body == R"({"word":")" + std::string(words[i]) + R"("})");
    CHECK(requests[3 + i].target ==
          "/api/v1/words?word=" + std::string(words[i]) + "&timeout=4000ms");
  }
  CHECK(RunAt(server, {"add", "-", "--", "x"}).status == 2);
  CHECK(RunAt(server, {"del", "-", "--", "x"}).status == 2);
}

TEST_CASE("get prints the words that are there, and says no when none is") {
  CannedServer server([](const CannedRequest& request) {
    if (request.target == "/api/v1/words?word=trial") return Answer(200, R"({"word":"trial"})");
    return Answer(404, R"({"code":"word_not_found"})");
  });
  ToolResult result = RunAt(server, {"get", "trial", "nosuch"});
  CHECK(result.status == 0);
  CHECK(result.output == "trial\n");
  CHECK(result.error == "'nosuch' was not found\n");
  CHECK(RunAt(server, {"get", "nosuch"}).status == 1);
  CHECK(RunAt(server, {"get", "trial", "nosuch", "--json"}).output ==
        "{\"words\":[{\"word\":\"trial\",\"found\":true,\"weight\":0},"
        "{\"word\":\"nosuch\",\"found\":false}]}\n");
}

TEST_CASE("search says how old the results of a search node that is cut off are") {
  CannedServer server([](const CannedRequest&) {
    return Answer(200, R"({"results":["trial"],"next":null})", "Trifecta-Staleness: 150000\r\n");
  });
  const ToolResult result = RunAt(server, {"search", "tria"});
  CHECK(result.status == 0);
  CHECK(result.output == "trial\n");
  CHECK(result.error.find("its results are 2 min 30 s old") != std::string::npos);
}

TEST_CASE("search prints a word a line, with -0 a NUL, and says no when there is none") {
  CannedServer server(Always(200, R"({"results":["trial","triathlon"],"next":null})"));
  ToolResult result = RunAt(server, {"search", "tria"});
  CHECK(result.status == 0);
  CHECK(result.output == "trial\ntriathlon\n");
  CHECK(result.error.empty());
  CHECK(RunAt(server, {"search", "tria", "-0"}).output == std::string("trial\0triathlon\0", 16));
  CHECK(RunAt(server, {"search", "tria", "--json"}).output ==
        "{\"results\":[\"trial\",\"triathlon\"],\"next\":null,\"complete\":true}\n");
  CannedServer empty(Always(200, R"({"results":[],"next":null})"));
  CHECK(RunAt(empty, {"search", "zzz"}).status == 1);
  CHECK(RunAt(empty, {"search", "zzz", "--json"}).output ==
        "{\"results\":[],\"next\":null,\"complete\":true}\n");
}

TEST_CASE("a pattern that finds nothing is told that a prefix needs none") {
  CannedServer server([](const CannedRequest& request) {
    return request.target.find("/count") == std::string::npos ? Answer(200, R"({"results":[]})")
                                                              : Answer(200, R"({"count":0})");
  });
  const std::string note = "note: '*' is not a wildcard; to match a prefix, run: trifecta ";
  CHECK(RunAt(server, {"search", "tri*"}).error == note + "search 'tri'\n");
  CHECK(RunAt(server, {"search", "tri*"}).status == 1);
  CHECK(RunAt(server, {"search", "tri.*"}).error == note + "search 'tri'\n");
  CHECK(RunAt(server, {"count", "tri*"}).error == note + "count 'tri'\n");
  CHECK(RunAt(server, {"search", "tri"}).error.empty());
}

TEST_CASE("a word that is there in another form of Unicode is named") {
  // Composed and decomposed: two forms that look the same, of one accent and of Korean.
  struct {
    const char *asked, *stored;
    bool is_same;
  } const rows[] = {{"cafe\u0301", "caf\u00e9", true},
                    {"caf\u00e9", "cafe\u0301", true},
                    {"caf\u00e9", "cafe\u0301s", false},
                    {"\ud55c\uad6d", "\u1112\u1161\u11ab\u1100\u116e\u11a8", true}};
  for (const auto& [asked, stored, is_same] : rows) {
    CannedServer server([stored = stored](const CannedRequest& request) {
      if (request.target.find("search") == std::string::npos) {
        return Answer(404, R"({"code":"word_not_found","detail":"not there"})");
      }
      const bool folded = request.target.find("fold=true") != std::string::npos;
      return Answer(200, folded ? std::string(R"({"results":[")") + stored + "\"]}"
                                : std::string(R"({"results":[]})"));
    });
    const std::string note =
        std::string("note: '") + stored +
        "' exists but uses a different Unicode normalization form (NFC or NFD)";
    const ToolResult got = RunAt(server, {"get", asked});
    CHECK(got.status == 1);
    CHECK((got.error.find(note) != std::string::npos) == is_same);
    const ToolResult searched = RunAt(server, {"search", asked});
    CHECK(searched.status == 1);
    CHECK(searched.error == note + "; --fold finds it\n");
  }
}

TEST_CASE("search goes from page to page, up to its limit") {
  CannedServer server([](const CannedRequest& request) {
    if (request.target.find("after=") == std::string::npos) {
      return Answer(200, R"({"results":["a","b"],"next":"b"})");
    }
    return Answer(200, R"({"results":["c"],"next":null})");
  });
  CHECK(RunAt(server, {"search", "", "--all"}).output == "a\nb\nc\n");
  CHECK(server.requests()[0].target == "/api/v1/search?q=&limit=1000");
  CHECK(server.requests()[1].target == "/api/v1/search?q=&limit=1000&after=b");
  CHECK(RunAt(server, {"search", "", "-n", "2", "--order", "desc", "--json"}).output ==
        "{\"results\":[\"a\",\"b\"],\"next\":\"b\",\"complete\":true}\n");
  CHECK(server.requests()[2].target == "/api/v1/search?q=&limit=2&order=desc");
  CHECK(RunAt(server, {"search", "", "-n", "2", "--all"}).status == 2);
}

TEST_CASE("the pages of search grow until the node refuses one") {
  CannedServer server([](const CannedRequest& request) {
    if (Mentions(request.target, "limit=100000"))
      return Answer(400, R"({"code":"invalid_argument"})");
    std::string body = R"({"results":["a")";
    for (int i = Mentions(request.target, "limit=10000") ? 10'000 : 1'000; i > 1; --i)
      body += R"(,"a")";
    return Answer(200, body + R"(],"next":"a"})");
  });
  CHECK(RunAt(server, {"search", "", "-n", "121000"}).output.size() == 2 * 121'000);
  std::string limits;
  for (size_t i = 0; i < 5; ++i) {
    const std::string target = server.requests()[i].target;
    limits += target.substr(target.find("&limit=") + 7) + ' ';
  }
  CHECK(limits == "1000 10000&after=a 100000&after=a 10000&after=a 10000&after=a ");
}

TEST_CASE("an incomplete answer of a search is partial") {
  CannedServer server(Always(200, R"({"results":["a"],"next":null,"complete":false})"));
  const ToolResult result = RunAt(server, {"search", "a"});
  CHECK(result.status == 6);
  CHECK(result.output == "a\n");
  CHECK(result.error.starts_with("trifecta: the result is incomplete"));
}

TEST_CASE("weights are printed behind a tab, and are what load reads") {
  CannedServer server([](const CannedRequest& request) {
    if (request.target.starts_with("/api/v1/words")) return Answer(200, R"({"weight":7})");
    return Answer(200, R"({"results":["b","a"],"weights":[9,7],"next":"7:a"})");
  });
  CHECK(RunAt(server, {"search", "", "-w", "-n", "2"}).output == "b\t9\na\t7\n");
  CHECK(RunAt(server, {"search", "", "-w", "-n", "2", "--json"}).output ==
        "{\"results\":[\"b\",\"a\"],\"weights\":[9,7],\"next\":\"7:a\",\"complete\":true}\n");
  CHECK(RunAt(server, {"get", "a", "--weights"}).output == "a\t7\n");
  CHECK(RunAt(server, {"increment", "a", "2"}).output == "a\t7\n");
}

TEST_CASE("an increment whose answer is lost is not repeated, and is said to be unsure") {
  CannedServer server(Always(
      503, R"({"code":"unavailable","retryable":true,"outcome":"unknown","detail":"late"})"));
  const ToolResult result = RunAt(server, {"increment", "a"});
  CHECK(result.status == 6);
  CHECK(result.error.starts_with("trifecta: 'a' may or may not have been counted: "));
}

TEST_CASE("count prints a number, and nothing found is 0 and no failure") {
  CannedServer server(Always(200, R"({"prefix":"tri","count":12345})"));
  CHECK(RunAt(server, {"count", "tri"}).output == "12345\n");
  CHECK(RunAt(server, {"count", "--json"}).output == "{\"prefix\":\"\",\"count\":12345}\n");
  CannedServer none(Always(200, R"({"prefix":"x","count":0})"));
  CHECK(RunAt(none, {"count", "x"}).status == 0);
}

TEST_CASE("a prefix that can be none is refused by name") {
  CannedServer server(kCreated);
  for (const char* command : {"search", "count", "dump"}) {
    const ToolResult result = RunAt(server, {command, "\x02"});
    CHECK(result.status == 4);
    CHECK(result.error.starts_with("trifecta: '\\x02': control character"));
  }
  CHECK(server.requests().empty());
}

// A node with the words a to d, whose first export is cut after two words, though its HTTP answer
// looks whole, as behind a proxy.
CannedAnswer CutExport(const CannedRequest& request) {
  if (request.target == "/api/v1/export?q=") {
    return Answer(200, "{\"word\":\"a\"}\n{\"word\":\"b\"}\n{\"wor");
  }
  if (request.target == "/api/v1/export?q=&after=b") {
    return Answer(200, "{\"word\":\"c\"}\n{\"word\":\"d\"}\n{\"end\":true,\"count\":2}\n");
  }
  return Answer(200, R"({"nodes":[]})");
}

TEST_CASE("dump prints every word, and goes on behind the last one when the stream is cut") {
  CannedServer whole([](const CannedRequest& request) {
    return request.target == "/api/v1/cluster"
               ? Answer(200, "{}")
               : Answer(200, "{\"word\":\"a\"}\n{\"word\":\"b\"}\n{\"end\":true,\"count\":2}\n");
  });
  CHECK(RunAt(whole, {"dump"}).output == "a\nb\n");
  CHECK(RunAt(whole, {"dump", "--json"}).output == "{\"words\":[\"a\",\"b\"],\"count\":2}\n");

  CannedServer cut(CutExport);
  const ToolResult result = RunAt(cut, {"dump"});
  CHECK(result.status == 0);
  CHECK(result.output == "a\nb\nc\nd\n");
}

TEST_CASE("a dump that cannot go on ends with 5, and says how far it came") {
  const bool refused = GENERATE(true, false);
  CannedServer cut([&](const CannedRequest& request) {
    if (request.target.find("after=") == std::string::npos) return CutExport(request);
    return refused ? Answer(500, R"({"detail":"broken"})") : Answer(200, "");
  });
  const ToolResult result = RunAt(cut, {"dump"});
  CHECK(result.status == 5);
  CHECK(result.output == "a\nb\n");
  CHECK(
      result.error.starts_with("trifecta: the dump is incomplete after 2 words: " + cut.address()));
}

TEST_CASE("search --desc is --order desc, and --after implies no order") {
  test::CannedServer server([](const test::CannedRequest&) {
    return test::Answer(200, R"({"results":["12:30"],"next":"12:30"})");
  });
  const auto query = [&](std::vector<std::string> options) {
    options.insert(options.begin(), {"search", "", "-n", "1"});
    CHECK(RunAt(server, options).status == 0);
    return server.requests().back().target.substr(std::string("/api/v1/search?q=&limit=1").size());
  };
  CHECK(query({"--desc"}) == "&order=desc");
  CHECK(query({"--desc", "--after", "trial"}) == "&after=trial&order=desc");
  CHECK(query({"--after", "trial"}) == "&after=trial");
  CHECK(query({"--after", "7:trial"}) == "&after=7%3Atrial");
  CHECK(query({"--after", "7:" + std::string(1024, 'a')}).starts_with("&after=7%3Aaaa"));
  CHECK(query({"--after", ""}).empty());
  CHECK(query({"--after", "trial", "--fold"}) == "&after=trial&fold=true");
  CHECK(RunAt(server, {"search", "", "--desc", "--order", "asc"}).status == 2);
}

TEST_CASE("an increment that a proxy fails is sent once, and ends with status 6") {
  const std::vector<std::string> command = GENERATE(
      std::vector<std::string>{"increment", "a"}, std::vector<std::string>{"load", "--increment"});
  std::atomic<int> writes = 0;
  test::CannedServer proxy([&](const test::CannedRequest& request) {
    if (request.method == "GET") return test::Answer(200, "{}");
    ++writes;
    return test::Answer(503, "Backend fetch failed", "Content-Type: text/html\r\n");
  });
  const ToolResult result = RunAt(proxy, command, {.input = "a\n"});
  CHECK(result.status == 6);
  CHECK(result.error.find("may or may not have been counted") != std::string::npos);
  CHECK(writes == 1);
}

}  // namespace
}  // namespace trifecta::cmd

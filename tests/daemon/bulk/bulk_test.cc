#include <atomic>
#include <functional>
#include <set>

#include "storage/base/mutex.h"
#include "tests/daemon/api/api_fixture.h"
#include "tests/net/http/http_server_fixture.h"
#include "tests/support/gzip.h"
#include "tests/support/raw_client.h"
#include "tests/support/zstd.h"

namespace trifecta::test {
namespace {

const Headers kText = {{"content-type", "text/plain"}};
const Headers kNdjson = {{"content-type", "application/x-ndjson"}};

std::string Numbered(int first, int last) {
  std::string text;
  for (int i = first; i <= last; ++i) text += "word" + std::to_string(i) + "\n";
  return text;
}

uint64_t WordCount(const Api& api) {
  const auto count = api.store.Count("");
  REQUIRE(count.ok());
  return *count;
}

// Makes the n-th write to the store (1: the first) fail, and says how many there were.
class FailingWrite {
 public:
  FailingWrite(Api* api, int n, Status status) {
    api->store.BeforeWrite([this, api, n, status] {
      if (++writes_ == n) api->store.FailWrites(status);
    });
  }
  int writes() const { return writes_; }

 private:
  std::atomic<int> writes_ = 0;
};

}  // namespace

TEST_CASE("A batch of a bulk load has the time of an ordinary request") {
  Api api;
  const auto load = [&] {
    return api.Call("POST", "/api/v1/bulk?op=add", "trial\ntribe\n", kText).status;
  };
  api.context.request_timeout = std::chrono::minutes(0);
  CHECK(load() == 504);
  CHECK(api.Words().empty());
  api.context.request_timeout = std::chrono::minutes(7);
  CHECK(load() == 200);
}

TEST_CASE("A bulk load answers with exact counters and costs a bad line alone") {
  Api api;
  api.store.Put({"there"});
  const auto response =
      api.Call("POST", "/api/v1/bulk?op=add", "one\nthere\r\ntwo\nbad\x01line\n\nthree", kText);
  CHECK(response.status == 200);
  CHECK(response.body ==
        "{\"lines\":6,\"added\":3,\"existing\":1,\"rejected\":1,\"errors\":[{\"line\":4,"
        "\"code\":\"invalid_word\",\"detail\":\"control character U+0001 at byte 4 "
        "(words may not contain control characters)\"}]}");
  CHECK(api.Words() == "one there three two");
}

TEST_CASE("A file whose lines curl has joined is refused with the option that keeps them") {
  Api api;
  const Headers form = {{"content-type", "application/x-www-form-urlencoded"}};
  const std::string joined(2000, 'x');
  CHECK(api.Call("POST", "/api/v1/bulk?op=add", joined, form).body.find("--data-binary") !=
        std::string::npos);
  CHECK(api.Call("POST", "/api/v1/bulk?op=add", joined, kText).body.find("--data-binary") ==
        std::string::npos);
}

TEST_CASE("A bulk delete counts what was there and what was missing") {
  Api api;
  api.store.Put({"a", "b", "c"});
  const auto response = api.Call("POST", "/api/v1/bulk?op=delete", "a\nb\nx\na\n", kText);
  CHECK(response.body == R"({"lines":4,"deleted":2,"missing":2,"rejected":0,"errors":[]})");
  CHECK(api.Words() == "c");
}

TEST_CASE("A word that comes twice in one body is added once") {
  Api api;
  const auto response = api.Call("POST", "/api/v1/bulk?op=add", "a\nb\na\na\n", kText);
  CHECK(response.body == R"({"lines":4,"added":2,"existing":2,"rejected":0,"errors":[]})");
}

TEST_CASE("An empty body adds nothing and is fine") {
  Api api;
  CHECK(api.Call("POST", "/api/v1/bulk?op=add", "", kText).body ==
        R"({"lines":0,"added":0,"existing":0,"rejected":0,"errors":[]})");
}

TEST_CASE("NDJSON lines are words too, and a bad one is told by its own code") {
  Api api;
  for (const char* type : {"application/x-ndjson", "application/ndjson", "Application/JSONL",
                           "application/x-ndjson; charset=UTF-8"}) {
    const auto response =
        api.Call("POST", "/api/v1/bulk", "{\"word\":\"a\"}\n{\"word\":\"\"}\n{\"wrod\":\"b\"}\n",
                 {{"content-type", type}});
    CHECK(response.status == 200);
    const auto json = Json(response);
    CHECK(json["lines"].number() == 3);
    CHECK(json["rejected"].number() == 2);
    CHECK(json["errors"].array()[0]["code"].string() == "invalid_word");
    CHECK(json["errors"].array()[1]["code"].string() == "bad_request");
    CHECK(json["errors"].array()[1]["line"].number() == 3);
  }
  CHECK(api.Words() == "a");
}

TEST_CASE(
    "Lines are taken as plain text, as a form's, or without a type, and other types are 415") {
  Api api;
  for (const char* type :
       {"text/plain", "text/plain;charset=\"utf-8\"", "", "application/x-www-form-urlencoded"}) {
    CHECK(api.Call("POST", "/api/v1/bulk", "a\n", {{"content-type", type}}).status == 200);
  }
  for (const char* type : {"application/json", "text/html", "text/plain; charset=iso-8859-1"}) {
    const auto response = api.Call("POST", "/api/v1/bulk", "a\n", {{"content-type", type}});
    CHECK(ProblemOf(response) == "415 unsupported_media_type");
  }
  CHECK(ProblemOf(api.Call("POST", "/api/v1/bulk", "a", {{"content-encoding", "br"}})) ==
        "415 unsupported_media_type");
}

TEST_CASE("A file that is packed or JSON is refused whole, unless its lines are said to be words") {
  const Headers none;
  const Headers form = {{"content-type", "application/x-www-form-urlencoded"}};
  const std::string packed[] = {Gzip("a\nb\n"), Zstd("a\nb\n"), "BZh91AY&SY\x01\nscrap\n"};
  for (const std::string& body : packed) {
    for (const Headers& headers : {none, form, kText}) {
      Api api;
      CHECK(ProblemOf(api.Call("POST", "/api/v1/bulk", body, headers)) ==
            "415 unsupported_media_type");
      CHECK(api.Words() == "");
    }
  }
  const std::string json[] = {"{\"word\":\"a\"}\n{\"word\":\"b\"}\n", "[\"a\",\"b\"]",
                              "[\n  \"a\"\n]\n"};
  for (const std::string& body : json) {
    for (const Headers& headers : {none, form}) {
      Api api;
      const auto response = api.Call("POST", "/api/v1/bulk", body, headers);
      CHECK(ProblemOf(response) == "415 unsupported_media_type");
      CHECK(response.body.find("text/plain") != std::string::npos);
      CHECK(api.Words() == "");
    }
    Api api;
    CHECK(Json(api.Call("POST", "/api/v1/bulk", body, kText))["rejected"].number() == 0);
  }
  Api api;
  CHECK(api.Call("POST", "/api/v1/bulk", "[\n]\n[a]\n{b}\nBZh\n", form).status == 200);
  CHECK(api.Words() == "BZh [ [a] ] {b}");
}

TEST_CASE("CSV is read by its header, and a bad row is named by its line") {
  const Headers csv = {{"content-type", "text/csv; header=present"}};
  Api api;
  const auto json =
      Json(api.Call("POST", "/api/v1/bulk?on_repeat=last",
                    "Report\nid,Query,Count\n1,\"a, b\",\"1,234\"\n2,c,x\n3,d,9\n4,d,7\n", csv));
  CHECK(json["lines"].number() == 6);
  CHECK(json["errors"].array().at(0)["line"].number() == 4);
  CHECK(json["ignored_columns"].array().at(0).string() == "id");
  CHECK(api.Words() == "a, b d");
  CHECK(api.store.Get("a, b")->weight == 1234);
  CHECK(api.store.Get("d")->weight == 7);
  for (const char* body : {"lamp,900\ndesk,70\n", "name,title\nlamp,Lamp\n"}) {
    CHECK(ProblemOf(api.Call("POST", "/api/v1/bulk", body, csv)) == "400 bad_request");
  }
  CHECK(api.Call("POST", "/api/v1/bulk", "", csv).status == 200);
  CHECK(api.Words() == "a, b d");
}

TEST_CASE("Rows between two stray quotes are stored from TSV, and reported from CSV") {
  const Headers csv = {{"content-type", "text/csv"}};
  Api api;
  const auto json = Json(api.Call("POST", "/api/v1/bulk",
                                  "name,note,count\na,\"new,4\nb,x,2\nc,27\",5\nd,x,1\n", csv));
  CHECK(json["errors"].array().at(0)["line"].number() == 4);
  CHECK(api.Words() == "d");
  CHECK(
      api.Call("POST", "/api/v1/bulk", "name\tnote\tcount\na\t\"new\t4\nb\tx\t2\nc\t27\"\t5\n", csv)
          .status == 200);
  REQUIRE(api.Words() == "a b c d");
  CHECK(api.store.Get("a")->weight == 4);
}

TEST_CASE("A table or counted words sent without a type are 415, but a list with commas is not") {
  const Headers form = {{"content-type", "application/x-www-form-urlencoded"}};
  std::string rows = "Report\nquery,count\n";
  for (int i = 0; i < 30'000; ++i) rows += "lamp,900\n";
  const std::string tables[] = {rows, "lamp,900\ndesk,70\n", "query\tcount\nlamp\t900\n",
                                "      2 lamp\n      1 desk\n", "word count\nlamp 900\n"};
  Api api;
  for (const std::string& body : tables) {
    const auto response = api.Call("POST", "/api/v1/bulk", body, form);
    CHECK(ProblemOf(response) == "415 unsupported_media_type");
    CHECK(response.body.find("--data-binary") == std::string::npos);
  }
  CHECK(api.Words() == "");
  for (const char* body : {"Paris, TX\nAustin, TX\n", "a,1\t5\nb,2\t7\n", "iphone 15\nps 5\n"}) {
    CHECK(api.Call("POST", "/api/v1/bulk", body, form).status == 200);
  }
  CHECK(api.Call("POST", "/api/v1/bulk", "a\tx\nb\t1\nc\t2\n", kText).status == 200);
}

TEST_CASE("An upload of another type is refused before any of it was sent") {
  Api api;
  auto server = net::HttpServer::Listen(net::QuietOptions(), daemon::ApiRoutes(api.context));
  REQUIRE(server.ok());
  (*server)->Serve();
  RawClient client((*server)->port());
  client.Send(
      "POST /api/v1/bulk HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: text/html\r\n"
      "Content-Length: 1000000000\r\n\r\n");
  CHECK(client.Read().status == 415);
}

TEST_CASE("A gzip body of several members is loaded as one") {
  Api api;
  const auto response = api.Call("POST", "/api/v1/bulk", Gzip("a\nb") + Gzip("c\nd\n"),
                                 {{"content-type", "text/plain"}, {"content-encoding", "GZIP"}});
  CHECK(response.body == R"({"lines":3,"added":3,"existing":0,"rejected":0,"errors":[]})");
  CHECK(api.Words() == "a bc d");
}

TEST_CASE("A zstd body is loaded, and where it is cut or damaged the answer says what is stored") {
  const Headers zstd = {{"content-encoding", "zstd"}};
  Api api;
  CHECK(api.Call("POST", "/api/v1/bulk", Zstd("a\nb") + Zstd("c\nd\n"), zstd).body ==
        R"({"lines":3,"added":3,"existing":0,"rejected":0,"errors":[]})");
  CHECK(api.Words() == "a bc d");

  std::string text;
  for (int i = 0; i < 300'000; ++i) text += std::to_string(static_cast<int>(i * 7919U)) + "\n";
  const std::string packed = Zstd(text);
  std::string damaged = packed;
  damaged[packed.size() * 3 / 4] ^= 0x55;
  for (const std::string& body : {packed.substr(0, packed.size() * 3 / 4), damaged}) {
    Api other;
    const auto response = other.Call("POST", "/api/v1/bulk", body, zstd);
    CHECK(ProblemOf(response) == "400 bad_request");
    CHECK(std::string(Json(response)["detail"].string()).starts_with("the body, at byte "));
    const uint64_t durable = Json(response)["durable_through_line"].number();
    CHECK(durable > 0);
    CHECK(Json(response)["added"].number() == durable);
    CHECK(other.store.Stats().words == durable);
  }
}

TEST_CASE("At most 100 bad lines are listed, and all are counted") {
  Api api;
  std::string text;
  for (int i = 0; i < 250; ++i) text += "bad\x7f\n";
  const auto json = Json(api.Call("POST", "/api/v1/bulk", text + "good\n", kText));
  CHECK(json["rejected"].number() == 250);
  CHECK(json["errors"].array().size() == 100);
  CHECK(json["errors"].array()[99]["line"].number() == 100);
  CHECK(json["added"].number() == 1);
}

TEST_CASE("on_error=stop answers 422 and stores nothing after the bad line") {
  Api api;
  const auto response =
      api.Call("POST", "/api/v1/bulk?op=add&on_error=stop", "a\nb\n\x02\nc\nd\n", kText);
  CHECK(ProblemOf(response) == "422 invalid_word");
  const auto json = Json(response);
  CHECK(json["lines"].number() == 3);
  CHECK(json["added"].number() == 2);
  CHECK(json["rejected"].number() == 1);
  CHECK(json["errors"].array()[0]["line"].number() == 3);
  CHECK(json["detail"].string().starts_with("line 3: control character U+0002"));
  CHECK(api.Words() == "a b");
}

TEST_CASE("on_error=stop counts exactly however many batches come before the bad line") {
  Api api;
  const std::string text = Numbered(1, 35'000) + "\x02\n" + Numbered(40'000, 60'000);
  const auto json = Json(api.Call("POST", "/api/v1/bulk?on_error=stop", text, kText));
  CHECK(json["lines"].number() == 35'001);
  CHECK(json["added"].number() == 35'000);
  CHECK(WordCount(api) == 35'000);
}

TEST_CASE("A long body is stored in batches of one version each, whole and counted exactly") {
  Api api;
  const auto response =
      api.Call("POST", "/api/v1/bulk", Numbered(1, 55'555) + Numbered(1, 1'000), kText);
  CHECK(response.body ==
        R"({"lines":56555,"added":55555,"existing":1000,"rejected":0,"errors":[]})");
  CHECK(WordCount(api) == 55'555);
  storage::Page page;
  REQUIRE(api.store.Search({.prefix = "", .after = {}, .limit = 10'000}, &page).ok());
  std::set<uint64_t> versions;
  for (size_t i = 0; i < page.size(); ++i) versions.insert(page.entry(i).version.time);
  CHECK(versions.size() <= 6);
}

TEST_CASE("A batch that cannot be stored ends the load with 503 and says how far it came") {
  for (const int n : {1, 2, 3}) {
    Api api;
    FailingWrite failing(&api, n, {StatusCode::kUnavailable, "1 of 2 owners answered"});
    const auto response = api.Call("POST", "/api/v1/bulk", Numbered(1, 60'000), kText);
    CHECK(ProblemOf(response) == "503 unavailable");
    CHECK_FALSE(HeaderOf(response, "Retry-After").empty());
    const auto json = Json(response);
    const uint64_t stored = 10'000 * (n - 1);
    CHECK(json["outcome"].string() == "unknown");
    CHECK(json["durable_through_line"].number() == stored);
    CHECK(json["added"].number() == stored);
    CHECK(json["lines"].number() > stored);
    CHECK(WordCount(api) == stored);
    CHECK(failing.writes() == n);
  }
}

TEST_CASE("Increments may be sent again only where no batch was counted") {
  for (const int n : {1, 2}) {
    Api api;
    FailingWrite failing(&api, n, {StatusCode::kUnavailable, "too many open files"});
    const auto response = api.Call("POST", "/api/v1/bulk?op=increment", Numbered(1, 15'000), kText);
    CHECK(ProblemOf(response) == "503 unavailable");
    CHECK(Json(response)["retryable"].boolean() == (n == 1));
    CHECK(Json(response)["outcome"].is_null() == (n == 1));
    CHECK(Json(response)["durable_through_line"].number() == 10'000u * (n - 1u));
  }
}

TEST_CASE("A full disk ends the load with 507, and what was stored stays") {
  Api api;
  FailingWrite failing(&api, 2, {StatusCode::kDiskFull, "no space left on device"});
  const auto response = api.Call("POST", "/api/v1/bulk", Numbered(1, 15'000), kText);
  CHECK(ProblemOf(response) == "507 disk_full");
  CHECK(Json(response)["durable_through_line"].number() == 10'000);
  CHECK(Json(response)["outcome"].is_null());
  CHECK(WordCount(api) == 10'000);
}

TEST_CASE("The next batch is read while the one before is being stored") {
  Api api;
  Mutex mutex;
  Condition changed;
  bool read_on = false;
  // The second half of the body is given only from within the first write.
  class TwoHalves : public net::BodyReader {
   public:
    TwoHalves(std::string text, std::function<void()> between)
        : text_(std::move(text)), between_(std::move(between)) {}
    Result<size_t> Read(std::span<char> buffer) override {
      if (at_ > 0 && between_) std::exchange(between_, nullptr)();
      const size_t size = std::min(buffer.size(), text_.size() - at_);
      std::copy_n(text_.data() + at_, size, buffer.data());
      at_ += size;
      return size;
    }

   private:
    const std::string text_;
    std::function<void()> between_;
    size_t at_ = 0;
  };
  api.store.BeforeWrite([&] {
    MutexLock lock(&mutex);
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    while (!read_on && changed.WaitUntil(&mutex, end)) {
    }
    CHECK(read_on);
  });
  std::string body;
  for (int i = 0; i < 10'000; ++i) body += "a\n";
  TwoHalves halves(body + std::string(70'000, '\n') + "b\n", [&] {
    MutexLock lock(&mutex);
    read_on = true;
    changed.NotifyAll();
  });
  const auto response = api.CallWith("POST", "/api/v1/bulk", &halves, kText);
  CHECK(Json(response)["added"].number() == 2);
}

TEST_CASE("A client that goes away leaves what was stored, and half a line is never stored") {
  Api api;
  const std::string text = Numbered(1, 10'000) + "one more\nhalf";
  PiecewiseBody body(text, 1000, {StatusCode::kCancelled, "the client went away"});
  const auto response = api.CallWith("POST", "/api/v1/bulk", &body, kText);
  CHECK(response.status == 400);
  const auto half = api.store.Get("half");
  REQUIRE(half.ok());
  CHECK_FALSE(half->known);
}

TEST_CASE("Increments that break off after a part was counted are not retryable") {
  const StatusCode code = GENERATE(StatusCode::kTimeout, StatusCode::kUnavailable);
  const auto is_retryable = [code](std::string_view op, int lines) {
    Api api;
    const std::string text = Numbered(1, lines);
    PiecewiseBody body(text, 1000, {code, "why"});
    const auto response = api.CallWith("POST", StrCat("/api/v1/bulk?op=", op), &body, kText);
    const bool retryable = Json(response)["retryable"].boolean();
    CHECK(Json(response)["outcome"].is_null() == retryable);
    return retryable;
  };
  CHECK_FALSE(is_retryable("increment", 30'000));
  CHECK(is_retryable("increment", 2));
  CHECK(is_retryable("add", 30'000));
}

TEST_CASE("A body that breaks off is told by its reason, with what was stored until then") {
  for (const auto& [code, problem] : {std::pair{StatusCode::kTimeout, "408 request_timeout"},
                                      std::pair{StatusCode::kTooLarge, "413 too_large"},
                                      std::pair{StatusCode::kInvalidArgument, "400 bad_request"}}) {
    Api api;
    PiecewiseBody body("a\nb\n", 2, {code, "the reason"});
    const auto response = api.CallWith("POST", "/api/v1/bulk", &body, kText);
    CHECK(ProblemOf(response) == problem);
    CHECK(Json(response)["durable_through_line"].number() == Json(response)["added"].number());
  }
  Api api;
  CHECK(ProblemOf(api.Call("POST", "/api/v1/bulk", Gzip("a\nb\n").substr(0, 15),
                           {{"content-encoding", "gzip"}})) == "400 bad_request");
}

TEST_CASE("Bad parameters of a bulk load are refused before anything is stored") {
  Api api;
  for (const char* query :
       {"op=upsert", "on_error=ignore", "consistency=2", "ops=add", "batch=5"}) {
    CHECK(ProblemOf(api.Call("POST", std::string("/api/v1/bulk?") + query, "a\n", kText)) ==
          "400 bad_request");
  }
  CHECK(api.Words().empty());
}

TEST_CASE("Words outside the lexicon are bad lines of a bulk add") {
  Api api;
  api.members.allowed = "abc";
  const auto json = Json(api.Call("POST", "/api/v1/bulk", "abc\nabx\n", kText));
  CHECK(json["added"].number() == 1);
  CHECK(json["errors"].array()[0]["line"].number() == 2);
}

TEST_CASE("A bulk request sets weights, or adds to them") {
  Api api;
  CHECK(
      api.Call("POST", "/api/v1/bulk", "trial\t120\ntribe\nx\ty\n", kText)
          .body.starts_with(
              R"({"lines":3,"added":2,"existing":0,"rejected":1,"errors":[{"line":3,"code":"invalid_weight")"));
  CHECK(api.Call("POST", "/api/v1/bulk?op=increment&existing=true", "trial\ntrial\t2\nnew\n", kText)
            .body == R"({"lines":3,"added":0,"existing":2,"missing":1,"rejected":0,"errors":[]})");
  CHECK(api.Call("GET", "/api/v1/words/trial").body == R"({"word":"trial","weight":123})");
  CHECK(api.Call("POST", "/api/v1/bulk?op=increment", "new\nnew\n", kText).body ==
        R"({"lines":2,"added":1,"existing":1,"rejected":0,"errors":[]})");
}

TEST_CASE("A timeout ends a bulk load whose lines never fill a batch") {
  // Repeats its text for ever.
  class EndlessBody : public net::BodyReader {
   public:
    explicit EndlessBody(std::string text) : text_(std::move(text)) {}
    Result<size_t> Read(std::span<char> buffer) override {
      const size_t size = text_.copy(buffer.data(), buffer.size(), offset_);
      offset_ = (offset_ + size) % text_.size();
      return size;
    }

   private:
    const std::string text_;
    size_t offset_ = 0;
  };
  const std::string text = GENERATE("\n", "bad\x01\n", "no line end");
  const bool compressed = GENERATE(false, true);
  Api api;
  EndlessBody body(compressed ? Zstd(text) : text);
  const auto response = api.CallWith("POST", "/api/v1/bulk?op=increment&timeout=20ms", &body,
                                     {{"content-encoding", compressed ? "zstd" : "identity"}});
  CHECK(ProblemOf(response) == "504 timeout");
  CHECK(response.body.find("\"durable_through_line\":0") != std::string::npos);
  CHECK(Json(response)["outcome"].is_null());  // nothing was counted
  CHECK(Json(response)["retryable"].boolean());
}

TEST_CASE("A timeout ends a stalled upload, and the response says what is stored") {
  Api api;
  net::HttpServerOptions options = net::QuietOptions();
  options.least_rate = 0;  // only the timeout can end it
  auto server = net::HttpServer::Listen(options, daemon::ApiRoutes(api.context));
  REQUIRE(server.ok());
  (*server)->Serve();
  RawClient client((*server)->port());
  client.Send(
      "POST /api/v1/bulk?op=increment&timeout=2s HTTP/1.1\r\nHost: 127.0.0.1\r\n"
      "Content-Length: 1000000000\r\n\r\n" +
      Numbered(1, 15'000));
  const RawAnswer answer = client.Read();
  REQUIRE(net::ProblemOf(answer) == "504 timeout");
  const JsonValue json = *ParseJson(answer.body);
  CHECK(json["durable_through_line"].number() == 10'000);
  CHECK(WordCount(api) == 10'000);
  CHECK(json["outcome"].string() == "unknown");
  CHECK_FALSE(json["retryable"].boolean());
}

TEST_CASE("Every Content-Encoding line counts") {
  Api api;
  const Headers twice = {{"content-encoding", "gzip"}, {"content-encoding", "zstd"}};
  CHECK(ProblemOf(api.Call("POST", "/api/v1/bulk", Zstd(Gzip("a\n")), twice)) ==
        "415 unsupported_media_type");
  CHECK(api.Words().empty());
}

}  // namespace trifecta::test

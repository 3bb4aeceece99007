#include "daemon/api/routes.h"
#include "tests/daemon/api/api_fixture.h"
#include "tests/support/gzip.h"
#include "tests/support/zstd.h"

namespace trifecta::test {
TEST_CASE("Adding a word says whether it was new") {
  Api api;
  const auto first = api.Call("POST", "/api/v1/words", R"({"word":"trial"})");
  CHECK(first.status == 200);
  CHECK(first.content_type == "application/json; charset=utf-8");
  CHECK(first.body ==
        R"({"message":"Added 'trial' to Trifecta db","word":"trial","created":true})");
  const auto again = api.Call("POST", "/api/v1/words", R"({"word":"trial"})");
  CHECK(again.body ==
        R"({"message":"Added 'trial' to Trifecta db","word":"trial","created":false})");
  CHECK(api.Words() == "trial");
}

TEST_CASE("Deleting a word says so, and a word that is not there is 404") {
  Api api;
  api.store.Put({"trial"});
  const auto gone = api.Call("DELETE", "/api/v1/words", R"({"word":"trial"})");
  CHECK(gone.status == 200);
  CHECK(gone.body ==
        R"({"message":"Removed 'trial' from Trifecta db","word":"trial","deleted":true})");
  CHECK(ProblemOf(api.Call("DELETE", "/api/v1/words", R"({"word":"trial"})")) ==
        "404 word_not_found");
}

TEST_CASE("Deleting a word that is not there stores its tombstone all the same") {
  Api api;
  CHECK(ProblemOf(api.Call("DELETE", "/api/v1/words/trial")) == "404 word_not_found");
  const auto found = api.store.Get("trial");
  REQUIRE(found.ok());
  CHECK(found->known);
  CHECK_FALSE(found->live());
  CHECK(found->version.node == 1);
  CHECK(found->version.time > 0);
}

TEST_CASE("Deleting a word that is not there is 503, not 404, where it cannot be stored") {
  Api api;
  api.store.FailWrites({StatusCode::kUnavailable, "1 of 2 owners answered"});
  CHECK(ProblemOf(api.Call("DELETE", "/api/v1/words/trial")) == "503 unavailable");
}

TEST_CASE("A word in the path is added, asked for and deleted") {
  Api api;
  CHECK(ProblemOf(api.Call("GET", "/api/v1/words/trial")) == "404 word_not_found");
  CHECK(api.Call("PUT", "/api/v1/words/trial").body ==
        R"({"message":"Added 'trial' to Trifecta db","word":"trial","created":true})");
  const auto found = api.Call("GET", "/api/v1/words/trial");
  CHECK(found.status == 200);
  CHECK(found.body == R"({"word":"trial","weight":0})");
  CHECK(api.Call("DELETE", "/api/v1/words/trial").status == 200);
  CHECK(ProblemOf(api.Call("GET", "/api/v1/words/trial")) == "404 word_not_found");
}

TEST_CASE("PUT takes a weight or increment from its body, as POST does, and no other word") {
  Api api;
  const auto weight = [&api] {
    return Json(api.Call("GET", "/api/v1/words/trial"))["weight"].number();
  };
  for (const char* target : {"/api/v1/words/trial", "/api/v1/words?word=trial"}) {
    CHECK(api.Call("PUT", target, R"({"weight":5})").status == 200);
    CHECK(weight() == 5);
    CHECK(api.Call("PUT", target, R"({"word":"trial","increment":1})").status == 200);
    CHECK(weight() == 6);
    CHECK(api.Call("PUT", target, "{}").status == 200);
    CHECK(weight() == 6);
    for (const char* body : {R"({"word":"zebra","weight":1})", R"({"weight":1,"increment":1})",
                             R"({"count":1})", "weight=1"}) {
      CHECK(ProblemOf(api.Call("PUT", target, body)) == "400 bad_request");
    }
    CHECK(ProblemOf(api.Call("PUT", target, R"({"weight":-1})")) == "422 invalid_weight");
  }
  CHECK(ProblemOf(api.Call("PUT", "/api/v1/words/trial?weight=1", R"({"weight":2})")) ==
        "400 bad_request");
  CHECK(weight() == 6);
  CHECK(api.Words() == "trial");
}

TEST_CASE("A word in the query is added, asked for and deleted, whatever a path would make of it") {
  Api api;
  for (const char* word : {"https%3A%2F%2Fx.org%2F%2Fa", "..", "a%2Bb+c", "%25"}) {
    INFO(word);
    const std::string target = std::string("/api/v1/words?word=") + word;
    CHECK(ProblemOf(api.Call("GET", target)) == "404 word_not_found");
    CHECK(api.Call("PUT", target).status == 200);
    CHECK(api.Call("GET", target).status == 200);
    CHECK(api.Call("HEAD", target).status == 200);
    CHECK(api.Call("DELETE", target).status == 200);
    CHECK(ProblemOf(api.Call("GET", target)) == "404 word_not_found");
  }
  CHECK(api.Call("PUT", "/api/v1/words?word=https%3A%2F%2Fx.org%2F%2Fa").status == 200);
  CHECK(api.Words() == "https://x.org//a");
  CHECK(ProblemOf(api.Call("GET", "/api/v1/words?word=")) == "422 invalid_word");
  CHECK(ProblemOf(api.Call("GET", "/api/v1/words")) == "400 bad_request");
  CHECK(ProblemOf(api.Call("PUT", "/api/v1/words")) == "400 bad_request");
}

TEST_CASE("A delete that does not say how long its body is gets 411, unless it needs none") {
  Api api;
  const net::Route* route = api.router->Find("DELETE", "/api/v1/words").route;
  net::HttpHead head;
  head.method = "DELETE";
  net::Response refusal;
  CHECK_FALSE(route->admit(head, refusal));
  CHECK(ProblemOf(refusal) == "411 length_required");
  CHECK(refusal.close);
  head.query = "word=a";
  CHECK(route->admit(head, refusal));
  head.query = "";
  head.chunked = true;
  CHECK(route->admit(head, refusal));
}

TEST_CASE("A word keeps its bytes whatever they are: slashes, quotes, blanks, other scripts") {
  Api api;
  CHECK(api.Call("PUT", "/api/v1/words/a%2Fb%20%22c%22%5C").status == 200);
  CHECK(api.Call("GET", "/api/v1/words/a%2Fb%20%22c%22%5C").body ==
        R"({"word":"a/b \"c\"\\","weight":0})");
  CHECK(api.Call("POST", "/api/v1/words", R"({"word":" Z\u00fcrich \ud83d\ude42 "})").status ==
        200);
  CHECK(api.Call("GET", "/api/v1/words/%20Z%C3%BCrich%20%F0%9F%99%82%20").status == 200);
}

TEST_CASE("A body is read as JSON whatever its Content-Type says") {
  Api api;
  for (const char* type : {"application/x-www-form-urlencoded", "text/plain", "image/png", ""}) {
    CHECK(
        api.Call("POST", "/api/v1/words", R"({"word":"trial"})", {{"content-type", type}}).status ==
        200);
  }
}

TEST_CASE("A body may be gzip or zstd, and no other coding") {
  Api api;
  CHECK(api.Call("DELETE", "/api/v1/words", Zstd(R"({"word":"trial"})"),
                 {{"content-encoding", "zstd"}})
            .status == 404);
  const Headers gzip = {{"content-encoding", "gzip"}};
  CHECK(api.Call("POST", "/api/v1/words", Gzip(R"({"word":"trial"})"), gzip).status == 200);
  CHECK(api.Words() == "trial");
  CHECK(ProblemOf(api.Call("POST", "/api/v1/words", "x", {{"content-encoding", "br"}})) ==
        "415 unsupported_media_type");
  CHECK(ProblemOf(api.Call("POST", "/api/v1/words", "x", {{"content-encoding", "gzip"}})) ==
        "400 bad_request");
}

TEST_CASE("A body that is not one word object is 400") {
  Api api;
  for (const char* body :
       {"", "trial", "{}", "[]", R"({"word":1})", R"({"word":"a","word":"b"})",
        R"({"word":"a"}{"word":"b"})", R"({"word":"a","x":1})", "{\"word\":\"\xff\"}"}) {
    INFO("body " << body);
    CHECK(ProblemOf(api.Call("POST", "/api/v1/words", body)) == "400 bad_request");
    CHECK(ProblemOf(api.Call("DELETE", "/api/v1/words", body)) == "400 bad_request");
  }
  CHECK(api.Words().empty());
}

TEST_CASE("A word that breaks the rules is 422 and says where") {
  Api api;
  for (const char* body :
       {R"({"word":""})", R"({"word":"a\u0000b"})", R"({"word":"a\nb"})", R"({"word":"\u007f"})"}) {
    INFO("body " << body);
    CHECK(ProblemOf(api.Call("POST", "/api/v1/words", body)) == "422 invalid_word");
  }
  CHECK(ProblemOf(api.Call("PUT", "/api/v1/words/a%00")) == "422 invalid_word");
  CHECK(ProblemOf(api.Call("GET", "/api/v1/words/a%FF")) == "422 invalid_word");
  const std::string long_word(1025, 'x');
  CHECK(ProblemOf(api.Call("PUT", "/api/v1/words/" + long_word)) == "422 invalid_word");
  CHECK(api.Call("PUT", "/api/v1/words/" + long_word.substr(1)).status == 200);
  const auto json = Json(api.Call("POST", "/api/v1/words", R"({"word":"ab\u0001"})"));
  CHECK(json["detail"].string().find("U+0001 at byte 3") != std::string_view::npos);
  CHECK_FALSE(json["retryable"].boolean());
}

TEST_CASE("A body above 64 KiB is 413, also when it was smaller before it was unpacked") {
  Api api;
  const std::string body = R"({"word":"a"})" + std::string(64 * 1024, ' ');
  CHECK(ProblemOf(api.Call("POST", "/api/v1/words", body)) == "413 too_large");
  CHECK(ProblemOf(api.Call("POST", "/api/v1/words", Gzip(body), {{"content-encoding", "gzip"}})) ==
        "413 too_large");
  CHECK(api.Call("POST", "/api/v1/words", body.substr(0, 64 * 1024)).status == 200);
}

TEST_CASE("A word outside the lexicon is refused, but one from before may be deleted") {
  Api api;
  api.members.allowed = "abcé";
  api.store.Put({"xyz"});
  CHECK(api.Call("PUT", "/api/v1/words/cab%C3%A9").status == 200);
  const auto refused = api.Call("PUT", "/api/v1/words/abx");
  CHECK(ProblemOf(refused) == "422 invalid_word");
  CHECK(Json(refused)["detail"].string().find("'x' at byte 3") != std::string_view::npos);
  CHECK(api.Call("DELETE", "/api/v1/words/xyz").status == 200);
}

TEST_CASE("Every consistency is met by one node, and others are refused") {
  Api api;
  for (const char* consistency : {"one", "quorum", "all"}) {
    const std::string query = std::string("?consistency=") + consistency;
    CHECK(api.Call("PUT", "/api/v1/words/trial" + query).status == 200);
    CHECK(api.Call("GET", "/api/v1/words/trial" + query).status == 200);
    CHECK(api.Call("DELETE", "/api/v1/words/trial" + query).status == 200);
  }
  const auto refused = api.Call("PUT", "/api/v1/words/trial?consistency=qorum");
  CHECK(ProblemOf(refused) == "400 bad_request");
  CHECK(Json(refused)["detail"].string() ==
        "consistency='qorum': expected quorum, one or all; did you mean 'quorum'?");
}

TEST_CASE("A write that failed says whether a part of it may be stored") {
  struct Row {
    StatusCode code;
    const char* problem;
    const char* outcome;
  };
  for (const Row& row : {Row{StatusCode::kUnavailable, "503 unavailable", "unknown"},
                         Row{StatusCode::kIoError, "503 unavailable", "unknown"},
                         Row{StatusCode::kDataDamaged, "503 unavailable", ""},
                         Row{StatusCode::kDiskFull, "507 disk_full", ""}}) {
    Api api;
    api.store.FailWrites({row.code, "the reason"});
    for (const char* method : {"PUT", "DELETE"}) {
      const auto response = api.Call(method, "/api/v1/words/trial");
      CHECK(ProblemOf(response) == row.problem);
      CHECK(Json(response)["outcome"].string() == row.outcome);
      CHECK(Json(response)["detail"].string() == "the reason");
      CHECK((HeaderOf(response, "Retry-After").empty() == (response.status != 503)));
    }
  }
}

TEST_CASE("An increment that failed says whether it may be sent again") {
  Api api;
  const auto increment = [&api] {
    return api.Call("POST", "/api/v1/words", R"({"word":"trial","increment":1})");
  };
  api.store.FailWrites({StatusCode::kIoError, "the log failed"});
  const auto unsure = increment();
  CHECK(ProblemOf(unsure) == "503 unavailable");
  CHECK(Json(unsure)["outcome"].string() == "unknown");
  CHECK_FALSE(Json(unsure)["retryable"].boolean());

  api.store.FailWrites({StatusCode::kUnavailable, "too many open files"});
  const auto refused = increment();
  CHECK(ProblemOf(refused) == "503 unavailable");
  CHECK(Json(refused)["outcome"].is_null());
  CHECK(Json(refused)["retryable"].boolean());

  api.store.FailWrites(Status::Ok());
  api.deadline = std::chrono::steady_clock::time_point::min();
  const auto late = increment();
  CHECK(ProblemOf(late) == "504 timeout");
  CHECK(Json(late)["outcome"].is_null());
  CHECK(Json(late)["retryable"].boolean());
  CHECK(api.Words().empty());
}

TEST_CASE("Reads go on while writes are refused for a full disk") {
  Api api;
  api.store.Put({"trial"});
  api.store.FailWrites({StatusCode::kDiskFull, "no space left"});
  CHECK(api.Call("PUT", "/api/v1/words/more").status == 507);
  CHECK(api.Call("GET", "/api/v1/words/trial").status == 200);
}

TEST_CASE("timeout= bounds any request, and must be a time") {
  Api api;
  api.store.Put({"trial"});
  for (const char* target : {"/search?q=t", "/api/v1/search?q=t", "/api/v1/count?q=t", "/nodes?",
                             "/api/v1/words?word=trial", "/api/v1/export?", "/api/v1/cluster?"}) {
    INFO(target);
    CHECK(api.Call("GET", target + std::string("&timeout=60s")).status == 200);
    for (const char* bad : {"", "5", "0ms", "-1s", "1h", "99999999999s", "s"}) {
      CHECK(ProblemOf(api.Call("GET", target + std::string("&timeout=") + bad)) ==
            "400 bad_request");
    }
  }
  // A request that waited a second for its turn has nothing left of its 200 ms.
  const net::Route& route = *api.router->Find("PUT", "/api/v1/words").route;
  PiecewiseBody body("");
  net::Request request;
  request.method = "PUT";
  request.query = {{"word", "late"}, {"timeout", "200ms"}};
  request.arrived = std::chrono::steady_clock::now() - std::chrono::seconds(1);
  request.deadline = api.deadline;
  request.body = &body;
  net::Response response;
  Serve(route, request, &response);
  CHECK(ProblemOf(response) == "504 timeout");
  CHECK(Json(response)["outcome"].string() == "unknown");
  CHECK(api.Words() == "trial");
}

TEST_CASE("A request whose time is up is 504 and does nothing") {
  Api api;
  api.deadline = std::chrono::steady_clock::time_point::min();
  CHECK(ProblemOf(api.Call("PUT", "/api/v1/words/trial")) == "504 timeout");
  CHECK(ProblemOf(api.Call("GET", "/api/v1/words/trial")) == "504 timeout");
  CHECK(api.Words().empty());
}

TEST_CASE("A word keeps its weight when it is added again without one, and loses it when deleted") {
  Api api;
  const auto weight = [&] {
    return Json(api.Call("GET", "/api/v1/words/trial"))["weight"].number();
  };
  api.Call("POST", "/api/v1/words", R"({"word":"trial","weight":120.0})");
  CHECK(api.Call("GET", "/api/v1/words/trial").body == R"({"word":"trial","weight":120})");
  api.Call("POST", "/api/v1/words", R"({"word":"trial"})");
  CHECK(weight() == 120);
  api.Call("PUT", "/api/v1/words?word=trial&weight=7");
  CHECK(weight() == 7);
  api.Call("DELETE", "/api/v1/words/trial");
  api.Call("PUT", "/api/v1/words/trial");
  CHECK(weight() == 0);
  CHECK(ProblemOf(api.Call("POST", "/api/v1/words", R"({"word":"a","weight":0.5})")) ==
        "422 invalid_weight");
  CHECK(ProblemOf(api.Call("PUT", "/api/v1/words/a?weight=x")) == "422 invalid_weight");
}

TEST_CASE("A weight that no type can hold is an invalid one, wherever it stands") {
  Api api;
  for (const std::string number : {"18446744073709551616", "1e400"}) {
    for (const std::string member : {"weight", "increment"}) {
      const std::string of_body = "\"" + member + "\":" + number + "}";
      const auto posted = api.Call("POST", "/api/v1/words", R"({"word":"a",)" + of_body);
      CHECK(ProblemOf(posted) == "422 invalid_weight");
      const std::string detail(Json(posted)["detail"].string());
      CHECK(detail.starts_with("request body: weight "));
      CHECK(detail.ends_with(" is not a whole number from 0 to 9007199254740991"));
      CHECK(ProblemOf(api.Call("PUT", "/api/v1/words/a", "{" + of_body)) == "422 invalid_weight");
      CHECK(ProblemOf(api.Call("PUT", "/api/v1/words/a?" + member + "=" + number)) ==
            "422 invalid_weight");
    }
    for (const auto& [type, line] :
         {std::pair{"text/plain", "a\t" + number},
          std::pair{"application/x-ndjson", R"({"word":"a","weight":)" + number + "}"}}) {
      const auto bulk = Json(api.Call("POST", "/api/v1/bulk", line, {{"content-type", type}}));
      REQUIRE(bulk["errors"].array().size() == 1);
      CHECK(bulk["errors"].array()[0]["code"].string() == "invalid_weight");
    }
  }
  CHECK(api.Words().empty());
}

TEST_CASE(
    "An increment answers with the new weight, and adds an absent word unless told otherwise") {
  Api api;
  CHECK(ProblemOf(api.Call("PUT", "/api/v1/words/trial?increment=1&existing=true")) ==
        "404 word_not_found");
  CHECK(api.Call("POST", "/api/v1/words", R"({"word":"trial","increment":1})").body ==
        R"({"message":"Added 'trial' to Trifecta db","word":"trial","created":true,"weight":1})");
  CHECK(api.Call("PUT", "/api/v1/words/trial?increment=9&existing=true").body ==
        R"({"message":"Added 'trial' to Trifecta db","word":"trial","created":false,"weight":10})");
  CHECK(ProblemOf(api.Call("POST", "/api/v1/words",
                           R"({"word":"trial","increment":1,"weight":2})")) == "400 bad_request");
}

TEST_CASE("The event loop reads short bodies of writes itself, and leaves others to workers") {
  for (const daemon::ApiRoute& route : daemon::WordRoutes()) {
    INFO(route.method << " " << route.pattern);
    REQUIRE((route.is_quick != nullptr) == (route.method != "GET"));
    if (!route.is_quick) continue;
    CHECK(route.is_quick(R"({"word":"trial","increment":1})"));
    CHECK(route.is_quick(""));
    CHECK_FALSE(route.is_quick(R"({"word":"trial"})" + std::string(4096, ' ')));
    CHECK_FALSE(route.is_quick("\x1f\x8b"));  // compressed
  }
}

TEST_CASE("A node that was given up takes no words, and still gives those that it has") {
  Api api;
  api.store.Put({"trial"});
  api.members.given_up = "given up: ask another one";
  for (const auto& [method, target, body] :
       {std::tuple{"POST", "/api/v1/words", R"({"word":"a"})"},
        std::tuple{"POST", "/api/v1/words", R"({"word":"a","increment":1})"},
        std::tuple{"PUT", "/api/v1/words/a", ""}, std::tuple{"DELETE", "/api/v1/words/trial", ""},
        std::tuple{"POST", "/api/v1/bulk", "a"}}) {
    INFO(method << ' ' << target);
    const auto response = api.Call(method, target, body, {{"content-type", "text/plain"}});
    CHECK(ProblemOf(response) == "503 unavailable");
    CHECK(Json(response)["detail"].string() == "given up: ask another one");
    CHECK(Json(response)["outcome"].is_null());
  }
  CHECK(api.Words() == "trial");
  CHECK(api.Call("GET", "/api/v1/words/trial").status == 200);
}

TEST_CASE("A write with an unsupported precondition is rejected and changes nothing") {
  Api api;
  api.Call("PUT", "/api/v1/words/a?weight=5");
  for (const Headers& condition : std::vector<Headers>{{{"if-none-match", "\"5\""}},
                                                       {{"If-Match", "*"}},
                                                       {{"if-match", "\"5\""}},
                                                       {{"If-Match", ""}}}) {
    const auto rejects = [&](const char* method, const char* target, const char* body = "") {
      const auto response = api.Call(method, target, body, condition);
      INFO(method << " " << target);
      CHECK(ProblemOf(response) == "400 bad_request");
      CHECK(response.body.find("Match: the only conditions that are") != std::string::npos);
    };
    rejects("PUT", "/api/v1/words/a?weight=9");
    rejects("PUT", "/api/v1/words?word=b");
    rejects("POST", "/api/v1/words", R"({"word":"b"})");
    rejects("DELETE", "/api/v1/words/a");
    rejects("DELETE", "/api/v1/words?word=a");
    rejects("POST", "/api/v1/bulk", "b\n");
    rejects("POST", "/api/v1/cluster/set", R"({"key":"lexicon","value":"a"})");
    CHECK(api.Call("GET", "/api/v1/words/a", "", condition).body == R"({"word":"a","weight":5})");
  }
  CHECK(api.Words() == "a");
}

}  // namespace trifecta::test

#include "daemon/api/visitors/query_debouncer.h"

#include "storage/base/text.h"
#include "tests/support/catch.h"
#include "tests/support/sanitizers.h"

namespace trifecta::daemon {
namespace {

struct Typing {
  void Type(std::string text, uint64_t visitor = 1) {
    debouncer.Note({visitor, true, now, 0, "log", std::move(text)}, now);
  }
  // A repeat is followed by "*".
  std::string After(int pause_ms) {
    std::string texts;
    for (const SettledQuery& query : debouncer.Take(now += std::chrono::milliseconds(pause_ms)))
      StrAppend(&texts, query.text, query.is_repeat ? "*" : ";");
    return texts;
  }

  QueryDebouncer::TimePoint now{std::chrono::hours(1)};
  QueryDebouncer debouncer;
};

TEST_CASE_METHOD(Typing, "Only a visitor's last query before a pause counts, once a minute") {
  Type("Ä");
  Type("tv", 2);
  CHECK(After(2'999).empty());
  Type(" ÄPFEL Süß\u3000");
  debouncer.Note({1, true, {}, 0, "log", "a slow search"}, now);
  CHECK(After(1) == "tv;");
  CHECK(After(2'999) == "äpfel süß;");
  Type("tv");
  Type("TV", 2);
  CHECK(After(60'000) == "tv;tv*");
  Type("tv", 2);
  now += QueryDebouncer::kPause;
  Type("radio", 2);
  CHECK(After(3'000) == "tv;radio;");
}

TEST_CASE("Queries that differ only in the number and kind of their spaces are logged as one") {
  for (const char* text : {"desk lamp", "  desk   lamp  ", "desk\u3000lamp", "desk\u00a0 lamp"})
    CHECK(LoggedFormOf(text) == "desk lamp");
}

TEST_CASE("Queries that differ only in case and in the composition of accents are logged as one") {
  for (const char* text : {"caf\u00e9", "cafe\u0301", "CAFE\u0301"})
    CHECK(LoggedFormOf(text) == "caf\u00e9");
  CHECK(LoggedFormOf("J\u030c") == "\u01f0");  // only the small letter has a composed form
  CHECK(LoggedFormOf("I\u0307") == LoggedFormOf("\u0130"));
  for (const auto& [capitals, small] : {std::pair{"ΟΔΟΣ", "οδος"},
                                        {"ΣΟΦΟΣ ΟΔΟΣ 5", "σοφος οδος 5"},
                                        {"ΟΣΑ", "οσα"},
                                        {"Α Σ", "α σ"},
                                        {"ΟΣ'Α", "οσ'α"}})
    CHECK(LoggedFormOf(capitals) == small);
}

TEST_CASE_METHOD(Typing, "A cleared box keeps its query, but an erased one leaves no letter") {
  for (const char* text : {"", "tv", " "}) Type(text);
  for (const char* text : {"tv", "t", ""}) Type(text, 2);
  CHECK(After(3'000) == "tv;");
}

TEST_CASE_METHOD(Typing,
                 "A miss that stood for a second counts, unless the next query extends it") {
  const auto miss = [this](const char* text, int stood_ms) {
    debouncer.Note({1, true, now, 0, "log", text, net::ResultKind::kNone}, now);
    now += std::chrono::milliseconds(stood_ms);
  };
  miss("Tripo", 2'000);
  miss("tripod", 2'000);
  SECTION("erased") {
    for (const char* text : {"tripo", "trip", "t", ""}) miss(text, 1'000);
    CHECK(After(3'000) == "tripod;");
  }
  SECTION("replaced") {
    miss("stand", 999);
    miss("하", 1'000);
    miss("한", 0);
    CHECK(After(3'000) == "tripod;한;");
  }
}

TEST_CASE_METHOD(Typing, "An address without a token logs 60 queries a minute") {
  const bool is_limited = GENERATE(false, true);
  for (uint64_t collection = 0; collection < 70; ++collection)
    debouncer.Note({1, is_limited, now, collection, "log", "a"}, now);
  CHECK(After(3'000).size() / 2 == (is_limited ? 60 : 70));
  CHECK(debouncer.drops() == QueryDrops{0, is_limited ? 10U : 0U});
}

TEST_CASE_METHOD(
    Typing, "Of a million visitors and queries, at most 20,000 are held and the rest is counted") {
  constexpr uint64_t kVisitors = test::Seeds(1'000'000);
  size_t most = 0;
  // Nothing is written meanwhile.
  for (uint64_t visitor = 0; visitor < kVisitors; ++visitor) {
    now += std::chrono::microseconds(100);
    Type(std::to_string(visitor), visitor);
    most = std::max(most, debouncer.size());
  }
  CHECK(most == 20'000);
  CHECK(debouncer.Take(now += QueryDebouncer::kPause).size() == 10'000);
  CHECK(debouncer.drops().front() + debouncer.drops().back() == kVisitors - 10'000);
  now += QueryDebouncer::kMinute;
  Type("tv");
  CHECK(After(3'000) == "tv;");
}

TEST_CASE("A node's limit holds for any 60 seconds") {
  Typing typing{.debouncer = QueryDebouncer(2)};
  std::string texts;
  for (const char* text : {"a", "b", "c", "d", "e", "f"}) {
    typing.Type(text);
    texts += typing.After(20'000);
  }
  CHECK(texts == "a;b;d;e;");
}

}  // namespace
}  // namespace trifecta::daemon

#include "daemon/api/slow_log.h"

#include <string>
#include <vector>

#include "tests/support/catch.h"

namespace trifecta::test {
namespace {

using daemon::SlowLog;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr SlowLog::TimePoint kStart{std::chrono::hours(1)};

class WarningLines : public Logger {
 public:
  void Log(LogLevel level, std::string_view text) override {
    CHECK(level == LogLevel::kWarning);
    lines.emplace_back(text);
  }
  std::vector<std::string> lines;
};

struct SlowFixture {
  SlowFixture() {
    log.SetThreshold(milliseconds(500));
    trace.id = "web-17";
  }

  // A request that ended `at` after the start.
  void Observe(milliseconds served, milliseconds at = {}, net::Lane lane = net::Lane::kClient) {
    net::AccessRecord record{"GET", "/search", lane, 200, served};
    record.served = served;
    record.ended = kStart + at;
    record.path = "/search";
    record.query = query;
    record.remote = "10.0.0.9:51034";
    record.trace = &trace;
    log.Observe(record);
  }

  std::string query = "q=tri";
  WarningLines logger;
  SlowLog log{&logger};
  net::RequestTrace trace;
};

}  // namespace

TEST_CASE("The line of a slow request says whose it was and where its time went") {
  SlowFixture slow;
  slow.trace.queue = milliseconds(1);
  slow.trace.store = milliseconds(3);
  slow.trace.Add({"10.0.0.2:8000", milliseconds(805), "ok"});
  slow.trace.Add({"10.0.0.3:8000", milliseconds(811), "no response yet"});
  slow.Observe(milliseconds(499));
  CHECK(slow.logger.lines.empty());
  slow.Observe(milliseconds(812));
  REQUIRE(slow.logger.lines.size() == 1);
  CHECK(slow.logger.lines[0] ==
        "slow request web-17: GET /search?q=tri, 200 after 812 ms for 10.0.0.9:51034; queue 1 ms, "
        "local store 3 ms, 10.0.0.2:8000 805 ms (ok), 10.0.0.3:8000 811 ms (no response yet)");
}

TEST_CASE("The line of a slow request has no search key") {
  SlowFixture slow;
  slow.query = "q=tri&key=a.b.c";
  slow.Observe(milliseconds(812));
  REQUIRE(slow.logger.lines.size() == 1);
  CHECK(slow.logger.lines[0].find("/search?q=tri&key=REDACTED, 200") != std::string::npos);
}

TEST_CASE("A threshold of 0 makes nothing slow") {
  SlowFixture slow;
  slow.log.SetThreshold(milliseconds(0));
  slow.Observe(seconds(100));
  CHECK(slow.logger.lines.empty());
  CHECK(slow.log.counts().client == 0);
}

TEST_CASE("Streams are not judged, and other nodes' requests only if they are for clients") {
  SlowFixture slow;
  slow.Observe(seconds(100), {}, net::Lane::kStream);
  slow.Observe(seconds(100), {}, net::Lane::kProtocol);
  CHECK(slow.logger.lines.empty());
  slow.Observe(seconds(100), {}, net::Lane::kPeer);
  CHECK(slow.log.counts().peer == 1);
  slow.trace.id.clear();
  slow.Observe(seconds(100), {}, net::Lane::kPeer);
  CHECK(slow.log.counts().peer == 1);
  CHECK(slow.log.counts().client == 0);
  CHECK(slow.logger.lines.size() == 1);
}

TEST_CASE("A node that is slow for everybody writes some lines, and how many it left out") {
  SlowFixture slow;
  const size_t written = SlowLog::kLinesMax;
  for (size_t i = 0; i < written + 30; ++i) slow.Observe(milliseconds(600 + i), milliseconds(i));
  CHECK(slow.logger.lines.size() == written);
  CHECK(slow.log.counts().client == written + 30);
  const std::string left_out =
      "30 more slow requests were not logged; the slowest took 639 ms "
      "(trifecta_slow_requests_total counts all)";

  SECTION("with the next slow request") {
    slow.Observe(milliseconds(700), SlowLog::kPeriod);
    REQUIRE(slow.logger.lines.size() == written + 2);
    CHECK(slow.logger.lines[written] == left_out);
  }
  SECTION("or without one") {
    slow.log.Tick(kStart + SlowLog::kPeriod - milliseconds(1));
    CHECK(slow.logger.lines.size() == written);
    slow.log.Tick(kStart + SlowLog::kPeriod);
    REQUIRE(slow.logger.lines.size() == written + 1);
    CHECK(slow.logger.lines[written] == left_out);
    slow.log.Tick(kStart + 3 * SlowLog::kPeriod);
    CHECK(slow.logger.lines.size() == written + 1);
  }
}

TEST_CASE("A target of any length makes a line of bounded length") {
  SlowFixture slow;
  net::AccessRecord record{"GET", "/search", net::Lane::kClient, 200, seconds(1)};
  record.served = seconds(1);
  const std::string query = "q=" + std::string(8'000, 'a');
  record.path = "/search";
  record.query = query;
  record.trace = &slow.trace;
  slow.log.Observe(record);
  CHECK(slow.logger.lines.at(0).size() < 500);
}

}  // namespace trifecta::test

// The program of docs/recipes/url-shortener.md, as the page prints it, on nodes that fail.
#include <algorithm>
#include <array>
#include <atomic>
#include <deque>
#include <fstream>
#include <iostream>
#include <thread>

#include "storage/base/text.h"
#include "tests/faults/collection_client.h"
#include "tests/faults/fault_tour.h"
#include "tests/faults/settable_clock.h"
#include "tests/faults/verdict.h"
#include "tests/support/catch.h"

namespace trifecta::faults {
namespace {

std::string ShortenerProgram() {
  std::ifstream page(TRIFECTA_SOURCE "/docs/recipes/url-shortener.md");
  std::string program;
  bool inside = false;
  for (std::string line; std::getline(page, line) && line != "END";) {
    if (inside) program += line + "\n";
    inside = inside || line == "cat >shortener.py <<'END'";
  }
  REQUIRE(!program.empty());
  return program;
}

std::string TargetOfLink(const std::string& path) { return "https://example.org/" + path; }

struct LinkClicks {
  uint64_t redirected = 0, failed = 0;
};

// An instance that prefers one node, and a visitor who creates links there and follows them.
class ShortenerInstance {
 public:
  // The port is free because the test has its own network namespace.
  ShortenerInstance(const FaultCluster& cluster, size_t node, Violations* violations,
                    bool has_visitor = true)
      : violations_(violations),
        port_(static_cast<uint16_t>(8081 + node)),
        client_({"127.0.0.1", port_}, {}) {
    test::ProcessOptions options;
    options.command = {"/usr/bin/env", "python3", "-", StrCat(port_),
                       StrCat(cluster.address(node), ",", cluster.address(0), ",",
                              cluster.address(1), ",", cluster.address(2))};
    options.input = ShortenerProgram();
    process_ = std::make_unique<test::Process>(options);
    if (!Await([&] { return Visit("GET", "missing").status == 404; })) FAIL(process_->Error());
    if (!has_visitor) return;
    visitor_ = std::jthread([this](const std::stop_token& stop) {
      Create("shared");
      while (!stop.stop_requested()) {
        const std::string path = StrCat(port_, "-", links_.size());
        if (Create(path) && Follow(path) && Follow("shared")) ++rounds_;
      }
    });
  }

  // Each has created a link and followed two.
  uint64_t rounds() const { return rounds_; }
  const std::map<std::string, LinkClicks>& Stop() {
    visitor_ = {};
    return links_;
  }

  // Not while there is a visitor.
  net::HttpReply Visit(const char* method, const std::string& path, std::string_view body = "") {
    net::HttpCall call;
    call.method = method;
    call.target = "/" + path;
    call.body = body;
    call.timeout = kPatience;
    call.once = true;
    auto reply = client_.Send(call);
    return reply.ok() ? std::move(*reply) : net::HttpReply();
  }

 private:
  bool Create(const std::string& path) {
    const int status = Visit("POST", path, TargetOfLink(path)).status;
    if (status != 201) {
      violations_->Add(StrCat("creating ", path, " returned ", status));
      return false;
    }
    links_.try_emplace(path);
    return true;
  }

  bool Follow(const std::string& path) {
    const net::HttpReply reply = Visit("GET", path);
    const bool redirected = reply.status == 302 && reply.Header("location") == TargetOfLink(path);
    if (!redirected && reply.status != 503) {
      violations_->Add(
          StrCat("following ", path, " returned ", reply.status, " ", reply.Header("location")));
    }
    ++(redirected ? links_[path].redirected : links_[path].failed);
    return redirected;
  }

  Violations* const violations_;
  const uint16_t port_;
  net::HttpClient client_;
  std::unique_ptr<test::Process> process_;
  std::map<std::string, LinkClicks> links_;
  std::atomic<uint64_t> rounds_ = 0;
  std::jthread visitor_;
};

TEST_CASE(
    "the URL shortener creates every link and counts every redirect while nodes fail and join",
    "[shortener][kill][pause][partition][join]") {
  if (!CanCut()) return;
  FaultCluster cluster({});
  cluster.StartAll();
  Violations violations;
  std::deque<ShortenerInstance> instances;
  for (size_t node = 0; node < cluster.size(); ++node)
    instances.emplace_back(cluster, node, &violations);
  const auto progress = [&] {
    return std::ranges::all_of(instances, [](const ShortenerInstance& instance) {
      return Await([&, goal = instance.rounds() + 10] { return instance.rounds() >= goal; });
    });
  };
  for (const NodeFault fault : {NodeFault::kKill, NodeFault::kPause, NodeFault::kCut}) {
    FailEachNode(&cluster, fault, progress);
  }
  JoinFourthNode(&cluster, progress);

  std::map<std::string, LinkClicks> links;
  LinkClicks total;
  for (ShortenerInstance& instance : instances) {
    for (const auto& [path, clicks] : instance.Stop()) {
      for (LinkClicks* sum : {&links[path], &total}) {
        sum->redirected += clicks.redirected;
        sum->failed += clicks.failed;
      }
    }
  }
  CollectionClient client(&cluster, 0);
  for (const auto& [path, clicks] : links) {
    const CollectionResponse link = client.Read(3, "links/words/" + path);
    const uint64_t weight = link.json["weight"].number();
    if (link.json["value"].string() != TargetOfLink(path) || weight < clicks.redirected ||
        weight > clicks.redirected + clicks.failed) {
      violations.Add(StrCat(clicks.redirected, " redirects and ", clicks.failed, " failures, but ",
                            link.description));
    }
  }
  std::cout << links.size() << " links, " << total.redirected << " redirects, " << total.failed
            << " failed clicks\n";
  CHECK(violations.Text() == "");
  // A visitor has one click in progress when one of nine faults or two moves begins or ends.
  CHECK(total.failed <= instances.size() * 11 * 2);
}

// Creates links that expire, and follows them on every instance until well after they are gone.
class ExpiringLinks {
 public:
  ExpiringLinks(const FaultCluster& cluster, Violations* violations) : violations_(violations) {
    for (size_t node = 0; node < cluster.size(); ++node)
      instances_.emplace_back(cluster, node, violations, false);
    Create(600);  // outlasts the test, but not the error of a wrong clock
    REQUIRE(links_.size() == 1);
    visitor_ = std::jthread([this](const std::stop_token& stop) {
      while (!stop.stop_requested()) {
        if (links_.size() - gone_ < 5) Create(1 + links_.size() % 2);
        Follow(&links_[0]);
        for (size_t i = std::max<size_t>(links_.size(), 9) - 8; i < links_.size(); ++i)
          Follow(&links_[i]);
        Follow(&links_[++turns_ % links_.size()]);
      }
    });
  }

  uint64_t gone() const { return gone_; }

  void StopAndFollowAll() {
    visitor_ = {};
    for (Link& link : links_) Follow(&link);
  }

 private:
  struct Link {
    std::string path;
    std::chrono::steady_clock::time_point lasts_until;
    bool is_gone = false;
  };

  void Create(size_t ttl) {
    // The nodes agree on the time only to within their round trips.
    constexpr std::chrono::milliseconds kPrecision{100};
    const Link link{StrCat("brief-", ++turns_),
                    std::chrono::steady_clock::now() + std::chrono::seconds(ttl) - kPrecision};
    ShortenerInstance& instance = instances_[links_.size() % instances_.size()];
    const auto create = [&](const std::string& path) {
      return instance.Visit("POST", StrCat(path, "?ttl=", ttl), TargetOfLink(path)).status == 201;
    };
    if (create(link.path)) links_.push_back(link);
    if (links_.size() > 1) create(link.path + "-unvisited");  // only a sweep deletes it
  }

  void Follow(Link* link) {
    for (ShortenerInstance& instance : instances_) {
      const int status = instance.Visit("GET", link->path).status;
      if (status == 302 && link->is_gone) violations_->Add(link->path + " returned");
      if (status != 404 || std::exchange(link->is_gone, true)) continue;
      if (std::chrono::steady_clock::now() < link->lasts_until)
        violations_->Add(link->path + " expired early");
      ++gone_;
    }
  }

  Violations* const violations_;
  std::deque<ShortenerInstance> instances_;
  std::vector<Link> links_;
  uint64_t turns_ = 0;
  std::atomic<uint64_t> gone_ = 0;
  std::jthread visitor_;
};

TEST_CASE("no short link expires early or returns while nodes fail or have wrong clocks",
          "[shortener][expiry][kill][partition][clock]") {
  if (!CanCut() || !SettableClock::IsAvailable()) return;
  const std::array<SettableClock, 3> clocks;
  FaultCluster cluster({});
  for (size_t node = 0; node < clocks.size(); ++node)
    cluster.Start(node, clocks[node].Environment());
  REQUIRE(cluster.AwaitWhole() == "");
  Violations violations;
  ExpiringLinks links(cluster, &violations);
  // One more than can be pending, so that a link has lived its whole life in this state.
  const auto progress = [&] {
    return Await([&, goal = links.gone() + 5] { return links.gone() >= goal; });
  };
  SECTION("failures") {
    for (const NodeFault fault : {NodeFault::kCut, NodeFault::kKill})
      FailEachNode(&cluster, fault, progress);
  }
  SECTION("clocks") {
    for (size_t node = 0; node < clocks.size(); ++node) {
      for (const char* offset : {node == 0 ? "+30m" : "+365d", "-1h", "+0"}) {
        CAPTURE(node, offset);
        clocks[node].Set(offset);
        REQUIRE(progress());
      }
    }
  }
  links.StopAndFollowAll();
  CHECK(violations.Text() == "");
  CollectionClient client(&cluster, 0);
  for (size_t node = 0; node < cluster.size(); ++node) {
    CHECK(Await([&] { return client.Read(node, "links/count").json["count"].number() == 1; }));
  }
  std::cout << links.gone() << " links expired\n";
}

}  // namespace
}  // namespace trifecta::faults

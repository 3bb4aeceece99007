// The program of docs/recipes/url-shortener.md, as the page prints it, on nodes that fail.
#include <algorithm>
#include <atomic>
#include <deque>
#include <fstream>
#include <iostream>
#include <thread>

#include "storage/base/text.h"
#include "tests/faults/collection_client.h"
#include "tests/faults/fault_tour.h"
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
  ShortenerInstance(const FaultCluster& cluster, size_t node, Violations* violations)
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

 private:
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

}  // namespace
}  // namespace trifecta::faults

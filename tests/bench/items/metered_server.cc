#include "tests/bench/items/metered_server.h"

#include <atomic>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <thread>
#include <utility>

#include "storage/base/random.h"
#include "tests/bench/common/die.h"

namespace trifecta::bench {
namespace {

constexpr size_t kMeteredConnections = 16;

net::HttpReply Exchange(net::HttpClient& client, std::string target, std::string_view json = {}) {
  net::HttpCall call;
  call.target = std::move(target);
  call.timeout = std::chrono::minutes(1);
  if (!json.empty()) {
    call.method = "POST";
    call.body = json;
    call.headers.emplace_back("Content-Type", "application/json");
  }
  return Must(client.Send(call));
}

void CheckReply(const net::HttpReply& reply, const std::string& request) {
  if (reply.status / 100 != 2) Die(StrCat("the request for '", request, "' failed: ", reply.body));
}

// Whether a thread is runnable or waits for the disk. Its state follows its name (proc(5)).
bool HasBusyThread(pid_t pid) {
  std::error_code exited;
  for (const auto& task :
       std::filesystem::directory_iterator(StrCat("/proc/", pid, "/task"), exited)) {
    std::string line;
    std::getline(std::ifstream(task.path() / "stat"), line);
    const std::string state = line.substr(line.rfind(')') + 1, 2);
    if (state == " R" || state == " D") return true;
  }
  return false;
}

}  // namespace

MeteredServer::MeteredServer(uint16_t port, pid_t pid, SearchApi api)
    : pid_(pid), api_(std::move(api)) {
  while (clients_.size() < kMeteredConnections) {
    clients_.emplace_back(net::Endpoint{"127.0.0.1", port},
                          net::HttpClientOptions{.connect_timeout = test::kPatience});
  }
}

MeteredSearch MeteredServer::Search(const std::string& query) {
  const double before = ProcessorSeconds(pid_);
  net::HttpReply reply = Exchange(clients_[0], api_.Target(query));
  return {std::move(reply), (CpuSecondsWhenIdle() - before) * 1e6};
}

std::vector<MeteredSearch> MeteredServer::SearchOneByOne(std::span<const std::string> queries) {
  std::vector<MeteredSearch> searches;
  const Timer slice;
  for (const std::string& query : queries) {
    ClickIfDue(clients_[0], slice);
    CheckReply(searches.emplace_back(Search(query)).reply, query);
  }
  searching_seconds_ += slice.Seconds();
  return searches;
}

double MeteredServer::SearchConcurrently(std::span<const std::string> queries) {
  std::vector<std::string> targets;
  for (const std::string& query : queries) targets.push_back(api_.Target(query));
  return GetConcurrently(targets);
}

JsonValue MeteredServer::Get(const std::string& target) {
  const net::HttpReply reply = Exchange(clients_[0], target);
  CheckReply(reply, target);
  return Must(ParseJson(reply.body));
}

double MeteredServer::GetConcurrently(std::span<const std::string> targets) {
  const double before = ProcessorSeconds(pid_);
  const Timer slice;
  OnAllConnections(targets.size(), [&](Client& client, size_t i) {
    ClickIfDue(client, slice);
    CheckReply(Exchange(client, targets[i]), targets[i]);
  });
  searching_seconds_ += slice.Seconds();
  return (CpuSecondsWhenIdle() - before) * 1e6 / static_cast<double>(targets.size());
}

void MeteredServer::StartClicks(const Items& items, size_t at_once, double per_second) {
  clicked_items_ = &items;
  first_clicks_ = at_once;
  clicks_per_second_ = per_second;
  searching_seconds_ = 0;
  OnAllConnections(at_once, std::bind_front(&MeteredServer::Click, this));
}

double MeteredServer::ClicksPerSecond() const {
  return static_cast<double>(paced_clicks_) / searching_seconds_;
}

void MeteredServer::OnAllConnections(size_t count,
                                     const std::function<void(Client&, size_t)>& request) {
  std::atomic<size_t> next = 0;
  std::vector<std::jthread> threads;
  threads.reserve(clients_.size());
  for (Client& client : clients_) {
    threads.emplace_back([&] {
      for (size_t i = next++; i < count; i = next++) request(client, i);
    });
  }
}

void MeteredServer::Click(Client& client, size_t number) const {
  const std::string json =
      ClickJson(clicked_items_->at(Random(number).Below(clicked_items_->size())));
  CheckReply(Exchange(client, ItemsRoute() + "/items", json), json);
}

void MeteredServer::ClickIfDue(Client& client, const Timer& slice) {
  const auto due = static_cast<size_t>((searching_seconds_ + slice.Seconds()) * clicks_per_second_);
  size_t sent = paced_clicks_;
  if (sent < due && paced_clicks_.compare_exchange_strong(sent, sent + 1)) {
    Click(client, first_clicks_ + sent);
  }
}

// The kernel adds a thread's time when it blocks, which is some time after it has responded.
double MeteredServer::CpuSecondsWhenIdle() const {
  for (const Timer waited; waited.Seconds() < 60; std::this_thread::yield()) {
    if (!HasBusyThread(pid_)) return ProcessorSeconds(pid_);
  }
  Die("a server is still busy a minute after its last search");
}

}  // namespace trifecta::bench

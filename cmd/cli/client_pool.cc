#include "cmd/cli/client_pool.h"

#include <algorithm>
#include <atomic>
#include <thread>

namespace trifecta::cmd {

std::optional<net::Problem> ClientPool::ForEach(size_t count, const Task& task) {
  while (clients_.size() < std::min(count, threads_)) {
    clients_.push_back(context_.MakeClient());
    clients_.back()->PreferNode(clients_.size() - 1);
  }
  std::atomic<size_t> next = 0;
  std::atomic<const net::Client*> failed = nullptr;
  std::vector<std::jthread> threads;
  for (const auto& client : clients_) {
    threads.emplace_back([&, client = client.get()] {
      for (size_t index = next++; index < count && failed == nullptr; index = next++) {
        if (!task(*client, index)) failed = client;
      }
    });
  }
  threads.clear();
  if (failed == nullptr) return std::nullopt;
  return failed.load()->problem();
}

}  // namespace trifecta::cmd

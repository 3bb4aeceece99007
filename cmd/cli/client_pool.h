// Runs many independent requests concurrently, each thread with a client of its own.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "cmd/cli/command.h"
#include "net/client/client.h"

namespace trifecta::cmd {

// Used by the command's thread.
class ClientPool {
 public:
  // False: the client's last call failed, and no further task starts.
  using Task = std::function<bool(net::Client& client, size_t index)>;

  ClientPool(Context* context, size_t threads) : context_(*context), threads_(threads) {}

  // Runs `task` for each index below `count` and waits. Returns the problem of a failed task.
  std::optional<net::Problem> ForEach(size_t count, const Task& task);

 private:
  Context& context_;
  const size_t threads_;
  std::vector<std::unique_ptr<net::Client>> clients_;  // kept, with their connections
};

}  // namespace trifecta::cmd

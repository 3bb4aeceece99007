// Cooperative fibers, in which blocking protocol code (replication::RunOperation) waits for virtual
// time. Only one runs at a time and they switch only in Wait, so a simulation stays deterministic.
#pragma once

#include <functional>
#include <memory>
#include <vector>

namespace trifecta::sim {

class Fibers {
 public:
  using Task = std::function<void()>;

  Fibers();
  // Unwinds the tasks that are still waiting, as when their process dies.
  ~Fibers();

  // Runs `task` until it returns or waits. Call it outside of any fiber.
  void Spawn(Task task);
  // Suspends the calling fiber. `arrange` must see to it that `resume` is called at most once,
  // later and outside of any fiber.
  void Wait(const std::function<void(Task resume)>& arrange);

 private:
  class Fiber;
  void Resume(Fiber* fiber);

  std::vector<std::unique_ptr<Fiber>> all_;
  std::vector<Fiber*> idle_;
  Fiber* current_ = nullptr;
};

}  // namespace trifecta::sim

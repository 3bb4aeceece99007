// Lets a thread that is about to queue many messages send them together, as TCP_CORK does for
// bytes. Otherwise the first message to each peer finds an idle connection, and travels alone.
#pragma once

#include <functional>
#include <utility>
#include <vector>

namespace trifecta::net {

// A scope on one thread, which must not wait for a reply inside it. Scopes may nest.
class SendBurst {
 public:
  SendBurst() {
    if (outermost == nullptr) outermost = this;
  }
  ~SendBurst() {
    if (outermost != this) return;
    while (!sends_.empty()) {
      for (const std::function<void()>& send : std::exchange(sends_, {})) send();
    }
    outermost = nullptr;
  }
  SendBurst(const SendBurst&) = delete;
  SendBurst& operator=(const SendBurst&) = delete;

  // Calls `send` when this thread's burst ends, or now if it has none.
  template <typename Send>
  static void Defer(Send send) {
    if (outermost == nullptr) return send();
    outermost->sends_.emplace_back(std::move(send));
  }

 private:
  static inline thread_local SendBurst* outermost = nullptr;
  std::vector<std::function<void()>> sends_;
};

}  // namespace trifecta::net

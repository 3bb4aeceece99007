// A client that leaves when the test says so.
#pragma once

#include <atomic>
#include <chrono>

#include "net/client_link.h"

namespace trifecta::test {

struct FakeClient final : net::ClientLink {
  explicit FakeClient(bool gone = false) : has_gone(gone) {}
  bool HasGone() const override { return has_gone; }
  bool HasLeft(std::chrono::steady_clock::time_point /*now*/) override { return has_gone; }

  std::atomic<bool> has_gone;
};

}  // namespace trifecta::test

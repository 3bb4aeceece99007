#include "cmd/load/index_wait.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include "storage/base/text.h"
#include "storage/json/json_source.h"

namespace trifecta::cmd {

// The items are stored whatever comes of this. Each report asks every node, so the pauses grow with
// the wait.
void AwaitIndex(Context* context, std::string_view name) {
  using std::chrono::steady_clock;
  constexpr std::chrono::milliseconds kPause{50}, kPatience{60'000};
  const auto stored_at = steady_clock::now();
  for (std::chrono::milliseconds age{0}; age < kPatience;) {
    const Result<std::string> report = context->client().Indexing(name);
    if (!report.ok() ||
        ParseDecimal<int64_t>(JsonMember(*report, "lag_ms")).value_or(0) <= age.count() ||
        !context->Pause(std::max(kPause, age / 10)))
      return;
    age = std::chrono::floor<std::chrono::milliseconds>(steady_clock::now() - stored_at);
  }
}

}  // namespace trifecta::cmd

// `load --replace` of a named collection: the list is stored in a hidden generation, which then
// replaces the current one atomically.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "cmd/cli/command.h"
#include "cmd/load/load_job.h"
#include "cmd/load/load_summary.h"
#include "cmd/load/settings_change.h"

namespace trifecta::cmd {

class Publication {
 public:
  // `context` and `options` must outlive this object. `settings_for` may be null.
  Publication(Context* context, const LoadOptions& options, SettingsFor settings_for)
      : context_(*context),
        options_(options),
        generation_(context->settings().collection, std::move(settings_for)) {}
  ~Publication() { generation_.Abandon(context_.client().options()); }

  // False after a failure of the context's client.
  bool Begin();
  // Where the list is to be stored.
  const net::Scope& scope() const { return generation_.scope(); }

  // Each word of the list.
  void Keep(std::string_view word);

  // Why the stored list must not be published: lines were rejected, or it is too short.
  std::optional<Error> Refusal(uint64_t rejected);
  // Publishes it, and completes `totals`. `note` prints a line for the user.
  std::optional<Error> Publish(LoadTotals* totals,
                               const std::function<void(std::string_view)>& note);

 private:
  Context& context_;
  const LoadOptions& options_;
  StagedGeneration generation_;
  // Nodes apply the blocks only when they publish, so their bulk responses cannot count them.
  std::set<std::string, std::less<>> unlisted_blocks_;
  uint64_t listed_blocks_ = 0;
};

}  // namespace trifecta::cmd

// The methods of Coordinator that Collections and BlockList use. The simulator has its own.
#pragma once

#include "daemon/coordinator/requests.h"

namespace trifecta::daemon {

class KeySpace {
 public:
  virtual ~KeySpace() = default;
  virtual void Search(storage::SearchPlan plan, const CallOptions& options, OnFound done) = 0;
  virtual Status WriteAndWait(Mutations mutations, const CallOptions& options,
                              std::vector<MutationResult>* written) = 0;
  virtual Result<std::vector<Lookup>> States(std::span<const std::string_view> words,
                                             const CallOptions& options) = 0;
  virtual Result<SearchResult> SearchAndWait(storage::SearchPlan plan,
                                             const CallOptions& options) = 0;
  virtual Result<uint64_t> Count(std::string_view prefix, const CallOptions& options) = 0;
};

}  // namespace trifecta::daemon

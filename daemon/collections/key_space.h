// The methods of Coordinator that Collections and BlockList use. The simulator has its own.
#pragma once

#include "daemon/collections/requests.h"
#include "storage/base/limits.h"

namespace trifecta::daemon {

class KeySpace {
 public:
  virtual ~KeySpace() = default;
  virtual void Search(storage::SearchPlan plan, const CallOptions& options, OnFound done) = 0;
  virtual Status WriteAndWait(Mutations mutations, const CallOptions& options,
                              std::vector<MutationResult>* written) = 0;
  // Once their values exceed `bytes_max`, it leaves out the remaining words.
  virtual Result<std::vector<Lookup>> FirstStates(std::span<const std::string_view> words,
                                                  size_t bytes_max, const CallOptions& options) = 0;
  // For few words, or for small values.
  Result<std::vector<Lookup>> States(std::span<const std::string_view> words,
                                     const CallOptions& options) {
    return FirstStates(words, SIZE_MAX, options);
  }
  // Calls `visit(i, state)` for the words in order, until that fails. Holds a page at a time.
  Status VisitStates(std::span<const std::string_view> words, const CallOptions& options,
                     const auto& visit) {
    for (size_t done = 0; done < words.size();) {
      Result<std::vector<Lookup>> states = FirstStates(words.subspan(done), kPageBytesMax, options);
      if (!states.ok()) return states.status();
      for (Lookup& state : *states) TRIFECTA_RETURN_IF_ERROR(visit(done++, state));
    }
    return Status::Ok();
  }
  virtual Result<SearchResult> SearchAndWait(storage::SearchPlan plan,
                                             const CallOptions& options) = 0;
  virtual Result<uint64_t> Count(std::string_view prefix, const CallOptions& options) = 0;
};

}  // namespace trifecta::daemon

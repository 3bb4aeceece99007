// Checks all operations of a request, and then stores them like bulk requests.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/algolia/index_call.h"
#include "daemon/algolia/write_request.h"

namespace trifecta::daemon::algolia {

class BatchWriter {
 public:
  explicit BatchWriter(IndexCall* call) : call_(*call) {}

  // Fails unless the caller may write the index, and that takes records. Creates nothing.
  Result<WriteTarget> Open(std::string_view name);
  // Their targets are results of Open. An index is created only once all are found valid.
  Status Write(std::vector<RecordWrite>* writes);

  // As they were sent.
  std::vector<std::string_view> indexes() const;
  // Adds to an open object what the items of other collections than native indexes lack.
  void AppendNotes(JsonWriter* json) const;

 private:
  struct Target {
    Index index;
    std::optional<Scope> scope;  // none: it is still to be created
    RecordRules fields;
    std::vector<size_t> places{};  // of its writes
    bool may_meet_blocks = true;
  };

  const std::string& IdAt(size_t i) const { return writes_[i].record.item.id; }
  Status Check(Target& target);
  Status CheckMerges(Target& target);
  Status DryRun(const Target& target, std::span<const size_t> places, const Lookup& state);
  Status Store(const Target& target);
  void ReportLosses(const Target& target);

  IndexCall& call_;
  std::deque<Target> targets_;
  std::span<RecordWrite> writes_;
  std::vector<std::string> notes_;
};

}  // namespace trifecta::daemon::algolia

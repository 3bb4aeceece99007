#include "daemon/coordinator/comparison_queue.h"

#include <algorithm>
#include <utility>

#include "daemon/coordinator/operation_runner.h"
#include "daemon/replication/read_context.h"

namespace trifecta::daemon {
namespace {

using replication::PartitionComparison;
using replication::PartitionFence;

// Digests differ briefly whenever a write has reached one replica before the other, which affects
// few searches. If this many searches in a row see a difference, the replicas differ widely, as
// during a bulk load, and comparing only adds a round trip.
constexpr size_t kDifferencesBeforePause = 16;
constexpr std::chrono::milliseconds kPauseAfterDifference{50};
// An owner that is silent or refuses mostly stays so for longer than kHedgeDefault.
constexpr std::chrono::milliseconds kPauseAfterSilence{200};

// The partitions of all questions, each once.
std::vector<PartitionFence> FencesOf(const std::vector<ComparisonQueue::Question>& group) {
  std::vector<PartitionFence> fences;
  for (const ComparisonQueue::Question& question : group) {
    fences.insert(fences.end(), question.fences.begin(), question.fences.end());
  }
  std::sort(fences.begin(), fences.end(), [](const PartitionFence& a, const PartitionFence& b) {
    return a.partition < b.partition;
  });
  const auto same = [](const PartitionFence& a, const PartitionFence& b) {
    return a.partition == b.partition;
  };
  fences.erase(std::unique(fences.begin(), fences.end(), same), fences.end());
  return fences;
}

bool IsSame(const PartitionComparison& comparison, const ComparisonQueue::Question& question) {
  for (size_t i = 0; i < question.fences.size(); ++i) {
    if (!comparison.Matches(question.fences[i], question.digests[i])) return false;
  }
  return true;
}

}  // namespace

bool ComparisonQueue::IsWorthAsking(net::NodeNumber with) {
  MutexLock lock(&mutex_);
  const auto owner = owners_.find(with);
  return owner == owners_.end() || owner->second.not_before == Clock::time_point() ||
         Clock::now() >= owner->second.not_before;
}

void ComparisonQueue::Ask(net::NodeNumber with, Question question) {
  std::vector<Question> group;
  {
    MutexLock lock(&mutex_);
    Owner& owner = owners_[with];
    owner.waiting.push_back(std::move(question));
    if (std::exchange(owner.asked, true)) return;
    group.swap(owner.waiting);
  }
  Send(with, std::move(group));
}

void ComparisonQueue::Send(net::NodeNumber with, std::vector<Question> group) noexcept {
  const auto comparison = std::make_shared<PartitionComparison>(
      with, FencesOf(group), NowMillis() + replication::kHedgeDefault);
  net::RequestTrace* const trace = group.front().trace;
  // The runner holds the operation until it has called this.
  const auto answered = [this, with, comparison = comparison.get(),
                         group = std::make_shared<std::vector<Question>>(std::move(group))] {
    const Question& first = group->front();
    for (Question& question : *group) {
      const bool shares = question.trace != nullptr && first.trace != nullptr;
      if (shares && question.trace != first.trace) question.trace->calls = first.trace->calls;
    }
    size_t differences = 0;
    const auto is_same = [&](const Question& question) {
      const bool same = IsSame(*comparison, question);
      differences += !same;
      return same;
    };
    // The next question goes out when these searches are answered, so that it serves more of those
    // that arrive meanwhile; and before the last one is, since the queue may go away with that.
    for (size_t i = 0; i + 1 < group->size(); ++i) (*group)[i].done(is_same((*group)[i]));
    const bool last_is_same = is_same(group->back());
    Continue(with, comparison->compared(), differences == group->size() ? differences : 0);
    group->back().done(last_is_same);
  };
  run_(comparison, answered, trace);
}

void ComparisonQueue::Continue(net::NodeNumber with, bool compared, size_t all_differed) noexcept {
  std::vector<Question> next;
  {
    MutexLock lock(&mutex_);
    Owner& owner = owners_[with];
    owner.differences = all_differed == 0 ? 0 : owner.differences + all_differed;
    if (!compared) {
      owner.not_before = Clock::now() + kPauseAfterSilence;
    } else if (owner.differences >= kDifferencesBeforePause) {
      owner.not_before = Clock::now() + kPauseAfterDifference;
    }
    next.swap(owner.waiting);
    owner.asked = !next.empty();
  }
  if (!next.empty()) Send(with, std::move(next));
}

}  // namespace trifecta::daemon

#include "daemon/replication/increments.h"

#include <numeric>
#include <utility>

#include "daemon/replication/increment_operation.h"
#include "daemon/replication/states_operation.h"
#include "daemon/replication/write_operation.h"

namespace trifecta::replication {
namespace {

constexpr int kRoundsMax = 5;

// `counted`: some words were, by an operation before.
template <typename SomeOperation>
Status RunWith(const Increments::Run& run, const std::shared_ptr<SomeOperation>& operation,
               bool counted) {
  Status status = run(operation);
  if (status.ok()) status = operation->status();
  return counted ? AfterPartStored(status) : status;
}

}  // namespace

Status Increments::Apply(std::span<const WordIncrement> words, bool existing, Millis now,
                         Millis deadline, const Run& run, std::vector<Lookup>* before,
                         std::vector<Lookup>* after) {
  before->assign(words.size(), {});
  after->assign(words.size(), {});
  std::vector<uint32_t> left(words.size());  // numbers of the words that are to be done
  std::iota(left.begin(), left.end(), 0);
  bool first = true, counted = false;
  for (int rounds = 0; !left.empty(); first = false) {
    if (rounds == kRoundsMax) {
      const Status torn(StatusCode::kUnavailable, "the replicas of a word disagree on its weight");
      return counted ? torn : torn.WithNothingDone();
    }
    // What a quorum holds, unless the owner that adds was told of that already.
    const ViewPtr view = view_();
    std::vector<WordIncrement> adds;
    std::vector<uint32_t> unread;  // indices in `adds`
    std::vector<std::string_view> names;
    for (const uint32_t word : left) {
      adds.push_back({words[word].word, words[word].by, {}});
      if (first && IsTold(view, words[word].word, now)) continue;
      unread.push_back(static_cast<uint32_t>(adds.size() - 1));
      names.push_back(words[word].word);
    }
    const bool all_read = unread.size() == adds.size();
    Millis read_at = now - std::min(now, kToldTime);
    if (!names.empty()) {
      const auto reading = std::make_shared<StatesOperation>(names, deadline);
      if (const Status read = RunWith(run, reading, counted); !read.ok()) {
        return counted ? read : read.WithNothingDone();
      }
      for (size_t i = 0; i < unread.size(); ++i) adds[unread[i]].known = reading->states()[i];
      if (all_read) read_at = reading->began();
    }

    const auto adding = std::make_shared<IncrementOperation>(adds, existing, deadline,
                                                             all_read ? nullptr : view, read_at);
    TRIFECTA_RETURN_IF_ERROR(RunWith(run, adding, counted));
    counted |= !adding->holders().empty();
    // An owner that is away is waited for until the deadline, or until the others have its place
    // taken.
    rounds += !adding->met_unreachable();
    std::vector<Entry> entries;
    std::vector<uint32_t> stored, again;
    for (const uint32_t undone : adding->undone()) again.push_back(left[undone]);
    for (size_t i = 0; i < left.size(); ++i) {
      (*before)[left[i]] = adding->before()[i];
      (*after)[left[i]] = adding->after()[i];
      if (!adding->after()[i].live()) continue;
      entries.emplace_back(adds[i].word, adding->after()[i]);
      stored.push_back(left[i]);
    }

    if (!entries.empty()) {
      const auto write = std::make_shared<WriteOperation>(
          entries, adding->holders(), Consistency::kQuorum, adding->deadline(), stamper_);
      TRIFECTA_RETURN_IF_ERROR(RunWith(run, write, counted));
      for (const uint32_t entry : write->outweighed()) again.push_back(stored[entry]);
    }
    if (again.empty() && !adding->met_full()) NoteTold(view, names, now);
    left = std::move(again);
  }
  return Status::Ok();
}

bool Increments::IsTold(const ViewPtr& view, std::string_view word, Millis now) {
  MutexLock lock(&mutex_);
  if (view != told_under_) return false;
  const auto told = told_.find(std::string(word));
  return told != told_.end() && now < told->second + kToldTime;
}

void Increments::NoteTold(const ViewPtr& view, std::span<const std::string_view> words,
                          Millis now) {
  if (words.empty() || words.size() > kToldWordsOfCallMax) return;
  MutexLock lock(&mutex_);
  if (view != told_under_ || told_.size() >= kToldWordsMax) told_.clear();
  told_under_ = view;
  for (const std::string_view word : words) told_[std::string(word)] = now;
}

}  // namespace trifecta::replication

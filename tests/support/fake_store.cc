#include "tests/support/fake_store.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>

#include "storage/base/check.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/word.h"
#include "storage/collect/item_count.h"
#include "storage/query/ranker.h"
#include "tests/support/children.h"

namespace trifecta::test {

using storage::AppliedEntry;
using storage::Page;
using storage::SearchPlan;
using storage::StoreStats;
using storage::WriteOutcome;

void FakeStore::Put(std::initializer_list<std::string_view> words) {
  std::lock_guard lock(mutex_);
  for (std::string_view word : words) Apply({word, Version{1, 0}, false}, nullptr);
}

void FakeStore::FailWrites(Status status) {
  std::lock_guard lock(mutex_);
  write_failure_ = std::move(status);
}

void FakeStore::FailReads(Status status) {
  std::lock_guard lock(mutex_);
  read_failure_ = std::move(status);
}

void FakeStore::FailCheckpoints(Status status) {
  std::lock_guard lock(mutex_);
  checkpoint_failure_ = std::move(status);
}

void FakeStore::FailLog(Status status) {
  std::function<void(const Status&)> callback;
  {
    std::lock_guard lock(mutex_);
    if (!log_failure_.ok()) return;
    log_failure_ = status;
    callback = on_failure_;
  }
  if (callback) callback(status);
}

void FakeStore::BeforeWrite(std::function<void()> hook) {
  std::lock_guard lock(mutex_);
  before_write_ = std::move(hook);
}

Status FakeStore::Write(std::span<const Entry> entries, std::span<WriteOutcome> outcomes) {
  TRIFECTA_CHECK(entries.size() <= kWriteEntriesMax);
  TRIFECTA_CHECK(outcomes.empty() || outcomes.size() == entries.size());
  std::function<void()> hook;
  {
    std::lock_guard lock(mutex_);
    hook = before_write_;
  }
  if (hook) hook();
  if (deletions_only_ && !std::ranges::all_of(entries, &Entry::tombstone)) {
    return {StatusCode::kDiskFull, "the disk is full; it takes deletions only"};
  }
  std::lock_guard apply_lock(apply_mutex_);
  std::vector<AppliedEntry> applied;
  {
    std::lock_guard lock(mutex_);
    TRIFECTA_RETURN_IF_ERROR(log_failure_);
    TRIFECTA_RETURN_IF_ERROR(write_failure_);
    for (size_t i = 0; i < entries.size(); ++i) {
      TRIFECTA_CHECK(ValidateKey(entries[i].word).ok());
      TRIFECTA_CHECK(entries[i].tombstone || !entries[i].blocked);
      TRIFECTA_CHECK(entries[i].value.empty() || MayHaveValue(FlagsOf(entries[i])));
      TRIFECTA_CHECK(entries[i].value.size() <= kEntryValueBytesMax);
      const WriteOutcome outcome = Apply(entries[i], &applied);
      if (!outcomes.empty()) outcomes[i] = outcome;
    }
  }
  if (observer_ != nullptr && !applied.empty()) observer_->OnApplied(applied);
  return Status::Ok();
}

WriteOutcome FakeStore::Apply(const Entry& entry, std::vector<AppliedEntry>* applied) {
  written_bytes_ += entry.word.size() + entry.value.size();
  auto [at, inserted] = words_.try_emplace(std::string(entry.word));
  WordState& state = at->second;
  WriteOutcome outcome;
  if (!inserted) outcome.before = Lookup(state);
  outcome.existed = outcome.before.live();
  outcome.applied = inserted || Adds(entry, state);
  state = inserted ? static_cast<const WordState&>(entry) : Merged(entry, state);
  outcome.newest = state;
  if (outcome.applied && applied != nullptr) {
    applied->push_back({{entry.word, state}, outcome.before});
  }
  return outcome;
}

void FakeStore::BetweenWrites(const std::function<void()>& read) const {
  std::lock_guard lock(apply_mutex_);
  read();
}

void FakeStore::Observe(storage::EntryObserver* observer) {
  std::lock_guard lock(apply_mutex_);
  observer_ = observer;
}

Result<Lookup> FakeStore::Get(std::string_view word) const {
  std::lock_guard lock(mutex_);
  if (!read_failure_.ok()) return read_failure_;
  const auto at = words_.find(word);
  if (at == words_.end()) return Lookup();
  return Lookup(at->second);
}

std::pair<FakeStore::Words::const_iterator, FakeStore::Words::const_iterator> FakeStore::Range(
    const WordRange& range) const {
  return {words_.lower_bound(range.low),
          range.end.empty() ? words_.end() : words_.lower_bound(std::max(range.low, range.end))};
}

Status FakeStore::Search(const SearchPlan& plan, Page* page) const {
  TRIFECTA_CHECK(plan.limit <= plan.limit_max());
  std::lock_guard lock(mutex_);
  page->Clear();
  TRIFECTA_RETURN_IF_ERROR(read_failure_);
  if (std::chrono::steady_clock::now() >= plan.deadline.at) return {StatusCode::kTimeout, "late"};
  if (!plan.delimiter.empty()) {
    ListChildren(words_, plan, page);
    return Status::Ok();
  }
  if (plan.is_ranked()) {
    storage::Ranker ranker(&plan);
    const storage::Cursor after = ranker.Start();
    std::vector<storage::SortKey> found;
    for (const auto& [word, state] : words_) {
      const storage::SortKey one = ranker.KeyOf(word, state);
      if (!state.tombstone && one.matches()) found.push_back(one);
    }
    if (ranker.timed_out()) return storage::Deadline::Exceeded();
    std::ranges::sort(found, storage::ComesFirst);
    Page all;
    for (const storage::SortKey& one : found) {
      const bool is_shown = page->size() < plan.limit && after.Precedes(one);
      if (is_shown) page->Add({one.key, words_.find(one.key)->second});
      if (plan.count != nullptr) all.Add({one.key, words_.find(one.key)->second});
    }
    page->CutAfter(plan.bytes_max);
    if (plan.count == nullptr) return Status::Ok();
    TRIFECTA_RETURN_IF_ERROR(storage::GradePage(plan, all.size(), &all));
    page->set_counts(std::make_shared<storage::MatchCounts>(
        storage::CountPage(plan.After({}, all.size() + 1), all)));
    return Status::Ok();
  }
  const auto& bytes = std::get<storage::ByteRange>(plan.query);
  const auto [begin, end] = Range(Intersection(RangeOfPrefix(plan.prefix), bytes.within));
  const auto take = [&](const Words::value_type& word) {
    if (page->size() == plan.limit) return false;
    if (!word.second.tombstone || bytes.tombstones) {
      page->Add({word.first, word.second});
    }
    return true;
  };
  const std::string_view after = plan.after.key;
  const bool beyond = !after.empty() && begin != end;
  if (!bytes.descending) {
    auto at = beyond && begin->first <= after ? words_.upper_bound(after) : begin;
    const bool past = beyond && std::prev(end)->first <= after;
    for (; !past && at != end && take(*at); ++at) {
    }
  } else {
    auto at = beyond && std::prev(end)->first >= after ? words_.lower_bound(after) : end;
    const bool past = beyond && begin->first >= after;
    while (!past && at != begin && take(*std::prev(at))) --at;
  }
  page->CutAfter(plan.bytes_max);
  return Status::Ok();
}

Result<uint64_t> FakeStore::CountWithin(const WordRange& range) const {
  std::lock_guard lock(mutex_);
  if (!read_failure_.ok()) return read_failure_;
  const auto [begin, end] = Range(range);
  return static_cast<uint64_t>(
      std::count_if(begin, end, [](const auto& word) { return !word.second.tombstone; }));
}

Result<std::vector<std::string>> FakeStore::ShardRoots(
    std::string_view prefix, unsigned k_factor,
    std::chrono::steady_clock::time_point /*deadline*/) const {
  std::lock_guard lock(mutex_);
  if (!read_failure_.ok()) return read_failure_;
  std::set<std::string> roots;
  for (const auto& [word, stamp] : words_) {
    const std::string_view root = ShardRoot(word, k_factor);
    if (!stamp.tombstone && !HasLead(word) && root.starts_with(prefix)) roots.emplace(root);
  }
  return std::vector<std::string>(roots.begin(), roots.end());
}

Status FakeStore::Checkpoint() {
  std::lock_guard lock(mutex_);
  TRIFECTA_RETURN_IF_ERROR(checkpoint_failure_);
  ++checkpoints_;
  return Status::Ok();
}

Status FakeStore::Purge(const std::function<bool(const Entry& entry)>& keep) {
  TRIFECTA_RETURN_IF_ERROR(Checkpoint());
  std::lock_guard lock(mutex_);
  std::erase_if(words_, [&](const auto& word) { return !keep({word.first, word.second}); });
  return Status::Ok();
}

Status FakeStore::Lose(const WordRange& range) {
  std::lock_guard lock(mutex_);
  lost_.push_back(range);
  return Status::Ok();
}

Status FakeStore::Close() {
  TRIFECTA_RETURN_IF_ERROR(Checkpoint());
  closed_ = true;
  return Status::Ok();
}

StoreStats FakeStore::Stats() const {
  std::lock_guard lock(mutex_);
  StoreStats stats;
  stats.words = static_cast<uint64_t>(std::count_if(
      words_.begin(), words_.end(), [](const auto& word) { return !word.second.tombstone; }));
  stats.memtable_entries = words_.size();
  stats.checkpoints = static_cast<uint64_t>(checkpoints_.load());
  stats.written_bytes = written_bytes_;
  stats.lost_ranges = lost_;
  stats.disk_full = write_failure_.code() == StatusCode::kDiskFull;
  return stats;
}

void FakeStore::OnFailure(std::function<void(const Status&)> callback) {
  std::lock_guard lock(mutex_);
  on_failure_ = std::move(callback);
}

}  // namespace trifecta::test

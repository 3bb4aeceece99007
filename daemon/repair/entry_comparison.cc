#include "daemon/repair/entry_comparison.h"

#include <algorithm>
#include <limits>

#include "daemon/replication/range_reader.h"
#include "storage/base/word_parts.h"

namespace trifecta::replication {
namespace {

using storage::Page;

// Goes through the peer's entries beside those of the store.
class Comparison {
 public:
  Comparison(const MissingRule& rule, const Page& theirs, Page* pull, Page* push)
      : rule_(rule), theirs_(theirs), pull_(pull), push_(push) {}

  // The store's next entry in order.
  void Own(const Page& own, size_t i) {
    const std::string_view word = own.word(i);
    for (; next_ < theirs_.size() && theirs_.word(next_) < word; ++next_) {
      Pull(theirs_.entry(next_));
    }
    const Entry ours = own.entry(i);
    if (next_ == theirs_.size() || theirs_.word(next_) != word) return Push(ours);
    const Entry other = theirs_.entry(next_++);
    if (Adds(other, ours)) pull_->Add(other);
    // The word was deleted, forgotten, and added again without a weight.
    const uint64_t weighed = ours.weight_version.time;
    if (rule_.older_copy && ours.weight != 0 && weighed <= rule_.horizon &&
        weighed < other.version.time && other.weight_version == Version()) {
      return Delete(word, weighed);
    }
    // Likewise without a value or an expiry.
    if (rule_.older_copy && other.is_partial && ours.version < other.version) {
      const Version written = NewestPartBeyond(ours, other, rule_.horizon);
      if (written != Version()) return Delete(word, written.time);
    }
    if (push_ != nullptr && Adds(ours, other)) push_->Add(ours);
  }

  // The store has no more.
  void End() {
    for (; next_ < theirs_.size(); ++next_) Pull(theirs_.entry(next_));
  }

 private:
  // The store has nothing of the word.
  void Pull(const Entry& theirs) const {
    if (!IsForgotten(theirs, rule_.horizon)) pull_->Add(theirs);
  }

  // The peer has nothing of the word.
  void Push(const Entry& ours) const {
    if (IsForgotten(ours, rule_.horizon)) return;
    if (rule_.older_copy && IsUpToHorizon(ours, rule_.horizon)) {
      Delete(ours.word, std::max(ours.version, ours.weight_version).time);
    } else if (push_ != nullptr) {
      push_->Add(ours);
    }
  }

  void Delete(std::string_view word, uint64_t time) const {
    // The highest number: no other version of that time is above it.
    pull_->Add({word, Version{time, std::numeric_limits<uint16_t>::max()}, true});
  }

  const MissingRule rule_;
  const Page& theirs_;
  Page* const pull_;
  Page* const push_;
  size_t next_ = 0;
};

}  // namespace

std::vector<Entry> EntriesOf(const Page& page) {
  std::vector<Entry> entries(page.size());
  for (size_t i = 0; i < page.size(); ++i) {
    entries[i] = page.entry(i);
  }
  return entries;
}

std::span<const Entry> FirstBatchOf(std::span<const Entry> entries) {
  const size_t most = std::min(kRepairBatchEntries, entries.size());
  size_t count = 0;
  for (size_t bytes = 0; count < most && bytes <= kPageBytesMax; ++count) {
    bytes += entries[count].word.size() + entries[count].value.size();
  }
  return entries.first(count);
}

Result<std::string> CompareWithOwn(const storage::Store& store, const WordRange& range,
                                   const MissingRule& rule, const Page& theirs, Page* pull,
                                   Page* push) {
  Comparison comparison(rule, theirs, pull, push);
  WordRange rest = range;
  Page own;
  const size_t pushed = push == nullptr ? 0 : push->size();
  for (bool end = false;;) {
    TRIFECTA_RETURN_IF_ERROR(ReadRange(store, rest, kRepairBatchEntries, &own, &end));
    for (size_t i = 0; i < own.size(); ++i) comparison.Own(own, i);
    if (end) break;
    if (push != nullptr && push->size() > pushed) return std::string(own.word(own.size() - 1));
    rest.low = Behind(own.word(own.size() - 1));
  }
  comparison.End();
  return std::string();
}

Status WriteInBatches(storage::Store* store, const Page& page) {
  const std::vector<Entry> entries = EntriesOf(page);
  for (std::span<const Entry> rest = entries; !rest.empty();) {
    const std::span<const Entry> batch = FirstBatchOf(rest);
    TRIFECTA_RETURN_IF_ERROR(store->Write(batch, {}));
    rest = rest.subspan(batch.size());
  }
  return Status::Ok();
}

}  // namespace trifecta::replication

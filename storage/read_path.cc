#include "storage/read_path.h"

#include <algorithm>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/tablet/base_probe.h"
#include "storage/view/deleted_row.h"
#include "storage/view/live_counts.h"
#include "storage/view/view_cursor.h"

namespace trifecta::storage {

// A word that is in a memtable, when that may hold an entry that is not the newest.
Result<Lookup> ReadPath::GetFromAll(const View& view, std::string_view word) const {
  Lookup newest;
  const auto take = [&](const WordState& state) {
    newest = Lookup(newest.known ? Merged(newest, state) : state);
  };
  for (const Memtable* memtable : {view.active.For(word), view.frozen}) {
    const MemtableRecord* record = memtable == nullptr ? nullptr : memtable->Find(word);
    if (record != nullptr) take(record->state());
  }
  Lookup found;
  Status status = view.tablets.Find(word, &found);
  if (!status.ok()) return health_->Note(std::move(status));
  if (found.known) take(found);
  return newest;
}

Status ReadPath::CheckCountable(const Tablet& tablet) const {
  if (!tablet.damaged()) return Status::Ok();
  return {StatusCode::kDataDamaged,
          StrCat(tablet.FindDamaged()->name(), ": cannot count words: the file is corrupt; ",
                 "rebuild the node from its replicas")};
}

Result<Lookup> ReadPath::Get(std::string_view word) const {
  Epoch::Guard guard(layers_->epoch());
  const View& now = layers_->view();
  const Memtable* const memtables[] = {now.active.For(word), now.frozen};
  const uint64_t hash = HashBytes(word);
  for (const Memtable* memtable : memtables) {
    if (memtable != nullptr && !memtable->empty()) memtable->FetchFilter(hash);
  }
  // Down the trie while that is fetched: most words are in the base alone. For one that is not,
  // these pages are in memory all the same, since its write has looked up what it superseded.
  BaseProbe probe;
  const BaseFile* file = nullptr;
  const Tablet* const tablet = now.tablets.empty() ? nullptr : &now.tablets.For(word);
  FilterKey bits;
  if (tablet != nullptr) {
    file = tablet->file.get();
    bits = tablet->FetchFilters(word);
    if (file->index_in_use() && word.size() <= kKeyBytesMax) probe = BaseProbe(file, word);
    probe.Descend();
  }
  for (const Memtable* memtable : memtables) {
    if (memtable == nullptr) continue;
    if (const MemtableRecord* record = memtable->Find(word, hash)) {
      if (health_->unsure()) [[unlikely]]
        return GetFromAll(now, word);
      return Lookup(record->state());
    }
  }
  if (file == nullptr) return Lookup();
  Lookup found;
  Status status = tablet->FindAbove(0, word, bits, &found);
  if (status.ok() && !found.known) {
    status = probe.file() != nullptr ? file->Find(probe, &found) : file->Find(word, &found);
  }
  if (!status.ok()) return health_->Note(std::move(status));
  return found;
}

Status ReadPath::Search(const SearchPlan& plan, Page* page) const {
  Epoch::Guard guard(layers_->epoch());
  const View& now = layers_->view();
  return health_->Note(searcher_.Search(now, CountsHold(now), plan, page));
}

Result<uint64_t> ReadPath::CountWithin(const WordRange& range) const {
  const auto& [low, end] = range;
  Epoch::Guard guard(layers_->epoch());
  const View& now = layers_->view();
  for (size_t i = now.tablets.empty() ? 0 : now.tablets.IndexFor(low);
       health_->unsure() && i < now.tablets.size(); ++i) {
    if (!end.empty() && now.tablets[i]->record.low >= end) break;
    if (Status status = CheckCountable(*now.tablets[i]); !status.ok()) {
      return health_->Note(std::move(status));
    }
  }
  const Result<int64_t> count = LiveCounts(&now).Between(low, end);
  if (!count.ok()) return health_->Note(count.status());
  return static_cast<uint64_t>(*count);
}

Result<std::vector<std::string>> ReadPath::ShardRoots(std::string_view prefix, unsigned k_factor,
                                                      Deadline deadline) const {
  std::vector<std::string> roots;
  bool has_short = false;
  std::string from(std::max(prefix, kFirstDefaultKey));
  bool inclusive = true;
  for (;;) {
    // A guard a step: 10,000 shards must not hold back what was retired.
    Epoch::Guard guard(layers_->epoch());
    const View& view = layers_->view();
    ViewCursor cursor(view);
    cursor.Seek(from);
    if (!inclusive && cursor.valid() && cursor.word() == from) cursor.Next();
    DeletedRow<Ascending> deleted(&view, prefix, CountsHold(view));
    bool any_left = true;
    while (deadline.Spend(Deadline::kEntrySteps) && any_left && cursor.valid() &&
           cursor.tombstone()) {
      any_left = deleted.Pass(&cursor);
    }
    if (!deadline.Spend(Deadline::kEntrySteps)) return Deadline::Exceeded();
    if (!cursor.status().ok()) return health_->Note(cursor.status());
    if (!any_left || !cursor.valid() || !cursor.word().starts_with(prefix)) break;
    const std::string_view root = ShardRoot(cursor.word(), k_factor);
    if (root.empty()) {
      has_short = true;
      from = cursor.word();
      inclusive = false;
    } else {
      roots.emplace_back(root);
      from = PrefixEnd(root);
      inclusive = true;
      if (from.empty()) break;
    }
  }
  if (has_short) roots.insert(roots.begin(), std::string());
  return roots;
}

}  // namespace trifecta::storage

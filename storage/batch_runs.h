// The runs (storage/memtable/recent_items.h) of one write.
//
// The writer's own thread indexes the items before it queues for the log, so a search never has to
// match a large batch item by item. A row is a guess at what its entry will change. A record that
// turns out differently, because of a concurrent write, goes to the tail like any single write.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "storage/base/entry.h"
#include "storage/searched_leads.h"
#include "storage/view/view.h"

namespace trifecta::storage {

class BatchRuns {
 public:
  // Chooses the entries that will change items of searched collections. `older` is what lies below
  // the active memtables of `view`. `entries` must outlive this object. Inside a guard of the
  // epoch.
  void Choose(const View& view, const SearchedLeads& searched, std::span<const Entry> entries,
              std::span<const Lookup> older);
  // Of the chosen items.
  size_t count() const { return items_.size(); }
  uint64_t bytes() const { return bytes_; }
  // Indexes the chosen items, unless they are few. A run has the items of one memtable, and about
  // `run_bytes` of them at most.
  void Build(uint64_t run_bytes);

  // The rest: under Layers::mutex(), in this order.

  // Adds the runs to the memtables. `freezes` is that of their view.
  void Open(const MemtableSet& active, uint64_t freezes);
  // Returns the row for the entry with that index, or null if it has none in `memtable`.
  const PreparedRow* RowFor(size_t entry, const Memtable* memtable) const {
    return entry < rows_.size() && rows_[entry].memtable == memtable ? &rows_[entry].row : nullptr;
  }
  void Close();

 private:
  struct ChosenItem {
    std::string_view key;
    Value body;
    uint64_t weight, superseded_place;
    size_t entry, part;  // indexes of the entries, and of the active memtables
  };
  struct BuiltRun {
    SegmentPtr index;
    std::vector<uint32_t> items;  // by row
    RecentItems* opened_in = nullptr;
  };
  struct EntryRow {
    const Memtable* memtable = nullptr;
    PreparedRow row;
  };

  uint64_t freezes_ = 0, bytes_ = 0;
  std::vector<ChosenItem> items_;
  std::vector<BuiltRun> runs_;
  std::vector<EntryRow> rows_;  // by entry; empty without runs
};

}  // namespace trifecta::storage

// Makes new base files from old ones: in a checkpoint, from a tablet's and the memtable entries of
// its range; in a purge, from the entries of neighbouring tablets that are to stay; from a damaged
// one, of what is left.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/file_system.h"
#include "storage/base/status.h"
#include "storage/memtable/memtable.h"
#include "storage/tablet/tablet_map.h"
#include "storage/tablet/tablet_writer.h"

namespace trifecta::storage {

// The size that counts, of base files with `file_bytes` of which `value_bytes` are values.
inline uint64_t CountedBytes(uint64_t file_bytes, uint64_t value_bytes) {
  return file_bytes - value_bytes + value_bytes / kValueDiscount;
}

struct MergeInput {
  TabletPtr tablet;                    // null: there is no base yet
  const Memtable* memtable = nullptr;  // may be null
  std::string_view low, end;           // the range: from `low` on, below `end` (empty: no bound)
  // The oldest layers of the tablet that stay. The others and the memtable's entries become one
  // slice of a delta, or with 0, base files.
  size_t kept_layers = 0;
};

using MemtableRecords = std::span<const MemtableRecord* const>;
// Those of the input's range, in order.
std::vector<const MemtableRecord*> RecordsOf(const MergeInput& input);

// Whether the tablet is one intact file with only words below `word`.
bool EndsBefore(const Tablet& tablet, std::string_view word);

// Removes the files of `made` that are not those of `kept`. What stays, the next start removes.
void RemoveNewFiles(FileSystem* file_system, std::span<const TabletPtr> made,
                    std::span<const TabletPtr> kept);

// Not thread-safe. Holds the entries of one output file in memory, which takes 5 to 15 times
// `tablet_bytes`, the most for short words.
class TabletMerger {
 public:
  // `tablet_bytes`: about how large an output may be; more input makes more outputs.
  // `next_file` is counted up for each file made; mergers on several threads may share it.
  TabletMerger(FileSystem* file_system, std::string folder, uint64_t tablet_bytes,
               uint64_t* next_file)
      : file_system_(file_system),
        tablet_bytes_(tablet_bytes),
        writer_(file_system, std::move(folder), next_file) {}

  // Writes and syncs the outputs (the folder's sync is the caller's), and appends them to `made` in
  // order, mapped; the tablet itself where the memtable has nothing of its range, or only
  // words beyond a well-filled one. On an error the
  // files it made are removed; `input` is as it was.
  Status Merge(const MergeInput& input, std::vector<TabletPtr>* made);
  // The same for neighbors that keep layers, and then share their new delta files.
  Status MergeDeltas(std::span<const MergeInput> inputs, std::vector<TabletPtr>* made);

  using Keep = std::function<bool(const Entry& entry)>;
  // What a tablet would be without the entries that `keep` refuses.
  struct Survey {
    uint64_t refused = 0;  // entries
    double bytes = 0;      // about what the rest takes
  };
  static Result<Survey> SurveyTablet(const Tablet& tablet, const Keep& keep);

  // Makes files of the entries of `tablets`, neighbours, that `keep` takes, perhaps none; `bytes`
  // is the sum of their surveys. Otherwise like Merge.
  Status Filter(std::span<const TabletPtr> tablets, const Keep& keep, double bytes,
                std::vector<TabletPtr>* made);

  // Makes files of what can still be read of a damaged tablet, which ends at `end`, perhaps none;
  // adds the ranges whose entries cannot to `lost`. Otherwise like Merge.
  Status Salvage(const Tablet& tablet, std::string_view end, std::vector<TabletPtr>* made,
                 std::vector<WordRange>* lost);

  uint64_t written_bytes() const { return writer_.written_bytes(); }

 private:
  // A slice whose file is not written yet, and the tablet that gets it.
  using WaitingSlice = std::pair<std::shared_ptr<Tablet>, DeltaRecord>;

  double PartBytes(double bytes) const;
  bool CanAppend(const Tablet& tablet, MemtableRecords records) const;
  void InheritFrom(const Tablet& tablet);
  Status MergeRecords(MemtableRecords records, const Tablet* tablet, std::string_view first_low,
                      std::vector<TabletPtr>* made);
  Status Finish(Status status, std::string_view low, size_t made_before,
                std::vector<TabletPtr>* made);
  Status Emit(std::string_view low, std::vector<TabletPtr>* made);
  Status EmitDelta(std::vector<WaitingSlice>* waiting);

  FileSystem* const file_system_;
  const uint64_t tablet_bytes_;
  TabletWriter writer_;
};

}  // namespace trifecta::storage

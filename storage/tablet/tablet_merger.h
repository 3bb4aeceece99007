// Makes new base files from old ones: in a checkpoint, from a tablet's and the memtable entries of
// its range; in a purge, from the entries of neighbouring tablets that are to stay; from a damaged
// one, of what is left.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/file_system.h"
#include "storage/base/status.h"
#include "storage/memtable/memtable.h"
#include "storage/tablet/base_file_builder.h"
#include "storage/tablet/entry_buffer.h"
#include "storage/tablet/tablet_map.h"

namespace trifecta::storage {

// So many bytes of values count as one toward the size of a tablet. A search takes time per tablet
// and reads few values, but a merge holds those of one output in memory, twice.
inline constexpr uint64_t kValueDiscount = 4;

// The size that counts, of base files with `file_bytes` of which `value_bytes` are values.
inline uint64_t CountedBytes(uint64_t file_bytes, uint64_t value_bytes) {
  return file_bytes - value_bytes + value_bytes / kValueDiscount;
}

struct MergeInput {
  TabletPtr tablet;  // null: there is no base yet
  const Memtable* memtable = nullptr;
  std::string_view low, end;  // the range: from `low` on, below `end` (empty: no bound)
};

// Not thread-safe. Holds the entries of one output file in memory, which takes 5 to 15 times
// `tablet_bytes`, the most for short words.
//
// An output keeps the codebook of the tablet that it replaces, and with it the codes of most
// suffixes, until its entries have doubled or many of them are unlike the old ones.
class TabletMerger {
 public:
  // `tablet_bytes`: about how large an output may be; more input makes more outputs.
  // `next_file` is counted up for each file made; mergers on several threads may share it.
  TabletMerger(FileSystem* file_system, std::string folder, uint64_t tablet_bytes,
               uint64_t* next_file, Encoding encoding = Encoding::kCompact)
      : file_system_(file_system),
        folder_(std::move(folder)),
        tablet_bytes_(tablet_bytes),
        next_file_(next_file),
        encoding_(encoding) {}

  // Writes and syncs the outputs (the folder's sync is the caller's), and appends them to `made` in
  // order, mapped; the tablet itself where the memtable has nothing of its range, or only
  // words beyond a well-filled one. On an error the
  // files it made are removed; `input` is as it was.
  Status Merge(const MergeInput& input, std::vector<TabletPtr>* made);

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

  uint64_t written_bytes() const { return written_bytes_; }

 private:
  // The output that is being gathered.
  struct Output {
    double bytes = 0;        // estimated
    size_t from_source = 0;  // entries
    size_t new_run = 0;      // new entries since the last one of the source
    size_t unfamiliar = 0;   // new entries far from any of the source
  };
  using Records = std::span<const MemtableRecord* const>;

  void Begin(const Tablet* source);
  double PartBytes(double bytes) const;
  bool CanAppend(const Tablet& tablet, Records records) const;
  Status MergeRecords(Records records, const Tablet* tablet, std::string_view first_low,
                      std::vector<TabletPtr>* made);
  Status Finish(Status status, std::string_view low, size_t made_before,
                std::vector<TabletPtr>* made);
  void Gather(std::string_view word, const WordState& state, std::string_view value);
  void GatherFromSource(const BaseCursor& cursor, const WordState& state, std::string_view value);
  const Codebook* FittingCodebook();
  Status Emit(std::string_view low, std::vector<TabletPtr>* made);

  FileSystem* const file_system_;
  const std::string folder_;
  const uint64_t tablet_bytes_;
  uint64_t* const next_file_;
  const Encoding encoding_;
  uint64_t written_bytes_ = 0;

  const BaseFile* source_ = nullptr;  // the file that Merge replaces
  double source_entry_bytes_ = 0;     // its mean, without values
  std::optional<Codebook> codebook_;  // its own, if that can be kept
  EntryBuffer buffer_;
  Output output_;
};

}  // namespace trifecta::storage

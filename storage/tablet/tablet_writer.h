// Gathers the entries of a merge, one output file at a time, and writes them.
//
// A file is compressed with two tables, both trained on entries. The codebook encodes keys, each of
// which is stored as its suffix: what follows the prefix shared with the key before ("t" for "cart"
// after "car"). The dictionary compresses values.
//
// An output keeps the codebook of the base file that it replaces, so that most suffixes are copied
// as they are, until its entries have doubled or many of them are unlike the old ones. Likewise it
// keeps the dictionary of an input, so that values are copied without being compressed again.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "storage/base/file_system.h"
#include "storage/tablet/base_file_builder.h"
#include "storage/tablet/tablet_cursor.h"

namespace trifecta::storage {

// So many bytes of values count as one toward the size of a tablet. A search takes time per tablet
// and reads few values, but a merge holds those of one output in memory, twice.
inline constexpr uint64_t kValueDiscount = 4;

// Estimates the bytes that an entry adds to the size of a tablet, with its value discounted.
// `before` is the version of the preceding entry, which costs nothing to repeat. A rough figure is
// enough to decide where one file ends and the next begins.
double EstimateEntry(size_t suffix_bytes, const WordState& state, size_t value_bytes,
                     const Version& before);

// Not thread-safe.
class TabletWriter {
 public:
  // `next_file` is counted up for each file; writers on several threads may share it.
  TabletWriter(FileSystem* file_system, std::string directory, uint64_t* next_file)
      : file_system_(file_system), directory_(std::move(directory)), next_file_(next_file) {}

  // Discards what was gathered. `source` is the base file that the next outputs replace, or null.
  void Begin(const BaseFile* source, bool writes_deltas = false);
  // Lets the outputs reuse the file's dictionary. After Begin, the first file that has one counts.
  void Inherit(const BaseFilePtr& file);

  // Keys ascend. `replaces`: the key is live in the layers below a delta.
  void Add(std::string_view key, const WordState& state, StoredValue value, bool replaces = false);
  // Adds the cursor's key, with its own entry or with `newer`.
  void Copy(const TabletCursor& cursor, const WordState* newer = nullptr);

  size_t entries() const { return buffer_.size(); }
  // The estimated size of the gathered entries, as in EstimateEntry.
  double bytes() const { return output_.bytes + static_cast<double>(buffer_.expiry_bytes()); }
  int64_t live_change() const { return buffer_.live_change(); }

  // Writes, syncs and maps the gathered entries. A failure leaves no file behind.
  Result<BaseFilePtr> Emit();
  uint64_t written_bytes() const { return written_bytes_; }

 private:
  struct Output {
    double bytes = 0;
    size_t from_source = 0;  // entries
    size_t new_run = 0;      // new entries since the last one of the source
    size_t unfamiliar = 0;   // new entries far from any of the source
  };

  StoredValue ValueOf(const BaseCursor& entry) const;
  const Codebook* FittingCodebook();

  FileSystem* const file_system_;
  const std::string directory_;
  uint64_t* const next_file_;
  uint64_t written_bytes_ = 0;

  bool writes_deltas_ = false;
  const BaseFile* source_ = nullptr;
  double source_entry_bytes_ = 0;     // its mean, without values
  std::optional<Codebook> codebook_;  // its own, if that can be kept
  BaseFilePtr donor_;                 // of the dictionary
  EntryBuffer buffer_;
  Output output_;
};

}  // namespace trifecta::storage

// Looks words up in the layers below a view's active memtable: what a write is merged with.
//
// Words that come in order, as those of a bulk load do, are found by reading on in the base file:
// 20 to 40 ns each where they lie close, against some 200 for a descent. Of others, several descend
// at once (storage/tablet/base_probe.h).
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "storage/base/entry.h"
#include "storage/base/limits.h"
#include "storage/base/status.h"
#include "storage/tablet/base_cursor.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// Inside one guard of the epoch; one thread.
class OlderLookup {
 public:
  explicit OlderLookup(const View& view) : view_(view) {}

  // Fills an `older` for each entry. Gives the first failure (kDataDamaged): its word's older entry
  // is then unknown or outdated, and those of the other words are right all the same.
  Status Find(std::span<const Entry> entries, std::span<Lookup> older) {
    return FindFirst(&entries, older, SIZE_MAX);
  }
  // The same for a write, whose few bytes may replace large values. Once it has read `bytes_max` of
  // those, it removes the remaining entries.
  Status FindFirst(std::span<const Entry>* entries, std::span<Lookup> older,
                   size_t bytes_max = 4 * kPageBytesMax);

 private:
  void FindRun(std::span<const Entry> entries, std::span<Lookup> older);
  void FindInOrder(std::span<const Entry> entries, std::span<Lookup> older);
  void FindAtOnce(std::span<const Entry> entries, std::span<Lookup> older);
  void FindInFrozen(std::span<const Entry> entries, std::span<Lookup> older) const;
  void FindInDeltas(std::span<const Entry> entries, std::span<Lookup> older);
  bool ReadOn(std::string_view word);
  BaseCursor* CursorOf(const BaseFile* file);
  bool Good(const Status& status);
  void Take(Lookup* older);

  const View& view_;
  Status status_;  // the first failure
  bool is_bulk_ = false;
  bool sparse_ = false;             // words come in order, but too far apart for reading on
  std::string_view last_;           // the word before
  const BaseFile* file_ = nullptr;  // where cursor_ is
  std::optional<BaseCursor> cursor_;
};

}  // namespace trifecta::storage

#include "storage/tablet/tablet_salvage.h"

#include <string>
#include <utility>

#include "storage/base/check.h"
#include "storage/tablet/base_file_builder.h"
#include "storage/tablet/base_salvage.h"

namespace trifecta::storage {
namespace {

// Null if no entry of the range is readable.
BaseFilePtr SalvageFile(const BaseFile& file, const WordRange& range,
                        std::vector<WordRange>* lost) {
  EntryBuffer entries;
  std::string previous;  // a gap includes it, which does no harm
  bool in_gap = false;
  const auto end_gap = [&](std::string_view key) {
    if (!std::exchange(in_gap, false)) return;
    const WordRange gap = Intersection({previous, std::string(key)}, range);
    if (!IsEmpty(gap)) AddRange(lost, gap);
  };
  const auto take = [&](const BaseCursor& cursor) {
    if (cursor.word() <= previous) return;
    end_gap(cursor.word());
    previous = cursor.word();
    if (range.Contains(previous)) entries.Add(previous, cursor.StateWithoutValue(), cursor.value());
  };
  BaseSalvage(&file, take, [&] { in_gap = true; }).Run();
  end_gap("");
  if (entries.empty()) return nullptr;
  auto rest = BaseFile::FromString(file.name(), BuildBaseFile(0, &entries).bytes);
  TRIFECTA_CHECK(rest.ok());
  return std::move(*rest);
}

bool MayDelete(const DeltaRecord& slice, const BaseFile& delta) {
  const bool has_header = delta.entries() != 0;
  return std::cmp_less(slice.live_change, slice.entries) &&
         (!has_header || delta.header().tombstones != 0);
}

}  // namespace

SalvagedTablet SalvageTablet(const Tablet& tablet, std::string_view end) {
  SalvagedTablet salvaged;
  auto rest = std::make_shared<Tablet>();
  rest->record.low = tablet.record.low;
  for (size_t i = 0; i < tablet.layers(); ++i) {
    const WordRange range =
        i == 0 ? WordRange{tablet.record.low, std::string(end)} : tablet.record.deltas[i - 1].range;
    BaseFilePtr file = tablet.layer(i);
    std::vector<WordRange> gaps;
    // A delta that takes the place of the base file must be cut to its slice too.
    if (file->damaged() || (i > 0 && rest->file == nullptr))
      file = SalvageFile(*file, range, &gaps);
    for (const WordRange& gap : gaps) {
      AddRange(&salvaged.lost, gap);
      if (i > 0 && MayDelete(tablet.record.deltas[i - 1], *tablet.layer(i)))
        AddRange(&salvaged.doubtful, gap);
    }
    if (rest->file == nullptr) {
      rest->file = std::move(file);
    } else if (file != nullptr) {
      rest->deltas.push_back(std::move(file));
      rest->record.deltas.push_back({.range = range});
    }
  }
  if (rest->file != nullptr) salvaged.rest = rest;
  return salvaged;
}

}  // namespace trifecta::storage

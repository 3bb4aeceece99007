#include "storage/tablet/tablet_merger.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "storage/base/prefetch.h"
#include "storage/base/word_head.h"
#include "storage/tablet/tablet_salvage.h"

namespace trifecta::storage {
namespace {

double CountedBytesOf(const Tablet& tablet) {
  return static_cast<double>(CountedBytes(tablet.record.file_bytes, ValueBytesOf(tablet)));
}

// What an entry takes after one with this word and version.
double EstimateEntry(std::string_view word, const Version& version, const Entry& entry,
                     size_t value_bytes) {
  return storage::EstimateEntry(entry.word.size() - SharedLength(word, entry.word), entry,
                                value_bytes, version);
}

// What a new entry will take in the file, about: what those of the tablet take, else what a sample
// of the records promises.
double NewEntryBytes(const Tablet* tablet, std::span<const MemtableRecord* const> records) {
  constexpr size_t kSample = 1'000;
  const uint64_t entries = tablet == nullptr ? 0 : tablet->record.live + tablet->record.tombstones;
  if (entries > kSample || (entries > 0 && records.empty()))
    return CountedBytesOf(*tablet) / static_cast<double>(entries);
  double bytes = 0, count = 0;
  for (size_t i = 0; i < records.size(); i += records.size() / kSample + 1, ++count) {
    const MemtableRecord* const before = i == 0 ? nullptr : records[i - 1];
    const Entry entry(records[i]->word(), records[i]->state());
    bytes += before == nullptr ? EstimateEntry("", {}, entry, entry.value.size())
                               : EstimateEntry(before->word(), {before->time, before->node}, entry,
                                               entry.value.size());
  }
  return bytes / count;
}

// Gives the writer the records and the entries of `older` in order, after a call of `before` with
// each word. That may end the output, or return false to stop.
template <typename Before>
Status Interleave(MemtableRecords records, TabletCursor older, TabletWriter* writer,
                  const Before& before) {
  constexpr size_t kPrefetchDistance = 8, kLineBytes = 64;
  bool goes_on = true;
  const auto take_older = [&](const WordState* newer) {
    goes_on = before(older.word());
    writer->Copy(older, newer);
    older.Next();
  };
  for (older.Seek(""); !records.empty() && goes_on; records = records.subspan(1)) {
    const auto* const ahead =
        reinterpret_cast<const char*>(records[std::min(kPrefetchDistance, records.size() - 1)]);
    for (size_t line = 0; line < 3; ++line) Prefetch(ahead + line * kLineBytes);
    const MemtableRecord& newer = *records.front();
    // An entry that shares more with its predecessor than that shares with the newer word is
    // smaller too, without a comparison.
    for (size_t match = kKeyBytesMax; older.valid();) {
      if (SharedOf(older) <= match) {
        match = SharedLength(older.word(), newer.word());
        if (!IsBelow(older.word(), newer.word(), match)) break;
      }
      take_older(nullptr);
    }
    if (older.valid() && older.word() == newer.word()) {
      // The memtable has it all already, unless the file was not readable when its entry came.
      const WordState merged = Merged(newer.state(), older.entry().state());
      take_older(&merged);
    } else {
      goes_on = before(newer.word());
      const bool replaces = newer.live_change < (newer.tombstone() ? 0 : 1);
      writer->Add(newer.word(), newer.StateWithoutValue(), {newer.value()}, replaces);
    }
  }
  while (older.valid() && goes_on) take_older(nullptr);
  return older.status();
}

// What was copied from the layers must not get a new checksum if it has changed since its check.
Status CheckLayersAgain(const Tablet& tablet, size_t first_layer = 0) {
  for (size_t i = first_layer; i < tablet.layers(); ++i) {
    TRIFECTA_RETURN_IF_ERROR(i == 0
                                 ? tablet.file->CheckAgain()
                                 : tablet.layer(i)->CheckAgain(tablet.record.deltas[i - 1].range));
  }
  return Status::Ok();
}

}  // namespace

// Reads only the leaves of the memtable, not the records.
std::vector<const MemtableRecord*> RecordsOf(const MergeInput& input) {
  std::vector<const MemtableRecord*> records;
  if (input.memtable == nullptr) return records;
  MemtableCursor cursor(input.memtable);
  if (!input.end.empty()) cursor.Seek(input.end);
  const MemtableRecord* const end = cursor.valid() ? &cursor.record() : nullptr;
  for (cursor.Seek(input.low); cursor.valid() && &cursor.record() != end; cursor.Next()) {
    records.push_back(&cursor.record());
  }
  return records;
}

bool EndsBefore(const Tablet& tablet, std::string_view word) {
  if (!tablet.deltas.empty()) return false;
  BaseCursor cursor(tablet.file.get());
  cursor.Seek(word);
  return !cursor.valid() && cursor.status().ok() && !tablet.file->damaged();
}

void RemoveNewFiles(FileSystem* file_system, std::span<const TabletPtr> made,
                    std::span<const TabletPtr> kept) {
  const auto old = FilesOf(kept);
  for (const auto& [number, file] : FilesOf(made)) {
    if (!old.contains(number)) (void)file_system->Remove(file->name());
  }
}

Status TabletMerger::Emit(std::string_view low, std::vector<TabletPtr>* made) {
  const Result<BaseFilePtr> file = writer_.Emit();
  if (!file.ok()) return file.status();
  const BaseHeader& header = (*file)->header();
  made->push_back(std::make_shared<Tablet>(
      Tablet{{header.file_number, header.file_bytes, header.header_crc, header.live,
              header.tombstones, std::string(low), header.format},
             *file}));
  return Status::Ok();
}

void TabletMerger::InheritFrom(const Tablet& tablet) {
  for (size_t i = 0; i < tablet.layers(); ++i) writer_.Inherit(tablet.layer(i));
}

// Where to cut outputs that take `bytes` together: into parts of equal size, rather than full ones
// and a rest. At least half of tablet_bytes_, however wrong `bytes` is: a file too few is split by
// a later merge, but nothing joins files that are too many.
double TabletMerger::PartBytes(double bytes) const {
  const auto most = static_cast<double>(tablet_bytes_);
  return bytes <= most ? most : bytes / std::ceil(bytes / most);
}

// Writes the last output; after a failure, removes those before it.
Status TabletMerger::Finish(Status status, std::string_view low, size_t made_before,
                            std::vector<TabletPtr>* made) {
  if (status.ok() && writer_.entries() != 0) status = Emit(low, made);
  if (status.ok()) return status;
  RemoveNewFiles(file_system_, std::span(*made).subspan(made_before), {});
  made->resize(made_before);
  return status;
}

// Whether the records had better go into new files: a sorted load then writes each word once. Both
// sides must be large enough, because nothing joins small tablets.
bool TabletMerger::CanAppend(const Tablet& tablet, MemtableRecords records) const {
  const auto most = static_cast<double>(tablet_bytes_);
  return 4 * CountedBytesOf(tablet) >= most && !records.empty() &&
         EndsBefore(tablet, records.front()->word()) &&
         8 * NewEntryBytes(nullptr, records) * static_cast<double>(records.size()) >= most;
}

Status TabletMerger::Merge(const MergeInput& input, std::vector<TabletPtr>* made) {
  const std::vector<const MemtableRecord*> records = RecordsOf(input);
  const Tablet* const tablet = input.tablet.get();
  if (records.empty() && (tablet == nullptr || tablet->deltas.empty())) {
    if (tablet != nullptr) made->push_back(input.tablet);
    return Status::Ok();
  }
  const bool appends = tablet != nullptr && CanAppend(*tablet, records);
  writer_.Begin(tablet == nullptr || appends ? nullptr : tablet->file.get());
  if (tablet != nullptr) InheritFrom(*tablet);
  if (!appends) return MergeRecords(records, tablet, input.low, made);
  made->push_back(input.tablet);
  Status status = MergeRecords(records, nullptr, records.front()->word(), made);
  if (!status.ok()) made->pop_back();
  return status;
}

Status TabletMerger::MergeRecords(MemtableRecords records, const Tablet* tablet,
                                  std::string_view first_low, std::vector<TabletPtr>* made) {
  const size_t made_before = made->size();
  const uint64_t added = records.size() + (tablet != nullptr ? tablet->DeltaEntries() : 0);
  const double part_bytes = PartBytes(NewEntryBytes(tablet, records) * static_cast<double>(added) +
                                      (tablet != nullptr ? CountedBytesOf(*tablet) : 0));
  // As if no word were in two layers.
  uint64_t left = added + (tablet != nullptr ? tablet->file->entries() : 0);

  std::string low(first_low);
  Status status;
  // Ends the output before `word` if it is full, unless that would leave a small remainder.
  const auto cut_before = [&](std::string_view word) {
    const bool few_left = 4 * left-- < writer_.entries();
    if (writer_.bytes() > (few_left ? 1.25 : 1) * part_bytes && status.ok()) [[unlikely]] {
      status = Emit(low, made);
      low = word;
    }
    return status.ok();
  };
  const Status read = Interleave(records, TabletCursor(tablet), &writer_, cut_before);
  if (status.ok()) status = read;
  if (status.ok() && tablet != nullptr) status = CheckLayersAgain(*tablet);
  return Finish(std::move(status), low, made_before, made);
}

Status TabletMerger::MergeDeltas(std::span<const MergeInput> inputs, std::vector<TabletPtr>* made) {
  const size_t made_before = made->size();
  std::vector<TabletPtr> old;
  std::vector<WaitingSlice> waiting;
  Status status;
  for (size_t i = 0; i < inputs.size() && status.ok(); ++i) {
    const MergeInput& input = inputs[i];
    const Tablet& tablet = *old.emplace_back(input.tablet);
    const std::vector<const MemtableRecord*> records = RecordsOf(input);
    if (records.empty() && input.kept_layers == tablet.layers()) {
      made->push_back(input.tablet);
      continue;
    }
    if (waiting.empty()) writer_.Begin(nullptr, true);
    // New values are most like the newest of the tablet.
    for (size_t layer = tablet.layers(); layer-- > 0;) writer_.Inherit(tablet.layer(layer));
    const DeltaRecord before{.entries = writer_.entries(), .live_change = writer_.live_change()};
    status = Interleave(records, TabletCursor(&tablet, input.kept_layers), &writer_,
                        [](std::string_view) { return true; });
    if (status.ok()) status = CheckLayersAgain(tablet, input.kept_layers);

    const auto next = std::make_shared<Tablet>(tablet);
    next->deltas.resize(input.kept_layers - 1);
    next->record.deltas.resize(input.kept_layers - 1);
    waiting.emplace_back(next,
                         DeltaRecord{.entries = writer_.entries() - before.entries,
                                     .live_change = writer_.live_change() - before.live_change,
                                     .range = {std::string(input.low), std::string(input.end)}});
    made->push_back(next);
    // A file ends only with a slice, which may have half the size of a tablet.
    if (status.ok() && 3 * writer_.bytes() > 2 * static_cast<double>(tablet_bytes_))
      status = EmitDelta(&waiting);
  }
  if (status.ok() && !waiting.empty()) status = EmitDelta(&waiting);
  if (status.ok()) return status;
  RemoveNewFiles(file_system_, std::span(*made).subspan(made_before), old);
  made->resize(made_before);
  return status;
}

Status TabletMerger::EmitDelta(std::vector<WaitingSlice>* waiting) {
  const Result<BaseFilePtr> file = writer_.Emit();
  if (!file.ok()) return file.status();
  for (auto& [tablet, slice] : std::exchange(*waiting, {})) {
    slice.file_number = (*file)->header().file_number;
    slice.file_bytes = (*file)->header().file_bytes;
    slice.header_crc = (*file)->header().header_crc;
    tablet->record.deltas.push_back(std::move(slice));
    tablet->deltas.push_back(*file);
  }
  return Status::Ok();
}

Result<TabletMerger::Survey> TabletMerger::SurveyTablet(const Tablet& tablet, const Keep& keep) {
  Survey survey;
  std::string before;
  Version version;
  TabletCursor cursor(&tablet);
  for (cursor.Seek(""); cursor.valid(); cursor.Next()) {
    const Entry entry(cursor.word(), cursor.entry().StateWithoutValue());
    if (!keep(entry)) {
      ++survey.refused;
      continue;
    }
    // As the writer will count it, which copies a compressed value.
    survey.bytes += EstimateEntry(before, std::exchange(version, entry.version), entry,
                                  cursor.entry().stored_value().bytes.size());
    before = cursor.word();
  }
  if (!cursor.status().ok()) return cursor.status();
  return survey;
}

Status TabletMerger::Filter(std::span<const TabletPtr> tablets, const Keep& keep, double bytes,
                            std::vector<TabletPtr>* made) {
  writer_.Begin(nullptr);
  const size_t made_before = made->size();
  const double part_bytes = PartBytes(bytes);
  std::string low = tablets.front()->record.low;
  Status status;
  for (const TabletPtr& tablet : tablets) {
    InheritFrom(*tablet);
    TabletCursor cursor(tablet.get());
    for (cursor.Seek(""); cursor.valid() && status.ok(); cursor.Next()) {
      if (!keep({cursor.word(), cursor.entry().StateWithoutValue()})) continue;
      if (writer_.bytes() > part_bytes) {
        status = Emit(low, made);
        low = cursor.word();
      }
      writer_.Copy(cursor);
    }
    if (status.ok()) status = cursor.status();
    if (status.ok()) status = CheckLayersAgain(*tablet);
    if (!status.ok()) break;
  }
  return Finish(std::move(status), low, made_before, made);
}

Status TabletMerger::Salvage(const Tablet& tablet, std::string_view end,
                             std::vector<TabletPtr>* made, std::vector<WordRange>* lost) {
  // Finds the rest of the corruption.
  for (size_t i = 0; i < tablet.layers(); ++i) (void)tablet.layer(i)->CheckAgain();
  const SalvagedTablet salvaged = SalvageTablet(tablet, end);
  for (const WordRange& range : salvaged.lost) AddRange(lost, range);
  if (salvaged.rest == nullptr) return Status::Ok();
  // The other replicas may have purged a lost tombstone, so nothing would delete its word again.
  const auto is_sure = [&](const Entry& entry) {
    return !AnyContains(salvaged.doubtful, entry.word);
  };
  return Filter({&salvaged.rest, 1}, is_sure, 0, made);
}

}  // namespace trifecta::storage

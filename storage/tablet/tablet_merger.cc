#include "storage/tablet/tablet_merger.h"

#include <algorithm>
#include <atomic>
#include <bit>
#include <cmath>
#include <optional>

#include "storage/base/file_names.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/tablet/base_cursor.h"
#include "storage/tablet/base_file_builder.h"
#include "storage/tablet/base_salvage.h"

namespace trifecta::storage {
namespace {

// What an entry is expected to take: its lengths and share of the index, and its suffix after
// symbol coding. Good to some 20%, which is all that cutting files needs.
constexpr double kEntryBytes = 1.7;
constexpr double kSuffixShrinks = 0.55;

double CountedBytesOf(const Tablet& tablet) {
  return static_cast<double>(CountedBytes(tablet.record.file_bytes, ValueBytesOf(tablet)));
}

// What the item index takes for an entry: its place, and about a byte per byte of text.
double EstimateIndex(const Entry& entry) {
  if (!IsItemBody(entry.value.bytes())) return 0;
  const ItemView item({}, entry.value.bytes());
  const size_t text_is_id = item.text().empty() ? TextOf(entry.word).size() : 0;
  return static_cast<double>(10 + text_is_id + entry.value.size() - item.value().size());
}

// What an entry takes behind the word `before`. Weights up to 14 take half a byte, others a byte
// for each seven bits more.
double EstimateEntry(std::string_view before, const Entry& entry) {
  const auto suffix = static_cast<double>(entry.word.size() - SharedLength(before, entry.word));
  const double weight = entry.weight == 0 ? 0 : std::bit_width(entry.weight) / 7.0;
  return kEntryBytes + kSuffixShrinks * suffix + weight +
         (static_cast<double>(entry.value.size()) + EstimateIndex(entry)) / kValueDiscount;
}

uint64_t CountRange(const Memtable& memtable, std::string_view low, std::string_view end) {
  uint64_t count = 0;
  MemtableCursor cursor(&memtable);
  for (cursor.Seek(low); cursor.valid() && (end.empty() || cursor.word() < end); cursor.Next()) {
    ++count;
  }
  return count;
}

// What a new entry will take in the file, about: what those of the tablet take, else what the first
// ones of the memtable promise. To look at each word would cost a fifth of a merge.
double NewEntryBytes(const MergeInput& input) {
  constexpr double kNewEntryBytesMin = 3 * kEntryBytes;  // a version of its own takes some
  constexpr int kSample = 1'000;
  if (input.tablet != nullptr) {
    const TabletRecord& record = input.tablet->record;
    const uint64_t entries = record.live + record.tombstones;
    if (entries > kSample) {
      return CountedBytesOf(*input.tablet) / static_cast<double>(entries);
    }
  }
  double bytes = 0;
  int count = 0;
  std::string_view before;
  MemtableCursor cursor(input.memtable);
  for (cursor.Seek(input.low); cursor.valid() && count < kSample; cursor.Next(), ++count) {
    bytes += std::max(kNewEntryBytesMin, EstimateEntry(before, {cursor.word(), cursor.state()}));
    before = cursor.word();
  }
  return count == 0 ? kNewEntryBytesMin : bytes / count;
}

}  // namespace

void TabletMerger::Gather(const Entry& entry) {
  std::string_view before;
  if (!gathered_.empty()) {
    before = std::string_view(bytes_).substr(gathered_.back().begin, gathered_.back().length);
  }
  estimate_ += EstimateEntry(before, entry);
  gathered_.push_back(
      {static_cast<uint32_t>(bytes_.size()), static_cast<uint32_t>(entry.word.size()), entry});
  bytes_.append(entry.word);
}

Status TabletMerger::Emit(std::string_view low, std::vector<TabletPtr>* made) {
  std::vector<Entry> entries;
  entries.reserve(gathered_.size());
  for (const Gathered& item : gathered_) {
    entries.emplace_back(std::string_view(bytes_).substr(item.begin, item.length), item.state);
  }
  const uint64_t number = std::atomic_ref<uint64_t>(*next_file_)++;
  const BuiltBaseFile built = BuildBaseFile(number, entries);
  const std::string path = PathIn(folder_, BaseName(number));

  auto tablet = std::make_shared<Tablet>();
  tablet->record = {number,           built.bytes.size(), built.header_crc, built.live,
                    built.tombstones, std::string(low),   built.format};
  Result<std::unique_ptr<WritableFile>> file = file_system_->Create(path);
  if (!file.ok()) return file.status();
  Status status = (*file)->WriteAt(0, built.bytes);
  if (status.ok()) status = (*file)->Sync();
  if (status.ok()) {
    written_bytes_ += built.bytes.size();
    Result<std::unique_ptr<BaseFile>> opened = BaseFile::Open(path);
    if (opened.ok()) tablet->file = std::move(*opened);
    status = opened.status();
  }
  if (!status.ok()) {
    (void)file_system_->Remove(path);  // if this fails too, the next start removes it
    return status;
  }
  made->push_back(std::move(tablet));
  bytes_.clear();
  gathered_.clear();
  estimate_ = 0;
  return Status::Ok();
}

void TabletMerger::Begin() {
  bytes_.clear();
  gathered_.clear();
  estimate_ = 0;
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
  if (status.ok() && !gathered_.empty()) status = Emit(low, made);
  if (status.ok()) return status;
  for (size_t i = made_before; i < made->size(); ++i) {
    (void)file_system_->Remove((*made)[i]->file->name());
  }
  made->resize(made_before);
  return status;
}

Status TabletMerger::Merge(const MergeInput& input, std::vector<TabletPtr>* made) {
  Begin();
  const size_t made_before = made->size();
  const uint64_t newer_count = CountRange(*input.memtable, input.low, input.end);
  if (newer_count == 0) {
    if (input.tablet != nullptr) made->push_back(input.tablet);
    return Status::Ok();
  }
  double expected = NewEntryBytes(input) * static_cast<double>(newer_count);
  if (input.tablet != nullptr) expected += CountedBytesOf(*input.tablet);
  const double part_bytes = PartBytes(expected);

  MemtableCursor newer(input.memtable);
  newer.Seek(input.low);
  const auto newer_valid = [&] {
    return newer.valid() && (input.end.empty() || newer.word() < input.end);
  };
  std::optional<BaseCursor> older;
  if (input.tablet != nullptr) {
    older.emplace(input.tablet->file.get());
    older->Seek("");
  }
  const auto older_valid = [&] { return older.has_value() && older->valid(); };

  std::string low(input.low);
  Status status;
  while (status.ok() && (newer_valid() || older_valid())) {
    const int order = !newer_valid()   ? 1
                      : !older_valid() ? -1
                                       : newer.word().compare(older->word());
    if (estimate_ > part_bytes) {
      status = Emit(low, made);
      low = order <= 0 ? newer.word() : older->word();
    }
    if (order < 0) {
      Gather({newer.word(), newer.state()});
    } else if (order > 0) {
      Gather({older->word(), older->state()});
    } else {
      // The memtable has it all already, unless the file was not readable when its entry came.
      Gather({newer.word(), Merged(newer.state(), older->state())});
    }
    if (order <= 0) newer.Next();
    if (order >= 0) older->Next();
  }
  if (status.ok() && older.has_value()) status = older->status();
  if (status.ok() && older.has_value()) status = input.tablet->file->CheckAgain();
  return Finish(std::move(status), low, made_before, made);
}

Result<TabletMerger::Survey> TabletMerger::SurveyTablet(const Tablet& tablet, const Keep& keep) {
  Survey survey;
  std::string before;
  BaseCursor cursor(tablet.file.get());
  for (cursor.Seek(""); cursor.valid(); cursor.Next()) {
    const Entry entry(cursor.word(), cursor.state());
    if (!keep(entry)) {
      ++survey.refused;
      continue;
    }
    survey.bytes += EstimateEntry(before, entry);
    before = cursor.word();
  }
  if (!cursor.status().ok()) return cursor.status();
  return survey;
}

Status TabletMerger::Filter(std::span<const TabletPtr> tablets, const Keep& keep, double bytes,
                            std::vector<TabletPtr>* made) {
  Begin();
  const size_t made_before = made->size();
  const double part_bytes = PartBytes(bytes);
  std::string low = tablets.front()->record.low;
  Status status;
  for (const TabletPtr& tablet : tablets) {
    BaseCursor cursor(tablet->file.get());
    for (cursor.Seek(""); cursor.valid() && status.ok(); cursor.Next()) {
      const Entry entry(cursor.word(), cursor.state());
      if (!keep(entry)) continue;
      if (estimate_ > part_bytes) {
        status = Emit(low, made);
        low = cursor.word();
      }
      Gather(entry);
    }
    if (status.ok()) status = cursor.status();
    if (status.ok()) status = tablet->file->CheckAgain();
    if (!status.ok()) break;
  }
  return Finish(std::move(status), low, made_before, made);
}

Status TabletMerger::Salvage(const Tablet& tablet, std::string_view end,
                             std::vector<TabletPtr>* made, std::vector<WordRange>* lost) {
  Begin();
  (void)tablet.file->CheckAgain();  // what of it is damaged is what this is for
  const size_t made_before = made->size();
  // Between the words before and behind; the former is there twice then, which does no harm.
  std::string before = tablet.record.low;
  bool in_gap = false;
  const auto end_gap = [&](std::string_view word) {
    if (in_gap) AddRange(lost, {before, std::string(word)});
    in_gap = false;
  };
  BaseSalvage salvage(
      tablet.file.get(),
      [&](const BaseCursor& cursor) {
        end_gap(cursor.word());
        before = cursor.word();
        Gather({cursor.word(), cursor.state()});
      },
      [&] { in_gap = true; });
  salvage.Run();
  end_gap(end);
  return Finish(Status::Ok(), tablet.record.low, made_before, made);
}

}  // namespace trifecta::storage

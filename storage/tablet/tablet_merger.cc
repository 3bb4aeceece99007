#include "storage/tablet/tablet_merger.h"

#include <algorithm>
#include <atomic>
#include <bit>
#include <cmath>
#include <utility>

#include "storage/base/file_names.h"
#include "storage/base/prefetch.h"
#include "storage/base/word_head.h"
#include "storage/tablet/base_cursor.h"
#include "storage/tablet/base_salvage.h"

namespace trifecta::storage {
namespace {

// What an entry is expected to take: its head and share of the trie, and its suffix after symbol
// coding. Cutting files needs no more than a rough figure.
constexpr double kTrieBytes = 0.5, kEntryBytes = 1 + kTrieBytes;
constexpr double kSuffixShrinks = 0.45;

double CountedBytesOf(const Tablet& tablet) {
  return static_cast<double>(CountedBytes(tablet.record.file_bytes, ValueBytesOf(tablet)));
}

double EstimateValue(std::string_view value) {
  return static_cast<double>(value.size()) / kValueDiscount;
}

// Weights up to 14 take half a byte, others a byte for each seven bits more. A version that differs
// from the previous entry's takes a code, or is stored in full.
double EstimateKey(size_t suffix_bytes, const WordState& state, const Version& before) {
  constexpr double kOwnVersionBytes = 3;
  return kEntryBytes + kSuffixShrinks * static_cast<double>(suffix_bytes) +
         static_cast<double>(std::bit_width(state.weight)) * (1.0 / 7) +
         (state.version != before ? kOwnVersionBytes : 0) +
         (state.stamp.empty() ? 0 : double{sizeof(UpdateStamp)});
}

// What an entry takes after one with this word and version.
double EstimateEntry(std::string_view word, const Version& version, const Entry& entry) {
  return EstimateKey(entry.word.size() - SharedLength(word, entry.word), entry, version) +
         EstimateValue(entry.value.bytes());
}

// Reads only the leaves of the memtable, not the records.
std::vector<const MemtableRecord*> RecordsOf(const MergeInput& input) {
  MemtableCursor cursor(input.memtable);
  if (!input.end.empty()) cursor.Seek(input.end);
  const MemtableRecord* const end = cursor.valid() ? &cursor.record() : nullptr;
  std::vector<const MemtableRecord*> records;
  for (cursor.Seek(input.low); cursor.valid() && &cursor.record() != end; cursor.Next()) {
    records.push_back(&cursor.record());
  }
  return records;
}

// What a new entry will take in the file, about: what those of the tablet take, else what a sample
// of the records promises.
double NewEntryBytes(const Tablet* tablet, std::span<const MemtableRecord* const> records) {
  constexpr size_t kSample = 1'000;
  const uint64_t entries = tablet == nullptr ? 0 : tablet->record.live + tablet->record.tombstones;
  if (entries > kSample) return CountedBytesOf(*tablet) / static_cast<double>(entries);
  double bytes = 0, count = 0;
  for (size_t i = 0; i < records.size(); i += records.size() / kSample + 1, ++count) {
    const MemtableRecord* const before = i == 0 ? nullptr : records[i - 1];
    const Entry entry(records[i]->word(), records[i]->state());
    bytes += before == nullptr ? EstimateEntry("", {}, entry)
                               : EstimateEntry(before->word(), {before->time, before->node}, entry);
  }
  return bytes / count;
}

}  // namespace

void TabletMerger::Gather(std::string_view word, const WordState& state, std::string_view value) {
  // After so many new words in a row, the source says little about the next one.
  constexpr size_t kFamiliarRun = 64;
  const size_t i = buffer_.size();
  buffer_.Add(word, state, value);
  const Version before = i == 0 ? Version() : buffer_.versions().VersionOf(i - 1);
  output_.bytes += EstimateKey(buffer_.suffix(i).size(), state, before);
  if (!value.empty()) output_.bytes += EstimateValue(value);
  if (++output_.new_run > kFamiliarRun) ++output_.unfamiliar;
}

void TabletMerger::GatherFromSource(const BaseCursor& cursor, const WordState& state,
                                    std::string_view value) {
  buffer_.Add(cursor.word(), state, value, {cursor.shared(), cursor.codes()});
  output_.bytes += source_entry_bytes_;
  if (!value.empty()) output_.bytes += EstimateValue(value);
  ++output_.from_source;
  output_.new_run = 0;
}

// Null if the output needs a codebook of its own.
const Codebook* TabletMerger::FittingCodebook() {
  constexpr uint64_t kGrowthMax = 2, kUnfamiliarShare = 8;
  if (!codebook_) return nullptr;
  // Where the source is split, each output gets its share.
  codebook_->trained_entries =
      source_->header().trained_entries * output_.from_source / source_->entries();
  const bool fits = buffer_.size() <= kGrowthMax * codebook_->trained_entries &&
                    output_.unfamiliar <= buffer_.size() / kUnfamiliarShare;
  return fits ? &*codebook_ : nullptr;
}

Status TabletMerger::Emit(std::string_view low, std::vector<TabletPtr>* made) {
  const uint64_t number = std::atomic_ref<uint64_t>(*next_file_)++;
  const BuiltBaseFile built = BuildBaseFile(number, &buffer_, encoding_, FittingCodebook());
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
  buffer_.Clear();
  output_ = {};
  return Status::Ok();
}

void TabletMerger::Begin(const Tablet* source) {
  buffer_.Clear();
  output_ = {};
  codebook_.reset();
  source_ = nullptr;
  if (source == nullptr || !source->file->UseIndex().ok() || source->file->entries() == 0) return;
  source_ = source->file.get();
  // Not from the file's size, whose fixed part would make the entries of a small file look large.
  const auto bucket_bytes = static_cast<double>(source_->header().sections[kEntries].bytes);
  source_entry_bytes_ = kTrieBytes + bucket_bytes / static_cast<double>(source_->entries());
  if (encoding_ == Encoding::kCompatible || source_->header().format < kCompactBaseFormat) return;
  if (!codebook_.emplace(*source_).heads.IsComplete()) codebook_.reset();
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
  if (status.ok() && !buffer_.empty()) status = Emit(low, made);
  if (status.ok()) return status;
  for (size_t i = made_before; i < made->size(); ++i) {
    (void)file_system_->Remove((*made)[i]->file->name());
  }
  made->resize(made_before);
  return status;
}

// Whether the records had better go into new files: a sorted load then writes each word once. Both
// sides must be large enough, because nothing joins small tablets.
bool TabletMerger::CanAppend(const Tablet& tablet, Records records) const {
  const auto most = static_cast<double>(tablet_bytes_);
  if (4 * CountedBytesOf(tablet) < most) return false;
  BaseCursor cursor(tablet.file.get());
  cursor.Seek(records.front()->word());
  return !cursor.valid() && cursor.status().ok() && !tablet.file->damaged() &&
         8 * NewEntryBytes(nullptr, records) * static_cast<double>(records.size()) >= most;
}

Status TabletMerger::Merge(const MergeInput& input, std::vector<TabletPtr>* made) {
  const std::vector<const MemtableRecord*> records = RecordsOf(input);
  const Tablet* const tablet = input.tablet.get();
  if (records.empty()) {
    if (tablet != nullptr) made->push_back(input.tablet);
    return Status::Ok();
  }
  if (tablet == nullptr || !CanAppend(*tablet, records)) {
    return MergeRecords(records, tablet, input.low, made);
  }
  made->push_back(input.tablet);
  Status status = MergeRecords(records, nullptr, records.front()->word(), made);
  if (!status.ok()) made->pop_back();
  return status;
}

Status TabletMerger::MergeRecords(Records records, const Tablet* tablet, std::string_view first_low,
                                  std::vector<TabletPtr>* made) {
  constexpr size_t kPrefetchDistance = 8, kLineBytes = 64;
  Begin(tablet);
  const size_t made_before = made->size();
  const double part_bytes =
      PartBytes(NewEntryBytes(tablet, records) * static_cast<double>(records.size()) +
                (tablet != nullptr ? CountedBytesOf(*tablet) : 0));
  BaseCursor older(tablet != nullptr ? tablet->file.get() : nullptr);
  if (tablet != nullptr) older.Seek("");
  uint64_t older_left = source_ != nullptr ? source_->entries() : 0;

  std::string low(first_low);
  Status status;
  // Ends the output before `word` if it is full, unless that would leave a small remainder.
  const auto cut_before = [&](std::string_view word) {
    if (output_.bytes <= part_bytes || !status.ok()) [[likely]]
      return;
    const bool few_left = 4 * (records.size() + older_left) < buffer_.size();
    if (few_left && output_.bytes < 1.25 * part_bytes) return;
    status = Emit(low, made);
    low = word;
  };
  const auto take_older = [&](const WordState& state, std::string_view value) {
    cut_before(older.word());
    GatherFromSource(older, state, value);
    older.Next();
    --older_left;
  };
  for (; !records.empty() && status.ok(); records = records.subspan(1)) {
    const auto* const ahead =
        reinterpret_cast<const char*>(records[std::min(kPrefetchDistance, records.size() - 1)]);
    for (size_t line = 0; line < 3; ++line) Prefetch(ahead + line * kLineBytes);
    const MemtableRecord& newer = *records.front();
    // An entry that shares more with its predecessor than that shares with the newer word is
    // smaller too, without a comparison.
    for (size_t match = kKeyBytesMax; older.valid();) {
      if (older.shared() <= match) {
        match = SharedLength(older.word(), newer.word());
        if (!IsBelow(older.word(), newer.word(), match)) break;
      }
      take_older(older.StateWithoutValue(), older.value());
    }
    if (older.valid() && older.word() == newer.word()) {
      // The memtable has it all already, unless the file was not readable when its entry came.
      const WordState merged = Merged(newer.state(), older.state());
      take_older(merged, merged.value.bytes());
    } else {
      cut_before(newer.word());
      Gather(newer.word(), newer.StateWithoutValue(), newer.value());
    }
  }
  while (older.valid() && status.ok()) take_older(older.StateWithoutValue(), older.value());
  if (status.ok()) status = older.status();
  if (status.ok() && tablet != nullptr) status = tablet->file->CheckAgain();
  return Finish(std::move(status), low, made_before, made);
}

Result<TabletMerger::Survey> TabletMerger::SurveyTablet(const Tablet& tablet, const Keep& keep) {
  Survey survey;
  std::string before;
  Version version;
  BaseCursor cursor(tablet.file.get());
  for (cursor.Seek(""); cursor.valid(); cursor.Next()) {
    const Entry entry(cursor.word(), cursor.state());
    if (!keep(entry)) {
      ++survey.refused;
      continue;
    }
    survey.bytes += EstimateEntry(before, std::exchange(version, entry.version), entry);
    before = cursor.word();
  }
  if (!cursor.status().ok()) return cursor.status();
  return survey;
}

Status TabletMerger::Filter(std::span<const TabletPtr> tablets, const Keep& keep, double bytes,
                            std::vector<TabletPtr>* made) {
  Begin(nullptr);
  const size_t made_before = made->size();
  const double part_bytes = PartBytes(bytes);
  std::string low = tablets.front()->record.low;
  Status status;
  for (const TabletPtr& tablet : tablets) {
    BaseCursor cursor(tablet->file.get());
    for (cursor.Seek(""); cursor.valid() && status.ok(); cursor.Next()) {
      const Entry entry(cursor.word(), cursor.state());
      if (!keep(entry)) continue;
      if (output_.bytes > part_bytes) {
        status = Emit(low, made);
        low = cursor.word();
      }
      Gather(entry.word, entry, entry.value.bytes());
    }
    if (status.ok()) status = cursor.status();
    if (status.ok()) status = tablet->file->CheckAgain();
    if (!status.ok()) break;
  }
  return Finish(std::move(status), low, made_before, made);
}

Status TabletMerger::Salvage(const Tablet& tablet, std::string_view end,
                             std::vector<TabletPtr>* made, std::vector<WordRange>* lost) {
  Begin(nullptr);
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
        Gather(cursor.word(), cursor.StateWithoutValue(), cursor.value());
      },
      [&] { in_gap = true; });
  salvage.Run();
  end_gap(end);
  return Finish(Status::Ok(), tablet.record.low, made_before, made);
}

}  // namespace trifecta::storage

#include "storage/tablet/tablet_writer.h"

#include <atomic>
#include <bit>

#include "storage/base/file_names.h"
#include "storage/tablet/value_compression.h"

namespace trifecta::storage {
namespace {

constexpr double kTrieBytes = 0.5;  // per entry

double EstimateValue(size_t bytes) { return static_cast<double>(bytes) / kValueDiscount; }

}  // namespace

// An entry has a head, and its suffix after symbol coding. Weights up to 14 take half a byte,
// others a byte for each seven bits more. A version of its own takes a code, or is stored in full.
double EstimateEntry(size_t suffix_bytes, const WordState& state, size_t value_bytes,
                     const Version& before) {
  constexpr double kSuffixShrinks = 0.45, kOwnVersionBytes = 3;
  return 1 + kTrieBytes + kSuffixShrinks * static_cast<double>(suffix_bytes) +
         static_cast<double>(std::bit_width(state.weight)) * (1.0 / 7) +
         (state.version != before ? kOwnVersionBytes : 0) +
         (state.stamp.empty() ? 0 : double{sizeof(UpdateStamp)}) + EstimateValue(value_bytes);
}

void TabletWriter::Begin(const BaseFile* source, bool writes_deltas) {
  buffer_.Clear();
  output_ = {};
  codebook_.reset();
  donor_.reset();
  writes_deltas_ = writes_deltas;
  source_ = nullptr;
  if (source == nullptr || !source->UseIndex().ok() || source->entries() == 0) return;
  source_ = source;
  // Not from the file's size, whose fixed part would make the entries of a small file look large.
  const auto bucket_bytes = static_cast<double>(source_->header().sections[kEntries].bytes);
  source_entry_bytes_ = kTrieBytes + bucket_bytes / static_cast<double>(source_->entries());
  if (source_->header().format < kCompactBaseFormat) return;
  if (!codebook_.emplace(*source_).heads.IsComplete()) codebook_.reset();
}

void TabletWriter::Inherit(const BaseFilePtr& file) {
  if (donor_ == nullptr && file->has_dictionary()) donor_ = file;
}

void TabletWriter::Add(std::string_view key, const WordState& state, StoredValue value,
                       bool replaces) {
  // After so many new words in a row, the source says little about the next one.
  constexpr size_t kFamiliarRun = 64;
  const size_t i = buffer_.size();
  buffer_.AddStored(key, state, value, {});
  if (replaces && writes_deltas_) buffer_.MarkReplacing();
  const Version before = i == 0 ? Version() : buffer_.versions().VersionOf(i - 1);
  output_.bytes += EstimateEntry(buffer_.suffix(i).size(), state, value.bytes.size(), before);
  if (++output_.new_run > kFamiliarRun) ++output_.unfamiliar;
}

// The buffer must see one item uncompressed to know that it has any.
inline StoredValue TabletWriter::ValueOf(const BaseCursor& entry) const {
  const StoredValue stored = entry.stored_value();
  if (!stored.compressed) return stored;
  const bool can_copy = donor_ != nullptr &&
                        donor_->header().dictionary_id == entry.file().header().dictionary_id &&
                        (buffer_.has_items() || !entry.file().has_items());
  return can_copy ? stored : StoredValue{entry.value()};
}

void TabletWriter::Copy(const TabletCursor& cursor, const WordState* newer) {
  const BaseCursor &entry = cursor.entry(), &oldest = cursor.oldest();
  const WordState state = newer != nullptr ? *newer : entry.StateWithoutValue();
  const bool is_new_value = newer != nullptr && newer->value.bytes() != entry.value();
  const StoredValue value = is_new_value ? StoredValue{newer->value.bytes()} : ValueOf(entry);
  if (&oldest.file() != source_) {
    Add(entry.word(), state, value, oldest.replaces());
  } else {
    buffer_.AddStored(entry.word(), state, value, {oldest.shared(), oldest.codes()});
    output_.bytes += source_entry_bytes_ + EstimateValue(value.bytes.size());
    ++output_.from_source;
    output_.new_run = 0;
  }
  if (value.compressed && entry.file().header().expiry_list.bytes != 0)
    buffer_.NoteExpiry(entry.value());
}

// Null if the output needs a codebook of its own.
const Codebook* TabletWriter::FittingCodebook() {
  constexpr uint64_t kGrowthMax = 2, kUnfamiliarShare = 8;
  if (!codebook_) return nullptr;
  // Where the source is split, each output gets its share.
  codebook_->trained_entries =
      source_->header().trained_entries * output_.from_source / source_->entries();
  const bool fits = buffer_.size() <= kGrowthMax * codebook_->trained_entries &&
                    output_.unfamiliar <= buffer_.size() / kUnfamiliarShare;
  return fits ? &*codebook_ : nullptr;
}

Result<BaseFilePtr> TabletWriter::Emit() {
  TRIFECTA_RETURN_IF_ERROR(CompressValues(donor_.get(), &buffer_));
  const uint64_t number = std::atomic_ref<uint64_t>(*next_file_)++;
  const BuiltBaseFile built = BuildBaseFile(number, &buffer_, FittingCodebook(), writes_deltas_);
  buffer_.Clear();
  output_ = {};

  const std::string path = PathIn(directory_, BaseName(number));
  Result<std::unique_ptr<WritableFile>> file = file_system_->Create(path);
  if (!file.ok()) return file.status();
  Status status = (*file)->WriteAt(0, built.bytes);
  if (status.ok()) status = (*file)->Sync();
  Result<std::unique_ptr<BaseFile>> opened = status.ok() ? BaseFile::Open(path) : status;
  if (!opened.ok()) {
    (void)file_system_->Remove(path);  // if this fails too, the next start removes it
    return opened.status();
  }
  written_bytes_ += built.bytes.size();
  BaseFilePtr made = std::move(*opened);
  if (made->has_dictionary()) donor_ = made;
  return made;
}

}  // namespace trifecta::storage

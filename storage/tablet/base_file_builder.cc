#include "storage/tablet/base_file_builder.h"

#include <algorithm>
#include <cstring>
#include <vector>

#include "storage/base/crc32c.h"
#include "storage/tablet/base_file.h"
#include "storage/tablet/bucket_writer.h"
#include "storage/tablet/expiry_list.h"
#include "storage/tablet/symbol_trainer.h"
#include "storage/tablet/trie_builder.h"
#include "storage/tablet/value_decoder.h"

namespace trifecta::storage {
namespace {

SymbolEncoder TrainSymbolsOf(const EntryBuffer& entries) {
  const size_t step = SampleStepFor(entries.suffix_bytes());
  std::vector<std::string_view> sample;
  sample.reserve(entries.size() / step + 1);
  for (size_t i = 0; i < entries.size(); i += step) sample.push_back(entries.suffix(i));
  return SymbolEncoder(TrainSymbols(sample, step));
}

EntryHeads TrainHeadsOf(const EntryBuffer& entries, std::span<const BucketRange> buckets) {
  constexpr size_t kSampleEntries = 8'192;
  EntryHeadTrainer trainer;
  for (size_t at = 0; at < buckets.size(); at += entries.size() / kSampleEntries + 1) {
    for (size_t i = buckets[at].begin; i < buckets[at].end; ++i) {
      trainer.Add(StoredSharedLength(entries, buckets[at], i), entries.codes(i));
    }
  }
  return trainer.Train();
}

std::string_view AsBytes(const auto& array) {
  return {reinterpret_cast<const char*>(array.data()), array.size() * sizeof(array[0])};
}

// Pads the section that began at `offset`.
SectionExtent EndSection(size_t offset, std::string* file) {
  const SectionExtent extent = {offset, file->size() - offset};
  file->resize((file->size() + kSectionSlack + 15) / 16 * 16);
  return extent;
}

SectionExtent AppendSection(std::string_view bytes, std::string* file) {
  const size_t offset = file->size();
  return EndSection(offset, &file->append(bytes));
}

// Appends the page checksums, and writes the header.
void Seal(BaseHeader* header, std::string* file) {
  file->resize((file->size() + kBasePageBytes - 1) / kBasePageBytes * kBasePageBytes);
  std::vector<uint32_t> checksums;
  for (size_t at = kBasePageBytes; at < file->size(); at += kBasePageBytes) {
    checksums.push_back(Crc32c(std::string_view(*file).substr(at, kBasePageBytes)));
  }
  header->checksums_crc = Crc32c(AsBytes(checksums));
  header->sections[kChecksums] = {file->size(), AsBytes(checksums).size()};
  file->append(AsBytes(checksums));
  header->file_bytes = file->size();
  std::memcpy(file->data(), header, sizeof *header);
  header->header_crc = Crc32c(std::string_view(*file).substr(0, kBasePageBytes));
  std::memcpy(file->data(), header, sizeof *header);
}

std::vector<uint8_t> FilterOf(const EntryBuffer& entries) {
  std::vector<uint8_t> filter(FilterBytesFor(entries.size()));
  std::string key;
  for (size_t i = 0; i < entries.size(); ++i) {
    const FilterKey bits(key.erase(entries.shared()[i]).append(entries.suffix(i)));
    bits.AddTo(filter.data() + bits.BlockOffset(filter.size()));
  }
  return filter;
}

// Appends every section after the entries, except the checksums.
void AppendSections(const EntryBuffer& entries, const TrieBuilder& trie,
                    const BucketWriter& buckets, std::string_view symbols, bool is_delta,
                    BaseHeader* header, std::string* file) {
  const std::vector<uint8_t> filter = is_delta ? FilterOf(entries) : std::vector<uint8_t>();
  const ValueDictionary& dictionary = entries.dictionary();
  const std::string expiries = EncodeExpiryList(entries);
  const std::string versions = entries.versions().Serialize();
  const std::vector<BestSlot> best_table = trie.BestTable();
  const std::string_view sections[] = {AsBytes(trie.array().labels()),
                                       AsBytes(trie.array().values()),
                                       trie.chains(),
                                       symbols,
                                       versions,
                                       AsBytes(buckets.ranks()),
                                       AsBytes(trie.tops()),
                                       AsBytes(best_table),
                                       trie.best_lists()};
  static_assert(kLabels + std::size(sections) == kChecksums);
  // Reserved at once, because a reallocation would hold the values once more.
  size_t bytes = file->size() + entries.values().size() + filter.size() + dictionary.bytes.size() +
                 expiries.size() + 2 * kBasePageBytes;
  for (const std::string_view section : sections) bytes += section.size();
  file->reserve(bytes + bytes / 512);

  if (!entries.values().empty()) header->entry_values = AppendSection(entries.values(), file);
  if (!dictionary.bytes.empty()) {
    header->dictionary = AppendSection(dictionary.bytes, file);
    header->dictionary_id = DictionaryIdOf(dictionary.bytes);
    header->dictionary_cost = dictionary.cost;
  }
  if (!expiries.empty()) {
    header->expiry_list = AppendSection(expiries, file);
    header->earliest_expiry = entries.expiries().front().first;
  }
  if (is_delta) {
    file->append(-file->size() % kFilterBlockBytes, '\0');
    header->filter = AppendSection(AsBytes(filter), file);
  }
  for (size_t i = 0; i < std::size(sections); ++i) {
    header->sections[kLabels + i] = AppendSection(sections[i], file);
  }
}

}  // namespace

Codebook::Codebook(const BaseFile& file)
    : symbols(SymbolList::Of(file.symbols())), heads(file.entry_heads()) {}

BuiltBaseFile BuildBaseFile(uint64_t file_number, EntryBuffer* buffer, const Codebook* codebook,
                            bool is_delta) {
  buffer->Finish();
  const EntryBuffer& entries = *buffer;
  const bool trains = codebook == nullptr;
  const SymbolEncoder trained = trains ? TrainSymbolsOf(entries) : SymbolEncoder(SymbolList());
  const SymbolEncoder& symbols = trains ? trained : codebook->symbols;
  buffer->Encode(symbols, !trains);
  TrieBuilder trie(entries, symbols);
  const EntryWriter heads =
      !trains ? codebook->heads : EntryWriter(TrainHeadsOf(entries, trie.buckets()));

  std::string file;
  file.reserve(2 * kBasePageBytes + 5 * entries.size() + entries.suffix_bytes() / 2);
  file.resize(kBasePageBytes);
  BucketWriter buckets(entries, symbols, heads, &file);
  for (const BucketRange& bucket : trie.buckets()) trie.SetOffset(bucket, buckets.Write(bucket));
  BaseHeader header{};
  header.sections[kEntries] = EndSection(kBasePageBytes, &file);
  AppendSections(entries, trie, buckets, symbols.Serialize(), is_delta, &header, &file);

  header.magic = kBaseMagic;
  header.version_extra_bytes = entries.versions().extra_bytes();
  header.format = header.version_extra_bytes != 0 ? kPartialBaseFormat : kLargeBaseFormat;
  header.has_items = entries.has_items() ? 1 : 0;
  header.file_number = file_number;
  header.live = entries.live();
  header.tombstones = entries.size() - entries.live();
  header.replacing = entries.replacing();
  header.buckets = trie.buckets().size();
  header.min_time = entries.versions().min_time();
  header.max_time = entries.versions().max_time();
  header.root = trie.root().raw();
  header.has_weights = entries.has_weights() ? 1 : 0;
  header.weight_max = entries.weight_max();
  header.trained_entries = trains ? entries.size() : codebook->trained_entries;
  StoreFixed(file.data() + kEntryHeadsOffset, heads.heads());
  Seal(&header, &file);
  return {std::move(file), header.header_crc, header.live, header.tombstones, header.format};
}

BuiltBaseFile BuildBaseFile(uint64_t file_number, std::span<const Entry> entries) {
  EntryBuffer buffer;
  for (const Entry& entry : entries) buffer.Add(entry.word, entry, entry.value.bytes());
  return BuildBaseFile(file_number, &buffer);
}

}  // namespace trifecta::storage

#include "daemon/upgrade/format_1a_store.h"

#include <cstddef>
#include <cstring>
#include <utility>

#include "daemon/upgrade/file_headers.h"
#include "storage/base/coding.h"
#include "storage/base/crc32c.h"
#include "storage/base/text.h"
#include "storage/log/log_format.h"
#include "storage/tablet/base_file.h"
#include "storage/tablet/base_salvage.h"
#include "storage/tablet/entry_buffer.h"

namespace trifecta::upgrade {
namespace {

using storage::BaseHeader;
using storage::kBasePageBytes;
using storage::SectionExtent;

// The optional last field of a manifest.
constexpr uint8_t kHasLog = 1;
constexpr uint8_t kHasLostRanges = 2;

// A base file's header has eight sections where the weight fields are now: the current first seven,
// then the checksums.
constexpr size_t kSectionsOffset1a = offsetof(BaseHeader, has_weights);
constexpr size_t kSharedSections = storage::kRanks + 1;

// Skips the fields that both manifest formats share.
void SkipTablets(Decoder* body) {
  body->Bytes(3 * sizeof(uint64_t));
  for (uint64_t left = body->Varint(); left > 0 && body->ok(); --left) {
    body->Varint();
    body->Varint();
    body->Fixed<uint32_t>();
    body->Varint();
    body->Varint();
    body->LengthPrefixed();
  }
}

Status CorruptBase(const std::string& path, uint64_t offset, std::string_view what) {
  return {StatusCode::kDataDamaged, StrCat(path, ": at offset ", offset, ": ", what)};
}

}  // namespace

std::optional<storage::Manifest> DecodeManifest1a(std::string_view bytes) {
  if (ManifestVersion(bytes) != 1) return std::nullopt;
  Decoder body(bytes.substr(kManifestHeaderBytes));
  SkipTablets(&body);
  if (!body.ok()) return std::nullopt;
  std::string current(bytes.substr(0, bytes.size() - body.rest().size()));

  const bool has_flags = !body.empty();
  const uint8_t flags = has_flags ? body.Fixed<uint8_t>() : 0;
  const bool has_lost_ranges = (flags & kHasLostRanges) != 0;
  if (has_flags && (flags == 0 || flags > (kHasLog | kHasLostRanges))) return std::nullopt;
  if (has_lost_ranges == body.empty()) return std::nullopt;
  PutFixed(&current, static_cast<uint8_t>(flags & kHasLog));
  if (has_lost_ranges) {
    current.append(body.rest());
  } else {
    PutVarint(&current, 0);
  }

  StoreFixed<uint64_t>(current.data() + kManifestLengthOffset,
                       current.size() - kManifestHeaderBytes);
  StoreFixed(current.data() + kChecksumOffset, ManifestChecksum(current));
  Result<storage::Manifest> manifest = storage::DecodeManifest(current);
  if (!manifest.ok()) return std::nullopt;
  return std::move(*manifest);
}

std::optional<std::string> TranslateLogHeader(std::string_view segment) {
  std::optional<storage::SegmentHeader> header = storage::DecodeSegmentHeader(segment);
  if (!header || header->version != kReusedLogVersion) return std::nullopt;
  header->version = storage::kFirstLogFormatVersion;
  return storage::EncodeSegmentHeader(*header);
}

Result<std::string> AdaptBaseFile(const std::string& path, const storage::TabletRecord& record,
                                  std::string_view bytes) {
  if (BaseFileVersion(bytes) != 1) return CorruptBase(path, 0, "the header is corrupt");
  BaseHeader header{};
  std::memcpy(&header, bytes.data(), kSectionsOffset1a);
  std::memcpy(header.sections, bytes.data() + kSectionsOffset1a,
              (kSharedSections + 1) * sizeof(SectionExtent));
  if (header.file_number != record.file_number || header.header_crc != record.header_crc) {
    return CorruptBase(path, 0, "not the file that the manifest names");
  }
  const SectionExtent checksums = header.sections[kSharedSections];
  if (header.file_bytes != bytes.size() || checksums.offset < kBasePageBytes ||
      checksums.offset > bytes.size()) {
    return CorruptBase(path, bytes.size(), "the file size does not match the header");
  }
  if (Crc32c(bytes.substr(checksums.offset)) != header.checksums_crc) {
    return CorruptBase(path, checksums.offset, "the page checksums are corrupt");
  }

  // The three sections that format 1a lacks go, empty, into a new page before the checksums.
  const std::string new_page(kBasePageBytes, '\0');
  std::string new_checksums(bytes.substr(checksums.offset));
  PutFixed(&new_checksums, Crc32c(new_page));
  std::string file = StrCat(bytes.substr(0, checksums.offset), new_page, new_checksums);
  for (size_t i = kSharedSections; i < storage::kChecksums; ++i) {
    header.sections[i] = {checksums.offset + (i - kSharedSections) * storage::kSectionSlack, 0};
  }
  header.sections[storage::kChecksums] = {checksums.offset + kBasePageBytes, new_checksums.size()};
  header.checksums_crc = Crc32c(new_checksums);
  header.file_bytes = file.size();
  std::memcpy(file.data(), &header, sizeof header);
  StoreFixed(file.data() + kChecksumOffset, BaseHeaderChecksum(file));
  return file;
}

RebuiltTablet RebuildTablet(const std::string& path, const storage::TabletRecord& record,
                            std::string_view bytes, uint64_t file_number) {
  const Result<std::string> adapted = AdaptBaseFile(path, record, bytes);
  if (!adapted.ok()) return {std::nullopt, adapted.status()};
  const auto file = storage::BaseFile::FromBytes(path, *adapted);
  if (!file.ok()) return {std::nullopt, file.status()};

  storage::EntryBuffer entries;
  std::string last_word;
  bool has_gap = false;
  const auto add = [&](const storage::BaseCursor& cursor) {
    // Checksums do not prove the order, and the builder relies on it.
    if (cursor.word() <= last_word) {
      has_gap = true;
      return;
    }
    last_word = cursor.word();
    const WordState& state = cursor.state();
    entries.Add(last_word, state, state.value.bytes());
  };
  storage::BaseSalvage(file->get(), add, [&has_gap] { has_gap = true; }).Run();

  RebuiltTablet rebuilt;
  const bool is_whole = !has_gap && entries.size() == record.live + record.tombstones;
  if (!entries.empty()) rebuilt.file = storage::BuildBaseFile(file_number, &entries);
  if (!is_whole) {
    rebuilt.corruption = (*file)->CheckAgain();
    if (rebuilt.corruption.ok()) {
      rebuilt.corruption = CorruptBase(path, kBasePageBytes, "entries are missing or out of order");
    }
  }
  return rebuilt;
}

storage::TabletRecord RecordOf(const storage::BuiltBaseFile& file, uint64_t file_number,
                               std::string low) {
  return {file_number,     file.bytes.size(), file.header_crc, file.live,
          file.tombstones, std::move(low),    file.format};
}

}  // namespace trifecta::upgrade

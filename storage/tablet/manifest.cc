#include "storage/tablet/manifest.h"

#include <algorithm>
#include <utility>

#include "storage/base/coding.h"
#include "storage/base/crc32c.h"
#include "storage/base/extended_entry.h"
#include "storage/base/file_names.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"

namespace trifecta::storage {
namespace {

constexpr std::string_view kMagic = "TRIFMAN\n";
// magic 8 | version 4 | crc 4 | body length 8
constexpr size_t kCrcOffset = 12;
constexpr size_t kCheckedOffset = 16;
constexpr size_t kHeaderBytes = 24;

Status Damaged(size_t offset, std::string_view what) {
  return {StatusCode::kDataDamaged, StrCat("offset ", offset, ": ", what)};
}

// The CRC covers the magic, the version, the length and the body: everything but itself.
uint32_t Checksum(std::string_view bytes) {
  return Crc32c(bytes.substr(kCheckedOffset), Crc32c(bytes.substr(0, kCrcOffset)));
}

// The lowest version that can express the manifest.
uint32_t FormatFor(const Manifest& manifest) {
  if (!manifest.marks.empty()) return kMarkedManifestFormat;
  for (const TabletRecord& tablet : manifest.tablets) {
    if (!tablet.deltas.empty()) return kLayeredManifestFormat;
  }
  const bool extended =
      std::ranges::any_of(manifest.tablets,
                          [](const TabletRecord& tablet) {
                            return tablet.format != kBaseFormat || IsExtendedKey(tablet.low);
                          }) ||
      std::ranges::any_of(manifest.lost, [](const WordRange& range) {
        return IsExtendedKey(range.low) || IsExtendedKey(range.end);
      });
  return extended ? kExtendedManifestFormat : kManifestFormat;
}

void PutTablet(std::string* body, const TabletRecord& tablet, uint32_t version) {
  PutVarint(body, tablet.file_number);
  PutVarint(body, tablet.file_bytes);
  PutFixed(body, tablet.header_crc);
  PutVarint(body, tablet.live);
  PutVarint(body, tablet.tombstones);
  PutVarint(body, tablet.low.size());
  body->append(tablet.low);
  if (version >= kExtendedManifestFormat) PutFixed(body, static_cast<uint8_t>(tablet.format));
}

TabletRecord ReadTablet(Decoder* from, uint32_t version) {
  TabletRecord tablet;
  tablet.file_number = from->Varint();
  tablet.file_bytes = from->Varint();
  tablet.header_crc = from->Fixed<uint32_t>();
  tablet.live = from->Varint();
  tablet.tombstones = from->Varint();
  tablet.low = from->LengthPrefixed();
  if (version >= kExtendedManifestFormat) tablet.format = from->Fixed<uint8_t>();
  return tablet;
}

WordRange RangeOfRecord(const std::vector<TabletRecord>& tablets, size_t i) {
  return {tablets[i].low, i + 1 < tablets.size() ? tablets[i + 1].low : ""};
}

void PutDeltas(const std::vector<TabletRecord>& tablets, std::string* body) {
  for (size_t i = 0; i < tablets.size(); ++i) {
    const WordRange whole = RangeOfRecord(tablets, i);
    PutVarint(body, tablets[i].deltas.size());
    for (const DeltaRecord& delta : tablets[i].deltas) {
      PutVarint(body, delta.file_number);
      PutVarint(body, delta.file_bytes);
      PutFixed(body, delta.header_crc);
      PutVarint(body, delta.entries);
      PutVarint(body, delta.entries - static_cast<uint64_t>(delta.live_change));
      PutBytes(body, delta.range.low == whole.low ? "" : delta.range.low);
      PutBytes(body, delta.range.end == whole.end ? "" : delta.range.end);
    }
  }
}

Status ReadDeltas(Decoder* from, Manifest* manifest) {
  for (size_t i = 0; i < manifest->tablets.size(); ++i) {
    const WordRange whole = RangeOfRecord(manifest->tablets, i);
    const uint64_t count = from->Varint();
    if (count > kDeltasMax)
      return Damaged(kHeaderBytes, StrCat("tablet ", i, " has too many deltas"));
    manifest->tablets[i].deltas.resize(count);
    for (DeltaRecord& delta : manifest->tablets[i].deltas) {
      delta = {from->Varint(), from->Varint(), from->Fixed<uint32_t>(), from->Varint()};
      const uint64_t shortfall = from->Varint();
      delta.live_change = static_cast<int64_t>(delta.entries - shortfall);
      delta.range = Intersection(
          whole, {std::string(from->LengthPrefixed()), std::string(from->LengthPrefixed())});
      if (delta.file_number >= manifest->next_file || delta.entries > INT32_MAX ||
          shortfall > 2 * delta.entries || IsEmpty(delta.range)) {
        return Damaged(kHeaderBytes, StrCat("tablet ", i, " has an invalid delta"));
      }
    }
  }
  return Status::Ok();
}

void PutMarks(const std::vector<LogMark>& marks, std::string* body) {
  PutVarint(body, marks.size());
  for (const LogMark& mark : marks) {
    PutBytes(body, mark.low);
    PutVarint(body, mark.sequence);
  }
}

Status ReadMarks(Decoder* from, std::vector<LogMark>* marks) {
  for (uint64_t left = from->Varint(); left > 0 && from->ok(); --left) {
    LogMark mark{std::string(from->LengthPrefixed()), from->Varint()};
    if (mark.low.size() > kKeyBytesMax || (!marks->empty() && mark.low <= marks->back().low))
      return Damaged(kHeaderBytes, "the log marks are out of order");
    marks->push_back(std::move(mark));
  }
  return Status::Ok();
}

void PutLost(const std::vector<WordRange>& lost, std::string* body) {
  PutVarint(body, lost.size());
  for (const WordRange& range : lost) {
    for (const std::string* word : {&range.low, &range.end}) {
      PutVarint(body, word->size());
      body->append(*word);
    }
  }
}

std::vector<WordRange> ReadLost(Decoder* from) {
  std::vector<WordRange> lost;
  for (uint64_t left = from->Varint(); left > 0 && from->ok(); --left) {
    WordRange range;
    range.low = from->LengthPrefixed();
    range.end = from->LengthPrefixed();
    lost.push_back(std::move(range));
  }
  return lost;
}

// The rules between fields, which a checksum cannot show broken: a writer's defect.
Status CheckRules(const Manifest& manifest) {
  const auto& tablets = manifest.tablets;
  if (!tablets.empty() && !tablets[0].low.empty()) {
    return Damaged(kHeaderBytes, "the first tablet does not begin at the empty word");
  }
  for (size_t i = 0; i < tablets.size(); ++i) {
    const TabletRecord& tablet = tablets[i];
    if (tablet.low.size() > kKeyBytesMax || (i > 0 && tablet.low <= tablets[i - 1].low)) {
      return Damaged(kHeaderBytes, StrCat("tablet ", i, " is out of order"));
    }
    if (!IsKnownBaseFormat(tablet.format)) {
      return Damaged(kHeaderBytes, StrCat("tablet ", i, " has the unknown format ", tablet.format));
    }
    if (tablet.file_number >= manifest.next_file) {
      return Damaged(kHeaderBytes, StrCat("tablet ", i, " has an unallocated file number"));
    }
  }
  for (const WordRange& range : manifest.lost) {
    if (std::max(range.low.size(), range.end.size()) > kKeyBytesMax) {
      return Damaged(kHeaderBytes, "a boundary of a lost range exceeds the maximum word length");
    }
  }
  if (!IsRangeList(manifest.lost)) {
    return Damaged(kHeaderBytes, "the lost ranges are out of order");
  }
  return Status::Ok();
}

// Whether the bytes are what a writer wrote, whole: the only thing that a crash can break.
Status CheckWhole(std::string_view bytes) {
  if (bytes.size() < kHeaderBytes) {
    return Damaged(bytes.size(), "truncated within the manifest header");
  }
  if (bytes.substr(0, kMagic.size()) != kMagic) return Damaged(0, "not a Trifecta manifest");
  const auto length = LoadFixed<uint64_t>(bytes.data() + kCheckedOffset);
  if (length > bytes.size() - kHeaderBytes) return Damaged(bytes.size(), "truncated");
  if (length < bytes.size() - kHeaderBytes) {
    return Damaged(kHeaderBytes + length, "trailing bytes after the end of the manifest");
  }
  if (LoadFixed<uint32_t>(bytes.data() + kCrcOffset) != Checksum(bytes)) {
    return Damaged(kCrcOffset, "checksum mismatch");
  }
  return Status::Ok();
}

Status CheckVersion(uint32_t version) {
  if (version >= kManifestFormat && version <= kMarkedManifestFormat) return Status::Ok();
  return Damaged(kMagic.size(),
                 StrCat("format version ", version, "; this program reads up to version ",
                        kMarkedManifestFormat));
}

struct FoundManifest {
  uint64_t generation;
  std::string name;
};

struct FolderView {
  std::vector<FoundManifest> manifests;  // highest first
  bool other_files = false;              // log segments or base files
};

Result<FolderView> Look(FileSystem* file_system, const std::string& folder) {
  auto names = file_system->List(folder);
  if (!names.ok()) return names.status();
  FolderView view;
  for (const std::string& name : *names) {
    const auto parsed = ParseFileName(name);
    if (!parsed) continue;
    if (parsed->kind == FileKind::kManifest) view.manifests.push_back({parsed->number, name});
    if (parsed->kind == FileKind::kLog || parsed->kind == FileKind::kBase) view.other_files = true;
  }
  std::reverse(view.manifests.begin(), view.manifests.end());
  return view;
}

// Nothing when the file is torn; then `why` says how.
Result<std::optional<Manifest>> ReadOne(FileSystem* file_system, const std::string& folder,
                                        const FoundManifest& found, Status* why) {
  const std::string path = PathIn(folder, found.name);
  auto bytes = file_system->ReadAll(path);
  if (!bytes.ok()) return bytes.status();
  if (Status torn = CheckWhole(*bytes); !torn.ok()) {
    *why = torn.WithContext(path);
    return std::optional<Manifest>();
  }
  auto manifest = DecodeManifest(*bytes);
  if (!manifest.ok()) return manifest.status().WithContext(path);
  if (manifest->generation != found.generation) {
    return Damaged(kHeaderBytes,
                   StrCat("generation ", manifest->generation, " does not match the file name"))
        .WithContext(path);
  }
  return std::optional<Manifest>(std::move(*manifest));
}

// Makes way for a manifest where a crash cut one of the same name short.
Status RemoveTorn(FileSystem* file_system, const std::string& path) {
  auto bytes = file_system->ReadAll(path);
  if (bytes.status().code() == StatusCode::kNotFound) return Status::Ok();
  if (!bytes.ok()) return bytes.status();
  if (!CheckWhole(*bytes).ok()) return file_system->Remove(path);
  return {StatusCode::kInternal, StrCat(path, ": already exists; refusing to overwrite it")};
}

Status WriteSynced(WritableFile* file, std::string_view bytes) {
  TRIFECTA_RETURN_IF_ERROR(file->WriteAt(0, bytes));
  return file->Sync();
}

// True when the failed call has left nothing behind that could matter.
bool LeavesNothing(StatusCode code) {
  return code == StatusCode::kDiskFull || code == StatusCode::kUnavailable;
}

}  // namespace

std::vector<LayerFile> TabletRecord::Files() const {
  std::vector<LayerFile> files{{file_number, file_bytes, header_crc, format}};
  for (const DeltaRecord& delta : deltas) {
    files.push_back({delta.file_number, delta.file_bytes, delta.header_crc, kLayeredBaseFormat});
  }
  return files;
}

uint64_t FingerprintOf(const TabletRecord& tablet, std::string_view end) {
  std::string bounds;
  PutBytes(&bounds, tablet.low);
  const LayerFile newest = tablet.Files().back();  // every merge replaces it
  return newest.number << 32 | Crc32c(bounds.append(end), newest.header_crc);
}

std::string EncodeManifest(const Manifest& manifest) {
  const uint32_t version = FormatFor(manifest);
  std::string body;
  PutFixed(&body, manifest.generation);
  PutFixed(&body, manifest.covered);
  PutFixed(&body, manifest.next_file);
  PutVarint(&body, manifest.tablets.size());
  for (const TabletRecord& tablet : manifest.tablets) PutTablet(&body, tablet, version);
  PutFixed(&body, static_cast<uint8_t>(manifest.has_log));
  PutLost(manifest.lost, &body);
  if (version >= kLayeredManifestFormat) PutDeltas(manifest.tablets, &body);
  if (version >= kMarkedManifestFormat) PutMarks(manifest.marks, &body);

  std::string bytes(kMagic);
  PutFixed(&bytes, version);
  PutFixed(&bytes, uint32_t{0});
  PutFixed(&bytes, uint64_t{body.size()});
  bytes += body;
  StoreFixed(bytes.data() + kCrcOffset, Checksum(bytes));
  return bytes;
}

Result<Manifest> DecodeManifest(std::string_view bytes) {
  TRIFECTA_RETURN_IF_ERROR(CheckWhole(bytes));
  const auto version = LoadFixed<uint32_t>(bytes.data() + kMagic.size());
  TRIFECTA_RETURN_IF_ERROR(CheckVersion(version));
  Decoder body(bytes.substr(kHeaderBytes));
  Manifest manifest;
  manifest.generation = body.Fixed<uint64_t>();
  manifest.covered = body.Fixed<uint64_t>();
  manifest.next_file = body.Fixed<uint64_t>();
  for (uint64_t left = body.Varint(); left > 0 && body.ok(); --left) {
    manifest.tablets.push_back(ReadTablet(&body, version));
  }
  const auto has_log = body.Fixed<uint8_t>();
  if (has_log > 1) return Damaged(kHeaderBytes, "invalid log flag");
  manifest.has_log = has_log == 1;
  manifest.lost = ReadLost(&body);
  if (version >= kLayeredManifestFormat) TRIFECTA_RETURN_IF_ERROR(ReadDeltas(&body, &manifest));
  if (version >= kMarkedManifestFormat) TRIFECTA_RETURN_IF_ERROR(ReadMarks(&body, &manifest.marks));
  if (!body.ok()) return Damaged(kHeaderBytes, "the manifest is too short for its fields");
  if (!body.empty())
    return Damaged(kHeaderBytes, "the manifest has trailing bytes after its fields");
  TRIFECTA_RETURN_IF_ERROR(CheckRules(manifest));
  // MendManifest relies on encoding the same bytes again.
  if (version != FormatFor(manifest)) {
    return Damaged(kMagic.size(), "the format version does not match the contents");
  }
  return manifest;
}

Status WriteManifest(FileSystem* file_system, const std::string& folder, const Manifest& manifest) {
  const std::string path = PathIn(folder, ManifestName(manifest.generation));
  TRIFECTA_RETURN_IF_ERROR(RemoveTorn(file_system, path));
  auto file = file_system->Create(path);
  if (!file.ok()) return file.status();
  Status status = WriteSynced(file->get(), EncodeManifest(manifest));
  if (status.ok()) status = file_system->SyncFolder(folder);
  if (!LeavesNothing(status.code())) return status;
  // What could come back after power loss must not: it names files that the caller will remove.
  Status removed = file_system->Remove(path);
  if (removed.ok()) removed = file_system->SyncFolder(folder);
  if (removed.ok()) return status;
  return {StatusCode::kIoError,
          StrCat(status.message(), "; cleanup also failed: ", removed.message())};
}

Status MendManifest(FileSystem* file_system, const std::string& folder, const Manifest& manifest) {
  auto file = file_system->OpenForWriting(PathIn(folder, ManifestName(manifest.generation)));
  if (!file.ok()) return file.status();
  TRIFECTA_RETURN_IF_ERROR(WriteSynced(file->get(), EncodeManifest(manifest)));
  return file_system->SyncFolder(folder);
}

Result<std::optional<Manifest>> ReadManifest(FileSystem* file_system, const std::string& folder,
                                             std::vector<std::string>* skipped) {
  auto view = Look(file_system, folder);
  if (!view.ok()) return view.status();
  Status highest_failure;
  std::vector<std::string> torn;
  std::optional<Manifest> valid;
  for (const FoundManifest& found : view->manifests) {
    Status why;
    auto manifest = ReadOne(file_system, folder, found, &why);
    if (!manifest.ok()) return manifest.status();
    valid = std::move(*manifest);
    if (valid) break;
    if (torn.empty()) highest_failure = why;
    torn.push_back(found.name);
  }
  const bool first_only = torn.size() == 1 && view->manifests[0].generation == 1;
  const bool cut_short_when_made = first_only && !view->other_files;
  if (!valid && !torn.empty() && !cut_short_when_made) return highest_failure;
  if (skipped != nullptr) skipped->insert(skipped->end(), torn.begin(), torn.end());
  return valid;
}

Status RemoveOldManifests(FileSystem* file_system, const std::string& folder,
                          uint64_t keep_generation) {
  auto view = Look(file_system, folder);
  if (!view.ok()) return view.status();
  for (const FoundManifest& found : view->manifests) {
    if (found.generation == keep_generation) continue;
    TRIFECTA_RETURN_IF_ERROR(file_system->Remove(PathIn(folder, found.name)));
  }
  return Status::Ok();
}

}  // namespace trifecta::storage

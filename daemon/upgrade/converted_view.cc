#include "daemon/upgrade/converted_view.h"

#include <optional>
#include <utility>

#include "daemon/upgrade/format_1a_store.h"
#include "storage/base/file_names.h"
#include "storage/tablet/base_file.h"

namespace trifecta::upgrade {

ConvertedView::ConvertedView(std::string directory, storage::Manifest manifest, ReadFile read)
    : directory_(std::move(directory)), manifest_(std::move(manifest)), read_(std::move(read)) {
  for (const storage::TabletRecord& record : manifest_.tablets) {
    tablets_.emplace(PathIn(directory_, BaseName(record.file_number)), record);
  }
}

Result<std::string> ConvertedView::ReadAll(const std::string& path) {
  if (path == PathIn(directory_, ManifestName(manifest_.generation))) {
    if (translated_manifest_.empty()) translated_manifest_ = TranslateManifest();
    return translated_manifest_;
  }
  if (const auto tablet = tablets_.find(path); tablet != tablets_.end()) {
    return ReadBaseFile(tablet->second);
  }
  Result<std::string> bytes = read_(path);
  if (!bytes.ok()) return bytes;
  if (const std::optional<std::string> header = TranslateLogHeader(*bytes)) {
    bytes->replace(0, header->size(), *header);
  }
  return bytes;
}

Result<std::string> ConvertedView::ReadBaseFile(const storage::TabletRecord& record) const {
  const std::string path = PathIn(directory_, BaseName(record.file_number));
  Result<std::string> bytes = read_(path);
  if (!bytes.ok()) return bytes;
  RebuiltTablet rebuilt = RebuildTablet(path, record, *bytes, record.file_number);
  if (rebuilt.corruption.ok() && rebuilt.file) return std::move(rebuilt.file->bytes);
  return AdaptBaseFile(path, record, *bytes);
}

std::string ConvertedView::TranslateManifest() const {
  storage::Manifest translated = manifest_;
  for (storage::TabletRecord& record : translated.tablets) {
    // A file that fails here fails again, and is reported, when it is read for itself.
    const Result<std::string> bytes = ReadBaseFile(record);
    if (!bytes.ok()) continue;
    const auto file = storage::BaseFile::FromBytes("", *bytes);
    if (!file.ok()) continue;
    record.file_bytes = (*file)->header().file_bytes;
    record.header_crc = (*file)->header().header_crc;
    record.format = (*file)->header().format;
  }
  return storage::EncodeManifest(translated);
}

}  // namespace trifecta::upgrade

#include "daemon/upgrade/directory_format.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <system_error>
#include <vector>

#include "daemon/upgrade/file_headers.h"
#include "daemon/upgrade/format_1a_store.h"
#include "storage/base/file_names.h"
#include "storage/base/text.h"
#include "storage/log/log_format.h"
#include "storage/tablet/base_format.h"

namespace trifecta::upgrade {
namespace {

struct FileFormat {
  uint32_t (*version_of)(std::string_view bytes);
  uint32_t latest;           // that this release reads
  bool first_page_suffices;  // to verify the version
};

std::optional<FileFormat> FormatOf(std::string_view name) {
  if (name == kNodeFile) return {{TextFileVersion, 2, true}};
  if (name == kIncarnationFile) return {{TextFileVersion, 1, true}};
  if (name == kClockFile) return {{ClockVersion, 1, true}};
  if (name == kRingFile || name == kMarksFile) return {{StateFileVersion, 2, false}};
  const std::optional<FileName> file = ParseFileName(name);
  if (!file) return std::nullopt;
  if (file->kind == FileKind::kManifest)
    return {{ManifestVersion, storage::kMarkedManifestFormat, false}};
  if (file->kind == FileKind::kBase) return {{BaseFileVersion, storage::kPartialBaseFormat, true}};
  if (file->kind != FileKind::kLog) return std::nullopt;
  return {{LogVersion, storage::kLogFormatVersion, true}};
}

// Empty if the file cannot be read; its real reader says why.
std::string ReadForVersion(const std::string& path, bool first_page_suffices) {
  if (!first_page_suffices) {
    Result<std::string> bytes = PosixFileSystem()->ReadAll(path);
    return bytes.ok() ? std::move(*bytes) : std::string();
  }
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return {};
  std::string page(storage::kBasePageBytes, '\0');
  std::ifstream file(path, std::ios::binary);
  file.read(page.data(), static_cast<std::streamsize>(page.size()));
  page.resize(static_cast<size_t>(file.gcount()));
  return page;
}

}  // namespace

std::optional<storage::Manifest> FindManifest1a(FileSystem* file_system,
                                                const std::string& directory) {
  Result<std::vector<std::string>> names = file_system->List(directory);
  if (!names.ok()) return std::nullopt;
  std::ranges::reverse(*names);
  for (const std::string& name : *names) {
    const std::optional<FileName> file = ParseFileName(name);
    if (!file || file->kind != FileKind::kManifest) continue;
    const Result<std::string> bytes = file_system->ReadAll(PathIn(directory, name));
    if (!bytes.ok()) break;
    if (ManifestVersion(*bytes) == 0) continue;  // torn by a crash
    std::optional<storage::Manifest> manifest = DecodeManifest1a(*bytes);
    if (manifest && manifest->generation == file->number) return manifest;
    break;
  }
  return std::nullopt;
}

Status RefuseNewerFormats(const std::string& directory) {
  const Result<std::vector<std::string>> names = PosixFileSystem()->List(directory);
  if (!names.ok()) return Status::Ok();
  for (const std::string& name : *names) {
    const std::optional<FileFormat> format = FormatOf(name);
    if (!format) continue;
    const std::string path = PathIn(directory, name);
    const uint32_t version = format->version_of(ReadForVersion(path, format->first_page_suffices));
    if (version <= format->latest) continue;
    return {StatusCode::kExcluded,
            StrCat("cannot open ", path, ": a newer release of Trifecta wrote it (format version ",
                   version, "; Trifecta " TRIFECTA_VERSION " reads up to version ", format->latest,
                   "); use that release or a later one. Nothing was changed")};
  }
  return Status::Ok();
}

}  // namespace trifecta::upgrade

// Translates the store files of format 1a (release 7ed675a) to the current format, in memory.
// daemon/upgrade/README.md lists the differences. No I/O; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "storage/base/status.h"
#include "storage/tablet/base_file_builder.h"
#include "storage/tablet/manifest.h"

namespace trifecta::upgrade {

// The version that format 1a gave to a reused log segment. Later log formats must skip it.
inline constexpr uint32_t kReusedLogVersion = 2;

// The contents of an intact manifest of format 1a; nothing for any other bytes. No manifest is
// valid in both formats. The tablet records describe the unconverted base files.
std::optional<storage::Manifest> DecodeManifest1a(std::string_view bytes);

// The current header for a reused log segment; nothing if the segment needs no change.
std::optional<std::string> TranslateLogHeader(std::string_view segment);

// A base file of format 1a with a header that the current reader accepts. The result is good for
// scans only: its buckets mix label kinds, so a folded search would miss words. kDataDamaged if the
// header is corrupt or is not the one that `record` names.
Result<std::string> AdaptBaseFile(const std::string& path, const storage::TabletRecord& record,
                                  std::string_view bytes);

struct RebuiltTablet {
  std::optional<storage::BuiltBaseFile> file;  // nothing if no entry is readable
  Status corruption;                           // why entries are missing; ok if none is
};

// Builds base file `file_number` from every readable entry of a base file of format 1a.
RebuiltTablet RebuildTablet(const std::string& path, const storage::TabletRecord& record,
                            std::string_view bytes, uint64_t file_number);

// The manifest record of `file`, which is base file `file_number` and starts at `low`.
storage::TabletRecord RecordOf(const storage::BuiltBaseFile& file, uint64_t file_number,
                               std::string low);

}  // namespace trifecta::upgrade

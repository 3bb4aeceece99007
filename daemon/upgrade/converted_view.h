// The files of a data directory of format 1a as the current format has them, translated while they
// are read. It lets `trifecta check` verify and list such a directory without converting it.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "storage/base/status.h"
#include "storage/tablet/manifest.h"

namespace trifecta::upgrade {

// One thread. Holds one base file in memory at a time, and so rebuilds each one twice.
class ConvertedView {
 public:
  using ReadFile = std::function<Result<std::string>(const std::string& path)>;

  // `manifest` is the result of FindManifest1a. `read` returns the real bytes of a file.
  ConvertedView(std::string directory, storage::Manifest manifest, ReadFile read);

  // A corrupt base file keeps its corrupt pages at their offsets. Files that are not part of the
  // store are returned unchanged.
  Result<std::string> ReadAll(const std::string& path);

 private:
  Result<std::string> ReadBaseFile(const storage::TabletRecord& record) const;
  std::string TranslateManifest() const;

  const std::string directory_;
  const storage::Manifest manifest_;
  const ReadFile read_;
  std::map<std::string, storage::TabletRecord> tablets_;  // by path
  std::string translated_manifest_;                       // empty until it is first read
};

}  // namespace trifecta::upgrade

// Converts a data directory of format 1a (release 7ed675a) in place, before the store opens it.
// daemon/upgrade/README.md has the steps and the reasons for their order.
#pragma once

#include <string>

#include "net/ring/ring_change.h"
#include "storage/base/file_system.h"
#include "storage/base/logger.h"
#include "storage/base/status.h"

namespace trifecta::upgrade {

struct ConversionOptions {
  std::string directory;
  net::RingConstants configured;  // see TranslateRing
  FileSystem* file_system = PosixFileSystem();
  Logger* logger = NullLogger();
};

// Does nothing to a directory of another format. Holds the directory's lock while it converts.
// After an error or a crash at any point no data is lost, and another call continues. The files of
// the old format are left for the store to remove.
Status ConvertDirectory(const ConversionOptions& options);

}  // namespace trifecta::upgrade

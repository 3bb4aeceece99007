// Chooses the dictionary of a new base file, and compresses its values.
#pragma once

#include "storage/base/status.h"
#include "storage/tablet/base_file.h"
#include "storage/tablet/entry_buffer.h"

namespace trifecta::storage {

// `donor` (may be null) is the file by whose dictionary some of the values are compressed already.
// That dictionary is kept unless the other values are unlike its own, or have outgrown it. Too few
// values stay uncompressed. Fails if the donor is corrupt.
Status CompressValues(const BaseFile* donor, EntryBuffer* entries);

}  // namespace trifecta::storage

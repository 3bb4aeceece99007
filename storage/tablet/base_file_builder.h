// Builds a base file from sorted entries: docs/internals/disk-format.md, "Base file".
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "storage/base/entry.h"
#include "storage/tablet/base_format.h"
#include "storage/tablet/entry_buffer.h"
#include "storage/tablet/entry_heads.h"
#include "storage/tablet/symbol_encoder.h"

namespace trifecta::storage {

class BaseFile;

struct BuiltBaseFile {
  std::string bytes;  // the whole file
  uint32_t header_crc = 0;
  uint64_t live = 0;
  uint64_t tombstones = 0;
  uint32_t format = 0;
};

// The symbols and entry heads of a file in Encoding::kCompact, copied for the file that replaces
// it.
struct Codebook {
  explicit Codebook(const BaseFile& file);  // whose index is in use

  SymbolEncoder symbols;
  EntryWriter heads;
  uint64_t trained_entries = 0;  // for the header of the new file
};

// `buffer` is not empty, and takes no more entries afterwards. With a `codebook`,
// the stored codes of the entries must be its own, and are copied. Otherwise a
// codebook is trained, and the same entries always give the same bytes.
BuiltBaseFile BuildBaseFile(uint64_t file_number, EntryBuffer* buffer,
                            const Codebook* codebook = nullptr, bool is_delta = false);

// The same for entries in strictly ascending order of their words.
BuiltBaseFile BuildBaseFile(uint64_t file_number, std::span<const Entry> entries);

}  // namespace trifecta::storage

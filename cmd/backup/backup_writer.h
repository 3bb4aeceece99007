// Writes a backup (docs/internals/disk-format.md): text, compressed by zstd.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "cmd/backup/backup_format.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

// One thread at a time; the counters may be asked by any. After a failure nothing more is written.
class BackupWriter {
 public:
  // Takes the compressed bytes, piece by piece.
  using Sink = std::function<Status(std::string_view bytes)>;

  BackupWriter(const BackupHead& head, Sink sink);
  ~BackupWriter();

  // Words come in the order of their bytes, each once; kInternal for one that does not.
  Status Add(std::string_view word, uint64_t weight);
  // Writes the last line, without which a backup is not whole, and all that was not written yet.
  Status Finish(std::string finished);

  uint64_t words() const { return words_; }
  uint64_t bytes() const { return bytes_; }  // compressed

 private:
  struct Zstd;

  // Compresses `text_`; with `end` the compressed data ends with it.
  Status Flush(bool end);

  const Sink sink_;
  const std::unique_ptr<Zstd> zstd_;
  std::string text_;  // not compressed yet
  std::string last_;  // word
  uint32_t crc_ = 0;  // of all text before text_
  std::atomic<uint64_t> words_ = 0, bytes_ = 0;
};

}  // namespace trifecta::cmd

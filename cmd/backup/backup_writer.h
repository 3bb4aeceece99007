// Writes a backup (docs/internals/disk-format.md): text, compressed by zstd.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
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

  // A collection's words come in byte order, each once, and then its blocks likewise; kInternal
  // otherwise. A block that remembers no entry has kNoWeight.
  Status Add(std::string_view word, uint64_t weight, std::string_view value = {},
             bool blocked = false, uint64_t expiry = 0);
  // The following entries belong to this collection. Names come in byte order.
  Status BeginCollection(const BackupCollection& collection);

  // Until Commit or Undo, the text that follows goes to `aside`, in compressed pieces, unless it is
  // short. It must begin with a collection.
  Status Hold(Sink aside);
  // Makes that text part of the backup. `next` returns the pieces in order, and then an empty one.
  Status Commit(const std::function<Result<std::string_view>()>& next);
  // Forgets that text, even after a failure of `aside`.
  void Undo();

  // Writes the last line, without which a backup is not whole, and all that was not written yet.
  Status Finish(std::string finished);

  uint64_t words() const { return words_; }  // including items
  uint64_t items() const { return items_; }
  uint64_t blocks() const { return blocks_; }
  uint64_t collections() const { return collections_; }
  uint64_t bytes() const { return bytes_; }  // compressed

 private:
  struct Zstd;

  // The state at the call of Hold.
  struct Held {
    Sink aside;
    std::string collection;
    uint64_t words, items, blocks, collections;
  };

  // Passes `text_` on, to the backup or aside. With `end`, the compressed data ends with it.
  Status Flush(bool end);
  Status Compress(std::string_view text, bool end);

  const Sink sink_;
  const std::unique_ptr<Zstd> zstd_;
  std::string text_;  // not compressed yet
  const uint64_t format_;
  std::string last_;  // word
  std::string collection_;
  std::optional<Held> held_;
  bool in_blocks_ = false, in_items_ = false;
  uint32_t crc_ = 0;  // of all text before text_
  std::atomic<uint64_t> words_ = 0, items_ = 0, blocks_ = 0, collections_ = 0, bytes_ = 0;
};

}  // namespace trifecta::cmd

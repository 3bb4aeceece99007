// The contents of a backup (docs/internals/disk-format.md), checked as they are read. Only the end
// of the backup says that it is whole, so who must know that first reads it twice.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "cmd/backup/backup_format.h"
#include "cmd/load/input.h"
#include "storage/base/status.h"
#include "storage/format/line_reader.h"

namespace trifecta::cmd {

// A word, a block, or the beginning of a named collection.
struct BackupItem {
  enum class Kind { kWord, kBlock, kCollection };
  Kind kind = Kind::kWord;
  Line line;
  std::string_view word, value;  // the value is JSON; empty: none
  uint64_t weight = 0;
  uint64_t expiry = 0;     // of a word
  bool is_absent = false;  // the block of a word remembers none
  // In a collection of items, where `word` is the id and `value` is what ItemField returns.
  std::optional<Item> item;
  BackupCollection collection;  // only of kCollection
};

class BackupReader {
 public:
  // `lines` cuts the backup's text, and outlives this. Failures name it `name`.
  BackupReader(std::string name, LineReader* lines) : name_(std::move(name)), lines_(*lines) {}

  // The next item, in the order that BackupWriter requires. Valid until the next call. False at the
  // end, and on a failure, see status(): kInvalidArgument when this is no backup, kDataDamaged when
  // it is not as it was written, or was cut off.
  bool Next(BackupItem* item);
  const Status& status() const { return status_; }

  // After the first Next.
  const BackupHead& head() const { return head_; }
  // After the last one, when all went well.
  const BackupEnd& end() const { return end_; }

 private:
  Status Damaged(const std::string& what) const;
  Status ReadHead();
  Status Corrupt(const Line& line) const;
  Status ReadEntry(BackupItem* item);
  Status ReadCollection(BackupItem* item);
  // `line` is the last one, if this is a whole backup.
  Status CheckEnd(const Line& line);

  const std::string name_;
  LineReader& lines_;
  BackupHead head_;
  BackupEnd end_;
  bool begun_ = false;
  uint32_t crc_ = 0;  // of what was read
  uint64_t words_ = 0, blocks_ = 0, collections_ = 0;
  BackupCollection collection_;
  bool has_items_ = false, in_blocks_ = false;
  std::string last_;  // word
  Status status_;
};

}  // namespace trifecta::cmd

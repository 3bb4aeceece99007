// The words of a backup (docs/internals/disk-format.md), checked as they are read. Only the end of
// the backup says that it is whole, so who must know that first reads it twice.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "cmd/backup/backup_format.h"
#include "cmd/load/line_reader.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

class BackupReader {
 public:
  // `lines` cuts the backup's text, and outlives this. Failures name it `name`.
  BackupReader(std::string name, LineReader* lines) : name_(std::move(name)), lines_(*lines) {}

  // The next line that has a word: the word, a tab and its weight, with its number in the text.
  // Each word comes behind the one before, by its bytes. Valid until the next call. False at the
  // end, and on a failure, see status(): kInvalidArgument when this is no backup, kDataDamaged when
  // it is not as it was written, or was cut off.
  bool Next(Line* line);
  const Status& status() const { return status_; }

  // After the first Next.
  const BackupHead& head() const { return head_; }
  // After the last one, when all went well.
  const BackupEnd& end() const { return end_; }

 private:
  Status Damaged(const std::string& what) const;
  Status ReadHead();
  Status CheckWord(const Line& line);
  // `line` is the last one, if this is a whole backup.
  Status CheckEnd(const Line& line);

  const std::string name_;
  LineReader& lines_;
  BackupHead head_;
  BackupEnd end_;
  bool begun_ = false;
  uint32_t crc_ = 0;  // of what was read
  uint64_t words_ = 0;
  std::string last_;  // word
  Status status_;
};

}  // namespace trifecta::cmd

#include "cmd/load/backup_reader.h"

#include "cmd/cli/output.h"
#include "storage/base/crc32c.h"
#include "storage/base/entry.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::cmd {
bool BackupReader::Next(Line* line) {
  if (!begun_) {
    begun_ = true;
    status_ = ReadHead();
  }
  if (!status_.ok()) return false;
  if (!lines_.Next(line)) {
    status_ = lines_.status();
    if (status_.ok()) {
      status_ = Damaged(StrCat("the backup is truncated after ", Thousands(words_), " words"));
    }
    return false;
  }
  // Every word has a tab behind it, and the last line has none.
  const bool is_word = line->text.find('\t') != std::string_view::npos;
  status_ = is_word ? CheckWord(*line) : CheckEnd(*line);
  return is_word && status_.ok();
}

Status BackupReader::Damaged(const std::string& what) const {
  return {StatusCode::kDataDamaged, StrCat(name_, ": ", what)};
}

Status BackupReader::ReadHead() {
  Line line;
  if (!lines_.Next(&line) && !lines_.status().ok()) return lines_.status();
  auto head = ParseHeadLine(line.text);
  if (!head.ok()) return head.status().WithContext(name_);
  head_ = std::move(*head);
  crc_ = Crc32c("\n", Crc32c(line.text));
  return Status::Ok();
}

Status BackupReader::CheckWord(const Line& line) {
  const size_t tab = line.text.find('\t');
  const std::string_view word = line.text.substr(0, tab), number = line.text.substr(tab + 1);
  const uint64_t weight = ParseDecimal<uint64_t>(number).value_or(UINT64_MAX);
  if (word <= last_ || weight > kWeightMax || !ValidateWord(word).ok()) {
    return Damaged(StrCat("line ", Thousands(line.number), " is corrupt"));
  }
  last_ = word;
  crc_ = Crc32c("\n", Crc32c(line.text, crc_));
  ++words_;
  return Status::Ok();
}

Status BackupReader::CheckEnd(const Line& line) {
  auto end = ParseEndLine(line.text, crc_);
  if (!end.ok())
    return Damaged(StrCat("line ", Thousands(line.number), ": ", end.status().message()));
  end_ = std::move(*end);
  if (end_.words != words_) {
    return Damaged(StrCat("the backup has ", Thousands(words_),
                          " words, but its last line records ", Thousands(end_.words)));
  }
  Line more;
  if (lines_.Next(&more)) return Damaged("unexpected data after the end of the backup");
  return lines_.status();
}

}  // namespace trifecta::cmd

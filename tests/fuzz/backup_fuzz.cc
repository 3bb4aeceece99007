// Backups: whatever their text is, it is read the same in any pieces, and what passes for whole is
// just what today's writer makes of its words.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "storage/base/crc32c.h"
#include "tests/cmd/backup/backup_text.h"

namespace {

using namespace trifecta;  // NOLINT: the target is about nothing else

void Read(const std::string& text) {
  const cmd::ReadBackup read = cmd::ReadPlainBackup(text);
  const cmd::ReadBackup again = cmd::ReadPlainBackup(text, 1);
  if (again.lines != read.lines || again.status.ToString() != read.status.ToString()) std::abort();
  if (!read.status.ok()) return;
  const cmd::ReadBackup rewritten = cmd::ReadPlainBackup(cmd::RewrittenBackup(text));
  if (!rewritten.status.ok() || rewritten.end.words != read.end.words ||
      rewritten.end.blocks != read.end.blocks ||
      rewritten.end.collections != read.end.collections) {
    std::abort();
  }
  if (read.head.format > 1) return;
  cmd::WeightedWords words;
  for (std::string_view left = read.lines; !left.empty();) {
    const size_t tab = left.find('\t'), end = left.find('\n');
    words.emplace(
        left.substr(0, tab),
        std::strtoull(std::string(left.substr(tab + 1, end - tab - 1)).c_str(), nullptr, 10));
    left.remove_prefix(end + 1);
  }
  const cmd::ReadBackup written = cmd::ReadPlainBackup(cmd::PlainBackup(words));
  if (!written.status.ok() || written.end.words != words.size()) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  Read(bytes);
  // As the lines of words between a first and a last line that fit them.
  cmd::BackupHead first = cmd::kSomeHead;
  first.format = 1;
  const std::string text = cmd::HeadLine(first) + bytes;
  const auto lines = static_cast<uint64_t>(std::count(bytes.begin(), bytes.end(), '\n'));
  Read(text + cmd::EndLine({lines, ""}, Crc32c(text)));
  Read(cmd::SealedBackup(bytes));
  Read(cmd::SealedBackup(bytes, cmd::kExpiryBackupFormat));
  Read(cmd::SealedBackup(cmd::CollectionLine({"a", {{"type", "items"}}}) + bytes));
  return 0;
}

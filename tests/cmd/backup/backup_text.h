// Backups for tests, made and read without a cluster.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "cmd/backup/backup_reader.h"
#include "cmd/backup/backup_writer.h"
#include "storage/base/crc32c.h"
#include "storage/format/zstd_decompressor.h"

namespace trifecta::cmd {

using WeightedWords = std::map<std::string, uint64_t>;

inline const BackupHead kSomeHead{"words", "46a7c62a", "2026-12-23T16:30:00Z", 10};

// As `trifecta backup` writes them.
inline std::string PackedBackup(const WeightedWords& words) {
  std::string bytes;
  BackupWriter writer(kSomeHead, [&](std::string_view piece) {
    bytes += piece;
    return Status::Ok();
  });
  for (const auto& [word, weight] : words) {
    if (!writer.Add(word, weight).ok()) return "";
  }
  return writer.Finish("2026-12-23T16:30:02Z").ok() ? bytes : "";
}

inline std::string Unpacked(const std::string& packed) {
  std::string_view left = packed;
  ZstdDecompressor zstd;
  std::string plain, piece(4096, '\0');
  for (;;) {
    const auto size = zstd.Decompress(&left, piece);
    if (!size.ok() || *size == 0) break;
    plain.append(piece, 0, *size);
  }
  return zstd.CheckEnd().ok() ? plain : "";
}

// A backup without its compression.
inline std::string PlainBackup(const WeightedWords& words) { return Unpacked(PackedBackup(words)); }

// Plain text as an input, in pieces of a size.
class TextInput final : public Input {
 public:
  explicit TextInput(std::string_view text, size_t piece = 4096)
      : Input("text", -1, 0), text_(text), piece_(piece) {}
  Result<std::string_view> Read() override {
    const std::string_view some = text_.substr(0, piece_);
    text_.remove_prefix(some.size());
    return some;
  }

 private:
  std::string_view text_;
  const size_t piece_;
};

// What a reader gives of a plain backup, and why it ended.
struct ReadBackup {
  std::string lines;
  Status status;
  BackupHead head;
  BackupEnd end;
};

inline ReadBackup ReadPlainBackup(std::string_view text, size_t piece = 4096) {
  TextInput input(text, piece);
  LineReader lines(input.source(), '\n');
  BackupReader reader("text", &lines);
  ReadBackup read;
  for (BackupItem item; reader.Next(&item);) read.lines.append(item.line.text).push_back('\n');
  read.status = reader.status();
  read.head = reader.head();
  read.end = reader.end();
  return read;
}

// What the writer makes of the items that the reader finds in `text`; "" if either fails.
inline std::string RewrittenBackup(std::string_view text) {
  const ReadBackup read = ReadPlainBackup(text);
  if (!read.status.ok()) return "";
  std::string packed;
  BackupWriter writer(read.head, [&](std::string_view piece) {
    packed += piece;
    return Status::Ok();
  });
  TextInput input(text);
  LineReader lines(input.source(), '\n');
  BackupReader reader("text", &lines);
  for (BackupItem item; reader.Next(&item);) {
    const Status written =
        item.kind == BackupItem::Kind::kCollection
            ? writer.BeginCollection(item.collection)
            : writer.Add(item.word, item.is_absent ? kNoWeight : item.weight,
                         item.item ? ItemField(*item.item) : std::string(item.value),
                         item.kind == BackupItem::Kind::kBlock, item.expiry);
    if (!written.ok()) return "";
  }
  return writer.Finish(read.end.finished).ok() ? Unpacked(packed) : "";
}

// `lines` between a first and a last line that fit them.
inline std::string SealedBackup(std::string_view lines, uint64_t format = 2) {
  BackupHead head = kSomeHead;
  head.format = format;
  const std::string text = HeadLine(head).append(lines);
  BackupEnd end;
  for (bool in_blocks = false; !lines.empty();) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(lines.size(), line.size() + 1));
    if (line.find('\t') != std::string_view::npos) {
      ++(in_blocks ? end.blocks : end.words);
    } else {
      in_blocks = line == kBlocksLine;
      end.collections += in_blocks ? 0 : 1;
    }
  }
  return text + EndLine(end, Crc32c(text));
}

}  // namespace trifecta::cmd

#include "cmd/backup/backup_reader.h"

#include "cmd/cli/output.h"
#include "storage/base/crc32c.h"
#include "storage/base/entry.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/record/entry_json.h"

namespace trifecta::cmd {
bool BackupReader::Next(BackupItem* item) {
  if (!begun_) {
    begun_ = true;
    status_ = ReadHead();
  }
  const Line& line = item->line;
  while (status_.ok() && lines_.Next(&item->line)) {
    // Only entries have a tab.
    const bool is_entry = line.text.find('\t') != std::string_view::npos;
    const bool begins_blocks = head_.format > 1 && line.text == kBlocksLine;
    const bool begins_collection = head_.format > 1 && line.text.starts_with(kCollectionLineBegin);
    if (!is_entry && !begins_blocks && !begins_collection) {
      status_ = CheckEnd(line);
      return false;
    }
    crc_ = Crc32c("\n", Crc32c(line.text, crc_));
    if (!begins_blocks) {
      status_ = is_entry ? ReadEntry(item) : ReadCollection(item);
      return status_.ok();
    }
    if (std::exchange(in_blocks_, true)) status_ = Corrupt(line);
    last_.clear();
  }
  if (status_.ok()) status_ = lines_.status();
  if (status_.ok()) {
    status_ = Damaged(StrCat("the backup is truncated after ", Thousands(words_), " words"));
  }
  return false;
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

Status BackupReader::Corrupt(const Line& line) const {
  return Damaged(StrCat("line ", Thousands(line.number), " is corrupt"));
}

Status BackupReader::ReadEntry(BackupItem* item) {
  const std::string_view text = item->line.text;
  const size_t tab = text.find('\t');
  std::string_view number = text.substr(tab + 1);
  item->word = text.substr(0, tab);
  item->value = {};
  item->item.reset();
  item->expiry = 0;
  if (const size_t last = number.rfind('\t');
      head_.format >= kExpiryBackupFormat && last != number.find('\t')) {
    const std::string_view field = number.substr(last + 1);
    if (field.starts_with(kExpiryFieldBegin) && !has_items_)
      item->expiry = ParseUtcTime(field.substr(kExpiryFieldBegin.size())).value_or(0);
    if (item->expiry == 0) return Corrupt(item->line);
    number = number.substr(0, last);
    if (number.ends_with('\t')) number.remove_suffix(1);  // it has no value
  }
  if (const size_t end = number.find('\t'); head_.format > 1 && end != std::string_view::npos) {
    item->value = number.substr(end + 1);
    number = number.substr(0, end);
    if (has_items_) {
      Result<Item> parsed = ParseItemField(item->word, item->value);
      if (!parsed.ok()) return Corrupt(item->line);
      item->item = std::move(*parsed);
    } else if (const auto value = ParseValue(item->value); !value.ok() || *value != item->value) {
      return Corrupt(item->line);
    }
  } else if (has_items_) {
    if (!in_blocks_) return Corrupt(item->line);
    item->item.emplace().id = item->word;
  }
  item->is_absent = head_.format >= kAbsenceBackupFormat && in_blocks_ && !item->item &&
                    text.substr(tab + 1) == kAbsenceField;
  item->weight = item->is_absent ? 0 : ParseDecimal<uint64_t>(number).value_or(UINT64_MAX);
  if (item->word <= last_ || item->weight > kWeightMax || !ValidateWord(item->word).ok()) {
    return Corrupt(item->line);
  }
  item->kind = in_blocks_ ? BackupItem::Kind::kBlock : BackupItem::Kind::kWord;
  last_ = item->word;
  ++(in_blocks_ ? blocks_ : words_);
  return Status::Ok();
}

Status BackupReader::ReadCollection(BackupItem* item) {
  RuleMemberCounts members{};
  Result<BackupCollection> collection = ParseCollectionLine(item->line.text, &members);
  if (!collection.ok() || collection->name <= collection_.name) return Corrupt(item->line);
  for (const net::RuleList& list : net::kRuleLists) {
    net::RuleGroups& groups = collection->rules[list.index];
    for (uint64_t bytes = 0, left = members[list.index]; left > 0; --left) {
      if (!lines_.Next(&item->line)) {
        return lines_.status().ok() ? Damaged(StrCat("the backup is truncated within ", list.name))
                                    : lines_.status();
      }
      crc_ = Crc32c("\n", Crc32c(item->line.text, crc_));
      if (!ParseRuleMemberLine(list, item->line.text, &groups)) return Corrupt(item->line);
      bytes += groups.back().back().size();
      if (bytes > net::kRulesJsonBytesMax) return Corrupt(item->line);
    }
  }
  item->kind = BackupItem::Kind::kCollection;
  item->collection = collection_ = std::move(*collection);
  has_items_ = collection_.has_items();
  last_.clear();
  in_blocks_ = false;
  ++collections_;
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
  if (end_.blocks != blocks_ || end_.collections != collections_) {
    return Damaged(
        "the last line records other numbers of blocks or collections than the backup has");
  }
  Line more;
  if (lines_.Next(&more)) return Damaged("unexpected data after the end of the backup");
  return lines_.status();
}

}  // namespace trifecta::cmd

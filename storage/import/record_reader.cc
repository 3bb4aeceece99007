#include "storage/import/record_reader.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "storage/base/details.h"
#include "storage/base/text.h"
#include "storage/import/cell_kinds.h"
#include "storage/record/cell_list.h"
#include "storage/record/entry_member.h"
#include "storage/record/json_fields.h"

namespace trifecta {
namespace {

// Different codes would become one id.
Status CheckIsNotRounded(std::string_view id, const Fields& fields) {
  if (id.find("E+") == std::string_view::npos) return Status::Ok();
  for (const std::string& part : SplitCell(id, "|")) {
    if (!IsRoundedNumber(part)) continue;
    return {
        StatusCode::kInvalidItem,
        StrCat("the id ", part, fields.id_parts.empty() ? StrCat(" in '", fields.id, "'") : "",
               " is a long number that a spreadsheet has rounded; take the codes from their source "
               "again, into a column that is formatted as text")};
  }
  return Status::Ok();
}

}  // namespace

RecordReader::RecordReader(ByteSource text, ReaderPlan plan) : plan_(std::move(plan)) {
  const Layout& layout = plan_.layout;
  const Fields& all = plan_.fields;
  naming_rules_ = RecordRules::Of(
      {.word = all.word, .id = all.id, .joined = all.joined, .id_parts = all.id_parts});
  assert(plan_.table.has_value() == (layout.form == Layout::kTable));
  if (plan_.table) {
    table_.emplace(std::move(text), *plan_.table).on_note = [this](Finding finding) {
      finding.line = table_->line();  // of a skipped row too, which never becomes `line_`
      on_finding(finding);
    };
    shop_ = ShopRows(*plan_.table);
  } else if (layout.form == Layout::kLines) {
    lines_.emplace(std::move(text), layout.terminator, plan_.bytes_max);
  } else if (layout.form == Layout::kJsonArray) {
    json_.emplace(std::move(text), JsonReader::kArray, plan_.bytes_max);
  } else {
    json_.emplace(std::move(text), layout.member, plan_.bytes_max, plan_.name);
  }
}

void RecordReader::OnOverlong(std::function<void(std::string_view piece)> sink) {
  if (!json_) (table_ ? table_->csv().on_overlong : lines_->on_overlong) = std::move(sink);
}

void RecordReader::Follow(const RecordRules& rules) {
  later_rules_ = rules;
  if (plan_.table) later_rules_->file_styles = plan_.table->fields.file_styles;
}

bool RecordReader::Next() {
  if (!table_) {
    if (!(lines_ ? lines_->Next(&line_) : json_->Next(&line_))) return false;
    if (plan_.fields.renames.empty() || line_.overlong()) return true;
    line_.text = renamed_ = WithMembersRenamed(plan_.fields.renames, line_.text);
    line_.bytes = renamed_.size();
    return true;
  }
  if (!table_->Next()) return false;
  line_ = {table_->text(), table_->line(), row()->overlong ? UINT64_MAX : 0,
           table_->last_line() - table_->line(), row()->unterminated};
  return true;
}

const Status& RecordReader::status() const {
  return table_ ? table_->status() : lines_ ? lines_->status() : json_->status();
}

// Files that were concatenated have a byte order mark each.
std::string_view RecordReader::text() const {
  std::string_view text = line_.text;
  if (text.ends_with('\r')) text.remove_suffix(1);
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  return text;
}

bool RecordReader::is_blank() const {
  return table_ ? row()->is_blank() : !line_.overlong() && WithoutJsonSpace(line_.text).empty();
}

const RecordRules& RecordReader::rules() const {
  return later_rules_ ? *later_rules_ : plan_.rules();
}

Result<bool> RecordReader::Convert(ItemObject* entry, std::string* record) {
  if (!table_) TRIFECTA_RETURN_IF_ERROR(CheckJson(text()));
  if (adds_items() &&
      (table_ ? shop_.OmitsRow(*row(), rules(), note_) : shop_.OmitsObject(text(), rules(), note_)))
    return false;
  if (text().find("E+") != std::string_view::npos) record = nullptr;  // its details are examined
  TRIFECTA_RETURN_IF_ERROR(table_ ? ConvertRow(entry, record) : ConvertValue(entry, record));
  if (!adds_items()) return true;
  if (OmitsVariant(entry->item)) return false;
  if (rules().items && !rules().id.empty())
    TRIFECTA_RETURN_IF_ERROR(CheckIsNotRounded(entry->item.id, rules()));
  if (rules().numbers_repeats && !rules().patches && !entry->item.text.empty())
    TRIFECTA_RETURN_IF_ERROR(repeated_ids_.Number(text(), &entry->item.id));
  if (entry->item.field(kDetailsMember.number).find("E+") != std::string_view::npos) {
    for (const DetailView& one : DetailsOf(entry->item)) {
      if (IsRoundedNumber(one.text))
        note_({StrCat('\'', one.name,
                      "' has long numbers that a spreadsheet has rounded, which no search finds")});
    }
  }
  return true;
}

void RecordReader::Skip() {
  if (!rules().numbers_repeats || is_blank() || line_.overlong()) return;
  NoteSink sink = std::exchange(on_finding, IgnoreNote);
  ItemObject unused;
  (void)Convert(&unused);  // the earlier load has reported a failure
  on_finding = std::move(sink);
}

Status RecordReader::ConvertRow(ItemObject* entry, std::string* named) {
  if (named != nullptr && table_->Name(entry, named)) return Status::Ok();
  if (!later_rules_) return table_->Convert(entry, plan_.of_items);
  const Result<std::string> record = ToRecord();
  if (!record.ok()) return record.status();
  return TakeEntry(Derive({*record, true}, rules(), plan_.fields.leniency, note_), entry);
}

Status RecordReader::ConvertValue(ItemObject* entry, std::string* named) {
  const RecordRules& fields = rules();
  const Leniency leniency = plan_.fields.leniency;
  std::string_view json = WithoutJsonSpace(text());
  // In a list such as ["Drill","Saw"], a string is the text of its record.
  std::string wrapped;
  if (json.starts_with('"') && fields.id.empty() && !fields.word.empty())
    json = wrapped = JsonWriter().BeginObject().Key(fields.word).Raw(json).EndObject().Take();
  if (!plan_.sampled_members.empty()) NoteUnsampledMembers(MembersOf(json));
  if (named != nullptr && json.size() < kNamedRecordBytesMax &&
      TakeEntry(ItemOfRecord(json, MembersOf(json), naming_rules_, note_), entry).ok() &&
      !entry->item.text.empty()) {
    *named = CompactJson(json);
    return Status::Ok();
  }
  if (!fields.patches) return TakeEntry(Derive({json}, fields, leniency, note_), entry);
  return TakeEntry(
      ItemOfRecord(json, MembersOf(json), fields, note_, {.is_json = true, .leniency = leniency}),
      entry);
}

// Comparing the names of every object would slow the load.
void RecordReader::NoteUnsampledMembers(const std::vector<MemberText>& members) {
  if (std::exchange(member_count_, members.size()) == members.size()) return;
  for (const MemberText& member : members) {
    if (!std::ranges::binary_search(plan_.sampled_members, member.name))
      note_({StrCat('"', member.name, "\" is not loaded, as the first records lack it")});
  }
}

Result<std::string> RecordReader::ToRecord() const {
  if (table_) return table_->ToRecord();
  TRIFECTA_RETURN_IF_ERROR(CheckJson(text()));
  return CompactJson(WithoutJsonSpace(text()));
}

}  // namespace trifecta

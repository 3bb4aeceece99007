#include "cmd/load/record_parser.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "cmd/load/field_notes.h"
#include "cmd/load/json_words.h"
#include "cmd/load/text_line.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json_source.h"
#include "storage/record/edit_sources.h"
#include "storage/record/entry_json.h"
#include "storage/record/entry_member.h"
#include "storage/record/item_patch.h"
#include "storage/record/json_fields.h"
#include "storage/record/record_tags.h"
#include "storage/record/rederive.h"

namespace trifecta::cmd {
namespace {

constexpr size_t kRecordNotesMax = 30;
// Ids whose repetition is noticed. They take about 10 MB.
constexpr size_t kRememberedIdsMax = 250'000;

Status RemoveBlockMember(std::optional<bool>* blocked) {
  if (std::exchange(*blocked, std::nullopt) != true) return Status::Ok();
  return InvalidArgument("--sync does not change blocks; load this line without it");
}

const RecordRules& ChosenFields(const ListKind& kind) {
  return kind.table ? kind.table->fields : kind.fields;
}

}  // namespace

ImportPlan RecordParser::Begin(const ListKind& kind, bool of_items, const std::string& name) {
  kind_ = kind;
  if (kind_.fields.empty() && !kind_.fields.items) kind_.fields = options_.fields;
  kind_.fields.renames = options_.fields.renames;
  if (kind_.table) kind_.table->fields.renames = options_.fields.renames;
  if (kind_.chosen.empty()) kind_.fields.keeps_records = false;
  notes_edits_ =
      in_force_ && (!options_.sync.tag.empty() ||
                    (!kind_.chosen.empty() && kind_.chosen != SettingOfFields(*in_force_)));
  sources_.reset();
  if (in_force_ && !kind_.chosen.empty()) {
    sources_ = SourcesInFields(FieldsOfSetting(kind_.chosen), in_force_->hidden);
    for (const auto& [path, style] : ChosenFields(kind_).file_styles.list())
      sources_->push_back(SourceOfRestyled(path));
  }
  field_names_ = kind_.fields.Names();
  of_items_ = of_items;
  sample_.clear();
  Layout layout = kind.layout();
  if (options_.null) layout.terminator = '\0';
  return {layout,   kind.table,           kind_.fields,     options_.use(),
          of_items, kind.sampled_members, RecordBytesMax(), name};
}

Status RecordParser::Parse(RecordReader* reader, const Line& line) {
  reader_ = reader;
  std::string_view text = line.text;
  if (!options_.null && text.ends_with('\r')) text.remove_suffix(1);
  // Files that were concatenated have a byte order mark each.
  if (!kind_.keeps_marks && text.starts_with(kByteOrderMark))
    text.remove_prefix(kByteOrderMark.size());
  const bool counts = format() == LoadFormat::kCounts;
  if (kind_.table || IsJson()
          ? reader->is_blank()
          : text.empty() || (counts && IsEmptyWithCount(text, kind_.count_behind))) {
    sink_.SkipEmpty();
    return Status::Ok();
  }
  if (IsJson() && ParseExportEnd(text)) return Status::Ok();
  rows_ += 1 + reader->variants();
  if (kind_.table) return TakeRecord(line, text);
  if (line.overlong()) {
    return {of_items_ ? StatusCode::kInvalidItem : StatusCode::kInvalidWord,
            StrCat("longer than ", of_items_ ? RecordBytesMax() : kWordBytesMax, " bytes (it has ",
                   line.bytes, ")")};
  }
  if (kind_.fields.patches && !IsJson()) return InvalidArgument("--update needs a table or JSON");
  if (!IsJson()) return TakeText(line, text);
  if (!of_items_) return TakeJson(line, text);
  if (options_.takes_patches && options_.fields.empty() &&
      (kind_.fields.empty() || ParseItemPatch(text).ok())) {
    if (!CheckJson(text).ok() || !NamesLifetime(text) || HasDumpedMembers(text))
      return TakePatch(line, text);
    if (kind_.fields.empty()) return InvalidArgument("an expiry is read only with --expires-field");
  }
  if (auto dumped = kind_.fields.patches ? std::nullopt : ParseDumpedRecord(text))
    return TakeDumpedRecord(line, text, std::move(*dumped));
  const bool is_object = WithoutJsonSpace(text).starts_with('{');
  if (kind_.fields.is_chosen && is_object && !kind_.reads_dumped_records)
    return TakeRecord(line, text);
  const NoteSink note = [&](const Finding& found) { Note(line.number, WithAdvice(found)); };
  Result<ItemLine> item = kind_.reads_dumped_records
                              ? ParseItemLine(text, {}, {}, note)
                              : ParseItemLine(text, kind_.fields, field_names_, note);
  if (item.ok() && is_object && !item->verbatim && !kind_.fields.patches && !kind_.chosen.empty() &&
      !item->object.item.text.empty())
    KeepRecord({text}, kind_.fields, note, &item->object);
  if (!item.ok()) return item.status();
  const bool adds = options_.op == net::BulkOp::kAdd && !item->object.blocked;
  if (adds && reader->OmitsVariant(item->object.item)) return Status::Ok();
  return TakeItem(line, text, &*item);
}

size_t RecordParser::RecordBytesMax() const {
  const bool is_document = IsJson() && kind_.fields.items && !kind_.fields.patches;
  return is_document ? kJsonRecordBytesMax : net::kBulkLineBytesMax;
}

bool RecordParser::IsCutOff(const Line& line, const Status& parsed) const {
  if (!line.unterminated) return false;
  if (!parsed.ok() && !IsValidUtf8(line.text)) return true;
  if (!kind_.table) return IsJson() && !parsed.ok() && !CheckJson(line.text).ok();
  return !reader_->is_blank() && reader_->row()->cells.size() < kind_.table->shape.columns.size();
}

Status RecordParser::TakeRow(const Line& line, std::string_view text) {
  return of_items_ ? TakeItem(line, text, &row_) : TakeWord(line, &row_.object);
}

Status RecordParser::TakeRecord(const Line& line, std::string_view text) {
  const Result<bool> is_taken = reader_->Convert(&row_.object);
  return is_taken.ok() && *is_taken ? TakeRow(line, text) : is_taken.status();
}

// Column flags apply to its record. Its clicks and edits stay.
Status RecordParser::TakeDumpedRecord(const Line& line, std::string_view text, ItemObject dumped) {
  if (kind_.reads_dumped_records && !RecordOf(dumped.item).empty()) {
    const Result<ItemObject> named =
        Derive(RecordText::Of(dumped.item), kind_.fields, Leniency::kOptional,
               [&](const Finding& found) { Note(line.number, WithAdvice(found)); });
    if (!named.ok()) return named.status();
    StoredItem stored{std::move(dumped.item), dumped.weight.value_or(0)};
    stored.item.id = named->item.id;
    dumped.faults = Rederive(kind_.fields, &stored);
    dumped.item = std::move(stored.item);
    dumped.weight = stored.weight;
  }
  row_.object = std::move(dumped);
  return TakeItem(line, text, &row_);
}

// A plain update changes the record too, or the next derivation would undo it.
Status RecordParser::AddRecordToPatch(ItemObject* patch) const {
  const bool merges = options_.fields.merges;
  if (!merges && !(options_.target.collection && options_.target.collection->has_private_records()))
    return Status::Ok();
  Result<std::string> record = reader_->ToRecord();
  if (record.ok() && in_force_) record = WithoutPaths(*record, in_force_->discarded_paths());
  if (record.ok() && record->size() > kRecordBytesMax)
    record = InvalidArgument(StrCat("the record has more than ", kRecordBytesMax, " bytes"));
  if (!record.ok()) return merges ? record.status() : Status::Ok();
  if (merges) *patch = {{patch->item.id, {}}};
  SetOrigin({.flags = kind_.table ? uint8_t{Origin::kRow} : uint8_t{0}}, *record, &patch->item);
  return Status::Ok();
}

void RecordParser::MakeRoomForSyncTag(const Line& line, Item* item) {
  const std::string& tag = options_.sync.tag;
  if (tag.empty()) return;
  const NoteSink note = [&](const Finding& found) { Note(line.number, WithAdvice(found)); };
  SkipSurplusTags(note, &item->tags, std::ranges::count(item->tags, tag) == 0 ? tag : "");
}

Status RecordParser::FitToSync(ItemLine* parsed) const {
  TRIFECTA_RETURN_IF_ERROR(RemoveBlockMember(&parsed->object.blocked));
  parsed->verbatim = false;
  Item& item = parsed->object.item;
  if (item.text.empty()) return MissingItemText();
  const std::string& tag = options_.sync.tag;
  if (tag.empty() || std::ranges::count(item.tags, tag) > 0) return Status::Ok();
  if (ChosenFields(kind_).IsExact(tag))
    return InvalidArgument(
        StrCat("the row lacks the exact tag '", tag, "', which --tag cannot add"));
  item.tags.push_back(tag);
  return ValidateItem(item);
}

std::string_view RecordParser::Encode(std::string_view word, uint64_t weight) {
  if (weight == kNoWeight) return word;
  encoded_.clear();
  StrAppend(&encoded_, word, '\t', weight);
  return encoded_;
}

Status RecordParser::TakeText(const Line& line, std::string_view text) {
  if (options_.deletes_unlisted() && sample_.size() < kSampleBytes) StrAppend(&sample_, text, '\n');
  const auto parsed = ParseTextLine(text, format(), kind_.count_behind, &kind_.weights);
  if (!parsed.ok()) return parsed.status();
  if (const auto note = kind_.weights.TakeNote()) sink_.NoteOnLine(line.number, *note);
  const uint64_t weight = parsed->weight == kNoWeight ? options_.weight : parsed->weight;
  if (options_.compares() || options_.updates_words) {
    row_.object = ItemOfWord({std::string(parsed->word), {}, {}});
    if (weight != kNoWeight) row_.object.weight = weight;
    return TakeRow(line, text);
  }
  sink_.Take(line, {Encode(parsed->word, weight), parsed->word, weight});
  return Status::Ok();
}

// For a word that fields were chosen for.
Status RecordParser::TakeWord(const Line& line, ItemObject* entry) {
  Item& item = entry->item;
  const uint64_t weight = entry->weight.value_or(kNoWeight);
  TRIFECTA_RETURN_IF_ERROR(ValidateWord(item.text));
  const Fields& fields = ChosenFields(kind_);
  const auto is_removed = [&](const ItemMember& member) {
    const auto is_null = [&line](const auto& name) {
      return JsonMember(line.text, name) == "null";
    };
    return item.field(member.number).empty() && !fields.members[member].empty() &&
           (kind_.table || std::ranges::any_of(fields.members[member], is_null));
  };
  WordParts removed = 0;
  if (options_.use() == TableUse::kAdd) {
    removed = (is_removed(kValueMember) ? kValuePart : 0) |
              (is_removed(kExpiresMember) ? kExpiryPart : 0);
  } else {
    item.value.clear();
  }
  if (EncodesJson())
    encoded_ = WordJson({item.text, entry->weight, {}, item.value, {}, entry->lifetime(), removed});
  sink_.Take(line, {EncodesJson() ? encoded_ : Encode(item.text, weight), item.text, weight});
  return Status::Ok();
}

void RecordParser::Note(uint64_t line, std::string_view sentence) {
  if (noted_.size() == kRecordNotesMax || noted_.contains(sentence)) return;
  sink_.NoteOnLine(line, *noted_.emplace(sentence).first);
}

void RecordParser::NoteRepeatedId(const Line& line, const Item& item) {
  const size_t hash = std::hash<std::string>()(item.id);
  if (ids_.size() < kRememberedIdsMax ? ids_.insert(hash).second : !ids_.contains(hash)) return;
  Note(line.number,
       StrCat("rows with the same ", item.id == item.text ? "text" : "id",
              " are merged into one item, and the last one counts; to keep them apart, name "
              "a unique column with --id-field"));
}

Status RecordParser::TakeItem(const Line& line, std::string_view text, ItemLine* parsed) {
  const ItemObject& object = parsed->object;
  const Item& item = object.item;
  if (!parsed->verbatim) numbers_.Add(object);
  if (kind_.fields.patches) {
    if (options_.fields.values().empty() && ChosenFields(kind_).is_object_value &&
        !item.value.empty() && options_.target.values.has_plain_values()) {
      return InvalidArgument(
          "the stored values are not objects, so further columns would replace them; remove those "
          "columns, or name the new value with --value-field");
    }
    parsed->object.item.value = options_.target.values.Fit(item.value, kind_.table.has_value());
    TRIFECTA_RETURN_IF_ERROR(AddRecordToPatch(&parsed->object));
    if (!sources_ || options_.fields.merges) return TakePatch(line, ItemJson(object));
    return TakePatch(line, WithSources(ItemJson(object), JsonWriter().Strings(*sources_).Take()));
  }
  const bool adds_row = options_.op == net::BulkOp::kAdd && !parsed->verbatim && !object.blocked;
  if (adds_row && item.text.empty() && kind_.table && kind_.table->word)
    return {StatusCode::kInvalidWord, StrCat(kind_.table->Label(*kind_.table->word), " is empty")};
  if (adds_row && item.text.empty() && !kind_.fields.word.empty())
    return InvalidArgument(StrCat("no text in \"", kind_.fields.word, '"'));
  if (adds_row) MakeRoomForSyncTag(line, &parsed->object.item);
  TRIFECTA_RETURN_IF_ERROR(FitToOperation(options_.op, parsed));
  if (options_.syncs) {
    TRIFECTA_RETURN_IF_ERROR(FitToSync(parsed));
  } else if (adds_row) {
    NoteRepeatedId(line, item);
  }
  parsed->verbatim &= !options_.compares();
  if (in_force_ && !in_force_->discard.empty() && !ChosenFields(kind_).has_records()) {
    DropDiscarded(*in_force_, &parsed->object.item);
    parsed->verbatim = false;
  }
  if (notes_edits_ && !parsed->verbatim) {
    NoteEditsAgainst(*in_force_, &parsed->object);
    if (sources_) NoteSources(sources_, &parsed->object.item);
  }
  for (const RecordFault& fault : object.faults) {
    if (!fault.is_noted) sink_.ReportFault(line.number, DescribeFault(fault));
  }
  if (!parsed->verbatim || format() != LoadFormat::kNdjson) text = encoded_ = ItemJson(object);
  sink_.Take(line, {text, object.item.id, object.weight.value_or(kNoWeight), object.blocked == true,
                    object.item.text});
  return Status::Ok();
}

Status RecordParser::TakePatch(const Line& line, std::string_view text) {
  const Result<ItemObject> patch = ParseItemPatch(text);
  if (!patch.ok()) return patch.status();
  encoded_ = text;
  std::ranges::replace(encoded_, '\n', ' ');  // in valid JSON, only between tokens
  sink_.Take(
      line, {encoded_, patch->item.id, patch->weight.value_or(kNoWeight), false, patch->item.text});
  return Status::Ok();
}

Status RecordParser::TakeJson(const Line& line, std::string_view text) {
  if (!kind_.fields.empty()) {
    Result<ItemObject> entry = EntryOfJson(text, kind_.fields);
    return entry.ok() ? TakeWord(line, &*entry) : entry.status();
  }
  // Only an object that a bulk request could hold has a value or a block. Of any other, the word
  // and the weight are taken.
  Result<WordObject> object = ParseLoadedWord(text);
  const bool adds = options_.use() == TableUse::kAdd;
  const bool is_entry = object.ok() && !object->increment;
  if (!is_entry) {
    if (adds && object.status().code() == StatusCode::kInvalidValue && !HasForeignMember(text)) {
      return object.status();
    }
    if (options_.updates_words && !object.ok() && NamesLifetime(text)) return object.status();
    object = WordOfJson(text, "");
    if (object.ok() && adds) NoteIgnoredMembers(line, text);
  }
  if (!object.ok()) return object.status();
  TRIFECTA_RETURN_IF_ERROR(ValidateWord(object->word));
  const bool has_extras = !object->value.empty() || object->blocked;
  if (!adds) {
    object->value.clear();
    object->blocked.reset();
  }
  if (options_.syncs) TRIFECTA_RETURN_IF_ERROR(RemoveBlockMember(&object->blocked));
  const bool drops_expiry = kind_.fields.only_named[kExpiresMember];
  if (drops_expiry) {
    object->lifetime = {};
    object->removed &= kValuePart;
  }
  const bool verbatim = is_entry && !drops_expiry && !options_.compares() &&
                        format() == LoadFormat::kNdjson && (adds || !has_extras);
  if (!verbatim) text = encoded_ = WordJson(*object);
  sink_.Take(line,
             {text, object->word, object->weight.value_or(kNoWeight), object->blocked == true});
  return Status::Ok();
}

void RecordParser::NoteIgnoredMembers(const Line& line, std::string_view text) {
  if (noted_members_) return;
  noted_members_ = HasJsonMember(text, "value") || HasJsonMember(text, "blocked");
  if (!noted_members_) return;
  sink_.NoteOnLine(
      line.number,
      "\"value\" and \"blocked\" are ignored unless the only other members are \"word\" "
      "and a numeric \"weight\"");
}

}  // namespace trifecta::cmd

// The importer's converters for JSON values and rows.
#include <algorithm>
#include <utility>

#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/import/importer.h"
#include "storage/import/item_line.h"
#include "storage/import/json_words.h"
#include "storage/record/edit_sources.h"
#include "storage/record/entry_member.h"
#include "storage/record/item_patch.h"
#include "storage/record/record_tags.h"
#include "storage/record/rederive.h"

namespace trifecta {
namespace {

void NoteFaults(const ItemObject& entry, const NoteSink& note) {
  for (const RecordFault& fault : entry.faults) {
    if (fault.is_noted) continue;
    const std::string part = fault.part == kTagsMember.name ? "a tag" : StrCat("its ", fault.part);
    note({StrCat("the item is stored without ", part, ": ", fault.cause.message()), Finding::kLoss,
          Finding::kInvalidPart});
  }
}

// The record of a line that Importer::ToJson has only named, and its id if that has no escapes.
// Parsing such a line as any other takes nearly as long as deriving its item.
std::optional<RecordText> NamedRecordOf(std::string_view line, std::string_view* id) {
  if (!line.starts_with(kNamedId) || !line.ends_with('}')) return {};
  line.remove_prefix(kNamedId.size());
  const size_t end = line.find('"', 1);
  if (!line.starts_with('"') || end == std::string_view::npos) return {};
  *id = line.substr(1, end - 1);
  line.remove_prefix(end + 1);
  if (id->find('\\') != std::string_view::npos || !line.starts_with(kNamedRecord)) return {};
  line.remove_prefix(kNamedRecord.size());
  const bool is_row = line.ends_with(kNamedRowEnd);
  line.remove_suffix(is_row ? kNamedRowEnd.size() : 1);
  if (!line.starts_with('{') || !CheckJson(line).ok()) return {};
  return RecordText{line, is_row};
}

}  // namespace

Status Importer::ConvertDeclared() {
  std::string_view id;
  const bool has_records =
      of_items_ && collection_ && std::holds_alternative<ApiEntries>(plan_.shape);
  if (const std::optional<RecordText> record =
          has_records ? NamedRecordOf(text_, &id) : std::nullopt) {
    TRIFECTA_RETURN_IF_ERROR(TakeEntry(
        ReadWholeRecord(*record, *collection_, true, note_, options_.given.leniency), &entry_));
    NoteFaults(entry_, note_);
    key_ = entry_.item.id;
    if (key_ == id) return Status::Ok();
  }
  if (std::holds_alternative<Patches>(plan_.shape)) {
    TRIFECTA_RETURN_IF_ERROR(
        TakeEntry(of_items_ ? ParseItemPatch(text_) : ParseWordPatch(text_), &entry_));
  } else {
    TRIFECTA_RETURN_IF_ERROR(
        TakeEntry(of_items_ ? ParseItemObject(text_, {}, true) : ParseWordRecord(text_), &entry_));
  }
  if (!entry_.patch && entry_.item.text.empty() && !entry_.item.field(kRecordField).empty()) {
    if (collection_ == nullptr) {
      return {StatusCode::kInvalidItem,
              R"(a "record" without "text" needs a collection with the setting fields)"};
    }
    TRIFECTA_RETURN_IF_ERROR(DeriveLine(*collection_, note_, options_.given.leniency, &entry_));
    NoteFaults(entry_, note_);
  }
  key_ = entry_.item.id;
  return Status::Ok();
}

Status Importer::ConvertWord(const RecordRules& fields) {
  if (!fields.empty() || fields.weight_scale) {
    TRIFECTA_RETURN_IF_ERROR(TakeEntry(EntryOfJson(text_, fields), &entry_));
    return TakeWord(fields);
  }
  // Only an object that a bulk request could hold has a value or a block. Of any other, the word
  // and the weight are taken.
  Result<WordObject> word = ParseLoadedWord(text_);
  is_verbatim_ = word.ok() && !word->increment;
  if (!is_verbatim_) {
    if ((adds() && word.status().code() == StatusCode::kInvalidValue && !HasForeignMember(text_)) ||
        (options_.op == ImportOp::kUpdate && !word.ok() && NamesLifetime(text_)))
      return word.status();
    word = WordOfJson(text_, "");
    if (!word.ok()) return word.status();
    if (adds() && (HasJsonMember(text_, "value") || HasJsonMember(text_, "blocked"))) {
      Note({R"("value" and "blocked" are ignored unless the only other members are "word" and a )"
            R"(numeric "weight")"});
    }
  }
  if (!adds() && (!word->value.empty() || word->blocked)) {
    word->value.clear();
    word->blocked.reset();
    is_verbatim_ = false;
  }
  if (fields.only_named[kExpiresMember]) {
    word->lifetime = {};
    word->removed &= kValuePart;
    is_verbatim_ = false;
  }
  entry_ = ItemOfWord(std::move(*word));
  entry_.item.text.clear();
  key_ = entry_.item.id;
  return ValidateWord(key_);
}

// For the entry of a word that fields have read, and whose text is the word.
Status Importer::TakeWord(const Fields& fields) {
  Item& item = entry_.item;
  key_ = item.id = std::exchange(item.text, {});
  const auto is_removed = [&](const ItemMember& member) {
    const auto is_null = [this](const auto& name) { return JsonMember(text_, name) == "null"; };
    return adds() && item.field(member.number).empty() && !fields.members[member].empty() &&
           (is_table_ || std::ranges::any_of(fields.members[member], is_null));
  };
  entry_.removed =
      (is_removed(kValueMember) ? kValuePart : 0) | (is_removed(kExpiresMember) ? kExpiryPart : 0);
  if (!adds()) item.value.clear();
  return ValidateWord(key_);
}

// Whatever the plan, a line of an update may be a patch, and any other the line of a dump.
Status Importer::ConvertItem(const RecordRules& fields) {
  const RecordRules& given = options_.given;
  if (given.patches && !options_.needs_records && given.empty() &&
      (fields.empty() || ParseItemPatch(text_).ok())) {
    if (!CheckJson(text_).ok() || !NamesLifetime(text_) || HasDumpedMembers(text_))
      return ConvertPatch(text_);
    if (fields.empty()) return InvalidArgument("an expiry is read only with --expires-field");
  }
  if (auto dumped = fields.patches ? std::nullopt : ParseDumpedRecord(text_))
    return ConvertDumped(std::move(*dumped));
  const auto* const records = std::get_if<Records>(&plan_.shape);
  const bool is_object = WithoutJsonSpace(text_).starts_with('{');
  const bool is_own = records != nullptr && records->are_dumped;  // but it has no record
  if (records != nullptr && is_object && !is_own) return ConvertRecord(fields);
  Result<ItemLine> item = is_own ? ParseItemLine(text_, {}, {}, note_)
                                 : ParseItemLine(text_, fields, field_names_, note_);
  if (!item.ok()) return item.status();
  entry_ = std::move(item->object);
  is_verbatim_ = item->verbatim;
  if (is_object && !is_verbatim_ && !fields.patches && plan_.sample && !plan_.is_dump &&
      !entry_.item.text.empty())
    KeepRecord({text_}, fields, note_, &entry_);
  if (options_.op == ImportOp::kAdd && !entry_.blocked && reader_->OmitsVariant(entry_.item))
    return Omit();
  return TakeItem();
}

Status Importer::ConvertPatch(std::string_view json) {
  TRIFECTA_RETURN_IF_ERROR(TakeEntry(ParseItemPatch(json), &entry_));
  key_ = entry_.item.id;
  json_ = json;
  std::ranges::replace(json_, '\n', ' ');  // in valid JSON, only between tokens
  return Status::Ok();
}

// The fields of the load apply to its record. Its clicks and edits stay.
Status Importer::ConvertDumped(ItemObject dumped) {
  const auto* const records = std::get_if<Records>(&plan_.shape);
  if (records != nullptr && records->are_dumped && !RecordOf(dumped.item).empty()) {
    const Result<ItemObject> named =
        Derive(RecordText::Of(dumped.item), records->fields, Leniency::kOptional, note_);
    if (!named.ok()) return named.status();
    StoredItem stored{std::move(dumped.item), dumped.weight.value_or(0)};
    stored.item.id = named->item.id;
    dumped.faults = Rederive(records->fields, &stored);
    dumped.item = std::move(stored.item);
    dumped.weight = stored.weight;
  }
  entry_ = std::move(dumped);
  return TakeItem();
}

Status Importer::ConvertRecord(const RecordRules& fields) {
  const bool follows = options_.followed && plan_.has_items;
  if (follows && !adds() && (!is_table_ || options_.op == ImportOp::kUpdate))
    return ConvertNamingRecord();
  const Result<bool> is_taken =
      reader_->Convert(&entry_, leaves_derivation_ && of_items_ ? &record_ : nullptr);
  if (!is_taken.ok() || !*is_taken) return is_taken.ok() ? Omit() : is_taken.status();
  if (!of_items_) return TakeWord(fields);
  key_ = entry_.item.id;
  if (!record_.empty()) return ValidateItemId(key_);
  if (!follows) return TakeItem();
  NoteFaults(entry_, note_);
  if (is_table_) return ValidateItemParts(entry_.item);
  return entry_.item.text.empty()
             ? Status(StatusCode::kInvalidItem, StrCat("no text in \"", fields.word, '"'))
             : Status::Ok();
}

// For a merge, an increment or a deletion by the collection's fields.
Status Importer::ConvertNamingRecord() {
  const Result<std::string> json = reader_->ToRecord();
  if (!json.ok()) return json.status();
  const RecordText record{*json, is_table_};
  const RecordRules& fields = collection_ ? *collection_ : *options_.followed;
  TRIFECTA_RETURN_IF_ERROR(TakeEntry(options_.op == ImportOp::kUpdate
                                         ? ReadPartialRecord(record, fields, note_)
                                         : ReadWholeRecord(record, fields, false, note_),
                                     &entry_));
  key_ = entry_.item.id;
  return Status::Ok();
}

// For an item that the fields of the load have given, and not those of the collection.
Status Importer::TakeItem() {
  const RecordRules& fields = rules();
  Item& item = entry_.item;
  if (fields.patches) return TakeUpdate();
  if (options_.op == ImportOp::kAdd && !is_verbatim_ && !entry_.blocked && item.text.empty()) {
    if (const TablePlan* const table = plan_.table(); table != nullptr && table->word)
      return {StatusCode::kInvalidWord, StrCat(table->Label(*table->word), " is empty")};
    if (!fields.word.empty()) return InvalidArgument(StrCat("no text in \"", fields.word, '"'));
  }
  TRIFECTA_RETURN_IF_ERROR(AddTag());
  TRIFECTA_RETURN_IF_ERROR(FitToOperation());
  if (collection_ && !collection_->discard.empty() && !fields.has_records()) {
    DropDiscarded(*collection_, &item);
    is_verbatim_ = false;
  }
  if (collection_ && (has_edits_ || !options_.added_tag.empty()) &&
      (!is_verbatim_ || options_.deletes_unlisted)) {
    NoteEditsAgainst(*collection_, &entry_);
    if (sources_) NoteSources(sources_, &item);
  }
  NoteFaults(entry_, note_);
  key_ = item.id;
  return Status::Ok();
}

Status Importer::AddTag() {
  const std::string& tag = options_.added_tag;
  std::vector<std::string>& tags = entry_.item.tags;
  if (tag.empty() || entry_.item.text.empty() || std::ranges::count(tags, tag) > 0)
    return Status::Ok();
  if (plan_.fields() != nullptr && plan_.fields()->IsExact(tag))
    return InvalidArgument(
        StrCat("the row lacks the exact tag '", tag, "', which --tag cannot add"));
  // The sync of that other source would delete the item.
  const std::string_view name = std::string_view(tag).substr(0, tag.find('=') + 1);
  const auto other =
      std::ranges::find_if(tags, [name](auto& one) { return one.starts_with(name); });
  if (plan_.fields() != nullptr && !name.empty() && other != tags.end())
    return InvalidArgument(
        StrCat("the row has the tag '", *other, "', so --tag cannot add '", tag, "'"));
  if (!is_verbatim_) SkipSurplusTags(note_, &tags, tag);
  tags.push_back(tag);
  is_verbatim_ = false;
  return Status::Ok();
}

// Validates the item, and removes what the operation does not take.
Status Importer::FitToOperation() {
  const Item& item = entry_.item;
  const bool is_add = options_.op == ImportOp::kAdd;
  if (item.text.empty() && (item.id.empty() || (is_add && !entry_.blocked)))
    return MissingItemText();
  if (!is_verbatim_)
    TRIFECTA_RETURN_IF_ERROR(item.text.empty() ? ValidateItemId(item.id) : ValidateItem(item));
  if (options_.op == ImportOp::kDelete) {
    entry_ = {{std::move(entry_.item.id), {}}};
    is_verbatim_ = false;
  }
  if (entry_.increment && (is_add || entry_.weight))
    return InvalidArgument(R"("increment" requires --increment and excludes "weight")");
  if (!is_add && (entry_.increment || entry_.blocked)) {
    if (entry_.increment) entry_.weight = std::exchange(entry_.increment, std::nullopt);
    entry_.blocked.reset();
    is_verbatim_ = false;
  }
  return Status::Ok();
}

// Makes a patch of the entry. It changes the record too, or the next derivation would undo it.
Status Importer::TakeUpdate() {
  const RecordRules& given = options_.given;
  Item& item = entry_.item;
  if (given.values().empty() && rules().is_object_value && !item.value.empty() &&
      options_.values.has_plain_values()) {
    return InvalidArgument(
        "the stored values are not objects, so further columns would replace them; remove those "
        "columns, or name the new value with --value-field");
  }
  item.value = options_.values.Fit(item.value, is_table_);
  if (given.merges || options_.has_private_records) {
    Result<std::string> record = reader_->ToRecord();
    if (record.ok() && collection_) record = WithoutPaths(*record, collection_->discarded_paths());
    if (record.ok() && record->size() > kRecordBytesMax)
      record = InvalidArgument(StrCat("the record has more than ", kRecordBytesMax, " bytes"));
    if (given.merges && !record.ok()) return record.status();
    if (given.merges) entry_ = {{item.id, {}}};
    if (record.ok())
      SetOrigin({.flags = is_table_ ? uint8_t{Origin::kRow} : uint8_t{0}}, *record, &item);
  }
  if (given.merges) return ValidateItemId(key_ = item.id);
  auto unread = std::move(entry_.unread_numbers);
  const std::string json = ItemJson(entry_);
  TRIFECTA_RETURN_IF_ERROR(
      ConvertPatch(sources_ ? WithSources(json, JsonWriter().Strings(*sources_).Take()) : json));
  entry_.unread_numbers = std::move(unread);
  return Status::Ok();
}

}  // namespace trifecta

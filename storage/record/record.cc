#include "storage/record/record.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/html.h"
#include "storage/base/nfc.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"
#include "storage/json/json_source.h"
#include "storage/record/cell_list.h"
#include "storage/record/detail_fit.h"
#include "storage/record/location_cell.h"
#include "storage/record/markup.h"
#include "storage/record/record_numbers.h"
#include "storage/record/record_tags.h"
#include "storage/record/time_cell.h"

namespace trifecta {
namespace {

// Line breaks and tabs, with the spaces around them, become one space, or none at an end that it
// `trims`.
std::string OnOneLine(std::string text, bool trims = true) {
  const auto is_break = [](char c) { return c >= '\t' && c <= '\r'; };
  if (std::ranges::none_of(text, is_break)) return text;
  std::ranges::replace_if(text, is_break, '\n');
  if (trims) return StrJoin(SplitCell(text, "\n"), " ");
  text = StrJoin(SplitCell(StrCat('<', text, '>'), "\n"), " ");
  return text.substr(1, text.size() - 2);
}

bool HasHtmlEntity(std::string_view text) {
  for (size_t at = text.find('&'); at < text.size(); at = text.find('&', at + 1)) {
    if (BeginsWithHtmlEntity(text.substr(at))) return true;
  }
  return false;
}

class RecordConverter {
 public:
  RecordConverter(const Record& record, const RecordRules& fields, const NoteSink& note,
                  ItemObject* entry)
      : record_(record), fields_(fields), note_(note), entry_(*entry), item_(entry->item) {}

  Status Convert() {
    TRIFECTA_RETURN_IF_ERROR(Excuse("weight", Leniency::kOptional, record_.weight_problem));
    if (Status read = SetText(); !read.ok()) {
      item_.text.clear();
      TRIFECTA_RETURN_IF_ERROR(Excuse("text", Leniency::kAll, std::move(read)));
    }
    if (record_.id) TRIFECTA_RETURN_IF_ERROR(Excuse("id", Leniency::kAll, SetId(*record_.id)));
    TRIFECTA_RETURN_IF_ERROR(SetMember(kExpiresMember));
    if (item_.text.empty() && !fields_.patches && fields_.search.empty() &&
        record_.leniency != Leniency::kAll) {
      if (record_.is_partial) NoteLosses();
      return Status::Ok();
    }
    for (const ItemMember& member : kItemMembers) {
      if (member != kExpiresMember) TRIFECTA_RETURN_IF_ERROR(SetMember(member));
    }
    return Status::Ok();
  }

 private:
  // Makes a failure one of the faults, if the record has the leniency that this needs.
  Status Excuse(std::string_view part, Leniency needed, Status status,
                std::string_view tag_name = {}) {
    if (status.ok() || record_.leniency < needed) return status;
    entry_.faults.push_back({part, std::move(status), false, std::string(tag_name)});
    return Status::Ok();
  }

  // Whether a member is an error depends on the stored record, so that is left to the merge.
  void NoteLosses() {
    for (const ItemMember& member : kItemMembers) {
      if (member == kExpiresMember || member == kValueMember ||
          std::ranges::all_of(record_.members[member], IsAbsent))
        continue;
      (void)SetMember(member);
      item_.Set(member, {});
    }
  }

  Status SetMember(const ItemMember& member) {
    const std::vector<RecordField>& parts = record_.members[member];
    if (parts.empty()) return Status::Ok();
    if (member.type == ItemMember::kNumbers) {
      SetRecordNumbers(record_, fields_, note_, &entry_);
      return Status::Ok();
    }
    const bool is_optional = member == kLocationMember || member == kDetailsMember;
    const auto set = [&] {
      for (const RecordField& field : parts) {
        if (member != kTagsMember) TRIFECTA_RETURN_IF_ERROR(field.problem);
      }
      if (member.type == ItemMember::kJson) return SetJson(member);
      if (member.type == ItemMember::kTime) return SetExpiry();
      return member.type == ItemMember::kLocation ? SetLocation(member) : SetStrings(member);
    };
    return Excuse(member.name, is_optional ? Leniency::kOptional : Leniency::kAll, set());
  }

  Status SetText() {
    TRIFECTA_RETURN_IF_ERROR(ReadText(record_.text, &item_.text));
    for (const RecordField& field : record_.joined) {
      std::string part;
      TRIFECTA_RETURN_IF_ERROR(ReadText(field, &part));
      StrAppend(&item_.text, item_.text.empty() || part.empty() ? "" : " ", part);
    }
    if (record_.is_item) item_.id = item_.text = OnOneLine(std::move(item_.text));
    if (fields_.items && HasHtmlEntity(item_.text))
      note_(
          {"HTML entities such as &amp; are stored and searched as they are written; decode them "
           "before the load"});
    if (fields_.patches && !item_.text.empty() && !record_.joined.empty() &&
        (IsAbsent(record_.text) || std::ranges::any_of(record_.joined, IsAbsent))) {
      note_({"a text is not updated unless the record has all its parts"});
      item_.text.clear();
    }
    return Status::Ok();
  }

  static Status Invalid(const RecordField& field, std::string_view cause) {
    return {StatusCode::kInvalidItem, StrCat('"', field.name, "\": ", cause)};
  }

  static bool IsAbsent(const RecordField& field) { return field.content.empty(); }

  bool IsJson(const RecordField& field) const { return record_.is_json || field.is_json; }

  Status ReadText(const RecordField& field, std::string* text) const {
    TRIFECTA_RETURN_IF_ERROR(field.problem);
    if (!IsJson(field)) {
      *text = field.content;
      return Status::Ok();
    }
    if (field.content.starts_with('"') && field.content.find('\\') == std::string_view::npos) {
      *text = field.content.substr(1, field.content.size() - 2);
      return Status::Ok();
    }
    auto texts = TextsOfJson(field.content);
    if (!texts.ok()) return Invalid(field, texts.status().message());
    if (texts->size() > 1) return Invalid(field, "a list, where one string is expected");
    *text = texts->empty() ? "" : std::move(texts->front());
    return Status::Ok();
  }

  // A list, such as that of the authors, counts by its texts.
  Status ReadIdPart(const RecordField& field, std::string* text) const {
    if (!IsJson(field) || !field.content.starts_with('[')) return ReadText(field, text);
    const auto texts = NamesOfJson(field.content);
    if (!texts.ok()) return Invalid(field, texts.status().message());
    *text = StrJoin(*texts, ",");
    return Status::Ok();
  }

  Status SetId(const RecordField& field) {
    TRIFECTA_RETURN_IF_ERROR(ReadText(field, &item_.id));
    for (const RecordField& further : record_.id_parts) {
      std::string part;
      TRIFECTA_RETURN_IF_ERROR(ReadIdPart(further, &part));
      StrAppend(&item_.id, '|', part);
    }
    if (!record_.id_parts.empty()) {
      item_.id = OnOneLine(std::move(item_.id));
      if (item_.id.size() == record_.id_parts.size()) item_.id.clear();
    }
    if (item_.id.empty()) return {StatusCode::kInvalidItem, StrCat("no id in \"", field.name, '"')};
    const bool is_number = IsJson(field) && item_.id == field.content;
    if (fields_.items && IsJson(field) && field.content.starts_with('{') &&
        field.content.find("$numberDouble") != std::string_view::npos) {
      if (const Result<uint64_t> whole = ParseWeight(item_.id); whole.ok())
        item_.id = StrCat(*whole);
    }
    if (!is_number || item_.id.find_first_of(".eE") == std::string::npos) return Status::Ok();
    const Result<uint64_t> whole = ParseWeight(item_.id);
    if (!fields_.items && !fields_.id.empty()) {
      if (whole.ok())
        note_({"an id such as 7.0 is stored as written", Finding::kRemark, Finding::kFractionalId});
      return Status::Ok();
    }
    if (!whole.ok()) return Invalid(field, "not a string or an integer");
    item_.id = StrCat(*whole);
    return Status::Ok();
  }

  // Whether the strings of a field of tags are values, not cells that need repair.
  bool IsWhole(const RecordField& field) const {
    return IsJson(field) && !fields_.splits_all &&
           std::ranges::count(fields_.split, field.name) == 0;
  }

  Result<std::vector<std::string>> ReadList(const RecordField& field,
                                            const ItemMember& member) const {
    auto texts = IsJson(field) ? (fields_.items ? NamesOfJson : TextsOfJson)(field.content)
                               : std::vector<std::string>{std::string(field.content)};
    if (!texts.ok() || texts->empty() || (IsJson(field) && field.content.starts_with('['))) {
      return texts;
    }
    if (member.type == ItemMember::kString) return texts;
    const std::string& cell = texts->front();
    auto array = TextsOfArrayCell(cell);
    const bool is_whole = member == kTagsMember && IsWhole(field);
    if (array && fields_.items && !is_whole) return std::move(*array);
    if (array) {
      note_({StrCat("'", field.name, "' has an array",
                    fields_.items
                        ? R"( in a string, which is one tag unless "split" in the fields names it)"
                        : ""),
             Finding::kRemark, fields_.items ? Finding::kGeneral : Finding::kUnreadArray, "split",
             std::string(field.name)});
    }
    const bool splits = member == kAliasesMember && !IsJson(field);  // at the usual separators
    if (splits || !fields_.list_separator.empty()) return SplitCell(cell, fields_.list_separator);
    if (const size_t at = cell.find_first_of(",;|"); !array && at != std::string::npos) {
      note_({StrCat("'", field.name, "' is not split"),
             Finding::kRemark,
             Finding::kUnsplitList,
             "separator",
             std::string(field.name),
             {cell[at]}});
    }
    return texts;
  }

  // The first field that is not empty counts.
  Status SetExpiry() {
    for (const RecordField& field : record_.members[kExpiresMember]) {
      std::string text;
      TRIFECTA_RETURN_IF_ERROR(ReadText(field, &text));
      const std::string_view time = WithoutJsonSpace(text);
      if (time.empty()) continue;
      item_.set_expiry(TimeOfCell(time, note_).value_or(0));
      if (item_.expiry() != 0) break;
      return Invalid(field, "not a time such as 2027-01-31T00:00:00Z, 2027-01-31 or 1801353600");
    }
    return Status::Ok();
  }

  Status SetLocation(const ItemMember& member) {
    const std::vector<RecordField>& parts = record_.members[member];
    const auto read = LocationOfFields(parts, record_.is_json, fields_.patches, note_,
                                       fields_.styles[parts[0].name].is_lon_first);
    if (read.ok()) {
      if (const std::optional<Location> location = *read) item_.Set(member, {location->ToString()});
      return Status::Ok();
    }
    std::string problem = StrCat(member.one, " in \"", parts[0].name, '"');
    if (parts.size() > 1) StrAppend(&problem, " and \"", parts[1].name, '"');
    StrAppend(&problem, " is invalid: ", read.status().message());
    if (!fields_.skips_bad_locations) return {StatusCode::kInvalidItem, std::move(problem)};
    note_(Finding::OfRole(problem + "; such locations are skipped", kLocationMember.name,
                          Finding::kLoss));
    entry_.faults.push_back({member.name, {StatusCode::kInvalidItem, problem}, true});
    return Status::Ok();
  }

  Status SetStrings(const ItemMember& member) {
    const std::vector<RecordField>& parts = record_.members[member];
    if (fields_.patches && fields_.is_chosen && record_.is_json &&
        std::ranges::any_of(parts, IsAbsent)) {
      if (!std::ranges::all_of(parts, IsAbsent))
        note_({StrCat("the ", member.name,
                      " are not updated unless the record has all their parts")});
      return Status::Ok();
    }
    if (member == kTagsMember) return SetTags(parts);
    if (member == kDetailsMember) return SetNamedDetails(parts);
    assert(member == kAliasesMember);
    std::vector<std::string> aliases;
    for (const RecordField& field : parts) {
      auto list = ReadLines(field, member);
      if (!list.ok()) return list.status();
      AddAliases(std::move(*list), &aliases);
    }
    item_.Set(member, std::move(aliases));
    return Status::Ok();
  }

  Status SetNamedDetails(const std::vector<RecordField>& parts) {
    std::vector<Detail> details;
    for (const RecordField& field : parts) {
      auto list = ReadLines(field, kDetailsMember);
      if (!list.ok()) return list.status();
      if (record_.leniency != Leniency::kNone && !std::ranges::all_of(*list, IsValidUtf8))
        return Invalid(field, "not valid UTF-8");
      for (std::string& text : *list) {
        if (record_.leniency != Leniency::kNone) std::ranges::replace_if(text, IsControl, ' ');
        if (fields_.items) text = WithoutMarkup(std::move(text));
        // Exports keep a spreadsheet from reading a code as a number by writing ="0061054887".
        if (fields_.items && !IsJson(field) && text.size() > 2 && text.starts_with("=\"") &&
            text.find('"', 2) == text.size() - 1)
          text = text.substr(2, text.size() - 3);
        // This is how databases export a missing cell.
        const bool is_null = fields_.items && !IsJson(field) && (text == "NULL" || text == "\\N");
        if (text.empty() || is_null) continue;
        details.push_back(
            {std::string(IsValidUtf8(field.name) ? field.name : ""), std::move(text)});
      }
    }
    const size_t room = RoomForDetails(item_, details);
    if (!DetailsFit(details, room)) entry_.unfitted_details = details;
    const bool is_cut = FitDetails(room, &details);
    SetDetails(std::move(details), &item_);
    if (is_cut) {
      note_(Finding::OfRole(StrCat('"', kDetailsMember.name, "\" has at most ",
                                   kDetailsMember.bytes_max, " bytes; longer texts are cut"),
                            kDetailsMember.name, Finding::kLoss));
    }
    return Status::Ok();
  }

  // ReadList, with each string on one line.
  Result<std::vector<std::string>> ReadLines(const RecordField& field,
                                             const ItemMember& member) const {
    auto list = ReadList(field, member);
    if (!list.ok() && !fields_.items) return Invalid(field, list.status().message());
    if (!list.ok()) {
      note_({StrCat("'", field.name, "' is skipped where it is ", list.status().message()),
             Finding::kLoss, Finding::kUnreadableMember, member.name, std::string(field.name)});
      return std::vector<std::string>();
    }
    const bool trims = member != kTagsMember || !IsWhole(field);
    for (std::string& string : *list) string = OnOneLine(std::move(string), trims);
    std::erase(*list, "");
    return list;
  }

  Status SetTags(const std::vector<RecordField>& parts) {
    std::vector<TagsOfField> all;
    for (const RecordField& field : parts) {
      const bool is_exact = field.tag_name && fields_.IsExact(*field.tag_name);
      auto tags = !field.problem.ok() ? field.problem
                  : is_exact          ? ReadExactTags(field)
                                      : ReadTags(field);
      TRIFECTA_RETURN_IF_ERROR(Excuse(kTagsMember.name,
                                      is_exact ? Leniency::kAll : Leniency::kOptional,
                                      tags.status(), field.tag_name.value_or("")));
      if (tags.ok()) all.push_back({field.name, std::move(*tags)});
    }
    const NoteSink on_surplus = [this](const Finding& surplus) {
      entry_.faults.push_back(
          {kTagsMember.name, {StatusCode::kInvalidItem, surplus.sentence}, true});
      note_(surplus);
    };
    // The API's own tags are not repaired.
    auto tags = fields_.items || !fields_.tags().empty()
                    ? MergeTags(std::move(all), fields_, record_.present_tags, on_surplus)
                    : std::move(all[0].tags);
    if (tags.ok()) item_.Set(kTagsMember, std::move(*tags));
    return WithItemId(tags.status(), item_.id);
  }

  Result<std::vector<std::string>> ReadExactTags(const RecordField& field) const {
    const auto invalid = [&field](const Status& cause) {
      return Invalid(field, StrCat(cause.message(), "; an exact tag is never repaired"));
    };
    constexpr unsigned kLeafDepthMax = 8;
    const std::string name(*field.tag_name);
    std::vector<std::string> tags;
    if (!IsJson(field) && !field.content.empty()) tags = {StrCat(name, '=', field.content)};
    if (IsJson(field) && !field.exact_values.empty()) {
      const Status read = AppendExactTags(name, field.exact_values,
                                          fields_.gives_leaves ? kLeafDepthMax : 1, &tags);
      if (!read.ok()) return invalid(read);
    }
    for (const std::string& tag : tags) {
      if (const Status valid = ValidateTag(tag); !valid.ok()) return invalid(valid);
    }
    return tags;
  }

  Result<std::vector<std::string>> ReadTags(const RecordField& field) {
    auto tags = ReadLines(field, kTagsMember);
    if (!tags.ok()) return tags;
    const bool is_named = field.tag_name && !(fields_.items && field.tag_name->empty());
    for (std::string& tag : *tags) {
      if (is_named) tag = StrCat(*field.tag_name, "=", tag);
      if (fields_.items) tag = InNfc(std::move(tag));
      if (record_.leniency != Leniency::kNone && tag.size() <= kTagBytesMax &&
          !ValidateTag(tag).ok()) {
        entry_.faults.push_back({kTagsMember.name, Invalid(field, ValidateTag(tag).message()),
                                 false, std::string(field.tag_name.value_or(""))});
        tag.clear();
        continue;
      }
      if (IsJson(field) && fields_.items && tag.ends_with(' '))
        note_({StrCat("a tag in '", field.name,
                      "' ends with a space, which a filter must have too")});
      if (!fields_.IsExact(tag) && (is_named || !HasMappedName(tag))) continue;
      note_(Finding::OfRole(StrCat("tags named '", NameOfTag(tag), "' in '", field.name,
                                   "' are skipped, because another field gives that name"),
                            kTagsMember.name, Finding::kLoss));
      tag.clear();
    }
    std::erase(*tags, "");
    return tags;
  }

  bool HasMappedName(std::string_view tag) const {
    const std::string_view name = NameOfTag(tag);
    const auto gives_it = [name](std::string_view field) {
      return NameOfTag(field) == name || InNfc(std::string(NameOfTag(field))) == name;
    };
    return !name.empty() && name != tag &&
           (std::ranges::any_of(fields_.tags(), gives_it) ||
            std::ranges::any_of(fields_.reserved, gives_it));
  }

  void AddAliases(std::vector<std::string> more, std::vector<std::string>* aliases) const {
    const bool prunes = fields_.items || !record_.is_json;
    size_t bytes = item_.text.size();
    for (const std::string& other : *aliases) bytes += other.size();
    for (std::string& alias : more) {
      if (prunes && (alias == item_.text || std::ranges::count(*aliases, alias) > 0)) continue;
      bytes += alias.size();
      if (prunes && (aliases->size() == kItemAliasesMax || bytes > kItemTextBytesMax)) {
        note_(Finding::OfRole(
            StrCat("an item has at most ", kItemAliasesMax, " aliases and ", kItemTextBytesMax,
                   " bytes of text; further aliases are skipped"),
            kAliasesMember.name, Finding::kLoss));
        break;
      }
      aliases->push_back(std::move(alias));
    }
  }

  Status SetJson(const ItemMember& member) {
    const std::vector<RecordField>& values = record_.members[member];
    const bool is_object =
        values.size() > 1 || (fields_.is_object_value && member == kValueMember &&
                              (!record_.is_json || !fields_.values().empty()));
    if (fields_.patches && std::ranges::all_of(values, IsAbsent)) return Status::Ok();
    if (!is_object && values[0].content.empty()) return Status::Ok();
    JsonWriter json;
    if (is_object) json.BeginObject();
    for (const RecordField& field : values) {
      if ((record_.is_json || fields_.patches) && IsAbsent(field)) continue;
      if (!IsValidUtf8(field.name) || !IsValidUtf8(field.content)) {
        return {StatusCode::kInvalidValue, StrCat("'", field.name, "' is not valid UTF-8")};
      }
      if (is_object) json.Key(field.name);
      IsJson(field) ? json.Raw(field.content) : json.String(field.content);
    }
    if (is_object) json.EndObject();
    Result<std::string> value = json.Take();
    // It is valid, so only its size and its white space are in question.
    const auto is_space = [](char c) { return static_cast<uint8_t>(c) <= ' '; };
    const bool is_compact =
        (!record_.is_json && std::ranges::none_of(values, &RecordField::is_json)) ||
        std::ranges::none_of(*value, is_space);
    const ItemMember& limited = record_.is_item ? member : kWordValueMember;
    if (!is_compact || value->size() > limited.bytes_max) value = ParseValue(*value, limited);
    if (value.ok()) item_.Set(member, {*value});
    return WithItemId(value.status(), record_.is_item ? item_.id : "");
  }

  const Record& record_;
  const RecordRules& fields_;
  const NoteSink& note_;
  ItemObject& entry_;
  Item& item_;
};

}  // namespace

Status ConvertRecord(const Record& record, const RecordRules& fields, const NoteSink& note,
                     ItemObject* entry) {
  *entry = {{}, record.weight};
  return RecordConverter(record, fields, note, entry).Convert();
}

}  // namespace trifecta

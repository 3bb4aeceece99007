// Guesses the column that identifies the records.
#include <algorithm>
#include <string>
#include <vector>

#include "storage/base/ascii.h"
#include "storage/import/field_draft.h"
#include "storage/import/public_columns.h"

namespace trifecta {

void FieldDraft::GuessId() {
  // DO NOT CHANGE what this finds with `keeps_ids`: the next sync would lose the clicks.
  constexpr size_t kNamingRecords = 100;
  const Column* const own_key = sample_.Find(kOwnKeyName);
  if (own_key != nullptr && fields_.whole_record && !history_.keeps_ids)
    fields_.id = own_key->field;
  for (const bool is_nested : {false, true}) {
    const SampledColumns columns = Select([&](const Column& one) {
      if (!sample_.is_json()) return true;
      return one.first_record < kNamingRecords && !one.name.empty() &&
             is_nested == (one.name != one.field);
    });
    std::vector<std::string> names(columns.size());
    std::ranges::transform(columns, names.begin(), &Column::name);
    const std::string_view name = FindIdName(names);
    if (fields_.id.empty() && !name.empty())
      fields_.id = (*std::ranges::find(columns, name, &Column::name))->field;
  }
}

void FieldDraft::SuggestId(const Column& text) {
  Doubt({}, &Fields::id, FindUniqueId(text, NameMatch::kNone, true));
}

Finding FieldDraft::CheckId(const Column& text) {
  const Column* id = sample_.Find(fields_.id);
  if (id != nullptr && id->code_lists > 0) {
    choice_.notes.push_back(
        Finding::OfRole(Label(id) + " has lists of codes, so it is not the id", "id"));
    id = FindUniqueId(text, NameMatch::kLastWord);
    fields_.id = id == nullptr ? "" : id->field;
  }
  SampledColumns texts = {&text};
  for (const std::string& field : fields_.joined) texts.push_back(sample_.Find(field));
  std::erase(texts, nullptr);
  const auto faults = CheckKey(id != nullptr ? SampledColumns{id} : texts, text);
  // Texts that have not repeated yet still may.
  if (faults.merged + faults.missing == 0 && (id != nullptr || !sample_.is_partial)) return {};
  const bool is_usual =
      id != nullptr && id->filled > 0 && MatchIdName(id->name) == NameMatch::kWhole;
  const std::string label = Label(id != nullptr ? id : &text);
  const std::string fault = StrCat(label, faults.merged > 0    ? " is the same in different records"
                                          : faults.missing > 0 ? " is empty in some records"
                                                               : " may repeat");
  const Column* better = FindUniqueId(text, is_usual ? NameMatch::kWhole : NameMatch::kLastWord);
  if (better != nullptr) {
    fields_.id = better->field;
    choice_.notes.push_back(Finding::OfRole(StrCat(fault, ", so the id is ", Label(better)), "id"));
    return {};
  }
  if (faults.merged == 0) return {};
  const std::string reason = StrCat(fault, ", and as the id it would lose ", faults.merged, " of ",
                                    sample_.is_partial ? "the first " : "", text.filled);
  // Without a rival, records with the same usual id are later versions of one item, unless many
  // have other texts.
  constexpr size_t kTextsPerLostOne = 10;
  const bool loses_texts =
      id != nullptr && sample_.CountLostTexts(*id, text) * kTextsPerLostOne > text.CountDistinct();
  const NameMatch least = is_usual && !id->RepeatsPlaceholder() && !loses_texts
                              ? NameMatch::kLastWord
                              : NameMatch::kNone;
  const bool text_serves =
      least == NameMatch::kNone && id != nullptr && CheckKey({&text}, text).merged == 0;
  if (id != nullptr && !text_serves && !loses_texts && FindUniqueId(text, least) == nullptr) {
    choice_.notes.push_back(Finding::OfRole(reason + "; the last of each counts", "id"));
    return {};
  }
  better = FindUniqueId(text, least, true);
  if (better == nullptr && text_serves) better = &text;
  if (better != nullptr) {
    Doubt({reason}, &Fields::id, better);
    return {};
  }
  Finding no_id{reason, Finding::kAmbiguity, Finding::kNoUniqueId, "id", "", label};
  Doubt(no_id, &Fields::id, nullptr);
  if (picks_public_) return no_id;
  Fields listed = fields_;
  AddPublicColumns(sample_, choice_.source, &listed);
  if (ChooseListedId(sample_, &listed) > 0) return no_id;
  choice_.suggested.id = listed.id;
  choice_.suggested.id_parts = listed.id_parts;
  return no_id;
}

// The column that tells all records apart and has the most usual name, which is at least `least`.
// A suggestion must not publish a private column.
const SampledColumn* FieldDraft::FindUniqueId(const Column& text, NameMatch least,
                                              bool suggests) const {
  constexpr size_t kIdBytesMax = 200;
  for (const NameMatch wanted : {NameMatch::kWhole, NameMatch::kLastWord, NameMatch::kNone}) {
    for (const Column& one : sample_.columns()) {
      if (wanted < least || &one == &text || MatchIdName(one.name) != wanted || one.filled == 0 ||
          one.texts + one.figures < one.judged || one.bytes > one.judged * kIdBytesMax ||
          (sample_.is_json() && one.fractions > 0) || IsSameName(one.field, fields_.weight) ||
          one.code_lists > 0 || one.CountsRows())
        continue;
      const bool is_public =
          IsPublicId(one) || (picks_public_ && MayPublishCodes(sample_, one, fields_));
      // Numbers further right are measures, which change.
      const bool looks_like_id = one.Mostly(one.codes + one.links) && !one.Mostly(one.fractions) &&
                                 (one.has_text() || &one == sample_.columns().data());
      if (wanted == NameMatch::kNone && !looks_like_id && !(suggests && is_public)) continue;
      const bool is_first = &one == sample_.columns().data() && !one.Mostly(one.links + one.emails);
      if (suggests && !is_public && (picks_public_ || !is_first)) continue;
      const auto faults = CheckKey({&one}, text);
      if (faults.missing + faults.merged == 0) return &one;
    }
  }
  return nullptr;
}

RecordSample::KeyFaults FieldDraft::CheckKey(const SampledColumns& key, const Column& text) const {
  return sample_.CheckKey(key, text, sample_.Find(fields_.weight));
}

}  // namespace trifecta

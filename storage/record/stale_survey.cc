#include "storage/record/stale_survey.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/rederive.h"

namespace trifecta {
namespace {

// A record may have any number of names, and the history has little room.
constexpr size_t kNotedEntriesMax = 64;

void AddWordsOf(std::string_view text, std::set<std::string>* words) {
  const auto is_letter = [](uint8_t byte) { return byte >= 0x80 || std::isalnum(byte) != 0; };
  for (auto at = text.begin(); (at = std::find_if(at, text.end(), is_letter)) != text.end();) {
    const auto end = std::find_if_not(at, text.end(), is_letter);
    words->emplace(std::exchange(at, end), end);
  }
}

void AddDecodedWordsOf(const JsonValue& json, std::set<std::string>* words) {
  AddWordsOf(json.string(), words);
  for (const JsonValue& one : json.array()) AddDecodedWordsOf(one, words);
  for (const auto& [name, one] : json.object()) AddDecodedWordsOf(one, words);
}

void AddWordsOfJson(std::string_view text, std::set<std::string>* words) {
  AddWordsOf(text, words);
  if (const Result<JsonValue> json = ParseJson(text); json.ok()) AddDecodedWordsOf(*json, words);
}

}  // namespace

StaleSurvey::StaleSurvey(const Mapping& mapping, const Provenance& provenance)
    : rules_(mapping.Parse()), veil_(mapping, true, {.shows_details = provenance.shows_details}) {}

void StaleSurvey::Add(const ItemView& item) {
  const Origin origin = Origin::Of(item);
  const bool is_stale = origin.revision < rules_->revision;
  const bool may_have_copies = reads_all() && !origin.edited.empty() && !origin.sources;
  if (!is_stale && !may_have_copies) return;
  const Item stored = item.ToItem();
  if (may_have_copies) {
    const auto own = Derive(RecordText::Of(stored), *rules_, Leniency::kAll, IgnoreNote);
    NoteCopies(stored, own.ok() ? own->item : Item());
  }
  if (is_stale) {
    StoredItem derived{stored};
    Rederive(*rules_, &derived);
    const bool has_record = !RecordOf(stored).empty();
    if (!rules_->discard.empty() && (has_record ? RecordOf(derived.item) != RecordOf(stored)
                                                : derived.item.value != stored.value))
      is_harmless_ = false;
    NoteNewRoles(stored, derived.item);
    NoteShownMembers(stored, derived.item);
  }
  for (auto& [key, entries] : change_) {
    if (entries.size() > kNotedEntriesMax) entries = {key.ends_with("tags") ? "=*" : "*"};
  }
}

// A text is always shown, so only its content can tell that it is a copy.
void StaleSurvey::NoteCopies(const Item& stored, const Item& derived) {
  const Origin origin = Origin::Of(stored);
  if (origin.IsEdited("text") &&
      HiddenScalars(RecordOf(stored), PathSet(rules_->hidden)).AreIn(stored.text))
    Note("text", "*");
  for (const ItemMember* member : {&kAliasesMember, &kDetailsMember, &kLocationMember}) {
    const bool is_edited =
        *member == kDetailsMember ? origin.HasEditedDetails() : origin.IsEdited(member->name);
    if (is_edited && !stored.Get(*member).empty() && !stored.HasSame(*member, derived))
      Note(member->name, "*");
  }
  for (const std::string& tag : stored.tags) {
    if (origin.IsEdited('+' + tag) && std::ranges::count(derived.tags, tag) == 0)
      Note(kTagsMember.name, StrCat(NameOfTag(tag), "=*"));
  }
}

void StaleSurvey::NoteNewRoles(const Item& stored, const Item& derived) {
  const auto shows = [this](std::string_view path) {
    if (!rules_->ValueShows(path) && !AnyCovers(rules_->hidden, path)) is_harmless_ = false;
  };
  for (const std::string& tag : derived.tags) {
    if (std::ranges::count(stored.tags, NameOfTag(tag), NameOfTag) > 0) continue;
    Note(kNewTags, tag.find('=') == std::string::npos ? "=*" : std::string(NameOfTag(tag)));
  }
  for (const NamedNumber& one : NumbersIn(derived.field(kNumbersMember.number))) {
    if (!FindNumber(stored.field(kNumbersMember.number), one.name).span.empty()) continue;
    Note(kNewNumbers, std::string(one.name));
    shows(one.name);
  }
  if (stored.Get(kLocationMember).empty() && !derived.Get(kLocationMember).empty()) {
    Note(kNewLocation, "*");
    std::ranges::for_each(rules_->members[kLocationMember], shows);
  }
}

void StaleSurvey::NoteShownMembers(const Item& stored, const Item& derived) {
  const std::set<std::string> before = ShownWordsOf(stored), after = ShownWordsOf(derived);
  if (before == after) return;
  for (const MemberText& member : MembersOf(RecordOf(derived))) {
    std::set<std::string> words;
    AddWordsOfJson(member.value, &words);
    for (const std::string& word : words) {
      if (after.contains(word) && !before.contains(word)) is_harmless_ = false;
      if (before.contains(word) && !after.contains(word)) Note(kLostPaths, member.name);
    }
  }
}

std::set<std::string> StaleSurvey::ShownWordsOf(const Item& item) const {
  std::set<std::string> words;
  AddWordsOf(item.id, &words);
  AddWordsOf(item.text, &words);
  for (const std::string& alias : item.aliases) AddWordsOf(alias, &words);
  for (const std::string& tag : item.tags) {
    if (!veil_.HidesTag(tag)) AddWordsOf(tag, &words);
  }
  const Value body = EncodeItem(item);
  const ItemView view(item.id, body.bytes());
  for (const DetailView& one : veil_.ShownDetails(view)) AddWordsOf(one.text, &words);
  AddWordsOfJson(veil_.ShownValue(item.value), &words);
  if (!veil_.hides_weights()) words.insert(StrCat(Origin::Of(item).weight));
  return words;
}

}  // namespace trifecta

#include "storage/record/veil.h"

#include <algorithm>
#include <cassert>
#include <string>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/nfc.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/record/derive.h"
#include "storage/record/edit_sources.h"
#include "storage/record/fields_setting.h"
#include "storage/record/unsourced_edits.h"

namespace trifecta {
namespace {

size_t DerivationStepsOf(const ItemView& item) {
  constexpr size_t kDerivationSteps = 1'000, kRecordByteSteps = 4;
  return kDerivationSteps + kRecordByteSteps * RecordOf(item).size();
}

// What the fields make of the item's record; empty if that fails.
ItemObject DerivedFrom(const ItemView& item, const RecordRules& fields) {
  Result<ItemObject> derived = Derive(RecordText::Of(item), fields, Leniency::kAll, IgnoreNote);
  return derived.ok() ? std::move(*derived) : ItemObject();
}

}  // namespace

std::vector<std::string> DetailsOnceConcealedBy(std::string_view fields) {
  if (!ConcealsParts(fields)) return {};
  const Fields roles = FieldsOfSetting(fields);
  std::vector<std::string> paths = roles.members[kDetailsMember];
  std::erase_if(paths, [&roles](const std::string& path) {
    return AnyOverlaps(roles.hidden, path) || roles.ValueShows(path);
  });
  return paths;
}

Veil::Veil(const std::shared_ptr<const RecordRules>& rules, std::string_view fields,
           const Provenance& provenance, std::span<const std::string> lost)
    : fields_(rules),
      shows_details_(provenance.shows_details),
      known_from_(FieldsHistory::FirstRevision(provenance.history)) {
  // A copy of a discarded path is withheld as if the path were hidden.
  const auto discarded = rules->discarded_paths();
  if (!lost.empty() || (provenance.withholds && !discarded.empty())) {
    auto hiding = std::make_shared<RecordRules>(*rules);
    hiding->hidden.insert(hiding->hidden.end(), lost.begin(), lost.end());
    hiding->hidden.insert(hiding->hidden.end(), discarded.begin(), discarded.end());
    fields_ = std::move(hiding);
  }
  hidden_ = PathSet(fields_->hidden);
  if (!hides_any() || (!provenance.withholds && lost.empty())) return;
  const std::string hiding =
      lost.empty() ? std::string(fields)
                   : WithMember(fields, "hidden", JsonWriter().Strings(fields_->hidden).Take());
  FormerReads former = FieldsHistory(provenance.history).ReadsHiddenBy(hiding);
  if (!former.reads.empty()) former_ = std::make_shared<const FormerReads>(std::move(former));
}

Veil::Veil(const std::shared_ptr<const RecordRules>& rules, std::string_view fields,
           const Provenance& provenance)
    : Veil(rules, fields, provenance, {}) {
  const LostPaths lost = FieldsHistory(provenance.history).LostBy(fields);
  if (lost.revision != 0 && !fields.empty()) {
    interim_ = std::make_shared<const Veil>(Veil(rules, fields, provenance, lost.paths).ForKeys());
    interim_end_ = lost.revision;
    cuts_values_ = lost.has_whole_record;
  } else if (!hides_any() && !rules->reads_any_member()) {
    fields_ = nullptr;
  }
}

Veil::Veil(const Mapping& mapping, bool is_for_key, const Provenance& provenance)
    : Veil(mapping.Parse(), mapping.fields, provenance) {
  if (is_for_key) *this = ForKeys();
}

Veil Veil::ForKeys() const {
  Veil veil = *this;
  veil.is_for_key_ = fields_ != nullptr;
  return veil;
}

bool Veil::Hides(std::span<const std::string> paths) const {
  return std::ranges::any_of(
      paths, [this](const auto& path) { return AnyOverlaps(fields_->hidden, path); });
}

bool Veil::HidesTag(std::string_view tag) const {
  if (!hides_any()) return false;
  const std::string_view name = NameOfTag(tag);
  bool is_mapped = false, hides_unmapped = AnyCovers(fields_->hidden, name);
  for (const std::string& field : fields_->tags()) {
    const std::string_view given = NameOfTag(field);
    const std::string_view path = FieldPath(kTagsMember, field);
    // Whatever the fields say now, an object may have given the tag by one of its members.
    if (!given.empty() && IsLeafTag(tag, given) &&
        AnyOverlaps(fields_->hidden, StrCat(path, name.substr(given.size()))))
      return true;
    if (!given.empty() && !IsSameName(given, name) && InNfc(std::string(given)) != name) continue;
    const bool is_hidden = AnyOverlaps(fields_->hidden, path);
    // A field of whole tags may give any name that no other field gives.
    hides_unmapped |= given.empty() && is_hidden;
    if (given.empty()) continue;
    if (is_hidden) return true;
    is_mapped = true;
  }
  return !is_mapped && hides_unmapped;
}

std::string Veil::ShownValue(std::string_view value) const {
  if (!hides_any()) return std::string(value);
  const std::vector<std::string>& paths = fields_->values();
  if (paths.size() != 1) return hidden_.RemoveFrom(value);
  if (AnyCovers(fields_->hidden, paths[0])) return "";
  // A patch may have put further members there.
  return hidden_.RemoveFrom(hidden_.RemoveFrom(value, paths[0]));
}

bool Veil::WasTagRead(std::string_view tag) const {
  if (!WasRead(kTagsMember.name)) return false;
  return tag.empty() ||
         std::ranges::any_of(former_->reads.find(kTagsMember.name)->second, [&](const auto& entry) {
           return (is_for_key_ || !IsUnknownRead(kTagsMember.name, entry)) &&
                  MayGiveTag(entry, tag);
         });
}

std::vector<uint64_t> Veil::CleanRevisions() const {
  assert(former_ != nullptr && !former_->clean_revisions.empty());
  // Deriving an item again keeps its id. No item has a mark for revision 0.
  if (WasRead("id")) return {0};
  std::vector<uint64_t> revisions = former_->clean_revisions;
  if (revisions.back() < fields_->revision) revisions.push_back(fields_->revision);
  return revisions;
}

// The sweep gives an item without a record the revision, but cannot change its parts.
bool Veil::MayHoldFormerRead(const ItemView& item, const Origin& origin,
                             std::string_view role) const {
  if (!WasRead(role)) return false;
  if (role == "id" || role == kExpiresMember.name || RecordOf(item).empty() ||
      origin.revision < former_->clean_revisions.front() || !origin.failed.empty())
    return true;
  // A patch may have kept some of a member.
  const bool has_names = !item.field(kDetailNamesField).empty();
  if (role == "search" && has_names) role = kDetailsMember.name;
  return std::ranges::any_of(origin.edited, [&, this](std::string_view edit) {
    const bool is_merged = edit == kValueMember.name || edit == kDetailsMember.name;
    if (!is_merged && origin.sources && !IsEditFrom(origin, edit, fields_->hidden)) return false;
    if (edit.starts_with('='))
      return role == kDetailsMember.name &&
             ((is_for_key_ && !origin.sources) || AnyOverlaps(fields_->hidden, edit.substr(1)));
    if (role != kTagsMember.name)
      return edit == role && (role == "text" || FindItemMember(role) != nullptr);
    return edit.starts_with('+') && WasTagRead(edit.substr(1));
  });
}

bool Veil::MayHoldFormerRead(const ItemView& item, uint64_t weight) const {
  if (former_ == nullptr) return false;
  const Origin origin = Origin::Of(item);
  return (HadWeights() && weight != origin.weight) ||
         std::ranges::any_of(former_->reads, [&](const auto& one) {
           return MayHoldFormerRead(item, origin, one.first);
         });
}

bool Veil::MayFilterByFormerRead(const ItemView& item) const {
  const Origin origin = Origin::Of(item);
  return MayHoldFormerRead(item, origin, kTagsMember.name) ||
         MayHoldFormerRead(item, origin, kLocationMember.name);
}

// Only `search` gives no edits.
bool Veil::MasksOnlyStaleItems() const {
  return former_ != nullptr && !WasRead("id") && !WasRead("text") &&
         !WasRead(kAliasesMember.name) && !WasRead(kDetailsMember.name);
}

bool Veil::HasPresentText(const ItemView& item, size_t* steps) const {
  // Most texts are one of these members, which is far quicker to see.
  for (const std::string_view usual : {"name", "title", "label"}) {
    const std::string_view json = JsonMember(RecordOf(item), usual);
    if (json.size() == item.text().size() + 2 && json.substr(1).starts_with(item.text()) &&
        !AnyCovers(fields_->hidden, usual))
      return true;
  }
  *steps += DerivationStepsOf(item);
  return PresentTextOf(item) == item.text();
}

std::optional<Item> Veil::Mask(const ItemView& item, size_t* steps) const {
  if (const Veil* const stricter = InterimFor(item)) return stricter->Mask(item, steps);
  if (former_ == nullptr || !former_->affects_matches) return std::nullopt;
  const Origin origin = Origin::Of(item);
  const auto may_hold = [&](std::string_view role) {
    return MayHoldFormerRead(item, origin, role);
  };
  const bool is_stale = may_hold("search");
  const bool masks_text = may_hold("text") || (is_stale && origin.Has(Origin::kSearchedText) &&
                                               !HasPresentText(item, steps));
  const bool masks_aliases =
      !item.aliases().empty() &&
      (may_hold(kAliasesMember.name) || (is_stale && origin.Has(Origin::kSearchedAliases)));
  std::string details;
  if (is_stale || may_hold(kDetailsMember.name)) {
    for (const DetailView& one : DetailsOf(item)) {
      if (!one.name.empty() && !WasDetailRead(one.name) && !IsCopiedDetail(origin, one.name))
        continue;
      if (details.empty()) details = item.details();
      details.replace(one.text.data() - item.details().data(), one.text.size(), one.text.size(),
                      ' ');
    }
  }
  if (!masks_text && !masks_aliases && details.empty()) return std::nullopt;
  Item masked{std::string(item.id()), std::string(masks_text ? " " : item.text())};
  if (!masks_aliases) masked.aliases.assign(item.aliases().begin(), item.aliases().end());
  masked.set_field(kDetailsMember.number, details.empty() ? item.details() : details);
  masked.set_field(kDetailNamesField, item.field(kDetailNamesField));
  return masked;
}

bool Veil::WasDetailRead(std::string_view name) const {
  return std::ranges::any_of(former_->reads, [&](const auto& one) {
    return (one.first == "search" || one.first == kDetailsMember.name) &&
           std::ranges::any_of(one.second, [&](const auto& path) {
             return AnyOverlaps({&path, 1}, name);
           });
  });
}

bool Veil::IsCopiedDetail(const Origin& origin, std::string_view name) const {
  return is_for_key_ && WasRead(kDetailsMember.name) && !origin.sources &&
         (origin.IsEdited(kDetailsMember.name) || origin.IsEdited(StrCat('=', name)));
}

void Veil::CoverFormerReads(const ItemView& item, const Origin& origin, Item* shown) const {
  if (MayHoldFormerRead(item, origin, "text")) shown->text = shown->id;
  for (const ItemMember& member : kItemMembers) {
    if (!MayHoldFormerRead(item, origin, member.name)) continue;
    if (member == kTagsMember) {
      std::erase_if(shown->tags, [this](const std::string& tag) { return WasTagRead(tag); });
    } else {
      shown->Set(member, {});
    }
  }
}

std::string Veil::PresentTextOf(const ItemView& item) const {
  const std::string text = RecordOf(item).empty() ? "" : DerivedFrom(item, *fields_).item.text;
  return text.empty() ? std::string(item.id()) : text;
}

bool Veil::CoverDifferences(const ItemView& item, const Origin& origin, Item* shown) const {
  const ItemObject derived = DerivedFrom(item, *fields_);
  const Item stored = item.ToItem();
  // No fields give a text or an alias that they hide.
  const bool keeps_names = IsAhead(origin);
  if (stored.text != derived.item.text && !origin.IsEdited("text") && !keeps_names)
    shown->text = shown->id;
  for (const ItemMember& member : kItemMembers) {
    if (member == kTagsMember) {
      std::erase_if(shown->tags, [&](const std::string& tag) {
        return std::ranges::count(derived.item.tags, tag) == 0 && !origin.IsEdited('+' + tag);
      });
    } else if (member != kExpiresMember && member != kNumbersMember &&
               !(member == kAliasesMember && keeps_names) && !origin.IsEdited(member.name) &&
               !(member == kValueMember && origin.Has(Origin::kValueIsRecord)) &&
               stored.Get(member) != derived.item.Get(member)) {
      shown->Set(member, {});
    }
  }
  return origin.weight != derived.weight.value_or(0) && origin.weight != 0 &&
         !origin.IsEdited("weight");
}

HiddenScalars Veil::ScalarsToWithhold(const ItemView& item, const Origin& origin) const {
  if (origin.edited.empty() || origin.sources || !hides_any()) return {};
  return {RecordOf(item), hidden_};
}

bool Veil::CoverEdits(const ItemView& item, const Origin& origin, Item* shown) const {
  const HiddenScalars scalars = ScalarsToWithhold(item, origin);
  const auto is_private = [&](std::string_view edit, std::string_view text) {
    return origin.IsEdited(edit) &&
           (IsEditFrom(origin, edit, fields_->hidden) || scalars.AreIn(text));
  };
  if (is_private("text", shown->text)) shown->text = shown->id;
  std::erase_if(shown->tags, [&](const std::string& tag) { return is_private('+' + tag, tag); });
  for (const ItemMember& member : kItemMembers) {
    const auto is_private_part = [&](std::string_view text) {
      return is_private(member.name, text);
    };
    if (origin.IsEdited(member.name) && std::ranges::any_of(shown->Get(member), is_private_part))
      shown->Set(member, {});
  }
  return is_private("weight", "") || (origin.IsEdited("weight") && scalars.has_number());
}

bool Veil::IsCurrent(const ItemView& item, const Origin& origin) const {
  return origin.revision >= fields_->revision && origin.failed.empty() && !RecordOf(item).empty();
}

size_t Veil::StepsToCover(const ItemView& item) const {
  if (const Veil* const stricter = InterimFor(item))
    return stricter->StepsToCover(item) + (cuts_values_ ? DerivationStepsOf(item) : 0);
  const Origin origin = Origin::Of(item);
  const bool reads_record = hides_any() && !RecordOf(item).empty() &&
                            ((!origin.edited.empty() && !origin.sources) || IsAhead(origin) ||
                             (!IsCurrent(item, origin) && (origin.revision < known_from_ ||
                                                           origin.Has(Origin::kSearchedText))));
  return reads_record ? DerivationStepsOf(item) : 0;
}

bool Veil::ConcealsDetails(const ItemView& item) const {
  if (item.details().empty()) return false;
  return fields_ != nullptr || !shows_details_ || Origin::Of(item).Has(Origin::kSearchedDetails) ||
         (!item.field(kDetailNamesField).empty() &&
          std::ranges::any_of(DetailsOf(item), &DetailView::is_private));
}

std::vector<DetailView> Veil::ShownDetails(const ItemView& item) const {
  if (const Veil* const stricter = InterimFor(item)) return stricter->ShownDetails(item);
  std::vector<DetailView> details = DetailsOf(item);
  if (!ConcealsDetails(item)) return details;
  if (!shows_details_) return {};
  const Origin origin = Origin::Of(item);
  const HiddenScalars scalars =
      origin.HasEditedDetails() ? ScalarsToWithhold(item, origin) : HiddenScalars();
  std::string_view name;  // the details of a name are neighbors
  bool is_shown = false;  // nothing tells where those without one are from
  std::erase_if(details, [&](const DetailView& one) {
    if (std::exchange(name, one.name) != one.name) {
      is_shown = !name.empty() && !IsCopiedDetail(origin, name) &&
                 (fields_ == nullptr ||
                  !(AnyOverlaps(fields_->hidden, name) || fields_->OnlySearches(name)));
    }
    return !is_shown || one.is_private || scalars.AreIn(one.text);
  });
  return details;
}

std::string Veil::JoinShownDetails(const ItemView& item) const {
  if (item.details().empty() || former_ != nullptr || InterimFor(item) != nullptr) return "";
  const Origin origin = Origin::Of(item);
  if (origin.HasEditedDetails() ||
      (fields_ != nullptr && (!IsCurrent(item, origin) || IsAhead(origin))))
    return "";
  std::string joined;
  for (const DetailView& one : ShownDetails(item))
    StrAppend(&joined, joined.empty() ? "" : " ", one.text);
  return joined;
}

std::optional<Item> Veil::Cover(const ItemView& item, bool* hides_weight) const {
  if (const Veil* const stricter = InterimFor(item)) {
    std::optional<Item> shown = stricter->Cover(item, hides_weight);
    if (hides_weight != nullptr) *hides_weight |= stricter->hides_weights();
    if (!cuts_values_) return shown;
    if (!shown) SetOrigin({}, "", &shown.emplace(item.ToItem()));
    shown->value = stricter->ShownValue(DerivedFrom(item, *fields_).item.value);
    return shown;
  }
  if (!hides_any() && !ConcealsDetails(item)) return std::nullopt;
  Item shown{std::string(item.id()),
             std::string(item.text()),
             {item.aliases().begin(), item.aliases().end()}};
  for (const std::string_view tag : item.tags()) {
    if (!HidesTag(tag)) shown.tags.emplace_back(tag);
  }
  shown.value = ShownValue(item.value());
  for (const ItemMember& member : kTaggedMembers) {
    if (member == kNumbersMember) {
      std::vector<NamedNumber> numbers = NumbersIn(item.numbers());
      std::erase_if(numbers, [this](const NamedNumber& one) { return HidesNumber(one.name); });
      shown.set_field(member.number, EncodeNumbers(std::move(numbers)));
    } else if (member != kDetailsMember && !(hides_any() && Hides(fields_->members[member]))) {
      shown.set_field(member.number, item.field(member.number));
    }
  }
  if (!hides_any()) return shown;
  // Unless the present fields have chosen them, these may come from a path that is hidden now.
  const Origin origin = Origin::Of(item);
  const bool is_current = IsCurrent(item, origin);
  if (origin.Has(Origin::kSearchedText) && (!is_current || origin.IsEdited("text")))
    shown.text = PresentTextOf(item);
  if (origin.Has(Origin::kSearchedAliases) && (!is_current || origin.IsEdited(kAliasesMember.name)))
    shown.aliases.clear();
  if (former_ != nullptr) CoverFormerReads(item, origin, &shown);
  if (RecordOf(item).empty() && !IsAhead(origin)) return shown;
  bool has_private_weight =
      RecordOf(item).empty() || (!origin.edited.empty() && CoverEdits(item, origin, &shown));
  if (IsAhead(origin) || (!is_current && origin.revision < known_from_))
    has_private_weight |= CoverDifferences(item, origin, &shown);
  if (hides_weight != nullptr) *hides_weight = is_for_key_ && has_private_weight;
  return shown;
}

}  // namespace trifecta

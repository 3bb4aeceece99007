#include "net/record/veil.h"

#include <algorithm>
#include <string>

#include "net/fields_setting.h"
#include "storage/base/nfc.h"
#include "storage/base/origin.h"
#include "storage/base/tags.h"

namespace trifecta::net {

Veil::Veil(const Mapping& mapping, bool is_for_key)
    : fields_(ConcealsParts(mapping.fields) ? mapping.Parse() : nullptr),
      is_for_key_(is_for_key && fields_ != nullptr) {}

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
    if (!given.empty() && !IsSameName(given, name) && InNfc(std::string(given)) != name) continue;
    const bool is_hidden = AnyOverlaps(fields_->hidden, FieldPath(kTagsMember, field));
    // A field of whole tags may give any name that no other field gives.
    hides_unmapped |= given.empty() && is_hidden;
    if (given.empty()) continue;
    if (is_hidden) return true;
    is_mapped = true;
  }
  return !is_mapped && hides_unmapped;
}

std::string Veil::ShownValue(std::string_view value) const {
  const std::vector<std::string>& paths = fields_->values();
  if (paths.size() != 1) return WithoutPaths(value, fields_->hidden);
  if (AnyCovers(fields_->hidden, paths[0])) return "";
  // A patch may have put further members there.
  return WithoutPaths(WithoutPaths(value, fields_->hidden, paths[0]), fields_->hidden);
}

std::optional<Item> Veil::Cover(const ItemView& item) const {
  if (!hides_any() && (item.details().empty() ||
                       (fields_ == nullptr && !Origin::Of(item).Has(Origin::kSearchedDetails))))
    return std::nullopt;
  Item shown{std::string(item.id()),
             std::string(item.text()),
             {item.aliases().begin(), item.aliases().end()}};
  for (const std::string_view tag : item.tags()) {
    if (!HidesTag(tag)) shown.tags.emplace_back(tag);
  }
  shown.value = hides_any() ? ShownValue(item.value()) : std::string(item.value());
  // The details are one string, so nothing tells which of their words are private.
  for (const ItemMember& member : kTaggedMembers) {
    if (member != kDetailsMember && !(hides_any() && Hides(fields_->members[member])))
      shown.set_field(member.number, item.field(member.number));
  }
  if (!hides_any()) return shown;
  // Unless the present fields have chosen them, these may come from a path that is hidden now.
  const Origin origin = Origin::Of(item);
  const bool is_current =
      origin.revision >= fields_->revision && origin.failed.empty() && !RecordOf(item).empty();
  if (origin.Has(Origin::kSearchedText) && (!is_current || origin.IsEdited("text")))
    shown.text = shown.id;
  if (origin.Has(Origin::kSearchedAliases) && (!is_current || origin.IsEdited(kAliasesMember.name)))
    shown.aliases.clear();
  return shown;
}

}  // namespace trifecta::net

// What searches show of an item.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/details.h"
#include "storage/base/origin.h"
#include "storage/record/fields_history.h"
#include "storage/record/record_rules.h"
#include "storage/record/unsourced_edits.h"

namespace trifecta {

// What a collection knows of the fields that have made its older items.
struct Provenance {
  std::string_view history{};  // see FieldsHistory
  bool withholds = false;      // it has the setting `withheld`
  bool shows_details = true;   // otherwise all of them are private
};

// The details of the setting `fields` that no search showed before release 0.6.0, although they
// are not hidden.
std::vector<std::string> DetailsOnceConcealedBy(std::string_view fields);

// Immutable.
class Veil {
 public:
  // That of a collection without fields.
  Veil() = default;
  // For the searches of tokens. `rules` are those of the setting `fields`.
  Veil(const std::shared_ptr<const RecordRules>& rules, std::string_view fields,
       const Provenance& provenance);
  // `is_for_key`: the searches are those of visitors.
  Veil(const Mapping& mapping, bool is_for_key, const Provenance& provenance = {});
  Veil ForKeys() const;

  // For the items that may show a path which has lost its role: the veil that also hides those
  // paths. Null if there are none, and for tokens. Cover and Mask apply it by themselves.
  const Veil* interim() const { return is_for_key_ ? interim_.get() : nullptr; }
  // The revision from which on items do not need it.
  uint64_t interim_end() const { return interim_end_; }

  bool hides_weights() const {
    return is_for_key_ && (!fields_->order.empty() || Hides({&fields_->weight, 1}) || HadWeights());
  }
  // Searching by distance would reveal a hidden location.
  bool refuses_locations() const { return is_for_key_ && Hides(fields_->members[kLocationMember]); }
  bool hides_any() const { return fields_ != nullptr && !fields_->hidden.empty(); }
  bool HidesTag(std::string_view tag) const;
  bool HidesOrHadTag(std::string_view tag) const { return HidesTag(tag) || WasTagRead(tag); }
  // The name of a number is its path, so this also holds for items of earlier fields.
  bool HidesNumber(std::string_view name) const {
    return hides_any() && AnyOverlaps(fields_->hidden, name);
  }

  std::string ShownValue(std::string_view value) const;

  // The item as searches show it, without its record. Nothing if they show all of its members.
  // Sets `hides_weight` if they must not show this item's weight.
  std::optional<Item> Cover(const ItemView& item, bool* hides_weight = nullptr) const;
  // If Cover returns an item, that has no details. A search may still show these, one by one.
  std::vector<DetailView> ShownDetails(const ItemView& item) const;
  // Those as one text, which needs no match. It is empty unless the present fields alone have made
  // them.
  std::string JoinShownDetails(const ItemView& item) const;
  // The work that Cover spends on the item's record, in the steps of storage::Deadline.
  size_t StepsToCover(const ItemView& item) const;

  // The following are about items that earlier fields may have given a path that is hidden now.

  // Whether a key's search would depend on such a path, by its ranking, or by its use of locations
  // or of a tag that `uses_tag` accepts. It must then find only items that have a record, no failed
  // part, and one of CleanRevisions.
  bool NamesByFormerRead() const {
    return is_for_key_ && former_ != nullptr && former_->affects_names;
  }
  bool FiltersByFormerRead(bool uses_locations, const auto& uses_tag) const {
    return is_for_key_ && former_ != nullptr &&
           ((uses_locations && WasRead(kLocationMember.name)) ||
            uses_tag([this](std::string_view tag) { return WasTagRead(tag); }));
  }
  // Whether the item's tags or location may hold such a path, which an edit can have left there.
  bool MayFilterByFormerRead(const ItemView& item) const;
  // Whether a key's query could match such a path, so that it must match results of Mask.
  bool MatchesFormerRead() const {
    return is_for_key_ && former_ != nullptr && former_->affects_matches;
  }
  // The text, aliases and details of the item, with spaces for the words that may come from such a
  // path. Nothing if there are none. Adds the work of reading its record to `steps`.
  std::optional<Item> Mask(const ItemView& item, size_t* steps) const;
  // Whether Mask leaves alone the items that have a record, no failed part, and a clean revision.
  bool MasksOnlyStaleItems() const;
  // Never empty.
  std::vector<uint64_t> CleanRevisions() const;
  // Whether a part of the item may hold such a path.
  bool MayHoldFormerRead(const ItemView& item, uint64_t weight) const;

 private:
  Veil(const std::shared_ptr<const RecordRules>& rules, std::string_view fields,
       const Provenance& provenance, std::span<const std::string> lost);
  const Veil* InterimFor(const ItemView& item) const {
    return interim() != nullptr && Origin::Of(item).revision < interim_end_ ? interim() : nullptr;
  }
  bool Hides(std::span<const std::string> paths) const;
  bool ConcealsDetails(const ItemView& item) const;
  // None unless the item has edits of unknown sources.
  HiddenScalars ScalarsToWithhold(const ItemView& item, const Origin& origin) const;
  bool IsCurrent(const ItemView& item, const Origin& origin) const;
  // Whether later fields have made the item. A node learns of them only when its lease ends.
  bool IsAhead(const Origin& origin) const {
    return fields_->revision != 0 && origin.revision > fields_->revision;
  }
  // A copy from an unknown path is withheld only from keys.
  bool WasRead(std::string_view role) const {
    return former_ != nullptr &&
           (is_for_key_ ? former_->reads.contains(role) : former_->known_roles.contains(role));
  }
  // A write of a record without a weight keeps the former one, so no item is sure to be free of it.
  bool HadWeights() const { return WasRead("weight") || WasRead("order"); }
  // An empty `tag` stands for any.
  bool WasTagRead(std::string_view tag) const;
  bool MayHoldFormerRead(const ItemView& item, const Origin& origin, std::string_view role) const;
  bool WasDetailRead(std::string_view name) const;
  // Whether an edit of unknown source may have put such a path under this name.
  bool IsCopiedDetail(const Origin& origin, std::string_view name) const;
  bool HasPresentText(const ItemView& item, size_t* steps) const;
  // The text that the fields make of the item's record, or else its id.
  std::string PresentTextOf(const ItemView& item) const;
  // Removes from `shown` what earlier fields may have made of a path that is hidden now.
  void CoverFormerReads(const ItemView& item, const Origin& origin, Item* shown) const;
  // The same where no history tells, by comparing the item with what the fields make of its record.
  // Returns whether its weight differs.
  bool CoverDifferences(const ItemView& item, const Origin& origin, Item* shown) const;
  // Removes the edited parts that came from a hidden path. Returns whether the weight is one.
  bool CoverEdits(const ItemView& item, const Origin& origin, Item* shown) const;

  // Null if they have no `hidden`, `search` or `order`, and no item needs `interim_`.
  std::shared_ptr<const RecordRules> fields_;
  PathSet hidden_;
  bool is_for_key_ = false;                    // only with those
  std::shared_ptr<const FormerReads> former_;  // null if there are none
  bool shows_details_ = true;                  // see Provenance
  uint64_t known_from_ = UINT64_MAX;           // see FieldsHistory::FirstRevision
  std::shared_ptr<const Veil> interim_;
  uint64_t interim_end_ = 0;
  bool cuts_values_ = false;  // those of the items that need `interim_` may be whole records
};

}  // namespace trifecta

// What searches show of an item. This alone decides it, for every route.
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "net/record/fields.h"
#include "storage/base/item.h"

namespace trifecta::net {

// Immutable, and cheap to copy.
class Veil {
 public:
  // That of a collection without fields.
  Veil() = default;
  // `is_for_key`: the searches are those of visitors.
  Veil(const Mapping& mapping, bool is_for_key);

  bool hides_weights() const {
    return is_for_key_ && (!fields_->order.empty() || Hides({&fields_->weight, 1}));
  }
  // Searching by distance would reveal a hidden location.
  bool refuses_locations() const { return is_for_key_ && Hides(fields_->members[kLocationMember]); }
  bool hides_any() const { return fields_ != nullptr && !fields_->hidden.empty(); }
  bool HidesTag(std::string_view tag) const;

  // The item as searches show it, without its record. Nothing if they show all of its members.
  std::optional<Item> Cover(const ItemView& item) const;

 private:
  bool Hides(std::span<const std::string> paths) const;
  std::string ShownValue(std::string_view value) const;

  std::shared_ptr<const Fields> fields_;  // null if they have no `hidden`, `search` or `order`
  bool is_for_key_ = false;               // only with those
};

}  // namespace trifecta::net

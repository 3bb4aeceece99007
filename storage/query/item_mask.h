// Keeps a search from matching parts of items that its caller must not learn about. The index still
// has those parts, so it only finds candidates, and proves no match.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "storage/base/item.h"

namespace trifecta::storage {

class Clauses;

// Immutable and thread-safe.
class ItemMask {
 public:
  enum class Verdict : uint8_t { kWhole, kMasked, kRejected };

  virtual ~ItemMask() = default;

  // After kMasked, `body` has the text, aliases and details to match in place of the item's own. It
  // only lacks words, and each of its words keeps its place. Adds its work to `steps`.
  virtual Verdict Apply(const ItemView& item, Value* body, size_t* steps) const = 0;
  // Whether Apply can return kRejected.
  virtual bool may_reject() const = 0;
  // The items that pass these are whole, so the index can prove their matches. May be null.
  virtual const Clauses* whole_items() const = 0;
  // For the encoding of a plan.
  virtual std::string_view bytes() const = 0;
};

}  // namespace trifecta::storage

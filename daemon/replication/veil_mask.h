// The mask of a key's search, while items of earlier fields may hold a path that is hidden now. A
// plan carries its settings, so that each searcher makes the same one.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "storage/query/clause.h"
#include "storage/query/item_mask.h"
#include "storage/record/fields_setting.h"
#include "storage/record/veil.h"

namespace trifecta::replication {

class VeilMask final : public storage::ItemMask {
 public:
  static constexpr size_t kBytesMax = 2 * kSettingBytesMax + 64;

  // With `rejects`, it also rejects the items whose tags or location may hold such a path.
  VeilMask(const Mapping& mapping, std::string_view history, bool rejects);
  // Null if the bytes are malformed.
  static std::shared_ptr<const VeilMask> Decode(std::string_view bytes);

  Verdict Apply(const ItemView& item, Value* body, size_t* steps) const override;
  bool may_reject() const override { return rejects_; }
  const storage::Clauses* whole_items() const override {
    return whole_items_ ? &*whole_items_ : nullptr;
  }
  std::string_view bytes() const override { return bytes_; }

 private:
  const Veil veil_;
  const bool rejects_;
  std::string bytes_;
  std::optional<storage::Clauses> whole_items_;
};

// The items that pass these hold a former read only in parts that a write has edited.
std::vector<storage::Clause> ClausesOfCleanItems(const Veil& veil);

}  // namespace trifecta::replication

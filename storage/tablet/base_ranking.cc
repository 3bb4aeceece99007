#include "storage/tablet/base_ranking.h"

#include "storage/base/key.h"
#include "storage/tablet/base_cursor.h"

namespace trifecta::storage {

Status BaseRanking::FindOwn(uint32_t base, std::string_view word, Lookup* found) const {
  // Its label is 0, and it is the first of its bucket.
  if (!file_.array_.HasChild(base, 0)) return Status::Ok();
  const TrieValue value = file_.array_.Child(base, 0);
  if (!value.is_leaf()) return Damaged("an end-of-word node has children");
  BaseCursor cursor(&file_);
  if (!cursor.Append(0, word) ||
      !cursor.EnterBucket(value.payload(), static_cast<uint32_t>(word.size())) ||
      !cursor.DecodeNext()) {
    return cursor.status_;
  }
  if (cursor.word() == word) *found = Lookup(cursor.state());
  return Status::Ok();
}

bool BaseRanking::MayHaveLeads() const {
  const TrieValue root(file_.header_.root);
  uint32_t base = 0;
  std::string_view bytes;
  if (root.is_leaf() || !NodeOf(root, &base, &bytes)) return true;
  return bytes.empty() ? file_.array_.FirstChild(base) < kFirstDefaultKey.front() : HasLead(bytes);
}

bool BaseRanking::FindBestList(uint32_t base, BestList* list) const {
  const size_t slots = file_.SectionBytes(kBestTable) / sizeof(BestSlot);
  if (slots == 0) return false;
  size_t at = BestSlotOf(base, slots);
  for (size_t looks = 0; looks < slots; ++looks, at = at + 1 == slots ? 0 : at + 1) {
    const auto slot = LoadFixed<BestSlot>(file_.Section(kBestTable) + at * sizeof(BestSlot));
    if (slot.list == kNoBestList) return false;
    if (slot.base != base) continue;
    const uint64_t bytes = file_.SectionBytes(kBestLists);
    const uint64_t from = std::min<uint64_t>(slot.list, bytes);
    *list =
        BestList({reinterpret_cast<const char*>(file_.Section(kBestLists)) + from, bytes - from});
    return true;
  }
  return false;
}

}  // namespace trifecta::storage

#include "daemon/replication/veil_mask.h"

#include <cassert>
#include <utility>

#include "daemon/replication/mutation.h"
#include "storage/base/coding.h"

namespace trifecta::replication {

std::vector<storage::Clause> ClausesOfCleanItems(const Veil& veil) {
  using storage::Clause;
  Clause clean{Clause::kAnyMark};
  for (const uint64_t revision : veil.CleanRevisions())
    clean.strings.push_back(RevisionMark(revision));
  return {clean, Clause::HasMark(kRecordMark), Clause::LacksMark(kFailedMark)};
}

VeilMask::VeilMask(const Mapping& mapping, std::string_view history, bool rejects)
    : veil_(mapping, true, {history, true}), rejects_(rejects), bytes_(1, rejects ? '\1' : '\0') {
  PutBytes(&bytes_, history);
  bytes_.append(MergeSettings{0, mapping}.Encode().bytes());
  if (rejects || (veil_.MatchesFormerRead() && !veil_.MasksOnlyStaleItems())) return;
  std::vector<storage::Clause> whole;
  if (veil_.MatchesFormerRead()) whole = ClausesOfCleanItems(veil_);
  if (veil_.interim() != nullptr)
    whole.push_back(storage::Clause::HasMark(RevisionMark(mapping.revision)));
  if (!whole.empty()) whole_items_ = *storage::Clauses::Of(std::move(whole));
}

std::shared_ptr<const VeilMask> VeilMask::Decode(std::string_view bytes) {
  if (bytes.empty() || static_cast<uint8_t>(bytes[0]) > 1) return nullptr;
  Decoder from(bytes.substr(1));
  const std::string_view history = from.Bytes(from.Varint());
  if (!from.ok()) return nullptr;
  const Value settings(from.rest());
  return std::make_shared<const VeilMask>(MergeSettings::Decode(settings).mapping, history,
                                          bytes[0] == 1);
}

VeilMask::Verdict VeilMask::Apply(const ItemView& item, Value* body, size_t* steps) const {
  constexpr size_t kItemSteps = 100, kBytesPerStep = 8;
  *steps += kItemSteps + item.details().size() / kBytesPerStep;
  if (rejects_ && veil_.MayFilterByFormerRead(item)) return Verdict::kRejected;
  const std::optional<Item> masked = veil_.Mask(item, steps);
  if (!masked) return Verdict::kWhole;
  assert(masked->field(kDetailsMember.number).size() == item.details().size());
  *body = EncodeItem(*masked);
  return Verdict::kMasked;
}

}  // namespace trifecta::replication

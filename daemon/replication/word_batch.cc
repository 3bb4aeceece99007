#include "daemon/replication/word_batch.h"

#include <bit>

#include "storage/base/hash.h"

namespace trifecta::replication {

WordBatch::WordBatch(Mutations mutations) : sources_(mutations.size()) {
  size_t bytes = 0;
  for (const Mutation& mutation : mutations) bytes += mutation.key.size();
  bytes_.reserve(bytes);
  writes_.reserve(mutations.size());
  // Open addressing, half full at most: each place holds a word's number plus 1, or 0.
  const size_t places = std::bit_ceil(2 * mutations.size() + 1);
  std::vector<uint32_t> table(places);
  for (size_t i = 0; i < mutations.size(); ++i) {
    const Mutation& given = mutations[i];
    const uint64_t weight = given.kind == MutationKind::kPut ? given.weight : 0;
    size_t at = HashBytes(given.key) & (places - 1);
    while (table[at] != 0 && word(table[at] - 1) != given.key) at = (at + 1) & (places - 1);
    if (table[at] != 0) {
      Write& write = writes_[table[at] - 1];
      sources_[i] = {table[at] - 1, write.kind, given.client};
      write = {given.kind, write.end, weight == kNoWeight ? write.weight : weight, given.value};
      continue;
    }
    bytes_.append(given.key);
    writes_.push_back({given.kind, static_cast<uint32_t>(bytes_.size()), weight, given.value});
    table[at] = static_cast<uint32_t>(writes_.size());
    sources_[i] = {table[at] - 1, std::nullopt, given.client};
  }
}

bool WordBatch::RemoveAbandoned(std::vector<uint32_t>* words, std::vector<bool>* abandoned) const {
  DepartureCheck clients;
  std::vector<bool> is_deserted;
  for (const Source& source : sources_) {
    if (!clients.HasGone(source.client)) continue;
    is_deserted.resize(size());
    is_deserted[source.word] = true;
  }
  if (is_deserted.empty()) return false;
  std::vector<bool> is_removed(size());
  for (const uint32_t one : *words) is_removed[one] = is_deserted[one];
  if (std::erase_if(*words, [&](uint32_t one) -> bool { return is_removed[one]; }) == 0)
    return false;
  abandoned->resize(sources_.size());
  for (size_t i = 0; i < sources_.size(); ++i) {
    if (is_removed[sources_[i].word]) (*abandoned)[i] = true;
  }
  return true;
}

}  // namespace trifecta::replication

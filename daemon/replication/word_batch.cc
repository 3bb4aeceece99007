#include "daemon/replication/word_batch.h"

#include <bit>

#include "storage/base/hash.h"

namespace trifecta::replication {

WordBatch::WordBatch(Mutations mutations) : follows_(mutations.size()) {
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
      follows_[i] = write.kind;
      write = {given.kind, write.end, weight == kNoWeight ? write.weight : weight, given.value};
      continue;
    }
    bytes_.append(given.key);
    writes_.push_back({given.kind, static_cast<uint32_t>(bytes_.size()), weight, given.value});
    table[at] = static_cast<uint32_t>(writes_.size());
  }
}

}  // namespace trifecta::replication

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
    const bool is_put = given.kind == MutationKind::kPut;
    Write next{given.kind,
               given.yields_to_block(),
               is_put ? given.kept_parts() : WordParts{0},
               false,
               0,
               is_put ? given.weight : 0,
               given.value};
    spares_blocks_ |= next.spares_block;
    size_t at = HashBytes(given.key) & (places - 1);
    while (table[at] != 0 && word(table[at] - 1) != given.key) at = (at + 1) & (places - 1);
    if (table[at] != 0) {
      Write& write = writes_[table[at] - 1];
      sources_[i] = {table[at] - 1, write.kind, given.client};
      next.end = write.end;
      if (next.weight == kNoWeight) next.weight = write.weight;
      if (next.kept != 0) next.value = WithPartsOf(next.kept, write.value, next.value);
      next.kept &= write.kept;
      write = std::move(next);
      continue;
    }
    bytes_.append(given.key);
    next.end = static_cast<uint32_t>(bytes_.size());
    writes_.push_back(std::move(next));
    table[at] = static_cast<uint32_t>(writes_.size());
    sources_[i] = {table[at] - 1, std::nullopt, given.client};
  }
  for (Write& write : writes_) {
    write.is_partial = write.kept != 0;
    // Only a part that is removed needs a mark in the value.
    if (write.kept == 0 || write.kept == kBothParts || !write.value.empty()) continue;
    WordState state = WordState::Added({1, 0}, kNoWeight);
    KeepParts(write.kept, WordState(), &state);
    write.value = std::move(state.value);
  }
}

void WordBatch::KeepBlock(uint32_t i) {
  writes_[i].kind = MutationKind::kBlock;
  has_met_block_ = true;
}

std::vector<bool> WordBatch::MetBlocks() const {
  std::vector<bool> met(has_met_block_ ? sources_.size() : 0);
  for (size_t i = 0; i < met.size(); ++i) {
    const Write& write = writes_[sources_[i].word];
    met[i] = write.spares_block && write.kind == MutationKind::kBlock;
  }
  return met;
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

#include "daemon/collections/block_list.h"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

#include "daemon/update/update.h"
#include "storage/base/key.h"
#include "storage/base/remembered.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// Index entries that are read at a time: at most 5 MB.
constexpr size_t kBlockPageEntries = 1'000;

std::vector<std::string_view> ViewsOf(const std::vector<std::string>& keys) {
  return {keys.begin(), keys.end()};
}

}  // namespace

std::string BlockList::IndexKey(std::string_view key) const {
  return StrCat(LeadOfBlocks(lead_), TextOf(key));
}

struct BlockList::Earlier {
  std::vector<std::string> index_keys;
  std::vector<Lookup> states;
  std::vector<Lookup> contents;  // the state, or what the block remembers
};

Result<BlockList::Earlier> BlockList::ReadEarlier(std::span<const std::string_view> keys) {
  constexpr size_t kBytesMax = kPageBytesMax / 2;  // what is read is then written in one message
  Result<std::vector<Lookup>> states = coordinator_->FirstStates(keys, kBytesMax, options_);
  if (!states.ok()) return states.status();
  std::vector<std::string> index;
  for (const std::string_view key : keys.first(states->size())) index.push_back(IndexKey(key));
  Result<std::vector<Lookup>> contents =
      coordinator_->FirstStates(ViewsOf(index), kBytesMax, options_);
  if (!contents.ok()) return contents.status();
  states->resize(contents->size());
  for (size_t i = 0; i < states->size(); ++i) {
    if (!(*states)[i].blocked) (*contents)[i] = (*states)[i];
    if (IsRememberedAbsence((*contents)[i].value)) (*contents)[i] = {};
    if (Lookup own = RememberedBy((*states)[i]); own.known) (*contents)[i] = std::move(own);
  }
  return Earlier{std::move(index), std::move(*states), std::move(*contents)};
}

Status BlockList::VisitContents(std::span<const std::string_view> keys,
                                const std::function<Status(size_t i, Lookup state)>& visit) {
  std::vector<size_t> places;
  std::vector<std::string> index;
  TRIFECTA_RETURN_IF_ERROR(
      coordinator_->VisitStates(keys, options_, [&](size_t i, const Lookup& state) {
        if (!state.blocked) return visit(i, state);
        if (Lookup own = RememberedBy(state); own.known) return visit(i, std::move(own));
        places.push_back(i);
        index.push_back(IndexKey(keys[i]));
        return Status::Ok();
      }));
  return coordinator_->VisitStates(ViewsOf(index), options_, [&](size_t i, const Lookup& indexed) {
    return visit(places[i], IsRememberedAbsence(indexed.value) ? Lookup() : indexed);
  });
}

Status BlockList::Write(Mutations mutations, std::vector<MutationResult>* written) {
  const Result<std::vector<Mutation>> completed = Prepare(mutations);
  if (!completed.ok()) return completed.status();
  TRIFECTA_RETURN_IF_ERROR(coordinator_->WriteAndWait(*completed, options_, written));
  return AfterPartStored(RepeatOvertaken(mutations));
}

// A block keeps the version that it has read, so a plain write that arrives between its read and
// its write supersedes it. Once the block is stored, such a write meets it.
Status BlockList::RepeatOvertaken(Mutations mutations) {
  constexpr int kAttemptsMax = 8;
  std::unordered_map<std::string_view, bool> ends_blocked;
  for (const Mutation& one : mutations) {
    if (ChangesBlock(one.kind))
      ends_blocked[one.key] = one.kind == MutationKind::kBlock && one.keeps_block();
  }
  std::vector<Mutation> blocks;
  for (const auto& [key, is_blocked] : ends_blocked) {
    if (is_blocked)
      blocks.push_back({.kind = MutationKind::kBlock,
                        .key = key,
                        .client = mutations[0].client,
                        .keeps = kBothParts | replication::kKeepsBlockAndAbsence});
  }
  if (options_.consistency == Consistency::kOne) return Status::Ok();
  for (int attempts = 0; attempts < kAttemptsMax; ++attempts) {
    std::vector<Mutation> overtaken;
    TRIFECTA_RETURN_IF_ERROR(
        coordinator_->VisitStates(KeysOf(blocks), options_, [&](size_t i, const Lookup& state) {
          if (!state.blocked) overtaken.push_back(blocks[i]);
          return Status::Ok();
        }));
    if (overtaken.empty()) return Status::Ok();
    blocks = std::move(overtaken);
    const Result<std::vector<Mutation>> completed = Prepare(blocks);
    if (!completed.ok()) return completed.status();
    std::vector<MutationResult> written;
    TRIFECTA_RETURN_IF_ERROR(coordinator_->WriteAndWait(*completed, options_, &written));
  }
  return {StatusCode::kUnavailable, "other writes keep overtaking the block; repeat it"};
}

Result<std::vector<Mutation>> BlockList::Prepare(Mutations mutations) {
  std::unordered_map<std::string_view, size_t> places;  // in `keys`
  std::vector<std::string_view> keys;
  for (const Mutation& one : mutations) {
    if ((ChangesBlock(one.kind) || one.spares_block) &&
        places.try_emplace(one.key, keys.size()).second)
      keys.push_back(one.key);
  }
  std::vector<Mutation> completed(mutations.begin(), mutations.end());
  for (size_t done = 0; done < keys.size();) {
    Result<Earlier> earlier = ReadEarlier(std::span(keys).subspan(done));
    if (!earlier.ok()) return earlier.status();
    const auto place_of = [&](std::string_view key) {
      const auto place = places.find(key);
      return place == places.end() || place->second < done ? SIZE_MAX : place->second - done;
    };
    TRIFECTA_RETURN_IF_ERROR(WriteIndex(completed, place_of, &*earlier));
    done += earlier->states.size();
  }
  return completed;
}

// A dry run tells what each block will hide, which the index must have first.
Status BlockList::WriteIndex(std::span<Mutation> mutations,
                             const std::function<size_t(std::string_view key)>& place_of,
                             Earlier* earlier) {
  std::vector<Mutation> index;
  for (Mutation& one : mutations) {
    const size_t place = place_of(one.key);
    if (place >= earlier->states.size()) continue;
    Lookup& state = earlier->states[place];
    const Lookup& indexed = earlier->contents[place];
    const bool is_only_indexed = state.blocked && state.value.empty() && indexed.live();
    MutationResult unused;
    if (is_only_indexed && one.spares_block) {
      index.push_back({MutationKind::kRemember, one.key, indexed.weight, indexed.value});
      ApplyUpdate(index.back(), 0, &state, &unused);
    } else if (is_only_indexed && ChangesBlock(one.kind)) {
      if (one.weight == kNoWeight) one.weight = indexed.weight;
      one.value = replication::GivenValueOr(one, indexed.value);
      one.keeps &= replication::kKeepsBlockAndAbsence;  // it names all parts now
    }
    if (!ApplyUpdate(one, 0, &state, &unused) || !state.blocked) continue;
    const WordState hidden = IndexedContents(RememberedBy(state));
    index.push_back({MutationKind::kPut, earlier->index_keys[place], hidden.weight, hidden.value});
  }
  std::vector<MutationResult> written;
  return index.empty() ? Status::Ok() : coordinator_->WriteAndWait(index, options_, &written);
}

Result<size_t> BlockList::KeepBlocks(bool changes_items, MutationBatch* batch) {
  const Mutations all = batch->all();
  const auto spares = [changes_items](const Mutation& one) {
    return changes_items || one.keeps_block();
  };
  const auto must_know = [&spares](const Mutation& one) {
    if (spares(one)) return CanSpareBlock(one.kind);
    return one.kind == MutationKind::kPut || one.kind == MutationKind::kDelete;
  };
  if (std::ranges::none_of(all, must_know)) return 0;
  Result<std::unordered_set<std::string_view>> blocked = Find(all);
  if (!blocked.ok()) return blocked.status();
  std::vector<bool> skipped;
  for (size_t i = 0; i < all.size(); ++i) {
    if (all[i].kind == MutationKind::kBlock) {
      blocked->insert(all[i].key);
    } else if (ChangesBlock(all[i].kind)) {
      blocked->erase(all[i].key);
    } else if (!blocked->empty() && must_know(all[i]) && blocked->contains(all[i].key)) {
      if (spares(all[i])) {
        batch->at(i).spares_block = true;
        continue;
      }
      skipped.resize(all.size());
      skipped[i] = true;
    }
  }
  if (!skipped.empty()) batch->Remove(skipped);
  return all.size() - batch->size();
}

Result<std::unordered_set<std::string_view>> BlockList::Find(Mutations mutations) {
  std::unordered_set<std::string_view> blocked;
  CallOptions options = options_;
  options.consistency = std::min(options.consistency, Consistency::kQuorum);
  const Result<SearchResult> index = coordinator_->SearchAndWait(
      {.prefix = LeadOfBlocks(lead_), .limit = kBlockPageEntries, .bytes_max = kPageBytesMax},
      options);
  if (index.ok() && index->page.empty()) return blocked;

  // If the index is long or unavailable, the words' own partitions are asked about all of them.
  const bool is_whole = index.ok() && !index->plan.HasMoreAfter(index->page);
  std::unordered_set<std::string_view> listed;
  for (size_t i = 0; is_whole && i < index->page.size(); ++i) {
    listed.insert(TextOf(index->page.word(i)));
  }
  std::vector<std::string_view> candidates;
  for (const Mutation& one : mutations) {
    if (!is_whole || listed.contains(TextOf(one.key))) candidates.push_back(one.key);
  }
  TRIFECTA_RETURN_IF_ERROR(
      coordinator_->VisitStates(candidates, options, [&](size_t i, const Lookup& state) {
        if (state.blocked) blocked.insert(candidates[i]);
        return Status::Ok();
      }));
  return blocked;
}

template <typename Visit>
Status BlockList::VisitIndex(std::string_view prefix, std::string after, const Visit& visit) {
  for (bool end = false; !end;) {
    const Result<SearchResult> index =
        coordinator_->SearchAndWait({.prefix = IndexKey(prefix),
                                     .after = {after.empty() ? "" : IndexKey(after)},
                                     .limit = kBlockPageEntries,
                                     .values = true,
                                     .bytes_max = kPageBytesMax},
                                    options_);
    if (!index.ok()) return index.status();
    const storage::Page& page = index->page;
    end = !index->plan.HasMoreAfter(page);
    std::vector<std::string> keys;
    for (size_t i = 0; i < page.size(); ++i) keys.push_back(StrCat(lead_, TextOf(page.word(i))));
    bool wants_more = true;
    TRIFECTA_RETURN_IF_ERROR(
        coordinator_->VisitStates(ViewsOf(keys), options_, [&](size_t i, const Lookup& state) {
          wants_more = wants_more && visit(keys[i], page.state(i), state);
          return Status::Ok();
        }));
    if (!wants_more) break;
    if (!end) after = TextOf(keys.back());
  }
  return Status::Ok();
}

Result<storage::Page> BlockList::List(std::string_view prefix, std::string after, size_t limit) {
  storage::Page blocks;
  if (limit == 0) return blocks;
  size_t bytes = 0;
  const auto add = [&](std::string_view key, const WordState& indexed, const Lookup& state) {
    const Lookup own = RememberedBy(state);
    if (!state.blocked) return true;
    blocks.Add({key, own.known ? IndexedContents(own) : indexed});
    blocks.set_cut((bytes += blocks.entry_bytes(blocks.size() - 1)) > kPageBytesMax);
    return blocks.size() < limit && !blocks.is_cut();
  };
  TRIFECTA_RETURN_IF_ERROR(VisitIndex(prefix, std::move(after), add));
  return blocks;
}

Result<uint64_t> BlockList::CountStale(const RecordRules& fields) {
  uint64_t stale = 0;
  const auto count = [&](std::string_view /*key*/, const WordState& indexed, const Lookup& state) {
    if (replication::HasStaleItem(indexed, fields) ||
        (state.blocked && replication::HasStaleItem(state, fields)))
      ++stale;
    return true;
  };
  TRIFECTA_RETURN_IF_ERROR(VisitIndex("", "", count));
  return stale;
}

template <typename Visit>
Status BlockList::VisitBlocksOf(const std::string& other_lead, const Visit& visit) {
  BlockList other(coordinator_, other_lead, options_);
  for (std::string after;;) {
    const Result<storage::Page> page = other.List("", after, kBlockPageEntries);
    if (!page.ok() || page->empty()) return page.status();
    MutationBatch blocks;
    for (size_t i = 0; i < page->size(); ++i) {
      const Entry entry = page->entry(i);
      blocks.Add(lead_, {MutationKind::kBlock, TextOf(entry.word), entry.weight, entry.value});
    }
    TRIFECTA_RETURN_IF_ERROR(visit(blocks.all()));
    after = TextOf(blocks.all().back().key);
  }
}

Status BlockList::BlockAt(Version version, Mutations blocks, const WriteFlags& write) {
  const Result<Earlier> earlier = ReadEarlier(KeysOf(blocks));
  if (!earlier.ok()) return earlier.status();
  std::unordered_set<std::string_view> seen;
  std::vector<Mutation> index;
  std::vector<Entry> flags;
  for (size_t i = 0; i < earlier->states.size(); ++i) {
    if (!seen.insert(blocks[i].key).second) continue;
    const Lookup& state = earlier->states[i];
    if (state.blocked && state.version >= version) {
      flags.emplace_back(blocks[i].key, state);  // it may not be on a quorum yet
      continue;
    }
    flags.emplace_back(blocks[i].key,
                       WordState::Blocked(std::max(version, Version{state.version.time + 1, 0})));
    const Lookup& own = earlier->contents[i];
    const WordState hidden =
        own.live() ? WordState(own) : WordState::Added({}, blocks[i].weight, blocks[i].value);
    index.push_back({MutationKind::kPut, earlier->index_keys[i], hidden.weight, hidden.value});
  }
  if (std::vector<MutationResult> written; !index.empty()) {
    TRIFECTA_RETURN_IF_ERROR(coordinator_->WriteAndWait(index, options_, &written));
  }
  TRIFECTA_RETURN_IF_ERROR(write(flags));
  const Mutations rest = blocks.subspan(earlier->states.size());
  return rest.empty() ? Status::Ok() : BlockAt(version, rest, write);
}

Status BlockList::CopyFrom(const std::string& other_lead, Version version, const WriteFlags& write,
                           bool with_contents) {
  return VisitBlocksOf(other_lead, [&](Mutations blocks) {
    std::vector<Mutation> bare;
    for (const Mutation& one : with_contents ? Mutations() : blocks)
      bare.push_back({one.kind, one.key});
    return BlockAt(version, with_contents ? blocks : Mutations(bare), write);
  });
}

Result<BlockList::StateCounts> BlockList::CountStatesOf(const std::string& other_lead) {
  StateCounts counts;
  TRIFECTA_RETURN_IF_ERROR(VisitBlocksOf(other_lead, [&](Mutations blocks) {
    return coordinator_->VisitStates(KeysOf(blocks), options_,
                                     [&](size_t /*i*/, const Lookup& state) {
                                       counts.blocked += state.blocked ? 1 : 0;
                                       counts.live += state.live() ? 1 : 0;
                                       return Status::Ok();
                                     });
  }));
  return counts;
}

}  // namespace trifecta::daemon

#include "daemon/coordinator/block_list.h"

#include <algorithm>
#include <unordered_set>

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

// The weights and values of a write: those that a list gives, or else those of earlier states.
struct Contents {
  void Add(const WordList& list, size_t i, const Lookup& earlier) {
    const bool keeps_weight = list.weight(i) == kNoWeight && earlier.live();
    weights.push_back(keeps_weight ? earlier.weight : list.weight(i));
    values.push_back(list.value(i).empty() ? earlier.value : list.value(i));
  }

  std::vector<uint64_t> weights;
  std::vector<Value> values;
};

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
  std::vector<std::string> index;
  for (const std::string_view key : keys) index.push_back(IndexKey(key));
  Result<std::vector<Lookup>> states = coordinator_->States(keys, options_);
  if (!states.ok()) return states.status();
  Result<std::vector<Lookup>> contents = coordinator_->States(ViewsOf(index), options_);
  if (!contents.ok()) return contents.status();
  for (size_t i = 0; i < keys.size(); ++i) {
    if (!(*states)[i].blocked) (*contents)[i] = (*states)[i];
    if (Lookup own = RememberedBy((*states)[i]); own.known) (*contents)[i] = std::move(own);
  }
  return Earlier{std::move(index), std::move(*states), std::move(*contents)};
}

Status BlockList::Update(WriteKind kind, const WordList& list, const Earlier& earlier,
                         std::vector<Written>* written) {
  Contents contents;
  for (size_t i = 0; i < list.words.size(); ++i) {
    const bool is_plain_block = earlier.states[i].blocked && earlier.states[i].value.empty();
    contents.Add(list, i, is_plain_block ? earlier.contents[i] : Lookup());
  }
  return coordinator_->WriteAndWait(kind, {list.words, contents.weights, contents.values}, options_,
                                    written);
}

Status BlockList::Block(const WordList& list, std::vector<Written>* written) {
  const Result<Earlier> earlier = ReadEarlier(list.words);
  if (!earlier.ok()) return earlier.status();
  Contents contents;
  for (size_t i = 0; i < list.words.size(); ++i) {
    contents.Add(list, i, earlier->contents[i]);
    if (contents.weights.back() == kNoWeight) contents.weights.back() = 0;
  }
  TRIFECTA_RETURN_IF_ERROR(coordinator_->WriteAndWait(
      WriteKind::kAdd, {ViewsOf(earlier->index_keys), contents.weights, contents.values}, options_,
      written));
  if (UsesUpdates()) return Update(WriteKind::kBlockAndRemember, list, *earlier, written);
  TRIFECTA_RETURN_IF_ERROR(
      coordinator_->WriteAndWait(WriteKind::kBlock, {list.words}, options_, written));
  for (Written& one : *written) one.blocked = true;
  return Status::Ok();
}

Status BlockList::Unblock(const WordList& list, replication::CollectionType type,
                          std::vector<Written>* written) {
  const Result<Earlier> earlier = ReadEarlier(list.words);
  if (!earlier.ok()) return earlier.status();
  if (UsesUpdates()) {
    const bool has_items = type == replication::CollectionType::kItems;
    return Update(has_items ? WriteKind::kUnblockItem : WriteKind::kUnblockWord, list, *earlier,
                  written);
  }
  std::vector<std::string_view> added, lifted;
  std::vector<size_t> places;  // of `added` in the list
  Contents contents;
  for (size_t i = 0; i < list.words.size(); ++i) {
    if (type == replication::CollectionType::kItems && list.value(i).empty() &&
        earlier->contents[i].value.empty()) {
      if (earlier->states[i].blocked) lifted.push_back(list.words[i]);
      continue;
    }
    added.push_back(list.words[i]);
    places.push_back(i);
    // A live word keeps its value, so that repeating the request does not lose what it restored.
    contents.Add(list, i, earlier->contents[i]);
    if (earlier->states[i].live()) contents.weights.back() = list.weight(i);
  }
  std::vector<Written> each;
  if (!lifted.empty()) {
    TRIFECTA_RETURN_IF_ERROR(
        coordinator_->WriteAndWait(WriteKind::kDelete, {lifted}, options_, &each));
  }
  if (!added.empty()) {
    TRIFECTA_RETURN_IF_ERROR(coordinator_->WriteAndWait(
        WriteKind::kAdd, {added, contents.weights, contents.values}, options_, &each));
  }
  written->assign(list.words.size(), {.existed = true});
  for (size_t i = 0; i < places.size(); ++i) (*written)[places[i]] = each[i];
  return Status::Ok();
}

Result<std::vector<bool>> BlockList::Find(std::span<const std::string_view> keys) {
  std::vector<bool> blocked;
  if (!coordinator_->CheckHasCollections().ok()) return blocked;
  CallOptions options = options_;
  options.consistency = std::min(options.consistency, Consistency::kQuorum);
  const Result<SearchResult> index = coordinator_->SearchAndWait(
      {.prefix = LeadOfBlocks(lead_), .limit = kBlockPageEntries}, options);
  if (index.ok() && index->page.empty()) return blocked;

  // If the index is long or unavailable, the words' own partitions are asked about all of them.
  const bool is_whole = index.ok() && index->page.size() < kBlockPageEntries;
  std::unordered_set<std::string_view> listed;
  for (size_t i = 0; is_whole && i < index->page.size(); ++i) {
    listed.insert(TextOf(index->page.word(i)));
  }
  std::vector<size_t> places;
  std::vector<std::string_view> candidates;
  for (size_t i = 0; i < keys.size(); ++i) {
    if (is_whole && !listed.contains(TextOf(keys[i]))) continue;
    places.push_back(i);
    candidates.push_back(keys[i]);
  }
  const Result<std::vector<Lookup>> states = coordinator_->States(candidates, options);
  if (!states.ok()) return states.status();
  for (size_t i = 0; i < places.size(); ++i) {
    if (!(*states)[i].blocked) continue;
    blocked.resize(keys.size());
    blocked[places[i]] = true;
  }
  return blocked;
}

Result<storage::Page> BlockList::List(std::string_view prefix, std::string after, size_t limit) {
  storage::Page blocks;
  if (!coordinator_->CheckHasCollections().ok()) return blocks;
  for (bool end = false; !end && blocks.size() < limit;) {
    const Result<SearchResult> index =
        coordinator_->SearchAndWait({.prefix = IndexKey(prefix),
                                     .after = {after.empty() ? "" : IndexKey(after)},
                                     .limit = kBlockPageEntries,
                                     .values = true},
                                    options_);
    if (!index.ok()) return index.status();
    const storage::Page& page = index->page;
    end = page.size() < kBlockPageEntries;
    std::vector<std::string> keys;
    for (size_t i = 0; i < page.size(); ++i) keys.push_back(StrCat(lead_, TextOf(page.word(i))));
    const Result<std::vector<Lookup>> states = coordinator_->States(ViewsOf(keys), options_);
    if (!states.ok()) return states.status();
    for (size_t i = 0; i < page.size() && blocks.size() < limit; ++i) {
      if (!(*states)[i].blocked) continue;
      const Lookup own = RememberedBy((*states)[i]);
      blocks.Add({keys[i], own.known ? own : page.state(i)});
    }
    if (!end) after = TextOf(keys.back());
  }
  return blocks;
}

template <typename Visit>
Status BlockList::VisitBlocksOf(const std::string& other_lead, const Visit& visit) {
  BlockList other(coordinator_, other_lead, options_);
  for (std::string after;;) {
    const Result<storage::Page> page = other.List("", after, kBlockPageEntries);
    if (!page.ok() || page->empty()) return page.status();
    std::vector<std::string> keys;
    for (size_t i = 0; i < page->size(); ++i) keys.push_back(StrCat(lead_, TextOf(page->word(i))));
    TRIFECTA_RETURN_IF_ERROR(visit(ViewsOf(keys), *page));
    after = TextOf(keys.back());
  }
}

Status BlockList::BlockAt(Version version, const WordList& list, const WriteFlags& write) {
  const Result<Earlier> earlier = ReadEarlier(list.words);
  if (!earlier.ok()) return earlier.status();
  std::unordered_set<std::string_view> seen;
  std::vector<std::string_view> index;
  Contents contents;
  std::vector<Entry> flags;
  for (size_t i = 0; i < list.words.size(); ++i) {
    if (!seen.insert(list.words[i]).second) continue;
    const Lookup& state = earlier->states[i];
    if (state.blocked && state.version >= version) {
      flags.emplace_back(list.words[i], state);  // it may not be on a quorum yet
      continue;
    }
    flags.emplace_back(list.words[i],
                       WordState::Blocked(std::max(version, Version{state.version.time + 1, 0})));
    index.push_back(earlier->index_keys[i]);
    contents.Add(earlier->contents[i].live() ? WordList() : list, i, earlier->contents[i]);
    if (contents.weights.back() == kNoWeight) contents.weights.back() = 0;
  }
  if (std::vector<Written> written; !index.empty()) {
    TRIFECTA_RETURN_IF_ERROR(coordinator_->WriteAndWait(
        WriteKind::kAdd, {index, contents.weights, contents.values}, options_, &written));
  }
  return write(flags);
}

Status BlockList::CopyFrom(const std::string& other_lead, Version version,
                           const WriteFlags& write) {
  return VisitBlocksOf(other_lead,
                       [&](const std::vector<std::string_view>& keys, const storage::Page& page) {
                         Contents contents;
                         for (size_t i = 0; i < page.size(); ++i)
                           contents.Add({}, i, Lookup(page.state(i)));
                         return BlockAt(version, {keys, contents.weights, contents.values}, write);
                       });
}

Result<uint64_t> BlockList::CountCopiesOf(const std::string& other_lead) {
  uint64_t count = 0;
  TRIFECTA_RETURN_IF_ERROR(VisitBlocksOf(
      other_lead, [&](const std::vector<std::string_view>& keys, const storage::Page&) {
        const Result<std::vector<Lookup>> states = coordinator_->States(keys, options_);
        if (states.ok()) count += std::ranges::count(*states, true, &Lookup::blocked);
        return states.status();
      }));
  return count;
}

}  // namespace trifecta::daemon

#include "daemon/update/write_route.h"

#include <string_view>
#include <unordered_map>

#include "daemon/update/update.h"
#include "storage/base/item.h"

namespace trifecta::replication {
namespace {

// Searches are exact only if every write of a body sets the weight (ranked_scan.h), so an item
// without a weight must read it.
bool NeedsNoRead(const Mutation& mutation) {
  if (mutation.spares_block) return false;
  if (mutation.kind != MutationKind::kPut) return mutation.kind == MutationKind::kDelete;
  return mutation.weight != kNoWeight || !IsItemBody(mutation.value.bytes());
}

}  // namespace

WriteRoute RouteOf(Mutations mutations, Consistency consistency) {
  WriteRoute route = WriteRoute::kPlain;
  for (const Mutation& mutation : mutations) {
    if (NeedsNoRead(mutation)) continue;
    using enum MutationKind;
    const MutationKind kind = mutation.kind;
    const bool may_race = kind == kPut || kind == kDelete || kind == kDerive || kind == kRemember ||
                          ChangesBlock(kind);
    if (consistency != Consistency::kOne || !may_race) return WriteRoute::kLeader;
    route = WriteRoute::kLeaderIfReachable;
  }
  return route;
}

AppliedBatch ApplyToStates(Mutations mutations, std::span<const Lookup> states, uint64_t now) {
  using enum MutationKind;
  AppliedBatch applied;
  CarriedRules rules;
  std::unordered_map<std::string_view, Lookup> latest;
  for (size_t i = 0; i < mutations.size(); ++i) {
    const Mutation& given = mutations[i];
    Lookup& state = latest.try_emplace(given.key, states[i]).first->second;
    const uint64_t weight_read = state.weight;
    if (!ApplyUpdate(given, now, &state, &applied.results.emplace_back(), &rules)) continue;
    Mutation write{state.blocked ? kBlock : kDelete, given.key};
    if (state.live()) {
      write = {kPut, given.key, given.weight, state.value};
      if (given.kind == kPut && given.kept_parts() != 0) {
        write.value = given.value;
        write.keeps = given.kept_parts();
      }
      // The read may be stale, so an unchanged weight is written back only if it must be.
      if (state.weight != weight_read || !NeedsNoRead(write)) write.weight = state.weight;
    }
    write.client = given.client;
    applied.writes.push_back(write);
  }
  return applied;
}

void FillResults(const std::vector<bool>& existed, const std::vector<bool>& abandoned,
                 const std::vector<bool>& met_blocks, std::vector<MutationResult>* results) {
  if (results->empty()) {
    results->reserve(existed.size());
    for (const bool was_live : existed) results->emplace_back().existed = was_live;
    for (size_t i = 0; i < met_blocks.size(); ++i) {
      if (met_blocks[i]) (*results)[i] = {.state = Lookup(WordState::Blocked({}))};
    }
  }
  // If ApplyToStates has left some mutations out, any result may rest on an abandoned one.
  for (size_t i = 0; !abandoned.empty() && i < results->size(); ++i)
    (*results)[i].is_abandoned = abandoned.size() != results->size() || abandoned[i];
}

}  // namespace trifecta::replication

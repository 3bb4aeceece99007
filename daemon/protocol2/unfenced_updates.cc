#include "daemon/protocol2/unfenced_updates.h"

#include <unordered_map>
#include <unordered_set>

#include "daemon/protocol2/increment_sums.h"
#include "daemon/protocol2/increments.h"
#include "daemon/protocol2/inserts.h"
#include "storage/base/item.h"

namespace trifecta::daemon {
namespace {

// After a write that bypassed the replica: the first ballot may have missed it.
Status CheckNoBallots(const CoordinatorParts& parts) {
  if (!parts.local->promises()->in_use()) return Status::Ok();
  return {StatusCode::kUnavailable, std::string(replication::kSwitched)};
}

Status InsertUnfenced(const CoordinatorParts& parts, const WordList& list,
                      const CallOptions& options, const replication::RunOperation& run,
                      std::vector<Written>* written) {
  // Of a word that is given twice, only the first can be inserted.
  std::unordered_set<std::string_view> seen;
  std::vector<replication::WordInsert> words;
  std::vector<size_t> places;
  for (size_t i = 0; i < list.words.size(); ++i) {
    if (!seen.insert(list.words[i]).second) continue;
    words.push_back({list.words[i], list.weight(i), list.value(i)});
    places.push_back(i);
  }
  std::vector<bool> inserted;
  if (const auto alone = parts.EnterIfAlone()) {
    const StoreTimer timer(options);
    TRIFECTA_RETURN_IF_ERROR(parts.local->Insert(words, &inserted));
    TRIFECTA_RETURN_IF_ERROR(CheckNoBallots(parts));
  } else if (const replication::ViewPtr view = parts.gate->view(); view->stamper != view->self) {
    return Status(
               StatusCode::kUnavailable,
               "cannot timestamp the insert: this node's clock skew is too large; use another node")
        .WithNothingDone();
  } else {
    TRIFECTA_RETURN_IF_ERROR(
        replication::ApplyInserts(words, options.DeadlineMillis(), parts.stamper, run, &inserted));
  }
  written->assign(list.words.size(), {.existed = true});
  for (size_t i = 0; i < places.size(); ++i) (*written)[places[i]].existed = !inserted[i];
  return Status::Ok();
}

}  // namespace

Status UpdateUnfenced(const CoordinatorParts& parts, WriteKind kind, const WordList& list,
                      const CallOptions& options, const replication::RunOperation& run,
                      std::vector<Written>* written) {
  TRIFECTA_RETURN_IF_ERROR(options.CheckWanted());
  if (kind == WriteKind::kInsert) return InsertUnfenced(parts, list, options, run, written);
  if (const auto alone = parts.EnterIfAlone()) {
    TRIFECTA_RETURN_IF_ERROR(parts.local->Write(kind, list, options, written));
    return CheckNoBallots(parts);
  }
  const IncrementSums sums(list);
  std::vector<Lookup> before, after;
  TRIFECTA_RETURN_IF_ERROR(
      replication::ApplyIncrements(sums.words(), kind == WriteKind::kIncrementExisting,
                                   options.DeadlineMillis(), parts.stamper, run, &before, &after));
  sums.Answer(before, after, written);
  return Status::Ok();
}

Status CompleteWeights(KeySpace* space, const CallOptions& options, WordList* list,
                       std::vector<uint64_t>* weights) {
  const auto lacks_weight = [list](size_t i) {
    return list->weight(i) == kNoWeight && IsItemBody(list->values[i].bytes());
  };
  std::vector<std::string_view> keys;
  for (size_t i = 0; i < list->values.size(); ++i) {
    if (lacks_weight(i)) keys.push_back(list->words[i]);
  }
  if (keys.empty()) return Status::Ok();
  const Result<std::vector<Lookup>> states = space->States(keys, options);
  if (!states.ok()) return states.status().WithNothingDone();
  std::unordered_map<std::string_view, uint64_t> latest;
  for (size_t i = 0; i < keys.size(); ++i) latest[keys[i]] = (*states)[i].weight;
  for (size_t i = 0; i < list->words.size(); ++i) {
    const auto known = latest.find(list->words[i]);
    weights->push_back(lacks_weight(i) ? known->second : list->weight(i));
    if (known != latest.end() && weights->back() != kNoWeight) known->second = weights->back();
  }
  list->weights = *weights;
  return Status::Ok();
}

}  // namespace trifecta::daemon

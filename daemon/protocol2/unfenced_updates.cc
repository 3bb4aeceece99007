#include "daemon/protocol2/unfenced_updates.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <thread>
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

Status InsertAlone(const CoordinatorParts& parts, std::span<const replication::WordInsert> words,
                   std::vector<bool>* inserted) {
  inserted->assign(words.size(), false);
  std::vector<size_t> left(words.size());
  std::iota(left.begin(), left.end(), 0);
  // A further round is needed only for words with a tombstone above the version.
  for (int round = 0; !left.empty(); ++round) {
    constexpr int kRoundsMax = 5;
    if (round == kRoundsMax) return {StatusCode::kUnavailable, "the word keeps being deleted"};
    const Result<Version> version = parts.stamper->Stamp();
    if (!version.ok()) return version.status();
    std::vector<replication::WordIncrement> inserts;
    for (const size_t i : left) {
      inserts.push_back({words[i].word,
                         0,
                         {},
                         Lookup(WordState::Added(*version, words[i].weight, words[i].value))});
    }
    std::vector<Lookup> before, after;
    const Status applied = parts.local->incrementer()->Apply(inserts, true, &before, &after);
    if (!applied.ok()) return round == 0 ? applied : AfterPartStored(applied);
    std::vector<size_t> overtaken;
    for (size_t i = 0; i < left.size(); ++i) {
      (*inserted)[left[i]] = !before[i].live() && after[i].live();
      if (after[i].live() || after[i].blocked) continue;
      parts.stamper->Observe(after[i].version);
      overtaken.push_back(left[i]);
    }
    left = std::move(overtaken);
  }
  return Status::Ok();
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
    TRIFECTA_RETURN_IF_ERROR(InsertAlone(parts, words, &inserted));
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
  const IncrementSums sums(list);
  const bool existing = kind == WriteKind::kIncrementExisting;
  std::vector<Lookup> before, after;
  if (const auto alone = parts.EnterIfAlone()) {
    const StoreTimer timer(options);
    TRIFECTA_RETURN_IF_ERROR(
        parts.local->incrementer()->Apply(sums.words(), existing, &before, &after));
    TRIFECTA_RETURN_IF_ERROR(CheckNoBallots(parts));
  } else {
    TRIFECTA_RETURN_IF_ERROR(replication::ApplyIncrements(
        sums.words(), existing, options.DeadlineMillis(), parts.stamper, run, &before, &after));
  }
  sums.Answer(before, after, written);
  return Status::Ok();
}

void AwaitUnfencedUpdates(const CoordinatorParts& parts, const CallOptions& options) {
  constexpr std::chrono::milliseconds kDrainTime{1'500};
  const auto now = std::chrono::steady_clock::now();
  std::this_thread::sleep_for(
      std::min(parts.gate->switched_at() + kDrainTime - now, (options.deadline - now) / 2));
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

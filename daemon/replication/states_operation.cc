#include "daemon/replication/states_operation.h"

#include <algorithm>

#include "daemon/replication/read_leases.h"

namespace trifecta::replication {

bool IsComplete(const StatesReply& reply, size_t asked) {
  if (reply.states.size() >= asked) return reply.states.size() == asked;
  size_t bytes = 0;
  for (const Lookup& state : reply.states) bytes += state.value.size();
  return bytes > kStatesValueBytesMax;
}

StatesOperation::StatesOperation(std::span<const std::string_view> words, Millis deadline,
                                 Consistency consistency, const Ballot& ballot)
    : ReadOperation({consistency, deadline}), ballot_(ballot) {
  size_t bytes = 0;
  for (const std::string_view word : words) bytes += word.size();
  bytes_.reserve(bytes);
  for (const std::string_view word : words) {
    bytes_.append(word);
    words_.push_back(std::string_view(bytes_).substr(bytes_.size() - word.size()));
  }
}

void StatesOperation::Begin(Millis now, Actions* actions) {
  std::vector<uint32_t> partition_of;
  partition_of.reserve(words_.size());
  for (const std::string_view word : words_) {
    partition_of.push_back(view().PartitionOfWord(word));
  }
  std::vector<uint32_t> partitions = partition_of;
  std::sort(partitions.begin(), partitions.end());
  partitions.erase(std::unique(partitions.begin(), partitions.end()), partitions.end());
  cover_.Begin(view(), partitions, context().options().consistency);
  words_of_.assign(cover_.sources().size(), {});
  replies_.assign(cover_.sources().size(), {});
  for (size_t source = 0; source < words_of_.size(); ++source) {
    for (uint32_t word = 0; word < words_.size(); ++word) {
      if (cover_.AnswersFor(source, cover_.IndexOf(partition_of[word]))) {
        words_of_[source].push_back(word);
      }
    }
  }
  Go(now, actions);
}

void StatesOperation::Go(Millis now, Actions* actions) {
  const std::vector<size_t> lacking = cover_.Uncoverable();
  if (!lacking.empty()) return Answer(context().TooFew(cover_, lacking.front()));
  if (cover_.IsAnswered()) {
    Merge();
    return OnMerged(now, actions);
  }
  for (const size_t source : cover_.Choose()) {
    StatesRequest request;
    request.ballot = ballot_;
    request.fences = cover_.FencesOf(source);
    for (const uint32_t word : words_of_[source]) request.words.push_back(words_[word]);
    context().Ask(&cover_, source, Encode(request), now, actions);
  }
}

void StatesOperation::TakeReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                                Actions* actions) {
  const size_t source = cover_.Find(id);
  if (source == ReadCover::kNone) return;
  const bool taken = context().Accept(reply, &cover_, source, now, actions, &replies_[source]);
  if (!taken && reply.ok()) {
    met_damage_ |= HasRefusal(*reply, Refusal::kDamaged);
    if (HasRefusal(*reply, Refusal::kNotAdding)) {
      return Answer({StatusCode::kUnavailable, "a replica has promised a later ballot"});
    }
  }
  if (taken && !IsComplete(replies_[source], words_of_[source].size())) cover_.Lost(source);
  if (!context().awaits_view()) Go(now, actions);
}

void StatesOperation::Tick(Millis now, Actions* actions) {
  if (cover_.OnTick(now)) Go(now, actions);
}

// Whether a replica that has not responded holds a read lease.
bool StatesOperation::MissesHolder() const {
  NamedLeases leases;
  for (const StatesReply& reply : replies_) leases.Note(reply.holders, 0);
  const auto is_missed = [&](NodeNumber node) {
    const auto source = std::ranges::find(cover_.sources(), node, &Source::node);
    return leases.EndOf(node) != 0 &&
           (source == cover_.sources().end() || source->state != SourceState::kAnswered);
  };
  return !leases.empty() && std::ranges::any_of(cover_.partitions(), [&](uint32_t partition) {
    return std::ranges::any_of(view().partition(partition).owners, is_missed);
  });
}

void StatesOperation::Merge() {
  states_.assign(words_.size(), {});
  divergent_.clear();
  unsettled_.clear();
  std::vector<bool> told(words_.size()), differs(words_.size()), doubtful(words_.size());
  size_t count = words_.size();
  const bool moves = std::ranges::any_of(cover_.partitions(), [this](uint32_t partition) {
    return !net::OwnersFor(view().partition(partition)).also_write.empty();
  });
  const bool misses_holder = MissesHolder();
  for (size_t source = 0; source < replies_.size(); ++source) {
    if (cover_.source(source).state != SourceState::kAnswered) continue;
    const std::vector<Lookup>& held = replies_[source].states;
    const std::vector<uint32_t>& words = words_of_[source];
    if (held.size() < words.size()) count = std::min<size_t>(count, words[held.size()]);
    for (size_t i = 0; i < held.size(); ++i) {
      Lookup& state = states_[words[i]];
      if (told[words[i]] && held[i] != state) differs[words[i]] = true;
      told[words[i]] = true;
      if (!IsFinalAt(held[i], moves) || (misses_holder && held[i].known)) doubtful[words[i]] = true;
      if (held[i].known) state = state.known ? Lookup(Merged(state, held[i])) : held[i];
    }
  }
  size_t kept = 0;
  for (size_t bytes = 0; kept < count && bytes <= kStatesValueBytesMax; ++kept) {
    bytes += states_[kept].value.size();
    if (differs[kept] || doubtful[kept]) unsettled_.push_back(static_cast<uint32_t>(kept));
    if (differs[kept]) divergent_.push_back(static_cast<uint32_t>(kept));
  }
  states_.resize(kept);
}

Status ReadStates(std::span<const std::string_view> words, Consistency consistency, Millis deadline,
                  const RunOperation& run, std::vector<Lookup>* states,
                  std::vector<uint32_t>* divergent, size_t bytes_max,
                  std::vector<uint32_t>* unsettled) {
  states->clear();
  for (size_t bytes = 0; states->size() < words.size() && bytes <= bytes_max;) {
    const auto first = static_cast<uint32_t>(states->size());
    const auto read =
        std::make_shared<StatesOperation>(words.subspan(first), deadline, consistency);
    TRIFECTA_RETURN_IF_ERROR(run(read));
    TRIFECTA_RETURN_IF_ERROR(read->status());
    states->insert(states->end(), read->states().begin(), read->states().end());
    for (const Lookup& state : read->states()) bytes += state.value.size();
    for (const auto& [places, all] :
         {std::pair(&read->divergent(), divergent), std::pair(&read->unsettled(), unsettled)}) {
      for (size_t i = 0; all != nullptr && i < places->size(); ++i)
        all->push_back(first + (*places)[i]);
    }
  }
  return Status::Ok();
}

}  // namespace trifecta::replication

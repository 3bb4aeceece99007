#include "daemon/replication/states_operation.h"

#include <algorithm>

namespace trifecta::replication {

StatesOperation::StatesOperation(std::span<const std::string_view> words, Millis deadline)
    : ReadOperation({Consistency::kQuorum, deadline, kHedgeDefault}) {
  size_t bytes = 0;
  for (const std::string_view word : words) bytes += word.size();
  bytes_.reserve(bytes);
  for (const std::string_view word : words) {
    bytes_.append(word);
    words_.push_back(std::string_view(bytes_).substr(bytes_.size() - word.size()));
  }
}

void StatesOperation::Begin(Millis now, Actions* actions) {
  began_ = std::min(began_, now);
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
  if (cover_.IsAnswered()) return Merge();
  for (const size_t source : cover_.Choose()) {
    StatesRequest request;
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
  if (taken && replies_[source].states.size() != words_of_[source].size()) cover_.Lost(source);
  if (!context().awaits_view()) Go(now, actions);
}

void StatesOperation::Tick(Millis now, Actions* actions) {
  if (cover_.OnTick(now)) Go(now, actions);
}

void StatesOperation::Merge() {
  states_.assign(words_.size(), {});
  for (size_t source = 0; source < replies_.size(); ++source) {
    if (cover_.source(source).state != SourceState::kAnswered) continue;
    for (size_t i = 0; i < words_of_[source].size(); ++i) {
      const Lookup& told = replies_[source].states[i];
      Lookup& state = states_[words_of_[source][i]];
      if (told.known) state = state.known ? Lookup(Merged(state, told)) : told;
    }
  }
  Answer(Status::Ok());
}

}  // namespace trifecta::replication

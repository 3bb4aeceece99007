#include "daemon/search/ranked_scan.h"

#include "daemon/replication/peer_budget.h"
#include "daemon/replication/states_operation.h"

namespace trifecta::replication {
namespace {

// A reply may end earlier, and the remaining words are then asked again.
constexpr size_t kQuestionWordsMax = 80;

// Whether both name the same words with the same weights, and `values` if those matter.
bool AreSame(const storage::Page& a, const storage::Page& b, bool values) {
  if (a.size() != b.size()) return false;
  for (size_t i = 0; i < a.size(); ++i) {
    if (a.state(i).weight != b.state(i).weight || a.word(i) != b.word(i)) return false;
    if (values && a.state(i).value != b.state(i).value) return false;
  }
  return true;
}

}  // namespace

RankedScan::RankedScan(ScanSpec spec, ReadContext* context, QuorumScanSink* sink)
    : QuorumScan(std::move(spec), context, sink) {}

storage::SortKey RankedScan::PlaceOf(std::string_view word, const WordState& state) {
  const storage::SortKey place = ranker_.KeyOf(word, state);
  if (ranker_.timed_out()) {
    running_ = false;
    status_ = storage::Deadline::Exceeded();
  }
  return place;
}

void RankedScan::Begin(Millis now, Actions* actions) {
  BeginCover();
  told_.assign(cover_.sources().size(), {});
  Go(now, actions);
}

bool RankedScan::OnReply(uint32_t call, const Result<std::string_view>& reply, Millis now,
                         Actions* actions) {
  if (!running_) return false;
  if (const auto question = questions_.extract(call); !question.empty()) {
    TakeAnswers(question.mapped(), reply, now, actions);
  } else {
    const size_t source = cover_.Find(call);
    if (source == ReadCover::kNone) return false;
    ScanReply words;
    if (AcceptCharged(source, reply, now, actions, &words)) {
      Told& told = told_[source];
      told.end = words.end;
      if (!words.page.empty()) {
        const size_t last = words.page.size() - 1;
        told.last = storage::Cursor::At(PlaceOf(words.page.word(last), words.page.state(last)));
      }
      told.page = std::move(words.page);
    }
  }
  if (!context_->awaits_view()) Go(now, actions);
  return true;
}

RankedScan::Candidate* RankedScan::CandidateFor(std::string_view word) {
  const size_t index = cover_.IndexOf(context_->view().PartitionOfWord(word));
  if (index == ReadCover::kNone) return nullptr;
  auto at = candidates_.find(word);
  if (at == candidates_.end()) {
    at = candidates_.emplace(word, Candidate()).first;
    at->second.index = index;
    at->second.word = at->first;
  }
  return &at->second;
}

bool RankedScan::TakeSame() {
  // Lists may name words of partitions that were given up.
  if (!candidates_.empty() || !cover_.GivenUp().empty()) return false;
  const Told* first = nullptr;
  for (size_t i = 0; i < told_.size(); ++i) {
    if (cover_.source(i).state != SourceState::kAnswered) continue;
    if (cover_.source(i).at.size() < cover_.partitions().size()) return false;
    if (first == nullptr) first = &told_[i];
    if (told_[i].end != first->end || !AreSame(told_[i].page, first->page, spec_.plan.values))
      return false;
  }
  if (first == nullptr || (!first->end && first->page.size() < sink_->wanted())) return false;
  for (size_t i = 0; i < first->page.size() && sink_->Take(first->page.entry(i)); ++i) {
  }
  running_ = false;
  return true;
}

void RankedScan::TakeNamed() {
  for (size_t source = 0; source < told_.size(); ++source) {
    const storage::Page page = std::exchange(told_[source].page, {});
    for (size_t i = 0; i < page.size(); ++i) {
      Candidate* const candidate = CandidateFor(page.word(i));
      // A node may still have old entries of partitions that others own now.
      if (candidate == nullptr || !cover_.AnswersFor(source, candidate->index)) continue;
      const WordState& state = page.state(i);
      candidate->named.push_back({source, PlaceOf(candidate->word, state), state});
    }
  }
}

std::optional<storage::SortKey> RankedScan::BestPlaceOf(const Candidate& candidate) const {
  std::optional<storage::SortKey> best = candidate.merged_place;
  for (const Naming& naming : candidate.named) {
    if (cover_.source(naming.source).state != SourceState::kAnswered ||
        candidate.IsToldBy(naming.source) || !naming.place.matches()) {
      continue;
    }
    if (!best || storage::ComesFirst(naming.place, *best)) best = naming.place;
  }
  return best;
}

// Equal weights and values that all have named need no versions: whichever is the newer one, it is
// the same, and the word is live.
std::vector<size_t> RankedScan::Doubtful(const Candidate& candidate) const {
  std::vector<size_t> untold;
  bool same = candidate.told.empty();
  for (size_t source = 0; source < told_.size(); ++source) {
    if (cover_.source(source).state != SourceState::kAnswered ||
        !cover_.AnswersFor(source, candidate.index) || candidate.IsToldBy(source)) {
      continue;
    }
    untold.push_back(source);
    bool names = false;
    for (const Naming& naming : candidate.named) {
      if (naming.source != source) continue;
      names = true;
      const Naming& first = candidate.named.front();
      same = same && naming.state.weight == first.state.weight &&
             (!spec_.plan.values || naming.state.value == first.state.value);
    }
    same = same && names;
  }
  if (same) untold.clear();
  return untold;
}

void RankedScan::TakeAnswers(const Question& question, const Result<std::string_view>& reply,
                             Millis now, Actions* actions) {
  StatesReply states;
  const bool accepted = context_->Accept(reply, &cover_, question.source, now, actions, &states);
  if (accepted && IsComplete(states, question.words.size())) {
    for (size_t i = 0; i < states.states.size(); ++i) {
      Candidate* const candidate = CandidateFor(question.words[i]);
      if (candidate == nullptr) continue;
      const Lookup& held = states.states[i];
      candidate->told.emplace_back(question.source, held);
      if (held.known) {
        Lookup& merged = candidate->merged;
        merged = merged.known ? Lookup(Merged(merged, held)) : held;
        const storage::SortKey place = PlaceOf(candidate->word, merged);
        candidate->merged_place =
            merged.live() && place.matches() ? std::optional(place) : std::nullopt;
      }
    }
  } else if (accepted || now < context_->options().deadline) {
    // Silent for too long, or talking nonsense: another owner is asked.
    if (cover_.source(question.source).state == SourceState::kAnswered) {
      cover_.Lost(question.source);
    }
  }
}

void RankedScan::Go(Millis now, Actions* actions) {
  if (!running_) return;

  GiveUpLost();

  if (running_ && questions_.empty() && cover_.IsAnswered()) {
    if (TakeSame()) return;
    TakeNamed();
    while (running_ && questions_.empty() && cover_.IsAnswered() && Settle(now, actions)) {
    }
  }
  if (running_ && !cover_.IsAnswered()) AskForMore(now, actions);
}

void RankedScan::AskForMore(Millis now, Actions* actions) {
  // Equal replicas need no spare words, and files have the first ten or so written down.
  const size_t limit = rounds_ == 0 ? std::min(sink_->wanted(), kPageEntriesMax)
                                    : EntriesToAsk(sink_->wanted(), rounds_);
  ScanRequest request{{}, spec_.plan.After(asked_after_, limit), BudgetForPeer(spec_.plan)};
  for (const size_t source : cover_.Choose()) {
    request.fences = cover_.FencesOf(source);
    context_->Ask(&cover_, source, Encode(request), now, actions);
  }
}

bool RankedScan::Settle(Millis now, Actions* actions) {
  using storage::ComesFirst;
  // Nothing is known beyond the place at which the first of the lists has stopped.
  const Told* bound = nullptr;
  for (size_t i = 0; i < told_.size(); ++i) {
    if (cover_.source(i).state != SourceState::kAnswered || told_[i].end) continue;
    if (bound == nullptr || ComesFirst(told_[i].last.view(), bound->last.view())) bound = &told_[i];
  }
  struct Best {
    storage::SortKey place;
    Candidate* candidate;
  };
  std::vector<Best> best;
  for (auto& [word, candidate] : candidates_) {
    if (candidate.given || cover_.IsGivenUp(candidate.index)) continue;
    const std::optional<storage::SortKey> place = BestPlaceOf(candidate);
    if (!place) NoteStale(&candidate);
    if (!place || (bound != nullptr && ComesFirst(bound->last.view(), *place))) continue;
    best.push_back({*place, &candidate});
  }
  std::sort(best.begin(), best.end(),
            [](const Best& a, const Best& b) { return ComesFirst(a.place, b.place); });
  const size_t wanted = sink_->wanted();
  if (best.size() > wanted) best.resize(wanted);

  std::map<size_t, Question> ask;
  for (const Best& one : best) {
    for (const size_t source : Doubtful(*one.candidate)) {
      Question& question = ask.try_emplace(source, Question{source, {}}).first->second;
      if (question.words.size() < kQuestionWordsMax) question.words.emplace_back(one.place.key);
    }
  }
  if (!ask.empty()) {
    // The questions would fail at once, and be asked again without end.
    if (now >= context_->options().deadline) return false;
    const Millis deadline = std::min(context_->options().deadline, now + kOwnerPatience);
    for (auto& [source, question] : ask) {
      StatesRequest request;
      request.fences = cover_.FencesOf(source);
      request.words.assign(question.words.begin(), question.words.end());
      const uint32_t call = context_->Send(cover_.source(source).node, ItemClass::kRead,
                                           Encode(request), deadline, actions);
      questions_.emplace(call, std::move(question));
    }
    return false;
  }

  for (const Best& one : best) {
    one.candidate->given = true;
    NoteStale(one.candidate);
    // A word whose weight has changed since the page before may rank before its end: it was there.
    if (!settled_.Precedes(one.place)) continue;
    const Candidate& found = *one.candidate;
    const WordState& state = found.told.empty() ? found.named.front().state : found.merged;
    Entry entry(found.word, WordState::Weighing(state.weight));
    if (spec_.plan.values) entry.value = state.value;
    if (!sink_->Take(entry)) {
      running_ = false;
      return false;
    }
  }
  if (!best.empty()) return true;
  if (bound == nullptr) {
    running_ = false;
    return false;
  }
  // All is given out up to the bound: the lists that have stopped there go on.
  asked_after_ = bound->last;
  if (settled_.Precedes(bound->last.view())) settled_ = bound->last;
  ++rounds_;
  for (size_t i = 0; i < told_.size(); ++i) {
    if (cover_.source(i).state == SourceState::kAnswered && !told_[i].end &&
        !ComesFirst(asked_after_.view(), told_[i].last.view())) {
      cover_.UsedUp(i);
    }
  }
  return true;
}

void RankedScan::NoteStale(Candidate* stale) {
  const Candidate& candidate = *stale;
  if (stale_.size() >= spec_.repairs_max || !candidate.merged.known) return;
  if (std::exchange(stale->repaired, true)) return;
  for (const auto& [source, held] : candidate.told) {
    if (held.known && !Adds(candidate.merged, held)) continue;
    if (!cover_.AnswersFor(source, candidate.index)) continue;
    stale_.push_back({cover_.source(source).node, std::string(candidate.word), candidate.merged});
  }
}

}  // namespace trifecta::replication

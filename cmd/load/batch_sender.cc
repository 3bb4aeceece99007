#include "cmd/load/batch_sender.h"

#include <algorithm>

#include "cmd/load/settings_change.h"
#include "net/limits.h"

namespace trifecta::cmd {
namespace {

// A batch that cannot be stored is repeated for this many times --timeout: long enough for a node
// to restart, not much longer.
constexpr int kPatienceTimeouts = 2;
// A node that is slow, but has stored earlier requests, gets this many times as long.
constexpr int kSlowNodeFactor = 6;

// The line of the body that begins at `*at`, which is moved behind it.
std::string_view NextLine(std::string_view body, size_t* at) {
  const size_t end = body.find('\n', *at);
  const std::string_view line = body.substr(*at, end - *at);
  *at = end + 1;
  return line;
}

// Adds the lines that the node named to the batch's rejected ones; `first` is the body's line that
// the request began with.
void AddRejects(Batch* batch, uint64_t first, std::string_view body,
                const std::vector<net::BulkError>& errors) {
  size_t at = 0;
  uint64_t line = 1;
  for (const net::BulkError& error : errors) {
    while (line < error.line && at < body.size()) {
      NextLine(body, &at);
      ++line;
    }
    if (at >= body.size() || line != error.line) break;
    size_t end = at;
    const uint64_t word = first + line - 1;
    const std::string_view bytes = word < batch->originals.size()
                                       ? std::string_view(batch->originals[word])
                                       : NextLine(body, &end);
    batch->Reject({batch->LineOf(word), std::string(bytes), error.code, error.detail});
  }
}

// Whether the same batch may be stored later, or by another node.
bool MayComeRight(const net::Problem& problem) {
  if (problem.code == "unknown") return false;  // it may have been counted
  if (problem.NeedsUpgrade()) return false;
  return problem.code == "unreachable" || problem.http_status == 429 ||
         (problem.http_status >= 500 && problem.retryable);
}

// Whether the node lacked the time for the request, as opposed to being unable to store it.
bool IsSlow(const net::Client& client) {
  const net::Problem& problem = client.problem();
  if (!MayComeRight(problem)) return false;
  if (problem.http_status != 0) return problem.http_status == 504;
  // A node that waits for its store may miss its own deadline, but still responds to a ping.
  return client.unsure() && net::Client(client.options()).Ping().ok();
}

// `part` is the response to a request that began after `lines_before` lines of the batch.
void AddSummary(const net::BulkSummary& part, uint64_t lines_before, net::BulkSummary* all) {
  // The errors must remain the first ones, without a gap.
  if (all->rejected == all->errors.size()) {
    for (const net::BulkError& error : part.errors)
      all->errors.push_back({lines_before + error.line, error.code, error.detail});
  }
  for (const auto& [before, json] : part.findings) all->findings.emplace_back(lines_before, json);
  for (const auto counter :
       {&net::BulkSummary::lines, &net::BulkSummary::changed, &net::BulkSummary::unchanged,
        &net::BulkSummary::missing, &net::BulkSummary::blocked, &net::BulkSummary::rejected})
    all->*counter += part.*counter;
  all->stopped |= part.stopped;
  all->repeated |= part.repeated;
}

bool ShareKey(const std::vector<size_t>& sorted, const std::vector<size_t>& other) {
  for (size_t i = 0, j = 0; i < sorted.size() && j < other.size();) {
    if (sorted[i] == other[j]) return true;
    ++(sorted[i] < other[j] ? i : j);
  }
  return false;
}

void SortRejects(Batch* batch) {
  std::stable_sort(batch->rejected.begin(), batch->rejected.end(),
                   [](const RejectedLine& a, const RejectedLine& b) { return a.line < b.line; });
}

}  // namespace

BatchSender::BatchSender(const net::ClientOptions& client, SendOptions options, Done done)
    : options_(options),
      patience_(client.timeout * kPatienceTimeouts),
      done_(std::move(done)),
      parallelism_(options.stop ? 1 : options.parallel) {
  const size_t count = parallelism_.allowed();
  for (size_t i = 0; i < count; ++i)
    clients_.emplace_back(std::make_unique<net::Client>(client))->PreferNode(i);
  for (auto& own : clients_) workers_.emplace_back([this, &own] { Work(own.get()); });
}

BatchSender::~BatchSender() {
  {
    MutexLock lock(&mutex_);
    closing_ = true;
  }
  changed_.NotifyAll();
  for (std::thread& worker : workers_) worker.join();
}

std::optional<net::Problem> BatchSender::problem() const {
  MutexLock lock(&mutex_);
  return problem_;
}

BatchSender::Lines BatchSender::failed() const {
  MutexLock lock(&mutex_);
  return failed_;
}

bool BatchSender::stopped() const {
  MutexLock lock(&mutex_);
  return stopped_;
}

uint64_t BatchSender::OverlapAllowed(std::vector<size_t> keys, uint64_t window) {
  std::ranges::sort(keys);
  uint64_t allowed = 0;
  while (allowed < recent_keys_.size() && !ShareKey(keys, recent_keys_[allowed])) ++allowed;
  recent_keys_.push_front(std::move(keys));
  if (recent_keys_.size() >= window) recent_keys_.pop_back();
  return allowed;
}

bool BatchSender::Submit(std::unique_ptr<Batch> batch) {
  // As many wait as are under way, so that a worker never waits for the reader; with `stop`, what
  // follows a rejected line must not be under way.
  const uint64_t window = options_.stop ? 1 : 2 * workers_.size();
  const uint64_t allowed = OverlapAllowed(std::move(batch->keys), window);
  {
    MutexLock lock(&mutex_);
    while (!Ending() && submitted_ - handed_back_ > allowed) changed_.Wait(&mutex_);
    if (Ending()) return false;
    queue_.emplace(submitted_++, std::move(batch));
  }
  changed_.NotifyAll();
  return true;
}

void BatchSender::Drain() {
  MutexLock lock(&mutex_);
  // After a failure the others are waited for, too: what they stored counts, and `done_` must not
  // run beside the report of it.
  while (Ending() ? under_way_ > 0 : submitted_ > handed_back_) changed_.Wait(&mutex_);
}

void BatchSender::Work(net::Client* client) {
  MutexLock lock(&mutex_);
  while (true) {
    // A batch waits while a node has no room for more of them at a time.
    while (!Ending() && (queue_.empty() ? !closing_ : under_way_ >= parallelism_.allowed())) {
      changed_.Wait(&mutex_);
    }
    if (queue_.empty() || Ending()) return;
    auto next = queue_.extract(queue_.begin());
    const bool alone = ++under_way_ == 1;

    lock.Unlock();
    Finished finished{std::move(next.mapped()), {}};
    const Sent sent = Send(client, alone, finished.batch.get(), &finished.summary);
    lock.Lock();

    --under_way_;
    switch (sent) {
      case Sent::kStored:
        parallelism_.Stored();
        finished_.emplace(next.key(), std::move(finished));
        HandBack();
        break;
      case Sent::kTurnedAway:
        parallelism_.TurnedAway(under_way_);
        queue_.emplace(next.key(), std::move(finished.batch));
        break;
      case Sent::kFailed:
        // That we were interrupted says more than what the interruption did to a connection.
        if (!problem_ || client->problem().code == "interrupted") problem_ = client->problem();
        failed_ = {finished.batch->input, finished.batch->first_line, finished.batch->end_line};
        break;
    }
    changed_.NotifyAll();
  }
}

void BatchSender::HandBack() {
  while (!finished_.empty() && finished_.begin()->first == handed_back_) {
    Finished& next = finished_.begin()->second;
    stopped_ |= next.summary.stopped;
    done_(*next.batch, next.summary);
    finished_.erase(finished_.begin());
    ++handed_back_;
  }
}

// A batch that is turned away gives way to the others under way, and is sent again after one of
// them is stored. One that is alone has none to wait for: it is sent again for as long as
// `patience` says, and then has failed.
BatchSender::Sent BatchSender::Send(net::Client* client, bool alone, Batch* batch,
                                    net::BulkSummary* summary) {
  if (batch->words == 0) return Sent::kStored;
  if (batch->scope) client->Use(*batch->scope);
  if (const Sent sent = SendInParts(client, alone, batch, summary); sent != Sent::kStored)
    return sent;
  summary->repeated |= batch->begun;
  AddRejects(batch, 0, batch->body, summary->errors);
  const bool unlisted = summary->rejected > summary->errors.size();
  if (unlisted && options_.all_rejects && !FindAllRejects(client, batch, *summary)) {
    return Sent::kFailed;
  }
  SortRejects(batch);
  return Sent::kStored;
}

BatchSender::Sent BatchSender::SendInParts(net::Client* client, bool alone, Batch* batch,
                                           net::BulkSummary* summary) {
  using std::chrono::steady_clock;
  const std::string_view body = batch->body;
  auto progress_at = steady_clock::now();
  size_t begin = 0;
  for (uint64_t sent = 0; sent < batch->words && !summary->stopped;) {
    const uint64_t lines = std::min(batch->words - sent, size_.lines_max());
    size_t end = sent + lines == batch->words ? body.size() : begin;
    for (uint64_t i = 0; i < lines && end < body.size(); ++i) NextLine(body, &end);
    const uint64_t stored_before = stored_;
    const auto began = steady_clock::now();
    const auto answer = Bulk(client, body.substr(begin, end - begin), batch->ndjson, options_.stop,
                             alone ? patience_ : std::chrono::milliseconds(0));
    if (answer.ok()) {
      ++stored_;
      progress_at = steady_clock::now();
      if (progress_at - began < client->options().timeout / 4) size_.WasQuick();
      AddSummary(*answer, sent, summary);
      sent += lines;
      begin = end;
      continue;
    }
    batch->begun |= client->unsure();
    if (SlowsDown(client, lines, steady_clock::now() - progress_at) && alone) continue;
    batch->begun |= sent > 0;
    const bool again = MayComeRight(client->problem()) && (!alone || stored_ != stored_before) &&
                       client->AwaitRetryAfter(patience_);
    return again ? Sent::kTurnedAway : Sent::kFailed;
  }
  return Sent::kStored;
}

Result<net::BulkSummary> BatchSender::Bulk(net::Client* client, std::string_view body, bool ndjson,
                                           bool stop, std::chrono::milliseconds patience) const {
  for (int attempts = 1;; ++attempts) {
    if (options_.renew_basis && (attempts > 1 || client->scope().basis.empty()))
      options_.renew_basis(client);
    auto summary = client->Bulk(options_.op, body, ndjson, stop, patience);
    if (summary.ok() || !options_.renew_basis || !AwaitsNewSettings(client, attempts))
      return summary;
  }
}

bool BatchSender::SlowsDown(net::Client* client, uint64_t lines,
                            std::chrono::steady_clock::duration stalled) {
  if (!IsSlow(*client)) return false;
  // A load resumes at the beginning of a batch, so increments are counted by whole batches.
  const bool shrinks = options_.op < net::BulkOp::kIncrement && size_.TimedOut(lines);
  return shrinks || (stored_ > 0 && stalled < kSlowNodeFactor * patience_);
}

// Sends what follows the last line that was named once more, in parts so small that every rejected
// line of them is named. Storing a word twice changes nothing; the counters of the first answer
// stand.
bool BatchSender::FindAllRejects(net::Client* client, Batch* batch,
                                 const net::BulkSummary& summary) {
  const std::string_view body = batch->body;
  size_t at = 0;
  uint64_t line = 0;
  for (const uint64_t last = summary.errors.empty() ? 0 : summary.errors.back().line; line < last;
       ++line) {
    NextLine(body, &at);
  }
  while (at < body.size()) {
    const size_t begin = at;
    const uint64_t first = line;
    for (; line < first + net::kBulkErrorsMax && at < body.size(); ++line) NextLine(body, &at);
    const std::string_view part = body.substr(begin, at - begin);
    auto answer = SendPart(client, part, batch->ndjson);
    if (!answer.ok()) return false;
    ++stored_;
    AddRejects(batch, first, part, answer->errors);
  }
  return true;
}

// Sends a part again for as long as other batches get through: a node has room for it then.
Result<net::BulkSummary> BatchSender::SendPart(net::Client* client, std::string_view part,
                                               bool ndjson) {
  for (;;) {
    const uint64_t stored_before = stored_;
    auto answer = Bulk(client, part, ndjson, false, patience_);
    if (answer.ok() || !MayComeRight(client->problem()) || stored_ == stored_before ||
        !client->AwaitRetryAfter(patience_)) {
      return answer;
    }
  }
}

}  // namespace trifecta::cmd

#include "daemon/coordinator/operation_runner.h"

#include <algorithm>
#include <list>
#include <utility>

#include "daemon/coordinator/vital_calls.h"
#include "daemon/replication/messages.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

using replication::Actions;
using replication::Call;
using replication::kNever;
using replication::Millis;
using replication::Operation;
using replication::ViewPtr;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

namespace {

// The runner's thread looks at operations whose threads have left at least this often, for what
// comes due; their own deadlines are seconds away.
constexpr milliseconds kLookPeriod{20};

// To other nodes, for most requests; more take another piece of memory.
constexpr size_t kUsualCalls = 4;

// Gives a mutex back for the length of a scope, and takes it again however the scope ends: what is
// called meanwhile may throw where memory is short.
class TRIFECTA_THREAD_ANNOTATION(scoped_lockable) Unlocked {
 public:
  explicit Unlocked(Mutex* mutex) TRIFECTA_THREAD_ANNOTATION(release_capability(mutex))
      : mutex_(mutex) {
    mutex_->Unlock();
  }
  ~Unlocked() TRIFECTA_THREAD_ANNOTATION(release_capability()) { mutex_->Lock(); }
  Unlocked(const Unlocked&) = delete;
  Unlocked& operator=(const Unlocked&) = delete;

 private:
  Mutex* const mutex_;
};

Millis MillisOf(steady_clock::time_point time) {
  return std::chrono::duration_cast<milliseconds>(time.time_since_epoch()).count();
}

// How a call has ended, as a request's trace says it.
std::string_view ResultOf(const Result<std::string_view>& reply) {
  if (reply.status().code() == StatusCode::kTimeout) return "timeout";
  if (!reply.ok()) return "failed";
  const Result<replication::Refusal> refusal = replication::RefusalOf(*reply);
  return refusal.ok() && *refusal == replication::Refusal::kNone ? "ok" : "refused";
}

}  // namespace

Millis NowMillis() { return MillisOf(steady_clock::now()); }

steady_clock::time_point TimePointOf(Millis millis) {
  // A deadline far away must not overflow nanoseconds.
  constexpr Millis kFarthest = Millis{1} << 42;
  return steady_clock::time_point(milliseconds(std::min(millis, kFarthest)));
}

// One operation under way. Its calls are carried out without its lock, since the transport may
// answer at once.
class OperationRunner::Running : public std::enable_shared_from_this<Running> {
 public:
  // `by_one_thread`: replies and background calls wait for the thread in Wait. `when_answered` may
  // be empty.
  Running(OperationRunner* runner, std::shared_ptr<Operation> operation, bool by_one_thread,
          net::RequestTrace* trace, std::function<void()> when_answered)
      : runner_(*runner),
        parts_(runner->parts_),
        by_one_thread_(by_one_thread),
        is_left_(when_answered != nullptr),
        request_id_(trace == nullptr ? std::string() : trace->id),
        operation_(std::move(operation)),
        when_answered_(std::move(when_answered)),
        trace_(trace) {}

  void Start() {
    MutexLock lock(&mutex_);
    const ViewPtr view = parts_.view();
    view_ = view;
    if (trace_ != nullptr) asked_.reserve(kUsualCalls);
    StepLocked(steady_clock::now(), [&](Operation* operation, Millis now, Actions* actions) {
      operation->Start(view, now, actions);
    });
  }

  // Waits, and works, until there is an answer or, `until_done`, nothing more to come.
  void Wait(bool until_done) {
    MutexLock lock(&mutex_);
    while (!(until_done ? operation_->done() : operation_->answered()) && !abandoned_) {
      if (!local_.empty()) {
        AnswerLocally(&local_);
        continue;
      }
      if (!replies_.empty()) {
        const auto [id, reply] = std::move(replies_.front());
        replies_.pop_front();
        TakeReply(id, reply);
        continue;
      }
      const Millis due = std::min(operation_->next_due(), vital_.next_due());
      if (due == kNever) {
        changed_.Wait(&mutex_);
      } else if (due > NowMillis()) {
        changed_.WaitUntil(&mutex_, TimePointOf(due));
      }
      TickLocked();
    }
    attended_ = false;
    trace_ = nullptr;
  }

  // Does what there is to do here now; what comes later is for others.
  void Leave() {
    MutexLock lock(&mutex_);
    while (!operation_->answered() && !local_.empty()) AnswerLocally(&local_);
    attended_ = false;
  }

  // What keeps no client waiting: background calls and, when nobody waits any more, all the rest.
  void Look() {
    MutexLock lock(&mutex_);
    while (!background_.empty()) AnswerLocally(&background_);
    if (attended_) return;
    while (!local_.empty()) AnswerLocally(&local_);
    TickLocked();
  }

  // Something is left for Look.
  bool HasWork() {
    MutexLock lock(&mutex_);
    return HasWorkLocked();
  }

  // Nothing more will come of it, and nobody waits.
  bool HasEnded() {
    MutexLock lock(&mutex_);
    return !attended_ && operation_->done() && !HasWorkLocked();
  }

  void OnView(const ViewPtr& view) {
    MutexLock lock(&mutex_);
    vital_.OnView(*view, NowMillis());
    if (vital_.next_due() != kNever) changed_.NotifyAll();
    TakeView(view);
  }

  // An exception has ended the work for the request, which goes away; the operation may go on.
  // False: it is answered already.
  bool Disown() {
    MutexLock lock(&mutex_);
    trace_ = nullptr;
    return std::exchange(when_answered_, nullptr) != nullptr;
  }

  void Abandon() {
    std::function<void()> when_answered;
    {
      MutexLock lock(&mutex_);
      abandoned_ = true;
      if (is_left_) trace_ = nullptr;
      changed_.NotifyAll();
      when_answered = std::exchange(when_answered_, nullptr);
    }
    if (when_answered) when_answered();
  }

 private:
  // A call to another node that the answer may wait for.
  struct Asked {
    uint32_t call;
    replication::NodeNumber node;
    steady_clock::time_point at;
    std::chrono::nanoseconds duration{0};
    std::string_view result = {};  // "": it has not ended
  };

  // Gives the operation an input and carries out what it then wants, for which the lock is given
  // up.
  template <typename Input>
  void StepLocked(steady_clock::time_point now, const Input& input) TRIFECTA_REQUIRES(mutex_) {
    Actions actions;
    input(operation_.get(), MillisOf(now), &actions);
    for (Call& call : actions.calls) {
      if (call.to == view_->self) {
        QueueFor(call)->push_back(std::move(call));
        continue;
      }
      if (trace_ != nullptr) asked_.push_back({call.id, call.to, now});
      if (!call.vital) continue;
      vital_.Add(call.id, call.to);
      vital_.OnView(*parts_.view(), MillisOf(now));
    }
    if (trace_ != nullptr && operation_->answered()) EndTrace(now);
    if (actions.pull_from != net::kNoNodeNumber) wanted_epoch_ = actions.pull_epoch;
    if (!is_left_) changed_.NotifyAll();
    std::function<void()> when_answered;
    if (operation_->answered()) when_answered = std::exchange(when_answered_, nullptr);
    const ViewPtr view = view_;
    const bool work = HasWorkLocked();
    const Unlocked unlocked(&mutex_);
    if (when_answered) when_answered();
    if (work) runner_.Wake();
    CarryOut(view, &actions);
  }

  void NoteReply(uint32_t call, const Result<std::string_view>& reply, steady_clock::time_point now)
      TRIFECTA_REQUIRES(mutex_) {
    if (trace_ == nullptr) return;
    for (Asked& asked : asked_) {
      if (asked.call != call) continue;
      asked.duration = now - asked.at;
      asked.result = ResultOf(reply);
    }
  }

  void EndTrace(steady_clock::time_point now) TRIFECTA_REQUIRES(mutex_) {
    for (const Asked& asked : asked_) {
      const replication::NodeView* const node = view_->Find(asked.node);
      const bool ended = !asked.result.empty();
      trace_->Add({node == nullptr ? "a node that left" : node->address,
                   ended ? asked.duration : now - asked.at,
                   ended ? asked.result : "no response yet"});
    }
    trace_ = nullptr;
  }

  std::list<Call>* QueueFor(const Call& call) TRIFECTA_REQUIRES(mutex_) {
    const bool waits = by_one_thread_ || call.item_class != replication::ItemClass::kBackground;
    return waits ? &local_ : &background_;
  }

  bool HasWorkLocked() const TRIFECTA_REQUIRES(mutex_) {
    return !background_.empty() || (!attended_ && !local_.empty());
  }

  void CarryOut(const ViewPtr& view, Actions* actions) {
    for (Call& call : actions->calls) {
      if (call.to != view->self) Send(*view, &call);
    }
    if (!actions->hints.empty()) parts_.store_hints(actions->hints);
    if (actions->pull_from == net::kNoNodeNumber) return;
    if (actions->pull_from != view->self) parts_.pull(actions->pull_from, actions->pull_epoch);
    // The later view may be in force already.
    OnView(parts_.view());
  }

  void Send(const replication::ClusterView& view, Call* call) {
    const replication::NodeView* node = view.Find(call->to);
    const uint32_t id = call->id;
    if (node == nullptr) {
      return OnReply(id, Status(StatusCode::kUnreachable, "the node has left the cluster"));
    }
    parts_.transport->Call(
        net::ItemKind::kReplica, call->item_class, {node->id, node->address},
        std::move(call->request), TimePointOf(call->deadline),
        [self = shared_from_this(), id](Result<std::string> reply) {
          self->OnReply(id, std::move(reply));
        },
        request_id_, call->once);
  }

  void OnReply(uint32_t id, Result<std::string> reply) {
    if (by_one_thread_) {
      MutexLock lock(&mutex_);
      replies_.emplace_back(id, std::move(reply));
      changed_.NotifyAll();
      return;
    }
    {
      MutexLock lock(&mutex_);
      TakeReply(id, reply);
    }
    // Most end here: the runner's thread would look at them in vain.
    if (is_left_ && HasEnded()) runner_.Remove(shared_from_this());
  }

  void TakeReply(uint32_t id, const Result<std::string>& reply) TRIFECTA_REQUIRES(mutex_) {
    if (!vital_.End(id)) return;
    const Result<std::string_view> view =
        reply.ok() ? Result<std::string_view>(*reply) : Result<std::string_view>(reply.status());
    const auto received = steady_clock::now();
    NoteReply(id, view, received);
    StepLocked(received, [&](Operation* operation, Millis now, Actions* actions) {
      operation->OnReply(id, view, now, actions);
    });
  }

  void AnswerLocally(std::list<Call>* queue) TRIFECTA_REQUIRES(mutex_) {
    const Call call = std::move(queue->front());
    queue->pop_front();
    const auto begun = steady_clock::now();
    if (call.deadline < MillisOf(begun)) return;  // the operation has given it up
    std::string reply;
    {
      const Unlocked unlocked(&mutex_);
      reply = parts_.answer_locally(call.request, TimePointOf(call.deadline));
    }
    const auto ended = steady_clock::now();
    if (trace_ != nullptr) trace_->store += ended - begun;
    StepLocked(ended, [&](Operation* operation, Millis now, Actions* actions) {
      operation->OnReply(call.id, std::string_view(reply), now, actions);
    });
  }

  void TickLocked() TRIFECTA_REQUIRES(mutex_) {
    const auto time = steady_clock::now();
    while (const std::optional<uint32_t> id = vital_.Overdue(MillisOf(time))) {
      TakeReply(*id, Status(StatusCode::kTimeout, "it has stopped responding"));
    }
    if (operation_->done() || operation_->next_due() > MillisOf(time)) return;
    StepLocked(time, [](Operation* operation, Millis now, Actions* actions) {
      operation->OnTick(now, actions);
    });
  }

  void TakeView(const ViewPtr& view) TRIFECTA_REQUIRES(mutex_) {
    if (wanted_epoch_ == 0 || view->ring->epoch < wanted_epoch_) return;
    wanted_epoch_ = 0;
    view_ = view;
    StepLocked(steady_clock::now(), [&](Operation* operation, Millis now, Actions* actions) {
      operation->OnView(view, now, actions);
    });
  }

  OperationRunner& runner_;
  const RunnerParts& parts_;
  const bool by_one_thread_;
  const bool is_left_;            // no thread is ever in Wait
  const std::string request_id_;  // of the client's request; "": of none
  Mutex mutex_;
  Condition changed_;
  const std::shared_ptr<Operation> operation_ TRIFECTA_GUARDED_BY(mutex_);  // as what it points to
  std::function<void()> when_answered_ TRIFECTA_GUARDED_BY(mutex_);  // empty once it is called
  // Null once the answer is there: the request goes away with that.
  net::RequestTrace* trace_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<Asked> asked_ TRIFECTA_GUARDED_BY(mutex_);  // for the trace
  ViewPtr view_ TRIFECTA_GUARDED_BY(mutex_);              // that the operation has
  // Calls to this node: for the thread in Wait, while there is one; for the runner's thread. Lists,
  // since these and the next one mostly stay empty: an empty deque takes 576 bytes.
  std::list<Call> local_ TRIFECTA_GUARDED_BY(mutex_);
  std::list<Call> background_ TRIFECTA_GUARDED_BY(mutex_);
  VitalCalls vital_ TRIFECTA_GUARDED_BY(mutex_);
  // Only by_one_thread_.
  std::list<std::pair<uint32_t, Result<std::string>>> replies_ TRIFECTA_GUARDED_BY(mutex_);
  // Not 0: the operation waits for a ring of that epoch or a later one.
  net::Epoch wanted_epoch_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  bool attended_ TRIFECTA_GUARDED_BY(mutex_) = true;  // a thread is in Wait
  bool abandoned_ TRIFECTA_GUARDED_BY(mutex_) = false;
};

OperationRunner::OperationRunner(RunnerParts parts)
    : parts_(std::move(parts)), thread_(&OperationRunner::Loop, this) {}

OperationRunner::~OperationRunner() { Stop(); }

void OperationRunner::Stop() {
  std::unordered_set<RunningPtr> left;
  {
    MutexLock lock(&mutex_);
    stop_ = true;
    changed_.NotifyAll();
    left.swap(all_);
  }
  for (const RunningPtr& running : left) running->Abandon();
  if (thread_.joinable()) thread_.join();
}

OperationRunner::RunningPtr OperationRunner::Add(const std::shared_ptr<Operation>& operation,
                                                 bool by_one_thread, net::RequestTrace* trace,
                                                 std::function<void()> answered) {
  auto running =
      std::make_shared<Running>(this, operation, by_one_thread, trace, std::move(answered));
  MutexLock lock(&mutex_);
  all_.insert(running);
  added_ = true;
  if (std::exchange(idle_, false)) {
    woken_ = true;
    changed_.NotifyAll();
  }
  return running;
}

void OperationRunner::Remove(const RunningPtr& running) {
  MutexLock lock(&mutex_);
  all_.erase(running);
}

void OperationRunner::WaitFor(const RunningPtr& running, bool until_done) {
  running->Start();
  running->Wait(until_done);
  if (until_done) running->Look();
  if (running->HasEnded()) {
    Remove(running);
  } else if (running->HasWork()) {
    Wake();
  }
}

void OperationRunner::Wake() {
  MutexLock lock(&mutex_);
  woken_ = true;
  changed_.NotifyAll();
}

void OperationRunner::Run(const std::shared_ptr<Operation>& operation, net::RequestTrace* trace) {
  const RunningPtr running = Add(operation, false, trace);
  try {
    WaitFor(running, false);
  } catch (...) {
    running->Disown();
    throw;
  }
}

void OperationRunner::RunAsync(const std::shared_ptr<Operation>& operation,
                               std::function<void()> answered, net::RequestTrace* trace) {
  const RunningPtr running = Add(operation, false, trace, std::move(answered));
  try {
    running->Start();
    running->Leave();
  } catch (...) {
    if (running->Disown()) throw;  // whoever called answers
  }
  if (running->HasEnded()) return Remove(running);
  if (running->HasWork()) Wake();
  bool stopped;
  {
    MutexLock lock(&mutex_);
    stopped = stop_;
  }
  if (stopped) running->Abandon();  // it came too late for Stop to do that
}

void OperationRunner::RunToEnd(const std::shared_ptr<Operation>& operation) {
  WaitFor(Add(operation, true, nullptr), true);
}

void OperationRunner::OnView(const ViewPtr& view) {
  std::vector<RunningPtr> running;
  {
    MutexLock lock(&mutex_);
    running.assign(all_.begin(), all_.end());
  }
  for (const RunningPtr& one : running) one->OnView(view);
}

size_t OperationRunner::running() const {
  MutexLock lock(&mutex_);
  return all_.size();
}

void OperationRunner::Loop() {
  MutexLock lock(&mutex_);
  while (!stop_) {
    // It keeps polling while operations come and go, so that they need not wake it.
    idle_ = !std::exchange(added_, false) && all_.empty();
    const milliseconds period = idle_ ? std::chrono::seconds(1) : kLookPeriod;
    const auto look_at = steady_clock::now() + period;
    while (!woken_ && !stop_ && changed_.WaitUntil(&mutex_, look_at)) {
    }
    woken_ = idle_ = false;
    const std::vector<RunningPtr> running(all_.begin(), all_.end());
    lock.Unlock();
    std::vector<RunningPtr> ended;
    for (const RunningPtr& one : running) {
      one->Look();
      if (one->HasEnded()) ended.push_back(one);
    }
    lock.Lock();
    for (const RunningPtr& one : ended) all_.erase(one);
  }
}

}  // namespace trifecta::daemon

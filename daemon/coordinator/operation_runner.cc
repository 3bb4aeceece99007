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

// An operation with a larger message takes milliseconds per step.
constexpr size_t kSmallMessageBytes = 32 << 10;
constexpr size_t kPoolThreadsMax = 8;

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
  return HasRefusal(*reply, replication::Refusal::kNone) ? "ok" : "refused";
}

}  // namespace

Millis NowMillis() { return MillisOf(steady_clock::now()); }

steady_clock::time_point TimePointOf(Millis millis) {
  // A deadline far away must not overflow nanoseconds.
  constexpr Millis kFarthest = Millis{1} << 42;
  return steady_clock::time_point(milliseconds(std::min(millis, kFarthest)));
}

// One operation in progress, and the input that waits for it. One thread at a time steps the
// operation, without the lock, and then takes the input that has arrived meanwhile.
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
    TakeInput();
  }

  // Waits, and works, until there is an answer or, `until_done`, nothing more to come.
  void Wait(bool until_done) {
    MutexLock lock(&mutex_);
    while (!(until_done ? done_ : answered_) && !abandoned_) {
      if (AnswerLocally(&reads_) || AnswerLocally(&writes_) || TakeOneInput() || Tick()) continue;
      if (stepping_ || due() == kNever) {
        changed_.Wait(&mutex_);
      } else {
        changed_.WaitUntil(&mutex_, TimePointOf(due()));
      }
    }
    while (abandoned_ && stepping_) changed_.Wait(&mutex_);
    trace_ = nullptr;
    Detach();
  }

  // Does what there is to do here now; what comes later is for others.
  void Leave() {
    MutexLock lock(&mutex_);
    while (!answered_ && (AnswerLocally(&reads_) || AnswerLocally(&writes_))) {
    }
    Detach();
  }

  // Hands the operation to a pool if one of its timers has expired.
  void OnTime(Millis now) {
    MutexLock lock(&mutex_);
    if (!attended_ && due() <= now) ScheduleSteps();
  }

  // Nothing more will come of it, and nobody waits.
  bool HasEnded() {
    MutexLock lock(&mutex_);
    return !attended_ && done_ && !steps_scheduled_ && !stores_scheduled_;
  }

  void OnView(const ViewPtr& view) {
    MutexLock lock(&mutex_);
    NoteView(view);
    if (later_view_ != nullptr) ScheduleSteps();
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
      while (stepping_) changed_.Wait(&mutex_);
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

  // The exclusive right to call the operation. Begins and ends under the lock.
  class Turn {
   public:
    explicit Turn(Running* running) : of_(*running) {
      of_.mutex_.AssertHeld();
      of_.stepping_ = true;
    }
    ~Turn() {
      of_.mutex_.AssertHeld();
      of_.stepping_ = false;
      of_.answered_ = of_.operation_->answered();
      of_.done_ = of_.operation_->done();
      of_.due_ = of_.done_ ? kNever : of_.operation_->next_due();
      of_.changed_.NotifyAll();
    }
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

   private:
    Running& of_;
  };

  Millis due() const TRIFECTA_REQUIRES(mutex_) { return std::min(due_, vital_.next_due()); }

  // Gives the operation an input and carries out what it then wants, for which the lock is given
  // up.
  template <typename Input>
  void StepLocked(steady_clock::time_point now, const Input& input) TRIFECTA_REQUIRES(mutex_) {
    Actions actions;
    {
      const Turn turn(this);
      const Unlocked unlocked(&mutex_);
      input(operation_.get(), MillisOf(now), &actions);
    }
    for (Call& call : actions.calls) {
      is_large_ |= call.request.size() > kSmallMessageBytes;
      if (call.to == view_->self) {
        QueueFor(call)->push_back(std::move(call));
        continue;
      }
      if (trace_ != nullptr) asked_.push_back({call.id, call.to, now});
      if (!call.vital) continue;
      vital_.Add(call.id, call.to);
      vital_.OnView(*parts_.view(), MillisOf(now));
    }
    if (trace_ != nullptr && answered_) EndTrace(now);
    if (actions.pull_from != net::kNoNodeNumber) {
      wanted_epoch_ = actions.pull_epoch;
      later_view_ = nullptr;
      NoteView(parts_.view());  // it may be in force already
    }
    if (actions.has_awaited_lease) ++runner_.lease_waits_;
    if (!actions.hints.empty()) hints_.push_back(std::move(actions.hints));
    ScheduleLocalWork();
    std::function<void()> when_answered;
    if (answered_) when_answered = std::exchange(when_answered_, nullptr);
    const ViewPtr view = view_;
    const Unlocked unlocked(&mutex_);
    if (when_answered) when_answered();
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
    if (call.item_class == replication::ItemClass::kRead) return &reads_;
    const bool waits = by_one_thread_ || call.item_class != replication::ItemClass::kBackground;
    return waits ? &writes_ : &background_;
  }

  // The thread that started the operation leaves it to the pools.
  void Detach() TRIFECTA_REQUIRES(mutex_) {
    attended_ = false;
    if (HasInput()) ScheduleSteps();
    ScheduleLocalWork();
  }

  void ScheduleLocalWork() TRIFECTA_REQUIRES(mutex_) {
    if (!attended_ && !reads_.empty()) ScheduleSteps();
    const bool stores = !hints_.empty() || !background_.empty() || (!attended_ && !writes_.empty());
    if (stores && !std::exchange(stores_scheduled_, true)) {
      runner_.Schedule(&runner_.stores_, shared_from_this(), &Running::RunStores);
    }
  }

  void ScheduleSteps() TRIFECTA_REQUIRES(mutex_) {
    changed_.NotifyAll();
    if (by_one_thread_ || std::exchange(steps_scheduled_, true)) return;
    runner_.Schedule(&runner_.steps_, shared_from_this(), &Running::RunSteps);
  }

  void RunSteps() {
    MutexLock lock(&mutex_);
    Tick();
    while (TakeOneInput() || (!attended_ && AnswerLocally(&reads_))) {
    }
    steps_scheduled_ = false;
  }

  void RunStores() {
    MutexLock lock(&mutex_);
    while (StoreHints() || AnswerLocally(&background_) || (!attended_ && AnswerLocally(&writes_))) {
    }
    stores_scheduled_ = false;
  }

  bool StoreHints() TRIFECTA_REQUIRES(mutex_) {
    if (hints_.empty()) return false;
    auto batches = std::exchange(hints_, {});
    const Unlocked unlocked(&mutex_);
    for (; !batches.empty(); batches.pop_front()) parts_.store_hints(batches.front());
    return true;
  }

  void CarryOut(const ViewPtr& view, Actions* actions) {
    for (Call& call : actions->calls) {
      if (call.to != view->self) Send(*view, &call);
    }
    if (actions->pull_from == net::kNoNodeNumber) return;
    if (actions->pull_from != view->self) parts_.pull(actions->pull_from, actions->pull_epoch);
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
    {
      MutexLock lock(&mutex_);
      is_large_ |= reply.ok() && reply->size() > kSmallMessageBytes;
      replies_.emplace_back(id, std::move(reply));
      if (by_one_thread_ || is_large_) return ScheduleSteps();
      TakeInput();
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

  // Returns false if the queue is empty.
  bool AnswerLocally(std::list<Call>* queue) TRIFECTA_REQUIRES(mutex_) {
    if (queue->empty()) return false;
    const Call call = std::move(queue->front());
    queue->pop_front();
    const auto begun = steady_clock::now();
    if (call.deadline < MillisOf(begun)) return true;  // the operation has given it up
    std::string reply;
    {
      const Unlocked unlocked(&mutex_);
      reply = parts_.answer_locally(call.request, TimePointOf(call.deadline));
    }
    if (trace_ != nullptr) trace_->store += steady_clock::now() - begun;
    is_large_ |= reply.size() > kSmallMessageBytes;
    replies_.emplace_back(call.id, std::move(reply));
    TakeInput();
    return true;
  }

  void NoteView(const ViewPtr& view) TRIFECTA_REQUIRES(mutex_) {
    vital_.OnView(*view, NowMillis());
    if (vital_.next_due() != kNever) changed_.NotifyAll();
    if (wanted_epoch_ == 0 || view->ring->epoch < wanted_epoch_) return;
    wanted_epoch_ = 0;
    later_view_ = view;
  }

  bool HasInput() const TRIFECTA_REQUIRES(mutex_) {
    return later_view_ != nullptr || !replies_.empty();
  }

  // The owner of an operation that one thread runs reads all of it once it is done.
  bool MayStep() const TRIFECTA_REQUIRES(mutex_) {
    return !stepping_ && !abandoned_ && !(by_one_thread_ && done_);
  }

  void TakeInput() TRIFECTA_REQUIRES(mutex_) {
    while (TakeOneInput()) {
    }
  }

  // This and Tick return whether they have done anything.
  bool TakeOneInput() TRIFECTA_REQUIRES(mutex_) {
    if (!MayStep() || !HasInput()) return false;
    if (const ViewPtr view = std::exchange(later_view_, nullptr)) {
      view_ = view;
      StepLocked(steady_clock::now(), [&](Operation* operation, Millis now, Actions* actions) {
        operation->OnView(view, now, actions);
      });
    } else {
      const auto [id, reply] = std::move(replies_.front());
      replies_.pop_front();
      TakeReply(id, reply);
    }
    return true;
  }

  // Replies that have arrived come first, or their senders would count as silent.
  bool Tick() TRIFECTA_REQUIRES(mutex_) {
    const auto time = steady_clock::now();
    if (!MayStep() || HasInput() || due() > MillisOf(time)) return false;
    if (const std::optional<uint32_t> id = vital_.Overdue(MillisOf(time))) {
      TakeReply(*id, Status(StatusCode::kTimeout, "it has stopped responding"));
    } else {
      StepLocked(time, [](Operation* operation, Millis now, Actions* actions) {
        operation->OnTick(now, actions);
      });
    }
    return true;
  }

  OperationRunner& runner_;
  const RunnerParts& parts_;
  const bool by_one_thread_;
  const bool is_left_;            // no thread is ever in Wait
  const std::string request_id_;  // of the client's request; "": of none
  Mutex mutex_;
  Condition changed_;
  const std::shared_ptr<Operation> operation_;  // called only during a Turn
  bool stepping_ TRIFECTA_GUARDED_BY(mutex_) = false;
  // The operation's state after its last step.
  bool answered_ TRIFECTA_GUARDED_BY(mutex_) = false;
  bool done_ TRIFECTA_GUARDED_BY(mutex_) = false;
  Millis due_ TRIFECTA_GUARDED_BY(mutex_) = kNever;
  bool is_large_ TRIFECTA_GUARDED_BY(mutex_) = false;  // see kSmallMessageBytes
  bool steps_scheduled_ TRIFECTA_GUARDED_BY(mutex_) = false;
  bool stores_scheduled_ TRIFECTA_GUARDED_BY(mutex_) = false;
  std::function<void()> when_answered_ TRIFECTA_GUARDED_BY(mutex_);  // empty once it is called
  // Null once the answer is there: the request goes away with that.
  net::RequestTrace* trace_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<Asked> asked_ TRIFECTA_GUARDED_BY(mutex_);  // for the trace
  ViewPtr view_ TRIFECTA_GUARDED_BY(mutex_);              // that the operation has
  // Calls to this node. The first two are for the thread in Wait, while there is one. Lists,
  // because they mostly stay empty: an empty deque takes 576 bytes.
  std::list<Call> reads_ TRIFECTA_GUARDED_BY(mutex_);
  std::list<Call> writes_ TRIFECTA_GUARDED_BY(mutex_);
  std::list<Call> background_ TRIFECTA_GUARDED_BY(mutex_);
  VitalCalls vital_ TRIFECTA_GUARDED_BY(mutex_);
  std::list<std::vector<replication::Hint>> hints_ TRIFECTA_GUARDED_BY(mutex_);
  std::list<std::pair<uint32_t, Result<std::string>>> replies_ TRIFECTA_GUARDED_BY(mutex_);
  // Not 0: the operation waits for a ring of that epoch or a later one.
  net::Epoch wanted_epoch_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  ViewPtr later_view_ TRIFECTA_GUARDED_BY(mutex_);    // has that ring
  bool attended_ TRIFECTA_GUARDED_BY(mutex_) = true;  // a thread is in Wait
  bool abandoned_ TRIFECTA_GUARDED_BY(mutex_) = false;
};

OperationRunner::OperationRunner(RunnerParts parts)
    : parts_(std::move(parts)),
      steps_("op-step", kPoolThreadsMax),
      stores_("op-store", kPoolThreadsMax),
      thread_(&OperationRunner::Loop, this) {}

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
  MutexLock lock(&mutex_);
  while (scheduled_ > 0) changed_.Wait(&mutex_);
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
  if (running->HasEnded()) Remove(running);
}

void OperationRunner::Schedule(TaskPool* pool, RunningPtr running, void (Running::*work)()) {
  {
    MutexLock lock(&mutex_);
    if (stop_) return;
    ++scheduled_;
  }
  pool->Post([this, running = std::move(running), work] {
    (*running.*work)();
    if (running->HasEnded()) Remove(running);
    MutexLock lock(&mutex_);
    if (--scheduled_ == 0 && stop_) changed_.NotifyAll();
  });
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
    std::vector<RunningPtr> running(all_.begin(), all_.end());
    lock.Unlock();
    for (const RunningPtr& one : running) {
      one->OnTime(NowMillis());
      if (one->HasEnded()) Remove(one);
    }
    running.clear();  // destroying a large operation takes time
    lock.Lock();
  }
}

}  // namespace trifecta::daemon

// A piece of work that asks replicas: a client's write or search, a repair, the stream of a
// partition that moves. A state machine: answers and time go in, calls to nodes come out. It has no
// socket, clock or thread; a runner (daemon/coordinator/operation_runner.h, or the simulator)
// carries out what it wants. One caller at a time.
//
// An operation is answered once its result is known, which may be before the last of its calls has
// come back; it is done when nothing more can come of it, and then it leaves hints for the nodes
// that did not answer. Its result is read by the methods of the class derived.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/topology/cluster_view.h"
#include "net/item.h"
#include "storage/base/entry.h"
#include "storage/base/status.h"

namespace trifecta::replication {

using net::ItemClass;

inline constexpr Millis kNever = std::numeric_limits<Millis>::max();

// A request to a replica, which may be this node itself (`to` is the view's self): the runner then
// has its own Replica answer it.
struct Call {
  uint32_t id = 0;  // given by the operation, distinct within it
  NodeNumber to = net::kNoNodeNumber;
  ItemClass item_class = ItemClass::kRead;
  std::string request;  // daemon/replication/messages.h
  Millis deadline = 0;  // the reply is worthless after it
  bool once = false;    // it must not be carried out twice
  // No other node can answer in its place: it fails soon after its node is taken for dead.
  bool vital = false;
};

// An entry that `node` should hold and is not known to.
struct Hint {
  NodeNumber node = net::kNoNodeNumber;
  std::string word;
  WordState state;
};

// What an operation wants done, in order; the runner empties it.
struct Actions {
  std::vector<Call> calls;
  std::vector<Hint> hints;
  // Not zero: this node's ring document is older than that node's; fetch it, and call OnView once
  // one with at least the epoch wanted is in force.
  NodeNumber pull_from = net::kNoNodeNumber;
  net::Epoch pull_epoch = 0;
  bool has_awaited_lease = false;  // a write has, until its end; for the metrics
};

class Operation {
 public:
  virtual ~Operation() = default;

  // First of all calls. `now` is a monotonic clock's reading.
  virtual void Start(ViewPtr view, Millis now, Actions* actions) = 0;
  // The reply to call `id`: its bytes, which live during this call only, or why there is none: then
  // whether the request has taken effect is not known. At most once for each call.
  virtual void OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                       Actions* actions) = 0;
  // The ring document that was asked for (Actions::pull_epoch) is in force, or a later one.
  virtual void OnView(ViewPtr /*view*/, Millis /*now*/, Actions* /*actions*/) {}
  // next_due() has come. Too early a call does nothing.
  virtual void OnTick(Millis now, Actions* actions) = 0;

  // When to call OnTick; kNever when only replies are waited for.
  virtual Millis next_due() const = 0;
  virtual bool answered() const { return done(); }
  virtual bool done() const = 0;
};

// Runs an operation until it is answered. An error: it was not run, or not to its answer.
using RunOperation = std::function<Status(const std::shared_ptr<Operation>& operation)>;

}  // namespace trifecta::replication

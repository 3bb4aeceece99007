// Reads one word: R of its owners, the newest entry wins.
//
// Where the answers differ, the newest entry is stored with R owners before the client is answered:
// else the write of an entry that had failed could be seen by one read and not by the next one.
#pragma once

#include <string_view>
#include <vector>

#include "daemon/replication/states_operation.h"

namespace trifecta::replication {

class LookupOperation : public StatesOperation {
 public:
  // `word` is a valid one, and copied. `deadline` is absolute.
  LookupOperation(std::string_view word, Consistency consistency, Millis deadline);

  // Once answered with an ok status.
  const Lookup& lookup() const { return states().front(); }
  // False if that is the result of an update which a quorum may not have accepted. Another update
  // could then still take its place, so the caller must use Updater::Settle.
  bool settled() const { return settled_; }
  // Whether it may be on too few replicas, because one had no room and no other took its place. A
  // later lookup can then miss it, unless its write was acknowledged.
  bool lacks_room() const { return lacks_room_; }

 private:
  // A node that should hold the newest entry before the answer.
  struct Holder {
    NodeNumber node = net::kNoNodeNumber;
    bool read = false;  // counts among the owners that are read
    bool also = false;  // counts among those that are written beside them
    bool holds = false, is_full = false;
    bool asked = false;
    uint32_t call = 0;  // not zero: its write is under way
  };

  void Begin(Millis now, Actions* actions) override;
  void TakeReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                 Actions* actions) override;
  void Tick(Millis now, Actions* actions) override;
  Millis due() const override;

  void OnMerged(Millis now, Actions* actions) override;

  void BeginRepair(Millis now, Actions* actions);
  bool IsRepaired(bool counts_full) const;
  // Writes to `holder`, once.
  void WriteTo(Holder* holder, Actions* actions);
  void WriteToAll(Actions* actions);
  void TakeRepairReply(Holder* holder, const Result<std::string_view>& reply, Millis now,
                       Actions* actions);
  // Whether something is still to come of the repair.
  bool IsPossible() const;
  void GiveUpRepair();

  bool settled_ = true, lacks_room_ = false;
  std::vector<Holder> holders_;  // empty: no repair is under way
  Millis widen_at_ = kNever;     // when all that were not written to are, too
  Millis give_up_at_ = kNever;   // of the wait for one that can stand in for a full one
  unsigned behind_ = 0;          // times that one of them was behind
};

}  // namespace trifecta::replication

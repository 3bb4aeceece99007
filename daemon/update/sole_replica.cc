#include "daemon/update/sole_replica.h"

#include "daemon/replication/messages.h"

namespace trifecta::replication {
namespace {

// The leader then tries a new ballot.
Status NotAdmitted(const Status& status) {
  return Status(StatusCode::kUnavailable, status.message()).WithNothingDone();
}

}  // namespace

Status SoleReplica::Read(const QuorumSet& set, const Ballot& ballot,
                         std::span<const std::string_view> keys, std::vector<Lookup>* states,
                         std::vector<uint32_t>* unsettled) const {
  const Status admitted = promises->AdmitRead(set, ballot.epoch, ballot);
  if (!admitted.ok()) return NotAdmitted(admitted);
  states->reserve(keys.size());
  size_t bytes = 0;
  for (uint32_t i = 0; i < keys.size() && bytes <= kStatesValueBytesMax; ++i) {
    Result<Lookup> state = store->Get(keys[i]);
    if (!state.ok()) return state.status();
    if (!IsFinalAt(*state, false)) unsettled->push_back(i);
    bytes += states->emplace_back(std::move(*state)).value.size();
  }
  return Status::Ok();
}

Status SoleReplica::Write(const QuorumSet& set, const Ballot& ballot,
                          std::span<Entry> entries) const {
  const Result<Promises::Ticket> ticket = promises->AdmitWrite(set, ballot.epoch, ballot);
  if (!ticket.ok()) return NotAdmitted(ticket.status());
  for (Entry& entry : entries) entry.stamp.set_accepted(true);
  const Status status = store->Write(entries, {});
  const bool is_refused = status.code() == StatusCode::kDiskFull ||
                          status.code() == StatusCode::kDataDamaged ||
                          status.code() == StatusCode::kUnavailable;
  return is_refused ? status.WithNothingDone() : status;
}

}  // namespace trifecta::replication

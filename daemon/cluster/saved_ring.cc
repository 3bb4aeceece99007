#include "daemon/cluster/saved_ring.h"

#include <algorithm>

#include "net/ring/ring_messages.h"
#include "net/ring/ring_register.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

namespace {

Result<net::RingState> ReadSavedRing(const std::string& data_dir, net::ProtocolVersion speaks) {
  const std::string path = StrCat(data_dir, "/", net::RingRegister::kFileName);
  const Result<std::string> bytes = ReadSmallFile(path, kRingFileBytesMax);
  if (!bytes.ok()) return bytes.status();
  Result<net::RingState> state = net::DecodeRingState(*bytes, speaks);
  return state.ok() ? std::move(state) : state.status().WithContext(path);
}

}  // namespace

net::ProtocolVersion SavedProtocol(const std::string& data_dir) {
  const Result<net::RingState> state = ReadSavedRing(data_dir, UINT8_MAX);
  return state.ok() && state->committed != nullptr ? state->committed->protocol : 0;
}

Result<bool> EachWordHasCopies(const std::string& data_dir, net::ProtocolVersion speaks) {
  const Result<net::RingState> state = ReadSavedRing(data_dir, speaks);
  if (state.status().code() == StatusCode::kExcluded) return state.status();
  if (!state.ok() || state->committed == nullptr) return false;
  return std::all_of(state->committed->partitions.begin(), state->committed->partitions.end(),
                     [](const net::Partition& partition) { return partition.owners.size() > 1; });
}

}  // namespace trifecta::daemon

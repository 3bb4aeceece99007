// Derives a current ring from the `ring` file of format 1a (release 7ed675a), which placed words by
// a hash. daemon/upgrade/README.md explains why the result loses no word. No I/O; any thread.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "net/ring/ring.h"
#include "net/ring/ring_change.h"
#include "net/ring/ring_messages.h"
#include "storage/base/status.h"

namespace trifecta::upgrade {

// What the conversion needs of a `ring` file of format 1a.
struct Ring1a {
  // Name, id, epoch, replication factor, k factor and members. Epoch 0: not in a cluster yet.
  net::Ring cluster;
  size_t fewest_replicas = 0;  // of any partition
  bool changing = false;       // a join, leave or replacement is in progress
};

// Nothing unless `bytes` are an intact `ring` file of format 1a.
std::optional<Ring1a> DecodeRing1a(std::string_view bytes);

// The ring state that replaces `old`. All members derive the same one, provided that they are
// configured with the same quorums, tombstone grace and lexicon: format 1a did not store these, so
// they are taken from `configured`. kInvalidArgument for a cluster that cannot be converted.
Result<net::RingState> TranslateRing(const Ring1a& old, const net::RingConstants& configured);

}  // namespace trifecta::upgrade

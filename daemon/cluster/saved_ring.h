// The ring document as the last run of this node has left it, for what has to be decided before the
// node talks to anybody.
#pragma once

#include <cstddef>
#include <string>

#include "net/protocol_version.h"
#include "net/ring/ring.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

// A ring register's state is three documents at most.
inline constexpr size_t kRingFileBytesMax = 3 * net::kRingBytesMax + 4096;

// Whether each word has more than one owner by that document, so that a node that has lost words
// can have them back. False where there is no document that can be read: what is wrong with it is
// found and told by the protocol thread (daemon/cluster/protocol_thread.h). But kExcluded, with
// what to do, where a node whose version is `speaks` can have no part in that cluster: then nothing
// of the folder may be touched, so that the right release can go on with it.
Result<bool> EachWordHasCopies(const std::string& data_dir, net::ProtocolVersion speaks);

// The protocol of that document; 0 if there is none that can be read.
net::ProtocolVersion SavedProtocol(const std::string& data_dir);

}  // namespace trifecta::daemon

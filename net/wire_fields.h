// Field encodings shared by the peer protocols and their state files.
#pragma once

#include <string_view>

#include "net/node.h"
#include "storage/base/coding.h"

namespace trifecta::net {

// Returns the zero ID if the decoder fails.
inline NodeId ReadNodeId(Decoder* from) {
  const std::string_view bytes = from->Bytes(NodeId::kBytes);
  return from->ok() ? NodeId::FromBytes(bytes) : NodeId();
}

}  // namespace trifecta::net

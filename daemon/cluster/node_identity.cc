#include "daemon/cluster/node_identity.h"

#include <sys/random.h>

#include <array>
#include <cstdlib>

#include "net/node.h"
#include "storage/base/crc32c.h"
#include "storage/base/file_names.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

constexpr std::string_view kHeader = "trifecta-node 1\n";
constexpr std::string_view kSearchNodeHeader = "trifecta-node 2\n";
// The file is under 100 bytes long.
constexpr size_t kFileBytesMax = 4096;

struct NodeIdentity {
  std::string id;
  net::Role role;
};

std::string Encode(std::string_view id, net::Role role) {
  return WithCrc32cLine(role == net::Role::kSearch
                            ? StrCat(kSearchNodeHeader, "id ", id, "\nrole search\n")
                            : StrCat(kHeader, "id ", id, "\n"));
}

Result<NodeIdentity> Decode(const std::string& path, std::string_view text) {
  const std::string_view id = text.size() < kHeader.size() + 3
                                  ? ""
                                  : text.substr(kHeader.size() + 3, net::NodeId::kTextBytes);
  const net::Role role = text.starts_with(kHeader) ? net::Role::kReplica : net::Role::kSearch;
  // There is one right file for each id, so writing it again checks every byte of it.
  if (IsUuid(id) && Encode(id, role) == text) return NodeIdentity{std::string(id), role};
  return Status(
      StatusCode::kDataDamaged,
      StrCat(path, ": offset 0: the node identity is corrupt; restore this file from a ",
             "backup of the data directory. Without it the node counts as a new one, so only ",
             "if it is the only node of its cluster, remove the file and restart"));
}

Result<NodeIdentity> LoadIdentity(const std::string& folder) {
  const std::string path = PathIn(folder, kNodeFile);
  const Result<std::string> text = ReadSmallFile(path, kFileBytesMax);
  if (text.ok()) return Decode(path, *text);
  if (text.status().code() == StatusCode::kTooLarge) return Decode(path, "");
  return text.status();
}

}  // namespace

Result<std::string> LoadOrMakeNodeId(const std::string& folder) {
  const Result<NodeIdentity> identity = LoadIdentity(folder);
  if (identity.ok()) return identity->id;
  if (identity.status().code() != StatusCode::kNotFound) return identity.status();
  return MakeNodeId(folder, net::Role::kReplica);
}

Result<std::string> MakeNodeId(const std::string& folder, net::Role role) {
  std::string id = MakeUuid();
  TRIFECTA_RETURN_IF_ERROR(WriteSmallFile(PathIn(folder, kNodeFile), Encode(id, role)));
  return id;
}

Result<net::Role> LoadRole(const std::string& folder) {
  const Result<NodeIdentity> identity = LoadIdentity(folder);
  if (!identity.ok()) return identity.status();
  return identity->role;
}

std::string MakeUuid() {
  std::array<uint8_t, net::NodeId::kBytes> bytes{};
  // For up to 256 bytes it neither fails nor gives less, once the system has booted.
  if (getrandom(bytes.data(), bytes.size(), 0) != static_cast<ssize_t>(bytes.size())) std::abort();
  bytes[6] = static_cast<unsigned char>((bytes[6] & 0x0F) | 0x40);  // version 4: random
  bytes[8] = static_cast<unsigned char>((bytes[8] & 0x3F) | 0x80);  // the variant of RFC 9562
  return net::NodeId(bytes).ToString();
}

bool IsUuid(std::string_view text) { return net::NodeId::Parse(text).ok(); }

}  // namespace trifecta::daemon

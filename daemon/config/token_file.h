// The files that `token_file`, `read_token_file` and `peer_token_file` name: secrets that requests
// show (daemon/cluster/access_token.h).
#pragma once

#include <string>
#include <vector>

#include "net/api/search_key.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

struct TokenFile {
  std::vector<std::string> tokens;  // none when no file is set; this node sends the first
  std::string warning;              // "" when there is nothing to say
};

// Who beside the daemon's user and root could read or change the file, in a sentence; "" when
// nobody. Root is not told whose file it is: that is the daemon's user where root checks a
// configuration. A Secret that Kubernetes mounts may be world-readable.
std::string WarningAboutSecret(const std::string& path);

// Why `user` cannot read the file, by its owner, group and mode, and the command that changes this;
// "" where nothing is wrong, or there is no such user or file.
std::string WarningAboutReader(const std::string& path, const char* user);

// The file's lines without the white space around them, empty ones left out: visible ASCII, 1 to
// 4,096 characters each. kInvalidArgument when there is none or one has others: a token that no
// client can send would lock everybody out. An empty path gives no token. A file that users beside
// the daemon's own and root may read or change is worth a warning.
Result<TokenFile> ReadTokenFile(const std::string& path);

// The file that `revoked_key_file` names, which may be empty. An empty path gives no key.
Result<net::RevokedKeys> ReadRevokedKeys(const std::string& path);

}  // namespace trifecta::daemon

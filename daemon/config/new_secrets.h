// The files that `--create-secrets` makes, so that a first start needs no other tool.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "daemon/config/config.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

// Whether a file of the data directory is one of these secrets, or a draft of one.
bool IsSecretFileName(std::string_view name);

// Sets `token_file` and `search_key_file` to the files in the data directory, unless they are set.
// Without `creates`, only to those that exist.
void NameDefaultSecrets(bool creates, Effective* effective);

// Creates those of the two files that are absent, with mode 0600, and returns their paths. Nodes
// that start at once with the same paths get the same secrets.
Result<std::vector<std::string>> CreateSecrets(const Config& config);

}  // namespace trifecta::daemon

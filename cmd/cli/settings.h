// Settings of all commands: nodes, timeout, consistency, token. Each is taken from the first of
// these that has it: flag, environment, $XDG_CONFIG_HOME/trifecta/config.toml,
// /etc/trifecta/trifecta.toml, default.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cmd/cli/options.h"
#include "net/endpoint.h"
#include "net/tls/tls_context.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

// The value of an environment variable, if it is set. An empty value counts as not set.
using GetEnvironment = std::function<std::optional<std::string>(const std::string& name)>;

struct Settings {
  std::vector<net::Endpoint> nodes;
  bool nodes_named = false;              // false: the default, 127.0.0.1:8000
  std::string collection;                // a valid name; empty: the default collection
  std::vector<std::string> collections;  // all that are named; only `key` takes several
  std::string consistency;               // empty: what the node defaults to
  std::chrono::milliseconds timeout{5000};
  std::string token;       // what the token file holds
  net::TlsContextPtr tls;  // where a node is named with https://
  // Where each value came from, a line each: "timeout = 5s (TRIFECTA_TIMEOUT)".
  std::vector<std::string> sources;
};

// kInvalidArgument with the source in front ("TRIFECTA_TIMEOUT: ...", "FILE:LINE: ..."); kNotFound
// when a file that was named does not exist. `system_file` is there for tests.
Result<Settings> ResolveSettings(const Arguments& arguments, const GetEnvironment& environment,
                                 const std::string& system_file = "/etc/trifecta/trifecta.toml");

// The collection of -C or TRIFECTA_COLLECTION, which only commands that work on one read. Fails
// with kInvalidCollection for a bad name, and kInvalidArgument if -C does not apply to the command.
Status ResolveCollection(const Arguments& arguments, const GetEnvironment& environment,
                         Settings* settings);

// "500ms", "5s", "1.5s", "2m", "1h"; a bare number is seconds. Between 1 ms and a day.
Result<std::chrono::milliseconds> ParseDuration(std::string_view text);

}  // namespace trifecta::cmd

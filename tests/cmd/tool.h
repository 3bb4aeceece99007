// Runs the command line tool within the test: its streams are files in memory, its environment is
// what the test says, and nothing of the machine's own configuration counts.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tests/support/canned_server.h"

namespace trifecta::cmd {

struct ToolResult {
  int status = 0;
  std::string output, error;
};

struct ToolOptions {
  std::map<std::string, std::string> environment = {};
  std::string input = {};                     // standard input
  int cancel_fd = -1;                         // readable: the user has interrupted
  std::string system_settings = "/dev/null";  // instead of /etc/trifecta/trifecta.toml
  int terminal_fd = -1;                       // replaces standard input and output
};

inline bool Mentions(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

ToolResult RunTool(std::vector<std::string> arguments, const ToolOptions& options = {});
// The same, with the server as the node to ask.
ToolResult RunAt(const test::CannedServer& server, std::vector<std::string> arguments,
                 ToolOptions options = {});

}  // namespace trifecta::cmd

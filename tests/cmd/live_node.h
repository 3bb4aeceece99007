// Runs the CLI against a real daemon.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "net/api/collection_settings.h"
#include "storage/base/decay.h"
#include "tests/cmd/backup/backup_text.h"
#include "tests/cmd/tool.h"
#include "tests/support/catch.h"
#include "tests/support/daemon_process.h"

namespace trifecta::cmd {

class LiveNode {
 public:
  LiveNode() = default;
  explicit LiveNode(std::vector<std::string> flags) : daemon_({"", std::move(flags)}) {}

  uint16_t port() const { return daemon_.port(); }
  std::string address() const { return daemon_.address(); }

  ToolResult Run(std::vector<std::string> arguments, ToolOptions options = {}) {
    options.environment["TRIFECTA_NODES"] = daemon_.address();
    return RunTool(std::move(arguments), options);
  }

  // The output of a command that must succeed.
  std::string Ok(std::vector<std::string> arguments, std::string input = "") {
    const ToolResult result = Run(std::move(arguments), {.input = std::move(input)});
    INFO(result.error);
    REQUIRE(result.status == 0);
    return result.output;
  }

  // Runs a command on a terminal at which `typed` is entered; the output includes its echo.
  ToolResult OnTerminal(std::vector<std::string> arguments, const std::string& typed = "") {
    const int master = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC);
    REQUIRE((master >= 0 && unlockpt(master) == 0));
    const int slave = open(ptsname(master), O_RDWR | O_NOCTTY | O_CLOEXEC);
    REQUIRE(write(master, typed.data(), typed.size()) == static_cast<ssize_t>(typed.size()));
    ToolResult result = Run(std::move(arguments), {.terminal_fd = slave});
    close(slave);
    std::array<char, 1024> piece{};
    for (ssize_t size = 0; (size = read(master, piece.data(), piece.size())) > 0;) {
      result.output.append(piece.data(), static_cast<size_t>(size));
    }
    close(master);
    return result;
  }

  // The lines of a backup between its first and its last. Raw weights depend on when they were
  // written, so they become counts.
  std::string Contents() {
    const std::string text = Unpacked(Ok({"backup", "-"}));
    const size_t begin = text.find('\n') + 1;
    std::istringstream lines(text.substr(begin, text.rfind("{\"words\":") - begin));
    std::string contents;
    Decay decay(0);
    uint64_t read_at = 0;
    for (std::string line; std::getline(lines, line); contents += line + '\n') {
      if (const size_t tab = line.find('\t'); tab != std::string::npos && !line.ends_with("\t-")) {
        size_t digits = 0;
        const uint64_t weight = std::stoull(line.substr(tab + 1), &digits);
        line.replace(tab + 1, digits, std::to_string(decay.CountOf(weight, read_at)));
      } else if (line.starts_with(kCollectionLineBegin)) {
        RuleMemberCounts members{};
        const BackupCollection collection = *ParseCollectionLine(line, &members);
        read_at = collection.raw_weights_at;
        decay = Decay(read_at == 0 ? 0 : net::HalfLifeSeconds(collection.settings));
        if (read_at != 0) line.replace(line.rfind(','), std::string::npos, "}");
      }
    }
    return contents;
  }

 private:
  test::DaemonProcess daemon_;
};

}  // namespace trifecta::cmd

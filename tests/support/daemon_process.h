// A real trifectad on a port of its own, with a data directory that outlives it: started,
// stopped, killed and started again by tests.
#pragma once

#include <csignal>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/support/process.h"
#include "tests/support/temp_dir.h"

namespace trifecta::test {

struct DaemonProcessOptions {
  std::string data_dir = {};            // empty: a new temporary folder, removed at the end
  std::vector<std::string> flags = {};  // more of them; "--listen" overrides the free port
  std::map<std::string, std::string> environment = {};
  std::string program = "trifectad";  // one of those that the build makes, or an absolute path
  bool waits = true;                  // false: a start returns at once; call AwaitReady
  std::string seeds = {};  // the addresses of a cluster to join; empty: it bootstraps one
  std::vector<std::string> wrapper = {};  // a command that executes it, such as `ip netns exec a`
};

class DaemonProcess {
 public:
  // Starts it and waits until it is ready to serve. When it ends instead, running() is false and
  // Wait() tells why.
  explicit DaemonProcess(DaemonProcessOptions options = {});

  bool running() { return port_ != 0 && !process_->Ended(); }
  uint16_t port() const { return port_; }
  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }
  const std::string& data_dir() const { return options_.data_dir; }
  Process& process() { return *process_; }

  // SIGTERM, and waits for the end.
  ProcessResult Stop();
  // SIGKILL, and waits for the end.
  void Kill() { process_->Kill(); }
  ProcessResult Wait() { return process_->Wait(); }

  // Starts it again on the same folder, after Stop or Kill; the port may be another one.
  void Start();
  // The same with another of the programs.
  void Start(const std::string& program);
  // Waits until it is ready to serve, or has ended. Returns whether it became ready.
  bool AwaitReady(std::chrono::seconds patience = kPatience);

 private:
  DaemonProcessOptions options_;
  std::unique_ptr<TempDir> own_folder_;
  std::unique_ptr<Process> process_;
  uint16_t port_ = 0;
};

// The path of such a program.
std::string DaemonProgram(const std::string& name = "trifectad");

}  // namespace trifecta::test

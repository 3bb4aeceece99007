#include "tests/support/daemon_process.h"

#include "tests/support/canned_server.h"

namespace trifecta::test {

std::string DaemonProgram(const std::string& name) {
  return name.starts_with('/') ? name : std::string(TRIFECTA_BIN) + "/" + name;
}

DaemonProcess::DaemonProcess(DaemonProcessOptions options) : options_(std::move(options)) {
  if (options_.data_dir.empty()) {
    own_folder_ = std::make_unique<TempDir>();
    options_.data_dir = own_folder_->path();
  }
  Start();
}

void DaemonProcess::Start(const std::string& program) {
  options_.program = program;
  Start();
}

void DaemonProcess::Start() {
  port_ = 0;
  ProcessOptions process;
  // /dev/null: the machine's own configuration is none of the test's business. The port stays
  // reserved, so that no other test's server responds in the place of a node that has stopped.
  process.command = {DaemonProgram(options_.program),
                     "--config",
                     "/dev/null",
                     "--data-dir",
                     options_.data_dir,
                     "--listen",
                     "127.0.0.1:" + std::to_string(ClosedPort())};
  process.command.insert(process.command.begin(), options_.wrapper.begin(), options_.wrapper.end());
  if (!options_.seeds.empty()) {
    process.command.insert(process.command.end(), {"--seeds", options_.seeds});
  }
  process.command.insert(process.command.end(), options_.flags.begin(), options_.flags.end());
  process.environment = options_.environment;
  process_ = std::make_unique<Process>(std::move(process));
  if (options_.waits) AwaitReady();
}

bool DaemonProcess::AwaitReady(std::chrono::seconds patience) {
  const std::string line = process_->WaitForError("ready on ", patience);
  const size_t host = line.find("ready on ");
  if (host == std::string::npos) return false;
  const size_t end = line.find(": ", host);
  const size_t colon = line.rfind(':', end - 1);
  port_ = static_cast<uint16_t>(std::stoi(line.substr(colon + 1, end - colon - 1)));
  return true;
}

ProcessResult DaemonProcess::Stop() {
  process_->Signal(SIGTERM);
  return process_->Wait();
}

}  // namespace trifecta::test

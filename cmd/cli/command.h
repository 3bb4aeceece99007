// What a command is given, and the list of commands. Most have a file of their own name. A command
// asks the cluster through Context::client(), prints through out(), and returns its exit status.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/cli/exit_status.h"
#include "cmd/cli/options.h"
#include "cmd/cli/output.h"
#include "cmd/cli/settings.h"
#include "net/client/client.h"

namespace trifecta::cmd {

// The streams and the environment of the process; tests replace them.
struct Process {
  int in_fd = 0, out_fd = 1, err_fd = 2;
  // Becomes readable when the user interrupts; -1: there is none.
  int cancel_fd = -1;
  GetEnvironment environment;
  std::string system_settings = "/etc/trifecta/trifecta.toml";
};

class Context {
 public:
  Context(const Process& process, const Arguments& arguments, const Settings& settings, Output* out)
      : process_(process), arguments_(arguments), settings_(settings), out_(*out) {}

  const Process& process() const { return process_; }
  const Arguments& arguments() const { return arguments_; }
  const Settings& settings() const { return settings_; }
  Output& out() { return out_; }

  // The client of the command, made at the first call.
  net::Client& client();
  // A further client, for another thread; it starts from the nodes that client() knows.
  std::unique_ptr<net::Client> MakeClient();
  // A client that asks only one node, by its `address` in the cluster's document, HOST:PORT. What
  // answers there must be of the cluster that client() has asked. `self`: it is the node that
  // client() asked last, which is asked where it was reached. When the address is not valid, the
  // same as MakeClient.
  std::unique_ptr<net::Client> MakeClientOf(std::string_view address, bool self);

  // Whether the selected collection exists and has type items. Takes a request unless it is the
  // default collection; a failure is that of client().
  Result<bool> HoldsItems();

  // For how long a drop or publish is repeated.
  std::chrono::milliseconds switch_patience() const { return settings_.timeout * 12; }

  bool interrupted() const;
  // An interrupt does not end the calls of the clients that are made from now on.
  void FinishCallsDespiteInterrupts() { finishes_calls_ = true; }
  // Waits for `time`. Returns false at once when the user interrupts.
  bool Pause(std::chrono::milliseconds time) const;

  // Asks at the terminal whether to `act`, a verb and its object, unless --yes was given. Nothing:
  // go on; else the exit status, where the answer is no or nobody can be asked.
  std::optional<int> Confirm(std::string_view act);

  // A failed call as message, hint and exit status.
  Error Explain(const net::Problem& problem) const;
  // These report why a call failed, and return the exit status. The second takes that of client().
  int Fail(const net::Problem& problem) { return out_.Fail(Explain(problem)); }
  int FailCall() { return Fail(client_->problem()); }
  // The same for a response that is not what the route should give.
  int FailResponse(std::string message);
  // The same for a word or prefix that is refused before it is sent.
  int FailWord(std::string_view word, const Status& reason);
  // Reports a usage error, with the command that explains the usage; returns the exit status.
  int FailUsage(const Status& status);

 private:
  net::ClientOptions MakeOptions();

  const Process& process_;
  const Arguments& arguments_;
  const Settings& settings_;
  Output& out_;
  std::unique_ptr<net::Client> client_;
  bool finishes_calls_ = false;
};

// The note that `what`, such as "drop", has failed with `problem` and is repeated for `patience`.
std::string RetryNote(std::string_view what, const net::Problem& problem,
                      std::chrono::milliseconds patience);

// The whole program: parses the arguments, resolves the settings, runs the command, and returns the
// exit status. Never throws.
int RunProgram(const Process& process, const std::vector<std::string>& arguments);

int RunAdd(Context& context);
int RunIncrement(Context& context);
int RunUpdate(Context& context);
int RunDel(Context& context);
int RunGet(Context& context);
int RunBlock(Context& context);
int RunUnblock(Context& context);
int RunSearch(Context& context);
int RunCount(Context& context);
int RunLoad(Context& context);
int RunDump(Context& context);
int RunBackup(Context& context);
int RunRestore(Context& context);
int RunCollectionList(Context& context);
int RunCollectionCreate(Context& context);
int RunCollectionSet(Context& context);
int RunCollectionFields(Context& context);
int RunSynonyms(Context& context);
int RunPins(Context& context);
int RunBlockedTerms(Context& context);
int RunSuggest(Context& context);
int RunMisses(Context& context);
int RunTags(Context& context);
int RunCollectionShow(Context& context);
int RunCollectionDrop(Context& context);
int RunClusterDecommission(Context& context);
int RunClusterDrain(Context& context);
int RunClusterStatus(Context& context);
int RunClusterNodes(Context& context);
int RunClusterOwners(Context& context);
int RunClusterRecover(Context& context);
int RunClusterResumeExpiry(Context& context);
int RunClusterRemove(Context& context);
int RunClusterRepair(Context& context);
int RunClusterReplace(Context& context);
int RunClusterRing(Context& context);
int RunClusterSet(Context& context);
int RunStatus(Context& context);
int RunHealth(Context& context);
int RunPing(Context& context);
int RunKey(Context& context);
int RunCheck(Context& context);
int RunCompletion(Context& context);
int RunVersion(Context& context);
int RunHelp(Context& context);

}  // namespace trifecta::cmd

// Why a load has ended early, and how to go on with it.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/cli/options.h"
#include "cmd/cli/output.h"
#include "cmd/load/batch_sender.h"
#include "cmd/load/load_job.h"
#include "net/client/client.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

// Where to continue: the first line that is not known to be stored.
struct LoadPosition {
  size_t input = 0;
  uint64_t line = 1;
};

struct LoadFailure {
  Status reading;                       // of the inputs; kCancelled: the user has interrupted
  std::optional<net::Problem> problem;  // of the cluster
  BatchSender::Lines sent;              // with `problem`: the batch that has failed
  LoadPosition stored;                  // up to here all went well

  // Whether a batch was sent that may have been counted: only increments fail like that.
  bool IsUnknown() const { return problem && problem->code == "unknown"; }

  // Lines that may have been counted are left out, since a word must not count twice.
  LoadPosition GoOnAt() const { return IsUnknown() ? LoadPosition{sent.input, sent.end} : stored; }
};

// What is reported of it; where nothing of it is set, the load ended at its first rejected line.
Error ExplainLoad(const Context& context, const LoadFailure& failure, const LoadOptions& options);

// For work that ended early: by an interrupt, else by `problem`, else by `failure`. `consequence`
// ends the hint.
Error ExplainIncomplete(const Context& context, const std::optional<net::Problem>& problem,
                        const Status& failure, std::string_view consequence);

// Every option as it was given, quoted for a shell, but `left_out` and the files: so that a command
// which goes on asks the same cluster and does the same.
std::string CommandOf(const Arguments& arguments, std::initializer_list<std::string_view> left_out);

// An input as messages name it: the path, or "standard input".
std::string InputName(const LoadOptions& options, size_t input);

}  // namespace trifecta::cmd

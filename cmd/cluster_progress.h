// Follows work that the cluster does by itself: reads the cluster's document again and again until
// the work is over, and shows the progress in a line where standard error is a terminal.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/cli/command.h"
#include "cmd/cluster_document.h"

namespace trifecta::cmd {

// What one document says.
struct ClusterStep {
  enum class End {
    kOpen,  // the work goes on; as the last step: the cluster could not be asked any more
    kDone,
    kGivenUp,
    kInterrupted,  // the user does not want to wait
  };
  End end = End::kOpen;
  std::string line = {};  // the progress, for people
};

// Returns the last step. When nobody answers, it keeps asking for half a minute: the node that
// answered so far may be the one that leaves.
ClusterStep FollowCluster(Context* context,
                          const std::function<ClusterStep(const ClusterDocument&)>& judge);

// Has the cluster begin a change (Client::ChangeCluster). Where only another change is in the way,
// says so, waits until that has ended, and asks again. Nothing: `refusal` says why.
std::optional<std::string> ChangeInTurn(Context* context, std::string_view verb,
                                        const std::string& body, net::Problem* refusal);

// The body of a request to decommission, remove, replace or drain `node`.
std::string NodeChangeBody(const std::string& node, bool dry_run);

}  // namespace trifecta::cmd

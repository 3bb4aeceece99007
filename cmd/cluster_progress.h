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

class ClusterProgress {
 public:
  // What one document says.
  struct Step {
    enum class End {
      kOpen,  // the work goes on; as the last step: the cluster could not be asked any more
      kDone,
      kGivenUp,
      kInterrupted,  // the user does not want to wait
    };
    End end = End::kOpen;
    std::string line = {};  // the progress, for people
  };
  using Judge = std::function<Step(const ClusterDocument& cluster)>;

  explicit ClusterProgress(Context* context) : context_(*context) {}

  // Returns the last step. When nobody answers, it keeps asking for half a minute: the node that
  // answered so far may be the one that leaves.
  Step Run(const Judge& judge);

 private:
  void Show(const std::string& line);
  void Clear();

  Context& context_;
  bool shown_ = false;
};

// Has the cluster begin a change (Client::ChangeCluster). Where only another change is in the way,
// says so, waits until that has ended, and asks again. Nothing: `refusal` says why.
std::optional<std::string> ChangeInTurn(Context* context, std::string_view verb,
                                        const std::string& body, net::Problem* refusal);

// The body of a request to decommission, remove or drain `node`.
std::string NodeChangeBody(const std::string& node, bool dry_run);

}  // namespace trifecta::cmd

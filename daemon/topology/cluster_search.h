// A node without a ring document looks for its cluster: it asks the seeds of its configuration
// until one of them belongs to a cluster, which it then joins, or until it may found one.
//
// Nothing is founded where another node may be of a cluster. Only an answer says that a seed is of
// none: silence does not, and neither does a refused connection, since after a power cut a whole
// cluster may be about to start. So every seed has to have answered.
//
// A seed whose name does not exist, for ten intervals, is left out. That is no proof, since
// Kubernetes hides the names of nodes that are not ready; but there the first node would wait for
// ever for others that are started once it is ready. Where the guess was wrong, the node that
// founded gives way to the cluster that there was (daemon/topology/other_clusters.h).
//
// Each address of a seed's name is a seed: a headless service names all nodes, and gives each node
// its own address first. But the addresses may also be one host's, which need not listen on all of
// them. So a name is settled when a node advertises it, when all of its IPv4 or all of its IPv6
// addresses have responded, or when only one node has responded under it for sixty intervals.
//
// Nor is the node waited for without end by which this one heard of a cluster that it gave way to,
// where no seed names it: ten minutes, then the cluster is taken for gone, and this node founds one
// again. Until then nobody has the words that it set aside. Where the guess was wrong it gives way
// once more.
//
// Which node founds the cluster has to follow from what all of them know, however their lists name
// them and in whatever order. Each node tells the others its group: the ids of itself and of the
// nodes that its seeds turned out to be. Where all of a group tell the same group, each has heard
// of each of the others that it is of no cluster, and nobody else is asked by any of them; the
// lowest id founds. A node that is not a seed of its seeds has another group, and waits for them.
// A search node is in no group, and founds nothing.
//
// Pure: told of answers and time, it says what to do.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "daemon/topology/topology_messages.h"
#include "daemon/topology/topology_options.h"
#include "net/node.h"

namespace trifecta::replication {

class ClusterSearch {
 public:
  // Options outlive it. The time from one question to the next is their interval.
  explicit ClusterSearch(const TopologyOptions* options);

  // A kHello or kHelloReply of a node.
  void OnHello(const NodeId& from, const TopologyMessage& hello, Millis now);

  // There is no such name, as the name server says just now.
  void OnUnknownName(const Address& seed, Millis now);

  // The hash of this node's group, to tell the others; 0 while a seed has not answered lately.
  uint64_t Group(Millis now) const;

  enum class Verdict {
    kGoOn,    // ask again
    kFound,   // this node is to found the cluster
    kJoin,    // contacts() are of cluster()
    kFailed,  // reason() says why this can never work
  };
  Verdict Judge(Millis now);

  // No member of cluster() is alive, as the membership has it. Once none has said hello for 15
  // intervals either, the search begins anew.
  void OnNobodyAlive(Millis now);

  // Members of the cluster that have answered.
  const std::map<NodeId, Address>& contacts() const { return contacts_; }
  const NodeId& cluster() const { return cluster_; }
  // A sentence: what is waited for, or why it failed.
  const std::string& reason() const { return reason_; }

 private:
  struct Answer {
    NodeId from;  // this node's own id where the seed is the node itself
    uint64_t group = 0;
    Millis at = 0;
    bool given_up = false;  // its cluster goes on without it
  };

  struct Unknown {
    Millis since = 0;
    Millis at = 0;  // was heard last
  };

  void OnMember(const NodeId& from, const TopologyMessage& hello, Millis now);
  void Forget();
  bool IsFresh(Millis at, Millis now) const;
  bool IsUnknown(const Address& seed, Millis now) const;
  const Answer* FreshAnswer(const Address& seed, Millis now) const;
  // The places whose responses are required for this seed.
  std::vector<Address> RequiredFor(const Address& seed, Millis now) const;
  std::vector<Address> Required(Millis now) const;
  // The ids of the group; empty while a seed has not answered lately.
  std::set<NodeId> Members(Millis now) const;
  void Fail(std::string reason);

  const TopologyOptions& options_;
  const std::vector<Address> seeds_;  // the others

  std::map<Address, Answer> answers_;   // by seed, or by address of a seed
  std::map<Address, Unknown> unknown_;  // seeds whose names do not exist
  std::optional<Millis> began_;         // the first Judge
  std::map<NodeId, Address> contacts_;
  NodeId cluster_;
  Standing standing_ = Standing::kNone;  // of the last member of cluster_ that was heard
  Millis heard_at_ = 0;                  // that one
  // Members of another cluster are heard beside those of cluster_, and neither gives way.
  struct Dispute {
    Millis since = 0;
    Millis at = 0;  // the other one was heard last
  };
  std::optional<Dispute> dispute_;
  std::string reason_;
  bool failed_ = false;
};

}  // namespace trifecta::replication

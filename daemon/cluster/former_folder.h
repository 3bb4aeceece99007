// What is left of a node that gave way to another cluster (daemon/topology/other_clusters.h) until
// that cluster has all its words: a data folder inside of the data folder, `former`.
//
//   SetAside     the store is closed and all that the node kept goes to `former`
//   start        the data folder is empty: the process is a new node, and joins
//   FormerWords  gives the cluster the words of `former` (daemon/cluster/former_words.h)
//   Remove       they are there: `former` goes
//
// Each step can be cut short at any point; the next start finishes it. Bytes:
// docs/internals/disk-format.md, "Cluster merge files".
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "net/node.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

inline constexpr std::string_view kFormerFolderName = "former";

// Moves what a node keeps in `data_dir` to its folder `former`. Nobody has the store open, and
// there is no such folder yet. `contact`: a node of the cluster that is to be joined; `time`: now,
// in milliseconds since 1970.
Status SetAside(const std::string& data_dir, const net::Address& contact, uint64_t time);

// Finishes what SetAside or RemoveFormer left half done. Call it at each start, before anything is
// opened; mostly there is nothing to do.
Status FinishSetAside(const std::string& data_dir);

// The contact of what was set aside and not removed yet; empty where there is nothing.
net::Address FormerContact(const std::string& data_dir);
// When that was set aside; 0 where there is nothing, or that cannot be read.
uint64_t FormerTime(const std::string& data_dir);

// Why a node ends, with where its former words are if it is told to empty its data folder
// (kExcluded) before the cluster has them.
Status WithFormerWords(const std::string& data_dir, const Status& why);

// The words in it are elsewhere.
Status RemoveFormer(const std::string& data_dir);

}  // namespace trifecta::daemon

// The offline check of a data folder (`trifecta check`): reads every byte of it, reports every
// fault, and changes nothing.
//
// A folder that a node left at kill -9 or power loss is sound. An unfinished write, files of an
// unfinished checkpoint and files whose removal was lost are notes, not faults. So are files that
// Trifecta does not know.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/file_system.h"
#include "storage/base/key.h"
#include "storage/base/status.h"

namespace trifecta::storage {

struct Fault {
  std::string path;     // the file, or the folder where a file is missing
  uint64_t offset = 0;  // in bytes, where the fault was seen
  std::string what;     // what is wrong, without path and offset
};

// What the directory holds of one collection.
struct CollectionSummary {
  std::string name;           // empty: the default collection
  Generation generation = 0;  // the current one; the next three counts are of it
  uint64_t words = 0;         // live
  uint64_t values = 0, blocks = 0;
  uint64_t reclaimable = 0;  // entries of generations that were dropped or replaced
  uint64_t unpublished = 0;  // entries of later generations
  bool has_items = false;    // its type; `words` then counts items
  bool has_expiries = false;
};

struct CheckSummary {
  uint64_t files = 0, bytes = 0;         // that were read
  uint64_t faults = 0;                   // reported
  uint64_t tablets = 0;                  // base files that the manifest names
  uint64_t entries = 0, tombstones = 0;  // what a node would hold after its start: base and log
  uint64_t words = 0;                    // the sum over `collections`
  std::vector<CollectionSummary> collections;  // those with entries, by name
  uint64_t log_segments = 0;                   // also those that are preallocated and empty
  uint64_t log_frames = 0, log_entries = 0;    // newer than the base files: what a start replays
  std::vector<std::string> notes;              // "PATH: a sentence", in the order of the checks
};

// Asks the check for the contents of one collection.
struct WordListing {
  // Called in order with each live or blocked word that could be read, without its lead. A block
  // comes with the weight and value that it remembers. Null: nothing is listed.
  std::function<void(const Entry&)> take;
  std::string collection{};  // empty: the default collection
  // Called before the first entry of a named collection. May be null.
  std::function<void(const CollectionSummary&)> begin{};
};

// Checks the store in `folder` and the node's own files beside it. Calls `report` for each fault as
// it is found, in the caller's thread. Ok when the check came to its end, with or without faults;
// then `summary` is filled, with words and log entries counted as far as they could be read. A file
// that cannot be read is a fault of that file.
//
// kAlreadyInUse when a running node holds the folder (stop it, or check a copy); kNotFound when
// there is no such folder or it holds nothing of Trifecta; kPermissionDenied when the system
// refuses a file. Needs no right to write. Holds a shared lock on the folder's file LOCK, if there
// is one, so that no node starts meanwhile. Memory: one base file or log segment, and the words of
// the log.
//
// To list a named collection, the directory is read twice, because its catalog record sorts after
// its words. kNotFound if the directory has no entry of that collection.
Status CheckFolder(FileSystem* file_system, const std::string& folder,
                   const std::function<void(const Fault&)>& report, CheckSummary* summary,
                   const WordListing& listing = {});

}  // namespace trifecta::storage

// The requests to named collections in one simulation, and their results.
//
// Besides what a client sees, a request records the generation to which its coordinator resolved
// the name. The checker verifies that choice, and then judges each generation by itself.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/update/update.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/page.h"
#include "storage/query/item_query.h"
#include "tests/sim/history.h"

namespace trifecta::sim {

// The others hold words.
inline constexpr std::string_view kItemsCollection = "stock";

enum class Verb : uint8_t {
  kPut,
  kDelete,
  kBlock,
  kIncrement,
  kInsert,
  kLookup,
  kSearch,
  kCount,
  kCounter,  // any update that keeps the weight, or a lookup, of a key that nothing else writes
  kParts,    // a write that names some parts of a word, or a lookup; likewise
  kDrop,
  kNewGeneration,
  kPublish,
};

constexpr bool WritesWords(Verb verb) { return verb <= Verb::kInsert; }
constexpr bool ReplacesGeneration(Verb verb) {
  return verb == Verb::kDrop || verb == Verb::kPublish;
}

// A client's connection. The node sees at once that it is closed.
struct SimLink final : net::ClientLink {
  bool HasGone() const override { return is_closed; }
  bool HasLeft(std::chrono::steady_clock::time_point /*now*/) override { return is_closed; }

  bool is_closed = false;
};

struct CollectionRequest {
  Verb verb = Verb::kLookup;
  std::string name{};
  std::vector<std::string> words{};    // several in a put or block; a search's or count's prefix
  std::optional<Generation> hidden{};  // the unpublished generation to load or publish
  uint64_t weight = kNoWeight;
  Value value{};  // of a put, an insert, or an increment that may create an item; unique
  storage::Order order = storage::Order::kAscending;
  size_t limit = 1'000;
  bool fold = false;
  unsigned typos = 0;
  std::shared_ptr<const storage::ItemQuery> items{};  // of a search of items; its prefix is empty
  storage::Cursor after{};                            // of a page of items; its key is an ID
  size_t node = 0;
  Millis deadline = 0;
  replication::MutationKind update{};        // of kCounter and kParts; kSettle is a lookup
  WordParts named = 0, removed = 0;          // of kParts; it sets the other named parts to `begin`
  std::shared_ptr<const ItemPatch> patch{};  // sets patched_member() of the value to `begin`

  // Set by the client, as in Record.
  uint64_t begin = 0, end = 0;
  Millis began_at = 0, ended_at = 0;
  Outcome outcome = Outcome::kOpen;
  bool responded = false;   // the outcome came from the node, and is no timeout
  Millis leaves_after = 0;  // not 0: the client closes the connection then, if it still waits
  SimLink link{};

  // Set by the coordinator, even if its response is lost.
  std::optional<Generation> generation{};  // that it used, or that a drop or publish began
  bool not_found = false;                  // the collection does not exist in that generation
  bool outlived_lease = false;             // a write whose generation may have been purged
  bool lacked_room = false;                // a lookup whose repair full disks have refused
  Millis staleness = 0;                    // that a search or lookup was allowed
  bool inserted = false;
  storage::Page entries{};  // what a lookup or search found, or an increment left
  uint64_t count = 0;
  std::string failure{};

  // What a request of kParts gives the word. The expiry lies beyond the end of the simulation.
  Item parts() const {
    Item word{
        .id{}, .text{}, .value = (named & ~removed & kValuePart) != 0 ? std::to_string(begin) : ""};
    if ((named & ~removed & kExpiryPart) != 0) word.set_expiry(8'000'000'000 + begin);
    return word;
  }
  std::string patched_member() const { return std::to_string(begin % 16); }
};

struct CollectionHistory {
  std::deque<CollectionRequest> requests;  // in the order in which they began
  uint64_t events = 0;
};

}  // namespace trifecta::sim

// Puts the items of a pin before the page that a search has found.
//
// The search itself knows nothing of them. If it excluded them, pinning the only exact match would
// bring up corrections in its place. So the other results are those without the pin, in the same
// order.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "storage/query/search_plan.h"

namespace trifecta::storage {

struct PinRequest {
  std::vector<std::string> keys;  // distinct
  // How many of them earlier pages have dealt with. The plan's limit is higher by that many, since
  // the search may find them again.
  size_t passed = 0;
  bool is_beginning = false;  // the query is only the beginning of the pin's
  bool is_declined = false;   // on an earlier page

  // A beginning that is an item's exact name was meant as that. The page is graded.
  bool AppliesTo(const Page& found) const {
    return !is_declined &&
           !(is_beginning && passed == 0 && !found.empty() && found.grading(0).tier == 0);
  }
};

// The highest tier of the pages that follow `page`. It is the one up to which a longer first page
// would have gone, so that pages of any size list the same results.
unsigned TierAfter(const SearchPlan& plan, const Page& page);

// What a cursor needs to know of a page with pins.
struct Pinning {
  std::vector<size_t> places;  // in PinRequest::keys, of the items that lead the page
  unsigned tier_after = 0;
  Strictness strictness_after{};  // see SearchPlan
};

// The page's size if it lacks the key.
size_t PlaceInPage(const Page& page, std::string_view key);

// `states` has one for each key of the plan's pins. The page is graded, and stays so; an item that
// does not match the text has the tier SortKey::kNoMatch. Its total includes the pinned items
// afterwards.
Pinning ApplyPins(const SearchPlan& plan, std::span<const Lookup> states, Page* page);

}  // namespace trifecta::storage

// Random paths, and random listings of their children that are checked against a sorted map.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "storage/base/random.h"
#include "storage/base/text.h"
#include "tests/support/catch.h"
#include "tests/support/children.h"
#include "tests/support/entry_sets.h"

namespace trifecta::test {

inline std::string RandomPath(Random* random, size_t parts_max) {
  constexpr const char* kParts[] = {"a", "a", "b", "B", "é", "e", "/", "/", "a/", "b/", ".", "z"};
  std::string path;
  for (size_t parts = 1 + random->Below(parts_max); parts > 0; --parts)
    path += kParts[random->Below(std::size(kParts))];
  return path;
}

// Reads all pages of a random listing through `search(plan)`, which returns a page.
void CheckRandomListing(const EntryMap& words, Random* random, const auto& search) {
  storage::SearchPlan plan{.prefix = random->Below(5) == 0 ? "" : RandomPath(random, 3),
                           .limit = kPageEntriesMax,
                           .delimiter = random->Below(5) == 0 ? "a/" : "/"};
  const size_t kind = random->Below(4);
  if (kind < 2) plan.query = storage::ByteRange{.descending = kind == 1};
  if (kind >= 2) plan.query = storage::PrefixQuery{.fold = kind == 3};
  const storage::Query query = plan.WordQuery();
  const auto append = [&query](const storage::Page& page, std::vector<std::string>* lines) {
    for (size_t i = 0; i < page.size(); ++i)
      lines->push_back(StrCat(query.ChildOf(page.word(i)), ' ', page.state(i).weight));
  };
  storage::Page page;
  std::vector<std::string> expected, found;
  ListChildren(words, plan, &page);
  append(page, &expected);
  plan.limit = 1 + expected.size() / 8 + random->Below(6);
  INFO("prefix '" << plan.prefix << "', delimiter '" << plan.delimiter << "', kind " << kind
                  << ", limit " << plan.limit);
  for (page = search(plan); !page.empty() && found.size() <= expected.size(); page = search(plan)) {
    append(page, &found);
    REQUIRE((page.size() == plan.limit || found.size() >= expected.size()));
    const Entry last = page.entry(page.size() - 1);
    plan.after = {std::string(query.ChildOf(last.word)), plan.is_ranked() ? last.weight : 0};
  }
  REQUIRE(found == expected);
}

}  // namespace trifecta::test

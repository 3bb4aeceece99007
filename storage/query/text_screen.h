// Rules out most of the texts that have no term of a query, for a fraction of the work of dividing
// them into words. Whatever matches without typos is a run of the text's letters and digits.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "storage/query/item_query.h"

namespace trifecta::storage {

// One thread.
class TextScreen {
 public:
  explicit TextScreen(const ItemQuery& query);

  // False only if no term matches with up to `typos`. Texts beyond ASCII always pass.
  bool Passes(std::string_view text, unsigned typos);
  // The most that this takes, in the steps of Deadline.
  size_t StepsFor(std::string_view text) const { return words_.size() * (1 + text.size() / 32); }

 private:
  std::vector<std::string> words_;  // a match begins with one of these
  std::string letters_;
};

}  // namespace trifecta::storage

// Which words of an ordered list the cluster has: its words are read beside the list, a page at a
// time, so that each page is asked for once. In a scope of items, the words are ids. Blocked
// ones count, because a write would change what their blocks remember.
#pragma once

#include <string>
#include <string_view>

#include "net/client/client.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

// One thread, that of the client.
class StoredWords {
 public:
  explicit StoredWords(net::Client* client) : client_(*client) {}

  // `word` comes behind all that were asked for before. A failure is the client's, see its
  // problem().
  Result<bool> Has(std::string_view word);

 private:
  struct List {
    bool of_blocks = false;
    net::SearchPage page{};
    size_t at = 0;        // into the page: the words before are before every word still to come
    std::string after{};  // the next page begins behind this
    bool ended = false;
  };

  Result<bool> Has(std::string_view word, List* list);
  Status ReadWords(List* list);
  Status ReadIds(List* list);

  net::Client& client_;
  List live_, blocks_{true};
};

}  // namespace trifecta::cmd

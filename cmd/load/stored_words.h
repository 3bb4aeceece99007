// Which words of an ordered list the cluster has: its words are read beside the list, a page at a
// time, so that each page is asked for once. In a scope of items, the words are ids.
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
  Status ReadWords();
  Status ReadIds();

  net::Client& client_;
  net::SearchPage page_;
  size_t at_ = 0;      // into the page: the words before are before every word still to come
  std::string after_;  // the next page begins behind this
  bool ended_ = false;
};

}  // namespace trifecta::cmd

// Short links, made from their number so that there can be any number of them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "tests/bench/common/loaded_cluster.h"
#include "tests/bench/common/word_list.h"

namespace trifecta::bench {

class LinkSet {
 public:
  LinkSet();

  // 12 hex digits, in random order, and distinct for distinct numbers.
  static std::string Code(uint64_t number);
  // A JSON string: one of a million URLs of the data set `urls` that have 60 to 100 bytes.
  std::string_view Url(uint64_t number) const { return urls_[number % urls_.size()]; }
  double mean_url_bytes() const { return mean_url_bytes_; }

  // Pipes these links through `trifecta load` into a collection, which is empty for the
  // default one. Returns the most anonymous memory that the node had meanwhile.
  uint64_t Load(LoadedCluster* cluster, const std::string& collection, uint64_t first,
                uint64_t end) const;

 private:
  PackedWords urls_;
  double mean_url_bytes_ = 0;
};

}  // namespace trifecta::bench

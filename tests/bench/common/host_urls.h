// URLs like those of the data set `urls`, made from their number, so that there can be more of them
// than fit in memory.
#pragma once

#include <cstdint>
#include <string>

#include "tests/bench/common/word_list.h"

namespace trifecta::bench {

class HostUrls {
 public:
  // Uses at most `paths_max` of Debian's paths; 0 for all. Every path occurs once before any occurs
  // again, under another host.
  explicit HostUrls(size_t paths_max);

  // How many distinct URLs there are.
  uint64_t size() const { return hosts_.size() * paths_.size(); }
  // Consecutive numbers give URLs in random order.
  void Make(uint64_t number, std::string* url) const;
  // Those numbered from `begin` to before `end`.
  PackedWords Range(uint64_t begin, uint64_t end) const;
  // `count` random ones of the first `among`.
  PackedWords Draw(size_t count, uint64_t among) const;

 private:
  WordList hosts_;
  PackedWords paths_;  // shuffled
};

}  // namespace trifecta::bench

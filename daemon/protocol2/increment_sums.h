// The increments of one call by word: a word that is given twice is added to once, by the sum.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "daemon/coordinator/requests.h"
#include "daemon/protocol2/incrementer.h"

namespace trifecta::daemon {

class IncrementSums {
 public:
  // The words of the list outlive this.
  explicit IncrementSums(const WordList& list);

  std::span<const replication::WordIncrement> words() const { return words_; }

  // Gives each increment of the list its answer, by the states of the words before and after: what
  // the weight was when those before it in the list had been added, and it too.
  void Answer(std::span<const Lookup> before, std::span<const Lookup> after,
              std::vector<Written>* done) const;

 private:
  std::vector<replication::WordIncrement> words_;
  std::vector<uint32_t> word_of_;  // by increment of the list
  std::vector<uint64_t> by_;       // the same
};

}  // namespace trifecta::daemon

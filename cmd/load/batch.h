// A part of an input on its way to the cluster: the lines to be stored, as the body of one bulk
// request, and the rejected ones, in the order of the input.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/client/client.h"

namespace trifecta::cmd {

struct RejectedLine {
  uint64_t line;      // of the input
  std::string bytes;  // unchanged, without the end of the line
  std::string code, detail;
  bool written = false;  // its bytes are in the file of --rejects already
};

struct Batch {
  size_t input = 0;         // which of the inputs, from 0
  uint64_t first_line = 0;  // of the input; the next batch begins at `end_line`
  uint64_t end_line = 0;
  std::optional<net::Scope> scope;  // none: that of the sender's clients
  bool blocks = false;              // the lines are blocks
  bool has_records = false;         // of which the node derives the items
  bool ndjson = false;              // the body's format
  uint64_t empty = 0;               // lines that were skipped
  uint64_t kept = 0;                // and those whose words the cluster has, or a sync holds back
  std::string body;                 // the others, a newline after each
  uint64_t words = 0;               // lines of the body
  bool begun = false;               // a request that failed may have stored a part of it
  std::vector<RejectedLine> rejected;
  size_t rejected_bytes = 0;
  // Hashes of the words or ids of lines that set something. Batches that share one are stored in
  // the order of the input.
  std::vector<size_t> keys;
  // With --rejects: the lines of the body as they are in the input.
  std::vector<std::string> originals;

  void Add(std::string_view line, uint64_t number) {
    if (runs_.empty() || runs_.back().line + (words - runs_.back().word) != number) {
      runs_.push_back({words, number});
    }
    body.append(line).push_back('\n');
    ++words;
  }

  void Reject(RejectedLine line) {
    rejected_bytes += line.bytes.size();
    rejected.push_back(std::move(line));
  }

  // Which line of the input the body's line `word` (from 0) was.
  uint64_t LineOf(uint64_t word) const {
    const auto after = std::upper_bound(runs_.begin(), runs_.end(), word,
                                        [](uint64_t at, const Run& run) { return at < run.word; });
    return (after - 1)->line + (word - (after - 1)->word);
  }

 private:
  // From `word` of the body on, lines follow each other in the input without a gap.
  struct Run {
    uint64_t word, line;
  };
  std::vector<Run> runs_;
};

}  // namespace trifecta::cmd

// Sends JSON lines that do not come straight from an input, such as deletions, in batches.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "cmd/load/batch_sender.h"

namespace trifecta::cmd {

// One thread. No two lines have the same key.
class BulkQueue {
 public:
  BulkQueue(const net::ClientOptions& client, const SendOptions& send, uint64_t batch_lines,
            BatchSender::Done done);

  // `number` and `original` describe the line if a node rejects it. False once sending has ended.
  bool Add(std::string_view line, uint64_t number = 0, std::string_view original = {});
  // Sends the rest and waits for all responses. Returns why a batch failed, if one did.
  std::optional<net::Problem> Finish();

 private:
  bool Submit();

  const uint64_t batch_lines_;
  std::unique_ptr<Batch> batch_ = std::make_unique<Batch>();
  BatchSender sender_;
};

// How many of a batch of entries that were just exported it has deleted.
inline uint64_t DeletedBy(const Batch& batch, const net::BulkSummary& summary) {
  // Those that a repeated request misses went with the first attempt.
  return summary.repeated ? batch.words : summary.changed;
}

}  // namespace trifecta::cmd

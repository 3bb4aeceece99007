// From the body of Algolia's batch route to checked writes. Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/write_call.h"
#include "storage/record/record.h"

namespace trifecta::daemon::algolia {

inline constexpr size_t kBatchWritesMax = 10'000;
inline constexpr size_t kBatchWriteBytesMax = size_t{16} << 20;
inline constexpr std::string_view kRecordIdName = "objectID";

struct RecordWrite {
  ItemObject record;
  CheckedWrite checked;
  size_t target = 0;   // see WriteTarget
  std::string loss{};  // the first note on a part of the record that its item lacks

  // Receives the notes of a conversion.
  NoteSink LossSink() {
    return [this](const Finding& note) {
      if (loss.empty() && note.kind == Finding::kLoss) loss = note.sentence;
    };
  }
};

// Where an operation goes. The fields keep whole records by objectID.
struct WriteTarget {
  size_t number;
  const RecordRules* fields;
};
// Takes the operation's indexName, which may be empty.
using TargetOfIndex = std::function<Result<WriteTarget>(std::string_view index)>;

// Fails like `target_of`, or with kInvalidArgument at the first bad operation.
Result<std::vector<RecordWrite>> ParseWrites(std::string_view body, const TargetOfIndex& target_of);
// One operation, such as addObject. An `id` replaces the objectID of the record.
Result<RecordWrite> ParseWrite(std::string_view action, std::string_view record,
                               const RecordRules& fields, std::string_view id = {});

// kInvalidArgument for the operation at `index`, whose `id` may be unknown.
Status InvalidWrite(size_t index, std::string_view id, const Status& cause);

}  // namespace trifecta::daemon::algolia

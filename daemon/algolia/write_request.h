// From the body of Algolia's batch route to checked writes. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/write_call.h"
#include "net/record/record.h"

namespace trifecta::daemon::algolia {

inline constexpr size_t kBatchWritesMax = 10'000;
inline constexpr size_t kBatchWriteBytesMax = size_t{16} << 20;
inline constexpr std::string_view kRecordIdName = "objectID";

struct RecordWrite {
  net::ItemObject record;
  CheckedWrite checked;
  std::string loss{};  // the first note on a part of the record that its item lacks

  // Receives the notes of a conversion.
  net::NoteSink LossSink() {
    return [this](std::string_view note) {
      if (loss.empty() && net::TellsOfLoss(note)) loss = note;
    };
  }
};

// `fields` keep whole records by objectID. Fails with kInvalidArgument, at the first bad operation.
Result<std::vector<RecordWrite>> ParseWrites(std::string_view body, const net::Fields& fields);

// kInvalidArgument for the operation at `index`, whose `id` may be unknown.
Status InvalidWrite(size_t index, std::string_view id, const Status& cause);

}  // namespace trifecta::daemon::algolia

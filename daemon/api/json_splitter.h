// The elements of a JSON array, or the members of an object, from a text that arrives in pieces.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "net/table/csv_reader.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

// Checks all that lies between the parts, so the text is valid if each part is. Holds at most
// `part_bytes_max` bytes, however long or deep the text is.
class JsonSplitter {
 public:
  enum Container : char { kArray = '[', kObject = '{' };

  JsonSplitter(net::ByteSource source, Container container, size_t part_bytes_max)
      : source_(std::move(source)), container_(container), part_bytes_max_(part_bytes_max) {}

  // Before the first Next. False if the text does not begin like the container.
  Result<bool> Open();
  // False at the end of the text. Fails like the source, or with kInvalidArgument.
  Result<bool> Next();

  // Valid until the next call of Next.
  std::string_view part() const { return part_; }
  // Whether part() is only its beginning.
  bool is_too_long() const { return is_too_long_; }

 private:
  // Makes `unread_` begin with a byte that is not `skipped`. False at the end of the text.
  Result<bool> Skip(std::string_view skipped);
  // The number of unread bytes that belong to the part.
  size_t Scan();
  Status Malformed(std::string_view cause) const;

  const net::ByteSource source_;
  const Container container_;
  const size_t part_bytes_max_;
  std::string_view unread_;
  std::string part_;
  uint64_t offset_ = 0;  // of the end of `unread_`
  uint64_t depth_ = 0;   // within the part
  bool in_string_ = false, is_escaped_ = false;
  bool is_first_ = true, is_closed_ = false, is_too_long_ = false;
};

}  // namespace trifecta::daemon

// Undoes gzip (RFC 1952), for request bodies and for files that the tool loads, so that both take
// the same bytes.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

#include "storage/base/status.h"
#include "storage/format/decompressor.h"

struct z_stream_s;

namespace trifecta {

// Takes one or more members, one after the other, and checks the checksum and length of each. Zeros
// may follow the last member, as tapes pad files and as gzip itself accepts; anything else after a
// member is damage. Holds some 50 KB, however much the data unpacks to. One thread at a time.
class Inflater : public Decompressor {
 public:
  Inflater();
  ~Inflater() override;

  Result<size_t> Decompress(std::string_view* compressed, std::span<char> output) override;
  Status CheckEnd() const override;

 private:
  // Skips padding; begins a member when there is a byte more. kDataDamaged for what may not follow.
  Status BeginMember(std::string_view* compressed);

  const std::unique_ptr<z_stream_s> stream_;
  uint64_t members_ = 0;  // begun
  bool in_member_ = false;
  bool padded_ = false;  // nothing but zeros may follow
  Status failure_;       // for good
};

}  // namespace trifecta

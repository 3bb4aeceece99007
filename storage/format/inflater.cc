#include "storage/format/inflater.h"

#include <zlib.h>

#include <algorithm>
#include <new>

#include "storage/base/text.h"

namespace trifecta {
namespace {

// zlib's: 15 bits of window, and 16 to read gzip's header and trailer and nothing else.
constexpr int kGzipWindowBits = 15 + 16;
constexpr char kGzipFirstByte = '\x1f';

}  // namespace

Inflater::Inflater() : stream_(std::make_unique<z_stream>()) {
  if (inflateInit2(stream_.get(), kGzipWindowBits) != Z_OK) throw std::bad_alloc();
}

Inflater::~Inflater() { inflateEnd(stream_.get()); }

Status Inflater::BeginMember(std::string_view* compressed) {
  if (members_ > 0) {
    const size_t zeros = std::min(compressed->find_first_not_of('\0'), compressed->size());
    padded_ |= zeros > 0;
    compressed->remove_prefix(zeros);
  }
  if (compressed->empty()) return Status::Ok();
  // The first byte tells a further member from something else; the rest of its header, and all of
  // the first one's, is zlib's to judge.
  if (members_ > 0 && (padded_ || compressed->front() != kGzipFirstByte)) {
    return {StatusCode::kDataDamaged, "unexpected data after the gzip stream"};
  }
  inflateReset(stream_.get());
  in_member_ = true;
  ++members_;
  return Status::Ok();
}

Result<size_t> Inflater::Decompress(std::string_view* compressed, std::span<char> output) {
  z_stream& z = *stream_;
  size_t written = 0;
  // Headers, trailers and empty members give no output: go on to what does. An empty `compressed`
  // goes round once, for output that zlib still holds.
  do {
    if (failure_.ok() && !in_member_) failure_ = BeginMember(compressed);
    if (!failure_.ok()) return failure_;
    if (!in_member_) return size_t{0};

    z.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(compressed->data()));
    z.avail_in = static_cast<uInt>(compressed->size());
    z.next_out = reinterpret_cast<Bytef*>(output.data());
    z.avail_out = static_cast<uInt>(output.size());
    const int result = inflate(&z, Z_NO_FLUSH);
    compressed->remove_prefix(compressed->size() - z.avail_in);
    written = output.size() - z.avail_out;

    if (result == Z_STREAM_END) {
      in_member_ = false;
    } else if (result == Z_MEM_ERROR) {
      failure_ = {StatusCode::kUnavailable, "cannot decompress gzip: out of memory"};
    } else if (result != Z_OK && result != Z_BUF_ERROR) {  // the latter: it needs more input
      failure_ = {StatusCode::kDataDamaged,
                  StrCat("the data is corrupt or not gzip (",
                         z.msg == nullptr ? "unknown error" : z.msg, ")")};
    }
  } while (written == 0 && (!compressed->empty() || !failure_.ok()));
  return written;
}

Status Inflater::CheckEnd() const {
  if (!in_member_ && members_ > 0) return failure_;
  return {StatusCode::kDataDamaged, "the gzip data is truncated"};
}

}  // namespace trifecta

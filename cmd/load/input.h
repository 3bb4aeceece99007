// A file of words, or standard input, as its plain bytes: gzip, zstd, xz, bzip2, lz4 and lzip are
// recognised by their first bytes, whatever the name, and undone (gzip by
// storage/format/inflater.h, the others by libarchive). A tar archive, packed or not, gives its
// files, read one after the other.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "storage/base/status.h"
#include "storage/format/byte_source.h"

namespace trifecta::cmd {

// Input::Open fails with kNotFound for a URL that is not also the name of a file.
bool IsUrl(std::string_view path);
// The URL without its "user:password@".
std::string WithoutCredentials(std::string url);

// Whether the bytes of that input come from another process, or from a terminal.
bool IsPipe(const std::string& path, int in_fd);

// Read by one thread; consumed() may be asked by any.
class Input {
 public:
  // "-" is `in_fd`, which is not closed. The failure names the file. Reading ends with kCancelled
  // as soon as `cancel_fd` (-1: none) is readable.
  static Result<std::unique_ptr<Input>> Open(const std::string& path, int in_fd, int cancel_fd);
  virtual ~Input() = default;

  // The next bytes, valid until the next call; empty at the end, in an archive that of a file.
  // kDataDamaged for compressed data
  // that is broken or ends too early, kIoError when the file cannot be read; the failure names the
  // file.
  virtual Result<std::string_view> Read() = 0;

  ByteSource source() {
    return [this] { return Read(); };
  }

  // Waits until there is more to read, or the end. False when nothing comes for `time`.
  virtual bool WaitFor(std::chrono::milliseconds /*time*/) const { return true; }

  // Read calls it when no byte is there, and again after the time that it returns. Its failure
  // ends the input.
  using OnIdle = std::function<Result<std::chrono::milliseconds>()>;
  virtual void set_on_idle(const OnIdle& /*on_idle*/) {}

  // Goes to the next file of an archive, after the end of the one before. False when there is none,
  // or this is not an archive.
  virtual Result<bool> NextFile() { return false; }
  // The path within the archive; "" where this is none. After the first Read().
  virtual std::string FileName() const { return ""; }
  // Whether it is compressed or an archive. After the first Read().
  virtual bool is_packed() const { return false; }

  // The path, or "standard input".
  const std::string& name() const { return name_; }
  int fd() const { return fd_; }
  // Bytes read so far, as stored (compressed); and how many there are, 0 when that is not known.
  uint64_t consumed() const { return consumed_.load(std::memory_order_relaxed); }
  uint64_t size() const { return size_; }

 protected:
  Input(std::string name, int fd, uint64_t size) : name_(std::move(name)), fd_(fd), size_(size) {}

  const std::string name_;
  const int fd_;
  const uint64_t size_;
  std::atomic<uint64_t> consumed_ = 0;
};

}  // namespace trifecta::cmd

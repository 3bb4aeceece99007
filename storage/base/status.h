// Status and Result: how every fallible call of Trifecta reports.
//
// The code is for branching, the text is for people: it names the file or node, what was expected
// and found, and what to do. An error is handled once, at the level that can do something about
// it; on the way there it is passed on unchanged or with a prefix (Status::WithContext).
#pragma once

#include <cassert>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

namespace trifecta {

enum class StatusCode {
  kOk,
  kInvalidArgument,      // the caller's input is wrong (HTTP 400, exit 2 or 64)
  kInvalidWord,          // a word or prefix breaks the rules of storage/base/word.h (HTTP 422)
  kInvalidWeight,        // a weight that is none (storage/base/weight.h; HTTP 422)
  kNotFound,             // what was named is not there (HTTP 404)
  kAlreadyInUse,         // a folder or port is held by another process (exit 73 or 69)
  kPermissionDenied,     // the system refused access (exit 73)
  kExcluded,             // the cluster does not take this node (exit 77)
  kUnavailable,          // not now: queue full, draining, peer away (HTTP 503)
  kUnreachable,          // a peer cannot be reached, and got nothing of the request (HTTP 503)
  kTimeout,              // a deadline passed (HTTP 504)
  kTooLarge,             // above a named limit (HTTP 413)
  kDiskFull,             // no space left; reads go on (HTTP 507)
  kDataDamaged,          // bytes on disk fail their checks: file and offset in the text (exit 65)
  kIoError,              // the system failed to read, write or sync (exit 74)
  kCancelled,            // the other side went away, or we are stopping
  kInternal,             // a defect of Trifecta
  kInvalidValue,         // a value is too large or not allowed (HTTP 422)
  kInvalidItem,          // an item breaks the rules of storage/base/item.h (HTTP 422)
  kInvalidCollection,    // a collection's name or settings are invalid (HTTP 422)
  kInvalidGeneration,    // not a generation of this collection (HTTP 422)
  kCollectionNotFound,   // HTTP 404
  kWrongCollectionType,  // the route does not apply to the collection's type (HTTP 409)
  kStaleGeneration,      // the collection was dropped or replaced in the meantime (HTTP 409)
  kConflict,             // the collection has other settings, or another count (HTTP 409)
  kAlreadyExists,        // a conditional insert found the word (HTTP 412)
  kPreconditionFailed,   // the settings have changed since they were read (HTTP 412)
  kTooMuchLoss,          // the collection would shrink by more than its max_loss (HTTP 409)
};

// "data damaged" and so on: the code in words.
std::string_view StatusCodeName(StatusCode code);

class [[nodiscard]] Status {
 public:
  Status() = default;
  Status(StatusCode code, std::string message) : code_(code), message_(std::move(message)) {}

  static Status Ok() { return {}; }

  bool ok() const { return code_ == StatusCode::kOk; }
  StatusCode code() const { return code_; }
  const std::string& message() const { return message_; }

  // "CONTEXT: message", else the same. An ok status stays ok.
  Status WithContext(std::string_view context) const;

  // The same failure of a change of which nothing was done, nor will be: it may be tried again even
  // where doing it twice would count twice.
  Status WithNothingDone() const;
  // False where that is not known.
  bool nothing_done() const { return nothing_done_; }

  // "data damaged: message", for logs and tests; "ok" when ok.
  std::string ToString() const;

 private:
  StatusCode code_ = StatusCode::kOk;
  bool nothing_done_ = false;
  std::string message_;
};

inline Status InvalidArgument(std::string message) {
  return {StatusCode::kInvalidArgument, std::move(message)};
}

// The status for `errno_value` of a system call: "WHAT: No space left on device" with the code that
// fits it (ENOSPC and EDQUOT give kDiskFull, ENOENT kNotFound, EACCES and EPERM
// kPermissionDenied, everything else kIoError).
Status ErrnoStatus(int errno_value, std::string_view what);

// The failure of a step whose predecessors have stored a part: codes that say that nothing was
// stored (kDiskFull, kDataDamaged) become kUnavailable, and nothing_done() false. An ok status
// stays ok.
Status AfterPartStored(const Status& status);

// A value or the status that says why there is none.
template <typename T>
class [[nodiscard]] Result {
 public:
  Result(T value) : state_(std::move(value)) {}        // NOLINT: implicit by intent
  Result(Status status) : state_(std::move(status)) {  // NOLINT: implicit by intent
    assert(!std::get<Status>(state_).ok());
  }

  bool ok() const { return std::holds_alternative<T>(state_); }
  Status status() const { return ok() ? Status::Ok() : std::get<Status>(state_); }

  // Only when ok().
  T& operator*() { return std::get<T>(state_); }
  const T& operator*() const { return std::get<T>(state_); }
  T* operator->() { return &std::get<T>(state_); }
  const T* operator->() const { return &std::get<T>(state_); }

 private:
  std::variant<Status, T> state_;
};

}  // namespace trifecta

// Passes a failure on to the caller.
#define TRIFECTA_RETURN_IF_ERROR(expression)                                      \
  do {                                                                            \
    if (::trifecta::Status status_ = (expression); !status_.ok()) return status_; \
  } while (false)

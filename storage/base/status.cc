#include "storage/base/status.h"

#include <cerrno>
#include <system_error>

namespace trifecta {

std::string_view StatusCodeName(StatusCode code) {
  switch (code) {
    case StatusCode::kOk:
      return "ok";
    case StatusCode::kInvalidArgument:
      return "invalid argument";
    case StatusCode::kInvalidWord:
      return "invalid word";
    case StatusCode::kInvalidWeight:
      return "invalid weight";
    case StatusCode::kNotFound:
      return "not found";
    case StatusCode::kAlreadyInUse:
      return "already in use";
    case StatusCode::kPermissionDenied:
      return "permission denied";
    case StatusCode::kExcluded:
      return "excluded from the cluster";
    case StatusCode::kUnavailable:
      return "unavailable";
    case StatusCode::kUnreachable:
      return "unreachable";
    case StatusCode::kTimeout:
      return "timeout";
    case StatusCode::kTooLarge:
      return "too large";
    case StatusCode::kDiskFull:
      return "disk full";
    case StatusCode::kDataDamaged:
      return "data corrupted";
    case StatusCode::kIoError:
      return "I/O error";
    case StatusCode::kCancelled:
      return "cancelled";
    case StatusCode::kInternal:
      return "internal error";
    case StatusCode::kInvalidValue:
      return "invalid value";
    case StatusCode::kInvalidItem:
      return "invalid item";
    case StatusCode::kInvalidCollection:
      return "invalid collection";
    case StatusCode::kInvalidGeneration:
      return "invalid generation";
    case StatusCode::kCollectionNotFound:
      return "collection not found";
    case StatusCode::kWrongCollectionType:
      return "wrong collection type";
    case StatusCode::kStaleGeneration:
      return "stale generation";
    case StatusCode::kConflict:
      return "conflict";
    case StatusCode::kAlreadyExists:
      return "already exists";
    case StatusCode::kPreconditionFailed:
      return "precondition failed";
    case StatusCode::kTooMuchLoss:
      return "too much loss";
  }
  return "unknown status";
}

Status Status::WithContext(std::string_view context) const {
  if (ok()) return *this;
  Status status = *this;
  status.message_ = std::string(context) + ": " + message_;
  return status;
}

Status Status::WithNothingDone() const {
  Status status = *this;
  status.nothing_done_ = true;
  return status;
}

std::string Status::ToString() const {
  if (ok()) return "ok";
  return std::string(StatusCodeName(code_)) + ": " + message_;
}

Status ErrnoStatus(int errno_value, std::string_view what) {
  StatusCode code = StatusCode::kIoError;
  switch (errno_value) {
    case ENOSPC:
    case EDQUOT:
      code = StatusCode::kDiskFull;
      break;
    case ENOENT:
      code = StatusCode::kNotFound;
      break;
    case EACCES:
    case EPERM:
    case EROFS:
      code = StatusCode::kPermissionDenied;
      break;
    default:
      break;
  }
  std::string message = std::string(what) + ": " + std::system_category().message(errno_value);
  if (errno_value == EFBIG) message += "; raise the file size limit (ulimit -f, LimitFSIZE=)";
  return {code, std::move(message)};
}

Status AfterPartStored(const Status& status) {
  const bool denies =
      status.code() == StatusCode::kDiskFull || status.code() == StatusCode::kDataDamaged;
  return {denies ? StatusCode::kUnavailable : status.code(), status.message()};
}

}  // namespace trifecta

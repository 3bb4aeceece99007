#include "daemon/api/json_splitter.h"

#include <algorithm>

#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

constexpr std::string_view kJsonSpace = " \t\r\n";

}  // namespace

Result<bool> JsonSplitter::Open() {
  for (const char mark : kByteOrderMark) {
    Result<bool> more = Skip("");
    if (!more.ok() || !*more) return more;
    if (unread_.front() != mark) {
      if (mark == kByteOrderMark.front()) break;
      return false;
    }
    unread_.remove_prefix(1);
  }
  Result<bool> more = Skip(kJsonSpace);
  if (!more.ok() || !*more) return more;
  if (unread_.front() != container_) return false;
  unread_.remove_prefix(1);
  return true;
}

Result<bool> JsonSplitter::Next() {
  part_.clear();
  is_too_long_ = false;
  do {
    Result<bool> more = Skip(part_.empty() ? kJsonSpace : "");
    if (!more.ok()) return more;
    if (is_closed_) return *more ? Result<bool>(Malformed("text follows its end")) : false;
    if (!*more) return Malformed("it ends before its closing bracket");
    const size_t size = Scan(), room = part_bytes_max_ - part_.size();
    is_too_long_ |= size > room;
    part_.append(unread_.substr(0, std::min(size, room)));
    unread_.remove_prefix(size);
  } while (unread_.empty());
  is_closed_ = unread_.front() == (container_ == kArray ? ']' : '}');
  if (!is_closed_ && unread_.front() != ',') return Malformed("the brackets do not match");
  const bool may_be_empty = std::exchange(is_first_, false) && is_closed_;
  if (part_.empty() && !may_be_empty) return Malformed("a value is missing");
  unread_.remove_prefix(1);
  return part_.empty() ? Next() : true;
}

Result<bool> JsonSplitter::Skip(std::string_view skipped) {
  while (true) {
    unread_.remove_prefix(std::min(unread_.size(), unread_.find_first_not_of(skipped)));
    if (!unread_.empty()) return true;
    const Result<std::string_view> piece = source_();
    if (!piece.ok()) return piece.status();
    if (piece->empty()) return false;
    unread_ = *piece;
    offset_ += unread_.size();
  }
}

size_t JsonSplitter::Scan() {
  for (size_t i = 0; i < unread_.size(); ++i) {
    const char c = unread_[i];
    if (in_string_) {
      in_string_ = is_escaped_ || c != '"';
      is_escaped_ = !is_escaped_ && c == '\\';
    } else if (c == '"') {
      in_string_ = true;
    } else if (c == '[' || c == '{') {
      ++depth_;
    } else if (c == ']' || c == '}' || c == ',') {
      if (depth_ == 0) return i;
      if (c != ',') --depth_;
    }
  }
  return unread_.size();
}

Status JsonSplitter::Malformed(std::string_view cause) const {
  return InvalidArgument(StrCat("the JSON ", container_ == kArray ? "array" : "object",
                                " is malformed after ", offset_ - unread_.size(),
                                " bytes: ", cause));
}

}  // namespace trifecta::daemon

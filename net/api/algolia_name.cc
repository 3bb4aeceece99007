#include "net/api/algolia_name.h"

#include "net/tls/hmac.h"
#include "storage/base/ascii.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::net {

Result<std::string> CollectionOfIndex(std::string_view index) {
  constexpr size_t kHashDigits = 16;
  std::string lower = LowerCase(index);
  if (ValidateCollectionName(lower).ok()) return lower;
  if (index.size() > kIndexNameBytesMax || index.find('*') != std::string_view::npos ||
      !ValidateWord(index).ok()) {
    return InvalidArgument(StrCat("invalid index name: expected 1 to ", kIndexNameBytesMax,
                                  " bytes of UTF-8, without control characters or *"));
  }
  std::string name;
  for (const char c : lower) {
    const bool is_alphanumeric = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
    const bool continues_character = (c & 0xc0) == 0x80;
    if (is_alphanumeric || (!name.empty() && !continues_character))
      name += is_alphanumeric || c == '_' || c == '.' ? c : '-';
  }
  return StrCat(name.empty() ? "x" : name.substr(0, kCollectionNameBytesMax - kHashDigits - 1), '-',
                Sha256Hex(lower).substr(0, kHashDigits));
}

Status CheckIndexSpelling(std::string_view sent, std::string_view stored) {
  if (sent == stored || !EqualsIgnoringCase(sent, stored)) return Status::Ok();
  return InvalidArgument(StrCat("the index '", sent, "' differs only in case from '", stored,
                                "', and both would be one collection; use that spelling, or "
                                "another name"));
}

}  // namespace trifecta::net

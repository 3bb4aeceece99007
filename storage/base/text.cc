#include "storage/base/text.h"

#include <algorithm>

namespace trifecta {

void AppendParts(std::string* to, std::initializer_list<std::string_view> parts) {
  const size_t before = to->size();
  size_t size = before;
  for (const std::string_view part : parts) size += part.size();
  to->resize(size);
  char* at = to->data() + before;
  for (const std::string_view part : parts) at = std::copy(part.begin(), part.end(), at);
}

}  // namespace trifecta

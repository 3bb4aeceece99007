// Where a browse goes on.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "net/tls/hmac.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/text.h"

namespace trifecta::daemon::algolia {

// A client may send it alone, so it has the body of the first request.
struct BrowseCursor {
  std::optional<Generation> generation;
  std::string after, body;

  std::string Encode() const {
    return net::EncodeBase64Url(StrCat(EncodeGeneration(*generation), after, '\n', body));
  }
  static Result<BrowseCursor> Decode(std::string_view text) {
    const std::string bytes = net::DecodeBase64Url(text).value_or("");
    const size_t end = bytes.find('\n', kGenerationBytes);
    if (end != std::string::npos) {
      BrowseCursor cursor{DecodeGeneration(bytes.substr(0, kGenerationBytes)),
                          bytes.substr(kGenerationBytes, end - kGenerationBytes),
                          bytes.substr(end + 1)};
      if (cursor.generation && ValidateItemId(cursor.after).ok()) return cursor;
    }
    return InvalidArgument("cursor: expected that of the previous response");
  }
};

}  // namespace trifecta::daemon::algolia

// simdjson's view of a document. Only for the parsers in this directory.
#pragma once

#include <simdjson.h>

#include <functional>
#include <string_view>

#include "storage/base/status.h"

namespace trifecta {

namespace dom = simdjson::dom;

// Above this a thread gives its buffers back after use: only answers to the client get so large,
// and a thread of the server should not keep some four times that for ever.
inline constexpr size_t kKeptParserBytesMax = 1 << 20;

// Parses `text` with the thread's parser and returns `use(root)`. The root is invalid afterwards.
Status WithDocument(std::string_view text, const std::function<Status(dom::element)>& use);

}  // namespace trifecta

// simdjson's view of a document. Only for the parsers in this directory.
#pragma once

#include <simdjson.h>

#include <functional>
#include <string_view>

#include "storage/base/status.h"

namespace trifecta {

namespace dom = simdjson::dom;

// Parses `text` with the thread's parser and returns `use(root)`. The root is invalid afterwards.
Status WithDocument(std::string_view text, const std::function<Status(dom::element)>& use);

}  // namespace trifecta

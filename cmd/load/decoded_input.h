// Text in another encoding, or with other line ends, as UTF-8 lines.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "cmd/load/input.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

// The encoding that the byte order mark of `begin` names; empty for UTF-8 and without a mark.
std::string_view EncodingOfMark(std::string_view begin);

// These read `begin` and then `from`, which outlives the result.

// `encoding` is a name of iconv(3); kInvalidArgument if it is unknown. Bytes that are invalid in it
// become invalid UTF-8, so they cost only their line.
Result<std::unique_ptr<Input>> Decode(Input* from, std::string begin, const std::string& encoding);

// For lines that end with a carriage return alone.
std::unique_ptr<Input> WithNewlines(Input* from, std::string begin);

}  // namespace trifecta::cmd

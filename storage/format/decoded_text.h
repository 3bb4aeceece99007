// Text in another encoding, or with other line ends, as UTF-8 lines.
#pragma once

#include <string>
#include <string_view>

#include "storage/base/status.h"
#include "storage/format/byte_source.h"

namespace trifecta {

// The encoding that the byte order mark of `begin` names; empty for UTF-8 and without a mark.
std::string_view EncodingOfMark(std::string_view begin);

// These read `begin` and then `rest`.

// `encoding` is a name of iconv(3); kInvalidArgument if it is unknown. Bytes that are invalid in it
// become invalid UTF-8, so they cost only their line. Failures of the source begin with `name`.
Result<ByteSource> DecodedText(std::string begin, ByteSource rest, const std::string& encoding,
                               std::string name);

// For lines that end with a carriage return alone.
ByteSource WithNewlines(std::string begin, ByteSource rest);
// Whether the lines of `begin` do.
bool HasOnlyCarriageReturns(std::string_view begin);
// The same for lines that end with two of them and a newline, as Python writes CSV on Windows.
ByteSource WithoutCarriageReturns(std::string begin, ByteSource rest);
bool HasDoubledCarriageReturns(std::string_view begin);

}  // namespace trifecta

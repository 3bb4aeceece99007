#include "storage/format/decoded_text.h"

#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <memory>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta {
namespace {

// `convert(from, to)` leaves an incomplete character in `from`. `to` is empty.
ByteSource Converted(std::string begin, ByteSource rest, std::string name, auto convert) {
  return [pending = std::move(begin), rest = std::move(rest), name = std::move(name), convert,
          converted = std::string()]() mutable -> Result<std::string_view> {
    converted.clear();
    while (true) {
      convert(&pending, &converted);
      if (!converted.empty()) return std::string_view(converted);
      const Result<std::string_view> piece = rest();
      if (!piece.ok() || (piece->empty() && pending.empty())) return piece;
      if (piece->empty()) {
        return Status(StatusCode::kDataDamaged,
                      StrCat(name, ": the text ends in the middle of a character"));
      }
      pending.append(*piece);
    }
  };
}

}  // namespace

std::string_view EncodingOfMark(std::string_view begin) {
  using namespace std::string_view_literals;
  if (begin.starts_with("\xff\xfe\0\0"sv) || begin.starts_with("\0\0\xfe\xff"sv)) return "UTF-32";
  return begin.starts_with("\xff\xfe") || begin.starts_with("\xfe\xff") ? "UTF-16" : "";
}

Result<ByteSource> DecodedText(std::string begin, ByteSource rest, const std::string& encoding,
                               std::string name) {
  iconv_t opened = iconv_open("UTF-8", encoding.c_str());
  if (reinterpret_cast<intptr_t>(opened) == -1) {
    return InvalidArgument(
        StrCat("the encoding '", encoding, "' is unknown; 'iconv --list' prints the known ones"));
  }
  const std::shared_ptr<void> converter(opened, iconv_close);
  const std::string lower = LowerCase(encoding);
  const size_t unit = lower.starts_with("utf-32") ? 4 : lower.starts_with("utf-16") ? 2 : 1;
  const auto convert = [converter, unit](std::string* from, std::string* to) {
    constexpr size_t kGrowthMax = 4, kSlackBytes = 64;
    to->resize(from->size() * kGrowthMax + kSlackBytes);
    char *in = from->data(), *out = to->data();
    size_t left = from->size(), room = to->size();
    while (iconv(converter.get(), &in, &left, &out, &room) == SIZE_MAX && errno == EILSEQ &&
           room > 0) {
      *out++ = '\xff';
      --room;
      const size_t skipped = std::min(unit, left);
      in += skipped;
      left -= skipped;
    }
    from->erase(0, from->size() - left);
    to->resize(to->size() - room);
  };
  return Converted(std::move(begin), std::move(rest), std::move(name), convert);
}

ByteSource WithNewlines(std::string begin, ByteSource rest) {
  return Converted(std::move(begin), std::move(rest), "", [](std::string* from, std::string* to) {
    from->swap(*to);
    std::ranges::replace(*to, '\r', '\n');
  });
}

ByteSource WithoutCarriageReturns(std::string begin, ByteSource rest) {
  return Converted(std::move(begin), std::move(rest), "", [](std::string* from, std::string* to) {
    from->swap(*to);
    std::erase(*to, '\r');
  });
}

bool HasDoubledCarriageReturns(std::string_view begin) {
  return begin.substr(0, begin.find('\n') + 1).ends_with("\r\r\n");
}

bool HasOnlyCarriageReturns(std::string_view begin) {
  return begin.find('\n') == std::string_view::npos && std::ranges::count(begin, '\r') > 1;
}

}  // namespace trifecta

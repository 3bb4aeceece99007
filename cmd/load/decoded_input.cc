#include "cmd/load/decoded_input.h"

#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <utility>

#include "cmd/cli/output.h"
#include "net/http_text.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// Converts another input piece by piece.
class ConvertedInput : public Input {
 public:
  ConvertedInput(Input* from, std::string begin)
      : Input(from->name(), -1, 0), from_(*from), pending_(std::move(begin)) {}

  Result<std::string_view> Read() override {
    converted_.clear();
    while (true) {
      Convert(&pending_, &converted_);
      if (!converted_.empty()) return std::string_view(converted_);
      const Result<std::string_view> piece = from_.Read();
      if (!piece.ok() || (piece->empty() && pending_.empty())) return piece;
      if (piece->empty()) {
        return Status(StatusCode::kDataDamaged,
                      StrCat(name_, ": the text ends in the middle of a character"));
      }
      pending_.append(*piece);
    }
  }

  bool WaitFor(std::chrono::milliseconds time) const override { return from_.WaitFor(time); }

 private:
  // Leaves an incomplete character in `from`. `to` is empty.
  virtual void Convert(std::string* from, std::string* to) = 0;

  Input& from_;
  std::string pending_, converted_;
};

class IconvInput final : public ConvertedInput {
 public:
  IconvInput(Input* from, std::string begin, std::string encoding, iconv_t converter)
      : ConvertedInput(from, std::move(begin)),
        encoding_(std::move(encoding)),
        converter_(converter) {
    const std::string name = net::LowerCase(encoding_);
    unit_ = name.find("utf-32") == 0 ? 4 : name.find("utf-16") == 0 ? 2 : 1;
  }
  ~IconvInput() override { iconv_close(converter_); }
  IconvInput(const IconvInput&) = delete;
  IconvInput& operator=(const IconvInput&) = delete;

  std::string UnpackCommand() const override {
    return StrCat("iconv -f ", ShellWord(encoding_), " -t UTF-8 %");
  }

 private:
  void Convert(std::string* from, std::string* to) override {
    constexpr size_t kGrowthMax = 4, kSlackBytes = 64;
    to->resize(from->size() * kGrowthMax + kSlackBytes);
    char *in = from->data(), *out = to->data();
    size_t left = from->size(), room = to->size();
    while (iconv(converter_, &in, &left, &out, &room) == SIZE_MAX && errno == EILSEQ && room > 0) {
      *out++ = '\xff';
      --room;
      const size_t skipped = std::min(unit_, left);
      in += skipped;
      left -= skipped;
    }
    from->erase(0, from->size() - left);
    to->resize(to->size() - room);
  }

  const std::string encoding_;
  iconv_t converter_;
  size_t unit_ = 1;
};

class NewlineInput final : public ConvertedInput {
 public:
  using ConvertedInput::ConvertedInput;

  std::string UnpackCommand() const override { return R"(tr '\r' '\n' < %)"; }

 private:
  void Convert(std::string* from, std::string* to) override {
    from->swap(*to);
    std::ranges::replace(*to, '\r', '\n');
  }
};

}  // namespace

std::string_view EncodingOfMark(std::string_view begin) {
  using namespace std::string_view_literals;
  if (begin.starts_with("\xff\xfe\0\0"sv) || begin.starts_with("\0\0\xfe\xff"sv)) return "UTF-32";
  return begin.starts_with("\xff\xfe") || begin.starts_with("\xfe\xff") ? "UTF-16" : "";
}

Result<std::unique_ptr<Input>> Decode(Input* from, std::string begin, const std::string& encoding) {
  iconv_t converter = iconv_open("UTF-8", encoding.c_str());
  if (reinterpret_cast<intptr_t>(converter) == -1) {
    return InvalidArgument(
        StrCat("the encoding '", encoding, "' is unknown; 'iconv --list' prints the known ones"));
  }
  return std::unique_ptr<Input>(new IconvInput(from, std::move(begin), encoding, converter));
}

std::unique_ptr<Input> WithNewlines(Input* from, std::string begin) {
  return std::make_unique<NewlineInput>(from, std::move(begin));
}

}  // namespace trifecta::cmd

// Tab completion: whatever is quoted for a shell parses back as one word, without expansions.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/cli/shell_line.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using trifecta::cmd::ParseShellLine;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (ParseShellLine(text).words.empty()) std::abort();
  if (text.find_first_of("\t\n") != std::string_view::npos) return 0;  // no word has these
  for (const char quote : {'\0', '\'', '"'}) {
    std::string line = trifecta::cmd::QuoteForReadline(text, quote);
    if (quote != 0 && !line.starts_with(quote)) line.insert(0, 1, quote);  // as readline does
    const auto parsed = ParseShellLine(line);
    if (parsed.expands || parsed.words != std::vector{std::string(text)}) std::abort();
  }
  return 0;
}

// Files of synonyms and pins: what is accepted is printed as a text that reads the same.
#include <cstdint>
#include <cstdlib>
#include <set>

#include "cmd/rules_file.h"
#include "tests/cmd/backup/backup_text.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace cmd = trifecta::cmd;
  for (const auto& list : trifecta::net::kRuleLists) {
    cmd::TextInput input(std::string_view(reinterpret_cast<const char*>(data), size));
    auto groups = cmd::ReadRulesFile(list, &input);
    if (!groups.ok()) continue;
    std::string text;
    for (const auto& line : cmd::RuleLines(list, *groups)) text += line + "\n";
    if (std::set<std::string> queries; list == trifecta::net::kPinList)
      std::erase_if(*groups, [&](const auto& pin) { return !queries.insert(pin[0]).second; });
    cmd::TextInput printed(text);
    const auto again = cmd::ReadRulesFile(list, &printed);
    if (!again.ok() || *again != *groups) std::abort();
  }
  return 0;
}

// Files of synonyms and pins: what is accepted is printed as JSON and as a table, which read the
// same. A table has no ids of groups.
#include <cstdint>
#include <cstdlib>
#include <set>

#include "cmd/rules_file.h"
#include "storage/base/group_id.h"
#include "tests/cmd/backup/backup_text.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace cmd = trifecta::cmd;
  for (const auto& list : trifecta::net::kRuleLists) {
    cmd::TextInput input(std::string_view(reinterpret_cast<const char*>(data), size));
    auto groups = cmd::ReadRulesFile(list, &input);
    if (!groups.ok()) continue;
    const auto check_reads_the_same = [&](const std::string& text) {
      cmd::TextInput printed(text);
      const auto again = cmd::ReadRulesFile(list, &printed);
      if (!again.ok() || *again != *groups) std::abort();
    };
    check_reads_the_same(list.Json(*groups));
    std::string text;
    for (const auto& line : cmd::RuleLines(list, *groups)) text += line + "\n";
    if (std::set<std::string> queries; list == trifecta::net::kPinList)
      std::erase_if(*groups, [&](const auto& pin) { return !queries.insert(pin[0]).second; });
    for (auto& group : *groups) group.resize(trifecta::WithoutId(group).size());
    check_reads_the_same(text);
  }
  return 0;
}

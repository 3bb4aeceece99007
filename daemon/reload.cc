#include "daemon/reload.h"

#include "storage/base/text.h"

namespace trifecta::daemon {

ReloadReport TakeReloadable(const Config& fresh, Config* running) {
  ReloadReport report;
  for (const Key& key : Keys()) {
    const std::string before = key.show(*running), after = key.show(fresh);
    if (before == after) continue;
    // What was shown parses back, so the set cannot fail.
    if (key.reloads && key.set(running, after).ok()) {
      report.changed.push_back(StrCat(key.name, " changed from '", before, "' to '", after, "'"));
    } else {
      report.needs_restart.push_back(StrCat(key.name, ": keeping '", before, "'; the new value '",
                                            after, "' requires a restart"));
    }
  }
  return report;
}

}  // namespace trifecta::daemon

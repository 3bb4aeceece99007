// Values of settings of every type: what is accepted is read back from its JSON as the same text.
#include <cstdint>
#include <cstdlib>

#include "net/api/collection_settings.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using trifecta::ParseJson;
  using trifecta::net::Setting;
  const auto json = ParseJson({reinterpret_cast<const char*>(data), size});
  if (!json.ok()) return 0;
  const auto values = trifecta::net::ParseSettings(*json, true);
  if (values.ok() && values->size() < trifecta::net::SettingsOfJson(*json).size()) std::abort();
  for (const auto type :
       {Setting::kString, Setting::kBoolean, Setting::kDuration, Setting::kObject}) {
    const Setting setting{"x", 'x', type, "", Setting::kAll, "--x X", "", ""};
    const auto text = setting.Parse(*json);
    if (!text.ok()) continue;
    const auto written = ParseJson(setting.Json(*text));
    const auto again = written.ok() ? setting.Parse(*written) : written.status();
    if (!again.ok() || *again != *text) std::abort();
  }
  return 0;
}

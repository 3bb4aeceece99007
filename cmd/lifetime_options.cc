#include "cmd/lifetime_options.h"

#include <utility>

#include "cmd/cli/output.h"
#include "storage/base/expiry.h"
#include "storage/base/text.h"

namespace trifecta::cmd {

Result<uint64_t> ParseLifetime(std::string_view flag, std::string_view text) {
  constexpr std::pair<char, uint64_t> kUnits[] = {{'s', 1}, {'m', 60}, {'h', 3600}, {'d', 86'400}};
  for (const auto& [unit, seconds] : kUnits) {
    if (!text.ends_with(unit)) continue;
    const uint32_t number = ParseDecimal<uint32_t>(text.substr(0, text.size() - 1)).value_or(0);
    if (number > 0) return number * seconds;
  }
  return InvalidArgument(
      StrCat(flag, " ", Quoted(text), ": expected a duration such as 90s, 15m, 1h or 30d"));
}

Result<Lifetime> LifetimeOf(const Arguments& arguments) {
  if (arguments.Has("ttl")) {
    if (arguments.Has("expires"))
      return InvalidArgument("--ttl and --expires cannot be used together");
    const std::string text = arguments.Value("ttl");
    if (text == "never") return Lifetime();
    const uint64_t seconds = ParseDecimal<uint64_t>(text).value_or(0);
    const Result<uint64_t> ttl = seconds > 0 ? seconds : ParseLifetime("--ttl", text);
    if (!ttl.ok()) return ttl.status();
    if (*ttl <= kTtlMax) return Lifetime{.ttl = *ttl};
    return InvalidArgument(
        StrCat("--ttl ", Quoted(text), ": the limit is ", kTtlMax / 86'400, "d"));
  }
  const std::string text = arguments.Value("expires", "never");
  if (text == "never") return Lifetime();
  if (const auto time = ParseUtcTime(text)) return Lifetime{.expires = *time};
  return InvalidArgument(StrCat(
      "--expires ", Quoted(text),
      ": expected a time such as 2027-01-31T00:00:00Z, or never; for a duration, use --ttl"));
}

WordParts RemovedPartsOf(const Arguments& arguments) {
  const bool is_endless =
      arguments.Value("ttl") == "never" || arguments.Value("expires") == "never";
  return (arguments.Has("no-value") ? kValuePart : 0) | (is_endless ? kExpiryPart : 0);
}

}  // namespace trifecta::cmd

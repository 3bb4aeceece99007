#include "daemon/config/values.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <optional>
#include <span>

#include "net/api/host_pattern.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// A cluster's and a zone's name travel in every gossip message.
constexpr size_t kNameBytesMax = 64;

struct Unit {
  std::string_view name;
  uint64_t factor;
};
constexpr std::array<Unit, 5> kTimeUnits = {
    {{"d", 86'400'000}, {"h", 3'600'000}, {"m", 60'000}, {"s", 1'000}, {"ms", 1}}};
// The last three are Kubernetes' spellings, which are read but never shown.
constexpr std::array<Unit, 7> kSizeUnits = {{{"GiB", 1u << 30},
                                             {"MiB", 1u << 20},
                                             {"KiB", 1u << 10},
                                             {"", 1},
                                             {"Gi", 1u << 30},
                                             {"Mi", 1u << 20},
                                             {"Ki", 1u << 10}}};

std::string Quoted(std::string_view text) { return StrCat("'", text, "'"); }

// The number and unit of "10d", multiplied; nothing when either is wrong or the product too big.
std::optional<uint64_t> Scaled(std::string_view text, std::span<const Unit> units) {
  const size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const std::optional<uint64_t> number = ParseDecimal<uint64_t>(text.substr(0, digits));
  std::string_view unit = text.substr(digits);
  if (!unit.empty() && unit.front() == ' ') unit.remove_prefix(1);
  for (const Unit& known : units) {
    if (known.name != unit || !number) continue;
    uint64_t product = 0;
    if (__builtin_mul_overflow(*number, known.factor, &product)) return {};
    return product;
  }
  return {};
}

std::string Show(uint64_t value, std::span<const Unit> units) {
  for (const Unit& unit : units) {
    if (value % unit.factor == 0 && (value != 0 || unit.factor == 1)) {
      return StrCat(value / unit.factor, unit.name);
    }
  }
  return StrCat(value);
}

bool IsNameCharacter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
         c == '_' || c == '-';
}

bool IsOriginPattern(std::string_view text) {
  const size_t scheme = text.find("://");
  if (scheme == 0 || scheme == std::string_view::npos) return text == "*";
  const std::string_view authority = text.substr(scheme + 3);
  return text.find('*') > scheme && authority != "*" && net::IsHostPattern(authority) &&
         authority.find_first_of("/?#@ \t\r\n") == std::string_view::npos;
}

}  // namespace

Result<Duration> ParseDuration(std::string_view text, Duration least, Duration most) {
  const std::optional<uint64_t> value = Scaled(text, kTimeUnits);
  if (!value) {
    return InvalidArgument(StrCat(Quoted(text),
                                  " is not a duration; expected a number and a unit, such as ",
                                  "500ms, 5s, 3m, 12h or 10d"));
  }
  if (*value < static_cast<uint64_t>(least.count()) ||
      *value > static_cast<uint64_t>(most.count())) {
    return InvalidArgument(StrCat(Quoted(text), " is out of range; expected ", ShowDuration(least),
                                  " to ", ShowDuration(most)));
  }
  return Duration(*value);
}

std::string ShowDuration(Duration duration) {
  if (duration.count() == 0) return "0s";
  return Show(static_cast<uint64_t>(duration.count()), kTimeUnits);
}

Result<uint64_t> ParseSize(std::string_view text, uint64_t least, uint64_t most) {
  const std::optional<uint64_t> value = Scaled(text, kSizeUnits);
  if (!value) {
    return InvalidArgument(
        StrCat(Quoted(text), " is not a size; expected bytes, or a number and a unit, such as ",
               "64KiB, 128MiB or 2GiB"));
  }
  if (*value < least || *value > most) {
    return InvalidArgument(StrCat(Quoted(text), " is out of range; expected ", ShowSize(least),
                                  " to ", ShowSize(most)));
  }
  return *value;
}

std::string ShowSize(uint64_t bytes) { return Show(bytes, kSizeUnits); }

Result<uint64_t> ParseNumber(std::string_view text, uint64_t least, uint64_t most) {
  const std::optional<uint64_t> value = ParseDecimal<uint64_t>(text);
  if (!value) return InvalidArgument(StrCat(Quoted(text), " is not a non-negative integer"));
  if (*value < least || *value > most) {
    return InvalidArgument(
        StrCat(Quoted(text), " is out of range; expected ", least, " to ", most));
  }
  return *value;
}

Result<Endpoint> ParseListen(std::string_view text) {
  const bool port_alone = text.starts_with(':') && !text.starts_with("::");
  const std::string full = port_alone ? StrCat(kDefaultHost, text) : std::string(text);
  return net::ParseEndpoint(full, 0);
}

bool IsEveryInterface(const Endpoint& endpoint) {
  in_addr address;
  if (inet_pton(AF_INET, endpoint.host.c_str(), &address) == 1) return address.s_addr == 0;
  in6_addr address6;
  return inet_pton(AF_INET6, endpoint.host.c_str(), &address6) == 1 &&
         IN6_IS_ADDR_UNSPECIFIED(&address6);
}

std::string JoinList(const std::vector<std::string>& parts) { return StrJoin(parts, ","); }

Result<std::vector<std::string>> ParseHosts(std::string_view text) {
  std::vector<std::string> hosts;
  for (const std::string& part : SplitAtCommas(text)) {
    Result<Endpoint> parsed = net::ParseEndpoint(part);
    if (!parsed.ok()) return parsed.status();
    hosts.push_back(std::move(parsed->host));
  }
  return hosts;
}

Result<std::vector<std::string>> ParseOrigins(std::string_view text) {
  std::vector<std::string> origins;
  for (std::string& part : SplitAtCommas(text)) {
    if (part.ends_with('/')) part.pop_back();
    if (!IsOriginPattern(part)) {
      return InvalidArgument(StrCat(Quoted(part),
                                    " is not an origin; expected SCHEME://HOST[:PORT], ",
                                    "such as https://shop.example or https://*.shop.example"));
    }
    origins.push_back(std::move(part));
  }
  return origins;
}

Result<Quorum> ParseQuorum(std::string_view text, unsigned most) {
  if (text == "majority") return kMajority;
  const std::optional<uint64_t> value = ParseDecimal<uint64_t>(text);
  if (!value || *value < 1 || *value > most) {
    return InvalidArgument(
        StrCat(Quoted(text), " is neither 'majority' nor a number from 1 to ", most));
  }
  return static_cast<Quorum>(*value);
}

std::string ShowQuorum(Quorum quorum) { return quorum == kMajority ? "majority" : StrCat(quorum); }

Result<std::string> ParseName(std::string_view text, bool may_be_empty) {
  if (text.empty() && may_be_empty) return std::string();
  if (text.empty() || text.size() > kNameBytesMax ||
      !std::all_of(text.begin(), text.end(), IsNameCharacter)) {
    return InvalidArgument(StrCat(Quoted(text), " is not a valid name; expected 1 to ",
                                  kNameBytesMax, " letters, digits, '.', '_' or '-'"));
  }
  return std::string(text);
}

}  // namespace trifecta::daemon

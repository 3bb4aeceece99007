#include "daemon/api/audit_log.h"

#include <algorithm>
#include <chrono>
#include <vector>

#include "daemon/api/authorization.h"
#include "daemon/api/credential.h"
#include "daemon/api/parameters.h"
#include "daemon/coordinator/coordinator.h"
#include "net/tls/hmac.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// Only names, because a value may quote what the collection hides.
std::string ChangedSettings(const CatalogRecord& before, const CatalogRecord& after) {
  std::vector<std::string_view> names;
  for (const net::Setting& setting : replication::kOptionSettings) {
    if (before.Get(setting) != after.Get(setting)) names.push_back(setting.name);
  }
  for (const net::RuleList& list : net::kRuleLists) {
    const Option option = replication::OptionOf(list);
    if (before.Get(option) != after.Get(option)) names.push_back(list.name);
  }
  return StrJoin(names, ", ");
}

}  // namespace

std::optional<uint64_t> TryCount(const ApiContext& context, const std::string& name,
                                 Generation generation, const CallOptions& options) {
  const std::chrono::steady_clock::duration most = std::chrono::seconds(1);
  const auto left = options.deadline - std::chrono::steady_clock::now();
  const Result<uint64_t> count = context.coordinator->Count(
      LeadOfWords(name, generation), options.ForPart(std::min(most, left / 8)));
  return count.ok() ? std::optional(*count) : std::nullopt;
}

AuditLog::AuditLog(const ApiContext& context, const net::Request& request)
    : context_(&context),
      options_{.deadline = request.deadline},
      address_(request.remote),
      forwarded_for_(net::HeaderList(request.headers, "x-forwarded-for")),
      token_(RequiresToken(context) ? TokenOf(request) : "") {}

void AuditLog::Write(std::string_view name, std::string_view event) const {
  constexpr size_t kFingerprintDigits = 8, kForwardedBytes = 64;
  std::string line =
      StrCat(name.empty() ? "the default collection" : StrCat("collection '", name, '\''), ' ',
             event, "; client ", address_, ", ",
             token_.empty() ? "no token"
                            : "token " + net::Sha256Hex(token_).substr(0, kFingerprintDigits));
  // Proxies append to this header, so its end is the part that a client cannot choose.
  if (const size_t size = forwarded_for_.size(); size > 0) {
    StrAppend(&line, ", forwarded for ",
              Shown(forwarded_for_.substr(size - std::min(size, kForwardedBytes))));
  }
  context_->logger->Info(line);
}

std::string AuditLog::Count(const std::string& name, const CatalogRecord& record) const {
  const std::optional<uint64_t> count =
      record.exists ? TryCount(*context_, name, record.generation, options_) : 0;
  return count ? StrCat(*count) : "uncounted";
}

// A dead generation stays for some seconds, so it can still be counted.
void AuditLog::OnChange(const std::string& name, const CatalogRecord& before,
                        const CatalogRecord& after, bool is_certain) const {
  const std::string settings = before.exists ? ChangedSettings(before, after) : "";
  std::string event;
  if (!after.exists) {
    if (before.exists) event = StrCat("dropped: ", Count(name, before), " entries");
  } else if (after.generation != before.generation) {
    event = StrCat("published: ", Count(name, after), " entries replace ", Count(name, before),
                   settings.empty() ? "" : ", with new ", settings);
  } else if (!before.exists) {
    event = StrCat("created: 0 entries, type ", NameOf(after.settings.type));
  } else if (!settings.empty()) {
    event = StrCat("changed: ", Count(name, after), " entries, with new ", settings);
  }
  if (!event.empty()) Write(name, StrCat(event, is_certain ? "" : " (outcome unknown)"));
}

}  // namespace trifecta::daemon

#include "daemon/admin/mirror_patterns.h"

#include <chrono>
#include <map>
#include <string_view>

#include "daemon/replication/operation.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

Result<bool> MatchesAnyCollection(std::string_view pattern, Collections* collections,
                                  const CallOptions& options) {
  if (pattern == "*") return true;  // the default collection
  const bool is_prefix = pattern.ends_with('*');
  if (is_prefix) pattern.remove_suffix(1);
  // A name sorts before all others that begin with it.
  const auto first = collections->List(pattern, "", 1, options);
  if (!first.ok()) return first.status();
  return !first->empty() && (is_prefix || first->front().name == pattern);
}

std::string UnmatchedPatternText(std::string_view pattern) {
  return StrCat("the mirror pattern '", pattern,
                "' matches no collection; correct it, or create the collection");
}

}  // namespace

void NoteUnmatchedPatterns(const ClusterSnapshot& cluster, Collections* collections,
                           const CallOptions& options, std::vector<std::string>* notes) {
  std::map<std::string, std::vector<std::string>> addresses_by_pattern;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (!node.status) continue;
    for (const std::string& pattern : node.status->mirror_patterns)
      addresses_by_pattern[pattern].push_back(node.member.address);
  }
  for (const auto& [pattern, addresses] : addresses_by_pattern) {
    const Result<bool> matches = MatchesAnyCollection(pattern, collections, options);
    if (!matches.ok()) return;
    if (*matches) continue;
    notes->push_back(StrCat(addresses.size() == 1 ? "search node " : "search nodes ",
                            StrJoin(addresses, ", "), ": ", UnmatchedPatternText(pattern)));
  }
}

net::Millis MirrorPatternCheck::Step() {
  constexpr std::chrono::seconds kReadTime{2};
  if (unchecked_.empty()) return replication::kNever;
  const Result<bool> matches =
      MatchesAnyCollection(unchecked_.back(), collections_, CallOptions().ForPart(kReadTime));
  if (!matches.ok()) return replication::kNever;  // until the next poll
  if (!*matches) logger_->Warning(UnmatchedPatternText(unchecked_.back()));
  unchecked_.pop_back();
  return 0;
}

}  // namespace trifecta::daemon

#include "daemon/admin/mirror_patterns.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string_view>

#include "daemon/replication/operation.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// Matches patterns against the first page of the catalog, which it reads once. Only a pattern that
// sorts after a full page needs a read of its own.
class PatternMatcher {
 public:
  PatternMatcher(Collections* collections, const CallOptions& options)
      : collections_(collections), options_(options) {}

  Result<bool> MatchesAnyCollection(std::string_view pattern) {
    if (pattern == "*") return true;  // the default collection
    const bool is_prefix = pattern.ends_with('*');
    if (is_prefix) pattern.remove_suffix(1);
    // A name sorts before all others that begin with it.
    const Result<std::string> first = FirstNameWith(pattern);
    if (!first.ok()) return first.status();
    return is_prefix ? !first->empty() : *first == pattern;
  }

 private:
  static constexpr size_t kPageNames = 100;

  // "" if no name has the prefix.
  Result<std::string> FirstNameWith(std::string_view prefix) {
    if (!page_) {
      auto read = collections_->List("", "", kPageNames, options_);
      if (!read.ok()) return read.status();
      page_ = std::move(*read);
    }
    const auto next = std::ranges::lower_bound(*page_, prefix, {}, &replication::NamedRecord::name);
    if (next != page_->end()) return next->name.starts_with(prefix) ? next->name : "";
    if (page_->size() < kPageNames) return std::string();
    const auto later = collections_->List(prefix, "", 1, options_);
    if (!later.ok()) return later.status();
    return later->empty() ? "" : later->front().name;
  }

  Collections* const collections_;
  const CallOptions options_;
  std::optional<std::vector<replication::NamedRecord>> page_;
};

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
  PatternMatcher matcher(collections, options);
  for (const auto& [pattern, addresses] : addresses_by_pattern) {
    const Result<bool> matches = matcher.MatchesAnyCollection(pattern);
    if (!matches.ok()) return;
    if (*matches) continue;
    notes->push_back(StrCat(addresses.size() == 1 ? "search node " : "search nodes ",
                            StrJoin(addresses, ", "), ": ", UnmatchedPatternText(pattern)));
  }
}

net::Millis MirrorPatternCheck::Step() {
  constexpr std::chrono::seconds kReadTime{2};
  if (unchecked_.empty()) return replication::kNever;
  const Result<bool> matches = PatternMatcher(collections_, CallOptions().ForPart(kReadTime))
                                   .MatchesAnyCollection(unchecked_.back());
  if (!matches.ok()) return replication::kNever;  // until the next poll
  if (!*matches) logger_->Warning(UnmatchedPatternText(unchecked_.back()));
  unchecked_.pop_back();
  return 0;
}

}  // namespace trifecta::daemon

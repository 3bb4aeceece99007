#include "daemon/catalog/rule_chunks.h"

#include <utility>

#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/query/blocked_terms.h"
#include "storage/query/pins.h"
#include "storage/query/synonyms.h"

namespace trifecta::replication {

// At worst, each byte is a member and has a separator.
static_assert(2 * storage::kRuleBytesMax <= kRuleChunksMax * kValueBytesMax);
static_assert(storage::kBlockedTermBytesMax + storage::kBlockedTermsMax <=
              kRuleChunksMax * kValueBytesMax);

Result<RulesPtr> CompileRules(const net::RuleList& list, net::RuleGroups groups) {
  const auto as_rules = [](const auto& compiled) {
    return compiled.ok() ? Result<RulesPtr>(RulesPtr(*compiled)) : compiled.status();
  };
  if (list == net::kPinList) return as_rules(storage::Pins::Compile(std::move(groups)));
  if (list == net::kBlockedTermList)
    return as_rules(storage::BlockedTerms::Compile(std::move(groups)));
  return as_rules(storage::Synonyms::Compile(std::move(groups)));
}

std::string ChunkPrefix(std::string_view name, const net::RuleList& list) {
  return StrCat(kSynonymsLead, name, list.chunk_mark);
}

std::string ChunkPrefix(std::string_view name, const net::RuleList& list,
                        const OptionState& revision) {
  return StrCat(ChunkPrefix(name, list), EncodeGeneration(revision.origin),
                EncodeGeneration(revision.revision));
}

std::vector<std::string> ChunkKeys(std::string_view name, const net::RuleList& list,
                                   const OptionState& revision) {
  std::vector<std::string> keys(revision.value, ChunkPrefix(name, list, revision));
  for (size_t i = 0; i < keys.size(); ++i) keys[i] += ToHex(i, 2);
  return keys;
}

std::vector<Value> EncodeChunks(const storage::Rules& rules) {
  std::string text;
  for (const auto& group : rules.groups()) StrAppend(&text, StrJoin(group, "\t"), '\n');
  std::vector<Value> chunks;
  for (size_t at = 0; at < text.size(); at += kValueBytesMax) {
    chunks.emplace_back(std::string_view(text).substr(at, kValueBytesMax));
  }
  return chunks;
}

Result<RulesPtr> DecodeChunks(const net::RuleList& list, std::span<const Lookup> chunks) {
  net::RuleGroups groups;
  char previous = '\n';
  for (const Lookup& chunk : chunks) {
    if (!chunk.live()) return Status(StatusCode::kNotFound, "a chunk is missing");
    for (const char byte : chunk.value.bytes()) {
      if (previous == '\n') groups.emplace_back();
      if (previous == '\n' || previous == '\t') groups.back().emplace_back();
      if (byte != '\n' && byte != '\t') groups.back().back() += byte;
      previous = byte;
    }
  }
  Result<RulesPtr> rules = CompileRules(list, std::move(groups));
  if (rules.ok() && previous == '\n') return rules;
  return Status(StatusCode::kDataDamaged,
                StrCat("the stored ", list.name, " are malformed; replace them"));
}

Result<RulesPtr> StoredRules(const storage::Store& store, std::string_view name,
                             const net::RuleList& list, const OptionState& revision) {
  std::vector<Lookup> chunks;
  for (const std::string& key : ChunkKeys(name, list, revision)) {
    Result<Lookup> chunk = store.Get(key);
    if (!chunk.ok()) return chunk.status();
    chunks.push_back(std::move(*chunk));
  }
  return DecodeChunks(list, chunks);
}

}  // namespace trifecta::replication

// Lists of rules as entries. They exceed one value, so each revision is cut into immutable
// chunks under keys of its own, and the list's option switches to a revision in one step.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/catalog/catalog.h"
#include "storage/query/rules.h"
#include "storage/store.h"

namespace trifecta::replication {

using RulesPtr = std::shared_ptr<const storage::Rules>;  // null: none

// As storage::Synonyms, storage::Pins or storage::BlockedTerms.
Result<RulesPtr> CompileRules(const net::RuleList& list, net::RuleGroups groups);

// What the keys of all revisions begin with, and those of one. Keys sort like their revisions.
std::string ChunkPrefix(std::string_view name, const net::RuleList& list);
std::string ChunkPrefix(std::string_view name, const net::RuleList& list,
                        const OptionState& revision);
std::vector<std::string> ChunkKeys(std::string_view name, const net::RuleList& list,
                                   const OptionState& revision);

std::vector<Value> EncodeChunks(const storage::Rules& rules);
// kNotFound if a chunk is missing, and kDataDamaged if they are malformed.
Result<RulesPtr> DecodeChunks(const net::RuleList& list, std::span<const Lookup> chunks);
// The same for the chunks that one store has.
Result<RulesPtr> StoredRules(const storage::Store& store, std::string_view name,
                             const net::RuleList& list, const OptionState& revision);

}  // namespace trifecta::replication

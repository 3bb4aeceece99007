// The synonyms of an index, as the groups of its collection.
#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "daemon/algolia/handlers.h"
#include "daemon/api/parameters.h"
#include "net/tls/hmac.h"
#include "storage/base/ascii.h"
#include "storage/base/group_id.h"
#include "storage/base/text.h"

namespace trifecta::daemon::algolia {
namespace {

using SynonymGroup = std::vector<std::string>;

// The groups that other routes have written have none of their own.
std::string ObjectIdOf(const SynonymGroup& group) {
  constexpr size_t kDigits = 16;
  return HasId(group) ? std::string(IdOfGroup(group))
                      : net::Sha256Hex(StrJoin(group, "\t")).substr(0, kDigits);
}

Result<SynonymGroup> ParseSynonym(const JsonValue& synonym) {
  if (const std::string_view type = synonym["type"].string();
      !EqualsIgnoringCase(type, "synonym")) {
    return InvalidArgument(
        StrCat("the type ", Shown(type), R"( is not supported; only "synonym" is)"));
  }
  const JsonValue& id = synonym["objectID"];
  const auto* const number = std::get_if<int64_t>(&id.value_);
  SynonymGroup group = NamesInSetting(synonym["synonyms"]);
  if (group.size() != synonym["synonyms"].array().size() ||
      (number == nullptr && id.string().empty()))
    return InvalidArgument("expected an objectID, and synonyms as a list of strings");
  group.push_back(number != nullptr ? StrCat(kGroupIdMark, *number)
                                    : StrCat(kGroupIdMark, id.string()));
  return group;
}

Result<net::RuleGroups> StoredSynonyms(const IndexCall& call, const Index& index) {
  const Result<std::optional<Scope>> scope = call.Find(index);
  if (!scope.ok()) return scope.status();
  const auto rules =
      *scope ? call.collections().ReadRules(index.collection, net::kSynonymList, call.Part())
             : RulesPtr();
  if (!rules.ok()) return rules.status();
  return *rules ? (*rules)->groups() : net::RuleGroups();
}

Status StoreSynonyms(const IndexCall& call, const Index& index, net::RuleGroups groups) {
  const auto rules = replication::CompileRules(net::kSynonymList, std::move(groups));
  if (!rules.ok()) return rules.status();
  TRIFECTA_RETURN_IF_ERROR(call.Establish(index).status());
  return call.collections().ReplaceRules(index.collection, net::kSynonymList, **rules, call.Part());
}

}  // namespace

Result<std::string> SaveSynonyms(IndexCall& call) {
  const Result<JsonValue> body = call.Json(kListBytesMax);
  if (!body.ok()) return body.status();
  if (!std::holds_alternative<JsonValue::Array>(body->value_))
    return InvalidArgument("request body: expected a list of synonyms");
  net::RuleGroups given;
  for (size_t i = 0; i < body->array().size(); ++i) {
    Result<SynonymGroup> group = ParseSynonym(body->array()[i]);
    if (!group.ok()) return group.status().WithContext(StrCat("synonym ", i + 1));
    given.push_back(std::move(*group));
  }
  const auto add = [&](net::RuleGroups* groups) {
    if (call.Flag("replaceExistingSynonyms").value_or(false)) groups->clear();
    std::map<std::string, size_t> places;
    for (size_t i = 0; i < groups->size(); ++i) places.emplace(ObjectIdOf((*groups)[i]), i);
    for (const SynonymGroup& group : given) {
      const auto [place, is_new] = places.try_emplace(ObjectIdOf(group), groups->size());
      (is_new ? groups->emplace_back() : (*groups)[place->second]) = group;
    }
  };
  // Invalid synonyms create no index.
  net::RuleGroups alone;
  add(&alone);
  TRIFECTA_RETURN_IF_ERROR(replication::CompileRules(net::kSynonymList, alone).status());
  const Result<BulkWindow::Slot> turn = call.AwaitTurn();
  TRIFECTA_RETURN_IF_ERROR(turn.ok() ? call.Establish(call.index).status() : turn.status());
  TRIFECTA_RETURN_IF_ERROR(
      call.collections().EditRules(call.index.collection, net::kSynonymList, add, call.Part()));
  call.awaits_leases = true;
  return call.Task();
}

Result<std::string> ClearSynonyms(IndexCall& call) {
  TRIFECTA_RETURN_IF_ERROR(StoreSynonyms(call, call.index, {}));
  call.awaits_leases = true;
  return call.Task();
}

Result<std::string> SearchSynonyms(IndexCall& call) {
  constexpr uint64_t kUsualHits = 20;
  const Result<JsonValue> body = call.Json();
  Result<net::RuleGroups> groups = body.ok() ? StoredSynonyms(call, call.index) : body.status();
  if (!groups.ok()) return groups.status();
  const std::wstring query = LowerLetters((*body)["query"].string());
  const std::string type = LowerCase((*body)["type"].string());
  std::erase_if(*groups, [&](const SynonymGroup& group) {
    return LowerLetters(StrJoin(group, "\t")).find(query) == std::wstring::npos ||
           !(type.empty() || std::ranges::count(SplitAtCommas(type), "synonym") > 0);
  });
  const uint64_t size =
      (*body)["hitsPerPage"].is_null() ? kUsualHits : (*body)["hitsPerPage"].number();
  JsonWriter json;
  json.BeginObject().Key("hits").BeginArray();
  for (size_t i = 0; i < groups->size() && size > 0; ++i) {
    if (i / size != (*body)["page"].number()) continue;
    json.BeginObject().Key("objectID").String(ObjectIdOf((*groups)[i]));
    json.Key("type").String("synonym").Key("synonyms").Strings(WithoutId((*groups)[i])).EndObject();
  }
  return json.EndArray().Key("nbHits").Number(uint64_t{groups->size()}).EndObject().Take();
}

Status CopySynonyms(const IndexCall& call, const Scope& source, const Index& destination) {
  if (source.record.Get(replication::OptionOf(net::kSynonymList)).revision == 0)
    return Status::Ok();
  const auto rules = call.collections().ReadRules(source.name, net::kSynonymList, call.Part());
  if (!rules.ok()) return rules.status();
  return StoreSynonyms(call, destination, *rules ? (*rules)->groups() : net::RuleGroups());
}

}  // namespace trifecta::daemon::algolia

// The longest stored word that begins a given one.
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/collection_request.h"
#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
#include "daemon/api/search/visibility.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/record/entry_json.h"

namespace trifecta::daemon {
namespace {

// The prefixes of `key` that may be its longest stored one, the longest first.
std::vector<std::string_view> CandidatesOf(std::string_view key, std::string_view delimiter) {
  const std::string_view text = TextOf(key);
  std::vector<std::string_view> keys = {key};
  for (size_t size = text.size() - 1; size > 0; --size) {
    const bool is_within_character = (static_cast<uint8_t>(text[size]) & 0xc0) == 0x80;
    if (!is_within_character &&
        (text.substr(size).starts_with(delimiter) || text.substr(0, size).ends_with(delimiter)))
      keys.push_back(key.substr(0, key.size() - text.size() + size));
  }
  return keys;
}

}  // namespace

void GetLongestPrefix(const ApiContext& context, const net::Request& request,
                      net::Response& response) {
  const Result<CollectionRef> collection = CollectionOf(request);
  const Result<CallOptions> options = CallOptionsOf(request);
  const Result<std::string_view> word = PrefixParameter(request, "word");
  const Result<std::string_view> delimiter = DelimiterParameter(request);
  if (Refuses(&response, collection.status(), options.status(), word.status(), delimiter.status()))
    return;
  if (word->empty()) {
    response = net::ResponseFor(InvalidArgument("the query parameter word is missing or empty"));
    return;
  }
  size_t size = 0;  // of the stored word
  const CallOptions read = ForClientRead(request, *options);
  const Result<Lookup> found = context.coordinator->collections().Read(
      *collection, Access::kReadWords, read, [&](const Scope& scope) -> Result<Lookup> {
        TRIFECTA_RETURN_IF_ERROR(
            Visibility(*scope.schema, Viewer(*request.grant)).CheckSearchOfWords());
        const std::string key = StrCat(scope.lead, *word);
        const std::vector<std::string_view> keys = CandidatesOf(key, *delimiter);
        size_t index = 0;
        Result<Lookup> state =
            context.coordinator->FindFirstLive(keys, scope.ForRead(read), &index);
        size = keys[index].size() - scope.lead.size();
        return state;
      });
  if (Refuses(&response, found.status())) return;
  if (!found->live()) {
    response = net::ProblemResponse(
        404, "word_not_found",
        StrCat("no stored word ", delimiter->empty() ? "" : "that ends at a delimiter ", "begins ",
               Shown(*word)));
    return;
  }
  std::string& json = response.body = R"({"word":)";
  AppendJsonString(&json, word->substr(0, size));
  StrAppend(&json, R"(,"weight":)", found->weight);
  // A key sees what a search would show it, which has no expiry.
  request.grant->is_search_key ? AppendValueMember(&json, found->value)
                               : AppendWordMembers(&json, found->value);
  AppendJsonString(&json.append(R"(,"rest":)"), word->substr(size));
  json += '}';
}

}  // namespace trifecta::daemon

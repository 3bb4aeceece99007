// The setting `algolia`, which has what Algolia's routes were told of an index:
//
//   {"name":"Shop Products","settings":{"searchableAttributes":["name"],"hitsPerPage":12}}
//
// A replica also has "primary", the name of its index, and that has "sorted", the paths that its
// replicas sort by.
//
// Some of these settings become parts of the setting `fields`, and some are defaults of searches.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/json/json.h"

namespace trifecta::net {

// Those of an index that has no settings yet, as they are stored.
inline constexpr std::string_view kIndexFields =
    R"({"id":"objectID","location":"_geoloc","rederive":true,"search":"*","tags":["=_tags"],)"
    R"("value":"*"})";

// The settings that are defaults for the search parameters of their names.
inline constexpr std::string_view kSearchDefaults[] = {"attributesToHighlight",
                                                       "attributesToRetrieve",
                                                       "attributesToSnippet",
                                                       "distinct",
                                                       "highlightPostTag",
                                                       "highlightPreTag",
                                                       "hitsPerPage",
                                                       "maxValuesPerFacet",
                                                       "snippetEllipsisText",
                                                       "advancedSyntax",
                                                       "advancedSyntaxFeatures",
                                                       "removeWordsIfNoResults",
                                                       "typoTolerance"};

// It sets `key_reach`.
inline constexpr std::string_view kPaginationLimitName = "paginationLimitedTo";

struct IndexSetting {
  std::string name{};    // as the client that created the index wrote it
  JsonValue settings{};  // null until it is given some
  // By member of `fields`: the paths that the settings give, and the owner has named as well.
  JsonValue::Object own{};
  std::string primary{};
  std::vector<std::string> sorted{};

  // Of a result of Setting::Parse, or "".
  static IndexSetting Of(std::string_view text);
  // For Setting::Parse.
  JsonValue Json() const;

  // Replaces the settings that `changes` names, and resets those that are null there. Fails with
  // kInvalidArgument, also for those that cannot be ignored without wrong results.
  Status Merge(const JsonValue& changes);
  // Takes the lists that the owner's setting `fields` names as the owner's own.
  void NoteOwnFields(const JsonValue& fields);
  // The names of the settings that have no effect.
  std::vector<std::string> Ignored() const;
  // The attributes that are only for filters.
  std::vector<std::string> FilterOnly() const;
  // The paths that its searches sort by, each after a minus if it descends.
  std::vector<std::string> Sort() const;
  // Those, and then the paths that break ties.
  std::vector<std::string> Criteria() const;
  // What `sorted` should be. `read` returns the setting of the replica with a name.
  Result<std::vector<std::string>> SortedPaths(
      const std::function<Result<IndexSetting>(const std::string& collection)>& read) const;
  // Their names, without virtual().
  std::vector<std::string> Replicas() const;
  bool ListsReplica(std::string_view collection) const;
  // Whether it sorts, or has or is a replica.
  bool HasSorts() const;
};

// `json` is a valid object. Fails with kInvalidArgument.
Status CheckIndexSetting(std::string_view json);

// Replaces in the setting `fields` what the settings `before` alone have put there by what those
// `after` give, and sets `after->own`. All other parts stay.
JsonValue WithIndexSettings(JsonValue fields, const IndexSetting& before, IndexSetting* after,
                            bool gives_numbers = true);
// The same for their internal numbers: `group`, and "*" among the numbers of an
// index whose fields name no text. A null `after` gives neither.
JsonValue WithInternalNumbers(JsonValue fields, const IndexSetting& before,
                              const IndexSetting* after);
// Both, as if the settings were sent again. Empty if that changes nothing, or fails.
std::string RenewedFields(std::string_view fields, const IndexSetting& before, IndexSetting* after);

}  // namespace trifecta::net

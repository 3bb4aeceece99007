// What a load learns about its collection before it looks at its inputs.
#pragma once

#include <optional>
#include <string>

#include "net/client/client.h"
#include "storage/import/field_choice.h"
#include "storage/import/value_shape.h"

namespace trifecta::cmd {

struct LoadOptions;

struct LoadTarget {
  std::optional<net::Problem> problem;            // why nothing is known
  std::optional<net::CollectionInfo> collection;  // none if it does not exist
  bool splits_tags = false;                       // see Fields::splits_all
  bool keeps_records = false;                     // likewise
  bool search_gives_aliases = false;              // likewise
  bool gives_leaves = false;                      // likewise
  bool reports_findings = false;                  // on the lines of a bulk request
  LoadHistory history;
  ValueShape values;  // with --update

  uint32_t half_life() const { return collection ? net::HalfLifeSeconds(collection->settings) : 0; }
  std::string max_loss() const {
    return std::string(collection ? net::kMaxLossSetting.In(collection->settings) : "");
  }
};

// Changes nothing.
LoadTarget FindLoadTarget(net::Client& client, const std::string& name, const LoadOptions& options);

// Without a response, values are patched as the input has them. This is a search, so the nodes then
// index each batch at once, as for a collection with visitors.
ValueShape SampleValues(net::Client& client);

}  // namespace trifecta::cmd

// The setting `fields` that a load leaves behind, and what the user is told about it.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/cli/command.h"
#include "cmd/load/inputs.h"
#include "cmd/load/load_job.h"

namespace trifecta::cmd {

// A function that returns false has failed with the problem of the context's client.
class LoadFields {
 public:
  using Note = std::function<void(std::string sentence)>;

  // Both outlive this.
  LoadFields(Context* context, const LoadOptions& options, Note note);

  // Once the inputs are checked. Returns why the load must not begin.
  std::optional<Error> Choose(const Inputs& inputs);
  // Those that the collection has after the load, if any.
  std::optional<net::Fields> InForce() const;

  // Creates the collection of items.
  bool Create();
  // These two are for a collection that existed before. The first comes before a publish.
  bool Prepare();
  bool Store();

  // After a load that has created the collection, or a dry run of one. `item` is the first, as
  // JSON.
  void Describe(std::string_view item) const;

 private:
  std::string WithPolicy(std::string setting) const;
  bool Change(const std::string& setting);

  Context& context_;
  const LoadOptions& options_;
  const Note note_;
  const std::string stored_;
  std::string chosen_;  // empty if the load changes none
  std::string unsearched_;
};

}  // namespace trifecta::cmd

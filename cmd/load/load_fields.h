// The setting `fields` that a load leaves behind, and what the user is told about it.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/cli/command.h"
#include "cmd/load/batch_sender.h"
#include "cmd/load/inputs.h"
#include "cmd/load/load_job.h"
#include "cmd/load/settings_change.h"

namespace trifecta::cmd {

// A function that returns false has failed with the problem of the context's client.
class LoadFields {
 public:
  using Note = std::function<void(std::string sentence)>;

  // Both outlive this.
  LoadFields(Context* context, const LoadOptions& options, Note note);

  // Once the inputs are checked. Returns why the load must not begin.
  std::optional<Error> Choose(const Inputs& inputs);
  // Those that the collection has after the load; null if it has none.
  std::shared_ptr<const RecordRules> InForce() const;

  // Whether stored items may be stale, and stay so until they are written again.
  bool KeepsStaleItems() const;

  // Creates the collection of items.
  bool Create();
  // For a collection that existed before.
  bool Store();
  // No node can derive an item without a record, so those must not be stored under other fields.
  // Null if the items have records.
  RenewBasis BasisRenewal() const;
  // The changes of settings, which also tell what the load has derived its items by. May be null.
  SettingsFor ChangesWithReads() const;

  // After a load that has created the collection, or a dry run of one. `item` is the first, as
  // JSON.
  void Describe(std::string_view item) const;

 private:
  // The fields that the collection has after the load.
  const std::string& setting() const { return chosen_.empty() ? stored_ : chosen_; }
  // What the load makes of the fields `stored`. It may be invalid.
  std::string SettingOver(std::string_view stored) const;
  // Null if nothing changes.
  SettingsFor Changes() const;
  void DescribeVisible(const ItemObject& first) const;
  // The command that gives the columns that role.
  std::string CommandToAdd(std::string_view role, std::span<const std::string> columns) const;

  Context& context_;
  const LoadOptions& options_;
  const Note note_;
  const std::string stored_;
  std::string roles_;   // of the inputs; empty if the collection keeps its own
  std::string chosen_;  // empty if the load changes none
  std::string unsearched_;
  std::vector<std::string> offered_;
};

}  // namespace trifecta::cmd

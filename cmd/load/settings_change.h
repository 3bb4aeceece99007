// Changes the settings of a collection without undoing what others change meanwhile: alone, or
// together with the publish of a generation.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "net/client/client.h"

namespace trifecta::cmd {

// The values to send, given the collection as it is now. It may run repeatedly.
using SettingsFor = std::function<net::SettingValues(const net::CollectionInfo& present)>;

// The setting `fields` that also hides and discards what `present` does, and has its exact tags. If
// the two conflict, the result makes a node say so.
std::string KeepingPolicy(std::string_view fields, std::string_view present);

// Adds to `values` the paths that items derived by `fields_of_items` hold, and that the fields
// after the change no longer read, so that searches withhold them once they are hidden.
void NoteFormerReads(std::string_view fields_of_items, const net::CollectionInfo& present,
                     net::SettingValues* values);

// What the setting `withheld` means for the owner. Empty if there is none.
std::string WithheldNote(const net::CollectionInfo& collection);

// Whether the call of `client` has failed because the collection had changed, and is worth another
// attempt. If so, this pauses first.
bool AwaitsNewSettings(net::Client* client, int attempts);

// Returns once every node follows the present settings. An interrupted command may have stored
// them a moment ago, without waiting for that.
void AwaitLeases(net::Client* client, const std::string& name);

// These return false after a failure of `client`.

// Does nothing if there is no such collection.
bool ChangeSettings(net::Client* client, const std::string& name, const SettingsFor& settings_for);

// A hidden generation that replaces a collection, with its settings.
class StagedGeneration {
 public:
  // `settings_for` may be null.
  StagedGeneration(std::string name, SettingsFor settings_for)
      : scope_{std::move(name)}, settings_for_(std::move(settings_for)) {}

  bool Begin(net::Client* client);
  const net::Scope& scope() const { return scope_; }
  // What a publish would do now. If the entries cannot be counted, nothing is lost. Blocks will
  // hide `blocked` of its entries.
  net::Loss Measure(net::Client* client, uint64_t blocked = 0);
  // The last three are as for net::Client::Publish.
  bool Publish(net::Client* client, bool force, std::chrono::milliseconds patience,
               const std::function<void()>& on_retry = {});
  // After Publish: the former number of entries, if it is known.
  std::optional<uint64_t> replaced() const { return replaced_; }
  // Frees its space unless it is published, even after an interrupt. If that fails, the next
  // replacement does it.
  void Abandon(net::ClientOptions options) const;

 private:
  net::Scope scope_;
  SettingsFor settings_for_;
  bool changes_settings_ = false;  // as Begin found them
  bool may_abandon_ = false;
  std::optional<uint64_t> replaced_;
};

// Whether the nodes derive the collection's stale items again.
bool Derives(const net::CollectionInfo& collection, net::Client* client);

}  // namespace trifecta::cmd

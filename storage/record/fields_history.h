// Remembers which paths earlier versions of the setting `fields` have read. Stored items do not say
// where their parts came from, so only this tells whether a part may hold a path that is hidden
// now. Pure. See docs/internals/records.md.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"

namespace trifecta {

// Paths by role, such as {"value":["cost"],"tags":["c=cost"]}.
using RoleReads = std::map<std::string, std::set<std::string>, std::less<>>;

// With this member, a request for the setting `withheld` only adds to the history: coming writes
// will edit items by those paths.
inline constexpr std::string_view kEditsName = "edits";

// Checks the setting `withheld`, which is a RoleReads. `json` is a valid object.
Status CheckWithheldSetting(std::string_view json);

// That setting with the paths of both. Each may be "".
std::string UnitedWithheld(std::string_view a, std::string_view b);

// The hidden paths that items of earlier fields may hold.
struct FormerReads {
  RoleReads reads;
  std::set<std::string, std::less<>> known_roles{};  // those with an entry that is no IsUnknownRead
  // One of them decides what a query matches, and the fields no longer ask for that.
  bool affects_matches = false;
  // The same for what items are called, which no mask can undo.
  bool affects_names = false;
  // The revisions of the fields that read none of them, in ascending order.
  std::vector<uint64_t> clean_revisions{};

  // The setting `withheld`.
  std::string Text() const;
};

// Beside its former reads, a change lists the paths that have lost a role, and the entries that
// these roles have gained, as in {"lost":["cost"],"+tags":["brand"]}. A new number that ranges
// could already use is under kNewSorts.
inline constexpr std::string_view kLostPaths = "lost", kNewTags = "+tags", kNewNumbers = "+numbers",
                                  kNewSorts = "+sorts", kNewLocation = "+location",
                                  kNewGroup = "+group";

// Whether the entry says that the role may have read any path. For these two, "*" is a real entry.
inline bool IsUnknownRead(std::string_view role, std::string_view entry) {
  return entry.ends_with('*') && role != "search" && role != "value";
}

// The paths that stale items may show, although the present fields do not.
struct LostPaths {
  std::vector<std::string> paths;
  bool has_whole_record = false;  // their value may be all of their record
  uint64_t revision = 0;          // from which on items are free of them; 0 if there are none
};

class FieldsHistory {
 public:
  // `text` is a result of Text, or "".
  explicit FieldsHistory(std::string_view text);
  // At most kSettingBytesMax bytes. To fit, it merges the oldest changes, which withholds more.
  std::string Text() const;
  // The history in `text` is complete for the items of this revision and later ones.
  static uint64_t FirstRevision(std::string_view text);

  // Notes that the fields `before`, of revision `former`, have become `after` at `revision`.
  void NoteChange(std::string_view before, uint64_t former, std::string_view after,
                  uint64_t revision);
  // After NoteChange, notes which roles are new, and which paths have lost one.
  void NoteRoles(std::string_view before, std::string_view after, bool changes_tag_strings,
                 uint64_t revision);
  // Notes that items from before `revision` may hold the paths of the setting `withheld`.
  void Add(std::string_view withheld, uint64_t revision);
  void Add(const RoleReads& change, uint64_t revision);
  // Forgets the changes before `revision`, once no item is older.
  void ForgetBefore(uint64_t revision);
  // Forgets what ReadsHiddenBy returns, once no item holds it.
  void Release(std::string_view fields);

  // All former reads, hidden or not.
  FormerReads All() const;
  // The same in the form of the setting `withheld`.
  std::string AllReads() const { return All().Text(); }
  FormerReads ReadsHiddenBy(std::string_view fields) const;
  LostPaths LostBy(std::string_view fields) const;
  // By revision: what the fields stopped or began reading with it.
  const std::map<uint64_t, RoleReads>& changes() const { return changes_; }

 private:
  void MergeOldest();

  std::map<uint64_t, RoleReads> changes_;
};

}  // namespace trifecta

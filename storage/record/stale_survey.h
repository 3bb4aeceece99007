// Judges the items that an earlier release has stored: whether deriving the stale ones again would
// discard or newly show a member, and what the history must know of them. Pure.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "storage/record/veil.h"

namespace trifecta {

class StaleSurvey {
 public:
  StaleSurvey(const Mapping& mapping, const Provenance& provenance);

  // Whether items that are not stale matter too.
  bool reads_all() const { return !rules_->hidden.empty() || !rules_->discarded_paths().empty(); }
  void Add(const ItemView& item);

  bool is_harmless() const { return is_harmless_; }
  // For FieldsHistory::Add: the roles that stale items lack, the paths that only they show, and the
  // parts that may be copies of a hidden or discarded path.
  const RoleReads& change() const { return change_; }

 private:
  // The words that a search key sees of the item.
  std::set<std::string> ShownWordsOf(const Item& item) const;
  void NoteCopies(const Item& stored, const Item& derived);
  void NoteNewRoles(const Item& stored, const Item& derived);
  void NoteShownMembers(const Item& stored, const Item& derived);
  void Note(std::string_view key, std::string entry) {
    change_[std::string(key)].insert(std::move(entry));
  }

  const std::shared_ptr<const RecordRules> rules_;
  const Veil veil_;
  bool is_harmless_ = true;
  RoleReads change_;
};

}  // namespace trifecta

#include "storage/record/member_merge.h"

#include <cassert>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "storage/record/json_fields.h"

namespace trifecta {
namespace {

// Whether the quoted `cell` spells a JSON value of the kind of `stored`, which is no string.
bool HasTypeOf(std::string_view cell, std::string_view stored) {
  const auto kind = [](std::string_view json) {
    if (json == "true" || json == "false") return 'b';
    return json.find_first_of("-0123456789") == 0 && CheckJson(json).ok() ? 'n' : '\0';
  };
  return cell.starts_with('"') && kind(stored) != 0 &&
         kind(stored) == kind(cell.substr(1, cell.size() - 2));
}

// A member without a value counts as removed.
class MemberMerge {
 public:
  MemberMerge(std::string_view object, bool is_row) : is_row_(is_row) {
    for (MemberText& member : MembersOf(object)) {
      const size_t place = places_.try_emplace(member.name, members_.size()).first->second;
      members_.resize(places_.size());
      members_[place] = std::move(member);
    }
    stored_count_ = members_.size();
  }

  void Change(const MemberText& change) {
    if (ChangeNested(change)) return;
    DropShadowed(change);
    // Headers vary in their letter case.
    const std::span<const size_t> namesakes =
        is_row_ && !places_.contains(change.name) ? Named(change.name) : std::span<const size_t>();
    const size_t place = namesakes.empty()
                             ? places_.try_emplace(change.name, members_.size()).first->second
                             : namesakes[0];
    if (place == members_.size()) members_.push_back(change);
    MemberText& member = members_[place];
    const bool unquotes = is_row_ && HasTypeOf(change.value, member.value);
    member.value = unquotes ? change.value.substr(1, change.value.size() - 2) : change.value;
    nested_.erase(place);
    if (const auto variants = places_.find(StrCat(member.name, kVariantsSuffix));
        variants != places_.end() && variants->second < stored_count_)
      members_[variants->second].value = {};
  }

  std::string Json() const {
    std::string json = "{";
    for (size_t i = 0; i < members_.size(); ++i) {
      if (members_[i].value.empty()) continue;
      StrAppend(&json, json.size() > 1 ? "," : "", members_[i].quoted_name, ':');
      const auto inner = nested_.find(i);
      inner == nested_.end()
          ? json += members_[i].value
          : json += WithMembersReplaced(members_[i].value, {inner->second + '}', is_row_});
    }
    return std::move(json) + '}';
  }

 private:
  // The places of the members with that name in any letter case, in ascending order.
  std::span<const size_t> Named(std::string_view name) {
    for (; indexed_ < members_.size(); ++indexed_)
      by_letters_[LowerLetters(members_[indexed_].name)].push_back(indexed_);
    const auto found = by_letters_.find(LowerLetters(name));
    return found == by_letters_.end() ? std::span<const size_t>() : found->second;
  }

  // Changes qty in the object stock for a change of "stock.qty". False if there is no such object.
  bool ChangeNested(const MemberText& change) {
    const std::string_view path = change.name;
    size_t outer = members_.size(), end = 0;
    for (size_t dot = path.find('.'); dot < path.size(); dot = path.find('.', dot + 1)) {
      for (const size_t place : Named(path.substr(0, dot))) {
        if (place > outer || !members_[place].value.starts_with('{') ||
            members_[place].name == kEveryPath)
          continue;
        outer = place;
        end = dot;
      }
    }
    if (outer == members_.size()) return false;
    std::string& inner = nested_[outer];
    AppendJsonString(&inner.append(inner.empty() ? "{" : ","), path.substr(end + 1));
    StrAppend(&inner, ':', change.value);
    for (const size_t flat : Named(path)) members_[flat].value = {};
    return true;
  }

  // Removes "brand.name" for a change of brand that has a name.
  void DropShadowed(const MemberText& change) {
    if (!change.value.starts_with('{')) return;
    const std::string prefix = change.name + '.';
    auto flat = places_.lower_bound(prefix);
    if (flat == places_.end() || !flat->first.starts_with(prefix)) return;
    const std::vector<MemberText> given = MembersOf(change.value);
    for (; flat != places_.end() && flat->first.starts_with(prefix); ++flat) {
      assert(flat->second < members_.size());
      const auto inner = FindMember(given, std::string_view(flat->first).substr(prefix.size()));
      if (inner.ok() && !inner->empty()) members_[flat->second].value = {};
    }
  }

  const bool is_row_;
  std::vector<MemberText> members_;
  size_t stored_count_ = 0, indexed_ = 0;
  std::map<std::string, size_t> places_;
  std::map<std::wstring, std::vector<size_t>> by_letters_;  // of the first `indexed_` members
  std::map<size_t, std::string> nested_;  // the changes of an object, without their last brace
};

}  // namespace

std::string WithMembersReplaced(std::string_view object, RecordText changes) {
  MemberMerge merge(object, changes.is_row);
  for (const MemberText& change : MembersOf(changes.json)) merge.Change(change);
  return merge.Json();
}

}  // namespace trifecta

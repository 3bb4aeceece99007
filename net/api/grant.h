// What a credential allows. Tokens, scoped tokens and search keys all resolve to a Grant.
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace trifecta::net {

// Each level includes those before it.
enum class Permission { kNone, kSearch, kRead, kWrite };

struct Grant {
  struct Rule {
    Permission permission;
    std::string name;        // empty: the default collection
    bool is_prefix = false;  // then it matches named collections only

    bool Matches(std::string_view collection) const {
      return is_prefix ? !collection.empty() && collection.starts_with(name) : collection == name;
    }
    bool operator==(const Rule&) const = default;
  };

  Permission everywhere = Permission::kNone;  // on the cluster and on all collections
  std::vector<Rule> rules{};
  std::vector<std::string> tags{};  // filters that apply to every search and click
  bool is_search_key = false;
  // A secured key of Algolia's is a search key that only Algolia's routes take. Its filters are
  // parameters of theirs, by name.
  bool is_secured_key = false;
  std::vector<std::pair<std::string, std::string>> filters{};
  std::string visitor{};
  std::vector<std::string> indexes{};  // of a secured key: how it spells the name of each rule

  Permission For(std::string_view collection) const {
    Permission most = everywhere;
    for (const Rule& rule : rules) {
      if (rule.Matches(collection)) most = std::max(most, rule.permission);
    }
    return most;
  }
  bool operator==(const Grant&) const = default;
};

// A later expiry, from the year 5138 on, has been written in milliseconds.
inline constexpr double kKeySecondsMax = 1e11;

using GrantPtr = std::shared_ptr<const Grant>;

}  // namespace trifecta::net

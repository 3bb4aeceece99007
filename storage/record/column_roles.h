// The setting `fields`, column by column: which roles a column has, what visitors can learn of it,
// and how it gains or loses a role without revealing another column.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/record/fields_history.h"

namespace trifecta {

struct Fields;

// The members of the setting that name columns.
inline constexpr std::string_view kRoles[] = {
    "id",      "text",   "weight",   "order",   "aliases", "tags",  "exact",  "split",
    "details", "search", "location", "numbers", "expires", "value", "hidden", "discard"};

// The roles that can be granted and revoked. Each stands for an effect, which other members can
// have too: `details` for being searched, `weight` for ranking, and `value` for being shown.
inline constexpr std::string_view kGrantableRoles[] = {"text",    "id",     "details", "tags",
                                                       "numbers", "weight", "value"};

// What a search key can learn of a column, from the most to the least.
enum class Exposure : uint8_t {
  kShown,
  kPartlyShown,
  kSearched,
  kFiltered,
  kOrdering,
  kPrivate,
  kDiscarded
};
std::string_view NameOf(Exposure exposure);

// The column that an entry of a role reads: "cc" for the tag "country=cc", or for the order "-cc".
std::string_view ColumnOfEntry(std::string_view role, std::string_view entry);

// Returns the column that is the whole value of each item, or "" if there is none or it is hidden.
std::string ValueNameOf(const Fields& fields);

class ColumnRoles {
 public:
  struct Column {
    std::string name;
    bool has_text = true;  // and not only links or objects, which "search":"*" skips
  };

  // `setting` is a JSON object, or empty. It need not be a valid setting. `stored` has the paths
  // that stored items hold besides, through edits or earlier fields.
  explicit ColumnRoles(std::string setting, std::vector<Column> columns = {},
                       RoleReads stored = {});

  const std::string& setting() const { return setting_; }
  // Returns the paths that one of kRoles reads.
  std::span<const std::string> PathsOf(std::string_view role) const;
  // Returns those of kRoles that read all of `column`.
  std::vector<std::string_view> RolesOf(std::string_view column) const;
  // Follows the rules of storage/record/veil.h.
  Exposure ExposureOf(std::string_view column) const;

  // The rest takes one of kGrantableRoles.

  bool IsGranted(std::string_view role, std::string_view column) const;
  // Returns why the role of `column` cannot change, or "" if it can. `keeps_ids` says that the
  // items are stored already.
  std::string ObstacleTo(std::string_view role, std::string_view column, bool keeps_ids) const;
  // Grants or revokes the role. None of the other columns becomes visible through that.
  // Stored items follow the `former` roles until they are derived again. So a column that those
  // show becomes hidden when it loses its last role, which takes effect at once.
  void Change(std::string_view role, const std::string& column, bool grants,
              const ColumnRoles& former);

 private:
  using Names = std::vector<std::string>;
  using Members = std::initializer_list<std::string_view>;

  void Parse();
  // PathsOf, and those of `stored_`.
  Names HeldPathsOf(std::string_view role) const;
  const Names& EntriesOf(std::string_view member) const { return entries_.find(member)->second; }
  bool IsReadBy(Members members, std::string_view column) const;
  bool IsVisible(std::string_view column) const {
    return ExposureOf(column) <= Exposure::kPartlyShown;
  }
  void Set(std::string_view member, const Names& entries);
  void Add(std::string_view member, std::string entry);
  // Removes the entries whose paths `is_dropped` accepts, except "*".
  void Remove(Members members, const std::function<bool(std::string_view path)>& is_dropped);
  void Conceal(const std::string& column);
  void Grant(std::string_view role, const std::string& column);
  void Revoke(std::string_view role, const std::string& column);

  std::string setting_;
  const std::vector<Column> columns_;
  std::set<std::wstring> parents_;  // the LowerLetters of the paths above `columns_`
  const RoleReads stored_;
  std::map<std::string_view, Names> entries_, paths_;  // by each of kRoles
};

}  // namespace trifecta

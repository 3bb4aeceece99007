// Chooses the fields of a load of items, from a table or from JSON. Each role goes to the first of:
// the user's flag, the collection's stored fields, a known export, and a usual name that the
// sampled records bear out.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "storage/import/known_exports.h"
#include "storage/import/record_sample.h"
#include "storage/import/table_plan.h"
#include "storage/record/record_rules.h"

namespace trifecta {

// What a collection knows of earlier loads.
struct LoadHistory {
  std::optional<Fields> stored{};
  // Nothing records the choice of ids, so it must follow from the names alone, as it always has.
  bool keeps_ids = false;
  bool is_first = true;      // this load's choice will be stored
  bool starts_over = false;  // its flags replace all stored fields but the id, text and exact tags
  bool must_fit = false;     // an input without the stored id or text is refused
  bool replaces = false;     // all items, so its columns keep their roles even if it does not fit
  bool creates = false;      // the collection, so the rule of public_columns.h may apply
  bool may_be_part = false;  // it has items, and nothing says that the input has them all
  bool adds_no_roles = false;        // a usual name gives none beyond the stored ones
  std::vector<std::string> shown{};  // the members of stored values, which an update may set
  Fields first{};                    // as chosen for this load's first input
  // Whether the collection has an item with that id. May be null.
  std::function<bool(std::string_view id)> is_stored{};

  // Whether neither a flag nor an earlier load says anything about the columns.
  // Numbers do not count.
  bool LeavesAllOpen(RecordRules given) const {
    given.members[kNumbersMember].clear();
    given.only_named[kNumbersMember] = false;
    return creates && !given.has_column_flags();
  }
  // For TableHints::guesses_header.
  bool GuessesHeader(const RecordRules& given) const { return given.items && LeavesAllOpen(given); }
};

struct FieldChoice {
  RecordRules fields;
  const KnownExport* source = nullptr;
  std::vector<Finding> notes{};
  Finding doubt{};           // why the load is refused; empty if it is not
  RecordRules suggested{};   // with a doubt: the flags that settle it, if there are any
  bool is_recalled = false;  // see FollowsStoredFields
  bool lacks_text = false;   // no column has a usual name for it
  bool is_unfit = false;     // the doubt is that the stored id or text is missing
  bool lacks_id = false;     // with that doubt
  std::vector<std::string> unread_location{};  // one field or two that seem to have locations
  std::vector<std::string> offered{};          // see OfferedNumbers
  std::string unsearched{};                    // see UnsearchedColumn
};

// Whether the stored fields decide each role that no flag names. The sample needs their id and,
// unless it patches, their text.
bool FollowsStoredFields(const RecordSample& sample, const RecordRules& given,
                         const LoadHistory& history, TableUse use);

// The table, if it follows the stored fields or must do so and has their id. Their names identify
// even a header that has no usual ones.
std::optional<TableShape> DetectStoredTable(std::string_view lines, TableHints hints,
                                            const RecordRules& given, const LoadHistory& history,
                                            TableUse use);

// What to do about a path that covers nothing.
std::string SpellingAdviceOn(std::string_view path);

// A field of `given` that the sample lacks is left for the caller to report.
FieldChoice ChooseFields(const RecordSample& sample, const RecordRules& given,
                         const LoadHistory& history, TableUse use);

}  // namespace trifecta

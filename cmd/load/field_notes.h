// What the user is told about the fields of a table or of JSON objects.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "cmd/load/list_kind.h"

namespace trifecta::cmd {

// "'a', 'b' and 3 more"
std::string ListAtMost(std::span<const std::string> labels, size_t count);

// "id: 'sku', text: 'Title'". Each field of `labels` is shown as it is.
std::string DescribeRoles(const Fields& labels, bool items);

// The same for the members of JSON objects that are items, which it quotes.
std::string DescribeMembers(Fields fields);

// "not loaded", or what else becomes of the columns that no field reads.
std::string_view FateOfUnread(const RecordRules& fields);

// The flags that name these fields, each after a space.
std::string FlagsOf(const Fields& fields);

// The sentence, and the flags that would settle it.
std::string WithAdvice(const Finding& finding);
// The same, Escaped. Only this keeps the quotes of a column's name in those flags.
std::string PrintedFinding(const Finding& finding);

// For a choice that `is_unfit`. `name` says what the input is, and `columns` what it has.
ListKind RefuseUnfitInput(std::string_view name, const FieldChoice& choice,
                          std::string_view columns);

// Whether the load prints a RoleTable of the choice, in place of sentences.
bool ShowsRoleTable(const FieldChoice& choice, const LoadOptions& options);

// Gives `kind` the notes and the setting of a choice without a doubt.
void ReportChoice(const FieldChoice& choice, const RecordSample& sample, bool leaves_columns_out,
                  const LoadOptions& options, ListKind* kind);

// In a load without --items, notes what that flag would read differently. `names` are the input's
// fields in order, and `weight` is the chosen one.
void NoteItemsFlag(std::span<const std::string> names, std::string_view weight,
                   const LoadOptions& options, ListKind* kind);

}  // namespace trifecta::cmd

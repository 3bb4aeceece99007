#include "storage/import/stored_fit.h"

#include <algorithm>
#include <string>
#include <vector>

#include "storage/base/text.h"

namespace trifecta {
namespace {

bool LacksId(const RecordSample& sample, const RecordRules& given, const Fields& stored) {
  return given.id.empty() && !stored.id.empty() && !HasStoredId(sample, stored);
}

bool LacksText(const RecordSample& sample, const RecordRules& given, const Fields& stored) {
  return given.word.empty() && !HasStoredText(sample, stored);
}

}  // namespace

bool HasStoredColumn(const RecordSample& sample, std::string_view field) {
  const SampledColumn* const column = sample.Find(field);
  return column != nullptr && IsSameName(column->field, field);
}

bool HasStoredText(const RecordSample& sample, const Fields& stored) {
  if (stored.word.empty()) return true;  // `search` gives it
  const auto has = [&sample](const std::string& field) { return HasStoredColumn(sample, field); };
  return has(stored.word) && (sample.is_json() || std::ranges::all_of(stored.joined, has)) &&
         (sample.has_names() || !sample.Find(stored.word)->has_figures());
}

bool HasStoredId(const RecordSample& sample, const Fields& stored) {
  const auto has = [&sample](const std::string& field) { return HasStoredColumn(sample, field); };
  return has(stored.id) && std::ranges::all_of(stored.id_parts, has);
}

bool FitsStoredFields(const RecordSample& sample, const RecordRules& given, const Fields& stored) {
  return !LacksId(sample, given, stored) && !LacksText(sample, given, stored);
}

FieldChoice RefuseUnfit(const RecordSample& sample, const RecordRules& given,
                        const LoadHistory& history) {
  const Fields& stored = *history.stored;
  const bool lacks_id = LacksId(sample, given, stored);
  FieldChoice choice{.fields = given,
                     .lacks_text = LacksText(sample, given, stored),
                     .is_unfit = true,
                     .lacks_id = lacks_id};
  std::vector<std::string> texts = stored.joined, ids = stored.id_parts;
  texts.insert(texts.begin(), stored.word);
  ids.insert(ids.begin(), stored.id);
  choice.doubt = {StrCat(
      "it lacks the collection's ", lacks_id ? StrCat("id '", StrJoin(ids, "' and '"), "'") : "",
      lacks_id && choice.lacks_text ? " and " : "",
      choice.lacks_text ? StrCat("text '", StrJoin(texts, "' and '"), "'") : "")};
  choice.suggested.patches = !lacks_id && given.id.empty() && !stored.id.empty();
  return choice;
}

Finding FindAbsentRole(const RecordSample& sample, const RecordRules& given, const Fields& stored) {
  std::vector<Finding> absent;
  const auto check = [&](std::string_view role, std::string_view entry, std::string_view path) {
    if (path == kEveryPath || path.empty() || sample.Find(path) != nullptr ||
        sample.Find(entry) != nullptr || sample.HasAnyAt(path))
      return;
    absent.push_back({StrCat("it lacks the column '", path, "', which has the role ", role,
                             ", so the stored items would lose that part"),
                      Finding::kAmbiguity, Finding::kAbsentRole, role, std::string(entry)});
  };
  for (const ItemMember& member : kItemMembers) {
    if (given.Replaces(member)) continue;
    // Exact tags have a check of their own.
    for (const std::string& field : stored.members[member]) {
      if (member != kTagsMember || !stored.IsExact(field))
        check(member.name, field, FieldPath(member, field));
    }
  }
  for (const std::string& path : stored.search) check("search", path, path);
  for (const std::string& path : stored.order)
    check("order", path, std::string_view(path).substr(path.starts_with('-') ? 1 : 0));
  check("group", stored.group, stored.group);
  return absent.empty() ? Finding() : absent[0];
}

bool FollowsStoredFields(const RecordSample& sample, const RecordRules& given,
                         const LoadHistory& history, TableUse use) {
  if (!history.stored || history.starts_over || (use != TableUse::kAdd && given.has_column_flags()))
    return false;
  const Fields& stored = *history.stored;
  if (given.patches) return HasStoredId(sample, stored);
  return FitsStoredFields(sample, given, stored);
}

std::optional<TableShape> DetectStoredTable(std::string_view lines, TableHints hints,
                                            const RecordRules& given, const LoadHistory& history,
                                            TableUse use) {
  if (!history.stored) return std::nullopt;
  RecordRules named = given;
  if (named.id.empty()) named.id = history.stored->id;
  if (named.word.empty() && !given.patches) named.word = history.stored->word;
  hints.names = named.Names();
  hints.items = true;
  hints.evidence = TableHints::kCertain;
  std::optional<TableShape> shape = DetectTable(lines, hints);
  if (!shape || (shape->columns.size() == 1 && (!shape->has_header || shape->lines_above > 0)))
    return std::nullopt;
  const RecordSample first(*shape, SourceOf(shape->has_header ? "" : lines), false);
  const bool has_id = shape->has_header && HasStoredColumn(first, history.stored->id);
  if (FollowsStoredFields(first, given, history, use) || (history.must_fit && has_id)) return shape;
  return std::nullopt;
}

}  // namespace trifecta

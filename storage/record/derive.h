// Derives items from a user's own records, for the CLI, bulk requests, Algolia's routes and
// previews. All functions are pure. See docs/internals/records.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "storage/base/origin.h"
#include "storage/json/json_source.h"
#include "storage/record/record.h"

namespace trifecta {

// Why a record alone cannot name a stored item under Fields::numbers_repeats.
inline constexpr std::string_view kNumberedIdsCause =
    "the collection numbers repeated ids, so only a whole file or the items' own ids tell its "
    "items apart";

// Above this mean size, records slow loads and increments noticeably.
inline constexpr size_t kCostlyRecordBytes = 2048;

// A valid JSON object. In a row, the members that are strings are read like the cells of a table.
struct RecordText {
  std::string_view json;
  bool is_row = false;

  static RecordText Of(const auto& item) {
    return {RecordOf(item), Origin::Of(item).Has(Origin::kRow)};
  }
};

// The item of a whole record, with its origin, and with the record if the fields keep it. Below
// Leniency::kAll it is valid, unless it has no text, and so only an id.
Result<ItemObject> Derive(RecordText record, const RecordRules& fields, Leniency leniency,
                          const NoteSink& note, std::span<const std::string> present_tags = {});

// The second half of Derive, for an entry that ConvertRecord has made of the record.
void KeepRecord(RecordText record, const RecordRules& fields, const NoteSink& note,
                ItemObject* entry);

// Notes as edits how the entry, which keeps a record, differs from what `fields` derive from that.
void NoteEditsAgainst(const RecordRules& fields, ItemObject* entry);

// In the following, `note` may be null.

// Derive for a write. Unless it `needs_text`, an id is enough, and `search` gives no text.
Result<ItemObject> ReadWholeRecord(RecordText record, const RecordRules& fields, bool needs_text,
                                   const NoteSink& note = nullptr,
                                   Leniency leniency = Leniency::kNone);

// Completes a line that has a record in place of its text. What it gives itself, such as a weight,
// takes precedence.
Status DeriveLine(const RecordRules& fields, const NoteSink& note, Leniency leniency,
                  ItemObject* line);

// Checks all that does not depend on the stored record. The result has the id, the weight and text
// if the members set them, and a patch whose text is for MergeRecord. A `known_id` replaces theirs.
Result<ItemObject> ReadPartialRecord(RecordText members, const RecordRules& fields,
                                     const NoteSink& note = nullptr,
                                     std::string_view known_id = {});

}  // namespace trifecta

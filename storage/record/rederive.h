// Derives stored items again, from the records that they keep: after a change of the fields, and
// after one of the record. All functions are pure. See docs/internals/records.md.
#pragma once

#include <cstdint>
#include <vector>

#include "storage/record/derive.h"

namespace trifecta {

// A live item. For an absent one, `item` has only the id.
struct StoredItem {
  Item item;
  uint64_t weight = 0;
};

// Makes the item follow `fields`, and gives it their revision. Its id, its expiry and its edits
// stay, and so does what clicks have added to its weight. A part that fails keeps its content, and
// is among the results. `changes` replace members of the record first, unless that would make it
// too large.
std::vector<RecordFault> Rederive(const RecordRules& fields, StoredItem* stored,
                                  RecordText changes = {});

// Replaces members of the item's record, and derives it again. That resets the edits of the parts
// that come from those members, apart from the weight. After a failure the item is unspecified.
Status MergeRecord(RecordText changes, const RecordRules& fields, StoredItem* stored,
                   const NoteSink& note = nullptr);

// For an item that a client has written whole.
void DropDiscarded(const RecordRules& fields, Item* item);
// For such an item too. It gets the revision of `fields` if they would leave
// it as it is, or if they derive stale items and it has no record.
void StampIfDerived(const RecordRules& fields, Item* item);
// Rederive for such an item with a record, before it is stored. `weight` may be kNoWeight.
void RederiveWritten(const RecordRules& fields, Item* item, uint64_t* weight);

// Fails if a patch has changed an exact tag, in the item or in the record that is its value.
Status CheckExactTagsStay(const Item& stored, const Item& patched, const RecordRules& fields);

}  // namespace trifecta

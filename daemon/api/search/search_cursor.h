// Cursors as clients see them, in `next` and `after`. Their keys have no lead.
//
//   WORD                            words in byte order
//   WEIGHT:WORD                     ranked words
//   TYPOS:ERRORS:WEIGHT:LENGTH:ID   items; the first number is what typos=auto has settled on
//   rMOST:TIER:SCORE:LENGTH:ID      items by relevance; MOST is the highest tier that it lists.
//                                   With n for r it lists no faint item, and with c only close
//                                   ones. A u before all that says that the query's pin does not
//                                   apply.
//   sATTEMPT:COST:WEIGHT:LENGTH:NUMBERS:ID
//                                   sorted items. ATTEMPT is TYPOS or MOST, and COST that of the
//                                   counted matches. NUMBERS are SortedNumbers, between commas.
//   dCOUNT                          distinct items: the number of earlier results
//   eCLASS:CURSOR                   another of these for items, whose pages end with that class
//   oCHECKSUM:CURSOR                any of these after a sort, which that identifies
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "daemon/collections/requests.h"
#include "storage/query/search_plan.h"

namespace trifecta::daemon {

// The cursor after the first `shown` results. Nothing if the search has only one page.
// `numbers` are those of the last result, if it is an item.
std::optional<std::string> FormatCursor(const SearchResult& result, size_t shown,
                                        std::string_view numbers);

// Empty text is the start.
Status ParseWordCursor(std::string_view text, bool ranked, storage::Cursor* cursor);
Status ParseItemCursor(std::string_view text, storage::TermQuery* query, storage::Cursor* cursor);
Status ParseSortedCursor(std::string_view text, storage::TermQuery* query,
                         storage::CountRequest* count);

std::string SortPrefixOf(const storage::NumberSort& sort);
// Removes that prefix, if there is one. Fails if it is that of another sort.
Status TakeSortPrefix(const storage::NumberSort& sort, std::string* text);

// The cursor after so many distinct results.
std::string DistinctCursor(const storage::SearchPlan& plan, size_t passed);

// Removes the class of a counted search's cursor, and returns it.
std::optional<unsigned> TakeCountedClass(std::string_view* text);
// The strictness of the page after a cursor by relevance.
std::optional<storage::Strictness> StrictnessOfCursor(std::string_view text);
// Removes the mark of storage::PinRequest::is_declined. Returns whether it was there.
bool TakeDeclinedPin(std::string_view* text);

// For the cursor of a page that ends with a pinned item, such as "p2": storage::PinRequest::passed.
std::optional<size_t> ParsePinCursor(std::string_view text);

// Distinct::passed; 0 for other text.
size_t ParseDistinctCursor(std::string_view text);

}  // namespace trifecta::daemon

// The columns that a first load may show to visitors. A search key sees ids, details, tags and
// locations, so only headers that are known to be public count, and codes: a list of private
// headers would never be complete.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "storage/import/known_exports.h"
#include "storage/import/record_sample.h"
#include "storage/record/fields.h"

namespace trifecta {

// Whether the column has a usual name for ids or codes, and neither links nor email addresses.
bool IsPublicId(const SampledColumn& column);

// Whether the cells are nearly unique codes, such as AB-1042, that a first load may show: they come
// first or are named like the number of a part, and the table does not describe people.
bool MayPublishCodes(const RecordSample& sample, const SampledColumn& column, const Fields& fields);
// Adds the codes that are the id, come first, or are named like the number of a part, to the
// details.
void AddPublicCodes(const RecordSample& sample, Fields* fields);

// Hints for the text, in German, French, Spanish and Portuguese too.
bool NamesTitle(std::string_view header);
bool NamesMakerOrClass(std::string_view header);
// Whether a table's first row has the headers of a catalog, even without the usual English ones.
bool NamesCatalogColumns(std::span<const std::string> cells);
// Whether the header ends in "votes" or "reviews".
bool NamesVotes(std::string_view header);

// Whether the header is that of a price, a cost or the like.
bool NamesMoney(std::string_view header);
// How likely a column of amounts, or of dates, is the one that visitors would sort by; 0 if not.
int RankAsPrice(std::string_view header, bool has_currency);
int RankAsDate(std::string_view header);

// Whether some of it is hidden or discarded.
bool IsPrivate(const SampledColumn& column, const Fields& fields);

// Adds details, tags and a location to `fields`, which have a text. `source` may be null.
void AddPublicColumns(const RecordSample& sample, const KnownExport* source, Fields* fields);

// Makes the id a list: the text, and each year, detail and coordinate that separates more records.
// Returns how many different records would still merge.
size_t ChooseListedId(const RecordSample& sample, Fields* fields);

// The column of texts that a user most likely misses in searches; empty if there is none.
std::string UnsearchedColumn(const RecordSample& sample, const Fields& fields);

}  // namespace trifecta

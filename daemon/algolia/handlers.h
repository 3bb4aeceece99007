// The handlers of the routes in index_routes.cc. Each returns the body of its response.
#pragma once

#include <string>

#include "daemon/algolia/index_call.h"

namespace trifecta::daemon::algolia {

// record_writes.cc
Result<std::string> WriteBatch(IndexCall& call);
Result<std::string> AddRecord(IndexCall& call);
Result<std::string> ReplaceRecord(IndexCall& call);
Result<std::string> UpdateRecord(IndexCall& call);
Result<std::string> DeleteRecord(IndexCall& call);
Result<std::string> DeleteByFilter(IndexCall& call);

// record_reads.cc
Result<std::string> GetRecord(IndexCall& call);
Result<std::string> GetRecords(IndexCall& call);
Result<std::string> Browse(IndexCall& call);

// settings.cc
Result<std::string> GetSettings(IndexCall& call);
Result<std::string> ChangeSettings(IndexCall& call);
// Collections::ChangeBy for an index, which it creates if need be.
Status ChangeIndex(const IndexCall& call, const Index& index,
                   const Collections::ValuesFor& values_for);
// The values for that which give `index` the settings and fields of `source`, as far as that was
// given any. What its owner has written into its own fields stays.
Result<net::SettingValues> SettingsFrom(const IndexCall& call, const CatalogRecord& source,
                                        const Index& index, const CatalogRecord& record);

// synonyms.cc
Result<std::string> SaveSynonyms(IndexCall& call);
Result<std::string> ClearSynonyms(IndexCall& call);
Result<std::string> SearchSynonyms(IndexCall& call);
// Unless `source` was given none.
Status CopySynonyms(const IndexCall& call, const Scope& source, const Index& destination);

// index_copy.cc
Result<std::string> CopyOrMove(IndexCall& call);

}  // namespace trifecta::daemon::algolia

// Files of spelling checkers, thesauri and the like, which hold words beside other things.
#pragma once

#include <optional>
#include <string_view>

#include "cmd/load/list_kind.h"

namespace trifecta::cmd {

// The part of RecogniseList for them. Nothing when the sample is of another kind.
// `sorted`: it may be a dump, so it takes more evidence.
std::optional<ListKind> RecogniseDictionary(std::string_view sample, bool whole,
                                            std::string_view file_name, bool sorted);

// "trial/MS": what stands behind a slash are flags of a spelling checker where it is one letter, or
// several of which none comes twice and two are capitals. So "text/css" and "Europe/Rome" have
// none.
bool HasFlags(std::string_view line);

}  // namespace trifecta::cmd

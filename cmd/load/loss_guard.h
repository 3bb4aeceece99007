// The guards that all commands share which remove the entries that their input lacks.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "cmd/cli/command.h"
#include "net/api/collection_settings.h"

namespace trifecta::cmd {

// Each of these returns why the command must not go on. `consequence` is a sentence that says what
// the command has changed by then.

std::optional<Error> CheckExpectedRows(std::optional<uint64_t> expected, uint64_t rows,
                                       std::string_view consequence);

// See net::CheckLoss. The option --yes overrides it.
std::optional<Error> CheckMaxLoss(const Context& context, const net::Loss& loss,
                                  std::string_view consequence);

}  // namespace trifecta::cmd

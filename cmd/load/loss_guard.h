// The guards that all commands share which remove the entries that their input lacks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/cli/command.h"
#include "cmd/load/progress.h"

namespace trifecta::cmd {

// What a replacement or a sync would make of the size of a collection.
struct SizeChange {
  std::string name;      // empty: the default collection
  std::string max_loss;  // the text of that setting
  uint64_t before = 0, after = 0;
};

// Each of these returns why the command must not go on. `consequence` is a sentence that says what
// the command has changed by then.

std::optional<Error> CheckExpectedRows(std::optional<uint64_t> expected, uint64_t rows,
                                       std::string_view consequence);

// The option --yes overrides the setting.
std::optional<Error> CheckMaxLoss(const Context& context, const SizeChange& change,
                                  std::string_view consequence);

// Calls CheckMaxLoss. If more than half of the entries would go, it then stops `progress`, warns,
// adds the warning to `notes`, and asks on a terminal.
std::optional<Error> ConfirmReplacement(Context* context, const SizeChange& change,
                                        std::string_view consequence, Progress* progress,
                                        std::vector<std::string>* notes);

}  // namespace trifecta::cmd

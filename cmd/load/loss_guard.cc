#include "cmd/load/loss_guard.h"

#include "storage/base/text.h"

namespace trifecta::cmd {

std::optional<Error> CheckExpectedRows(std::optional<uint64_t> expected, uint64_t rows,
                                       std::string_view consequence) {
  if (rows == expected.value_or(rows)) return std::nullopt;
  return Error{kExitUsage, "unexpected_rows",
               StrCat("the input has ", CountedNoun(rows, "row"), ", but --expect is ",
                      Thousands(expected.value_or(0))),
               StrCat(consequence, " Check that the input is complete.")};
}

std::optional<Error> CheckMaxLoss(const Context& context, const net::Loss& loss,
                                  std::string_view consequence) {
  if (context.interrupted())
    return Error{kExitInterrupted, "interrupted", "interrupted", std::string(consequence)};
  const Status allowed = net::CheckLoss(loss);
  if (allowed.ok() || context.arguments().Has("yes")) return std::nullopt;
  return Error{kExitRefused, "too_much_loss", Escaped(allowed.message()),
               StrCat(consequence, " If the input is right, add --yes.")};
}

}  // namespace trifecta::cmd

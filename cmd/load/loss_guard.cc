#include "cmd/load/loss_guard.h"

#include "net/api/collection_settings.h"
#include "storage/base/text.h"

namespace trifecta::cmd {

std::optional<Error> CheckExpectedRows(std::optional<uint64_t> expected, uint64_t rows,
                                       std::string_view consequence) {
  if (rows == expected.value_or(rows)) return std::nullopt;
  return Error{kExitUsage, "unexpected_rows",
               StrCat("the input has ", Thousands(rows), rows == 1 ? " row" : " rows",
                      ", but --expect is ", Thousands(expected.value_or(0))),
               StrCat(consequence, " Check that the input is complete.")};
}

std::optional<Error> CheckMaxLoss(const Context& context, const SizeChange& change,
                                  std::string_view consequence) {
  const Status allowed = net::CheckLoss(change.name, change.max_loss, change.before, change.after);
  if (allowed.ok() || context.arguments().Has("yes")) return std::nullopt;
  return Error{kExitRefused, "too_much_loss", Escaped(allowed.message()),
               StrCat(consequence, " If the input is right, add --yes.")};
}

std::optional<Error> ConfirmReplacement(Context* context, const SizeChange& change,
                                        std::string_view consequence, Progress* progress,
                                        std::vector<std::string>* notes) {
  const Error interrupted{kExitInterrupted, "interrupted", "interrupted", std::string(consequence)};
  if (context->interrupted()) return interrupted;
  if (auto refusal = CheckMaxLoss(*context, change, consequence)) return refusal;
  if (2 * change.after >= change.before) return std::nullopt;
  progress->Stop();
  const std::string subject =
      change.name.empty() ? "the default collection" : StrCat("collection '", change.name, '\'');
  const std::string counts =
      StrCat(Thousands(change.before), " entries of ", subject, " with ", Thousands(change.after));
  notes->push_back("warning: replacing the " + counts + " removes more than half");
  if (!context->out().json()) context->out().Warn(notes->back());
  if (!context->Declines("replace the " + counts)) return std::nullopt;
  if (context->interrupted()) return interrupted;
  return Error{kExitNo, "declined", "the replacement was declined", std::string(consequence)};
}

}  // namespace trifecta::cmd

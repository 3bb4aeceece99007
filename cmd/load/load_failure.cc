#include "cmd/load/load_failure.h"

#include <algorithm>

#include "cmd/cli/command.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// add and del cannot skip lines, and what a pipe brought is gone.
std::string AgainHint(const LoadOptions& options, const LoadPosition& position) {
  const std::string harmless =
      StrCat(options.op == net::BulkOp::kAdd ? "adding" : "deleting", " a word twice is harmless");
  if (position.line == 1) return StrCat("Send the words again: ", harmless);
  return StrCat("Stored up to line ", Thousands(position.line - 1),
                "; send the remaining words, or all of them again: ", harmless);
}

std::string CommandHint(const LoadOptions& options, const LoadPosition& position) {
  const auto first = options.files.begin() + static_cast<ptrdiff_t>(position.input);
  std::string command = StrCat(" with: ", options.command);
  // A backup is merged: what is restored already is found to be there.
  if (!options.is_backup) command += StrCat(" --start-line ", position.line);
  const bool like_option = std::any_of(first, options.files.end(), [](const std::string& file) {
    return file.size() > 1 && file.starts_with('-');
  });
  if (like_option) command += " --";
  for (auto file = first; file != options.files.end(); ++file) {
    command += StrCat(" ", ShellWord(*file));
  }
  return command;
}

// For an input that could not be read to its end.
std::string HowFarHint(const LoadOptions& options, const LoadPosition& position) {
  if (options.atomic) {
    return "The collection is unchanged. Fix the input and run the same command again.";
  }
  const uint64_t first = position.input == 0 ? options.start_line : 1;
  if (position.line <= first) return options.dry_run ? "" : "None of its lines was stored.";
  if (options.is_backup) {
    return StrCat("The words up to line ", Thousands(position.line - 1),
                  " are stored; some of them may be corrupt.");
  }
  return StrCat("The lines up to ", Thousands(position.line - 1), " are ",
                options.dry_run ? "valid." : "stored.");
}

std::string GoOnHint(const LoadOptions& options, const LoadPosition& position) {
  if (options.dry_run) return "";
  if (options.compares()) return "Nothing was changed.";
  if (options.terse) return AgainHint(options, position);
  if (options.atomic) return "Nothing was published. Run the same command again.";
  if (position.line == 1) return "Continue" + CommandHint(options, position);
  return StrCat("Stored up to line ", Thousands(position.line - 1),
                options.files.size() > 1 ? StrCat(" of ", ShellWord(options.files[position.input]))
                                         : std::string(),
                "; continue", CommandHint(options, position));
}

}  // namespace

Error ExplainLoad(const Context& context, const LoadFailure& failure, const LoadOptions& options) {
  // Comes first: an interruption, too, can leave a batch whose answer is missing.
  if (failure.IsUnknown()) {
    const BatchSender::Lines& lines = failure.sent;
    return {
        kExitPartial, "unknown",
        StrCat("lines ", Thousands(lines.first), " to ", Thousands(lines.end - 1),
               options.files.size() > 1 ? StrCat(" of ", Escaped(InputName(options, lines.input)))
                                        : "",
               " may or may not have been counted: ", Escaped(failure.problem->detail)),
        "All earlier lines were counted; skip these and continue" +
            CommandHint(options, failure.GoOnAt())};
  }
  const std::string hint = GoOnHint(options, failure.stored);
  if (failure.reading.code() == StatusCode::kCancelled) {
    if (options.is_stream && !failure.problem)
      return {kExitInterrupted, "interrupted", "interrupted",
              "Every line that was read is stored." +
                  (options.terse ? ""
                                 : " If the input can be repeated, continue" +
                                       CommandHint(options, failure.stored))};
    return {kExitInterrupted, "interrupted", "interrupted", hint};
  }
  if (failure.problem) {
    Error error = context.Explain(*failure.problem);
    error.hint += StrCat(error.hint.empty() ? "" : "\n", hint);
    return error;
  }
  if (!failure.reading.ok()) {
    if (options.compares()) return {kExitUsage, "input", Escaped(failure.reading.message()), hint};
    return {kExitPartial, "input", Escaped(failure.reading.message()),
            HowFarHint(options, failure.stored)};
  }
  return {kExitPartial, "stopped", "stopped at the first rejected line", hint};
}

Error ExplainIncomplete(const Context& context, const std::optional<net::Problem>& problem,
                        const Status& failure, std::string_view consequence) {
  Error error{kExitServerError, "incomplete", Escaped(failure.message()), ""};
  if (context.interrupted()) {
    error = {kExitInterrupted, "interrupted", "interrupted", ""};
  } else if (problem) {
    error = context.Explain(*problem);
  }
  StrAppend(&error.hint, error.hint.empty() || consequence.empty() ? "" : "\n", consequence);
  return error;
}

std::string CommandOf(const Arguments& arguments,
                      std::initializer_list<std::string_view> left_out) {
  std::string command = StrCat("trifecta ", arguments.command->name);
  for (const auto options : {arguments.command->options, GlobalOptions()}) {
    for (const OptionSpec& option : options) {
      const auto given = arguments.options.find(option.key());
      if (given == arguments.options.end()) continue;
      if (std::find(left_out.begin(), left_out.end(), option.key()) != left_out.end()) continue;
      for (const std::string& value : given->second) {
        command += StrCat(" --", option.key());
        // A value that begins with a dash would be taken for an option.
        if (!option.value.empty())
          command += (value.starts_with('-') ? "=" : " ") + ShellWord(value);
      }
    }
  }
  return command;
}

std::string InputName(const LoadOptions& options, size_t input) {
  const std::string& file = options.files[input];
  return file == "-" ? "standard input" : file;
}

}  // namespace trifecta::cmd

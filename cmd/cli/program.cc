#include <chrono>
#include <exception>

#include "cmd/cli/command.h"
#include "cmd/cli/help.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

OutputOptions MakeOutputOptions(const Process& process, const std::vector<std::string>& given) {
  const auto environment = [&](const char* name) { return process.environment(name).value_or(""); };
  OutputOptions options;
  options.out_fd = process.out_fd;
  options.err_fd = process.err_fd;
  options.cancel_fd = process.cancel_fd;
  options.json = MentionsFlag(given, "--json");
  options.colour = !MentionsFlag(given, "--no-color") && environment("NO_COLOR").empty() &&
                   environment("TERM") != "dumb";
  return options;
}

std::string UsageHint(const Arguments& arguments) {
  if (arguments.command != nullptr) {
    return StrCat("Run 'trifecta help ", arguments.command->name, "' for usage.");
  }
  return "Run 'trifecta help' for the list of commands.";
}

int FailUsage(Output* out, const Status& status, const Arguments& arguments) {
  return out->Fail({kExitUsage, "usage", Escaped(status.message()), UsageHint(arguments)});
}

// A command's own status, unless its output could not be written.
int FinishOutput(Output* out, int exit_status) {
  if (out->Flush()) return exit_status;
  if (out->status().code() == StatusCode::kCancelled) {
    return out->status().message() == "interrupted" ? kExitInterrupted : kExitPipeClosed;
  }
  return out->Fail({kExitPartial, "output", out->status().message(), ""});
}

// A node that is starting may have yet to create the token's file, so --wait waits for that too.
Result<Settings> AwaitSettings(const Process& process, const Arguments& arguments) {
  constexpr std::chrono::milliseconds kPollTime{20};
  const Result<std::chrono::milliseconds> wait = ParseDuration(arguments.Value("wait"));
  for (std::chrono::milliseconds waited{0};; waited += kPollTime) {
    Result<Settings> settings =
        ResolveSettings(arguments, process.environment, process.system_settings);
    if (settings.status().code() != StatusCode::kNotFound || !wait.ok() || waited >= *wait ||
        net::WaitForInterrupt(process.cancel_fd, kPollTime))
      return settings;
  }
}

int RunCommand(const Process& process, const Arguments& arguments, Output* out) {
  Result<Settings> settings =
      arguments.command->local ? Result<Settings>(Settings{}) : AwaitSettings(process, arguments);
  if (!settings.ok()) {
    return out->Fail({kExitUsage, "configuration", Escaped(settings.status().message()), ""});
  }
  if (const Status status = ResolveCollection(arguments, process.environment, &*settings);
      !status.ok()) {
    if (status.code() != StatusCode::kInvalidCollection) return FailUsage(out, status, arguments);
    return out->Fail({kExitUsage, "invalid_collection", Escaped(status.message()), ""});
  }
  for (const std::string& source : settings->sources) out->Trace(source);
  Context context(process, arguments, *settings, out);
  return arguments.command->run(context);
}

int Dispatch(const Process& process, const std::vector<std::string>& given) {
  OutputOptions options = MakeOutputOptions(process, given);
  Arguments arguments;
  const Status parsed = ParseArguments(given, &arguments);
  options.json |= arguments.Has("json");
  options.quiet = arguments.Has("quiet");
  options.verbose = arguments.Has("verbose");
  Output out(options);
  if (!parsed.ok()) return FailUsage(&out, parsed, arguments);

  if (arguments.Has("version")) {
    PrintVersion(&out);
    return FinishOutput(&out, kExitDone);
  }
  if (arguments.Has("help") || arguments.Has("h")) {
    PrintHelp(&out, arguments.command, arguments.group, arguments.Has("help"));
    return FinishOutput(&out, kExitDone);
  }
  if (arguments.command == nullptr) {
    const std::string missing =
        arguments.group.empty()
            ? "no command given"
            : StrCat("'", arguments.group,
                     "' needs a subcommand: ", StrJoin(CommandNames(arguments.group), ", "));
    return FailUsage(&out, {StatusCode::kInvalidArgument, missing}, arguments);
  }
  return FinishOutput(&out, RunCommand(process, arguments, &out));
}

}  // namespace

int RunProgram(const Process& process, const std::vector<std::string>& arguments) {
  try {
    return Dispatch(process, arguments);
  } catch (const std::exception& error) {  // out of memory, or a defect
    Output out({.err_fd = process.err_fd});
    return out.Fail({kExitServerError, "internal", StrCat("internal error: ", error.what()), ""});
  }
}

}  // namespace trifecta::cmd

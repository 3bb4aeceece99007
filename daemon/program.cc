#include "daemon/program.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <exception>
#include <functional>
#include <new>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "daemon/config/cgroup.h"
#include "daemon/config/fit.h"
#include "daemon/config/new_secrets.h"
#include "daemon/config/options.h"
#include "daemon/credentials.h"
#include "daemon/daemon.h"
#include "daemon/data_folder.h"
#include "daemon/heap.h"
#include "daemon/log.h"
#include "daemon/signals.h"
#include "net/socket.h"
#include "storage/base/last_words.h"
#include "storage/base/standard_streams.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// Descriptors beside those of clients' connections: files, and some connections to other nodes.
constexpr rlim_t kOwnDescriptors = 1'024;

std::string FaultLine(std::string_view text) {
  const bool journal = DetectLogFormat(STDERR_FILENO) == LogFormat::kJournal;
  return StrCat(journal ? "<3>" : "", EscapeForLog(text), "\n");
}

void PrintFault(std::string_view text) {
  const std::string line = FaultLine(text);
  std::fwrite(line.data(), 1, line.size(), stderr);
}

// Where the system has no memory or thread left there is nothing to go on with; as after a kill,
// the next start replays the log.
[[noreturn]] void EndOnException() {
  std::string what = "an unknown exception";
  try {
    if (const std::exception_ptr thrown = std::current_exception()) std::rethrow_exception(thrown);
  } catch (const std::bad_alloc&) {
    what = "out of memory";
  } catch (const std::system_error& error) {
    what = StrCat("out of threads or memory (", error.what(), ")");
  } catch (const std::exception& error) {
    what = error.what();
  } catch (...) {
  }
  WriteLastWords(FaultLine(StrCat(
      "trifectad is exiting: ", what,
      "; acknowledged writes are in the log, which the next startup will replay; raise the limits "
      "(ulimit -v and -u; MemoryMax= and TasksMax= in the unit) or reduce memtable_size")));
  _exit(kExitInternal);
}

void Print(const std::string& text) { std::fwrite(text.data(), 1, text.size(), stdout); }

ExitStatus Flushed() {
  return std::fflush(stdout) == 0 && std::ferror(stdout) == 0 ? kExitClean : kExitIoError;
}

ExitStatus ConfirmConfig(const Effective& effective) {
  std::vector<std::string> warnings = effective.warnings;
  const Result<std::string> address = net::AddressToListenOn(effective.config.listen.host);
  if (address.ok()) warnings.push_back(UnreachableWarning(effective.config, *address));
  // LoadConfig has judged each file by itself.
  const std::optional<TokenLists> tokens = ReadTokenLists(effective.config, NullLogger());
  if (tokens) warnings.push_back(WarningAboutTokens(*tokens));
  for (const std::string& warning : warnings) {
    if (!warning.empty()) PrintFault(StrCat("warning: ", warning));
  }
  Print("the configuration is valid\n");
  return Flushed();
}

// Sets for how many connections there is room, `wished` ones of clients at most: each is a
// descriptor, and shells give 1,024 of them unless asked.
void FitToDescriptorLimit(size_t wished, Logger* log, DaemonParts* parts) {
  parts->connections_max = wished;
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  const rlim_t needed = wished + kOwnDescriptors;
  const rlim_t wanted = needed + parts->peer_connections_max;
  if (limit.rlim_cur < wanted) {
    const rlimit raised{std::min(wanted, limit.rlim_max), limit.rlim_max};
    if (setrlimit(RLIMIT_NOFILE, &raised) == 0) limit = raised;
  }
  // The node's own share: half of the smallest one is for files, the rest for other nodes.
  rlim_t own = limit.rlim_cur - std::min<rlim_t>(wished, limit.rlim_cur);
  if (limit.rlim_cur < needed) {
    own = std::min(kOwnDescriptors, limit.rlim_cur / 2);
    parts->connections_max = limit.rlim_cur - own;
    log->Info(StrCat("accepting at most ", parts->connections_max,
                     " connections: the open file limit is ", limit.rlim_cur,
                     "; raise it to allow more (ulimit -n, LimitNOFILE=)"));
  }
  const rlim_t files = std::min(own, kOwnDescriptors) / 2;
  parts->peer_connections_max = std::min<size_t>(parts->peer_connections_max, own - files);
}

// Returns false, after a line in the log, if a secret is still absent.
bool ProvideSecrets(const Config& config, Logger* log) {
  const Status fit = CheckDataFolder(config.data_dir, config.in_pod);
  const Result<std::vector<std::string>> created = fit.ok() ? CreateSecrets(config) : fit;
  if (!created.ok()) {
    log->Error(created.status().message());
    return false;
  }
  if (!created->empty()) {
    log->Info(StrCat("created ", StrJoin(*created, " and "),
                     "; every node of the cluster needs the same secrets"));
  }
  log->Info(StrCat("the access token is in ", config.token_file,
                   "; give that file to trifecta with --token-file or TRIFECTA_TOKEN_FILE"));
  return true;
}

ExitStatus RunDaemon(const Effective& effective, bool creates_secrets,
                     const std::function<Effective()>& reload, net::ProtocolVersion protocol) {
  const Config& config = effective.config;
  LimitHeapArenas(config.budget.heap_arenas);
  LogWriter log(STDERR_FILENO, config.log_level, config.log_format);
  Result<std::unique_ptr<SignalEvents>> events = SignalEvents::Create();
  if (!events.ok()) {
    log.Error(events.status().message());
    return kExitInternal;
  }
  EndOnUnreadablePages(DetectLogFormat(STDERR_FILENO) == LogFormat::kJournal);
  log.Info(StrCat("trifectad ", TRIFECTA_VERSION, " starting, data directory ", config.data_dir));
  if (const std::string fit = DescribeFit(config); !fit.empty()) log.Info(fit);
  for (const std::string& warning : effective.warnings) log.Warning(warning);
  if (creates_secrets && !ProvideSecrets(config, &log)) return kExitCannotCreate;
  DaemonParts parts;
  parts.log = &log;
  parts.events = events->get();
  parts.protocol = protocol;
  FitToDescriptorLimit(config.max_connections, &log, &parts);
  parts.reload = reload;
  for (Config life = config;;) {
    Daemon daemon(life, parts);
    ExitStatus status = daemon.Listen();
    if (status == kExitClean) status = daemon.Run();
    if (!daemon.next_life()) return status;
    life = *daemon.next_life();
  }
}

}  // namespace

int RunProgram(int argc, char** argv, net::ProtocolVersion protocol) {
  ReturnLargeBlocks();
  OpenStandardStreams();
  std::signal(SIGXFSZ, SIG_IGN);  // a write beyond `ulimit -f` then fails with EFBIG
  std::set_terminate(EndOnException);
  const Result<CommandLine> command_line = ParseCommandLine(argc, argv);
  if (!command_line.ok()) {
    std::fprintf(stderr, "trifectad: %s\n", command_line.status().message().c_str());
    return kExitUsage;
  }
  if (command_line->mode == Mode::kHelp) Print(HelpText());
  if (command_line->mode == Mode::kVersion) Print(StrCat("trifectad ", TRIFECTA_VERSION, "\n"));
  if (command_line->mode == Mode::kHelp || command_line->mode == Mode::kVersion) return Flushed();

  const Environment environment = ProcessEnvironment();
  // The files are for the daemon's user: others may still ask what is in effect.
  const CheckDepth depth =
      command_line->mode == Mode::kCheckConfig ? CheckDepth::kWithFiles : CheckDepth::kValues;
  const ResourceLimits limits = DetectResourceLimits(CgroupRoot(environment));
  const auto cpus = static_cast<unsigned>(std::max(1L, sysconf(_SC_NPROCESSORS_ONLN)));
  const auto load = [&] {
    Effective loaded = LoadConfig(*command_line, environment, depth);
    FitToLimits(limits, cpus, &loaded);
    return loaded;
  };
  const Effective effective = load();
  for (const std::string& error : effective.errors) PrintFault(error);
  if (!effective.errors.empty()) return kExitConfiguration;
  if (command_line->mode == Mode::kCheckConfig) return ConfirmConfig(effective);
  if (command_line->mode == Mode::kPrintConfig) {
    Print(PrintConfig(effective));
    return Flushed();
  }
  return RunDaemon(effective, command_line->creates_secrets, load, protocol);
}

}  // namespace trifecta::daemon

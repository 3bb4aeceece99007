#include <poll.h>
#include <unistd.h>

#include <cctype>

#include "cmd/cli/command.h"
#include "net/time_text.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// A daemon that was started a moment ago refuses connections until its words are there: a script
// that starts one may go on at once.
constexpr std::chrono::seconds kRefusedPatience{1};

std::string UnreachableHint(bool nodes_named) {
  if (nodes_named) {
    return "Is trifectad running there (systemctl status trifectad), and is the address correct "
           "(--node, TRIFECTA_NODES)?";
  }
  return "Is trifectad running? Start one with: trifectad --data-dir DIR\n"
         "Or specify a node with --node HOST[:PORT] or TRIFECTA_NODES.";
}

// States which port a URL without one stands for.
std::string PortHint(net::Endpoint node) {
  if (!node.path.empty()) {
    return StrCat("A URL with a path uses port ", node.port, " unless it specifies another.");
  }
  node.port = node.tls ? 443 : 80;
  return StrCat("A URL without a port or a path uses port ", net::kDefaultPort, "; for port ",
                node.port, ", specify ", node.tls ? "https://" : "http://", node.HostAndPort(),
                ".");
}

Error ExplainUnreachable(const net::Problem& problem, bool nodes_named) {
  Error error{kExitUnreachable, problem.code, "", UnreachableHint(nodes_named)};
  const auto& nodes = problem.unreachable;
  if (problem.code == "tls") error.hint.clear();  // the reason says what to do
  for (const auto& [endpoint, reason] : nodes) {
    if (!endpoint.port_omitted) continue;
    error.hint += StrCat(error.hint.empty() ? "" : "\n", PortHint(endpoint));
    break;
  }
  if (nodes.size() == 1) {
    error.message =
        StrCat("cannot reach ", nodes[0].first.ToString(), ": ", Escaped(nodes[0].second));
    return error;
  }
  error.message = StrCat("cannot reach any of ", nodes.size(), " nodes");
  std::string list;
  for (const auto& [endpoint, reason] : nodes) {
    list += StrCat("  ", endpoint.ToString(), "  ", Escaped(reason), "\n");
  }
  error.hint = list + error.hint;
  return error;
}

// The node has said that repeating the request is useless: its data is damaged.
bool IsLasting(const net::Problem& problem) {
  return problem.code == "damaged" || (problem.code == "unavailable" && !problem.retryable);
}

std::string AnswerHint(const net::Problem& problem) {
  if (problem.NeedsUpgrade()) {
    return "Upgrade every node first; 'trifecta cluster-status' shows their releases.";
  }
  if (IsLasting(problem) || problem.code == "token_out_of_scope") return "";
  if (problem.code == "collection_not_found") {
    return "'trifecta collection list' lists the collections.";
  }
  if (problem.code == "wrong_collection_type") {
    return "'trifecta collection create NAME --type items' creates a collection of items, and "
           "'--type words' one of words.";
  }
  if (problem.code == "too_much_loss") return "If the input is right, add --yes.";
  if (problem.code == "stale_generation") {
    return "Another client dropped or replaced the collection while this command ran.";
  }
  switch (problem.http_status) {
    case 401:
    case 403:
      return "Supply an access token for that node with --token-file or TRIFECTA_TOKEN_FILE. The "
             "node has one in its token_file, which by default is the file token in its data "
             "directory.";
    case 429:
    case 503:
      if (problem.retry_after > std::chrono::seconds(1)) {
        return StrCat("Try again in ", net::TimeText(problem.retry_after),
                      ", as the server requested.");
      }
      return "Try again later; 'trifecta health' shows the state of the node.";
    case 507:
      return "Reads still work, as do deletes for a limited time; free disk space on that node.";
    default:
      return "";
  }
}

Error ExplainLastAttempt(const net::Problem& problem, bool nodes_named) {
  if (problem.code == "interrupted") return {kExitInterrupted, problem.code, "interrupted", ""};
  if (problem.code == "cut") return {kExitServerError, problem.code, Escaped(problem.detail), ""};
  if (problem.http_status == 0) return ExplainUnreachable(problem, nodes_named);
  const bool refused = problem.http_status < 500 && problem.code != "not_understood";
  return {
      refused ? kExitRefused : kExitServerError, problem.code,
      StrCat(problem.node, refused ? " refused the request: " : " could not complete the request: ",
             Escaped(problem.detail)),
      AnswerHint(problem), problem.http_status};
}

// Reads a line; true for "yes" or "y".
bool SaysYes(const Process& process) {
  std::string line;
  pollfd ready[] = {{process.in_fd, POLLIN, 0}, {process.cancel_fd, POLLIN, 0}};
  char c = 0;
  while (poll(ready, 2, -1) > 0 && ready[1].revents == 0 && read(ready[0].fd, &c, 1) == 1) {
    if (c == '\n') return line == "yes" || line == "y";
    line.push_back(c);
  }
  return false;
}

}  // namespace

Error Context::Explain(const net::Problem& problem) const {
  Error error = ExplainLastAttempt(problem, settings_.nodes_named);
  // The last answer may say "this attempt stored nothing".
  if (problem.earlier_unsure && error.exit_status != kExitInterrupted) {
    error.message +=
        "; but an earlier automatic attempt may have taken effect, so the outcome is unknown";
  }
  return error;
}

std::string RetryNote(std::string_view what, const net::Problem& problem,
                      std::chrono::milliseconds patience) {
  return StrCat("note: the ", what, " is not acknowledged yet (", Escaped(problem.detail),
                "); retrying for up to ", net::TimeText(patience));
}

net::ClientOptions Context::MakeOptions() {
  if (client_) return client_->options();
  net::ClientOptions options;
  options.nodes = settings_.nodes;
  options.timeout = settings_.timeout;
  options.tells_timeout = true;
  options.connect_timeout = std::min(options.connect_timeout, settings_.timeout);
  // With --wait the command itself asks again, for as long as that says.
  options.refused_patience = arguments_.Has("wait") ? std::chrono::milliseconds(0)
                                                    : std::min<std::chrono::milliseconds>(
                                                          kRefusedPatience, settings_.timeout);
  options.consistency = settings_.consistency;
  options.scope.collection = settings_.collection;
  options.token = settings_.token;
  options.tls = settings_.tls;
  options.cancel_fd = finishes_calls_ ? -1 : process_.cancel_fd;
  options.trace = [this](std::string_view line) { out_.Trace(line); };
  return options;
}

net::Client& Context::client() {
  if (client_ == nullptr) client_ = MakeClient();
  return *client_;
}

std::unique_ptr<net::Client> Context::MakeClient() {
  return std::make_unique<net::Client>(MakeOptions());
}

std::unique_ptr<net::Client> Context::MakeClientOf(std::string_view address, bool self) {
  net::ClientOptions options = MakeOptions();
  auto endpoint = self ? net::ParseNodeUrl(client().node()) : net::ParseEndpoint(address);
  if (endpoint.ok()) {
    endpoint->tls |= settings_.tls != nullptr;  // never in the clear: the token goes there
    options.nodes = {*endpoint};
    options.learned = self ? 0 : 1;
  }
  return std::make_unique<net::Client>(std::move(options));
}

Result<bool> Context::HoldsItems() {
  if (settings_.collection.empty()) return false;
  const auto found = client().FindCollection(settings_.collection);
  if (!found.ok()) return found.status();
  return found->has_value() && (*found)->has_items();
}

bool Context::interrupted() const { return !Pause(std::chrono::milliseconds(0)); }

bool Context::Pause(std::chrono::milliseconds time) const {
  return !net::WaitForInterrupt(process_.cancel_fd, time);
}

std::optional<int> Context::Confirm(std::string_view act) {
  if (arguments_.Has("yes")) return std::nullopt;
  if (isatty(process_.in_fd) == 0) {
    return FailUsage({StatusCode::kInvalidArgument,
                      StrCat("confirmation is required to ", act,
                             ", but standard input is not a terminal; add --yes")});
  }
  std::string question = StrCat(act, "? [yes/no] ");
  question[0] = static_cast<char>(std::toupper(question[0]));
  out_.RawError(question);
  if (SaysYes(process_)) return std::nullopt;
  out_.Note("nothing was changed");
  return kExitNo;
}

int Context::FailResponse(std::string message) {
  return out_.Fail({kExitServerError, "not_understood", std::move(message), ""});
}

int Context::FailWord(std::string_view word, const Status& reason) {
  return out_.Fail(
      {kExitRefused, "invalid_word", StrCat(Quoted(word), ": ", reason.message()), ""});
}

int Context::FailUsage(const Status& status) {
  return out_.Fail({kExitUsage, "usage", Escaped(status.message()),
                    StrCat("Run 'trifecta help ", arguments_.command->name, "' for usage.")});
}

}  // namespace trifecta::cmd

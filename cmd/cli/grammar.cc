#include "cmd/cli/grammar.h"

#include <algorithm>

#include "cmd/cli/command.h"
#include "net/http_text.h"

namespace trifecta::cmd {
namespace {

constexpr OptionSpec kGlobalOptions[] = {
    {"--node", "HOST[:PORT]",
     "a node to ask, or https://HOST[:PORT]; repeat it, or separate several by commas", ""},
    {"--consistency", "LEVEL", "replicas that must answer: one, quorum or all", "one|quorum|all"},
    {"--timeout", "TIME", "for a request, such as 500ms, 5s or 1m (5s)", ""},
    {"--token-file", "FILE", "the access token, if the cluster asks for one", ""},
    {"--ca", "FILE", "who signs the certificates of https:// nodes, if not a CA of the system", ""},
    {"--config", "FILE", "read this configuration instead of the usual ones", ""},
    {"--json", "", "print JSON, errors too", ""},
    {"-q,--quiet", "", "no notes on standard error, only errors", ""},
    {"-v,--verbose", "", "show where settings come from and which nodes are tried", ""},
    {"--no-color", "", "no colours, as with NO_COLOR in the environment", ""},
    {"-h", "", "a short help", ""},
    {"--help", "", "the whole help", ""},
    {"-V,--version", "", "the version", ""},
};

constexpr OptionSpec kAddOptions[] = {
    {"--weight", "N", "how often the words are searched, sold or linked", ""},
};

constexpr OptionSpec kIncrementOptions[] = {
    {"--existing", "", "leave out a word that is not there, instead of adding it", ""},
};

constexpr OptionSpec kGetOptions[] = {
    {"-w,--weights", "", "print a tab and the weight behind each word", ""},
};

constexpr OptionSpec kSearchOptions[] = {
    {"-n,--limit", "N", "at most N words (10)", ""},
    {"--all", "", "all words", ""},
    {"--order", "ORDER", "by weight, best first, or by bytes: asc, desc (weight)",
     "weight|asc|desc"},
    {"--desc", "", "same as --order desc", ""},
    {"--after", "NEXT", "go on where the previous page has ended, as it said", ""},
    {"-i,--fold", "", "case and accents do not matter", ""},
    {"--typos", "N", "typing errors allowed: auto, where nothing else is found, or 0, 1, 2 (0)",
     "auto|0|1|2"},
    {"-w,--weights", "", "print a tab and the weight behind each word", ""},
    {"-0,--null", "", "end each word with NUL instead of a newline", ""},
};

constexpr OptionSpec kDumpOptions[] = {
    {"-w,--weights", "", "print a tab and the weight behind each word", ""},
    {"-0,--null", "", "end each word with NUL instead of a newline", ""},
};

constexpr OptionSpec kCheckOptions[] = {
    {"--words", "", "print the words that can be read, each with a tab and its weight", ""},
};

constexpr OptionSpec kLoadOptions[] = {
    {"--delete", "", "delete the words instead of adding them", ""},
    {"--increment", "", "add to the weights of the words: 1, or what the list says", ""},
    {"--existing", "", "with --increment: leave out words that are not there", ""},
    {"--replace", "", "make the words of the list the only ones: at the end, delete all others",
     ""},
    {"--yes", "", "with --replace: delete every word if the list is empty", ""},
    {"--format", "FORMAT",
     "auto, lines, counts (a number and a word, or the other way round), json, or ndjson: "
     "{\"word\":\"...\"} a line (auto)",
     "auto|lines|counts|json|ndjson"},
    {"--field", "NAME", "the member of JSON objects that has the word (word)", ""},
    {"-0,--null", "", "words end with NUL instead of a newline", ""},
    {"--batch", "N", "lines in a request (10000)", ""},
    {"--parallel", "N", "requests under way at a time (4)", ""},
    {"--on-error", "WHAT", "skip bad lines, or stop at the first (skip)", "skip|stop"},
    {"--rejects", "FILE", "write the rejected lines to this file, unchanged", ""},
    {"--start-line", "N", "start at this line of the first file", ""},
    {"--dry-run", "", "read and check everything, show the first words, send nothing", ""},
    {"--progress", "HOW", "auto, bar, log (a line every 10 s) or none (auto)", "auto|bar|log|none"},
};

constexpr OptionSpec kBackupOptions[] = {
    {"--progress", "HOW", "auto, bar, log (a line every 10 s) or none (auto)", "auto|bar|log|none"},
};

constexpr OptionSpec kRestoreOptions[] = {
    {"--merge", "", "into a cluster that has words: add those that it lacks", ""},
    {"--dry-run", "", "only check the file, and say what is in it; asks no node", ""},
    {"--progress", "HOW", "auto, bar, log (a line every 10 s) or none (auto)", "auto|bar|log|none"},
};

constexpr OptionSpec kPingOptions[] = {
    {"-c,--count", "N", "number of requests (3)", ""},
    {"--wait", "TIME", "first wait until the node is ready, for so long at most", ""},
};

constexpr OptionSpec kStatusOptions[] = {
    {"--wait", "TIME", "wait until the node is ready, for so long at most", ""},
};

constexpr OptionSpec kHealthOptions[] = {
    {"--wait", "TIME", "wait until both are, for so long at most", ""},
};

constexpr OptionSpec kChangeOptions[] = {
    {"--dry-run", "", "show what would move where; change nothing", ""},
};

constexpr OptionSpec kReplaceOptions[] = {
    {"--dry-run", "", "only say whether the node can be replaced", ""},
};

constexpr OptionSpec kRecoverOptions[] = {
    {"--dry-run", "", "show what is left and what is lost; change nothing", ""},
    {"--yes", "", "do not ask", ""},
};

constexpr OptionSpec kDrainOptions[] = {
    {"--dry-run", "", "show what would not work meanwhile; change nothing", ""},
    {"--yes", "", "do not ask, even where words could not be read or written meanwhile", ""},
};

constexpr OptionSpec kRepairOptions[] = {
    {"--dry-run", "", "show which nodes would be compared; change nothing", ""},
};

constexpr CommandSpec kCommands[] = {
    {"add", "WORD... | -", "add words",
     "With -, words are read from standard input, one per line. For large inputs see load. A word "
     "that is there already keeps its weight where none is given.",
     "trifecta add trial triathlon\n"
     "trifecta add --weight 120 trial\n"
     "cut -d, -f1 names.csv | trifecta add -",
     1, kManyArguments, ArgumentKind::kWord, kAddOptions, RunAdd},
    {"increment", "WORD [N]", "a word was chosen once more, or N times",
     "Adds 1, or N, to the weight of the word, and prints the new one. A word that is not there is "
     "added.",
     "trifecta increment trial", 1, 2, ArgumentKind::kWord, kIncrementOptions, RunIncrement},
    {"del",
     "WORD... | -",
     "delete words",
     "With -, words are read from standard input, one per line.",
     "trifecta del trial",
     1,
     kManyArguments,
     ArgumentKind::kWord,
     {},
     RunDel},
    {"get", "WORD...", "print those of the words that exist",
     "The exit status is 1 when none of them does.", "trifecta get trial || echo not found", 1,
     kManyArguments, ArgumentKind::kWord, kGetOptions, RunGet},
    {"search", "PREFIX", "words that begin with a prefix, best first",
     "The word that is just the prefix comes first, then the others by weight, and by bytes where "
     "weights are equal. The exit status is 1 when no word is found. An empty prefix ('') finds "
     "every word.",
     "trifecta search tria\n"
     "trifecta search zuri --fold --typos auto\n"
     "trifecta search '' --all --order desc",
     1, 1, ArgumentKind::kWord, kSearchOptions, RunSearch},
    {"count",
     "[PREFIX]",
     "how many words begin with a prefix",
     "",
     "trifecta count tri",
     0,
     1,
     ArgumentKind::kWord,
     {},
     RunCount},
    {"load", "[FILE...|-]", "add or delete whole files of words",
     "A file has one word per line, with a tab and its weight behind it if it has one, or is JSON; "
     "it may be compressed, and in a tar archive. What "
     "is "
     "not a list of words is refused before anything is sent. Without FILE, or "
     "with -, standard input is read. Rejected lines are listed with number and reason. A load "
     "that is interrupted says which --start-line to continue with; adding a word twice does no "
     "harm, counting it twice with --increment does.",
     "trifecta load words.txt.gz --rejects bad.txt\n"
     "sort queries.log | uniq -c | trifecta load --format counts\n"
     "trifecta load --delete old.txt\n"
     "trifecta load --replace today.txt",
     0, kManyArguments, ArgumentKind::kFile, kLoadOptions, RunLoad},
    {"dump", "[PREFIX]", "every word that begins with a prefix, in order", "",
     "trifecta dump > words.txt", 0, 1, ArgumentKind::kWord, kDumpOptions, RunDump},
    {"backup", "FILE | -", "write all words to a file, weights included",
     "The cluster serves meanwhile. The file has each word as it was acknowledged when the backup "
     "began, or newer. It appears under its name once it is whole. With -, the backup goes to "
     "standard output.",
     "trifecta backup words.zst\n"
     "trifecta backup - | ssh store 'cat >words.zst'",
     1, 1, ArgumentKind::kFile, kBackupOptions, RunBackup},
    {"restore", "FILE | -", "bring the words of a backup back",
     "The cluster may have another size than the one of the backup. One that has words is refused "
     "without --merge. The whole file is checked before anything is sent.",
     "trifecta restore words.zst\n"
     "trifecta restore --dry-run words.zst",
     1, 1, ArgumentKind::kFile, kRestoreOptions, RunRestore},
    {"cluster-status",
     "",
     "the cluster on one screen (also: cluster status)",
     "The exit status is 1 when the cluster is not healthy.",
     "",
     0,
     0,
     ArgumentKind::kNone,
     {},
     RunClusterStatus},
    {"cluster status",
     "",
     "the same as cluster-status",
     "",
     "",
     0,
     0,
     ArgumentKind::kNone,
     {},
     RunClusterStatus},
    {"cluster nodes",
     "",
     "the nodes, one per line: id, address, zone, state",
     "",
     "",
     0,
     0,
     ArgumentKind::kNone,
     {},
     RunClusterNodes},
    {"cluster ring",
     "",
     "the ranges of words, and who owns them",
     "",
     "",
     0,
     0,
     ArgumentKind::kNone,
     {},
     RunClusterRing},
    {"cluster owners",
     "WORD...",
     "the nodes that own a word or prefix",
     "",
     "trifecta cluster owners trial",
     1,
     kManyArguments,
     ArgumentKind::kWord,
     {},
     RunClusterOwners},
    {"cluster decommission", "NODE", "have a node hand over its words, and leave",
     "NODE is an id, the first 8 characters of an id, or an address. Reads and writes go on. "
     "Afterwards the node stops by itself. The command waits for that; if you interrupt it, the "
     "node leaves all the same.",
     "trifecta cluster decommission 10.0.0.2:8000 --dry-run\n"
     "trifecta cluster decommission 10.0.0.2:8000",
     1, 1, ArgumentKind::kNode, kChangeOptions, RunClusterDecommission},
    {"cluster remove", "NODE...", "take out nodes that are down for good",
     "NODE is an id, the first 8 characters of an id, or an address. The other owners make new "
     "copies of its words; reads and writes go on. For a node that is up, use decommission. The "
     "command waits until all copies are made, one node after the other; if you interrupt it, the "
     "removal that has begun goes on.",
     "trifecta cluster remove 46a7c62a\n"
     "trifecta cluster remove 10.0.0.5:8000 10.0.0.6:8000",
     1, kManyArguments, ArgumentKind::kNode, kChangeOptions, RunClusterRemove},
    {"cluster replace", "DEAD", "a new node takes the place of a dead one",
     "DEAD is an id, the first 8 characters of an id, or an address. Start the new node with an "
     "empty data folder; it gets exactly what the dead one had. A node that starts at the address "
     "of "
     "a dead one does so without this command.",
     "trifecta cluster replace 10.0.0.3:8000", 1, 1, ArgumentKind::kNode, kReplaceOptions,
     RunClusterReplace},
    {"cluster recover", "", "go on after a majority was lost for good",
     "The nodes that answer go on by themselves, with all that they have; all others are given up. "
     "What the lost nodes alone had is lost, and the command says how much that may be before it "
     "asks. It is refused while one of the others can still be reached, and where 'cluster remove' "
     "loses nothing.",
     "trifecta cluster recover --dry-run\n"
     "trifecta cluster recover",
     0, 0, ArgumentKind::kNone, kRecoverOptions, RunClusterRecover},
    {"cluster set",
     "KEY VALUE",
     "change a setting of the whole cluster",
     "KEY is replication_factor, the copies of each word; read_quorum or write_quorum, how many "
     "of them answer a read or hold a write: a number or 'majority'; lexicon, the characters that "
     "words added from now on may have, '' for all; or tombstone_grace. Reads and writes go on. "
     "The command waits while nodes join or leave. Copies are made or dropped after it; "
     "cluster-status shows the progress.",
     "trifecta cluster set write_quorum 3\n"
     "trifecta cluster set replication_factor 5",
     2,
     2,
     ArgumentKind::kSetting,
     {},
     RunClusterSet},
    {"cluster repair", "[PREFIX]", "compare all owners, and make them equal",
     "Nodes do this by themselves, a little at a time. The command does all of it at once, node by "
     "node, for all words or for those that begin with PREFIX. The exit status is 6 when some "
     "owners could not be compared.",
     "trifecta cluster repair\n"
     "trifecta cluster repair tri",
     0, 1, ArgumentKind::kWord, kRepairOptions, RunClusterRepair},
    {"cluster drain", "[NODE]", "have a node finish its requests before a stop",
     "NODE is an id, the first 8 characters of an id, or an address; without it, the node that "
     "answers is drained. It takes no more requests, finishes those under way, and checkpoints "
     "everything. It stays so until it is stopped. Where some words could not be read or written "
     "without it, the command asks first. It waits until the node is drained; if you interrupt it, "
     "the node drains all the same.",
     "trifecta cluster drain 10.0.0.2:8000", 0, 1, ArgumentKind::kNode, kDrainOptions,
     RunClusterDrain},
    {"status", "", "the node that answers, in detail", "", "", 0, 0, ArgumentKind::kNone,
     kStatusOptions, RunStatus},
    {"health", "", "whether the node is ready and the cluster healthy",
     "The exit status is 0 when both are, else 1; 3 when no node can be reached.",
     "trifecta health -q && echo fine", 0, 0, ArgumentKind::kNone, kHealthOptions, RunHealth},
    {"ping", "", "the latency of the node that answers", "",
     "trifecta ping -c 100\n"
     "trifecta ping --wait 10s && trifecta load words.txt",
     0, 0, ArgumentKind::kNone, kPingOptions, RunPing},
    {"check", "DIR", "verify a data folder offline; changes nothing",
     "Reads every file of a folder that no node uses, and prints every fault with its file and "
     "offset. The exit status is 1 when there is a fault. --words prints what can be read of the "
     "words instead, faults on standard error: the way out of a folder that no node starts with.",
     "trifecta check /var/lib/trifecta\n"
     "trifecta check --words /var/lib/trifecta.bad | trifecta load -",
     1, 1, ArgumentKind::kFolder, kCheckOptions, RunCheck, true},
    {"completion",
     "bash|zsh|fish",
     "print the completion script for a shell",
     "",
     "source <(trifecta completion bash)",
     1,
     kManyArguments,
     ArgumentKind::kShell,
     {},
     RunCompletion,
     true},
    {"version", "", "print the version", "", "", 0, 0, ArgumentKind::kNone, {}, RunVersion, true},
    {"help",
     "[COMMAND]",
     "print the help, or the help of a command",
     "",
     "trifecta help load",
     0,
     2,
     ArgumentKind::kCommand,
     {},
     RunHelp,
     true},
};

// What etcdctl, redis-cli, SQL, shells and search engines call the commands.
constexpr std::pair<std::string_view, std::string_view> kForeignNames[] = {
    {"set", "'add'"},
    {"put", "'add'"},
    {"insert", "'add'"},
    {"sadd", "'add'"},
    {"zadd", "'add'"},
    {"create", "'add'"},
    {"upsert", "'add'"},
    {"index", "'add'"},
    {"rm", "'del'"},
    {"remove", "'del'"},
    {"delete", "'del'"},
    {"unlink", "'del'"},
    {"srem", "'del'"},
    {"zrem", "'del'"},
    {"incr", "'increment'"},
    {"incrby", "'increment'"},
    {"zincrby", "'increment'"},
    {"exists", "'get'"},
    {"has", "'get'"},
    {"lookup", "'get'"},
    {"sismember", "'get'"},
    {"zscore", "'get --weights'"},
    {"contains", "'get'"},
    {"keys", "'search' or 'dump'"},
    {"scan", "'search' or 'dump'"},
    {"ls", "'search' or 'dump'"},
    {"list", "'search' or 'dump'"},
    {"smembers", "'dump'"},
    {"zrange", "'search' or 'dump'"},
    {"prefix", "'search'"},
    {"select", "'search'"},
    {"find", "'search'"},
    {"query", "'search'"},
    {"suggest", "'search'"},
    {"complete", "'search'"},
    {"autocomplete", "'search'"},
    {"import", "'load'"},
    {"bulk", "'load'"},
    {"export", "'dump'"},
    {"save", "'backup'"},
    {"bgsave", "'backup'"},
    {"snapshot", "'backup'"},
    {"size", "'count'"},
    {"dbsize", "'count'"},
    {"scard", "'count'"},
    {"zcard", "'count'"},
    {"zlexcount", "'count'"},
    {"flushall", "'load --replace --yes /dev/null'"},
    {"flushdb", "'load --replace --yes /dev/null'"},
    {"start", "'trifectad'"},
    {"serve", "'trifectad'"},
    {"server", "'trifectad'"},
    {"stop", "'cluster drain'"},
    {"shutdown", "'cluster drain'"},
    {"info", "'status'"},
    {"members", "'cluster nodes'"},
    {"member", "'cluster nodes'"},
    {"nodes", "'cluster nodes'"},
    {"ring", "'cluster ring'"},
    {"repair", "'cluster repair'"},
    {"decommission", "'cluster decommission'"},
};

}  // namespace

std::string_view CommandLike(std::string_view foreign) {
  // The manual of Redis has its commands in capitals.
  const auto found = std::find_if(
      std::begin(kForeignNames), std::end(kForeignNames),
      [&](const auto& names) { return net::EqualsIgnoringCase(names.first, foreign); });
  return found == std::end(kForeignNames) ? "" : found->second;
}

std::string_view OptionSpec::key() const {
  const std::string_view last = names.substr(names.rfind(',') + 1);
  return last.substr(last.find_first_not_of('-'));
}

std::span<const OptionSpec> GlobalOptions() { return kGlobalOptions; }
std::span<const CommandSpec> Commands() { return kCommands; }

const CommandSpec* FindCommand(std::string_view name) {
  const auto found = std::find_if(std::begin(kCommands), std::end(kCommands),
                                  [&](const CommandSpec& command) { return command.name == name; });
  return found == std::end(kCommands) ? nullptr : found;
}

std::vector<std::string_view> CommandNames(std::string_view group) {
  std::vector<std::string_view> names;
  for (const CommandSpec& command : kCommands) {
    const size_t space = command.name.find(' ');
    const std::string_view first = command.name.substr(0, space);
    const std::string_view name = group.empty() ? first
                                  : first == group && space != std::string_view::npos
                                      ? command.name.substr(space + 1)
                                      : std::string_view();
    const bool known = std::find(names.begin(), names.end(), name) != names.end();
    if (!name.empty() && !known) names.push_back(name);
  }
  return names;
}

std::vector<std::string_view> OptionNames(const CommandSpec* command) {
  std::vector<std::string_view> all;
  const auto add = [&all](std::span<const OptionSpec> options) {
    for (const OptionSpec& option : options) {
      for (std::string_view name : SplitNames(option.names)) all.push_back(name);
    }
  };
  if (command != nullptr) add(command->options);
  add(kGlobalOptions);
  return all;
}

std::vector<std::string_view> SplitNames(std::string_view names) {
  std::vector<std::string_view> split;
  for (size_t begin = 0; begin <= names.size();) {
    const size_t comma = std::min(names.find(',', begin), names.size());
    split.push_back(names.substr(begin, comma - begin));
    begin = comma + 1;
  }
  return split;
}

}  // namespace trifecta::cmd

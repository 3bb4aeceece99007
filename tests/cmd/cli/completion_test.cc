#include "cmd/cli/completion.h"

#include <algorithm>
#include <chrono>
#include <fstream>

#include "storage/json/json.h"
#include "tests/cmd/tool.h"
#include "tests/support/await.h"
#include "tests/support/catch.h"
#include "tests/support/daemon_process.h"
#include "tests/support/process.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {
namespace {

// What bash offers for a command line whose last word is being typed, a word a line. bash takes ':'
// and '=' for words of their own, so these come as such; `line` is what was typed then.
std::string Offered(const std::vector<std::string>& words, std::string line = "") {
  test::TempDir dir;
  std::ofstream(dir.File("script")) << CompletionScript("bash");
  std::ofstream(dir.File("some-file")) << "";
  std::string command = "source ./script; COMP_WORDS=(";
  for (const std::string& word : words) command += "'" + word + "' ";
  if (line.empty()) {
    for (const std::string& word : words) line += (line.empty() ? "" : " ") + word;
  }
  const std::string replaced = words.back() == ":" ? "" : words.back();
  command += "); COMP_LINE='" + line +
             "'; COMP_POINT=${#COMP_LINE}; COMP_CWORD=" + std::to_string(words.size() - 1) +
             "; _trifecta " TRIFECTA_BIN "/trifecta '" + replaced +
             "'; printf '%s\\n' \"${COMPREPLY[@]}\"";
  test::ProcessOptions options;
  options.command = {"/bin/bash", "-c", command};
  options.folder = dir.path();
  const test::ProcessResult result = test::Run(options);
  CHECK(result.error.empty());
  return result.output;
}

TEST_CASE("bash completes commands, options and values") {
  CHECK(Offered({"trifecta", "se"}) == "search\n");
  CHECK(Offered({"trifecta", "cluster", ""}) ==
        "status\nnodes\nring\nowners\ndecommission\nremove\nreplace\nrecover\nresume-"
        "expiry\nset\nrepair\ndrain\n");
  CHECK(Offered({"trifecta", "search", "--li"}) == "--limit\n");
  CHECK(Offered({"trifecta", "--node", "db1", "search", "--al"}) == "--all\n");
  CHECK(Offered({"trifecta", "search", "tri", "--js"}) == "--json\n");
  CHECK(Offered({"trifecta", "--consistency", ""}) == "one\nquorum\nall\n");
  CHECK(Offered({"trifecta", "load", "--format", "nd"}) == "ndjson\n");
  CHECK(Offered({"trifecta", "load", "some"}) == "some-file\n");
  CHECK(Offered({"trifecta", "load", "--rejects", "some"}) == "some-file\n");
  CHECK(Offered({"trifecta", "completion", "z"}) == "zsh\n");
  CHECK(Offered({"trifecta", "help", "coun"}) == "count\n");
  CHECK(Offered({"trifecta", "cluster", "set", "re"}) == "replication_factor\nread_quorum\n");
  CHECK(Offered({"trifecta", "load", "--format", "=", "nd"}, "trifecta load --format=nd") ==
        "ndjson\n");
}

TEST_CASE("bash completes words and nodes, as the cluster that the line names has them") {
  test::DaemonProcess daemon;
  REQUIRE(daemon.running());
  const std::string port = std::to_string(daemon.port()), address = daemon.address();
  std::string many;
  for (int i = 100; i < 200; ++i) many += "a" + std::to_string(i) + "\t" + std::to_string(i) + "\n";
  RunTool({"load", "--node", address}, {.input = many});
  RunTool({"add", "--node", address, "trial", "tri ng", "triathlon", "b"});

  const std::string line = "trifecta --node " + address;
  const auto behind_node = [&](std::vector<std::string> rest) {
    std::vector<std::string> words = {"trifecta", "--node", "127.0.0.1", ":", port};
    std::string typed = line;
    for (const std::string& word : rest) typed += " " + word;
    words.insert(words.end(), rest.begin(), rest.end());
    return Offered(words, typed);
  };
  CHECK(behind_node({"search", "tri"}) == "tri\\ ng\ntrial\ntriathlon\n");
  CHECK(behind_node({"get", "b", "tria"}) == "trial\ntriathlon\n");
  CHECK(behind_node({"get", "tri\\ "}) == "tri\\ ng\n");
  CHECK(behind_node({"cluster", "drain", ""}) == address + "\n");
  RunTool({"add", "--node", address, "/usr/bin/a", "/usr/bin/b", "/usr/share/doc/c", "/usr/x"});
  CHECK(behind_node({"get", "/u"}) == "/usr/\n");
  CHECK(behind_node({"del", "--prefix", "/usr/"}) == "/usr/bin/\n/usr/share/\n/usr/x\n");
  // The best of many are offered, and both ends: what they begin with is what all begin with.
  const std::string best = behind_node({"del", "a1"});
  CHECK(std::count(best.begin(), best.end(), '\n') == 51);
  CHECK(best.starts_with("a100\na150\n"));

  // Only what is behind the last ':' is replaced.
  CHECK(Offered({"trifecta", "--node", "127.0.0.1", ":", port, "--node", "127.0.0.1", ":"},
                line + " --node 127.0.0.1:") == port + "\n");
  CHECK(Offered({"trifecta", "--node", "127.0.0.1", ":", port, "--node", "=", "127"},
                line + " --node=127") == address + "\n");
}

TEST_CASE("completion offers collections, and the words of the collection on the line") {
  CHECK(Offered({"trifecta", "collection", ""}) == "list\ncreate\nset\nfields\nshow\ndrop\n");
  CHECK(Offered({"trifecta", "-C", "a", "unb"}) == "unblock\n");
  CHECK(Offered({"trifecta", "collection", "create", "a", "--type", "i"}) == "items\n");
  CHECK(Offered({"trifecta", "collection", "set", "a", "r"}) == "ranking\nrecords\n");
  CHECK(Offered({"trifecta", "collection", "set", "a", "ranking", ""}) == "relevance\nweight\n");
  test::CannedServer node([](const test::CannedRequest& request) {
    if (request.target.starts_with("/api/v1/collections?q=ci&")) {
      return test::Answer(200, R"({"collections":[{"name":"cities"}],"next":null})");
    }
    const bool named = request.target.starts_with("/api/v1/collections/cities/search?");
    return test::Answer(200, named ? R"({"results":["Bern"]})" : R"({"results":[]})");
  });
  const auto offered = [&](std::vector<std::string> words) {
    words.insert(words.begin(), {"trifecta", "--node", node.address()});
    return Offered(words);
  };
  CHECK(offered({"-C", "ci"}) == "cities\n");
  CHECK(offered({"search", "--collection", "ci"}) == "cities\n");
  CHECK(offered({"collection", "drop", "ci"}) == "cities\n");
  CHECK(offered({"-C", "cities", "get", "--value", "B"}) == "Bern\n");
  CHECK(offered({"-Ccities", "get", "B"}) == "Bern\n");
  CHECK(offered({"get", "B"}) == "\n");
}

// Types `trifecta get KEYS` and Enter into an interactive bash, at a node whose every search finds
// `words`. Returns the arguments that the command then receives after `get`, one per line.
std::string ArgumentsAfterTyping(const std::string& keys, const std::vector<std::string>& words,
                                 const std::string& locale = "C.UTF-8") {
  JsonWriter json;
  json.BeginObject().Key("results").BeginArray();
  for (const std::string& word : words) json.String(word);
  const std::string body = json.EndArray().EndObject().Take();
  test::CannedServer node([&](const test::CannedRequest&) { return test::Answer(200, body); });
  test::TempDir dir;
  // An empty result is retried, because a busy machine can exceed the 200 ms limit.
  std::ofstream(dir.File("rc"))
      << CompletionScript("bash")
      << "trifecta() {\n"
         "  if [[ $1 == get ]]; then printf '%s\\n' \"${@:2}\"; return; fi\n"
         "  for _ in {1..10}; do " TRIFECTA_BIN
         "/trifecta \"$@\" | grep -a '' && break; done\n"
         "}\n";
  test::ProcessOptions options;
  // setsid keeps bash away from the terminal of whoever runs the tests.
  options.command = {"/usr/bin/setsid", "--wait", "/bin/bash", "--rcfile", dir.File("rc"), "-i"};
  options.environment = {{"TRIFECTA_NODES", node.address()},
                         {"TRIFECTA_CONFIG", "/dev/null"},
                         {"HOME", dir.path()},
                         {"INPUTRC", "/dev/null"},
                         {"TERM", "dumb"},
                         {"LC_ALL", locale}};
  options.folder = dir.path();
  options.input = "trifecta get " + keys + "\nexit\n";
  return test::Run(options).output;
}

TEST_CASE("a word that bash completes reaches the command as it is stored, never as shell code") {
  const std::string quote = GENERATE("", "'", "\"");
  for (const std::string word : {"q`pwd`", "q$HOME", "q$(pwd)", "q';pwd;'", "q\";pwd;\"", "q!!",
                                 "q\\", "q\\$x\\'", "q *?[a]{a,b}~#&|<>", "q:a=b@c",
                                 "q\u00e9 \u00e9", "';pwd #", "\";pwd #", "!!", "~", "#a"}) {
    const std::string typed = quote + (word.starts_with('q') ? "q" : "");
    INFO("typed " << typed);
    CHECK(ArgumentsAfterTyping(typed + "\t", {word}) == word + "\n");
  }
}

TEST_CASE("bash continues a word after escapes, closed quotes and word-break characters") {
  for (const char* typed :
       {"a:b", "a:", "a:b\\", "a:b\\'", "'a:b'", "a':b", "'a:b'\\''", "\"a:b'\\$"}) {
    INFO("typed " << typed);
    CHECK(ArgumentsAfterTyping(std::string(typed) + "\t", {"a:b'$(pwd)"}) == "a:b'$(pwd)\n");
  }
  CHECK(ArgumentsAfterTyping("a@b\t", {"a@b`pwd`"}) == "a@b`pwd`\n");
  CHECK(ArgumentsAfterTyping("a\t", {"a\u00e9$x"}, "C") == "a\u00e9$x\n");
  // The common prefix of several matches is quoted, too.
  CHECK(ArgumentsAfterTyping("a\t", {"a`pwd`1", "a`pwd`2"}) == "a`pwd`\n");
  // $'...' has other escapes, so nothing is inserted there.
  CHECK(ArgumentsAfterTyping("$'a\t'", {"$a\\';pwd #"}) == "a\n");
}

TEST_CASE("where no cluster answers, nothing is offered, and soon") {
  const std::string port = std::to_string(test::ClosedPort());
  CHECK(Offered({"trifecta", "--node", "127.0.0.1", ":", port, "search", "tri"},
                "trifecta --node 127.0.0.1:" + port + " search tri") == "\n");
  test::SilentServer silent;
  const auto gives_up_soon = [&] {
    const auto start = std::chrono::steady_clock::now();
    const ToolResult result =
        RunTool({"completion", "words", "--", "--node", silent.address(), "search", "tri"});
    CHECK(result.output.empty());
    CHECK(result.error.empty());
    return std::chrono::steady_clock::now() - start < std::chrono::seconds(2);
  };
  // It gives up after 200 ms. A busy machine delays some attempts; a longer limit would delay all.
  CHECK(test::Await(gives_up_soon, test::kPatience));
}

TEST_CASE("there is a script for each of the shells, and for no other") {
  for (const char* shell : {"bash", "zsh", "fish"}) {
    const ToolResult result = RunTool({"completion", shell});
    CHECK(result.status == 0);
    CHECK(result.output.find("cluster-status") != std::string::npos);
    CHECK(result.output.find("on-error") != std::string::npos);
  }
  CHECK(RunTool({"completion", "tcsh"}).status == 2);
}

// Runs SHELL's check of the script's syntax where the shell is installed.
TEST_CASE("the scripts are free of syntax errors") {
  for (const char* shell : {"bash", "zsh", "fish"}) {
    test::TempDir dir;
    std::ofstream(dir.File("script")) << CompletionScript(shell);
    test::ProcessOptions options;
    options.command = {"/bin/sh", "-c",
                       std::string("command -v ") + shell + " >/dev/null || exit 0; exec " + shell +
                           " -n " + dir.File("script")};
    const test::ProcessResult result = test::Run(options);
    INFO(shell << ": " << result.error);
    CHECK(result.status == 0);
  }
}

}  // namespace
}  // namespace trifecta::cmd

// A backup of a collection that is replaced meanwhile, and the metric of the last backup.
#include <filesystem>
#include <functional>
#include <regex>
#include <string>

#include "storage/base/text.h"
#include "tests/cmd/bulk_node.h"
#include "tests/cmd/live_node.h"
#include "tests/support/raw_client.h"

namespace trifecta::cmd {
namespace {

// A proxy that cuts the first exports of the collection "b" short, and calls `interfere` for each.
struct ReplacedNode : LiveNode {
  ReplacedNode() {
    Ok({"-C", "a", "add", "first"});
    Ok({"collection", "create", "b", "--key-reach", "5"});  // so that it is not read ahead
    Ok({"-C", "b", "load"}, Numbers(100'000, 130'000));
    Ok({"-C", "c", "add", "last"});
  }

  test::CannedAnswer Forward(const test::CannedRequest& request) {
    test::RawAnswer answer =
        test::RawClient(port()).Ask("GET", request.target, "Accept: application/x-ndjson\r\n");
    if (Mentions(request.target, "/b/export") && !Mentions(request.target, "blocked=") &&
        answer.status == 200 && cuts-- > 0) {
      answer.body.resize(answer.body.rfind('{'));
      interfere();
    }
    return test::Answer(
        answer.status, answer.body,
        StrCat("Trifecta-Generation: ", answer.headers["trifecta-generation"], "\r\n"));
  }

  // The backup's entries, or the exit status of a failure.
  std::string Backup(bool to_file, std::vector<std::string> flags = {},
                     const std::string& temporary = "/tmp") {
    flags.insert(flags.begin(),
                 {"backup", "--timeout", "1m", to_file ? files.dir.File("b.zst") : "-"});
    const ToolResult result = RunAt(proxy, flags, {.environment = {{"TMPDIR", temporary}}});
    if (result.status != 0) return StrCat(result.status);
    const std::string text = Unpacked(to_file ? files.Read("b.zst") : result.output);
    REQUIRE(ReadPlainBackup(text).status.ok());
    const size_t begin = text.find('\n') + 1;
    return text.substr(begin, text.rfind("{\"words\":") - begin);
  }

  Files files;
  int cuts = 1;
  std::function<void()> interfere = [this] {
    Run({"-C", "b", "load", "--replace"}, {.input = Numbers(200'000, 230'000)});
  };
  test::CannedServer proxy{[this](const test::CannedRequest& request) { return Forward(request); }};
};

TEST_CASE("a backup reads a collection again that is replaced meanwhile") {
  ReplacedNode node;
  node.cuts = 3;
  const std::string backup = node.Backup(GENERATE(false, true));
  CHECK(node.cuts < 0);
  CHECK(Mentions(backup, "\nw230000\t"));
  CHECK((backup == node.Contents()));
}

TEST_CASE("a backup of one collection reads it again too") {
  ReplacedNode node;
  const std::string backup = node.Backup(GENERATE(false, true), {"-C", "b"});
  CHECK(Mentions(backup, "\nw230000\t"));
  CHECK_FALSE(Mentions(backup, "\nw100000\t"));
}

TEST_CASE("a backup omits a collection that is dropped while it is read") {
  ReplacedNode node;
  node.interfere = [&node] { node.Run({"collection", "drop", "b", "--yes"}); };
  const std::string backup = node.Backup(GENERATE(false, true));
  CHECK(Mentions(backup, "last"));
  CHECK((backup == node.Contents()));
}

TEST_CASE("a backup fails, and writes no metric, if a collection is replaced during every read") {
  ReplacedNode node;
  node.cuts = 100;
  node.interfere = [&node] { node.Run({"-C", "b", "load", "--replace"}, {.input = "a\nb\n"}); };
  CHECK(node.Backup(GENERATE(false, true), {"--metrics-file", node.files.dir.File("m")}) == "5");
  CHECK(std::filesystem::is_empty(node.files.dir.path()));
}

TEST_CASE("a backup needs no temporary space while nothing is replaced") {
  ReplacedNode node;
  node.cuts = 0;
  CHECK((node.Backup(GENERATE(false, true), {}, node.files.dir.File("absent")) == node.Contents()));
}

TEST_CASE("a complete backup writes its time for Prometheus, readable by all") {
  LiveNode node;
  Files files;
  const std::string backup = files.dir.File("b.zst"), metrics = files.dir.File("m.prom");
  node.Ok({"backup", backup, "--metrics-file", metrics});
  CHECK(std::regex_match(files.Read("m.prom"),
                         std::regex("# HELP .*\n# TYPE trifecta_backup_time_seconds gauge\n"
                                    "trifecta_backup_time_seconds [1-9][0-9]{9}\n")));
  using std::filesystem::perms;
  CHECK((std::filesystem::status(metrics).permissions() & perms::others_read) != perms::none);
  CHECK(node.Run({"backup", backup, "--metrics-file", files.dir.File("./b.zst")}).status == 2);
  CHECK(node.Run({"backup", backup, "--metrics-file", files.dir.File("absent/m")}).status == 6);
  node.Ok({"restore", "--dry-run", backup});
}

}  // namespace
}  // namespace trifecta::cmd

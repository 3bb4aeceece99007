// backup and restore, with real daemons.
#include <unistd.h>

#include <atomic>
#include <filesystem>
#include <thread>

#include "storage/base/text.h"
#include "storage/json/json.h"
#include "tests/cmd/backup/backup_text.h"
#include "tests/cmd/bulk_node.h"
#include "tests/cmd/load/compressed.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/catch.h"
#include "tests/support/daemon_process.h"

namespace trifecta::cmd {
namespace {

using test::DaemonProcess;

ToolResult RunWith(const DaemonProcess& node, std::vector<std::string> arguments,
                   ToolOptions options = {}) {
  options.environment["TRIFECTA_NODES"] = node.address();
  return RunTool(std::move(arguments), options);
}

std::string DumpOf(const DaemonProcess& node) {
  return RunWith(node, {"dump", "--weights"}).output;
}

size_t FilesIn(const test::TempDir& folder) {
  return std::distance(std::filesystem::directory_iterator(folder.path()), {});
}

TEST_CASE("a backup brings words and weights back to an empty cluster") {
  Files files;
  const std::string path = files.dir.File("words.zst");
  DaemonProcess from;
  const std::string words = "PS 5\ncaf\xc3\xa9\t120\ntrial\t7\n";
  REQUIRE(RunWith(from, {"load", "--format", "lines"}, {.input = words}).status == 0);
  const ToolResult backup = RunWith(from, {"backup", path});
  INFO(backup.error);
  CHECK(backup.status == 0);
  CHECK(backup.output.empty());
  CHECK(backup.error.starts_with("backed up 3 words in "));

  const ToolResult checked = RunTool({"restore", "--dry-run", path});
  CHECK(checked.status == 0);
  CHECK(checked.output.starts_with("a complete backup of 3 words from cluster 'trifecta' ("));

  DaemonProcess to;
  const ToolResult restored = RunWith(to, {"restore", path});
  INFO(restored.error);
  CHECK(restored.status == 0);
  CHECK(restored.error.starts_with("restored 3 words in "));
  CHECK(DumpOf(to) == "PS 5\t0\ncaf\xc3\xa9\t120\ntrial\t7\n");

  // The same file, unpacked or packed in another way.
  const std::string plain = PlainBackup({{"a", 1}});
  const std::string again = files.Write("words.gz", Compressed(plain, Compression::kGzip));
  CHECK(RunTool({"restore", "--dry-run", again}).status == 0);
  CHECK(RunTool({"restore", "--dry-run", "-"}, {.input = plain}).status == 0);
}

TEST_CASE("a cluster that has words is not mixed with a backup unless that is asked for") {
  Files files;
  const std::string path =
      files.Write("words.zst", PackedBackup({{"a", 1}, {"b", 2}, {"c", 3}, {"d", 4}}));
  DaemonProcess node;
  REQUIRE(RunWith(node, {"add", "--weight", "70", "b"}).status == 0);
  REQUIRE(RunWith(node, {"add", "c", "cc"}).status == 0);
  const ToolResult refused = RunWith(node, {"restore", path});
  CHECK(refused.status == 4);
  CHECK(refused.error.starts_with(
      "trifecta: the default collection already has 3 words\nNothing was sent. "
      "Use --merge "));
  CHECK(RunWith(node, {"count"}).output == "3\n");

  // What is there is newer than the backup, and keeps its weight.
  const ToolResult merged = RunWith(node, {"restore", "--merge", path});
  CHECK(merged.status == 0);
  CHECK(merged.error.ends_with(": 2 added, 2 already present\n"));
  CHECK(DumpOf(node) == "a\t1\nb\t70\nc\t0\ncc\t0\nd\t4\n");
}

TEST_CASE("words of a backup are told from those of the cluster across pages") {
  WeightedWords words;
  std::string odd;
  for (int i = 10'000; i < 15'000; ++i) {
    words[StrCat("w", i)] = 1;
    if (i % 2 == 1) odd += StrCat("w", i, "\t2\nx", i, "\n");
  }
  Files files;
  DaemonProcess node;
  REQUIRE(RunWith(node, {"load", "--format", "lines"}, {.input = odd}).status == 0);
  const ToolResult merged =
      RunWith(node, {"restore", "--merge", files.Write("words.zst", PackedBackup(words))});
  CHECK(merged.error.ends_with(": 2,500 added, 2,500 already present\n"));
  CHECK(RunWith(node, {"count", "w"}).output == "5000\n");
  CHECK(RunWith(node, {"get", "-w", "w10000", "w10001"}).output == "w10000\t1\nw10001\t2\n");
}

TEST_CASE("nothing of a file that is damaged or cut off is sent") {
  Files files;
  BulkNode node;
  WeightedWords words;
  for (int i = 0; i < 50'000; ++i) words[StrCat("w", i * 7919)] = i;
  const std::string packed = PackedBackup(words);
  const ToolResult cut =
      node.Run({"restore", "--merge", files.Write("cut.zst", packed.substr(0, packed.size() / 2))});
  CHECK(cut.status == 6);
  CHECK(cut.error.ends_with("\nNothing was sent.\n"));
  std::string other = packed;
  other[other.size() / 2] ^= 1;
  CHECK(node.Run({"restore", "--merge", files.Write("other.zst", other)}).status == 6);
  CHECK(node.Run({"restore", "--dry-run", files.dir.File("other.zst")}).status == 6);
  const ToolResult list = node.Run({"restore", "--merge", files.Write("list", "trial\n")});
  CHECK(list.status == 2);
  CHECK(list.error.find("list: not a Trifecta backup\n") != std::string::npos);
  CHECK(node.Run({"restore", "--merge", files.dir.File("no")}).status == 2);
  CHECK(node.bulk_requests == 0);

  // What comes through a pipe can only be judged at its end.
  const ToolResult piped =
      node.Run({"restore", "--merge", "-"}, {.input = packed.substr(0, packed.size() / 2)});
  CHECK(piped.status == 6);
  CHECK(piped.error.starts_with("note: piped input is restored as it is read"));
}

TEST_CASE("words before and after the first value are restored alike") {
  DaemonProcess node, other;
  REQUIRE(RunWith(node, {"add", "--weight", "3", "# a", "{\"word\":1}", "~c"}).status == 0);
  REQUIRE(RunWith(node, {"add", "--value", "7", "|b"}).status == 0);
  Files files;
  const std::string path = files.dir.File("words.zst");
  REQUIRE(RunWith(node, {"backup", path}).status == 0);
  REQUIRE(RunWith(other, {"restore", path}).status == 0);
  CHECK(RunWith(other, {"count"}).output == "4\n");
  CHECK(RunWith(other, {"dump", "--ndjson"}).output == RunWith(node, {"dump", "--ndjson"}).output);
}

TEST_CASE("an interrupted restore says how to go on") {
  Files files;
  int fds[2];
  REQUIRE(pipe(fds) == 0);
  BulkNode node;
  node.before = [&](int) { (void)!write(fds[1], "x", 1); };
  node.fails = [](int) { return true; };
  node.failure = {"", false, false, true};
  const std::string path = files.Write("words.zst", PackedBackup({{"a", 1}}));
  const ToolResult result =
      node.Run({"restore", "--merge", "--timeout", "7s", path}, {.cancel_fd = fds[0]});
  close(fds[0]);
  close(fds[1]);
  CHECK(result.status == 130);
  CHECK(result.error.ends_with(
      StrCat("trifecta: interrupted\nContinue with: trifecta restore --timeout 7s "
             "--merge ",
             path, "\n")));
}

TEST_CASE("load does not take a backup for a list of words") {
  Files files;
  const ToolResult result =
      RunTool({"load", "--dry-run", files.Write("words.zst", PackedBackup({{"a", 1}}))});
  CHECK(result.status == 2);
  CHECK(result.error.find("a backup, which 'trifecta restore' reads") != std::string::npos);
}

TEST_CASE("a backup that breaks off leaves no file, and the one before as it was") {
  Files files;
  const std::string path = files.dir.File("words.zst");
  const std::string cluster = R"({"cluster":"words","health":"healthy","words":2,"nodes":[]})";
  bool cut = true, ordered = true;
  int fds[2];
  REQUIRE(pipe(fds) == 0);
  bool interrupts = false;
  test::CannedServer server([&](const test::CannedRequest& request) {
    if (!request.target.starts_with("/api/v1/export")) return test::Answer(200, cluster);
    if (request.target.find("blocked=true") != std::string::npos)
      return test::Answer(200, "{\"end\":true,\"count\":0}\n");
    const std::string words =
        ordered ? "{\"word\":\"a\"}\n{\"word\":\"b\"}\n" : "{\"word\":\"b\"}\n{\"word\":\"a\"}\n";
    if (interrupts) (void)!write(fds[1], "x", 1);
    return test::Answer(200, cut ? request.target.find("after") == std::string::npos ? words : ""
                                 : words + "{\"end\":true,\"count\":2}\n");
  });
  const ToolResult none = RunAt(server, {"backup", path});
  CHECK(none.status == 5);
  CHECK(none.error.starts_with("trifecta: the backup is incomplete after 2 words: "));
  CHECK(none.error.ends_with("words.zst was not written.\n"));
  CHECK(FilesIn(files.dir) == 0);

  cut = false;
  REQUIRE(RunAt(server, {"backup", path}).status == 0);
  const std::string whole = files.Read("words.zst");
  ordered = false;
  CHECK(RunAt(server, {"backup", path}).error ==
        StrCat("trifecta: the node returned words out of order\n", path, " is unchanged.\n"));
  ordered = true;
  cut = true;
  CHECK(RunAt(server, {"backup", path}).error.ends_with("words.zst is unchanged.\n"));
  CHECK(files.Read("words.zst") == whole);
  CHECK(FilesIn(files.dir) == 1);

  // Interrupted while words come, and before the first.
  cut = false;
  interrupts = true;
  for (int i = 0; i < 2; ++i) {
    const ToolResult interrupted = RunAt(server, {"backup", path}, {.cancel_fd = fds[0]});
    CHECK(interrupted.status == 130);
    CHECK(interrupted.error.starts_with("trifecta: interrupted\n"));
  }
  close(fds[0]);
  close(fds[1]);
  CHECK(FilesIn(files.dir) == 1);
}

TEST_CASE("a backup goes to standard output, but not beside JSON") {
  DaemonProcess node;
  REQUIRE(RunWith(node, {"add", "--weight", "7", "trial"}).status == 0);
  const ToolResult backup = RunWith(node, {"backup", "-"});
  CHECK(backup.status == 0);
  const ToolResult checked =
      RunTool({"restore", "--dry-run", "--json", "-"}, {.input = backup.output});
  const auto json = ParseJson(checked.output);
  REQUIRE(json.ok());
  CHECK((*json)["words"].number() == 1);
  CHECK((*json)["cluster"].string() == "trifecta");
  CHECK(RunWith(node, {"backup", "-", "--json"}).status == 2);

  test::TempDir folder;
  const auto summary =
      ParseJson(RunWith(node, {"backup", "--json", folder.File("words.zst")}).output);
  REQUIRE(summary.ok());
  CHECK((*summary)["words"].number() == 1);
  CHECK((*summary)["bytes"].number() == std::filesystem::file_size(folder.File("words.zst")));
}

TEST_CASE("a backup under writes, in which a node is killed, has all that was acknowledged") {
  const auto first = test::StartNode("a");
  const auto second = test::StartNode("b", first->address());
  const auto third = test::StartNode("c", first->address());
  REQUIRE((first->running() && second->running() && third->running()));
  REQUIRE(test::GetUntil(*first, "/api/v1/cluster", R"("copies":3)"));
  std::string list;
  for (int i = 100'000; i < 200'000; ++i) list += StrCat("w", i, "\t", i, "\n");
  REQUIRE(RunWith(*first, {"load", "--format", "lines"}, {.input = list}).status == 0);

  // Words on both sides of the others, which are added all the time.
  std::atomic<bool> done = false;
  std::atomic<int> added = 0;
  std::thread writer([&] {
    for (int i = 0; !done; ++i) {
      const std::string word = StrCat(i % 2 == 0 ? "a" : "z", i);
      if (RunWith(*second, {"add", "--weight", "3", word}).status != 0) break;
      added = i + 1;
    }
  });
  while (added < 10) std::this_thread::yield();
  const int before = added;

  // The one that is asked dies in the middle of its answer.
  Files files;
  const std::string path = files.dir.File("words.zst");
  std::thread killer([&] {
    const auto is_part = [&] {
      for (const auto& file : std::filesystem::directory_iterator(files.dir.path())) {
        std::error_code renamed;
        if (const auto size = file.file_size(renamed); !renamed && size > 0) return true;
      }
      return false;
    };
    while (!is_part() && !done) std::this_thread::yield();
    third->Kill();
  });
  const ToolResult backup = RunWith(*third, {"backup", "-v", path});
  done = true;
  killer.join();
  writer.join();
  INFO(backup.error);
  REQUIRE(backup.status == 0);

  DaemonProcess alone;
  const ToolResult restored = RunWith(alone, {"restore", path});
  INFO(restored.error);
  REQUIRE(restored.status == 0);
  CHECK(RunWith(alone, {"dump", "--weights", "w"}).output == list);
  const std::string others = DumpOf(alone);
  for (int i = 0; i < before; ++i) {
    CHECK(others.find(StrCat(i % 2 == 0 ? "a" : "z", i, "\t3\n")) != std::string::npos);
  }
}

TEST_CASE("a missing backup, or a directory, is reported as such and not taken for a pipe") {
  test::TempDir dir;
  test::CannedServer server(
      [](const test::CannedRequest&) { return test::Answer(200, R"({"count":0})"); });
  for (const std::string& path : {dir.File("missing.zst"), dir.path()}) {
    const ToolResult result = RunAt(server, {"restore", path});
    CHECK(result.status == 2);
    CHECK(result.error.starts_with("trifecta: " + path));
  }
}

}  // namespace
}  // namespace trifecta::cmd

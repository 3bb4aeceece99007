// The real programs on the data directories of other releases.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <deque>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "daemon/upgrade/file_headers.h"
#include "net/protocol_version.h"
#include "storage/base/coding.h"
#include "storage/base/crc32c.h"
#include "storage/log/log_format.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/daemon/upgrade/release_fixture.h"
#include "tests/support/await.h"
#include "tests/support/catch.h"
#include "tests/support/folder_image.h"

namespace trifecta::test {
namespace {

using Nodes = std::vector<std::unique_ptr<DaemonProcess>>;

// Indexed by how much higher the program's protocol version is than today's.
constexpr std::array kDaemons = {"trifectad", "trifectad_1_later", "trifectad_2_later"};

// Indexed by their protocol version.
constexpr std::array kReleases = {"7ed675a",  "bcc00388", "8568f730", "5264c647",
                                  "48b6db1e", "15d66d4f", "41a16bdd", "e0bfe2c4"};

bool IsRecorded(const std::string& release) {
  return release != "7ed675a" && release != "bcc00388";
}

ProcessResult RunCli(std::vector<std::string> arguments) {
  ProcessOptions options;
  options.command = std::move(arguments);
  options.command.insert(options.command.begin(), DaemonProgram("trifecta"));
  options.environment = {{"TRIFECTA_CONFIG", "/dev/null"}};
  return Run(options, std::chrono::minutes(4));
}

// A copy of a release's directories, and the nodes of kDaemons[later] that run on them.
struct UpgradedCopy {
  UpgradedCopy(const std::string& release, const std::string& name, unsigned daemon)
      : fixture(release, name), later(daemon) {}

  // On a new port, so the nodes find each other through the first one.
  void LaunchNext() {
    DaemonProcessOptions options;
    options.program = kDaemons.at(later);
    options.waits = false;
    options.data_dir = fixture.directory(static_cast<int>(nodes.size()) + 1);
    options.flags = {"--gossip-interval", "100ms"};
    if (!nodes.empty()) options.flags.insert(options.flags.end(), {"--seeds", nodes[0]->address()});
    const bool has_manuals = std::filesystem::exists(fixture.recording() + "/manuals.ndjson.zst");
    const char* mirrored = has_manuals ? "places,shop,manuals,catalog*" : "places,shop,catalog*";
    if (options.data_dir.ends_with("single-mirror/node2"))
      options.flags.insert(options.flags.end(), {"--role", "search", "--mirror", mirrored});
    nodes.push_back(std::make_unique<DaemonProcess>(options));
  }

  const ReleaseFixture fixture;
  const unsigned later;
  Nodes nodes;
};

using UpgradedCopies = std::deque<UpgradedCopy>;

UpgradedCopies CopyForEachDaemon(const std::string& release, const std::string& name) {
  UpgradedCopies copies;
  for (unsigned later = 0; later < kDaemons.size(); ++later)
    copies.emplace_back(release, name, later);
  return copies;
}

// Starts the seeds together, then the rest: each node waits seconds for its peers' old addresses.
void StartUpTo(size_t count, UpgradedCopies* copies) {
  for (const size_t size : {size_t{1}, count}) {
    for (UpgradedCopy& copy : *copies) {
      while (copy.nodes.size() < size) copy.LaunchNext();
    }
    for (const UpgradedCopy& copy : *copies) {
      for (const auto& node : copy.nodes) {
        if (node->port() == 0) node->AwaitReady();
        INFO(node->process().Error());
        REQUIRE(node->running());
      }
    }
  }
}

// The first dump that succeeds. One may fail while the node has not reached its peers.
std::string FirstDump(DaemonProcess& node, bool weights = false) {
  std::vector<std::string> arguments = {"--node", node.address(), "dump"};
  if (weights) arguments.emplace_back("--weights");
  ProcessResult dump;
  Await([&] { return (dump = RunCli(arguments)).status == 0; }, kPatience);
  INFO(dump.error);
  REQUIRE(dump.status == 0);
  return dump.output;
}

void StopAndCheck(const Nodes& nodes) {
  for (const auto& node : nodes) CHECK(node->Stop().status == 0);
  for (const auto& node : nodes) CHECK(RunCli({"check", node->data_dir()}).status == 0);
}

void AwaitProtocol(DaemonProcess& node, unsigned later) {
  REQUIRE(GetUntil(node, "/api/v1/cluster", UsesProtocol(net::kProtocolVersion + later)));
}

void ExpectRecording(const DaemonProcess& node, const std::string& recording,
                     const std::string& flag = "") {
  const std::string script = TRIFECTA_SOURCE "/tests/releases/recorded.py";
  ProcessOptions options;
  options.command = {"/usr/bin/env",
                     "python3",
                     "-B",
                     script,
                     recording,
                     DaemonProgram("trifecta"),
                     std::to_string(node.port())};
  // The script follows the node's clock, and Python's sleeps fail under libfaketime.
  options.environment = {{"LD_PRELOAD", ""}};
  if (!flag.empty()) options.command.push_back(flag);
  const ProcessResult compared = Run(options, std::chrono::minutes(4));
  INFO(compared.error);
  CHECK(compared.status == 0);
}

void ExpectUpgrade(const std::string& release, const std::string& name, size_t count) {
  UpgradedCopies copies = CopyForEachDaemon(release, name);
  StartUpTo(count, &copies);
  for (const auto& [fixture, later, nodes] : copies) {
    CAPTURE(release, name, later);
    for (const auto& node : nodes) {
      CHECK(FirstDump(*node, release != "7ed675a") == fixture.dump());
      CHECK(Has(node->process().Error(), "the data directory is converted") ==
            (release == "7ed675a"));
    }
    for (const auto& node : nodes) AwaitProtocol(*node, later);
    // The last node is the stale one.
    CHECK(FirstDump(*nodes.back(), release != "7ed675a") == fixture.dump());
    if (IsRecorded(release)) ExpectRecording(*nodes.back(), fixture.recording());
    StopAndCheck(nodes);
  }
}

TEST_CASE("a stopped node of each release up to 0.5.0 upgrades to this release and to later ones") {
  ExpectUpgrade(GENERATE(from_range(kReleases.begin(), kReleases.begin() + 6)), "single-clean", 1);
}

TEST_CASE("a stopped node of each release from 0.6.0 upgrades to this release and to later ones") {
  ExpectUpgrade(GENERATE(from_range(kReleases.begin() + 6, kReleases.end())), "single-clean", 1);
}

TEST_CASE("a killed node of each release upgrades to this release and to later ones") {
  for (const char* release : kReleases) ExpectUpgrade(release, "single-killed", 1);
  ExpectUpgrade("7ed675a", "single-reused-log", 1);
}

TEST_CASE("three nodes of each release up to 0.2.0, one stale, upgrade to this and later ones") {
  ExpectUpgrade(GENERATE(from_range(kReleases.begin(), kReleases.begin() + 3)), "cluster3-hints",
                3);
}

TEST_CASE("three nodes of 0.3.0 and of 0.4.0, one stale, upgrade to this and later releases") {
  ExpectUpgrade(GENERATE(kReleases[3], kReleases[4]), "cluster3-hints", 3);
}

TEST_CASE("three nodes of 0.5.0 and of 0.6.0, one stale, upgrade to this and later releases") {
  ExpectUpgrade(GENERATE(kReleases[5], kReleases[6]), "cluster3-hints", 3);
}

TEST_CASE("three nodes of each release from 0.7.0, one stale, upgrade to this and later ones") {
  ExpectUpgrade(GENERATE(from_range(kReleases.begin() + 7, kReleases.end())), "cluster3-hints", 3);
}

TEST_CASE("a stale search node up to 0.6.0 and its replica upgrade to this and later releases") {
  ExpectUpgrade(GENERATE(kReleases[4], kReleases[5], kReleases[6]), "single-mirror", 2);
}

TEST_CASE("a stale search node from 0.7.0 on and its replica upgrade to this and later releases") {
  ExpectUpgrade(GENERATE(from_range(kReleases.begin() + 7, kReleases.end())), "single-mirror", 2);
}

TEST_CASE("two nodes of three of each release serve updates once they are ready") {
  UpgradedCopies copies;
  for (const char* release : kReleases) copies.emplace_back(release, "cluster3-hints", 0U);
  StartUpTo(2, &copies);
  for (const UpgradedCopy& copy : copies) {
    CAPTURE(copy.fixture.recording());
    // The absent node holds back every switch beyond the floor.
    unsigned weight = 0;
    for (const auto& node : copy.nodes) {
      REQUIRE(GetUntil(*node, "/api/v1/cluster", "\"can_write\":true"));
      REQUIRE(GetUntil(*node, "/ready", R"("status":"ready")"));
      CHECK(Has(Get(*node, "/api/v1/cluster"), UsesProtocol(net::kProtocolFloor)));
      CHECK(RunCli({"--node", node->address(), "increment", "counted", "1"}).output ==
            StrCat("counted\t", ++weight, "\n"));
    }
  }
}

TEST_CASE("the deltas of each release are read in place under its memory limit") {
  const auto [release, deltas] =
      GENERATE(table<std::string, int>({{"5264c647", 4}, {"48b6db1e", 6}}));
  const ReleaseFixture fixture(release, "single-clean");
  DaemonProcess node({.data_dir = fixture.directory(), .flags = {"--memory-limit", "128MiB"}});
  ExpectRecording(node, fixture.recording());
  CHECK(Has(Get(node, "/metrics"), StrCat("delta_files ", deltas)));
}

TEST_CASE("an interrupted derivation of 15d66d4f finishes on deltas that are read in place") {
  const ReleaseFixture fixture("15d66d4f", "single-clean");
  DaemonProcess node({.data_dir = fixture.directory(), .flags = {"--memory-limit", "128MiB"}});
  ExpectRecording(node, fixture.recording());
  // The checkpoint after the derivation merges some of the four.
  CHECK_FALSE(Has(Get(node, "/metrics"), "\ntrifecta_delta_files 0\n"));
}

TEST_CASE("an interrupted derivation from 0.6.0 on finishes on deltas that are read in place") {
  const ReleaseFixture fixture(GENERATE("41a16bdd", "e0bfe2c4"), "single-clean");
  DaemonProcess node({.data_dir = fixture.directory(), .flags = {"--memory-limit", "128MiB"}});
  // One may be merged after the derivation, and the others during the recorded writes.
  CHECK_FALSE(Has(Get(node, "/metrics"), "\ntrifecta_delta_files 0\n"));
  ExpectRecording(node, fixture.recording());
}

TEST_CASE("a search key of each release keeps its scope, and can click") {
  // The secret is the SHA-256 of the text that search-key.json names.
  const auto [release, secret] = GENERATE(table<std::string, std::string>(
      {{"5264c647", "a597e57d2bc42808b75aae181d706ff737dd15031c67902a80419131631b4f74"},
       {"48b6db1e", "3cdf3e895d6b0e3e3a572435508d7ba8e247fd46fa659699a4f80db64acc9a9e"},
       {"15d66d4f", "827fbbbf675a4a1090ddcdb7f2899c26d23a87a22ca113495893d311eb499550"},
       {"41a16bdd", "3e897245b589a894253ef24e51ffb97c252e40e4562554b937aa52d01cbb3c68"},
       {"e0bfe2c4", "abfa5de24aba8742d77f10ddb700538860397ccfb451bd0ecc86bf37b16ae338"}}));
  const ReleaseFixture fixture(release, "single-clean");
  const TempDir secrets;
  const std::string token(32, 't');
  for (const auto& [name, text] : {std::pair("token", token), std::pair("secret", secret)}) {
    ReplaceFile(secrets.File(name), text);
    std::filesystem::permissions(secrets.File(name), std::filesystem::perms::owner_read);
  }
  const DaemonProcess node({.data_dir = fixture.directory(),
                            .flags = {"--token-file", secrets.File("token"), "--search-key-file",
                                      secrets.File("secret")}});
  ExpectRecording(node, fixture.recording(), "--token=" + token);
}

TEST_CASE("five nodes of 7ed675a serve their exact dump while and after they move to 3 replicas") {
  UpgradedCopies copies = CopyForEachDaemon("7ed675a", "cluster5-hints");
  StartUpTo(4, &copies);
  // Some words may be on the missing node alone: an error, never a partial result.
  for (const UpgradedCopy& copy : copies) {
    CHECK(RawClient(copy.nodes[0]->port()).Get("/api/v1/count").status >= 500);
  }
  StartUpTo(5, &copies);
  for (auto& [fixture, later, nodes] : copies) {
    CAPTURE(later);
    for (const auto& node : nodes) CHECK(FirstDump(*node) == fixture.dump());
    CHECK(Has(Get(*nodes[0], "/api/v1/count"), "\"count\":1999"));
    for (const auto& node : nodes) {
      REQUIRE(RunCli({"--node", node->address(), "health", "--wait", "3m"}).status == 0);
      CHECK(Has(Get(*node, "/api/v1/cluster"), "\"copies\":3"));
      AwaitProtocol(*node, later);
      CHECK(FirstDump(*node) == fixture.dump());
    }
    nodes.back()->Kill();
    nodes.pop_back();
    for (const auto& node : nodes) CHECK(FirstDump(*node) == fixture.dump());
    StopAndCheck(nodes);
  }
}

TEST_CASE("a replica of 7ed675a with a corrupt base file is rebuilt from the others") {
  UpgradedCopies copies;
  const auto& [fixture, later, nodes] = copies.emplace_back("7ed675a", "cluster3-hints", 0U);
  const std::string path = fixture.directory(2) + "/base-0000000000000001";
  std::string bytes = FileBytes(path);
  bytes.at(5'000) ^= 1;
  ReplaceFile(path, bytes);
  StartUpTo(3, &copies);
  for (const auto& node : nodes) CHECK(FirstDump(*node) == fixture.dump());
  REQUIRE(GetUntil(*nodes[1], "/metrics", "\ntrifecta_lost_ranges 0"));
  StopAndCheck(nodes);
  CHECK(RunCli({"check", "--words", fixture.directory(2)}).output.size() >
        fixture.dump().size() - 1);
}

TEST_CASE("a backup of each release restores to its exact contents") {
  const std::string release = GENERATE(from_range(kReleases.begin() + 1, kReleases.end()));
  DaemonProcess node;
  const std::string golden =
      StrCat(TRIFECTA_SOURCE "/tests/golden/release-", release, "/single-clean");
  CHECK(RunCli({"--node", node.address(), "restore", golden + ".backup.zst"}).status == 0);
  CHECK(FirstDump(node, true) == FileBytes(golden + ".dump"));
  if (IsRecorded(release)) ExpectRecording(node, golden + ".expected", "--restored");
}

TEST_CASE("check verifies and lists a directory of 7ed675a without changing it") {
  const ReleaseFixture fixture("7ed675a",
                               GENERATE("single-clean", "single-killed", "single-reused-log"));
  const FolderImage before = ReadFolder(fixture.directory());
  const ProcessResult listed = RunCli({"check", "--words", fixture.directory()});
  CHECK(listed.status == 0);
  CHECK(Has(listed.error, "format 1a"));
  std::string words = listed.output;
  for (size_t at = 0; (at = words.find("\t0\n", at)) != std::string::npos;) words.erase(at, 2);
  CHECK(words == fixture.dump());
  CHECK((ReadFolder(fixture.directory()) == before));
}

TEST_CASE("check names the corrupt page of a base file of 7ed675a") {
  const ReleaseFixture fixture("7ed675a", "single-clean");
  const std::string path = fixture.directory() + "/base-0000000000000001";
  std::string bytes = FileBytes(path);
  bytes.at(5'000) ^= 1;
  ReplaceFile(path, bytes);
  const ProcessResult checked = RunCli({"check", fixture.directory()});
  CHECK(checked.status == 1);
  CHECK(Has(checked.output, path + ":4096: "));
}

// The file as a release with format `version` would have sealed it.
std::string WithVersion(const std::string& name, std::string file, char version) {
  const auto seal = [&file](size_t end) {
    StoreFixed(file.data() + end - 4, Crc32c(std::string_view(file).substr(0, end - 4)));
  };
  if (name.starts_with("log-")) {
    storage::SegmentHeader header = storage::DecodeSegmentHeader(file).value();
    header.version = static_cast<uint8_t>(version);
    file.replace(0, storage::kSegmentHeaderBytes, storage::EncodeSegmentHeader(header));
  } else if (name.starts_with("manifest-") || name.starts_with("base-")) {
    file[upgrade::kVersionOffset] = version;
    const auto checksum = name[0] == 'm' ? upgrade::ManifestChecksum : upgrade::BaseHeaderChecksum;
    StoreFixed(file.data() + upgrade::kChecksumOffset, checksum(file));
  } else if (name == "clock") {
    file[7] = static_cast<char>('0' + version);
    seal(20);
  } else if (name == "ring" || name == "marks") {
    file[0] = version;
    seal(file.size());
  } else {
    file[file.find(' ') + 1] = static_cast<char>('0' + version);
    file.resize(file.rfind("crc32c "));
    char crc[9];
    std::snprintf(crc, sizeof crc, "%08x", Crc32c(file));
    file += StrCat("crc32c ", crc, "\n");
  }
  return file;
}

TEST_CASE("any file of a newer release is refused as such, and the directory stays as it is") {
  const ReleaseFixture fixture("bcc00388", "cluster3-hints");
  const std::string directory = fixture.directory(3);
  const FolderImage original = ReadFolder(directory);
  for (const char* kind :
       {"manifest-", "base-", "log-", "node", "clock", "incarnation", "ring", "marks"}) {
    const std::string name = NameIn(original, kind);
    CAPTURE(kind, name);
    FolderImage image = original;
    char newer = 2;
    if (name == "marks" || name == "ring" || name == "node") newer = 3;
    if (name.starts_with("manifest-")) newer = 5;
    if (name.starts_with("log-")) newer = 9;
    if (name.starts_with("base-")) newer = 12;
    image.at(name) = WithVersion(name, image.at(name), newer);
    WriteFolder(directory, image);
    const ProcessResult daemon = DaemonProcess({.data_dir = directory, .flags = {}}).Wait();
    const ProcessResult check = RunCli({"check", directory});
    CHECK(daemon.status == 77);
    CHECK(check.status == 2);
    for (const std::string& text : {daemon.error, check.error}) {
      CHECK(Has(text, name + ": a newer release of Trifecta wrote it"));
      CHECK_FALSE((Has(text, "corrupt") || Has(text, "damage")));
    }
    CHECK((ReadFolder(directory) == image));
  }
}

}  // namespace
}  // namespace trifecta::test

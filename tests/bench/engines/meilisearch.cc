#include "tests/bench/engines/meilisearch.h"

#include <cstdio>
#include <filesystem>
#include <thread>
#include <utility>

#include "net/client/http_client.h"
#include "storage/base/text.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/tool_load.h"
#include "tests/support/await.h"
#include "tests/support/canned_server.h"

namespace trifecta::bench {
namespace {

test::ProcessOptions MeilisearchProcess(const std::string& program, const std::string& directory,
                                        uint16_t port) {
  test::ProcessOptions options;
  options.folder = directory;
  // By default it indexes on half of the CPUs.
  options.command = {program,
                     "--no-analytics",
                     "--db-path=db",
                     "--log-level=ERROR",
                     "--http-payload-size-limit=4Gb",
                     StrCat("--http-addr=127.0.0.1:", port),
                     StrCat("--max-indexing-threads=", std::thread::hardware_concurrency())};
  return options;
}

// Calls `done` five times per second at most, so that waiting takes no CPU time from the server.
bool AwaitSlowly(const std::function<bool()>& done, std::chrono::minutes patience) {
  Timer since_call;
  return test::Await(
      [&] {
        if (since_call.Seconds() < 0.2) return false;
        since_call = Timer();
        return done();
      },
      patience);
}

}  // namespace

std::string FindMeilisearch(const Flags& flags) {
  if (flags.Has("meilisearch")) return ExistingProgram(flags.Text("meilisearch", ""));
  constexpr char kInstalled[] = TRIFECTA_SOURCE "/build/meilisearch/bin/meilisearch";
  if (std::filesystem::is_regular_file(kInstalled)) return kInstalled;
  std::fputs("bench: Meilisearch is skipped: ./dev installs it if micromamba is present\n", stderr);
  return "";
}

Meilisearch::Meilisearch(const std::string& program, const std::string& directory)
    : directory_(directory),
      port_(test::ClosedPort()),
      process_(MeilisearchProcess(program, directory, port_)) {
  net::HttpClient client({"127.0.0.1", port_}, {});
  test::Await([&] { return process_.Ended() || client.Send({}).ok(); }, test::kPatience);
  if (process_.Ended()) Die("cannot start " + program + ": " + process_.Wait().error);
  title_ = StrCat("Meilisearch ", Call("GET", "/version")["pkgVersion"].string());
  if (Count() > 0) return;
  Configure(R"({"searchableAttributes":["text"],"filterableAttributes":["tags"],)"
            R"("rankingRules":["words","typo","weight:desc"]})");
}

void Meilisearch::Configure(std::string_view settings) const {
  AwaitTask(Call("PATCH", "/indexes/items/settings", settings));
}

void Meilisearch::Load(std::string_view ndjson, size_t count) const {
  AwaitTask(Call("POST", "/indexes/items/documents?primaryKey=id", ndjson, "application/x-ndjson"));
  const uint64_t found = Count();
  if (found != count) Die(StrCat("Meilisearch has ", found, " documents, not ", count));
}

uint64_t Meilisearch::Count() const {
  return Call("GET", "/stats")["indexes"]["items"]["numberOfDocuments"].number();
}

double Meilisearch::DiskBytes() const {
  return static_cast<double>(SizeOfFolder(directory_ + "/db/indexes").bytes);
}

void Meilisearch::WaitUntilIdle() const {
  double before = ProcessorSeconds(pid());
  const auto idle = [&] {
    const double now = ProcessorSeconds(pid());
    return now - std::exchange(before, now) < 0.025;
  };
  if (!AwaitSlowly(idle, std::chrono::minutes(1))) Die("Meilisearch is still busy after a minute");
}

JsonValue Meilisearch::Call(const std::string& method, const std::string& target,
                            std::string_view body, const char* type) const {
  net::HttpCall call;
  call.method = method;
  call.target = target;
  call.body = body;
  call.timeout = std::chrono::minutes(5);
  if (!body.empty()) call.headers.emplace_back("Content-Type", type);
  const net::HttpReply reply = Must(net::HttpClient({"127.0.0.1", port_}, {}).Send(call));
  if (reply.status / 100 != 2) Die(StrCat("Meilisearch: ", target, " failed: ", reply.body));
  return Must(ParseJson(reply.body));
}

void Meilisearch::AwaitTask(const JsonValue& enqueued) const {
  const auto succeeded = [&] {
    const JsonValue task = Call("GET", StrCat("/tasks/", enqueued["taskUid"].number()));
    if (!task["error"].is_null()) Die(StrCat("Meilisearch: ", task["error"]["message"].string()));
    return task["status"].string() == "succeeded";
  };
  if (!AwaitSlowly(succeeded, std::chrono::minutes(30))) Die("a Meilisearch task timed out");
}

}  // namespace trifecta::bench

// A node that takes bulk requests, for tests of the commands that send them, and the files that
// they read.
#pragma once

#include <atomic>
#include <fstream>
#include <functional>
#include <set>
#include <sstream>
#include <string>

#include "storage/record/entry_json.h"
#include "tests/cmd/tool.h"
#include "tests/support/canned_server.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {

// Takes bulk requests as the daemon does: rejects words that begin with '!', names at most 100. Its
// export has every word.
class BulkNode {
 public:
  BulkNode() : server_([this](const test::CannedRequest& request) { return Handle(request); }) {}

  ToolResult Run(std::vector<std::string> arguments, ToolOptions options = {}) {
    return RunAt(server_, std::move(arguments), std::move(options));
  }

  std::set<std::string> words;
  std::function<bool(int request)> fails = [](int) { return false; };
  test::CannedAnswer failure = test::Answer(503, R"({"code":"unavailable","detail":"busy"})");
  std::function<void(int request)> before = [](int) {};
  std::atomic<int> bulk_requests = 0;

  test::CannedServer& server() { return server_; }

 private:
  test::CannedAnswer Handle(const test::CannedRequest& request) {
    if (request.target == "/live") return test::Answer(200, "\"OK\"");
    if (Mentions(request.target, "blocked=true"))
      return test::Answer(200, "{\"end\":true,\"count\":0}\n");
    if (request.target.starts_with("/api/v1/export")) return Export();
    if (!request.target.starts_with("/api/v1/bulk")) return test::Answer(200, R"({"nodes":[]})");
    const int number = bulk_requests++;
    before(number);
    if (fails(number)) return failure;
    return Store(request);
  }

  test::CannedAnswer Export() const {
    std::string body;
    for (const std::string& word : words) {
      body += JsonWriter().BeginObject().Key("word").String(word).EndObject().Take() + "\n";
    }
    return test::Answer(200,
                        body + "{\"end\":true,\"count\":" + std::to_string(words.size()) + "}\n");
  }

  test::CannedAnswer Store(const test::CannedRequest& request) {
    const bool add = request.target.find("op=delete") == std::string::npos;
    const bool stop = request.target.find("on_error=stop") != std::string::npos;
    const bool ndjson = request.head.find("x-ndjson") != std::string::npos;
    int lines = 0, changed = 0, unchanged = 0, rejected = 0;
    std::string errors, line;
    for (std::istringstream body(request.body); std::getline(body, line);) {
      ++lines;
      if (lines == 1 && line.starts_with("\xef\xbb\xbf")) line.erase(0, 3);
      if (line.ends_with('\r')) line.pop_back();
      if (ndjson) line = ParseWordObject(line)->word;
      if (line.starts_with('!')) {
        if (++rejected <= 100) {
          errors += std::string(errors.empty() ? "" : ",") + "{\"line\":" + std::to_string(lines) +
                    ",\"code\":\"invalid_word\",\"detail\":\"not in the lexicon\"}";
        }
        if (stop) break;
        continue;
      }
      line = line.substr(0, line.find('\t'));
      const bool changes = add ? words.insert(line).second : words.erase(line) > 0;
      ++(changes ? changed : unchanged);
    }
    const bool stopped = stop && rejected > 0;
    const std::string body = std::string(stopped ? "{\"code\":\"invalid_word\"," : "{") +
                             "\"lines\":" + std::to_string(lines) + ",\"" +
                             (add ? "added" : "deleted") + "\":" + std::to_string(changed) + ",\"" +
                             (add ? "existing" : "missing") + "\":" + std::to_string(unchanged) +
                             ",\"rejected\":" + std::to_string(rejected) + ",\"errors\":[" +
                             errors + "]}";
    return test::Answer(stopped ? 422 : 200, body);
  }

  test::CannedServer server_;
};

// "w1" and so on, a word a line.
inline std::string Numbers(int from, int to) {
  std::string text;
  for (int i = from; i <= to; ++i) text += "w" + std::to_string(i) + "\n";
  return text;
}

// Files of a test, in a folder that goes with them.
struct Files {
  std::string Write(const std::string& name, const std::string& text) {
    std::ofstream(dir.File(name), std::ios::binary) << text;
    return dir.File(name);
  }
  std::string Read(const std::string& name) {
    std::ifstream file(dir.File(name), std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  test::TempDir dir;
};

}  // namespace trifecta::cmd

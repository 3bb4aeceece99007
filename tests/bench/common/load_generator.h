// HTTP requests at full speed from one thread over many kept-alive connections: one request under
// way on each, no pipelining. Cheap, since it shares the cores with the server it measures.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "net/tls/tls_context.h"
#include "tests/bench/common/measure.h"

namespace trifecta::bench {

struct LoadPlan {
  uint16_t port = 0;  // on 127.0.0.1
  size_t connections = 1;
  // It ends after this long, or earlier when `done` (asked a few hundred times a second) says so.
  double seconds = 1;
  std::function<bool()> done;
  // Appends the next request, head and body, to the text.
  std::function<void(std::string*)> request;
  net::TlsContextPtr tls = nullptr;       // set: over https, the handshakes before the time begins
  pid_t server = 0;                       // set: the process whose processor time is told
  std::vector<uint16_t> more_ports = {};  // the connections are spread over `port` and these
  double rate = 0;  // if set, requests per second: a connection waits until the next one is due
  std::string_view success = "HTTP/1.1 2";  // how every response must begin
  size_t sample_interval = 0;  // if set, one request in so many is kept with its response
};

struct LoadSample {
  std::string target;
  std::string body;  // of the response
};

struct LoadResult {
  uint64_t answers = 0;
  uint64_t failures = 0;      // responses other than plan.success, and connections lost
  std::string first_failure;  // its status line
  double seconds = 0;
  double server_seconds = 0;  // processor time that plan.server has used meanwhile
  Latencies latencies;        // of every answer
  std::vector<LoadSample> samples;
  double rate() const { return static_cast<double>(answers) / seconds; }
};

LoadResult GenerateLoad(const LoadPlan& plan);

// "GET TARGET" and "POST TARGET" with a body, as requests on a kept-alive connection. Each of
// `headers` ends with CR LF.
void AppendGet(std::string_view target, std::string* text, std::string_view headers = "");
void AppendPost(std::string_view target, std::string_view body, std::string* text,
                std::string_view headers = "");
void AppendJsonRequest(std::string_view method, std::string_view target, std::string_view body,
                       std::string* text, std::string_view headers = "");

}  // namespace trifecta::bench

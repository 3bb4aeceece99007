// Answers that come after their handlers have returned.
#include <algorithm>
#include <atomic>
#include <future>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "tests/net/http/http_server_fixture.h"
#include "tests/support/await.h"

namespace trifecta::net {
namespace {

using test::RawClient;

// Keeps what takes the answers, until the test gives them.
class Late {
 public:
  std::vector<Route> Routes() {
    return {NewRoute("GET", "/late", Lane::kClient, [this](const Request&, Response& response) {
      response.later = [this](const ResponseCallback& answer) {
        std::lock_guard lock(mutex_);
        waiting_.push_back(answer);
        changed_.notify_all();
      };
    })};
  }
  bool Arrived(size_t count) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, kPatience, [&] { return waiting_.size() >= count; });
  }
  void Answer(const std::string& body = "late") {
    std::vector<ResponseCallback> waiting;
    {
      std::lock_guard lock(mutex_);
      waiting.swap(waiting_);
    }
    for (size_t i = 0; i < waiting.size(); ++i) {
      Response response;
      response.body = body;
      waiting[i](std::move(response));
    }
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<ResponseCallback> waiting_;
};

constexpr char kAsk[] = "GET /late HTTP/1.1\r\nHost: a\r\n\r\n";

TEST_CASE("a client that closes has left, and one that ends its output gets its whole answer") {
  std::promise<std::pair<ClientLink*, ResponseCallback>> arrival;
  RunningServer server(
      QuietOptions(),
      {NewRoute("GET", "/late", Lane::kClient, [&](const Request& request, Response& response) {
        response.later = [&, link = request.client](const ResponseCallback& respond) {
          arrival.set_value({link, respond});
        };
      })});
  auto arrived = arrival.get_future();
  std::optional<RawClient> client = server.Connect();
  client->Send(std::string(kAsk) + "GET /search?q=next HTTP/1.1\r\nHost: a\r\n\r\n");
  const auto [link, respond] = arrived.get();
  const auto now = [] { return std::chrono::steady_clock::now(); };
  const auto start = now();
  if (GENERATE(false, true)) {
    client.reset();
    while (!link->HasLeft(now()) && now() < start + kPatience) std::this_thread::yield();
    CHECK(link->HasLeft(now()));
    respond({});
    return;
  }
  client->EndOutput();
  for (int minute = 1; minute < 20; ++minute)
    CHECK_FALSE(link->HasLeft(start + std::chrono::minutes(minute)));
  respond({});
  CHECK(client->Read().status == 200);
  CHECK(client->Read().status == 200);
}

TEST_CASE(
    "a client that has closed has gone, and one that ends its output has not once it is asked") {
  std::promise<std::pair<ClientLink*, ResponseCallback>> arrival;
  RunningServer server(
      QuietOptions(),
      {NewRoute("GET", "/late", Lane::kClient, [&](const Request& request, Response& response) {
        response.later = [&, link = request.client](const ResponseCallback& respond) {
          arrival.set_value({link, respond});
        };
      })});
  auto arrived = arrival.get_future();
  std::optional<RawClient> client = server.Connect();
  client->Send(kAsk);
  const auto [link, respond] = arrived.get();
  link->ResolveDoubt();
  CHECK_FALSE(link->HasGone());
  const bool still_reads = GENERATE(false, true);
  still_reads ? client->EndOutput() : client.reset();
  CHECK(test::Await([link = link] { return link->HasGone(); }, kPatience));
  link->ResolveDoubt();
  CHECK(link->HasGone() == !still_reads);
  respond({});
  if (still_reads) CHECK(client->Read().status == 200);
}

TEST_CASE("requests that wait for a late answer take no worker") {
  Late late;
  HttpServerOptions options = QuietOptions();
  options.client = {1, 16};
  RunningServer server(options, late.Routes());
  std::vector<RawClient> clients;
  for (int i = 0; i < 10; ++i) {
    clients.push_back(server.Connect());
    clients.back().Send(kAsk);
  }
  REQUIRE(late.Arrived(10));
  CHECK(server.Connect().Get("/search?q=meanwhile").body == "meanwhile");
  late.Answer();
  for (RawClient& client : clients) {
    CHECK(client.Read().body == "late");
    CHECK(client.Get("/search?q=next").body == "next");
  }
}

TEST_CASE("requests that wait for a late answer count as load") {
  Late late;
  HttpServerOptions options = QuietOptions();
  options.client = {1, 1};
  RunningServer server(options, late.Routes());
  RawClient first = server.Connect(), second = server.Connect();
  first.Send(kAsk);
  second.Send(kAsk);
  REQUIRE(late.Arrived(2));
  CHECK(ProblemOf(server.Connect().Get("/search")) == "503 unavailable");
  late.Answer();
  CHECK(first.Read().body == "late");
  CHECK(second.Read().body == "late");
}

TEST_CASE("stopping waits for late answers") {
  Late late;
  RunningServer server(QuietOptions(), late.Routes());
  RawClient client = server.Connect();
  client.Send(kAsk);
  REQUIRE(late.Arrived(1));
  RawClient idle = server.Connect();
  auto stopped = std::async(std::launch::async, [&] { server->Stop(kPatience * 10); });
  CHECK(idle.Ended());  // the stop has begun
  late.Answer();
  CHECK(client.Read().headers.at("connection") == "close");
  stopped.get();
}

TEST_CASE("a handler that throws instead of keeping its late answer gives a 500") {
  std::vector<Route> routes = {
      NewRoute("GET", "/late", Lane::kClient, [](const Request&, Response& response) {
        response.later = [](const ResponseCallback&) { throw std::runtime_error("the secret"); };
      })};
  RunningServer server(QuietOptions(), std::move(routes));
  CHECK(ProblemOf(server.Connect().Get("/late")) == "500 internal");
}

// A route whose requests with the body "quick" wait for nothing in their handlers.
Route QuickRoute(Handler handler) {
  Route route = NewRoute("POST", "/quick", Lane::kClient, std::move(handler));
  route.is_quick = [](std::string_view body) { return body == "quick"; };
  return route;
}

TEST_CASE("a quick request is answered while all workers are busy, others wait for one") {
  Gate gate;
  std::vector<Route> routes = {QuickRoute([&gate](const Request& request, Response& response) {
    char first = 0;
    REQUIRE(request.body->Read({&first, 1}).ok());
    if (first != 'q') gate.Pass();
    response.body = "answered";
  })};
  HttpServerOptions options = QuietOptions();
  options.client = {1, 16};
  RunningServer server(options, std::move(routes));
  RawClient slow = server.Connect();
  slow.Send("POST /quick HTTP/1.1\r\nHost: a\r\nContent-Length: 4\r\n\r\nslow");
  REQUIRE(gate.Arrived(1));
  RawClient quick = server.Connect();
  for (int i = 0; i < 3; ++i) {
    quick.Send("POST /quick HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nquick");
    CHECK(quick.Read().body == "answered");
  }
  gate.Open();
  CHECK(slow.Read().body == "answered");
}

TEST_CASE("a deferred response may be given at once, on the event loop or on a worker") {
  std::vector<Route> routes = {QuickRoute([](const Request& request, Response& response) {
    response.later = [body = *ReadAll(request.body)](const ResponseCallback& respond) {
      Response deferred;
      deferred.body = body;
      respond(std::move(deferred));
    };
  })};
  RunningServer server(QuietOptions(), std::move(routes));
  RawClient client = server.Connect();
  const std::string start = "POST /quick HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\n";
  client.Send(start + "quick" + start + "other" + start + "quick");
  for (const char* body : {"quick", "other", "quick"}) CHECK(client.Read().body == body);
}

TEST_CASE("quick requests count as load until they are answered") {
  std::mutex mutex;
  std::vector<ResponseCallback> waiting;
  std::vector<Route> routes = {QuickRoute([&](const Request&, Response& response) {
    response.later = [&](const ResponseCallback& answer) {
      std::lock_guard lock(mutex);
      waiting.push_back(answer);
    };
  })};
  HttpServerOptions options = QuietOptions();
  options.client = {1, 1};
  RunningServer server(options, std::move(routes));
  constexpr char kQuick[] = "POST /quick HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nquick";
  std::vector<RawClient> clients;
  for (int i = 0; i < 2; ++i) {
    clients.push_back(server.Connect());
    clients.back().Send(kQuick);
  }
  // The event loop takes what comes in order, and so has both when it answers this one.
  RawClient third = server.Connect();
  third.Send(kQuick);
  CHECK(ProblemOf(third.Read()) == "503 unavailable");
  std::unique_lock lock(mutex);
  for (const ResponseCallback& answer : std::exchange(waiting, {})) answer({});
  lock.unlock();
  for (RawClient& client : clients) CHECK(client.Read().status == 200);
}

TEST_CASE("a thread that responds to many clients never serves their next requests") {
  constexpr char kQuick[] = "POST /quick HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nquick";
  std::mutex mutex;
  std::vector<std::thread::id> threads;
  Late late;
  std::vector<Route> routes = late.Routes();
  routes.push_back(QuickRoute([&](const Request&, Response& response) {
    std::lock_guard lock(mutex);
    threads.push_back(std::this_thread::get_id());
    response.body = "answered";
  }));
  HttpServerOptions options = QuietOptions();
  options.client = {1, 16};  // so that they are answered in their order
  RunningServer server(options, std::move(routes));
  std::vector<RawClient> clients;
  for (int i = 0; i < 12; ++i) {
    clients.push_back(server.Connect());
    clients.back().Send(kAsk);
  }
  REQUIRE(late.Arrived(clients.size()));

  const std::string rest = std::string(5'000, 'b') + "end";
  const std::string long_request =
      "POST /words HTTP/1.1\r\nHost: a\r\nContent-Length: " + std::to_string(rest.size()) +
      "\r\n\r\n" + rest;
  clients[0].Send(kQuick);
  clients[1].Send("GET /search?q=worker HTTP/1.1\r\nHost: a\r\n\r\n");
  clients[2].Send("POST /quick HTTP/1.1\r\nHost: a\r\nConte");
  clients[3].Send(long_request);
  clients[4].Send("nonsense\r\n\r\n");
  clients[5].EndOutput();
  clients[10].Send(kQuick);
  late.Answer();
  for (RawClient& client : clients) CHECK(client.Read().body == "late");
  CHECK(clients[0].Read().body == "answered");
  CHECK(clients[1].Read().body == "worker");
  clients[2].Send("nt-Length: 5\r\n\r\nquick");
  CHECK(clients[2].Read().body == "answered");
  CHECK(clients[3].Read().body == rest);
  CHECK(clients[4].Read().status == 400);
  CHECK(clients[5].Ended());
  CHECK(clients[10].Read().body == "answered");
  for (const size_t silent : {6, 7, 8, 9, 11}) {
    CHECK(clients[silent].Get("/search?q=later").body == "later");
  }
  std::lock_guard lock(mutex);
  CHECK(std::count(threads.begin(), threads.end(), std::this_thread::get_id()) == 0);
  CHECK(threads.size() == 3);
}

TEST_CASE("a late answer that the socket does not take at once is sent by the event loop") {
  Late late;
  RunningServer server(QuietOptions(), late.Routes());
  RawClient client = server.Connect();
  client.Send(kAsk);
  REQUIRE(late.Arrived(1));
  const std::string body(16 << 20, 'b');  // more than the buffers of both ends hold
  late.Answer(body);
  CHECK((client.Read().body == body));
  CHECK(client.Get("/search?q=later").body == "later");
}

TEST_CASE(
    "what a handler has put in its response lives until the late or streamed answer is made") {
  const bool streams = GENERATE(false, true);
  std::weak_ptr<const void> held;
  std::atomic<bool> lived = false;
  std::vector<Route> routes = {
      NewRoute("GET", "/held", Lane::kClient, [&](const Request&, Response& response) {
        held = response.held = std::make_shared<int>();
        if (streams) {
          response.stream = [&](BodyWriter&) { return lived = !held.expired(); };
          return;
        }
        response.later = [&](const ResponseCallback& answer) {
          lived = !held.expired();
          answer({});
        };
      })};
  RunningServer server(QuietOptions(), std::move(routes));
  RawClient client = server.Connect();
  CHECK(client.Get("/held").status == 200);
  CHECK(lived);
  CHECK(client.Get("/search?q=next").body == "next");
  CHECK(held.expired());
}

}  // namespace
}  // namespace trifecta::net

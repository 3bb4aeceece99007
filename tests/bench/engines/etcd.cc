#include "tests/bench/engines/etcd.h"

#include <algorithm>

#include "net/client/http_client.h"
#include "net/tls/hmac.h"
#include "storage/base/text.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/load_generator.h"
#include "tests/support/await.h"
#include "tests/support/canned_server.h"

namespace trifecta::bench {
namespace {

std::string PaddedBase64(std::string_view bytes) {
  std::string text = net::EncodeBase64Url(bytes);
  std::ranges::replace(text, '-', '+');
  std::ranges::replace(text, '_', '/');
  text.resize((text.size() + 3) / 4 * 4, '=');
  return text;
}

}  // namespace

Etcd::Etcd(size_t members, const WorkFolder& work) {
  std::vector<std::string> peers, named;
  for (size_t i = 0; i < members; ++i) {
    ports_.push_back(test::ClosedPort());
    peers.push_back(StrCat("http://127.0.0.1:", test::ClosedPort()));
    named.push_back(StrCat("e", i, "=", peers[i]));
  }
  for (size_t i = 0; i < members; ++i) {
    const std::string client = StrCat("http://127.0.0.1:", ports_[i]);
    test::ProcessOptions options;
    options.command = {"/usr/bin/etcd",
                       StrCat("--name=e", i),
                       "--data-dir=" + work.Fresh(StrCat("etcd-", ports_[i])),
                       "--listen-client-urls=" + client,
                       "--advertise-client-urls=" + client,
                       "--listen-peer-urls=" + peers[i],
                       "--initial-advertise-peer-urls=" + peers[i],
                       "--initial-cluster=" + StrJoin(named, ","),
                       "--log-level=error"};
    members_.emplace_back(options);
  }
  for (const uint16_t port : ports_) {
    net::HttpClient client({"127.0.0.1", port}, {});
    net::HttpCall call;
    call.target = "/health";
    const auto healthy = [&] {
      const auto reply = client.Send(call);
      return reply.ok() && reply->status == 200;
    };
    if (!test::Await(healthy, test::kPatience)) Die("etcd did not become healthy");
  }
}

void Etcd::AppendPut(std::string_view key, std::string* text) {
  AppendPost("/v3/kv/put", StrCat(R"({"key":")", PaddedBase64(key), R"("})"), text);
}

void Etcd::AppendRange(std::string_view prefix, std::string* text) {
  AppendPost("/v3/kv/range",
             StrCat(R"({"key":")", PaddedBase64(prefix), R"(","range_end":")",
                    PaddedBase64(StrCat(prefix, "\xff")), R"(","limit":10})"),
             text);
}

}  // namespace trifecta::bench

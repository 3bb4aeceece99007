// The route filters of the alerts and the dashboard, against the routes that a node serves.
#include <fstream>
#include <iterator>
#include <regex>
#include <string>

#include "daemon/api/routes.h"
#include "tests/support/catch.h"

namespace trifecta::test {
namespace {

TEST_CASE("Alerts and dashboard watch every route of clients, and no probe or static file") {
  const std::regex filters(R"re(route=~\\?"([^"\\]+))re");
  for (const std::string file : {"alerts.yml", "dashboard.json"}) {
    std::ifstream stream(TRIFECTA_SOURCE "/daemon/packaging/" + file);
    const std::string content(std::istreambuf_iterator<char>(stream), {});
    std::sregex_iterator at(content.begin(), content.end(), filters), end;
    CHECK(std::distance(at, end) >= 3);
    for (; at != end; ++at) {
      const std::regex filter(at->str(1));
      for (const daemon::ApiRoute& route : daemon::PublicRoutes()) {
        INFO(file << ": " << at->str(1) << " on " << route.pattern);
        CHECK(std::regex_match(std::string(route.pattern), filter) == route.gated);
      }
    }
  }
}

}  // namespace
}  // namespace trifecta::test

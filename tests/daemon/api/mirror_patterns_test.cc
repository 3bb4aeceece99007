#include "daemon/admin/mirror_patterns.h"

#include "storage/base/text.h"
#include "tests/daemon/api/api_fixture.h"

namespace trifecta::test {
namespace {

TEST_CASE("Mirror patterns match collections within and beyond the catalog's first page") {
  Api api;
  for (int i = 100; i < 202; ++i)
    REQUIRE(api.Call("PUT", StrCat("/api/v1/collections/c", i), "{}").status == 200);
  daemon::ClusterSnapshot cluster;
  cluster.nodes.emplace_back().status.emplace().mirror_patterns = {
      "*", "b*", "c1", "c1*", "c199", "c2", "c2*", "c201", "d*"};
  std::vector<std::string> notes;
  daemon::NoteUnmatchedPatterns(cluster, &api.context.coordinator->collections(),
                                daemon::CallOptions().ForPart(std::chrono::minutes(1)), &notes);
  REQUIRE(notes.size() == 4);
  for (size_t i = 0; const char* pattern : {"'b*'", "'c1'", "'c2'", "'d*'"})
    CHECK_THAT(notes[i++], Catch::Contains(pattern));
}

}  // namespace
}  // namespace trifecta::test

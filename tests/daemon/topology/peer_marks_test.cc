#include "daemon/topology/peer_marks.h"

#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

using net::SampleId;

PeerMarks Sample() {
  PeerMarks marks;
  marks.base = 300;
  marks.missed = 9;
  marks.Note(SampleId(1), {.mark = 7});
  marks.Note(SampleId(2), {.mark = 70'000});
  return marks;
}

TEST_CASE("of what a node tells of itself the highest mark counts") {
  PeerMarks marks = Sample();
  CHECK(marks.Note(SampleId(1), {.mark = 9}) == PeerMarks::Heard::kNews);
  CHECK(marks.Note(SampleId(1), {.mark = 9}) == PeerMarks::Heard::kNothingNew);
  CHECK(marks.Note(SampleId(1), {.mark = 8}) == PeerMarks::Heard::kOlderCopy);
  CHECK(marks.Of(SampleId(1)) == 9);
  CHECK(marks.Of(SampleId(3)) == 0);
  // A node that has told none, and one that leaves itself no higher one.
  for (const uint64_t mark : {uint64_t{0}, PeerMarks::kMarkMax + 1}) {
    CHECK(marks.Note(SampleId(3), {.mark = mark}) == PeerMarks::Heard::kNothingNew);
  }
}

TEST_CASE(
    "a life that began below the mark of the one before is of an older copy, however far it is") {
  PeerMarks marks;
  const net::NodeId node = SampleId(1);
  marks.Note(node, {.mark = 20, .first_mark = 10, .life = 1});
  CHECK(marks.Note(node, {.mark = 30, .first_mark = 10, .life = 2}) ==
        PeerMarks::Heard::kOlderCopy);
  CHECK(marks.Of(node) == 20);
  CHECK(marks.LifeOf(node) == 1);
  // It has heard of that, and raised its mark.
  CHECK(marks.Note(node, {.mark = 31, .first_mark = 31, .life = 2}) == PeerMarks::Heard::kNews);
  CHECK(marks.LifeOf(node) == 2);
  // A plain restart.
  CHECK(marks.Note(node, {.mark = 40, .first_mark = 31, .life = 3}) == PeerMarks::Heard::kNews);
}

TEST_CASE("marks of nodes that are not members any more are forgotten") {
  PeerMarks marks = Sample();
  marks.Keep(net::SampleRing(1));
  CHECK(marks.Of(SampleId(1)) == 7);
  CHECK(marks.Of(SampleId(2)) == 0);
}

TEST_CASE("marks read back as they were written, and anything else is damage") {
  PeerMarks marks = Sample();
  if (GENERATE(false, true)) marks.successor = {SampleId(8), SampleId(1), "a.example:8000"};
  const std::string bytes = marks.Encode();
  PeerMarks read;
  REQUIRE(read.Decode(bytes).ok());
  CHECK(read == marks);
  for (size_t at = 0; at < bytes.size(); ++at) {
    std::string damaged = bytes;
    damaged[at] ^= 1;
    CHECK(read.Decode(damaged).code() == StatusCode::kDataDamaged);
    if (at > 0) CHECK(read.Decode(bytes.substr(0, at)).code() == StatusCode::kDataDamaged);
  }
  CHECK(read == marks);
  // There is no file yet.
  REQUIRE(read.Decode("").ok());
  CHECK(read == PeerMarks());
}

TEST_CASE("the bytes of marks are those that docs/internals/wire-protocol.md shows") {
  CHECK(Sample().Encode().substr(0, 40) == "\x01\xac\x02\x09\x02" +
                                               std::string(SampleId(1).bytes()) + "\x07" +
                                               std::string(SampleId(2).bytes()) + "\xf0\xa2");
}

}  // namespace
}  // namespace trifecta::replication

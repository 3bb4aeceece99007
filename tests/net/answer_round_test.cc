#include "net/answer_round.h"

#include <map>
#include <set>
#include <string>

#include "storage/base/text.h"
#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

using Step = AnswerRound::Step;

struct Script {
  size_t clients = 0;
  std::set<size_t> slow_readers = {};
  std::map<size_t, int> misses = {};  // by client: so many times nothing has come from it
  std::set<size_t> late = {};         // their requests come while they are waited for
};

// The steps of a round, in their order: "s0" sent, "r0" received, "?0" nothing there, "w0" waited
// for, "!0" served, "-0" left to the event loop.
std::string StepsOf(Script script) {
  std::string steps;
  {
    AnswerRound round;
    for (size_t i = 0; i < script.clients; ++i) {
      round.Add([&, i](Step step) {
        const bool missed = step == Step::kReceive && script.misses[i]-- > 0;
        StrAppend(&steps, steps.empty() ? "" : " ", missed ? '?' : "srw!-"[static_cast<int>(step)],
                  i);
        if (step == Step::kAwait) return script.late.contains(i);
        return !missed && !(step == Step::kSend && script.slow_readers.contains(i));
      });
    }
  }
  return steps;
}

TEST_CASE("a round sends all answers, receives the next requests, and serves them") {
  CHECK(StepsOf({3}) == "s0 s1 s2 r0 r1 r2 !0 !1 !2");
}

TEST_CASE("a round sends a batch of answers as soon as it is full") {
  AnswerRound round;
  size_t sent = 0;
  for (size_t i = 1; i <= AnswerRound::kBatch; ++i) {
    CHECK(sent == 0);
    round.Add([&sent](Step) { return ++sent == 0; });
  }
  CHECK(sent == AnswerRound::kBatch);
}

TEST_CASE("a round serves a batch of requests before it receives more") {
  const size_t batch = AnswerRound::kBatch;
  CHECK(StepsOf({batch + 1}).ends_with(StrCat("!", batch - 1, " r", batch, " !", batch)));
}

TEST_CASE("a round is rid of a client that does not take its answer at once") {
  CHECK(StepsOf({3, {1}}) == "s0 s1 s2 r0 r2 !0 !2");
}

TEST_CASE("a client that has sent nothing yet is looked at again when those before it are served") {
  CHECK(StepsOf({3, {}, {{1, 1}}}) == "s0 s1 s2 r0 ?1 !0 r1 r2 !1 !2");
  CHECK(StepsOf({3, {}, {{1, 2}}}) == "s0 s1 s2 r0 ?1 !0 ?1 w1 -1 r2 !2");
}

TEST_CASE("a round waits for clients that are about to send, four times at most") {
  const std::map<size_t, int> misses = {{0, 9}, {1, 9}, {2, 9}, {3, 9}, {4, 9}};
  CHECK(StepsOf({5, {}, misses, {0, 1, 2, 3, 4}}) ==
        "s0 s1 s2 s3 s4 ?0 w0 ?1 !0 ?1 w1 ?2 !1 ?2 w2 ?3 !2 ?3 w3 ?4 !3 ?4 -4");
}

TEST_CASE("after three silent clients a round leaves the others to the event loop") {
  CHECK(StepsOf({5, {}, {{0, 9}, {1, 9}, {2, 9}}}) == "s0 s1 s2 s3 s4 ?0 w0 -0 ?1 -1 ?2 -2 -3 -4");
}

}  // namespace
}  // namespace trifecta::net

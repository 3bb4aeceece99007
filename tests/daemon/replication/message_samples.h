// One of each request and reply, with every field set that it has: for tests and fuzzing.
#pragma once

#include <string>
#include <vector>

#include "daemon/replication/messages.h"
#include "daemon/replication/round_messages.h"

namespace trifecta::replication {

inline constexpr Version kSampleVersion{0x018bcfe568000000, 1};
inline constexpr Version kOtherVersion{0x018bcfe568000001, 2};

inline std::vector<std::string> SampleRequests() {
  const PartitionFence fence{253, 300};
  WriteRequest write{{fence, {5, 1}}, 7, {}, true};
  write.entries = {{"trial", kSampleVersion, false},
                   {"tribe", kSampleVersion, true},
                   {"\xc3\xa4", kOtherVersion, false},
                   {"heavy", {kOtherVersion, false, kWeightMax, kOtherVersion}},
                   {"clicked", {kOtherVersion, false, 7, kSampleVersion}}};
  write.entries[3].set_erased(Version());
  write.entries[4].set_erased(kSampleVersion);
  ScanRequest scan{{fence}, {"tri", storage::ByteRange{.descending = true}, {"trial"}}};
  ScanRequest ranked{{fence}, {"tri", storage::PrefixQuery(), {"trial", 120}}};
  return {Encode(write),
          Encode(StatesRequest{{fence}, {"trial", "tribe"}}),
          Encode(scan),
          Encode(ranked),
          Encode(DigestRequest{{fence, {0, 1}}, "tri"}),
          EncodeShardsRequest(),
          EncodeStatusRequest(),
          Encode(RoundRequest{300, 0x0123456789abcdef, true, {{0, 1, {2, 1}}, {4, 9, {3}, 77}}})};
}

inline std::vector<std::string> SampleReplies() {
  const ReplyHead head{Refusal::kNone, 300, ""};
  const Digest digest{3, 2, 0x0123456789abcdef};
  WriteReply write;
  write.outcomes = {{false, true, kSampleVersion, {}},
                    {true, true, kSampleVersion, kOtherVersion},
                    {true, false, kOtherVersion, kOtherVersion},
                    {false, true, kSampleVersion, {}, true}};
  write.outcomes.back().met_block = true;
  ScanReply scan;
  scan.page.Add({"trial", kSampleVersion, false});
  scan.page.Add({"triathlon", kSampleVersion, true});
  scan.page.Add({"tribe", {kSampleVersion, false, 120, kOtherVersion}});
  scan.end = true;
  const Lookup held(WordState(kOtherVersion, false, 7, kSampleVersion));
  StatusReply status{1, 2, 3, 4, 5, 6, 7, 8, true, false, "up", "0.1.0"};
  return {EncodeRefusal({Refusal::kStale, 301, "the ring has changed"}),
          Encode(head, write),
          Encode(head, StatesReply{{held, {}}}),
          Encode(head, scan),
          Encode(head, DigestReply{{digest, {}}}),
          Encode(head, ShardsReply{{"", "tr"}}),
          Encode(head, status),
          Encode(head, RoundReply{78, {{2, PartitionChanges::kAll, digest, scan.page}}})};
}

}  // namespace trifecta::replication

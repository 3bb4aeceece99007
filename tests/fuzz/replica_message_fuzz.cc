// What replicas and coordinators say to each other: whatever arrives, decoding ends with a value or
// a Status, and what was decoded is the same after it was written and read again.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "daemon/catalog/catalog.h"
#include "daemon/catalog/rule_chunks.h"
#include "daemon/collections/publish_intent.h"
#include "daemon/replication/messages.h"
#include "daemon/replication/range_messages.h"
#include "daemon/replication/round_messages.h"
#include "daemon/update/update_messages.h"

using namespace trifecta::replication;  // NOLINT: the target is about nothing else

namespace {

void Expect(bool good) {
  if (!good) std::abort();
}

// Written again, a message may be shorter (numbers and versions written at length), but then it
// stays as it is.
template <typename Request>
void DecodeRequest(std::string_view bytes) {
  Request request;
  if (!Decode(bytes, &request).ok()) return;
  const std::string once = Encode(request);
  Request again;
  Expect(Decode(once, &again).ok());
  Expect(Encode(again) == once);
}

template <typename Reply>
void DecodeReply(std::string_view bytes) {
  ReplyHead head;
  Reply reply;
  if (!Decode(bytes, &head, &reply).ok() || head.refusal != Refusal::kNone) return;
  const std::string once = Encode(head, reply);
  if (once.size() > kReplyBytesMax) return;  // an outcome's versions were left out more cleverly
  ReplyHead head_again;
  Reply again;
  Expect(Decode(once, &head_again, &again).ok());
  Expect(Encode(head_again, again) == once);
}

// Records merge by their bytes, so only one encoding of each may be accepted. So for tokens.
void DecodeCatalog(std::string_view bytes) {
  trifecta::Lookup state(EncodeRecord({}));
  state.value = trifecta::Value(bytes);
  if (const auto record = DecodeRecord(state); record.ok()) {
    Expect(EncodeRecord(*record).value.bytes() == bytes);
  }
  (void)trifecta::daemon::PublishIntent::Decode(state);
  (void)DecodeRecord(std::vector{trifecta::Lookup(), state});
  for (const auto& list : trifecta::net::kRuleLists) {
    const auto rules = DecodeChunks(list, {&state, 1});
    if (!rules.ok()) continue;
    std::string again;
    for (const trifecta::Value& chunk : EncodeChunks(**rules)) again += chunk.bytes();
    Expect(again == bytes);
  }
  if (const auto generation = ParseGenerationToken("shop", bytes); generation.ok()) {
    Expect(*generation <= trifecta::kGenerationMax &&
           GenerationToken("shop", *generation) == bytes);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  static_cast<void>(KindOf(bytes).ok());
  DecodeRequest<WriteRequest>(bytes);
  DecodeRequest<ScanRequest>(bytes);
  DecodeRequest<StatesRequest>(bytes);
  DecodeRequest<DigestRequest>(bytes);
  DecodeRequest<RoundRequest>(bytes);
  DecodeRequest<RevokeRequest>(bytes);
  DecodeRequest<SearchRequest>(bytes);
  DecodeRequest<FreshSearchRequest>(bytes);
  DecodeRequest<RangesRequest>(bytes);
  DecodeRequest<BallotRequest>(bytes);
  DecodeRequest<UpdateRequest>(bytes);
  DecodeReply<Ballot>(bytes);
  DecodeReply<UpdateReply>(bytes);
  DecodeReply<WriteReply>(bytes);
  DecodeReply<ScanReply>(bytes);
  DecodeReply<StatesReply>(bytes);
  DecodeReply<RoundReply>(bytes);
  DecodeReply<SearchReply>(bytes);
  DecodeReply<DigestReply>(bytes);
  DecodeReply<ShardsReply>(bytes);
  DecodeReply<RangesReply>(bytes);
  DecodeReply<StatusReply>(bytes);
  DecodeCatalog(bytes);
  return 0;
}

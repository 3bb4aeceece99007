// The replies of messages.h.

#include <algorithm>
#include <bit>
#include <cmath>
#include <memory>

#include "daemon/replication/message_fields.h"
#include "daemon/replication/messages.h"
#include "daemon/topology/cluster_view.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/word_head.h"

namespace trifecta::replication {
namespace {

constexpr uint8_t kReads = 1, kWrites = 2, kHasMirrors = 4, kHasClocks = 8, kHasSeals = 16,
                  kIsCatchingUp = 32;

// Of collections, or patterns of them.
void PutNames(std::string* to, const std::vector<std::string>& names) {
  const size_t count = std::min(names.size(), kReportedPatternsMax);
  PutVarint(to, count);
  for (size_t i = 0; i < count; ++i) PutText(to, names[i], kCollectionNameBytesMax + 1);
}

std::vector<std::string> ReadNames(FieldReader* from) {
  std::vector<std::string> names(from->Count(kReportedPatternsMax, 1, "too many names"));
  for (std::string& name : names) name = from->Text(kCollectionNameBytesMax + 1);
  return names;
}
constexpr uint8_t kScanEnd = 1, kScanBusy = 2;

// An outcome's byte. What is not said is as in the outcome before: a bulk load has one version, and
// finds nothing before it.
constexpr uint8_t kExisted = 1, kApplied = 2, kNewestFollows = 4, kHadBefore = 8,
                  kBeforeFollows = 16, kOutweighed = 32, kBeforeStamped = 64, kMetBlock = 128;
constexpr size_t kOutcomeBytesMax = 1 + 3 * 10;

// Two lengths, and one byte of a word or none.
constexpr size_t kPageEntryBytesMin = 2;

// Reads a reply whose body `read` reads.
template <typename Read>
Status DecodeReply(std::string_view bytes, ReplyHead* head, Read read) {
  FieldReader from = ReadReplyHead(bytes, head);
  if (from.ok() && head->refusal == Refusal::kNone) read(&from);
  return from.End();
}

// What the outcomes before have said.
struct OutcomeContext {
  Version newest;
  Version before;
};

void PutOutcome(FieldWriter* to, const EntryOutcome& outcome, OutcomeContext* context) {
  const bool had_before = outcome.before != Version();
  const bool newest = outcome.newest != context->newest;
  const bool before = had_before && outcome.before != context->before;
  to->Byte(static_cast<uint8_t>(
      (outcome.existed ? kExisted : 0) | (outcome.applied ? kApplied : 0) |
      (newest ? kNewestFollows : 0) | (had_before ? kHadBefore : 0) |
      (before ? kBeforeFollows : 0) | (outcome.outweighed ? kOutweighed : 0) |
      (outcome.met_block ? kMetBlock : 0) | (outcome.before_stamp.empty() ? 0 : kBeforeStamped)));
  if (newest) to->PutVersion(context->newest = outcome.newest);
  if (before) to->PutVersion(context->before = outcome.before);
  if (!outcome.before_stamp.empty()) to->Varint(outcome.before_stamp.bits);
}

EntryOutcome ReadOutcome(FieldReader* from, OutcomeContext* context) {
  const uint8_t flags = from->Byte();
  if ((flags & kNewestFollows) != 0) context->newest = from->ReadVersion();
  if ((flags & kBeforeFollows) != 0) context->before = from->ReadVersion();
  EntryOutcome outcome;
  outcome.existed = (flags & kExisted) != 0;
  outcome.applied = (flags & kApplied) != 0;
  outcome.outweighed = (flags & kOutweighed) != 0;
  outcome.met_block = (flags & kMetBlock) != 0;
  outcome.newest = context->newest;
  if ((flags & kHadBefore) != 0) outcome.before = context->before;
  if ((flags & kBeforeStamped) != 0) outcome.before_stamp = {from->Varint()};
  return outcome;
}

// They end a reply, if there are any.
void PutHolders(std::string* to, const std::vector<LeaseHolder>& holders) {
  for (const LeaseHolder& holder : holders) {
    PutVarint(to, holder.node);
    PutVarint(to, holder.left);
  }
}

std::vector<LeaseHolder> ReadHolders(FieldReader* from) {
  std::vector<LeaseHolder> holders;
  while (from->ok() && from->left() > 0 && holders.size() <= net::kLiveMembersMax) {
    holders.push_back({from->Node(), from->Number(kReadGrantTime, "a lease is too long")});
    if (holders.back().left == 0) from->Fail("a lease has ended");
  }
  return holders;
}

// These are added to the form of counts.
constexpr uint8_t kWithGroups = 2, kWithCutSort = 4;

void PutGroupCounts(std::string* to, const storage::GroupCounts& groups) {
  PutFixed(to, static_cast<uint8_t>(groups.is_exact));
  PutVarint(to, groups.unlisted);
  PutVarint(to, groups.listed.size());
  for (const auto& [hash, kept] : groups.listed) {
    PutFixed(to, hash);
    PutVarint(to, kept);
  }
}

storage::GroupCounts ReadGroupCounts(FieldReader* from, uint64_t total) {
  storage::GroupCounts groups;
  groups.is_exact = from->Bool();
  groups.unlisted = from->Number(total, "a count exceeds the total");
  groups.listed.resize(
      from->Count(storage::GroupCounts::kGroupsMax, sizeof(GroupHash) + 1, "too many groups"));
  for (auto& [hash, kept] : groups.listed) {
    hash = std::bit_cast<GroupHash>(from->Real());
    kept = static_cast<uint32_t>(
        from->Number(std::min<uint64_t>(total, UINT32_MAX), "a count exceeds the total"));
  }
  return groups;
}

void PutMatchCounts(std::string* to, const storage::MatchCounts* counts) {
  const bool has_numbers = counts != nullptr && !(counts->stats.empty() && counts->sorted.empty());
  if (counts == nullptr) return PutFixed(to, uint8_t{0});
  PutFixed(to, static_cast<uint8_t>((has_numbers ? 2 : 1) + (counts->groups ? kWithGroups : 0) +
                                    (counts->sorted.is_cut() ? kWithCutSort : 0)));
  PutFixed(to, static_cast<uint8_t>(counts->cost));
  PutVarint(to, counts->total);
  PutFixed(to, static_cast<uint8_t>(counts->exact));
  PutVarint(to, counts->tags.size());
  for (const auto& [tag, count] : counts->tags) {
    PutBytes(to, tag);
    PutVarint(to, count);
  }
  if (counts->groups) PutGroupCounts(to, *counts->groups);
  if (!has_numbers) return;
  PutVarint(to, counts->stats.size());
  for (const NumberStats& one : counts->stats) {
    PutVarint(to, one.count);
    if (one.count == 0) continue;
    for (const double number : {one.span.least, one.span.greatest, one.sum}) PutFixed(to, number);
  }
  PutPage(to, counts->sorted);
}

NumberStats ReadNumberStats(FieldReader* from, uint64_t total) {
  const uint64_t count = from->Number(total, "a count exceeds the total");
  if (count == 0) return {};
  const NumberStats stats{{from->Real(), from->Real()}, from->Real(), count};
  if (!std::isfinite(stats.span.least) || !std::isfinite(stats.span.greatest) || stats.span.empty())
    from->Fail("invalid statistics");
  return stats;
}

std::shared_ptr<const storage::MatchCounts> ReadMatchCounts(FieldReader* from) {
  using storage::CountRequest;
  uint64_t form = from->Number(2 + kWithGroups + kWithCutSort, "unknown form of counts");
  if (form == 0) return nullptr;
  const bool is_cut = form > kWithCutSort;
  if (is_cut) form -= kWithCutSort;
  if (is_cut && form % 2 == 1) from->Fail("unknown form of counts");
  auto counts = std::make_shared<storage::MatchCounts>();
  counts->cost = from->Byte();
  counts->total = from->Number(CountRequest::kAllMatches, "a total is too high");
  counts->exact = static_cast<storage::MatchCounts::Exact>(
      from->Number(storage::MatchCounts::kAllButTags, "invalid exactness of counts"));
  counts->tags.resize(from->Count(CountRequest::kValuesMax, 3, "too many tags"));
  for (auto& [tag, count] : counts->tags) {
    tag = from->Bytes(kTagBytesMax, "a tag is too long");
    if (!ValidateTag(tag).ok()) from->Fail("invalid tag");
    count = from->Number(counts->total, "a count exceeds the total");
  }
  if (form > kWithGroups) counts->groups = ReadGroupCounts(from, counts->total);
  if (form % 2 == 1) return counts;
  counts->stats.resize(from->Count(CountRequest::kStatsMax, 1, "too many statistics"));
  for (NumberStats& one : counts->stats) one = ReadNumberStats(from, counts->total);
  ReadPage(from, &counts->sorted);
  if (is_cut && counts->sorted.empty()) from->Fail("the sort makes no progress");
  counts->sorted.set_cut(is_cut);
  if (counts->stats.empty() && counts->sorted.empty()) from->Fail("the counts have no numbers");
  return counts;
}

}  // namespace

void PutPage(std::string* to, const storage::Page& page) {
  PutVarint(to, page.size());
  size_t bound = 0;
  for (size_t i = 0; i < page.size(); ++i) {
    bound += page.word(i).size() + page.state(i).value.size() + kEntryOverheadMax;
  }
  FieldWriter writer(to, bound);
  std::string_view before;
  Version version;
  for (size_t i = 0; i < page.size(); ++i) {
    const Entry entry = page.entry(i);
    const size_t shared = SharedLength(before, entry.word);
    writer.PutState(entry.word.size() - shared, entry, &version);
    writer.Varint(shared);
    writer.Bytes(entry.word.substr(shared));
    before = entry.word;
  }
}

void ReadPage(FieldReader* from, storage::Page* page, size_t pages) {
  page->Clear();
  const uint64_t count = from->Count(kRankedEntriesMax, kPageEntryBytesMin, "too many entries");
  // About as many bytes as come: what words share, and is left out, makes up for the rest.
  if (count > 0) page->Reserve(count, from->left() / pages);
  std::string word;
  Version version;
  for (uint64_t i = 0; i < count; ++i) {
    WordState state;
    const uint64_t bytes = from->ReadState(&state, &version);
    word.resize(from->Number(word.size(), "a word's shared prefix is too long"));
    const std::string_view rest = from->Raw(bytes);
    if (!from->ok()) return;
    word.append(rest);
    if (!ValidateKey(word).ok()) return from->Fail("invalid word");
    state.stamp.set_accepted(false);  // repair stores pages as they come
    page->Add({word, state});
  }
}

std::string EncodeRefusal(const ReplyHead& head) {
  std::string bytes = BeginReply(head);
  PutText(&bytes, head.text, kReplyTextBytesMax);
  return bytes;
}

bool HasRefusal(std::string_view reply, Refusal refusal) {
  ReplyHead head;
  return ReadReplyHead(reply, &head).ok() && head.refusal == refusal;
}

std::string Encode(const ReplyHead& head, const WriteReply& reply) {
  std::string bytes = BeginReply(head);
  PutVarint(&bytes, reply.outcomes.size());
  {
    FieldWriter writer(&bytes, reply.outcomes.size() * kOutcomeBytesMax);
    OutcomeContext context;
    for (const EntryOutcome& outcome : reply.outcomes) PutOutcome(&writer, outcome, &context);
  }
  PutHolders(&bytes, reply.holders);
  return bytes;
}

std::string Encode(const ReplyHead& head, const StatesReply& reply) {
  std::string bytes = BeginReply(head);
  PutVarint(&bytes, reply.states.size());
  for (const Lookup& state : reply.states) PutLookup(&bytes, state);
  PutHolders(&bytes, reply.holders);
  return bytes;
}

std::string Encode(const ReplyHead& head, const ScanReply& reply) {
  std::string bytes = BeginReply(head);
  PutFixed(&bytes, static_cast<uint8_t>((reply.end ? kScanEnd : 0) | (reply.busy ? kScanBusy : 0)));
  PutPage(&bytes, reply.page);
  if (reply.spent != 0) PutVarint(&bytes, reply.spent);
  return bytes;
}

std::string Encode(const ReplyHead& head, const SearchReply& reply) {
  std::string bytes = BeginReply(head);
  PutMatchCounts(&bytes, reply.page.counts());
  PutBound(&bytes, reply.bound);
  PutVarint(&bytes, reply.ranks.size());
  for (const storage::SortKey& rank : reply.ranks) PutRank(&bytes, rank);
  PutPage(&bytes, reply.page);
  if (reply.spent != 0) PutVarint(&bytes, reply.spent);
  return bytes;
}

std::string Encode(const ReplyHead& head, const DigestReply& reply) {
  std::string bytes = BeginReply(head);
  PutVarint(&bytes, reply.digests.size());
  for (const Digest& digest : reply.digests) PutDigest(&bytes, digest);
  return bytes;
}

std::string Encode(const ReplyHead& head, const ShardsReply& reply) {
  std::string bytes = BeginReply(head);
  PutVarint(&bytes, reply.roots.size());
  for (const std::string& root : reply.roots) PutBytes(&bytes, root);
  return bytes;
}

std::string Encode(const ReplyHead& head, const StatusReply& reply) {
  std::string bytes = BeginReply(head);
  for (const uint64_t number :
       {reply.words, reply.bytes, reply.partitions, reply.hints, reply.ring_epoch,
        reply.uptime_seconds, reply.streams_left, reply.requests_per_second}) {
    PutVarint(&bytes, number);
  }
  PutFixed(&bytes, static_cast<uint8_t>((reply.reads ? kReads : 0) | (reply.writes ? kWrites : 0) |
                                        (reply.mirrors ? kHasMirrors : 0) |
                                        (reply.clocks ? kHasClocks : 0) |
                                        (reply.sealed.empty() ? 0 : kHasSeals) |
                                        (reply.catching_up ? kIsCatchingUp : 0)));
  PutText(&bytes, reply.message, kReplyTextBytesMax);
  PutText(&bytes, reply.version, kReplyTextBytesMax);
  if (const auto& mirrors = reply.mirrors) {
    PutVarint(&bytes, mirrors->partitions);
    PutVarint(&bytes, mirrors->behind);
    PutVarint(&bytes, mirrors->age_ms);
    PutFixed(&bytes, static_cast<uint8_t>(mirrors->was_complete));
    PutNames(&bytes, reply.mirror_patterns);
  }
  if (reply.clocks) {
    PutVarint(&bytes, reply.clocks->versions_ahead);
    PutVarint(&bytes, reply.clocks->expiry_hold);
    PutVarint(&bytes, reply.index_lag_ms);
  }
  if (!reply.sealed.empty()) PutNames(&bytes, reply.sealed);
  return bytes;
}

std::string Encode(const ReplyHead& head, const Ballot& reply) {
  std::string bytes = BeginReply(head);
  PutBallot(&bytes, reply);
  return bytes;
}

Status Decode(std::string_view bytes, ReplyHead* head, Ballot* reply) {
  FieldReader from = ReadReplyHead(bytes, head);
  if (head->refusal == Refusal::kNone) *reply = from.ReadBallot();
  return from.End();
}

Status Decode(std::string_view bytes, ReplyHead* head, WriteReply* reply) {
  return DecodeReply(bytes, head, [reply](FieldReader* from) {
    reply->outcomes.resize(from->Count(kWriteEntriesMax, 1, "too many outcomes"));
    OutcomeContext context;
    for (EntryOutcome& outcome : reply->outcomes) outcome = ReadOutcome(from, &context);
    reply->holders = ReadHolders(from);
  });
}

Status Decode(std::string_view bytes, ReplyHead* head, StatesReply* reply) {
  return DecodeReply(bytes, head, [reply](FieldReader* from) {
    reply->states.resize(from->Count(kWriteEntriesMax, 1, "too many states"));
    for (Lookup& state : reply->states) state = from->ReadLookup();
    reply->holders = ReadHolders(from);
  });
}

Status Decode(std::string_view bytes, ReplyHead* head, ScanReply* reply) {
  return DecodeReply(bytes, head, [reply](FieldReader* from) {
    const uint8_t flags = from->Flags(kScanEnd | kScanBusy);
    reply->end = (flags & kScanEnd) != 0;
    reply->busy = (flags & kScanBusy) != 0;
    ReadPage(from, &reply->page);
    reply->spent = from->TrailingSteps();
    if (!reply->end && reply->page.empty()) from->Fail("the scan makes no progress");
  });
}

Status Decode(std::string_view bytes, ReplyHead* head, SearchReply* reply) {
  return DecodeReply(bytes, head, [reply](FieldReader* from) {
    auto counts = ReadMatchCounts(from);
    reply->bound = from->Bound();
    reply->ranks.resize(from->Count(kRankedEntriesMax, 3, "too many ranks"));
    for (storage::SortKey& rank : reply->ranks) rank = from->Rank();
    ReadPage(from, &reply->page);
    reply->page.set_counts(std::move(counts));
    reply->spent = from->TrailingSteps();
  });
}

Status Decode(std::string_view bytes, ReplyHead* head, DigestReply* reply) {
  return DecodeReply(bytes, head, [reply](FieldReader* from) {
    reply->digests.resize(from->Count(net::kPartitionsMax, 1, "too many digests"));
    for (Digest& digest : reply->digests) digest = from->ReadDigest();
  });
}

Status Decode(std::string_view bytes, ReplyHead* head, ShardsReply* reply) {
  return DecodeReply(bytes, head, [reply](FieldReader* from) {
    reply->roots.resize(from->Count(kShardsReplyMax, 1, "too many key prefixes"));
    for (std::string& root : reply->roots) root = from->Prefix();
  });
}

Status Decode(std::string_view bytes, ReplyHead* head, StatusReply* reply) {
  FieldReader from = ReadReplyHead(bytes, head);
  if (!from.ok() || head->refusal != Refusal::kNone) return from.End();
  for (uint64_t* number :
       {&reply->words, &reply->bytes, &reply->partitions, &reply->hints, &reply->ring_epoch,
        &reply->uptime_seconds, &reply->streams_left, &reply->requests_per_second}) {
    *number = from.Varint();
  }
  const uint8_t flags = from.Byte();
  reply->reads = (flags & kReads) != 0;
  reply->writes = (flags & kWrites) != 0;
  reply->catching_up = (flags & kIsCatchingUp) != 0;
  reply->message = from.Text(kReplyTextBytesMax);
  reply->version = from.Text(kReplyTextBytesMax);
  if ((flags & kHasMirrors) != 0) {
    reply->mirrors = MirrorStats{from.Varint(), from.Varint(), from.Varint(), from.Bool()};
    reply->mirror_patterns = ReadNames(&from);
  }
  if ((flags & kHasClocks) != 0) {
    reply->clocks = ClockReport{0, from.Varint(), from.Varint()};
    reply->index_lag_ms = from.Varint();
  }
  if ((flags & kHasSeals) != 0) reply->sealed = ReadNames(&from);
  return from.status();
}

}  // namespace trifecta::replication

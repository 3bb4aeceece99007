#include "daemon/replication/mutation.h"

#include <algorithm>
#include <utility>

#include "storage/base/coding.h"
#include "storage/base/key.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// These may precede the fields of MergeSettings.
constexpr char kWholeTagsMark = 'w', kKeptRecordsMark = 'k', kRowMark = 'c', kRevisionMark = 'r';
constexpr char kSearchedAliasesMark = 'a', kNoLeavesMark = 'l';
constexpr char kNamedDetailsMark = 'n';  // always present in protocol 7

}  // namespace

std::vector<std::string_view> KeysOf(Mutations mutations) {
  std::vector<std::string_view> keys;
  keys.reserve(mutations.size());
  for (const Mutation& mutation : mutations) keys.push_back(mutation.key);
  return keys;
}

net::Vocabulary VocabularyOf(Mutations mutations) {
  net::Vocabulary needed;
  for (const Mutation& one : mutations) {
    if (one.keeps != 0) return net::kNewInThisRelease;
    needed.mutation_kinds = std::max(needed.mutation_kinds, static_cast<size_t>(one.kind) + 1);
    // The settings that an update brings along have passed the check when they were set.
    const bool has_body = !one.patch && one.kind != MutationKind::kDerive;
    const ItemView item({}, has_body ? one.value.bytes() : "");
    for (const ItemMember& member : kTaggedMembers) {
      if (one.patch ? one.patch->names[member] : !item.field(member.number).empty())
        needed.item_members = std::max(needed.item_members, member.number);
    }
  }
  return needed;
}

Value MergeSettings::Encode() const {
  std::string bytes;
  PutFixed(&bytes, half_life);
  if (!mapping.splits_tags) bytes.push_back(kWholeTagsMark);
  if (mapping.keeps_records) bytes.push_back(kKeptRecordsMark);
  if (is_row) bytes.push_back(kRowMark);
  bytes.push_back(kNamedDetailsMark);
  if (mapping.search_gives_aliases) bytes.push_back(kSearchedAliasesMark);
  if (!mapping.gives_leaves) bytes.push_back(kNoLeavesMark);
  if (mapping.revision != 0) PutVarint(&bytes.append(1, kRevisionMark), mapping.revision);
  return Value(bytes.append(mapping.fields));
}

MergeSettings MergeSettings::Decode(const Value& value) {
  Decoder from(value.bytes());
  const auto takes = [&from](char mark) {
    return from.rest().starts_with(mark) && !from.Bytes(1).empty();
  };
  MergeSettings settings{from.Fixed<uint32_t>(), {}};
  settings.mapping.splits_tags = !takes(kWholeTagsMark);
  settings.mapping.keeps_records = takes(kKeptRecordsMark);
  settings.is_row = takes(kRowMark);
  takes(kNamedDetailsMark);
  settings.mapping.search_gives_aliases = takes(kSearchedAliasesMark);
  settings.mapping.gives_leaves = !takes(kNoLeavesMark);
  if (takes(kRevisionMark)) settings.mapping.revision = from.Varint();
  settings.mapping.fields = from.rest();
  return settings;
}

Status MutationResult::Rejection() const {
  return {StatusCode::kInvalidItem, StrCat("the patched item is invalid: ", problem.bytes())};
}

Status CheckClientsWait(Mutations mutations) {
  DepartureCheck clients;
  for (const Mutation& one : mutations) {
    if (clients.HasGone(one.client))
      return Status(StatusCode::kUnavailable, "a client closed its connection").WithNothingDone();
  }
  return Status::Ok();
}

Status OutcomeFor(const Status& status, std::span<const MutationResult> results) {
  if (!status.ok() || std::ranges::none_of(results, &MutationResult::is_abandoned)) return status;
  return {StatusCode::kTimeout,
          "a client closed its connection during the write, which may still take effect"};
}

MutationBatch::MutationBatch(std::string_view lead, Mutations mutations) {
  for (Mutation mutation : mutations) {
    mutation.key = TextOf(mutation.key);
    Add(lead, std::move(mutation));
  }
}

void MutationBatch::Reserve(size_t count, size_t key_bytes) {
  mutations_.reserve(count);
  if (key_bytes <= keys_.capacity()) return;
  std::vector<char> larger;
  larger.reserve(key_bytes);
  larger.assign(keys_.begin(), keys_.end());
  for (Mutation& earlier : mutations_) {
    earlier.key = {larger.data() + (earlier.key.data() - keys_.data()), earlier.key.size()};
  }
  keys_ = std::move(larger);
}

void MutationBatch::Add(std::string_view lead, Mutation&& mutation) {
  const size_t begin = keys_.size(), size = lead.size() + mutation.key.size();
  if (begin + size > keys_.capacity()) Reserve(0, 2 * begin + size);
  keys_.insert(keys_.end(), lead.begin(), lead.end());
  keys_.insert(keys_.end(), mutation.key.begin(), mutation.key.end());
  bytes_ += mutation.bytes();
  mutation.key = {keys_.data() + begin, size};
  if (client_ != nullptr) mutation.client = client_;
  mutations_.push_back(std::move(mutation));
}

void MutationBatch::Remove(const std::vector<bool>& removed) {
  size_t kept = 0;
  for (size_t i = 0; i < mutations_.size(); ++i) {
    if (!removed[i]) std::swap(mutations_[kept++], mutations_[i]);
  }
  mutations_.resize(kept);
}

void MutationBatch::Clear() {
  mutations_.clear();
  keys_.clear();
  bytes_ = 0;
}

}  // namespace trifecta::replication

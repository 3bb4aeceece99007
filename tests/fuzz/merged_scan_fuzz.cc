// A search whose replicas answer with pages that the input makes up: it comes to its end, and its
// result is in order and has what was asked for.
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/messages.h"
#include "daemon/search/search_operation.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/search_options.h"

namespace {

using namespace trifecta;               // NOLINT: the target is about nothing else
using namespace trifecta::replication;  // NOLINT

ViewPtr View() {
  static const ViewPtr made = [] {
    auto view = std::make_shared<ClusterView>();
    view->ring = std::make_shared<const net::Ring>(net::SampleRing(3));
    view->self = 1;
    for (const net::Member& member : view->ring->members) {
      view->nodes.push_back({member.number, member.id, member.address, member.zone, true, 0});
    }
    view->Finish();
    return view;
  }();
  return made;
}

class Bytes {
 public:
  Bytes(const uint8_t* data, size_t size) : data_(data), size_(size) {}
  bool empty() const { return size_ == 0; }
  uint8_t Next() {
    if (size_ == 0) return 0;
    --size_;
    return *data_++;
  }

 private:
  const uint8_t* data_;
  size_t size_;
};

// Up to seven short words of few letters, so that they meet.
ScanReply PageOf(Bytes* input) {
  ScanReply reply;
  const uint8_t head = input->Next();
  reply.end = (head & 8) != 0;
  for (int i = head & 7; i > 0; --i) {
    const uint8_t letters = input->Next();
    std::string word = "t";
    for (int shift = 0; shift < 6; shift += 2) word += "abr\0"[letters >> shift & 3];
    word.resize(word.find('\0') == std::string::npos ? word.size() : word.find('\0'));
    reply.page.Add({word, {uint64_t{letters}, 1}, (letters & 128) != 0});
  }
  return reply;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  Bytes input(data, size);
  storage::SearchOptions options;
  const uint8_t how = input.Next();
  options.prefix = (how & 1) != 0 ? "t" : "tr";
  options.order = (how & 2) != 0 ? storage::Order::kDescending : storage::Order::kAscending;
  options.after = (how & 4) != 0 ? "trb" : "";
  options.limit = 1 + (how >> 4);
  SearchOperation search(options, (how & 8) != 0, Consistency::kQuorum, 1'000);
  Actions actions;
  search.Start(View(), 0, &actions);
  std::vector<Call> calls;
  for (int answers = 0; !search.answered(); ++answers) {
    if (answers > 100'000) std::abort();  // in circles
    std::move(actions.calls.begin(), actions.calls.end(), std::back_inserter(calls));
    actions = {};
    if (calls.empty() || input.empty()) {
      search.OnTick(1'000, &actions);
      if (!search.answered()) std::abort();
      break;
    }
    const size_t at = input.Next() % calls.size();
    const uint32_t id = calls[at].id;
    calls.erase(calls.begin() + static_cast<std::ptrdiff_t>(at));
    search.OnReply(id, std::string_view(Encode(ReplyHead(), PageOf(&input))), 1, &actions);
  }
  std::string_view before = options.after;
  for (size_t i = 0; i < search.page().size(); ++i) {
    const std::string_view word = search.page().word(i);
    const bool ascending = options.order == storage::Order::kAscending;
    if (!word.starts_with(options.prefix)) std::abort();
    if (!before.empty() && (ascending ? word <= before : word >= before)) std::abort();
    before = word;
  }
  return 0;
}

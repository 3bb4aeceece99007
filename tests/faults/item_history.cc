#include "tests/faults/item_history.h"

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "storage/base/text.h"
#include "tests/sim/key_order.h"

namespace trifecta::faults {
namespace {

using sim::KeyEvent;

// Written weights are multiples of this, which exceeds the number of increments between two writes.
constexpr uint64_t kWrittenWeightStep = 1'000'000;

class ItemCounters {
 public:
  // What was seen of this write before its acknowledgment may have been replaced by its repetition.
  void AllowTwice(const ItemOperation& write) { final_from_[StrCat(write.begin)] = write.end; }

  void AddRepeat(const ItemOperation& failed, const ItemOperation& repeat) {
    uint64_t& from = void_from_.try_emplace(StrCat(failed.begin), repeat.end).first->second;
    from = std::min(from, repeat.end);
  }

  void AddRequest(const ItemOperation& operation) {
    const bool ok = operation.response.ok();
    if (!ok && !operation.response.unknown()) return;
    const std::string name = StrCat(operation.begin);
    KeyEvent write{KeyEvent::kWrite, operation.begin, ok ? operation.end : KeyEvent::kUnknown,
                   name};
    if (operation.kind == ItemOperation::kWrite || operation.kind == ItemOperation::kRewrite) {
      members_.push_back(write);
      write_of_text_.try_emplace(name);
    }
    if (operation.kind == ItemOperation::kWrite) {
      write.weight = operation.begin * kWrittenWeightStep;
      weights_.push_back(write);
      write_of_text_[name] = name;
    }
    if (!ok) AddUnknown(operation);
  }

  void AddUnknown(const ItemOperation& operation) {
    const KeyEvent unknown{KeyEvent::kIncrement, operation.begin};
    if (operation.kind == ItemOperation::kIncrement) weights_.push_back(unknown);
    if (operation.kind == ItemOperation::kPatch) members_.push_back(unknown);
  }

  // After all requests.
  void AddResponse(const ItemOperation& operation) {
    const CollectionResponse& response = operation.response;
    if (response.failed()) return;
    if (!response.ok()) return violations_.Add(response.description);
    if (operation.kind == ItemOperation::kWrite || operation.kind == ItemOperation::kRewrite)
      return;
    const auto raised_by = [&](ItemOperation::Kind kind) {
      return operation.kind == kind ? KeyEvent::kIncrement : KeyEvent::kRead;
    };
    const uint64_t weight = response.json["weight"].number();
    const std::string write = StrCat(weight / kWrittenWeightStep);
    if (void_from_.contains(write) && operation.begin > void_from_[write])
      violations_.Add("a failed write after its repeat: " + response.description);
    if (operation.begin < final_from_[write]) return AddUnknown(operation);
    weights_.push_back(
        {raised_by(ItemOperation::kIncrement), operation.begin, operation.end, write, weight});
    if (operation.kind == ItemOperation::kIncrement) return;

    const std::string text(response.json["text"].string());
    if (operation.begin < final_from_[text]) return AddUnknown(operation);
    const size_t members = response.json["value"].object().size();
    members_.push_back(
        {raised_by(ItemOperation::kPatch), operation.begin, operation.end, text, members});
    const auto found = write_of_text_.find(text);
    if (found == write_of_text_.end())
      return violations_.Add("a refused write: " + response.description);
    if (!found->second) found->second = write;
    if (found->second != write)
      violations_.Add("one text with the weights of two writes: " + response.description);

    // Between two writes the weight only rises, so it can stand in for time.
    std::vector<KeyEvent>& events = members_by_weight_[write];
    events.push_back({KeyEvent::kRead, weight, weight, text, members});
    events.insert(events.end(), members, {KeyEvent::kIncrement});
  }

  std::string Check() {
    Check("weight", weights_);
    Check("text and value", members_);
    for (const auto& [write, events] : members_by_weight_) Check("in order of weight", events);
    return violations_.Text();
  }

 private:
  void Check(const char* what, std::span<const KeyEvent> events) {
    const std::string violation = sim::CheckKeyOrder(events);
    if (!violation.empty()) violations_.Add(StrCat(what, ": ", violation));
  }

  std::vector<KeyEvent> weights_, members_;
  std::map<std::string, std::vector<KeyEvent>> members_by_weight_;   // by write
  std::map<std::string, std::optional<std::string>> write_of_text_;  // whose weight goes with it
  std::map<std::string, uint64_t> final_from_;                       // by write or rewrite
  std::map<std::string, uint64_t> void_from_;                        // by failed write
  Violations violations_;
};

}  // namespace

CollectionRequest ItemOperation::Request(const std::string& collection, size_t id) const {
  const std::string items = collection + "/items", item = StrCat(items, "/", id);
  if (kind == kLookup) return {"GET", item};
  if (kind == kPatch) return {"PATCH", item, StrCat(R"({"value":{")", begin, R"(":1}})")};
  if (kind == kIncrement) return {"POST", items, StrCat(R"({"id":")", id, R"(","increment":1})")};
  const std::string weight =
      kind == kWrite ? StrCat(R"(,"weight":)", begin * kWrittenWeightStep) : "";
  return {"PUT", item, StrCat(R"({"text":")", begin, R"(")", weight, "}")};
}

std::string CheckItemHistory(std::span<const ItemOperation> history) {
  ItemCounters counters;
  for (const ItemOperation& one : history) {
    const auto races = [&](const ItemOperation& other) {
      return &other != &one && other.kind == ItemOperation::kWrite && other.begin < one.end &&
             (one.begin < other.end || other.response.in_flight);
    };
    const auto disturbs = [&](const ItemOperation& other) {
      return other.is_disturbed && other.begin < one.end && one.begin < other.end;
    };
    if ((one.kind == ItemOperation::kWrite && std::ranges::any_of(history, races)) ||
        (one.kind == ItemOperation::kRewrite && std::ranges::any_of(history, disturbs))) {
      counters.AllowTwice(one);
    }
    if (one.kind != ItemOperation::kWrite || one.response.ok() || one.response.in_flight) continue;
    for (const ItemOperation& repeat : history) {
      if (repeat.kind == one.kind && repeat.begin > one.end && repeat.response.ok())
        counters.AddRepeat(one, repeat);
    }
  }
  for (const ItemOperation& operation : history) counters.AddRequest(operation);
  for (const ItemOperation& operation : history) counters.AddResponse(operation);
  return counters.Check();
}

}  // namespace trifecta::faults

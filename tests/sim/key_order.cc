#include "tests/sim/key_order.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <vector>

#include "storage/base/text.h"

namespace trifecta::sim {
namespace {

struct Lineage {
  std::vector<const KeyEvent*> events;
  uint64_t first_end = KeyEvent::kUnknown, last_begin = 0, written = 0;
};

std::string Shown(const KeyEvent& event) {
  return StrCat("#", event.begin, "..", event.end, " with weight ", event.weight);
}

// `increments`: when those began that may belong to any lineage.
std::string CheckLineage(Lineage lineage, std::vector<uint64_t> increments) {
  for (const KeyEvent* event : lineage.events) {
    if (event->kind == KeyEvent::kIncrement) increments.push_back(event->begin);
  }
  std::ranges::sort(increments);
  // The only order that can be right.
  std::ranges::sort(lineage.events, {}, [](const KeyEvent* event) {
    return std::tuple(event->weight, event->kind, event->begin);
  });
  const KeyEvent* latest = lineage.events.front();
  uint64_t weight = lineage.written;
  for (const KeyEvent* event : lineage.events) {
    if (event->weight < weight + (event->kind == KeyEvent::kIncrement ? 1 : 0)) {
      return StrCat("a change is lost: ", Shown(*event), " follows weight ", weight);
    }
    if (event->end < latest->begin) return StrCat(Shown(*latest), " misses ", Shown(*event));
    const auto begun = std::ranges::upper_bound(increments, event->end) - increments.begin();
    if (event->weight > lineage.written + static_cast<uint64_t>(begun)) {
      return StrCat("an increment counts twice: ", Shown(*event));
    }
    weight = event->weight;
    if (event->begin > latest->begin) latest = event;
  }
  return "";
}

}  // namespace

std::string CheckKeyOrder(std::span<const KeyEvent> events) {
  std::map<std::string, Lineage> lineages;
  std::vector<uint64_t> increments;
  for (const KeyEvent& event : events) {
    if (!event.lineage) {
      increments.push_back(event.begin);
      continue;
    }
    Lineage& lineage = lineages[*event.lineage];
    lineage.events.push_back(&event);
    lineage.first_end = std::min(lineage.first_end, event.end);
    lineage.last_begin = std::max(lineage.last_begin, event.begin);
    if (event.kind == KeyEvent::kWrite) lineage.written = event.weight;
  }
  for (const auto& [name, one] : lineages) {
    if (std::string fault = CheckLineage(one, increments); !fault.empty()) return fault;
    for (const auto& [other_name, other] : lineages) {
      if (&one == &other || one.first_end >= other.last_begin || other.first_end >= one.last_begin)
        continue;
      return StrCat("each of ", name, " and ", other_name, " precedes the other: #", one.first_end,
                    " < #", other.last_begin, " and #", other.first_end, " < #", one.last_begin);
    }
  }
  return "";
}

}  // namespace trifecta::sim

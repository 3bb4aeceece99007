#include "net/request_trace.h"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <utility>

#include "storage/base/random.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

constexpr size_t kMadeIdBytes = 12;

bool MayStandInId(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view("-_.:+/=@").find(c) != std::string_view::npos;
}

// "1.302": milliseconds to the microsecond.
void AppendMilliseconds(RequestTrace::Duration duration, std::string* to) {
  const auto micros = std::chrono::duration_cast<std::chrono::microseconds>(duration).count();
  StrAppend(to, micros / 1'000);
  const std::string fraction = std::to_string(1'000 + micros % 1'000);
  to->append(1, '.').append(fraction, 1);
}

}  // namespace

bool IsRequestId(std::string_view text) {
  return !text.empty() && text.size() <= kRequestIdBytesMax &&
         std::all_of(text.begin(), text.end(), MayStandInId);
}

void MakeRequestId(std::string* id) {
  static std::atomic<uint64_t> next{RandomSeed()};
  uint64_t number = next.fetch_add(1, std::memory_order_relaxed);
  char digits[kMadeIdBytes];
  for (size_t i = kMadeIdBytes; i-- > 0; number >>= 4) digits[i] = "0123456789abcdef"[number & 15];
  id->assign(digits, kMadeIdBytes);
}

void RequestTrace::Add(TracedCall call) {
  if (calls.size() < kTracedCallsMax) {
    calls.push_back(std::move(call));
    return;
  }
  const auto shortest =
      std::min_element(calls.begin(), calls.end(),
                       [](const auto& a, const auto& b) { return a.duration < b.duration; });
  if (shortest->duration < call.duration) *shortest = std::move(call);
}

void RequestTrace::Clear() {
  id.clear();
  queue = store = Duration(0);
  calls.clear();
  wanted = false;
  staleness.reset();
}

std::string ServerTiming(const RequestTrace& trace, RequestTrace::Duration total) {
  std::string value = "queue;dur=";
  AppendMilliseconds(trace.queue, &value);
  value += ", store;dur=";
  AppendMilliseconds(trace.store, &value);
  for (const TracedCall& call : trace.calls) {
    value += ", peer;dur=";
    AppendMilliseconds(call.duration, &value);
    value += StrCat(";desc=\"", call.peer, " ", call.result, "\"");
  }
  value += ", total;dur=";
  AppendMilliseconds(total, &value);
  return value;
}

}  // namespace trifecta::net

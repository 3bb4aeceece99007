#include "daemon/api/visitors/visitor_limits.h"

#include <chrono>
#include <functional>
#include <string>
#include <utility>

#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

constexpr std::string_view kClickTableFull = "this node is receiving too many clicks";

net::Response RateLimited(std::string_view cause, std::chrono::nanoseconds wait) {
  net::Response response =
      net::ProblemResponse(429, "rate_limited", StrCat(cause, "; retry later"));
  response.headers = {
      {"Retry-After", StrCat(std::chrono::ceil<std::chrono::seconds>(wait).count())}};
  return response;
}

}  // namespace

VisitorLimits::VisitorLimits(trifecta::Clock* clock, Logger* logger, size_t entries_max)
    : clock_(clock),
      logger_(logger),
      searches_(std::chrono::seconds(1), entries_max),
      click_requests_(std::chrono::minutes(1), entries_max),
      clicks_(std::chrono::minutes(1), entries_max) {}

void VisitorLimits::Configure(unsigned search_key_rate, std::chrono::milliseconds search_budget,
                              std::vector<net::IpNetwork> trusted_proxies) {
  const MutexLock lock(&mutex_);
  search_key_rate_ = search_key_rate;
  search_budget_ = search_budget;
  trusted_proxies_ = std::move(trusted_proxies);
}

net::ClientId VisitorLimits::ClientOf(const net::Request& request) {
  const std::string forwarded_for = net::HeaderList(request.headers, "x-forwarded-for");
  if (forwarded_for.empty() && net::IsInNetworks(request.remote, trusted_proxies_) &&
      clock_->Monotonic() >= next_warning_) {
    next_warning_ = clock_->Monotonic() + std::chrono::hours(1);
    logger_->Warning(
        StrCat("trusted proxy ", request.remote,
               " sent no X-Forwarded-For: its visitors count as one, and can claim any address; "
               "make it append that header, or remove it from trusted_proxies"));
  }
  return net::IdentifyClient(request.remote, forwarded_for, trusted_proxies_);
}

net::ClientId VisitorLimits::AddressOf(const net::Request& request) {
  const std::string forwarded_for = net::HeaderList(request.headers, "x-forwarded-for");
  if (forwarded_for.empty()) return net::IdentifyClient(request.remote, {}, {});
  const MutexLock lock(&mutex_);
  return net::IdentifyClient(request.remote, forwarded_for, trusted_proxies_);
}

bool VisitorLimits::AdmitSearches(const net::Request& request, size_t count,
                                  net::Response* response) {
  const unsigned rate = search_key_rate_;
  if (rate == 0 || !request.grant->is_search_key) return true;
  if (count > rate) {
    *response = net::ResponseFor(InvalidArgument(
        StrCat("the request has ", count, " searches, but search_key_rate allows only ", rate,
               " per second; send fewer in one request, or raise that setting")));
    return false;
  }
  const MutexLock lock(&mutex_);
  const auto now = clock_->Monotonic();
  WindowCounter::Window* const window = searches_.Find(ClientOf(request), now);
  if (window == nullptr) return true;
  if (window->count + count <= rate) {
    window->count += count;
    return true;
  }
  *response = RateLimited(
      StrCat("more than ", rate, " searches per second from this address (search_key_rate)"),
      window->end - now);
  return false;
}

bool VisitorLimits::AdmitClickRequest(const net::Request& request, net::Response* response) {
  const MutexLock lock(&mutex_);
  const auto now = clock_->Monotonic();
  WindowCounter::Window* const window = click_requests_.Find(ClientOf(request), now);
  if (window == nullptr) {
    ++limited_clicks_;
    *response = RateLimited(kClickTableFull, click_requests_.oldest_end() - now);
    return false;
  }
  if (++window->count <= kClickRequestsPerMinute) return true;
  ++limited_clicks_;
  *response = RateLimited(
      StrCat("more than ", kClickRequestsPerMinute, " clicks per minute from this address"),
      window->end - now);
  return false;
}

uint64_t VisitorLimits::ClickOf(const net::Request& request, std::string_view collection,
                                std::string_view id) {
  const MutexLock lock(&mutex_);
  return std::hash<std::string>()(StrCat(ClientOf(request), "/", collection, "/", id));
}

bool VisitorLimits::AdmitClick(uint64_t click, net::Response* response) {
  const MutexLock lock(&mutex_);
  const auto now = clock_->Monotonic();
  WindowCounter::Window* const window = clicks_.Find(click, now);
  if (window == nullptr) {
    ++limited_clicks_;
    *response = RateLimited(kClickTableFull, clicks_.oldest_end() - now);
    return false;
  }
  if (++window->count == 1) return true;
  ++repeated_clicks_;
  response->status = 204;
  return false;
}

void VisitorLimits::ForgetClick(uint64_t click) {
  const MutexLock lock(&mutex_);
  if (auto* const window = clicks_.Find(click, clock_->Monotonic())) window->count = 0;
}

}  // namespace trifecta::daemon

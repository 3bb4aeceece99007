// Results and errors in the shapes that Algolia's clients expect.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "daemon/algolia/request.h"
#include "daemon/api/search/visible_result.h"
#include "net/http/http.h"

namespace trifecta::daemon::algolia {

// Of all hits of a request. Highlights can be hundreds of times as long as their strings.
inline constexpr size_t kHitBytesMax = size_t{32} << 20;

// Appends the result of `query.search`. `now` is in milliseconds since 1970. The searches of a
// request add to one `hit_bytes`, and fail with kInvalidArgument once it exceeds kHitBytesMax.
// kTimeout if the plan's deadline or budget ends first.
Status AppendResult(const Query& query, const VisibleResult& result, uint64_t now,
                    std::chrono::milliseconds took, std::atomic<size_t>* hit_bytes,
                    std::string* body);

// With the statuses and words that Algolia's clients expect.
net::Response ProblemOf(const Status& status, bool is_write);

// For net::HttpServerOptions::routed_path. Clients append a suffix to the application ID to get a
// host, so the ID "db.example:8000/" puts that suffix before the path.
std::string_view WithoutHostSuffix(std::string_view path);

// For net::HttpServerOptions::rewrite_error. Under Algolia's path it turns a problem document,
// whichever layer made it, into {"message":"...","status":403}.
void RewriteError(std::string_view path, net::Response* error);

}  // namespace trifecta::daemon::algolia

// Which names this node answers to, and which web pages may use it.
//
// Whoever opens a web page lets it send requests to the daemon on the same machine. A browser says
// which page asks (`Origin`, `Sec-Fetch-Site`), but a page may have its own name point to
// 127.0.0.1, and is then of the same origin as the daemon: DNS rebinding. What gives such a page
// away is the name in `Host`, so a node that asks for no token answers to names that it knows only.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "net/http/http_head.h"

namespace trifecta::daemon {

// Filled in before the server answers, and not changed afterwards: then any thread may ask.
class SiteRules {
 public:
  // `host` without a port, in any case, or a pattern (net/api/host_pattern.h).
  void AllowHost(std::string_view host);
  // `origin` as browsers send it, "https://shop.example", or a pattern. Its host is allowed, too;
  // "*" has none.
  void AllowOrigin(std::string_view origin);

  // Whether a request may be addressed to `authority`, the value of `Host`: an address, localhost,
  // or a host that was allowed, each with any port. "" is HTTP/1.0, which no browser speaks.
  bool KnowsHost(std::string_view authority) const;

  // Whether it comes from a web page that may not change anything: neither one of this server's
  // own, which the browser vouches for, nor one of an allowed origin.
  bool IsForeignPage(const net::HttpHead& head) const;

  // The same for what may not be read, either: a frame, a picture or a link that is fetched ahead
  // tells its page whether there is an answer. A link that somebody follows shows that to him
  // alone.
  bool IsReadByForeignPage(const net::HttpHead& head) const;

  // Whether a browser sent it, for whichever page.
  static bool IsFromBrowser(const net::HttpHead& head);

  // The header lines, each with CR LF in front of it, by which a browser keeps the answer from a
  // page that embeds it. Over plain HTTP browsers say which page asks only to loopback addresses,
  // so that IsReadByForeignPage cannot tell. `is_public`: any page may load it, though not in a
  // frame.
  static std::string_view EmbeddingHeaders(const net::HttpHead& head, bool is_public);

  // The header lines of that form that let pages of allowed origins read the
  // answer, and after OPTIONS send the request.
  std::string CorsHeaders(const net::HttpHead& head) const;

 private:
  bool AllowsOrigin(std::string_view origin) const;

  std::vector<std::string> hosts_;    // in lower case
  std::vector<std::string> origins_;  // in lower case
};

}  // namespace trifecta::daemon

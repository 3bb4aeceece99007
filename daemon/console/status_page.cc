// The status page at "/": one HTML document that loads nothing from elsewhere.
//
// A browser cannot send a token with its first request. So the page itself is open, and shows the
// cluster only to those who have the token; its script asks for the token and for the rest. What it
// is made of is in daemon/console/page.
#include <cstdio>
#include <random>
#include <utility>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/admin/cluster_verdict.h"
#include "daemon/api/readiness.h"
#include "daemon/api/routes.h"
#include "daemon/console/status_page_files.h"
#include "storage/base/html.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

using Values = std::vector<std::pair<std::string_view, std::string>>;

std::string Escaped(std::string_view text) {
  std::string html;
  AppendHtmlEscaped(&html, text);
  return html;
}

// 128 random bits: what our own style and script have and nothing injected can.
std::string Nonce() {
  std::random_device random;
  char digits[33];
  std::snprintf(digits, sizeof digits, "%08x%08x%08x%08x", random(), random(), random(), random());
  return digits;
}

// The template with each {{name}} replaced by its value; a name without one becomes nothing.
std::string Fill(std::string_view html, const Values& values) {
  std::string page;
  while (true) {
    const size_t open = html.find("{{");
    page.append(html.substr(0, open));
    if (open == std::string_view::npos) return page;
    const size_t close = html.find("}}", open);
    const std::string_view name = html.substr(open + 2, close - open - 2);
    for (const auto& [key, value] : values) {
      if (key == name) page.append(value);
    }
    html.remove_prefix(close + 2);
  }
}

// What this node knows without asking the others: the page must come at once, even where one of
// them hangs. Who is alive counts as well.
ClusterSnapshot KnownHere(const ApiContext& context) {
  ClusterSnapshot cluster = context.members->LocalSnapshot();
  for (NodeSnapshot& node : cluster.nodes) {
    if (!node.status && node.liveness == net::Liveness::kAlive) node.status.emplace();
  }
  return cluster;
}

std::string RowFor(const net::Ring& ring, const NodeSnapshot& node) {
  char share[16];
  std::snprintf(share, sizeof share, "%.1f%%", 100 * ShareOf(ring, node.member.number));
  const std::string state = StateOf(node);
  const std::string_view kind = !node.answers() ? "away" : state == "up" ? "" : "changing";
  const std::pair<std::string, std::string> cells[] = {
      {"zone", node.member.zone.empty() ? "-" : Escaped(node.member.zone)},
      {StrCat("state ", kind), state},
      {"number share", share},
      {"number clock", "-"},
      {"picture", node.member.is_search_node() ? "search node" : ""}};
  std::string row = StrCat("<tr role=\"row\"><th role=\"rowheader\" scope=\"row\">",
                           Escaped(node.member.address), "</th>");
  for (const auto& [name, text] : cells) {
    row += StrCat("<td role=\"cell\" class=\"", name, "\">", text, "</td>");
  }
  return row + "</tr>\n";
}

// What is shown only to those who may use the API; the script keeps it up to date.
void AppendCluster(const ApiContext& context, Values* values) {
  const ClusterSnapshot cluster = KnownHere(context);
  const ClusterHealth health = HealthOf(cluster);
  const ClusterVerdict verdict = VerdictOn(cluster, health);
  values->emplace_back("health", health.healthy ? "healthy" : "degraded");
  values->emplace_back("state", Escaped(verdict.state));
  values->emplace_back("next", Escaped(verdict.next_step));
  values->emplace_back("spare", Escaped(verdict.spare));
  std::string notes, rows;
  for (const std::string& note : health.notes) notes += StrCat("<li>", Escaped(note), "</li>");
  for (const NodeSnapshot& node : cluster.nodes) rows += RowFor(*cluster.ring, node);
  values->emplace_back("notes", std::move(notes));
  values->emplace_back("nodes", std::move(rows));
}

void StatusPage(const ApiContext& context, const net::Request& request, net::Response& response) {
  const std::string nonce = Nonce();
  Values values = {{"nonce", nonce},
                   {"cluster", Escaped(context.cluster)},
                   {"version", Escaped(context.version)},
                   {"style", std::string(kStatusPageStyle)},
                   {"views", std::string(kCollectionPageHtml)},
                   {"component-script", std::string(kSearchComponentScript)},
                   {"page-script", std::string(kStatusPageScript)}};
  const Status ready = context.readiness->Check();
  const bool locked = context.token != nullptr &&
                      context.token->Judge(request.Header("authorization"), Right::kRead) !=
                          AccessToken::Verdict::kAllowed;
  if (locked) {
    values.emplace_back("health", "locked");
    values.emplace_back("state", "this cluster requires an access token");
    values.emplace_back("hidden", "hidden");
  } else if (!ready.ok()) {
    values.emplace_back("health", "starting");
    values.emplace_back("state", Escaped(ready.message()));
  } else {
    AppendCluster(context, &values);
  }
  response.body = Fill(kStatusPageHtml, values);
  response.content_type = "text/html; charset=utf-8";
  response.headers = {
      {"Content-Security-Policy",
       StrCat("default-src 'none'; script-src 'nonce-", nonce, "'; style-src 'nonce-", nonce,
              "'; connect-src 'self'; img-src data: http: https:; form-action 'self'; base-uri "
              "'none'; "
              "frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'")},
      {"X-Content-Type-Options", "nosniff"},
      {"Referrer-Policy", "no-referrer"},
      {"Cache-Control", "no-cache"}};
}

// The <trifecta-search> element, for other sites' pages. AnswerHeaders lets any origin load it.
void SearchComponent(const ApiContext&, const net::Request&, net::Response& response) {
  response.body = kSearchComponentScript;
  response.content_type = "text/javascript; charset=utf-8";
  response.headers = {{"Cache-Control", "public, max-age=3600"}};
}

void SearchComponentTypes(const ApiContext&, const net::Request&, net::Response& response) {
  response.body = kSearchComponentTypes;
  response.content_type = "text/plain; charset=utf-8";
}

void ConsoleManual(const ApiContext&, const net::Request&, net::Response& response) {
  response.body = kConsoleManual;
  response.content_type = "text/plain; charset=utf-8";
}

}  // namespace

std::vector<ApiRoute> StatusPageRoutes() {
  ApiRoute page{"GET", "/", StatusPage, {}};
  page.gated = false;
  ApiRoute component{"GET", kSearchComponentPath, SearchComponent, {}};
  component.gated = false;
  component.any_host = true;
  ApiRoute types{"GET", "/trifecta-search.d.ts", SearchComponentTypes, {}};
  types.gated = false;
  types.any_host = true;
  ApiRoute manual{"GET", "/console.md", ConsoleManual, {}};
  manual.gated = false;
  return {page, component, types, manual};
}

}  // namespace trifecta::daemon

// Every word that begins with a prefix, streamed in order, with its weight if that is asked for.
#include <algorithm>
#include <charconv>
#include <memory>
#include <utility>

#include "daemon/api/collection_request.h"
#include "daemon/api/current_weight.h"
#include "daemon/api/entry_pages.h"
#include "daemon/api/hidden_by.h"
#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
#include "daemon/collections/block_list.h"
#include "storage/base/ascii.h"
#include "storage/base/clock.h"
#include "storage/base/remembered.h"
#include "storage/base/text.h"
#include "storage/record/entry_json.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;

// A page is a read of its own, with the time that an ordinary request has.
constexpr std::chrono::seconds kPageTime{10};

enum class ExportFormat { kLines, kNdjson };

// How much a client wants a media type (RFC 9110, section 12.5.1): the q of the most specific range
// that covers it, 0 when none does. An alias is less specific than the type, more than a wildcard.
double QualityOf(std::string_view accept, std::string_view type,
                 std::initializer_list<std::string_view> aliases = {}) {
  const std::string family = StrCat(type.substr(0, type.find('/')), "/*");
  const auto specificity_of = [&](std::string_view name) {
    if (name == type) return 4;
    if (std::find(aliases.begin(), aliases.end(), name) != aliases.end()) return 3;
    return name == family ? 2 : name == "*/*" ? 1 : 0;
  };
  std::pair<int, double> best{0, 0};  // specificity and quality
  for (const std::string& range : SplitAtCommas(accept)) {
    const int specificity = specificity_of(MediaType(range));
    if (specificity == 0) continue;
    double quality = 1;
    if (const std::string q = MediaTypeParameter(range, "q"); !q.empty()) {
      std::from_chars(q.data(), q.data() + q.size(), quality);
    }
    best = std::max(best, {specificity, quality});
  }
  return best.second;
}

// The format the client likes best, lines at a draw; nothing when it takes neither.
std::optional<ExportFormat> Negotiate(std::string_view accept) {
  if (accept.empty()) return ExportFormat::kLines;
  const double lines = QualityOf(accept, "text/plain");
  const double ndjson =
      QualityOf(accept, "application/x-ndjson", {"application/ndjson", "application/jsonl"});
  if (lines <= 0 && ndjson <= 0) return std::nullopt;
  return ndjson > lines ? ExportFormat::kNdjson : ExportFormat::kLines;
}

// What an export lists.
struct ExportParts {
  bool weights = false, raw_weights = false, records = false;
  bool blocked = false;    // the blocks instead of the words
  bool hidden_by = false;  // that member of each item, if the collection hides anything
};

// Goes through the words a page at a time. Holds nothing of the store between two pages.
class Export {
 public:
  Export(const ApiContext& context, Scope scope, EntryFilter filter, std::string_view after,
         ExportParts parts, const CallOptions& options, ExportFormat format)
      : context_(context),
        scope_(std::move(scope)),
        filter_(std::move(filter)),
        parts_(parts),
        options_(options),
        format_(format),
        after_(after),
        pager_(context.coordinator, scope_, filter_, after) {}

  Status ReadPage() {
    const CallOptions options = options_.ForPart(kPageTime);
    Result<storage::Page> page = parts_.blocked
                                     ? ReadBlocks(options)
                                     : pager_.Next(format_ == ExportFormat::kNdjson, options);
    if (!page.ok()) return page.status();
    TRIFECTA_RETURN_IF_ERROR(context_.coordinator->collections().Confirm(&scope_, options));
    page_ = std::move(*page);
    if (parts_.hidden_by) hidden_by_ = HiddenByOf(scope_.record);
    if (!page_.empty()) after_ = TextOf(page_.word(page_.size() - 1));
    return Status::Ok();
  }

  // Writes the page that was read, then the rest.
  bool Stream(net::BodyWriter& out) {
    std::string chunk;
    while (!page_.empty()) {
      chunk.clear();
      const uint64_t now = context_.clock->WallMilliseconds();
      for (size_t i = 0; i < page_.size(); ++i) AppendLine(page_.entry(i), now, &chunk);
      if (!out.Write(chunk)) return false;
      count_ += page_.size();
      if (pager_.has_ended()) break;
      if (const Status read = ReadPage(); !read.ok()) {
        context_.logger->Warning(
            StrCat("export aborted after ", Shown(after_), ": ", read.message()));
        return false;
      }
    }
    // Proxies hide that a stream was cut; this line says that it was not.
    if (format_ == ExportFormat::kLines) return true;
    return out.Write(StrCat(R"({"end":true,"count":)", count_, "}\n"));
  }

 private:
  // Only an empty page is the last.
  Result<storage::Page> ReadBlocks(const CallOptions& options) const {
    if (!filter_.tags.empty()) return InvalidArgument("blocks have no tags; omit tag or blocked");
    return BlockList(context_.coordinator, scope_.lead, options)
        .List(filter_.prefix, after_, kEntriesPerPage);
  }

  void AppendMembers(const Entry& entry, uint64_t now, std::string* to) const {
    const std::string_view name = TextOf(entry.word);
    const bool is_absent = parts_.blocked && IsRememberedAbsence(entry.value);
    if (scope_.settings.type == CollectionType::kWords) {
      AppendJsonString(&to->append(R"("word":)"), name);
      if (is_absent) return;
      if (parts_.weights) StrAppend(to, R"(,"weight":)", entry.weight);
      AppendWordMembers(to, entry.value);
    } else if (is_absent || (parts_.blocked && entry.value.empty())) {
      AppendJsonString(&to->append(R"("id":)"), name);
    } else {
      const ItemView item(name, entry.value.bytes());
      AppendItemMembers(to, item, parts_.raw_weights ? entry.weight : CurrentWeight(entry, now));
      parts_.records ? AppendRecordMembers(to, item) : AppendSearchedOrigin(to, item);
      if (!hidden_by_.empty()) StrAppend(to, ",\"", kHiddenByName, "\":", hidden_by_);
    }
  }

  void AppendLine(const Entry& entry, uint64_t now, std::string* to) const {
    if (format_ == ExportFormat::kLines) {
      to->append(TextOf(entry.word));
      if (parts_.weights) to->append(StrCat("\t", entry.weight));
    } else {
      to->push_back('{');
      AppendMembers(entry, now, to);
      if (parts_.blocked) to->append(R"(,"blocked":true)");
      to->push_back('}');
    }
    to->push_back('\n');
  }

  const ApiContext& context_;
  Scope scope_;
  const EntryFilter filter_;
  const ExportParts parts_;
  const CallOptions options_;  // the deadline is that of the whole export
  const ExportFormat format_;
  std::string after_, hidden_by_;
  EntryPager pager_;    // unless it lists blocks
  uint64_t count_ = 0;  // words written
  storage::Page page_;
};

void RunExport(const ApiContext& context, const Request& request, Response& response) {
  const Result<EntryFilter> filter = EntryFilter::Of(request);
  Result<CallOptions> options = CallOptionsOf(request);
  const Result<std::string_view> after = PrefixParameter(request, "after");
  const Result<CollectionRef> collection = CollectionOf(request);
  ExportParts parts;
  if (Refuses(&response, collection.status(), filter.status(), after.status(),
              ParseFlagParameter(request, "weights", &parts.weights),
              ParseFlagParameter(request, "raw_weights", &parts.raw_weights),
              ParseFlagParameter(request, "blocked", &parts.blocked),
              ParseFlagParameter(request, "records", &parts.records), options.status())) {
    return;
  }
  Result<Scope> scope = context.coordinator->collections().ResolveAndWait(
      *collection, Access::kInspect, options->ForPart(kPageTime));
  if (Refuses(&response, scope.status())) return;
  // A header, because nodes refuse the parameters that they do not know.
  if (const std::string_view repairs = request.Header("trifecta-repair"); !repairs.empty())
    options->repairs = repairs == "deletions" ? Repairs::kDeletions : Repairs::kAll;
  const std::optional<ExportFormat> format =
      scope->settings.type == CollectionType::kItems
          ? ExportFormat::kNdjson
          : Negotiate(net::HeaderList(request.headers, "accept"));
  if (!format) {
    response =
        net::ProblemResponse(406, "not_acceptable",
                             "no acceptable format: Accept must allow text/plain (one word per "
                             "line) or application/x-ndjson (one {\"word\":...} per line)");
    response.headers.emplace_back("Vary", "Accept");
    return;
  }
  const std::string generation =
      scope->name.empty() ? "" : replication::GenerationToken(scope->name, scope->generation);
  parts.hidden_by = context.coordinator->protocol() > net::kProtocolFloor &&
                    request.Header("prefer") != "return=minimal";
  auto words = std::make_shared<Export>(context, std::move(*scope), *filter, *after, parts,
                                        *options, *format);
  // The first page before the answer begins: what cannot be read at all gets a status that says so.
  if (Refuses(&response, words->ReadPage())) return;
  response.headers.emplace_back("Vary", "Accept");
  // Lets a client resume an export that was cut without mixing two generations.
  if (!generation.empty()) response.headers.emplace_back("Trifecta-Generation", generation);
  response.content_type =
      *format == ExportFormat::kLines ? "text/plain; charset=utf-8" : "application/x-ndjson";
  response.stream = [words](net::BodyWriter& out) { return words->Stream(out); };
}

}  // namespace

std::vector<ApiRoute> ExportRoutes() {
  const ApiRoute route{"GET",
                       "/api/v1/export",
                       RunExport,
                       {"q", "after", "weights", "raw_weights", "blocked", "consistency"},
                       net::Lane::kStream};
  ApiRoute named = InCollection(route, "/api/v1/collections/*/export");
  named.parameters.insert(named.parameters.end(), {"tag", "records"});
  return {route, named};
}

}  // namespace trifecta::daemon

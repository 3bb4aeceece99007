#include <algorithm>
#include <iomanip>
#include <sstream>

#include "cmd/cli/command.h"
#include "cmd/tag_option.h"
#include "cmd/word_hints.h"
#include "net/api/search_parameters.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"

namespace trifecta::cmd {
namespace {

void AddContextOptions(Context& context, net::SearchRequest* request) {
  for (const net::ContextParameter& parameter : net::kContextParameters) {
    const std::string_view option = parameter.flag.substr(2);
    if (!context.arguments().Has(option)) continue;
    std::vector<std::string> values = parameter.placeholder.empty()
                                          ? std::vector<std::string>{"true"}
                                          : context.arguments().Values(option);
    if (parameter.most == 1) values = {values.back()};
    for (std::string& value : values) {
      if (parameter.kind == net::ContextParameter::kTag) {
        const size_t end = parameter.name == "boost" ? value.rfind(':') : value.size();
        value.replace(0, end, TagsAsStored(context, {value.substr(0, end)}, false)[0]);
      }
      request->context.emplace_back(parameter.name, std::move(value));
    }
  }
}

// "850 m", "3.2 km" or "504 km".
std::string ReadableDistance(uint64_t meters) {
  if (meters < 1000) return StrCat(meters, " m");
  const uint64_t tenths = (meters + 50) / 100;
  return tenths < 100 ? StrCat(tenths / 10, '.', tenths % 10, " km")
                      : Thousands((meters + 500) / 1000) + " km";
}

// The word of a ranked cursor, WEIGHT:WORD; nothing for other text.
std::optional<std::string_view> WordOfRankedCursor(std::string_view cursor) {
  const size_t colon = cursor.find(':');
  if (colon == std::string_view::npos || !ParseWeight(cursor.substr(0, colon)).ok()) return {};
  return cursor.substr(colon + 1);
}

// For a terminal: the text, then the alias if that is what matched, with the matches in bold,
// and the terms that it lacks.
std::string Highlighted(const Output& out, const std::string& text, const net::FoundItem& item) {
  std::string plain, shown;
  for (size_t i = 0; i < item.matched.size(); ++i) {
    plain += item.matched[i];
    shown += i % 2 == 1 ? out.Colour(Escaped(item.matched[i]), "1") : Escaped(item.matched[i]);
  }
  if (plain != text)
    shown = plain.empty() ? Escaped(text) : StrCat(Escaped(text), " (", shown, ")");
  if (item.is_pinned) shown += out.Colour("  [pinned]", "2");
  if (item.missing.empty()) return shown;
  return shown + out.Colour(StrCat("  [missing: ", Escaped(StrJoin(item.missing, " ")), "]"), "2");
}

// An explanation's scalar.
std::string ExplainedValue(const JsonValue& value) {
  if (!value.string().empty()) return Escaped(value.string());
  if (std::holds_alternative<bool>(value.value_)) return value.boolean() ? "true" : "false";
  return (std::ostringstream() << std::setprecision(9) << value.real()).str();
}

// Indented lines: one per term, and one for the item.
std::string Explanation(const JsonValue& explain) {
  std::string text;
  for (const JsonValue& term : explain["terms"].array()) {
    StrAppend(&text, "  ", ExplainedValue(term["term"]), ": ", ExplainedValue(term["match"]));
    if (!term["text"].string().empty()) StrAppend(&text, " ", Quoted(term["text"].string()));
    if (!term["in"].is_null())
      StrAppend(&text, " in ", ExplainedValue(term[term["field"].is_null() ? "in" : "field"]));
    StrAppend(&text, ", cost ", ExplainedValue(term["exact_cost"]), "\n");
  }
  StrAppend(&text, "  total cost ", ExplainedValue(explain["exact_cost"]));
  if (!explain["strength"].is_null()) StrAppend(&text, ", ", ExplainedValue(explain["strength"]));
  if (explain["exact_name"].boolean()) text += ", exact name";
  for (const auto& [name, factor] : explain["factors"].object()) {
    StrAppend(&text, ", ", Escaped(name), " x", ExplainedValue(factor));
  }
  return text;
}

// Prints pages as they come, so that memory stays flat however many words there are.
class Search {
 public:
  Search(Context* context, uint64_t limit)
      : context_(*context), out_(context->out()), left_(limit) {
    const Arguments& arguments = context->arguments();
    request_.prefix = StrJoin(arguments.positional, " ");
    ids_ = arguments.Has("ids");
    request_.after = arguments.Value("after");
    request_.order = arguments.Has("desc") ? "desc" : arguments.Value("order");
    request_.delimiter = arguments.Value("delimiter");
    request_.fold = arguments.Has("fold");
    request_.typos = arguments.Value("typos");
    request_.ranking = arguments.Value("ranking");
    request_.match = arguments.Value("match");
    request_.tolerance = arguments.Value("tolerance");
    request_.explain = arguments.Has("explain");
    request_.is_logged = !arguments.Has("no-log");
    request_.visitor = arguments.Value("visitor");
    request_.weights = arguments.Has("weights");
    request_.values = arguments.Has("values");
    terminator_ = arguments.Has("null") ? '\0' : '\n';
  }

  int Run() {
    const auto is_pasted_space = [](char c) { return c >= '\t' && c <= '\r'; };
    std::string_view after = WordOfRankedCursor(request_.after).value_or(request_.after);
    if (!ValidatePrefix(after).ok() || std::ranges::any_of(request_.prefix, is_pasted_space)) {
      const Result<bool> items = context_.HoldsItems();
      if (!items.ok()) return context_.FailCall();
      if (*items) {  // their cursors are opaque
        after = {};
        std::ranges::replace_if(request_.prefix, is_pasted_space, ' ');
      }
    }
    for (const std::string_view text : {std::string_view(request_.prefix), after}) {
      if (Status valid = ValidatePrefix(text); !valid.ok()) {
        return context_.FailWord(text, valid);
      }
    }
    request_.tags = TagsAsStored(context_);
    AddContextOptions(context_, &request_);
    uint64_t offset = ParseDecimal<uint64_t>(context_.arguments().Value("offset")).value_or(0);
    // A ranked page repeats work of the earlier ones, so pages grow until one is too long.
    constexpr uint64_t kGrowth = 10;
    for (uint64_t most = net::kLaterPageLimitMax; more_ && left_ > 0;) {
      // The node refuses an offset beyond that.
      const uint64_t first = net::kSearchLimitMax - std::min(offset, net::kSearchLimitMax - 1);
      request_.limit = std::min({left_, most, begun_ ? kGrowth * request_.limit : first});
      auto page = context_.client().Search(request_);
      // No node and no client refuses so few of the largest entries.
      constexpr uint64_t kFewEntries = 100;
      if (const net::Problem& problem = context_.client().problem();
          !page.ok() && request_.limit > kFewEntries &&
          (problem.code == "response_too_large" || problem.http_status == 400 ||
           (problem.http_status != 0 && request_.limit > net::kSearchLimitMax))) {
        most = std::max(request_.limit / kGrowth, kFewEntries);
        continue;
      }
      offset = 0;
      if (!page.ok()) return context_.FailCall();
      if (!Print(*page)) return kExitPipeClosed;
      if (page->words.size() < request_.limit)
        most = std::clamp<uint64_t>(net::kSearchLimitMax, page->words.size(), most);
      const auto drop = [this](net::ContextParameter::Kind kind) {
        return std::erase_if(request_.context, [kind](const auto& one) {
          return net::FindContextParameter(one.first)->kind == kind;
        });
      };
      drop(net::ContextParameter::kStart);
      // The counts cover all pages.
      if (drop(net::ContextParameter::kCount) > 0 || !counted_.total) counted_ = std::move(*page);
    }
    Finish();
    if (!complete_) {
      return out_.Fail({kExitPartial, "incomplete",
                        "the result is incomplete: part of the cluster did not respond",
                        "See 'trifecta cluster-status'."});
    }
    if (!any_ && !of_items_) {
      NoteOnPattern(&context_, "search", request_.prefix);
      if (!request_.fold) NoteOnOtherBeginning(&context_, request_.prefix);
      NoteOnOtherCollections(&context_);
    }
    return any_ ? kExitDone : kExitNo;
  }

 private:
  // What comes before the first word, once the cluster has answered.
  void Begin() {
    if (out_.json() && !begun_) out_.Data("{\"results\":[");
    begun_ = true;
  }

  bool Print(const net::SearchPage& page) {
    if (page.staleness_ms && !begun_) {
      out_.Note(StrCat("note: the node is cut off from the cluster, and its results are ",
                       Seconds(static_cast<double>(*page.staleness_ms) / 1000), " old"));
    }
    if (!page.items && !begun_ && context_.arguments().Has("id"))
      out_.Note("note: --id applies to items, and this collection holds words");
    Begin();
    of_items_ = page.items.has_value();
    for (size_t i = 0; i < page.words.size(); ++i) {
      const std::string& word = page.words[i];
      const uint64_t weight = i < page.weights.size() ? page.weights[i] : kNoWeight;
      if (out_.json()) {
        std::string text(any_ ? "," : "");
        AppendJsonString(&text, word);
        if (!out_.Data(text)) return false;
        if (weight != kNoWeight) weights_ += StrCat(any_ ? "," : "", weight);
        if (request_.values) values_ += StrCat(any_ ? "," : "", page.values[i]);
        if (of_items_) items_ += StrCat(any_ ? "," : "", (*page.items)[i].json);
      } else if (!PrintLine(page, i, weight)) {
        return false;
      }
      any_ = true;
    }
    left_ -= std::min<uint64_t>(left_, page.words.size());
    more_ = !page.next.empty() && !page.words.empty();
    complete_ &= page.complete;
    if (more_) request_.after = page.next;
    return true;
  }

  bool PrintLine(const net::SearchPage& page, size_t index, uint64_t weight) {
    const std::string& word = page.words[index];
    const bool has_distance = page.items && context_.arguments().Has("near");
    const char last = request_.values ? '\t' : terminator_;
    if (ids_) out_.Word(page.items ? (*page.items)[index].id : word, '\t');
    const bool highlights = page.items && out_.out_is_terminal();
    if (highlights) out_.Data(Highlighted(out_, word, (*page.items)[index]));
    if (!out_.Word(highlights ? std::string_view() : word, has_distance ? '\t' : last, weight))
      return false;
    if (has_distance) {
      if (const std::optional<uint64_t> meters = (*page.items)[index].meters)
        out_.Data(highlights ? ReadableDistance(*meters) : StrCat(*meters));
      out_.Data({&last, 1});
    }
    if (request_.values && !out_.Json(StrCat(page.values[index], terminator_))) return false;
    if (request_.explain && page.items && (*page.items)[index].is_pinned)
      return out_.Data(StrCat("  pinned", terminator_));
    if (!page.items || (*page.items)[index].explain.is_null()) {
      if (std::exchange(request_.explain, false))
        out_.Note("nothing to explain: --explain needs items, a query and --ranking relevance");
      return true;
    }
    return out_.Data(Explanation((*page.items)[index].explain) + terminator_);
  }

  // After an empty line, each tag with its count, and each number with its statistics. Then the
  // total.
  void PrintCounts() {
    if (any_ && !(counted_.facets.empty() && counted_.stats.empty())) out_.Data({&terminator_, 1});
    for (const MemberText& facet : MembersOf(counted_.facets)) {
      for (const MemberText& value : MembersOf(facet.value))
        out_.Word(StrCat(facet.name, '=', value.name), terminator_,
                  ParseDecimal<uint64_t>(value.value).value_or(0));
    }
    for (const MemberText& number : MembersOf(counted_.stats)) {
      std::string line;
      for (const MemberText& part : MembersOf(number.value))
        StrAppend(&line, line.empty() ? "" : " ", part.name, '=', part.value);
      out_.Word(number.name, '\t');
      out_.Word(line, terminator_);
    }
    out_.Flush();
    out_.Note(StrCat(
        counted_.exhaustive ? "" : "at least ", Thousands(*counted_.total),
        counted_.total == 1U ? " match" : " matches",
        counted_.exhaustive || counted_.facets.empty() ? "" : "; the counts are lower bounds"));
  }

  void Finish() {
    if (!out_.json() && counted_.total) PrintCounts();
    if (out_.json()) {
      std::string end = "]";
      if (of_items_) end += StrCat(",\"items\":[", items_, "]");
      if (request_.weights) end += StrCat(",\"weights\":[", weights_, "]");
      if (request_.values) end += StrCat(",\"values\":[", values_, "]");
      if (!counted_.facets.empty()) StrAppend(&end, ",\"facets\":", counted_.facets);
      if (!counted_.stats.empty()) StrAppend(&end, ",\"stats\":", counted_.stats);
      if (counted_.total)
        StrAppend(&end, ",\"total\":", *counted_.total,
                  ",\"exhaustive\":", counted_.exhaustive ? "true" : "false");
      end += ",\"next\":";
      if (more_) {
        AppendJsonString(&end, request_.after);
      } else {
        end += "null";
      }
      out_.Data(StrCat(end, ",\"complete\":", complete_ ? "true" : "false", "}\n"));
    } else if (more_) {
      out_.Flush();
      out_.Note(StrCat("more results: use --all, -n N, or --after ", ShellWord(request_.after)));
    }
  }

  Context& context_;
  Output& out_;
  net::SearchRequest request_;
  net::SearchPage counted_;  // the first page, if it has counts
  uint64_t left_;
  char terminator_ = '\n';
  bool ids_ = false, of_items_ = false;
  std::string items_, weights_, values_;  // for JSON, which has them behind the words
  bool more_ = true, complete_ = true, any_ = false, begun_ = false;
};

}  // namespace

int RunSearch(Context& context) {
  if (context.settings().collection.empty()) {
    if (const Status valid = CheckTagFilter(context); !valid.ok()) return context.FailUsage(valid);
    std::vector<std::string_view> of_items = {"ranking", "match", "tolerance", "explain"};
    for (const net::ContextParameter& one : net::kContextParameters) {
      if (!one.placeholder.empty()) of_items.push_back(one.flag.substr(2));
    }
    for (const std::string_view option : of_items) {
      if (!context.arguments().Has(option)) continue;
      return context.FailUsage(InvalidArgument(StrCat(
          "--", option,
          option == net::kOffsetName ? " applies to named collections"
                                     : " applies to items, but the default collection holds words",
          "; add -C NAME")));
    }
  }
  if (context.arguments().Has("near")) {
    const Result<Location> center = Location::Parse(context.arguments().Value("near"));
    if (!center.ok()) return context.FailUsage(center.status().WithContext("option --near"));
  } else if (context.arguments().Has("within")) {
    return context.FailUsage(InvalidArgument("--within needs --near LAT,LON"));
  }
  auto limit = context.arguments().Number("limit", 10, 1, UINT64_MAX);
  if (!limit.ok()) return context.FailUsage(limit.status());
  if (context.arguments().Has("all") && context.arguments().Has("limit")) {
    return context.FailUsage(
        {StatusCode::kInvalidArgument, "--all and --limit cannot be used together"});
  }
  if (context.arguments().Has("desc") && context.arguments().Value("order", "desc") != "desc") {
    return context.FailUsage(InvalidArgument(StrCat(
        "--desc and --order ", context.arguments().Value("order"), " cannot be used together")));
  }
  return Search(&context, context.arguments().Has("all") ? UINT64_MAX : *limit).Run();
}

}  // namespace trifecta::cmd

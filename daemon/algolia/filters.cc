#include "daemon/algolia/filters.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <utility>
#include <variant>

#include "daemon/api/parameters.h"
#include "daemon/api/search_request.h"
#include "storage/base/item.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"

namespace trifecta::daemon::algolia {
namespace {

constexpr std::string_view kTagsAttribute = "_tags";

Status NegationError() { return InvalidArgument("negation is not supported"); }

Status AddTag(std::string_view attribute, std::string_view value, Clause* clause) {
  if (attribute.empty() || value.empty()) return InvalidArgument("expected name:value");
  if (attribute == "objectID") return InvalidArgument("only tags can be filtered, not objectID");
  std::string tag =
      attribute == kTagsAttribute ? std::string(value) : StrCat(attribute, "=", value);
  if (const Status valid = ValidateTag(tag); !valid.ok()) return InvalidArgument(valid.message());
  clause->insert(std::move(tag));
  return Status::Ok();
}

class ExpressionParser {
 public:
  explicit ExpressionParser(std::string_view text) : rest_(text) { Skip(0); }

  Status Parse(Clauses* clauses) {
    if (!rest_.empty()) TRIFECTA_RETURN_IF_ERROR(Expression(0, clauses));
    return rest_.empty() ? Status::Ok() : Expected("AND or OR");
  }

 private:
  static constexpr unsigned kDepthMax = 16;

  void Skip(size_t bytes) {
    rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of(" \t\r\n", bytes)));
  }
  std::string_view NextWord() const {
    return rest_.substr(0, rest_.find_first_of(" \t\r\n():<>=!\""));
  }
  bool Take(char sign) {
    if (!rest_.starts_with(sign)) return false;
    Skip(1);
    return true;
  }
  bool Take(std::string_view keyword) {
    if (NextWord() != keyword) return false;
    Skip(keyword.size());
    return true;
  }
  Status Expected(std::string_view what) const {
    return InvalidArgument(
        StrCat("expected ", what, " at ", rest_.empty() ? "the end" : Shown(rest_)));
  }

  Status Expression(unsigned depth, Clauses* clauses) {
    Clauses own;
    size_t operands = 0, ors = 0;
    for (bool more = true; more; ++operands) {
      TRIFECTA_RETURN_IF_ERROR(Operand(depth, &own));
      const bool is_or = Take("OR");
      ors += is_or ? 1 : 0;
      more = is_or || Take("AND");
    }
    if (ors == 0) {
      std::ranges::move(own, std::back_inserter(*clauses));
    } else if (ors + 1 == operands && own.size() == operands) {
      Clause& any = clauses->emplace_back();
      for (Clause& one : own) any.merge(one);
    } else {
      return InvalidArgument("AND and OR can be combined only as in (a:1 OR a:2) AND b:3");
    }
    return Status::Ok();
  }

  Status Operand(unsigned depth, Clauses* clauses) {
    if (Take("NOT") || Take('-')) return NegationError();
    if (Take('(')) {
      if (depth == kDepthMax) return InvalidArgument("parentheses are nested too deeply");
      TRIFECTA_RETURN_IF_ERROR(Expression(depth + 1, clauses));
      return Take(')') ? Status::Ok() : Expected("AND, OR or ')'");
    }
    std::string attribute(kTagsAttribute), value;
    TRIFECTA_RETURN_IF_ERROR(Text(&value));
    if (Take(':')) {
      if (rest_.starts_with('-')) return Expected("quotes, since negation is not supported,");
      attribute = std::exchange(value, {});
      TRIFECTA_RETURN_IF_ERROR(Text(&value));
    }
    if (Take("TO") || Take('<') || Take('>') || Take('=') || Take('!')) {
      return InvalidArgument("numeric comparisons and scores are not supported; use name:value");
    }
    return AddTag(attribute, value, &clauses->emplace_back());
  }

  Status Text(std::string* text) {
    if (!rest_.starts_with('"') && !rest_.starts_with('\'')) {
      *text = NextWord();
      if (text->empty() || *text == "AND" || *text == "OR") return Expected("a name or value");
      Skip(text->size());
      return Status::Ok();
    }
    for (size_t i = 1; i < rest_.size(); ++i) {
      if (rest_[i] == rest_.front()) {
        Skip(i + 1);
        return Status::Ok();
      }
      if (rest_[i] == '\\' && i + 1 < rest_.size()) ++i;
      text->push_back(rest_[i]);
    }
    return Expected("a closing quote for the text");
  }

  std::string_view rest_;
};

Status AddListed(const net::JsonValue& filter, FilterList kind, Clause* clause) {
  std::string_view attribute = kTagsAttribute, value = filter.string();
  if (value.empty()) return InvalidArgument("expected a list of strings, or of lists of strings");
  if (kind == FilterList::kFacets) {
    attribute = value.substr(0, value.find(':'));
    value.remove_prefix(std::min(value.size(), attribute.size() + 1));
  }
  if (attribute.starts_with('-') || value.starts_with('-')) return NegationError();
  if (value.starts_with("\\-")) value.remove_prefix(1);
  return AddTag(attribute, value, clause);
}

Status AddListedClause(const net::JsonValue& any, FilterList kind, Clauses* clauses) {
  Clause clause;
  if (!std::holds_alternative<net::JsonValue::Array>(any.value_)) {
    TRIFECTA_RETURN_IF_ERROR(AddListed(any, kind, &clause));
  }
  for (const net::JsonValue& one : any.array())
    TRIFECTA_RETURN_IF_ERROR(AddListed(one, kind, &clause));
  if (!clause.empty()) clauses->push_back(std::move(clause));
  return Status::Ok();
}

}  // namespace

Status ParseFilterExpression(std::string_view text, Clauses* clauses) {
  return ExpressionParser(text).Parse(clauses);
}

Status ParseFilterList(const net::JsonValue& list, FilterList kind, Clauses* clauses) {
  if (const auto* const text = std::get_if<std::string>(&list.value_)) {
    if (text->empty()) return Status::Ok();
    if (text->starts_with('[')) {
      const Result<net::JsonValue> parsed = net::ParseJson(*text);
      return parsed.ok() ? ParseFilterList(*parsed, kind, clauses) : parsed.status();
    }
    if (text->starts_with('(') || text->find(',') != std::string::npos) {
      return InvalidArgument("comma-separated filters are not supported; use a list");
    }
  }
  if (list.array().empty()) return AddListedClause(list, kind, clauses);
  for (const net::JsonValue& any : list.array())
    TRIFECTA_RETURN_IF_ERROR(AddListedClause(any, kind, clauses));
  return Status::Ok();
}

Result<std::vector<std::string>> TagsOfClauses(Clauses clauses) {
  std::ranges::sort(clauses, {}, [](const Clause& clause) { return clause.size(); });
  std::map<std::string_view, const Clause*> narrowest;
  std::vector<std::string> tags;
  for (const Clause& clause : clauses) {
    const std::string_view name = NameOfTag(*clause.begin());
    for (const std::string& tag : clause) {
      if (NameOfTag(tag) == name) continue;
      return InvalidArgument(StrCat("OR between different names is not supported: ", Shown(name),
                                    " and ", Shown(NameOfTag(tag))));
    }
    const auto [other, is_first] = narrowest.emplace(name, &clause);
    if (is_first) {
      tags.insert(tags.end(), clause.begin(), clause.end());
    } else if (!std::ranges::includes(clause, *other->second)) {  // else the other one implies it
      return InvalidArgument(
          StrCat("AND between values of one name is not supported: ", Shown(name)));
    }
  }
  if (tags.size() <= kTagParametersMax) return tags;
  return InvalidArgument(
      StrCat("the filters have ", tags.size(), " values, and the limit is ", kTagParametersMax));
}

}  // namespace trifecta::daemon::algolia

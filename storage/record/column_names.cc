#include "storage/record/column_names.h"

#include <algorithm>
#include <array>
#include <span>
#include <string>

#include "storage/base/ascii.h"

namespace trifecta {
namespace {

constexpr std::array<std::string_view, 9> kWordNames = {
    "word", "query", "top queries", "search term", "term", "keyword", "name", "title", "text"};
constexpr std::array<std::string_view, 8> kWeightNames = {
    "weight", "count", "clicks", "searches", "frequency", "popularity", "views", "population"};

// Beside Shopify's URL handle, the SKU is that of a variant.
constexpr std::string_view kIdNames[] = {"id", "_id", "objectID", "URL handle", "sku", "handle"};

// "brand" of "Brand name".
std::string OwnerInName(std::string_view name) {
  const std::string words = WordsOfName(name);
  const size_t space = words.rfind(' ');
  return space == std::string::npos ? "" : words.substr(0, space);
}

NameMatch MatchName(std::string_view name, std::span<const std::string_view> usual) {
  const std::string words = WordsOfName(name);
  const auto is_usual = [usual](std::string_view text) {
    return std::ranges::find(usual, text) != usual.end();
  };
  if (is_usual(words) || is_usual(LowerCase(name))) return NameMatch::kWhole;
  return is_usual(words.substr(words.rfind(' ') + 1)) ? NameMatch::kLastWord : NameMatch::kNone;
}

}  // namespace

NameMatch MatchWordName(std::string_view name) { return MatchName(name, kWordNames); }
NameMatch MatchWeightName(std::string_view name) { return MatchName(name, kWeightNames); }

NameMatch MatchPopularityName(std::string_view name) {
  constexpr std::array<std::string_view, 3> kMeasures = {"count", "weight", "frequency"};
  constexpr auto kUses = std::to_array<std::string_view>(
      {"click", "download", "event", "follower", "hit",    "like",  "order",
       "play",  "purchase", "query", "rating",   "review", "sale",  "search",
       "star",  "total",    "usage", "user",     "view",   "visit", "vote"});
  if (MatchName(name, kMeasures) != NameMatch::kLastWord) return MatchWeightName(name);
  std::string counted = WordsOfName(name);
  counted.resize(counted.rfind(' '));
  if (counted.ends_with('s')) counted.pop_back();
  return std::min(MatchName(counted, kUses), NameMatch::kLastWord);
}

NameMatch MatchReportedCount(std::string_view name) {
  constexpr std::string_view kNames[] = {"volume", "clics", "clic", "cliques", "klicks", "freq"};
  return MatchName(name, kNames);
}

bool NamesOtherNumbers(std::string_view name) {
  constexpr std::array<std::string_view, 12> kNames = {"id",   "code",  "zip",      "plz",
                                                       "rank", "rang",  "position", "year",
                                                       "jahr", "price", "preis",    "prix"};
  return MatchName(name, kNames) != NameMatch::kNone;
}

NameMatch MatchIdName(std::string_view name) {
  constexpr std::string_view kKeys[] = {"id",  "uid",  "uuid", "guid",   "key",
                                        "sku", "slug", "isbn", "isbn13", "ean",
                                        "upc", "gtin", "asin", "barcode"};
  constexpr std::string_view kAlone[] = {"code", "symbol", "ticker"};
  if (std::ranges::any_of(kIdNames, [name](auto usual) { return IsSameName(usual, name); }))
    return NameMatch::kWhole;
  const std::string words = WordsOfName(name), last = words.substr(words.rfind(' ') + 1);
  constexpr std::string_view kSecrets[] = {"license", "licence", "api",       "access",
                                           "secret",  "private", "activation"};
  if (last == "key" && MatchName(OwnerInName(name), kSecrets) != NameMatch::kNone)
    return NameMatch::kNone;
  const bool is_compound = last.size() > std::string_view("valid").size() && last.ends_with("id") &&
                           !last.ends_with("paid");
  const bool is_key =
      MatchName(name, kKeys) != NameMatch::kNone || MatchName(name, kAlone) == NameMatch::kWhole;
  return is_key || is_compound ? NameMatch::kLastWord : NameMatch::kNone;
}

bool NamesOwnText(std::string_view name, std::string_view id) {
  constexpr std::string_view kOwners[] = {"product", "item", "article", "display", "full"};
  const std::string owner = OwnerInName(name);
  return MatchWordName(name) == NameMatch::kWhole || std::ranges::count(kOwners, owner) > 0 ||
         (owner == OwnerInName(id) && !NamesOtherThing(name, ""));
}

bool NamesOtherThing(std::string_view name, std::string_view id) {
  constexpr std::string_view kOthers[] = {
      "alt",    "author", "brand", "category",     "color",    "country", "department",
      "file",   "image",  "job",   "manufacturer", "meta",     "owner",   "parent",
      "seller", "seo",    "state", "store",        "supplier", "vendor",  "warehouse"};
  const std::string owner = OwnerInName(name);
  return MatchName(owner, kOthers) != NameMatch::kNone && owner != OwnerInName(id);
}

std::string WordsOfName(std::string_view name) {
  std::string words;
  char previous = 0;
  for (const char c : Trim(name)) {
    if (c >= 'A' && c <= 'Z' && previous >= 'a' && previous <= 'z') words.push_back(' ');
    words.push_back(c == '_' ? ' ' : LowerCase(c));
    previous = c;
  }
  return words;
}

std::string_view FindIdName(std::span<const std::string> names) {
  for (const std::string_view usual : kIdNames) {
    if (const std::string_view name = FindName(names, usual); !name.empty()) return name;
  }
  return !names.empty() && WordsOfName(names[0]).ends_with(" id") ? names[0] : std::string_view();
}

}  // namespace trifecta

#include "tests/bench/items/item_set.h"

#include <algorithm>
#include <cctype>
#include <fstream>
#include <map>
#include <span>

#include "storage/base/random.h"
#include "storage/base/text.h"
#include "storage/match/fold_table.h"
#include "tests/bench/common/die.h"

namespace trifecta::bench {
namespace {

constexpr size_t kPhraseTermsMax = 3, kPhrasesMax = 3'000'000;
constexpr size_t kMixedIdDigits = 9;

std::string WritePhrases(const Items& items, const std::string& path) {
  Random random(1);
  std::map<std::string, uint64_t> phrases;
  for (size_t i = 0; i < items.size(); i += (items.size() - 1) / kPhrasesMax + 1) {
    const WeightedItem& item = items[i];
    const std::vector<std::string> terms = TypedTerms(item.text);
    if (terms.empty()) continue;
    const auto rest = std::span(terms).subspan(random.Below(terms.size()));
    phrases[StrJoin(rest.first(std::min(rest.size(), kPhraseTermsMax)), " ")] += item.weight;
  }
  std::ofstream file(path);
  for (const auto& [phrase, weight] : phrases) file << phrase << '\t' << weight << '\n';
  if (!file.flush()) Die("cannot write " + path);
  return path;
}

}  // namespace

Items ReadItems(const std::string& path, size_t count) {
  Items all;
  std::ifstream file(path);
  for (WeightedItem item; std::getline(file, item.text, '\t') && file >> item.weight >> item.id &&
                          std::getline(file >> std::ws, item.tag);) {
    const size_t tab = item.tag.find('\t');
    item.location = tab == std::string::npos ? "" : item.tag.substr(tab + 1);
    item.tag = item.tag.substr(0, tab);
    all.push_back(item);
  }
  if (all.empty() || !file.eof()) Die(path + ": expected lines of text, weight, id and tag");
  if (all.size() <= count) return all;
  Items some;
  for (size_t i = 0; i < count; ++i) some.push_back(all[i * all.size() / count]);
  return some;
}

Items MixItems(const Items& packages, const Items& cities, size_t begin, size_t end) {
  Items items;
  for (size_t i = begin; i < end; ++i) {
    Random random(i);
    const WeightedItem& package = packages[random.Below(packages.size())];
    const WeightedItem& city = cities[random.Below(cities.size())];
    std::string id = std::to_string(i);
    id.insert(0, kMixedIdDigits - std::min(id.size(), kMixedIdDigits), '0');
    items.push_back(
        {StrCat(package.text, " ", city.text), package.weight + city.weight, id, city.tag});
  }
  return items;
}

std::vector<std::string> TypedTerms(std::string_view text) {
  std::vector<std::string> terms;
  std::string term;
  bool ascii = true;
  const auto finish = [&] {
    if (ascii && !term.empty()) terms.push_back(term);
    term.clear();
    ascii = true;
  };
  for (const char byte : storage::Fold(text)) {
    const auto code = static_cast<unsigned char>(byte);
    if (code >= 0x80) {
      ascii = false;
    } else if (std::isalnum(code) != 0) {
      term += byte;
    } else if (byte != '\'') {
      finish();
    }
  }
  finish();
  return terms;
}

std::string Punctuation(size_t number) {
  constexpr std::string_view kDigits = "!$%&()*,-./:;<=>";
  std::string text;
  for (; number > 0; number /= kDigits.size()) text += kDigits[number % kDigits.size()];
  return text;
}

ItemSet::ItemSet(std::string title, Items all, const std::string& directory)
    : name(std::move(title)),
      items(std::move(all)),
      phrases(WritePhrases(items, directory + "/phrases.tsv")) {}

}  // namespace trifecta::bench

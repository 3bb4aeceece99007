#include "tests/bench/relevance/judged_queries.h"

#include <algorithm>
#include <set>

#include "storage/base/random.h"
#include "storage/base/text.h"
#include "storage/match/fold_table.h"

namespace trifecta::bench {
namespace {

using Words = std::vector<std::string>;

constexpr size_t kNameWordsMax = 8, kLongWordLetters = 4, kSplitLettersMin = 3;
constexpr size_t kDrawsPerQuery = 1'000;

// Empty if the text has no usable name.
Words NameOf(std::string_view text) {
  for (const char* separator : {" - ", " (", ": "}) text = text.substr(0, text.find(separator));
  const Words words = TypedTerms(text);
  const bool ascii =
      std::ranges::all_of(storage::Fold(text), [](unsigned char c) { return c < 0x80; });
  return ascii && words.size() <= kNameWordsMax ? words : Words();
}

bool IsLongWord(const std::string& word) {
  return word.size() >= kLongWordLetters && word.find_first_of("0123456789") == std::string::npos;
}

std::string Plural(const std::string& word) {
  if (word.ends_with('x') || word.ends_with("ch") || word.ends_with("sh")) return word + "es";
  const size_t last = word.size() - 1;
  if (word[last] == 'y' && word.find_last_of("aeiou") != last - 1)
    return word.substr(0, last) + "ies";
  return word + "s";
}

class QueryGenerator {
 public:
  QueryGenerator(const Items& items, const Misspellings& misspellings)
      : misspellings_(misspellings) {
    double sum = 0;
    for (const WeightedItem& item : items) {
      const Words name = NameOf(item.text);
      if (name.empty()) continue;
      names_.push_back(name);
      sums_.push_back(sum += static_cast<double>(item.weight) + 1);
      acceptable_[name][item.id] = 1;
      known_.insert(name.begin(), name.end());
    }
  }

  void Append(std::string_view kind, size_t count, JudgedQueries* queries) {
    if (names_.empty()) return;
    for (size_t draws = count * kDrawsPerQuery; count > 0 && draws > 0; --draws) {
      const Words& name = kind.ends_with("_u") ? Pick(names_) : DrawByWeight();
      const Words texts = Candidates(kind, name);
      if (texts.empty()) continue;
      queries->push_back({std::string(kind), Pick(texts), acceptable_.at(name)});
      --count;
    }
  }

 private:
  template <typename T>
  const T& Pick(const std::vector<T>& all) {
    return all[random_.Below(all.size())];
  }

  const Words& DrawByWeight() {
    const double point = static_cast<double>(random_.Next()) * 0x1p-64 * sums_.back();
    return names_[std::ranges::lower_bound(sums_, point) - sums_.begin()];
  }

  // The queries of a kind that a name allows.
  Words Candidates(std::string_view kind, const Words& name) {
    const std::string whole = StrJoin(name, " ");
    if (kind == "keys" || kind == "keys_u" || kind.starts_with("exact")) return {whole};
    if ((kind == "extra" || kind == "split") && name.size() == kNameWordsMax) return {};
    if (kind == "extra") {
      const std::string& word = Pick(Pick(names_));
      if (!IsLongWord(word) || std::ranges::count(name, word) > 0) return {};
      return {word + " " + whole, whole + " " + word};
    }
    Words texts;
    size_t at = 0;
    for (const std::string& word : name) {
      if (kind == "joined" && at > 0) texts.push_back(std::string(whole).erase(at - 1, 1));
      if (kind == "keys_mid" && at > 0 && IsLongWord(word)) texts.push_back(whole.substr(at));
      if (const Words others = Replacements(kind, word); !others.empty()) {
        texts.push_back(std::string(whole).replace(at, word.size(), Pick(others)));
      }
      at += word.size() + 1;
    }
    return texts;
  }

  Words Replacements(std::string_view kind, const std::string& word) const {
    if (!IsLongWord(word)) return {};
    if (kind == "misspelt" && misspellings_.contains(word)) return misspellings_.at(word);
    if (kind == "plural" && !word.ends_with('s')) return {Plural(word)};
    Words others;
    if (kind == "first") {
      constexpr std::string_view kKeyboard = " qwertyuiop asdfghjkl zxcvbnm ";
      const size_t key = kKeyboard.find(word[0]);
      for (const char neighbor : {kKeyboard.at(key - 1), kKeyboard.at(key + 1)}) {
        if (neighbor != ' ') others.push_back(neighbor + word.substr(1));
      }
    } else if (kind == "split") {
      for (size_t cut = kSplitLettersMin; cut + kSplitLettersMin <= word.size(); ++cut) {
        if (known_.contains(word.substr(0, cut)) && known_.contains(word.substr(cut))) {
          others.push_back(std::string(word).insert(cut, " "));
        }
      }
    }
    return others;
  }

  const Misspellings& misspellings_;
  std::vector<Words> names_;
  std::vector<double> sums_;  // cumulative weights of names_
  std::map<Words, Grades> acceptable_;
  std::set<std::string> known_;
  Random random_{4};
};

std::string Singular(std::string word) {
  if (word.ends_with("ies")) return word.replace(word.size() - 3, 3, "y");
  if (word.ends_with('s') && !word.ends_with("ss")) word.pop_back();
  return word;
}

// Those whose text or alias contains the word, also within a longer one.
Grades ItemsWith(const std::string& word, const Items& items) {
  const std::string singular = Singular(word), plural = Plural(singular);
  Grades grades;
  for (const WeightedItem& item : items) {
    const std::string text = storage::Fold(StrCat(item.text, " ", StrJoin(item.aliases, " ")));
    if (text.find(singular) != std::string::npos || text.find(plural) != std::string::npos)
      grades[item.id] = 1;
  }
  return grades;
}

// In a random order.
template <typename T>
std::vector<T> Draw(std::vector<T> all, size_t count, Random* random) {
  count = std::min(count, all.size());
  for (size_t i = 0; i < count; ++i) std::swap(all[i], all[i + random->Below(all.size() - i)]);
  all.resize(count);
  return all;
}

}  // namespace

CatalogSample SampleCatalog(const Items& items, const Misspellings& misspellings, size_t count) {
  constexpr size_t kSampleItems = 300;
  Random random(5);
  CatalogSample sample{Draw(items, kSampleItems, &random), {}};
  std::set<std::string> words;
  for (const WeightedItem& item : sample.items) {
    for (const std::string& word : TypedTerms(item.text)) words.insert(word);
  }
  std::map<std::string_view, size_t> counts;
  std::set<std::string> seen;
  const auto add = [&](std::string_view kind, const std::string& text, const std::string& meant) {
    if (counts[kind] == count || !seen.insert(StrCat(kind, " ", text)).second) return;
    Grades grades = ItemsWith(meant, sample.items);
    if (grades.empty() != (kind == "absent")) return;
    sample.queries.push_back({std::string(kind), text, std::move(grades)});
    ++counts[kind];
  };
  for (const WeightedItem& item : Draw(items, items.size(), &random)) {
    const Words terms = TypedTerms(item.text.substr(0, item.text.find(" (")));
    if (terms.empty() || !IsLongWord(terms.back())) continue;
    add(words.contains(terms.back()) ? "present" : "absent", terms.back(), terms.back());
  }
  for (const std::string& word : Draw(Words(words.begin(), words.end()), words.size(), &random)) {
    if (!IsLongWord(word) || !misspellings.contains(word)) continue;
    const std::string wrong = Draw(misspellings.at(word), 1, &random)[0];
    const size_t right = std::ranges::mismatch(wrong, word).in1 - wrong.begin();
    add("word", wrong, word);
    add("half", wrong.substr(0, std::max(kLongWordLetters, right + 2)), word);
  }
  return sample;
}

JudgedQueries GenerateQueries(const Items& items, const Misspellings& misspellings, size_t count) {
  QueryGenerator generator(items, misspellings);
  JudgedQueries queries;
  for (const std::string_view kind : kQueryKinds) generator.Append(kind, count, &queries);
  return queries;
}

}  // namespace trifecta::bench

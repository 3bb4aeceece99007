#include "tests/bench/relevance/column_queries.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "storage/base/details.h"
#include "storage/base/random.h"
#include "storage/base/text.h"

namespace trifecta::bench {
namespace {

using Terms = std::vector<std::string>;
using RecordsByTerm = std::map<std::string, std::set<size_t>>;

constexpr size_t kMisspelledLettersMin = 5;

bool IsLongTerm(const std::string& term) {
  return term.size() >= kMisspelledLettersMin &&
         std::ranges::all_of(term, [](char letter) { return letter >= 'a' && letter <= 'z'; });
}

Terms FirstAuthorOf(const ColumnRecord& record) {
  return TypedTerms(std::string_view(record.author).substr(0, record.author.find(',')));
}

Terms FirstOf(Terms terms, size_t count) {
  terms.resize(std::min(terms.size(), count));
  return terms;
}

std::string WithTypo(std::string word, Random* random) {
  const size_t at = 1 + random->Below(word.size() - 2);
  switch (word[at] == word[at + 1] ? 1 + random->Below(3) : random->Below(4)) {
    case 0:
      std::swap(word[at], word[at + 1]);
      return word;
    case 1:
      return word.erase(at, 1);
    case 2:
      return word.insert(at, 1, word[at]);
    default:
      word[at] = static_cast<char>('a' + (word[at] - 'a' + 1 + random->Below(25)) % 26);
      return word;
  }
}

class ColumnQueryMaker {
 public:
  ColumnQueryMaker(const ColumnCatalog* catalog, size_t count)
      : records_(catalog->records), count_(count) {
    for (size_t id = 0; id < records_.size(); ++id) {
      const ColumnRecord& record = records_[id];
      const auto add = [id](const std::string& text, RecordsByTerm* index) {
        for (const std::string& term : TypedTerms(text)) (*index)[term].insert(id);
      };
      add(record.title, &in_titles_);
      add(record.author, &in_authors_);
      add(record.author, &in_details_);
      for (const std::string& text : record.others) {
        add(text, &in_details_);
        if (text.size() > kShortDetailBytesMax) add(text, &in_prose_);
      }
      if (const Terms name = FirstAuthorOf(record); name.size() > 1 && IsLongTerm(name.back()))
        by_surname_[name.back()].insert(id);
    }
  }

  JudgedQueries Make() && {
    for (const std::string& surname : Draw(by_surname_, [](const std::string&) { return true; }))
      AddQueriesOfAuthor(surname);
    constexpr size_t kPageRecords = 5, kRareRecordsMax = 5;
    const auto is_contested = [&](const std::string& term) {
      const auto lacks_it = [&](size_t id) { return !in_titles_[term].contains(id); };
      return term.size() > 3 && in_titles_[term].size() >= kPageRecords &&
             std::cmp_greater_equal(std::ranges::count_if(in_details_[term], lacks_it),
                                    kPageRecords);
    };
    for (const std::string& term : Draw(in_titles_, is_contested))
      Add("title", term, WithStemInTitle(term));
    const auto is_rare = [&](const std::string& term) {
      return IsLongTerm(term) && term.size() > kMisspelledLettersMin &&
             in_details_[term].size() <= kRareRecordsMax && !in_titles_.contains(term);
    };
    for (const std::string& term : Draw(in_prose_, is_rare))
      Add("prose", Misspelled(term), in_details_[term]);
    return std::move(queries_);
  }

 private:
  Terms Draw(const RecordsByTerm& index, const std::function<bool(const std::string&)>& suits) {
    Terms terms;
    for (const auto& [term, ids] : index) {
      if (suits(term)) terms.push_back(term);
    }
    for (size_t i = terms.size(); i > 1; --i) std::swap(terms[i - 1], terms[random_.Below(i)]);
    return FirstOf(std::move(terms), count_);
  }

  // A misspelling that is or begins another word of the catalog is not one.
  std::string Misspelled(const std::string& word) {
    std::string typed;
    for (int tries = 0; tries < 10; ++tries) {
      typed = WithTypo(word, &random_);
      const auto begins_word_of = [&typed](const RecordsByTerm& index) {
        const auto next = index.lower_bound(typed);
        return next != index.end() && next->first.starts_with(typed);
      };
      if (!begins_word_of(in_titles_) && !begins_word_of(in_details_)) break;
    }
    return typed;
  }

  // A title also has the term as its singular or plural, or as a part of a word.
  std::set<size_t> WithStemInTitle(std::string_view stem) const {
    for (const std::string_view ending : {"ies", "es", "s", "y"}) {
      if (!stem.ends_with(ending)) continue;
      stem.remove_suffix(ending.size());
      break;
    }
    std::set<size_t> ids;
    for (const auto& [word, own] : in_titles_) {
      if (word.find(stem) != std::string::npos) ids.insert(own.begin(), own.end());
    }
    return ids;
  }

  void AddQueriesOfAuthor(const std::string& surname) {
    const std::set<size_t>& own = by_surname_[surname];
    const ColumnRecord& record =
        records_[*std::next(own.begin(), static_cast<ptrdiff_t>(random_.Below(own.size())))];
    std::set<size_t> ids = in_authors_[surname];
    const std::string misspelled = Misspelled(surname);
    Add("surname", misspelled, ids);
    if (surname.size() > kMisspelledLettersMin) Add("long_surname", misspelled, ids);
    if (const std::string first = FirstAuthorOf(record)[0]; first.size() > 2)
      Add("begun", StrCat(first, ' ', surname.substr(0, 2)), ids);
    const Terms title = FirstOf(TypedTerms(record.title), 3);
    for (const std::string& term : title)
      std::erase_if(ids, [&](size_t id) { return !in_titles_[term].contains(id); });
    if (title.empty()) return;
    Add("both", StrCat(surname, ' ', StrJoin(title, " ")), ids);
    Add("both_typo", StrCat(Misspelled(surname), ' ', StrJoin(title, " ")), ids);
  }

  void Add(const char* kind, std::string text, const std::set<size_t>& ids) {
    JudgedQuery& query = queries_.emplace_back(JudgedQuery{kind, std::move(text), {}});
    for (const size_t id : ids) query.grades[StrCat(id)] = 1;
    query.wanted = StrCat(records_[*ids.begin()].title, " / ", records_[*ids.begin()].author);
  }

  const std::vector<ColumnRecord>& records_;
  const size_t count_;
  RecordsByTerm in_titles_, in_authors_, in_details_, in_prose_, by_surname_;
  Random random_{1};
  JudgedQueries queries_;
};

}  // namespace

JudgedQueries GenerateColumnQueries(const ColumnCatalog& catalog, size_t count) {
  return ColumnQueryMaker(&catalog, count).Make();
}

std::vector<std::string> ColumnKeystrokes(const ColumnCatalog& catalog, size_t count) {
  Random random(2);
  std::vector<std::string> keystrokes;
  for (size_t tries = 0; keystrokes.size() < count && tries < count; ++tries) {
    const ColumnRecord& record = catalog.records[random.Below(catalog.records.size())];
    const size_t kind = random.Below(record.others.empty() ? 4 : 5);
    Terms terms = kind < 2 ? FirstOf(TypedTerms(record.title), 3)
                  : kind < 4
                      ? FirstAuthorOf(record)
                      : FirstOf(TypedTerms(record.others[random.Below(record.others.size())]), 2);
    if (kind == 3 && !terms.empty()) {
      terms.erase(terms.begin(), terms.end() - 1);
      for (std::string& term : FirstOf(TypedTerms(record.title), 2))
        terms.push_back(std::move(term));
    }
    if (const auto word = std::ranges::find_if(terms, IsLongTerm);
        word != terms.end() && random.Below(5) == 0)
      *word = WithTypo(*word, &random);
    const std::string text = StrJoin(terms, " ");
    for (size_t typed = 1; typed <= text.size(); ++typed) {
      if (text[typed - 1] != ' ')
        keystrokes.push_back(text.substr(0, typed) + Punctuation(keystrokes.size()));
    }
  }
  return keystrokes;
}

}  // namespace trifecta::bench

#include "storage/query/synonyms.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "storage/base/group_id.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/match/pattern.h"
#include "storage/relevance/grade.h"
#include "storage/relevance/query_word.h"

namespace trifecta::storage {

Result<std::shared_ptr<const Synonyms>> Synonyms::Compile(Groups groups) {
  auto synonyms = std::make_shared<Synonyms>();
  size_t bytes = 0;
  for (size_t group = 0; group < groups.size(); ++group) {
    const auto invalid = [group](const auto&... why) {
      return Status(StatusCode::kInvalidCollection,
                    StrCat("synonym group ", group + 1, ": ", why...));
    };
    if (const size_t size = WithoutId(groups[group]).size(); size < 2 || size > kSynonymMembersMax)
      return invalid("expected 2 to ", kSynonymMembersMax, " members, but found ", size);
    for (const std::string& member : groups[group]) {
      bytes += member.size();
      if (bytes > kRuleBytesMax) {
        return Status(StatusCode::kTooLarge, StrCat("the synonyms exceed the limit of ",
                                                    kRuleBytesMax, " bytes; remove some"));
      }
      const bool is_id = &member == &groups[group].back() && HasId(groups[group]);
      if (const Status valid = ValidateWord(is_id ? IdOfGroup(groups[group]) : member); !valid.ok())
        return invalid(valid.message());
      if (is_id || member == kAmpersand) continue;  // it is never a typed term
      const std::vector<QueryWord> terms = WordsOf(member);
      if (terms.empty() || terms.size() > kSynonymWordsMax)
        return invalid("expected 1 to ", kSynonymWordsMax, " words in '", member, "'");
      Member own{{}, {}, group, static_cast<size_t>(&member - groups[group].data())};
      for (const QueryWord& term : terms) own.key += term.spelled();
      own.letters.Add(own.key);
      synonyms->members_.push_back(std::move(own));
    }
  }
  std::ranges::stable_sort(synonyms->members_, {}, &Member::key);
  synonyms->groups_ = std::move(groups);
  return std::shared_ptr<const Synonyms>(std::move(synonyms));
}

std::span<const Synonyms::Member> Synonyms::Beginning(std::string_view prefix) const {
  const auto first = std::ranges::partition_point(
      members_, [&](const Member& member) { return member.key < prefix; });
  return {first, std::partition_point(first, members_.end(), [&](const Member& member) {
            return member.key.starts_with(prefix);
          })};
}

// Finds the members that some terms of a query stand for.
class Synonyms::Lookup {
 public:
  Lookup(const Synonyms* synonyms, std::string_view query)
      : synonyms_(*synonyms), terms_(WordsOf(query)) {}

  std::vector<RelevanceOptions::Synonym> Find() && {
    VisitPhrases(&Lookup::AddTyped);
    VisitPhrases(&Lookup::AddInflected);
    VisitPhrases(&Lookup::AddContained);
    // Guesses are many, and each costs a search as much as a synonym that was meant.
    limit_ = std::min(limit_, found_.size() + kSynonymMembersMax);
    VisitPhrases(&Lookup::AddHalfTyped);
    VisitPhrases(&Lookup::AddMistyped);
    return std::move(found_);
  }

 private:
  void VisitPhrases(void (Lookup::*add)()) {
    for (first_ = 0; first_ < terms_.size() && found_.size() < limit_; ++first_) {
      key_.clear();
      for (end_ = first_ + 1; end_ <= std::min(terms_.size(), first_ + kSynonymWordsMax); ++end_) {
        key_ += terms_[end_ - 1].spelled();
        (this->*add)();
        if (synonyms_.Beginning(key_).empty()) break;
      }
    }
  }

  void AddOthers(const Member& member, unsigned cost, std::string_view before = {},
                 std::string_view after = {}) {
    const auto use = std::tuple(member.group, first_, end_, before.size());
    if (found_.size() == limit_ || std::ranges::count(used_, use) > 0) return;
    used_.push_back(use);
    const std::span<const std::string> group = WithoutId(synonyms_.groups_[member.group]);
    // Members that differ only in spaces have one key, so this may not be the one that was typed.
    const Member* const next = &member + 1;
    const bool has_twin = next != std::to_address(synonyms_.members_.end()) &&
                          next->group == member.group && next->key == member.key;
    for (size_t other = 0; other < group.size() && found_.size() < limit_; ++other) {
      if ((other != member.place || has_twin) &&
          before.size() + group[other].size() + after.size() <= kWordBytesMax)
        found_.push_back({first_, end_, StrCat(before, group[other], after), cost});
    }
  }
  void AddEqual(std::string_view key) {
    for (const Member& member : synonyms_.Beginning(key)) {
      if (member.key != key) return;
      AddOthers(member, 0);
    }
  }

  void AddTyped() { AddEqual(key_); }
  void AddInflected() {
    for (const QueryWord& other : AllInflectionsOf({key_})) {
      if (other.letters.size() > 3 || other.letters.size() < key_.size()) AddEqual(other.letters);
    }
    if (key_.size() == 3 && key_.back() == 's') AddEqual(key_.substr(0, 2));  // as in TVs
  }
  // A term without spaces may have a member anywhere.
  void AddContained() {
    if (end_ > first_ + 1 || !terms_[first_].unspaced) return;
    for (std::string_view rest = key_; !rest.empty(); TakeCharacter(&rest)) {
      for (const Member& member : synonyms_.Beginning(ShardRoot(rest, 1))) {
        if (rest.starts_with(member.key))
          AddOthers(member, 0, {key_.data(), key_.size() - rest.size()},
                    rest.substr(member.key.size()));
      }
    }
  }
  void AddHalfTyped() {
    if (end_ < terms_.size() || CountCharacters(key_) < (terms_[first_].unspaced ? 2U : 3U)) return;
    for (const Member& member : synonyms_.Beginning(key_)) AddOthers(member, kLooseCost);
  }
  // One typo, after the first letter.
  void AddMistyped() {
    constexpr size_t kCharactersMin = 5, kTermsMax = 12;
    const QueryWord& last = terms_[end_ - 1];
    if (end_ > kTermsMax || last.has_digits() || last.unspaced ||
        CountCharacters(last.letters) < 3 || CountCharacters(key_) < kCharactersMin)
      return;
    const Pattern pattern(
        key_, nullptr,
        end_ == terms_.size() ? Pattern::Extent::kBeginning : Pattern::Extent::kWhole, 1);
    LetterSet letters;
    letters.Add(key_);
    for (const Member& member : synonyms_.Beginning(ShardRoot(key_, 1))) {
      if (member.letters.MayHave(letters, 1) && pattern.Matches(member.key))
        AddOthers(member, kCostUnit);
    }
  }

  const Synonyms& synonyms_;
  const std::vector<QueryWord> terms_;
  size_t first_ = 0, end_ = 0;  // the terms of `key_`
  std::string key_;
  size_t limit_ = kQuerySynonymsMax;
  std::vector<std::tuple<size_t, size_t, size_t, size_t>> used_;
  std::vector<RelevanceOptions::Synonym> found_;
};

std::vector<RelevanceOptions::Synonym> Synonyms::For(std::string_view query) const {
  return Lookup(this, query).Find();
}

}  // namespace trifecta::storage

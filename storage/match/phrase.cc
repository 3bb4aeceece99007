#include "storage/match/phrase.h"

#include <algorithm>

#include "storage/match/fold_table.h"
#include "storage/match/letter_kinds.h"

namespace trifecta::storage {

void Phrase::Assign(std::string_view text) {
  folded_.clear();
  words_.clear();
  for (std::string_view rest = text; !rest.empty();) {
    const size_t source = text.size() - rest.size();
    const auto add = [&](char32_t letter) {
      const bool begins = folded_.empty() || folded_.back() == ' ';
      if (KindOfLetter(letter) == LetterKind::kSpace) {
        if (!begins) folded_ += ' ';
        return;
      }
      if (begins) words_.push_back({folded_.size(), source});
      AppendLetter(letter, &folded_);
    };
    if (const auto byte = static_cast<uint8_t>(rest.front()); byte < 0x80) {
      add(FoldTable::FoldAscii(byte));
      rest.remove_prefix(1);
    } else {
      const Letters letters = FoldTable::Full().Fold(TakeCharacter(&rest));
      if (IsTrademark(text.substr(source, text.size() - rest.size() - source))) {
        add(' ');
      } else {
        std::ranges::for_each(letters, add);
      }
    }
  }
}

const Phrase::Word* Phrase::Find(std::string_view phrase) const {
  const auto found = std::ranges::find_if(words_, [&](const Word& word) {
    return std::string_view(folded_).substr(word.folded).starts_with(phrase);
  });
  return found == words_.end() ? nullptr : &*found;
}

}  // namespace trifecta::storage

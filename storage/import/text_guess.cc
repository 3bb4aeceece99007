// Guesses the column that names the records.
#include <algorithm>
#include <string>
#include <tuple>
#include <vector>

#include "storage/base/ascii.h"
#include "storage/import/field_draft.h"
#include "storage/import/public_columns.h"

namespace trifecta {

void FieldDraft::GuessText() {
  // A film may be called 300.
  SampledColumns found = Named(MatchWordName, [this](const Column& one) {
    if (!sample_.is_json()) return one.has_text();
    const bool may_be_figures = MatchWordName(one.name) == NameMatch::kWhole;
    return (one.texts > 0 || (may_be_figures && one.figures > 0)) &&
           (one.filled * 2 >= sample_.size() || given_.patches);
  });
  if (const Column* known = OfSource(&KnownExport::text)) found = {known};
  if (given_.patches) {
    std::erase_if(found,
                  [this](const Column* one) { return !NamesOwnText(one->name, fields_.id); });
    if (found.empty()) return;
  } else if (SuggestFullName(found)) {
    return;
  }
  if (found.empty()) return GuessUnnamedText();
  if (found.size() > 1) return DoubtText(found[0], found[1], found);
  if (MatchWordName(found[0]->name) == NameMatch::kLastWord) CheckPartlyNamedText(*found[0]);
  if (fields_.word.empty()) fields_.word = found[0]->field;
}

// The first that is most like a name; null if there are none.
const SampledColumn* FieldDraft::LikeliestText(const SampledColumns& columns) const {
  size_t most = 0;
  for (const Column* one : columns) most = std::max(most, one->CountDistinct());
  const auto likeness = [&](const Column* one) {
    const std::string name = LowerCase(one->field);
    const auto has = [&name](const char* part) { return name.find(part) != std::string::npos; };
    const bool is_named =
        (has("name") || has("title") || has("label")) && !NamesOtherThing(one->name, fields_.id);
    return std::tuple(!one->Mostly(one->links + one->emails), one->CountDistinct() * 4 > most,
                      !one->Mostly(one->codes) && MatchIdName(one->name) == NameMatch::kNone,
                      one->is_short(), one->filled * 10 >= sample_.size() * 9,
                      one->CountDistinct() * 2 > most, !NamesMakerOrClass(one->name),
                      is_named || NamesTitle(one->name), one->filled == sample_.size());
  };
  const Column* best = nullptr;
  decltype(likeness(best)) greatest;
  for (const Column* one : columns) {
    const auto own = likeness(one);
    if (best == nullptr || own > greatest) std::tie(best, greatest) = std::tie(one, own);
  }
  return best;
}

void FieldDraft::DoubtText(const Column* one, const Column* other, SampledColumns candidates) {
  std::erase_if(candidates,
                [this](const Column* column) { return NamesOtherThing(column->name, fields_.id); });
  if (candidates.empty())
    candidates = Select([this](const Column& column) { return IsFreeText(column); });
  Doubt({StrCat("both ", Label(one), " and ", Label(other), " could be the text")}, &Fields::word,
        LikeliestText(candidates));
}

// Beside a person's names, a title is that of a job.
bool FieldDraft::SuggestFullName(const SampledColumns& found) {
  const Column* first = FindUsual({"first name", "firstname", "given name", "forename", "first"});
  const Column* last = FindUsual({"last name", "lastname", "family name", "surname", "last"});
  if (first == nullptr && found.empty()) {
    first = FindUsual({"vorname", "prénom", "prenom", "nombre", "nome"});
    last = FindUsual({"nachname", "nom", "apellido", "apellidos", "sobrenome"});
  }
  if (first == nullptr || last == nullptr || !first->has_text() ||
      (history_.keeps_ids && found.size() == 1) ||
      FindUsual({"name", "full name", "display name"}) != nullptr)
    return false;
  Doubt({StrCat("the text could be ", Label(first), " and ", Label(last), " together")},
        &Fields::word, first);
  if (fields_.joined.empty()) choice_.suggested.joined = fields_.joined = {last->field};
  return true;
}

// "Brand name" is not the text if "Product" stands before it, or if it names the brands of
// others.
void FieldDraft::CheckPartlyNamedText(const Column& text) {
  if (NamesOwnText(text.name, fields_.id) ||
      (history_.keeps_ids && fields_.id.empty() && sample_.is_json()))
    return;
  const bool is_foreign = NamesOtherThing(text.name, fields_.id);
  const size_t distinct = text.CountDistinct();
  const bool repeats = is_foreign ? distinct < text.filled : distinct * 2 <= text.filled;
  const SampledColumns rivals = Select([&](const Column& one) {
    if (&one == &text || one.name.empty() || !IsFreeText(one) || one.Mostly(one.codes + one.links))
      return false;
    return (&one < &text && (is_foreign || !sample_.is_json())) ||
           (repeats && one.CountDistinct() > distinct);
  });
  if (const Column* rival = LikeliestText(rivals)) DoubtText(rival, &text, {rival, &text});
}

void FieldDraft::GuessUnnamedText() {
  const std::vector<Column>& all = sample_.columns();
  SampledColumns texts = Select([this](const Column& one) { return IsFreeText(one); });
  if (texts.empty()) texts = Select([](const Column& one) { return one.has_text(); });
  const Column* const text =
      texts.empty() && !sample_.is_json() ? all.data() : LikeliestText(texts);
  if (!sample_.is_json()) {
    const Column* const weight = sample_.Find(fields_.weight);
    if (all.size() == 1 || (all.size() == 2 && weight != nullptr)) {
      fields_.word = (weight == all.data() ? all.back() : all.front()).field;
      return;
    }
    const SampledColumns counts = Select([&](const Column& one) {
      return fields_.weight.empty() && one.has_counts && &one != text &&
             !IsSameName(one.field, fields_.id) && !IsMass(one);
    });
    // A number before the text, with no header above it, is as likely an id or a rank.
    const bool is_pair = all.size() == 2 && counts.size() == 1 &&
                         !NamesOtherNumbers(counts[0]->name) &&
                         (sample_.has_names() || text == all.data());
    const bool is_labeled = counts.empty() && (sample_.has_names() || !fields_.weight.empty());
    if (texts.size() == 1 && (is_labeled || (is_pair && sample_.is_regular))) {
      if (is_pair) fields_.weight = counts[0]->field;
      fields_.word = text->field;
      return;
    }
    if (is_pair) choice_.suggested.weight = fields_.weight = counts[0]->field;
  }
  const Column* const id = sample_.Find(fields_.id);
  const bool id_may_be_text = text != nullptr && id != nullptr && id->has_text();
  choice_.lacks_text = true;
  Doubt({sample_.is_json()     ? "no member has a usual name for the text"
         : sample_.has_names() ? "no column has a usual name for the text"
                               : "the table has no header with a usual name for the text"},
        &Fields::word, id_may_be_text ? LikeliestText({text, id}) : text);
}

}  // namespace trifecta

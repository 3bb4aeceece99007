// Guesses the column that ranks the records.
#include <string>

#include "storage/import/field_draft.h"

namespace trifecta {

void FieldDraft::GuessWeight() {
  SampledColumns found;
  if (sample_.is_json()) {
    const std::string beside = fields_.word.substr(0, fields_.word.rfind('.') + 1) + "weight";
    found = Select([&](const Column& one) {
      return one.field == beside && !IsMass(one) && (one.figures > 0 || one.filled == 0);
    });
  }
  if (found.empty())
    found = Named(MatchPopularityName,
                  [&](const Column& one) { return one.has_figures() && IsCommon(one); });
  if (found.empty())
    found = Named(MatchPopularityName, [](const Column& one) {
      return one.figures > 0 && one.figures * 2 >= one.judged;
    });
  if (std::erase_if(found, [this](const Column* one) { return IsMass(*one); }) > 0 && !follows_)
    choice_.notes.push_back({"'weight' seems to be a mass, so it does not rank", Finding::kRemark,
                             Finding::kMass, "weight", "weight"});
  if (found.empty()) return;
  const bool refuses = !follows_ && !sample_.is_json();
  if (found.size() > 1) {
    const std::string both =
        StrCat("both ", Label(found[0]), " and ", Label(found[1]), " could be the weight");
    if (refuses) return Doubt({both}, &Fields::weight, found[0]);
    choice_.notes.push_back(
        {both + ", so neither is", Finding::kRemark, Finding::kRivalWeights, "weight"});
  } else if (IsSameName(found[0]->name, "weight") && found[0]->fractions > 1 &&
             found[0]->fractions * 10 > found[0]->judged) {
    if (follows_) return;
    Doubt({Label(found[0]) + " has fractions, as a mass does", Finding::kRemark, Finding::kMass,
           "weight", found[0]->field},
          &Fields::weight, nullptr);
    choice_.suggested.weight = kNoWeightField;
  } else {
    fields_.weight = found[0]->field;
  }
}

}  // namespace trifecta

// A choice of fields while it is being made. field_choice.cc recalls what a collection has stored,
// and then asks one guess after the other to fill in its role.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "storage/base/text.h"
#include "storage/import/field_choice.h"
#include "storage/record/column_names.h"

namespace trifecta {

// The arguments must outlive this object.
class FieldDraft {
 public:
  FieldDraft(const RecordSample& sample, const RecordRules& given, const LoadHistory& history,
             TableUse use);

 protected:
  using Column = SampledColumn;

  bool adds() const { return use_ == TableUse::kAdd; }

  SampledColumns Select(const auto& predicate) const {
    SampledColumns found;
    for (const Column& column : sample_.columns()) {
      if (predicate(column)) found.push_back(&column);
    }
    return found;
  }

  // The columns with the best name for a role. One that only ends with a usual name must `fit`,
  // and so must any member of JSON.
  SampledColumns Named(NameMatch (*match)(std::string_view), const auto& fit) const {
    for (const NameMatch wanted : {NameMatch::kWhole, NameMatch::kLastWord}) {
      SampledColumns found = Select([&](const Column& one) {
        return match(one.name) == wanted && !IsSameName(one.field, fields_.word) &&
               !IsSameName(one.field, fields_.weight) &&
               !AnyCovers(fields_.discarded_paths(), one.field) &&
               (fit(one) || (wanted == NameMatch::kWhole && !sample_.is_json()));
      });
      if (!found.empty()) return found;
    }
    return {};
  }

  bool IsCommon(const Column& column) const { return column.filled * 2 > sample_.size(); }

  const Column* FindUsual(std::initializer_list<std::string_view> names) const;
  // As anything but the value.
  bool IsRead(const Column& column) const;
  bool IsFreeText(const Column& column) const;
  static std::string Label(const Column* column);
  // Suggests `column`, which may be null, for the role.
  void Doubt(Finding reason, std::string Fields::*role, const Column* column);
  const Column* OfSource(std::string_view KnownExport::*role) const;
  // Whether the column is in grams or pounds.
  bool IsMass(const Column& column) const;

  // By its name alone.
  void GuessId();
  // For a load that is refused anyway.
  void SuggestId(const Column& text);
  // Replaces or doubts an id that does not tell the records apart. If no column does, returns why.
  Finding CheckId(const Column& text);
  void GuessWeight();
  void GuessText();

  const RecordSample& sample_;
  const RecordRules& given_;
  const LoadHistory& history_;
  const TableUse use_;
  const bool follows_;       // the stored fields apply as a whole
  const bool picks_public_;  // see public_columns.h
  FieldChoice choice_;
  RecordRules& fields_ = choice_.fields;

 private:
  const Column* FindUniqueId(const Column& text, NameMatch least, bool suggests = false) const;
  RecordSample::KeyFaults CheckKey(const SampledColumns& key, const Column& text) const;
  const Column* LikeliestText(const SampledColumns& columns) const;
  void DoubtText(const Column* one, const Column* other, SampledColumns candidates);
  bool SuggestFullName(const SampledColumns& found);
  void CheckPartlyNamedText(const Column& text);
  void GuessUnnamedText();
};

}  // namespace trifecta

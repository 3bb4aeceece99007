#include "storage/import/json_choice.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "storage/import/record_reader.h"
#include "storage/record/json_fields.h"

namespace trifecta {

RecordSample SampleJson(const Layout& layout, ByteSource source, const RecordRules& given,
                        const LoadHistory& history,
                        const std::function<std::string(std::string_view)>& record_of) {
  RecordSample sample(SampledPathsOf(given, history));
  ReaderPlan plan{{}, layout};
  plan.bytes_max = kJsonRecordBytesMax;
  plan.fields.renames = given.renames;
  RecordReader reader(std::move(source), std::move(plan));
  size_t count = 0;
  while (count < kSampledRecords && reader.Next()) {
    if (reader.is_blank()) continue;
    ++count;
    if (record_of) {
      sample.AddObject(record_of(reader.text()));
    } else if (CheckJson(reader.text()).ok() && !ParseExportEnd(reader.text())) {
      sample.AddObject(reader.text());
    }
  }
  sample.is_partial = count == kSampledRecords || !reader.status().ok();
  return sample;
}

std::vector<std::string> SampledPathsOf(const Fields& given, const LoadHistory& history) {
  std::vector<std::string> paths = {std::string(kVariantSkusPath), std::string(kVariantPricesPath)};
  for (const Fields& fields : {given, history.stored.value_or(Fields())}) {
    for (const auto& list : {fields.Names(), fields.search, fields.hidden, fields.discard})
      paths.insert(paths.end(), list.begin(), list.end());
  }
  paths.push_back(given.word.substr(0, given.word.rfind('.') + 1) + "weight");
  return paths;
}

void CheckJsonChoice(std::span<const std::string> values, const RecordSample& sample,
                     const Fields& given, bool are_rows, FieldChoice* choice) {
  Fields named = given;
  if (!given.id.empty() && !choice->fields.id_parts.empty()) named.id = choice->fields.id;
  if (!given.members[kLocationMember].empty())
    named.members[kLocationMember] = choice->fields.members[kLocationMember];
  for (const std::string& path : named.Names()) {
    if (const auto* column = sample.Find(path); column != nullptr && column->filled > 0) continue;
    if (path != given.id && path != given.weight && path != given.word) {
      std::string& sentence = choice->notes.emplace_back().sentence;
      sentence = StrCat("the first objects have no member \"", path, '"');
      if (const auto* inner = sample.Find("properties." + path))
        StrAppend(&sentence, " (did you mean \"", inner->field, "\"?)");
      continue;
    }
    choice->doubt = {StrCat("they have no member \"", path, '"')};
    choice->suggested = {};
    choice->lacks_text = true;
    return;
  }
  const auto weighted = RecordRules::Of({.weight = choice->fields.weight});
  const auto read = [&weighted, are_rows](const std::string& value) {
    Record record{.is_json = !are_rows, .leniency = Leniency::kOptional};
    const Status status = ApplyFields(MembersOf(value), weighted, IgnoreNote, &record);
    return status.ok() ? record.weight_problem : status;
  };
  const auto is_valid = [&read](const std::string& value) { return read(value).ok(); };
  if (is_valid(values[0]) || std::ranges::count_if(values, is_valid) * 2 >= std::ssize(values))
    return;
  choice->doubt = {"most weights are invalid: " + read(values[0]).message(), Finding::kAmbiguity,
                   Finding::kInvalidWeights, "weight", choice->fields.weight};
  if (!choice->is_recalled) choice->suggested.weight = kNoWeightField;
}

}  // namespace trifecta

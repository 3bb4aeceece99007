#include "storage/import/finding_log.h"

#include <algorithm>
#include <utility>

#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/record/cell_list.h"

namespace trifecta {

bool FindingLog::Add(const Finding& finding) {
  constexpr size_t kFindingsMax = 100;
  if (finding.topic == Finding::kNoNumbers || finding.topic == Finding::kFewNumbers) {
    if (Column* const column = Named(finding.column)) {
      column->has_number |= finding.topic == Finding::kFewNumbers;
      column->unread += finding.count;
      if (column->example.empty()) column->example = finding.value;
    }
    return false;
  }
  const bool is_first_loss = finding.kind == Finding::kLoss && !std::exchange(has_loss_, true);
  const auto known = std::ranges::find_if(findings_, [&finding](const Finding& one) {
    return one.sentence == finding.sentence &&
           (one.topic != Finding::kInvalidPart || one.line == finding.line);
  });
  if (known != findings_.end() || (findings_.size() >= kFindingsMax && !is_first_loss)) {
    // Invalid parts are also counted if there is no room for them.
    const auto last =
        std::ranges::find(findings_.rbegin(), findings_.rend(), finding.topic, &Finding::topic);
    if (finding.topic == Finding::kInvalidPart && last != findings_.rend())
      last->count += finding.count;
    return false;
  }
  findings_.push_back(finding);
  return true;
}

void FindingLog::BeginPart(std::span<const Finding> findings) {
  for (const Finding& one : findings) {
    if (one.topic != Finding::kNoNumbers || !has_parts_ || columns_.contains(one.column)) continue;
    if (Column* const column = Named(one.column)) column->has_number = true;
  }
  for (auto& [name, column] : columns_)
    column.has_number |= std::ranges::count(findings, name, &Finding::column) == 0;
  has_parts_ = true;
}

FindingLog::Column* FindingLog::Named(std::string_view name) {
  constexpr size_t kCountedColumnsMax = 256;
  if (const auto found = columns_.find(name); found != columns_.end()) return &found->second;
  return columns_.size() < kCountedColumnsMax ? &columns_[std::string(name)] : nullptr;
}

void FindingLog::CountNumbers(const ItemObject& entry) {
  VisitNumbers(entry.item.field(kNumbersMember.number), [this](const NamedNumber& one) {
    if (Column* const column = Named(one.name)) column->has_number = true;
  });
  for (const auto& [name, cell] : entry.unread_numbers) {
    const bool is_shown = IsValidUtf8(cell) && std::ranges::none_of(cell, IsControl);
    Add({.topic = Finding::kNoNumbers, .column = name, .value = is_shown ? cell : ""});
  }
}

std::vector<Finding> FindingLog::OfNumbers() const {
  std::vector<Finding> findings;
  for (const auto& [name, column] : columns_) {
    if (column.unread == 0) continue;
    findings.push_back(
        {StrCat(
             column.unread, column.unread == 1 ? " filled cell" : " filled cells", " of '", name,
             "' gave no number",
             column.example.empty() ? "" : StrCat(", such as '", column.example, '\''),
             column.has_number ? "" : ", and no other gave one, so nothing sorts or filters by it"),
         Finding::kRemark, column.has_number ? Finding::kFewNumbers : Finding::kNoNumbers,
         kNumbersMember.name, name, column.example, 0, column.unread});
  }
  return findings;
}

std::vector<Finding> FindingLog::All() const {
  std::vector<Finding> all = findings_;
  for (Finding& counted : OfNumbers()) all.push_back(std::move(counted));
  std::erase_if(all, [](const Finding& one) { return !IsValidUtf8(one.sentence); });
  return all;
}

void WriteFinding(const Finding& finding, JsonWriter* json) {
  json->BeginObject().Key("kind").String(finding.name()).Key("detail").String(finding.sentence);
  if (finding.kind != Finding::kRemark)
    json->Key(finding.kind == Finding::kLoss ? "loses" : "refuses").Bool(true);
  const std::pair<std::string_view, std::string_view> parts[] = {
      {"role", finding.role}, {"column", finding.column}, {"value", finding.value}};
  for (const auto& [name, text] : parts) {
    if (!text.empty()) json->Key(name).String(text);
  }
  if (finding.line > 0) json->Key("line").Number(finding.line);
  if (finding.count > 1) json->Key("count").Number(finding.count);
  json->EndObject();
}

Finding FindingOfJson(const JsonValue& json) {
  const size_t topic =
      std::ranges::find(Finding::kTopicNames, json["kind"].string()) - Finding::kTopicNames;
  const ItemMember* const member = FindItemMember(json["role"].string());
  return {std::string(json["detail"].string()),
          json["loses"].boolean() ? Finding::kLoss : Finding::kRemark,
          static_cast<Finding::Topic>(topic < Finding::kOption ? topic : 0),
          member == nullptr ? "" : member->name,
          std::string(json["column"].string()),
          std::string(json["value"].string()),
          json["line"].number(),
          std::max<uint64_t>(1, json["count"].number())};
}

}  // namespace trifecta

#include "daemon/algolia/projection.h"

#include "storage/json/json_source.h"
#include "storage/record/field_path.h"

namespace trifecta::daemon::algolia {
namespace {

constexpr size_t kProjectedDepthMax = 64;  // bounds the recursion
constexpr size_t kValueSteps = 4, kNameSteps = 4, kPathSteps = 24;

}  // namespace

void Projection::Append(std::string_view quoted_name, std::string_view value, bool must_be_named) {
  const size_t words = must_be_named ? Attributes::kNone : attributes_.unnamed();
  const bool has_exceptions = attributes_.has_paths() || !further_.empty();
  if (AppendMember(quoted_name, value, {words, has_exceptions, 0})) json_.push_back(',');
}

bool Projection::AppendMember(std::string_view quoted_name, std::string_view value,
                              Selection selection) {
  const size_t json_size = json_.size(), path_size = path_.size();
  steps_ += kNameSteps;
  if (selection.has_exceptions) {
    steps_ += kPathSteps + 3 * further_.size();
    path_.append(UnquoteJson(quoted_name, &unquoted_));
    const bool is_further = AnyCovers(further_, path_),
               leads_further = AnyOverlaps(further_, path_);
    selection.words = is_further ? Attributes::kWhole : attributes_.WordsOf(path_, selection.words);
    path_.push_back('.');
    selection.has_exceptions =
        !is_further && (leads_further || attributes_.HasPathWithPrefix(path_));
  }
  json_.append(quoted_name).push_back(':');
  const bool is_kept = AppendValue(value, selection);
  if (!is_kept) json_.resize(json_size);
  path_.resize(path_size);
  return is_kept;
}

bool Projection::AppendValue(std::string_view value, Selection selection) {
  steps_ += kValueSteps;
  const bool is_selected = selection.words != Attributes::kNone;
  const bool looks_inside = selection.has_exceptions || (is_selected && highlighter_ != nullptr);
  if (looks_inside && (value.starts_with('{') || value.starts_with('[')) &&
      ++selection.depth <= kProjectedDepthMax)
    return AppendContainer(value, selection);
  if (!is_selected) return false;
  if (highlighter_ == nullptr) {
    json_.append(value);
    return true;
  }
  if (!value.starts_with('"')) return false;
  highlighter_->Append(UnquoteJson(value, &unquoted_), selection.words, &json_);
  return true;
}

bool Projection::AppendContainer(std::string_view value, Selection selection) {
  const size_t json_size = json_.size();
  const bool is_array = value.starts_with('[');
  bool is_kept = highlighter_ == nullptr && selection.words != Attributes::kNone;
  json_.push_back(is_array ? '[' : '{');
  for (const std::string_view element : JsonParts(is_array ? value : "")) {
    const bool has_element = AppendValue(element, selection);
    json_.append(has_element ? ","
                             : "{},");  // others keep their places; InstantSearch fails on null
    is_kept |= has_element;
  }
  for (const MemberText& member : MembersOf(value)) {
    if (!AppendMember(member.quoted_name, member.value, selection)) continue;
    json_.push_back(',');
    is_kept = true;
  }
  if (json_.back() == ',') json_.pop_back();
  json_.push_back(is_array ? ']' : '}');
  if (!is_kept) json_.resize(json_size);
  return is_kept;
}

}  // namespace trifecta::daemon::algolia

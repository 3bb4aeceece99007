#include "storage/import/importer.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"
#include "storage/import/detection.h"
#include "storage/import/word_line.h"
#include "storage/record/edit_sources.h"
#include "storage/record/fields_setting.h"

namespace trifecta {

void ImportOptions::Follow(const RecordRules& stored) {
  followed = stored;
  history = {
      .stored = stored, .is_first = false, .must_fit = op == ImportOp::kAdd, .adds_no_roles = true};
  given.merges = given.patches;
  given.keeps_records = stored.keeps_records;
  given.revision = stored.revision;
  given.search_gives_aliases = stored.search_gives_aliases;
  given.gives_leaves = stored.gives_leaves;
}

Importer::Importer(ImportOptions options) : options_(std::move(options)) {
  if (!options_.is_declared) return;
  if (options_.format == FileFormat::kJsonArray) plan_.layout.form = Layout::kJsonArray;
  if (options_.format == FileFormat::kLines) {
    plan_.shape = WordLines{.is_exact = true, .keeps_marks = true};
  } else if (options_.followed) {
    plan_.shape.emplace<Records>(Records{*options_.followed}).fields.leniency =
        options_.given.leniency;
    plan_.has_items = true;
  } else if (options_.op == ImportOp::kUpdate) {
    plan_.shape = Patches();
  } else {
    plan_.shape = ApiEntries();
  }
}

Status Importer::Open(FileText* text) {
  Result<ImportPlan> plan = DetectPlan(text, options_);
  if (!plan.ok()) return plan.status();
  plan_ = std::move(*plan);
  for (const Finding& note : plan_.is_dump ? std::vector<Finding>() : plan_.choice.notes)
    plan_.remarks.push_back(note);
  counts_rows_ =
      plan_.table() != nullptr && plan_.sample && plan_.sample->columns()[0].CountsRows();
  if (!plan_.is_refused() && adds() && !options_.takes_last) Try(text);
  return Status::Ok();
}

// An ambiguity in the sample refuses the file, since nothing has been stored yet.
void Importer::Try(FileText* text) {
  Importer trial(options_);
  trial.plan_ = {plan_.layout, plan_.shape};
  trial.of_items_ = plan_.has_items || options_.has_items || options_.given.items;
  trial.counts_rows_ = counts_rows_;
  trial.is_trial_ = trial.leaves_derivation_ = true;
  trial.Begin(SourceOf(WholeLinesOf(text->sample(), text->is_whole())));
  while (trial.Next()) {
    if (trial.ambiguity_.empty()) continue;
    plan_.Refuse(trial.ambiguity_).choice.suggested = {};
    return;
  }
  if (trial.repeats_ == 0 || options_.op != ImportOp::kAdd || options_.deletes_unlisted) return;
  plan_.remarks.push_back(Finding::OfOption(
      StrCat(text->is_whole() ? "" : "at least ", trial.repeats_,
             trial.repeats_ == 1 ? " line repeats" : " lines repeat", " an earlier word, such as '",
             trial.repeated_, "', which adds nothing to its weight"),
      "increment", "", Finding::kRemark));
}

void Importer::ReadItems() {
  of_items_ = true;
  if (outcome_ != kWrite && outcome_ != kRejected) return;
  --rows_;
  problem_ = Convert();
  if (!problem_.ok()) outcome_ = kRejected;
}

void Importer::Follow(std::shared_ptr<const RecordRules> fields) {
  if (fields == collection_) return;
  if (reader_ && options_.followed && std::holds_alternative<Records>(plan_.shape))
    reader_->Follow(*fields);
  collection_ = std::move(fields);
  const std::string chosen = has_own_fields() && collection_ ? plan_.setting() : "";
  if (chosen.empty()) return;
  has_edits_ = chosen != SettingOfFields(*collection_);
  sources_ = SourcesInFields(FieldsOfSetting(chosen), collection_->hidden);
  for (const auto& [path, style] : plan_.fields()->file_styles.list())
    sources_->push_back(SourceOfRestyled(path));
}

bool Importer::Begin(ByteSource text, size_t bytes_max) {
  assert(!plan_.is_refused());
  const RecordRules* const fields = plan_.fields();
  const auto* const records = std::get_if<Records>(&plan_.shape);
  is_table_ = plan_.table() != nullptr;
  const bool has_documents = fields != nullptr && fields->items && !fields->patches;
  bytes_max_ = is_json() && has_documents && has_own_fields() ? kJsonRecordBytesMax : bytes_max;
  if (fields != nullptr) field_names_ = fields->Names();
  leaves_derivation_ &=
      is_trial_ || (fields != nullptr && options_.op == ImportOp::kAdd && collection_ &&
                    !has_edits_ && !options_.is_ranked && fields->has_records() &&
                    !fields->numbers_repeats && fields->file_styles.empty());
  // One more for the carriage return of a line that is just as long as allowed.
  reader_.emplace(
      std::move(text),
      ReaderPlan{records != nullptr ? *records : Records{rules()}, plan_.layout, options_.use(),
                 of_items_, bytes_max_ + (plan_.layout.form == Layout::kLines ? 1 : 0),
                 options_.name.empty() ? "the file" : options_.name});
  reader_->on_finding = note_;
  if (on_overlong) reader_->OnOverlong(on_overlong);
  return plan_.layout.form != Layout::kJsonArray || reader_->OpenArray();
}

bool Importer::Next() {
  while (failure_.ok() && reader_->Next()) {
    if (line().number < options_.first_line) {
      reader_->Skip();
      return Omit().ok();
    }
    problem_ = Convert();
    if (problem_.ok() && outcome_ == kWrite) {
      if (options_.is_ranked)
        entry_.weight = kFirstRankWeight - std::min(kFirstRankWeight, rows_ - 1);
      problem_ = CheckRepeat();
    }
    if (problem_.ok() && !ambiguity_.empty()) problem_ = InvalidArgument(ambiguity_.sentence);
    if (problem_.ok()) return true;
    if (is_json() && ParseExportEnd(text_)) {
      --rows_;
      problem_ = Omit();
      return true;
    }
    outcome_ = kRejected;
    // After a syntax error, it is not known where the next element begins.
    if (plan_.layout.form != Layout::kJsonArray || line().overlong()) return true;
    failure_ = CheckJson(text_).WithContext(StrCat("element ", line().number));
    if (failure_.ok()) return true;
  }
  outcome_ = kEmpty;
  return false;
}

Status Importer::status() const {
  TRIFECTA_RETURN_IF_ERROR(failure_);
  TRIFECTA_RETURN_IF_ERROR(reader_->status());
  // The sample had no such object.
  if (reader_->found_beside().empty() || !options_.given.word.empty() || options_.are_records)
    return Status::Ok();
  return InvalidArgument(StrCat(reader_->plan().name, ": ",
                                FindingOnResults(reader_->found_beside()).sentence,
                                "; name the member to load with --field"));
}

bool Importer::IsCutOff() const {
  if (!line().unterminated) return false;
  if (outcome_ == kRejected && !IsValidUtf8(line().text)) return true;
  if (!is_table_) return is_json() && outcome_ == kRejected && !CheckJson(line().text).ok();
  return !reader_->is_blank() && reader_->row()->cells.size() < plan_.table()->shape.columns.size();
}

Status Importer::Omit(Outcome outcome) {
  outcome_ = outcome;
  return Status::Ok();
}

void Importer::Note(Finding finding) {
  if (finding.line == 0) finding.line = line().number;
  if (finding.kind != Finding::kAmbiguity) return on_finding(finding);
  if (ambiguity_.empty() && options_.op != ImportOp::kDelete) ambiguity_ = std::move(finding);
}

Status Importer::Convert() {
  auto* const lines = std::get_if<WordLines>(&plan_.shape);
  outcome_ = kWrite;
  is_verbatim_ = false;
  json_.clear();
  record_.clear();
  ambiguity_.sentence.clear();
  text_ = line().text;
  if (plan_.layout.terminator == '\n' && text_.ends_with('\r')) text_.remove_suffix(1);
  // Files that were concatenated have a byte order mark each. A body that begins with a word that
  // really has one has another before it.
  const bool has_mark =
      options_.is_declared ? line().number == 1 : lines == nullptr || !lines->keeps_marks;
  if (has_mark && text_.starts_with(kByteOrderMark)) text_.remove_prefix(kByteOrderMark.size());
  if (lines != nullptr ? text_.empty() : reader_->is_blank()) return Omit(kEmpty);
  rows_ += 1 + reader_->variants();
  if (!is_table_ && (line().overlong() || text_.size() > bytes_max_)) {
    const bool is_element = plan_.layout.form == Layout::kJsonArray;
    return {is_element                           ? StatusCode::kInvalidArgument
            : of_items_ && !options_.is_declared ? StatusCode::kInvalidItem
                                                 : StatusCode::kInvalidWord,
            StrCat("the ", is_element ? "element" : "line", " is longer than ", bytes_max_,
                   " bytes (it has ", line().bytes, ")")};
  }
  if (lines != nullptr) return ConvertLine(lines);
  const auto* const records = std::get_if<Records>(&plan_.shape);
  if (records == nullptr && options_.is_declared) return ConvertDeclared();
  if (is_table_ || options_.followed) return ConvertRecord(*plan_.fields());
  return of_items_ ? ConvertItem(rules()) : ConvertWord(rules());
}

Status Importer::ConvertLine(WordLines* shape) {
  if (options_.given.patches) return InvalidArgument("an update of items needs a table or JSON");
  const auto [word, number] = SplitWordLine(text_, *shape);
  // As uniq -c prints an empty line. "1984" alone may be a word that lacks its count.
  const bool is_blank =
      !shape->is_exact && word.empty() &&
      (number.empty() || (shape->number != WordLines::kAfterTab && IsCount(number)));
  if (is_blank || IsComment(text_, *shape)) {
    if (!is_blank) Note({"this comment is skipped, like any others"});
    --rows_;
    return Omit(is_blank ? kEmpty : kOmitted);
  }
  key_ = word;
  entry_.weight.reset();
  if (options_.weight != kNoWeight) entry_.weight = options_.weight;
  if (!options_.is_declared) TRIFECTA_RETURN_IF_ERROR(ValidateWord(word));
  // Databases print a number that is not there as nothing.
  if ((!number.empty() || shape->number != WordLines::kAfterTab) && !options_.is_ranked) {
    const Result<uint64_t> weight =
        options_.is_declared ? ParseWeight(number) : shape->weights.Parse(number);
    if (!weight.ok()) return weight.status();
    if (auto note = shape->weights.TakeNote()) Note({std::move(*note)});
    if (!shape->is_exact && *weight == sum_ && sum_ > 0 && rows_ > 2 && NamesTotal(word)) {
      Note({"this line is a total, and is skipped"});
      --rows_;
      return Omit();
    }
    sum_ += *(entry_.weight = *weight);
  }
  if (!of_items_) return Status::Ok();
  entry_.item.id = entry_.item.text = word;
  return ValidateItem(entry_.item);
}

// The last line of a key would silently replace the others.
Status Importer::CheckRepeat() {
  const bool is_record = of_items_ && std::holds_alternative<Records>(plan_.shape);
  if (!adds() || entry_.blocked || entry_.patch || (options_.is_declared && !is_table_))
    return Status::Ok();
  const std::hash<std::string_view> hash;
  if (of_items_ && !std::holds_alternative<WordLines>(plan_.shape)) {
    const std::string& text = entry_.item.text;
    std::string_view content = text == key_ ? text_ : text;
    if (text == key_ && counts_rows_)
      content.remove_prefix(std::min(content.size(), content.find(plan_.table()->shape.separator)));
    const SeenKeys::Repeat repeat = seen_.Add(key_, hash(content));
    const std::string_view part = text == key_ ? "text" : "id";
    // The API's own lines name their ids, and a later one is an update.
    const bool is_meant = !is_record && (is_verbatim_ || text != key_);
    if (repeat == SeenKeys::kOther && !is_meant && !options_.takes_last) {
      Note({StrCat("the ", part, " '", key_, "' is that of different records"), Finding::kAmbiguity,
            Finding::kNoUniqueId, "id"});
    } else if (repeat != SeenKeys::kNew) {
      Note({StrCat("rows with the same ", part,
                   " are merged into one item, and the last one counts")});
    }
    return Status::Ok();
  }
  if (options_.takes_last) return Status::Ok();
  // A word has the best of its ranks.
  if (options_.is_ranked) return seen_.Add(key_, 0) == SeenKeys::kNew ? Status::Ok() : Omit();
  const std::string_view value = is_table_ ? std::string_view(entry_.item.value) : "";
  if (!entry_.weight && value.empty()) {
    if (is_trial_ && seen_.Add(StrCat('\t', key_), 0) != SeenKeys::kNew && repeats_++ == 0)
      repeated_ = key_;
  } else if (seen_.Add(key_, entry_.weight.value_or(0) + (value.empty() ? 0 : hash(value))) ==
             SeenKeys::kOther) {
    Note(Finding::OfOption(
        StrCat('\'', key_, "' occurs with two ", value.empty() ? "weights" : "values or weights"),
        value.empty() && options_.op == ImportOp::kAdd && !options_.deletes_unlisted ? "increment"
                                                                                     : "on-repeat",
        ""));
    if (ambiguity_.role == "on-repeat") ambiguity_.value = "last";
  }
  return Status::Ok();
}

bool Importer::needs_json() const {
  const TablePlan* const table = plan_.table();
  if (table == nullptr) return !std::holds_alternative<WordLines>(plan_.shape);
  return of_items_ || table->fields.has_word_members();
}

std::string_view Importer::ToJson(bool canonical) {
  assert(outcome_ == kWrite);
  if (!json_.empty()) return json_;
  if (is_verbatim_ && !canonical && !options_.is_ranked && plan_.layout.form == Layout::kLines)
    return text_;
  if (!record_.empty()) {
    assert(!canonical);
    AppendJsonString(&json_.assign(kNamedId), key_);
    StrAppend(&json_, kNamedRecord, record_, is_table_ ? kNamedRowEnd : "}");
    return json_;
  }
  if (of_items_) return json_ = ItemJson(entry_);
  return json_ = WordJson({std::string(key_),
                           entry_.weight,
                           {},
                           entry_.item.value,
                           entry_.blocked,
                           entry_.lifetime(),
                           entry_.removed});
}

}  // namespace trifecta

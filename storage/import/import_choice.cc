#include "storage/import/import_choice.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "storage/format/encoding.h"
#include "storage/import/json_choice.h"
#include "storage/import/stored_fit.h"
#include "storage/import/table_choice.h"

namespace trifecta {
namespace {

// Whether a sample without LinesOfRecords is JSON. A cell may begin with a bracket too.
bool BeginsLikeJson(std::string_view text) {
  if (!text.starts_with('[')) return text.starts_with('{');
  const std::string_view first = WithoutJsonSpace(text.substr(1));
  return first.find_first_of("{]") == 0 ||
         (first.starts_with('"') && !FirstValues(text, "").empty());
}

class ImportChooser {
 public:
  ImportChooser(FileText* text, const ImportOptions& options) : text_(*text), options_(options) {}

  Result<ChosenImport> Choose() {
    // Lines of JSON may come slowly, so nothing waits for a sample of them.
    if (options_.form == Layout::kLines && !text_.sheet()) return Planned({Layout::kLines});
    if (options_.form == Layout::kTable || text_.sheet()) return ChooseColumns();
    const std::string sample(WithoutJsonSpace(text_.sample()));  // reading ahead moves it
    if (options_.form == Layout::kJsonArray && !sample.starts_with('{'))
      return Planned({Layout::kJsonArray});
    const std::vector<std::string> lines = LinesOfRecords(sample);
    if (lines.empty() && !BeginsLikeJson(sample)) return ChooseColumns();
    if (lines.empty() && sample.starts_with('['))
      return ChooseMembers({Layout::kJsonValues}, FirstValues(sample, ""));
    return ChooseAmongObjects(sample, lines);
  }

 private:
  ChosenImport Planned(Layout layout) const {
    ChosenImport chosen{{.layout = std::move(layout),
                         .rules = options_.followed.value_or(options_.given),
                         .use = options_.use,
                         .bytes_max = kJsonRecordBytesMax}};
    chosen.plan.rules.leniency = options_.given.leniency;
    return chosen;
  }

  Result<ChosenImport> ChooseColumns() {
    if (const std::optional<std::string> guess = text_.GuessEncoding(); guess == kWesternCodePage) {
      TRIFECTA_RETURN_IF_ERROR(text_.Decode(*guess));
    } else if (guess) {
      return InvalidArgument(guess->empty() ? "the file is not UTF-8; add encoding=NAME"
                                            : StrCat("the file is not UTF-8, but probably ", *guess,
                                                     "; if so, add encoding=", *guess));
    }
    const std::string lines(WholeLinesOf(text_.sample(), text_.is_whole()));
    // A write does not read ahead, since its fields are known.
    const TableText table{lines, options_.followed ? nullptr : text_.Reread(),
                          text_.sheet() ? &*text_.sheet() : nullptr};
    ChosenImport chosen = Planned({Layout::kTable});
    std::optional<TableShape> shape = DetectKnownTable(table, options_.given, options_.history,
                                                       options_.use, &chosen.is_stored_table);
    if (!shape) {
      chosen.choice.doubt = {"the file is neither a table with a header, nor JSON objects"};
      return chosen;
    }
    ChosenTable found =
        ChooseTable(std::move(*shape), table, options_.given, options_.history, options_.use);
    chosen.choice = std::move(found.choice);
    if (const auto& fields = options_.followed; fields && !chosen.choice.is_unfit) {
      const std::string& key = fields->id.empty() ? fields->word : fields->id;
      if (found.sample.Find(key) == nullptr)
        chosen.choice.doubt = {StrCat("it lacks the collection's id '", key, "'")};
    }
    if (!found.plan.problem.empty() && (chosen.choice.doubt.empty() || !options_.followed))
      chosen.choice.doubt = found.plan.problem;
    chosen.sample = std::move(found.sample);
    chosen.plan.table = std::move(found.plan);
    return chosen;
  }

  ChosenImport ChooseMembers(const Layout& layout, const std::vector<std::string>& values) {
    ChosenImport chosen = Planned(layout);
    FieldChoice& choice = chosen.choice;
    if (options_.followed) {
      // A record that does not fit is rejected by itself, so the fit only helps to find the layout.
      const Fields& stored = *options_.followed;
      RecordSample first(stored.Names());
      for (const std::string& value : values) first.AddObject(value);
      choice.lacks_text = !HasStoredText(first, stored);
      choice.is_recalled = (stored.id.empty() ? !choice.lacks_text : HasStoredId(first, stored)) &&
                           (!choice.lacks_text || options_.use != TableUse::kAdd);
      return chosen;
    }
    const RecordSample& sample =
        chosen.sample.emplace(SampleJson(layout, text_.Reread(), options_.given, options_.history));
    if (sample.size() > 0) {
      choice = ChooseFields(sample, options_.given, options_.history, options_.use);
      if (!choice.is_unfit && !values.empty())
        CheckJsonChoice(values, sample, options_.given, false, &choice);
    } else if (!values.empty() && values[0].starts_with('"') && !options_.history.must_fit) {
      choice.fields = RecordRules::Of({.word = "text"});
    } else if (values.empty() || !values[0].starts_with('"') ||
               !options_.history.stored->id.empty()) {
      choice.doubt = {"the file has no valid JSON object"};
    } else {
      choice.fields = RecordRules::Of(*options_.history.stored);
    }
    chosen.plan.rules = choice.fields;
    return chosen;
  }

  Result<ChosenImport> ChooseAmongObjects(std::string_view sample,
                                          const std::vector<std::string>& lines) {
    std::map<std::string, ChosenImport> by_member;
    const auto judge = [&](const Layout& layout, const std::vector<std::string>& values) {
      const ChosenImport& one = by_member[layout.member] = ChooseMembers(layout, values);
      const FieldChoice& choice = one.choice;
      if (options_.followed) {
        return LayoutFit{.is_refused = !choice.is_recalled,
                         .lacks_text = choice.lacks_text,
                         .is_recalled = choice.is_recalled,
                         .are_items = true};
      }
      const bool is_refused = !choice.doubt.empty();
      return LayoutFit{
          .is_refused = is_refused,
          .lacks_text = choice.lacks_text,
          .is_recalled = !is_refused && FollowsStoredFields(*one.sample, options_.given,
                                                            options_.history, options_.use),
          .is_update = choice.suggested.patches,
          .are_items = true,
          .is_named = !options_.given.word.empty(),
          .has_id_and_text =
              !is_refused && !choice.fields.id.empty() && !choice.fields.word.empty()};
    };
    RecordRules given = options_.given;
    given.items = true;
    const std::optional<ChosenLayout> found = ChooseJsonLayout(sample, lines, given, judge);
    // The first object is longer than the sample, or damaged.
    if (!found) return ChooseMembers({Layout::kJsonValues}, {});
    if (found->rivals.empty()) return std::move(by_member.at(found->layout.member));
    return InvalidArgument(StrCat("the file has several arrays (\"",
                                  StrJoin(found->rivals, "\", \""),
                                  "\"); send only the one with the records"));
  }

  FileText& text_;
  const ImportOptions& options_;
};

}  // namespace

ImportOptions ImportOptions::Following(const RecordRules& stored, TableUse use, bool merges,
                                       Leniency leniency) {
  ImportOptions options{.history = {.stored = stored,
                                    .is_first = false,
                                    .must_fit = use == TableUse::kAdd,
                                    .adds_no_roles = true},
                        .use = use,
                        .followed = stored};
  RecordRules& given = options.given;
  given.patches = given.merges = merges;
  given.leniency = leniency;
  given.keeps_records = stored.keeps_records;
  given.revision = stored.revision;
  given.search_gives_aliases = stored.search_gives_aliases;
  given.gives_leaves = stored.gives_leaves;
  return options;
}

Result<ChosenImport> ChooseImport(FileText* text, const ImportOptions& options) {
  return ImportChooser(text, options).Choose();
}

}  // namespace trifecta

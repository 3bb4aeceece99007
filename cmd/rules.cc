// `trifecta synonyms`, `trifecta pins` and `trifecta blocked-terms`.
#include "cmd/cli/command.h"
#include "cmd/load/loss_guard.h"
#include "cmd/rules_file.h"
#include "storage/base/text.h"
#include "storage/query/pins.h"

namespace trifecta::cmd {
namespace {

// What the groups of each list are called: one, and several.
constexpr net::PerRuleList<std::array<std::string_view, 2>> kGroupNouns = {
    {{"group of synonyms", "groups of synonyms"},
     {"pin", "pins"},
     {"blocked term", "blocked terms"}}};

int PrintRules(Output& out, const net::RuleList& list, const net::RuleGroups& groups) {
  if (out.json()) return out.Json(list.Json(groups) + "\n") ? kExitDone : kExitPipeClosed;
  for (const std::string& line : RuleLines(list, groups)) {
    if (!out.Word(line, '\n')) return kExitPipeClosed;
  }
  return kExitDone;
}

// The node counts groups, but the user sees lines.
int FailAtRuleLine(Context& context, const net::RuleList& list, std::string_view file,
                   const std::vector<size_t>& lines) {
  net::Problem problem = context.client().problem();
  for (size_t i = 0; i < lines.size(); ++i) {
    const std::string group = StrCat(list.group_noun, ' ', i + 1, ':');
    if (!problem.detail.starts_with(group)) continue;
    problem.detail.replace(0, group.size(), StrCat(file, ": line ", lines[i], ':'));
    return context.Fail(problem);
  }
  return context.FailCall();
}

// Such pins are stored all the same, since the items may be loaded later.
void DoubtIdlePins(net::Client& client, const net::RuleGroups& groups, RuleSource* source) {
  constexpr size_t kLookupsMax = 200;
  const auto pins = storage::Pins::Compile(groups);
  size_t lookups = 0;
  for (size_t i = 0; pins.ok() && i < groups.size(); ++i) {
    const std::vector<std::string>& group = (*pins)->groups()[i];
    const std::string place =
        source->numbers.empty() ? StrCat("pin ", i + 1) : StrCat("line ", source->numbers[i]);
    if ((*pins)->For(group[0]).ids.data() != &group[1])
      source->doubts.push_back(
          StrCat(place, ": an earlier pin applies to '", group[0], "'; join the two"));
    for (size_t id = 1; id < group.size() && lookups++ < kLookupsMax; ++id) {
      const Result<net::WordLookup> item = client.Get(group[id]);
      if (!item.ok()) {
        lookups = kLookupsMax;
      } else if (!item->found) {
        source->doubts.push_back(
            StrCat(place, ": the item '", group[id], "' is absent or blocked"));
      }
    }
  }
}

int LoadRules(Context& context, const net::RuleList& list, const std::string& name,
              const std::string& path) {
  Output& out = context.out();
  const auto input = Input::Open(path, context.process().in_fd, context.process().cancel_fd);
  RuleSource lines;
  const auto groups = input.ok() ? ReadRulesFile(list, input->get(), &lines) : input.status();
  if (context.interrupted()) return out.Fail({kExitInterrupted, "interrupted", "interrupted", ""});
  if (!groups.ok()) {
    return out.Fail(
        {kExitUsage, "input", Escaped(groups.status().message()), "Nothing was changed."});
  }
  if (!context.arguments().Has("yes")) {
    const Result<net::RuleGroups> stored = context.client().Rules(name, list);
    if (!stored.ok()) return context.FailCall();
    net::Loss loss = net::Loss::OfReplacement(name, "", stored->size(), groups->size());
    loss.what = kGroupNouns[list.index][1];
    if (const auto refusal = CheckMaxLoss(context, loss, "Nothing was changed."))
      return out.Fail(*refusal);
  }
  if (!context.client().ReplaceRules(name, list, *groups).ok())
    return FailAtRuleLine(context, list, (*input)->name(), lines.numbers);
  if (list == net::kPinList) DoubtIdlePins(context.client(), *groups, &lines);
  for (const std::string& doubt : lines.doubts)
    out.Warn(Escaped(StrCat((*input)->name(), ": ", doubt)));
  if (out.json()) return PrintRules(out, list, *groups);
  out.Note(StrCat("collection '", name, "' has ", Thousands(groups->size()), ' ',
                  kGroupNouns[list.index][groups->size() == 1 ? 0 : 1]));
  const auto found = context.client().FindCollection(name);
  if (list != net::kBlockedTermList && !groups->empty() && found.ok() &&
      !found->value_or(net::CollectionInfo()).settings.contains("ranking")) {
    out.Note(StrCat("note: they apply only under relevance; run 'trifecta collection set ", name,
                    " ranking relevance'"));
  }
  return kExitDone;
}

int RunRules(Context& context, const net::RuleList& list) {
  const std::string& name = context.settings().collection;
  if (name.empty()) {
    return context.FailUsage(
        InvalidArgument(StrCat(list.route, " belong to a collection of items; add -C NAME")));
  }
  const auto& given = context.arguments().positional;
  if (!given.empty()) return LoadRules(context, list, name, given[0]);
  const Result<net::RuleGroups> groups = context.client().Rules(name, list);
  return groups.ok() ? PrintRules(context.out(), list, *groups) : context.FailCall();
}

}  // namespace

int RunSynonyms(Context& context) { return RunRules(context, net::kSynonymList); }
int RunPins(Context& context) { return RunRules(context, net::kPinList); }
int RunBlockedTerms(Context& context) { return RunRules(context, net::kBlockedTermList); }

}  // namespace trifecta::cmd

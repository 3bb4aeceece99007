// `trifecta synonyms`.
#include "cmd/cli/command.h"
#include "cmd/synonyms_file.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

int PrintSynonyms(Output& out, const net::SynonymGroups& groups) {
  if (out.json()) return out.Json(net::SynonymsJson(groups) + "\n") ? kExitDone : kExitPipeClosed;
  for (const auto& group : groups) {
    if (!out.Word(SynonymsLine(group), '\n')) return kExitPipeClosed;
  }
  return kExitDone;
}

// The node counts groups, but the user sees lines.
int FailAtSynonymLine(Context& context, std::string_view file, const std::vector<size_t>& lines) {
  net::Problem problem = context.client().problem();
  for (size_t i = 0; i < lines.size(); ++i) {
    const std::string group = StrCat("synonym group ", i + 1, ':');
    if (!problem.detail.starts_with(group)) continue;
    problem.detail.replace(0, group.size(), StrCat(file, ": line ", lines[i], ':'));
    return context.out().Fail(ExplainProblem(problem, context.settings().nodes_named));
  }
  return context.FailCall();
}

int LoadSynonyms(Context& context, const std::string& name, const std::string& path) {
  Output& out = context.out();
  const auto input = Input::Open(path, context.process().in_fd, context.process().cancel_fd);
  SynonymSource lines;
  const auto groups = input.ok() ? ReadSynonymsFile(input->get(), &lines) : input.status();
  if (context.interrupted()) return out.Fail({kExitInterrupted, "interrupted", "interrupted", ""});
  if (!groups.ok()) {
    return out.Fail(
        {kExitUsage, "input", Escaped(groups.status().message()), "Nothing was changed."});
  }
  if (!context.client().ReplaceSynonyms(name, *groups).ok())
    return FailAtSynonymLine(context, (*input)->name(), lines.numbers);
  for (const std::string& doubt : lines.doubts)
    out.Warn(Escaped(StrCat((*input)->name(), ": ", doubt)));
  if (out.json()) return PrintSynonyms(out, *groups);
  out.Note(StrCat("collection '", name, "' has ", Thousands(groups->size()),
                  groups->size() == 1 ? " group" : " groups", " of synonyms"));
  const auto found = context.client().FindCollection(name);
  if (!groups->empty() && found.ok() &&
      !found->value_or(net::CollectionInfo()).settings.contains("ranking")) {
    out.Note(StrCat("note: they apply only under relevance; run 'trifecta collection set ", name,
                    " ranking relevance'"));
  }
  return kExitDone;
}

}  // namespace

int RunSynonyms(Context& context) {
  const std::string& name = context.settings().collection;
  if (name.empty()) {
    return context.FailUsage(
        InvalidArgument("synonyms belong to a collection of items; add -C NAME"));
  }
  const auto& given = context.arguments().positional;
  if (!given.empty()) return LoadSynonyms(context, name, given[0]);
  const Result<net::SynonymGroups> groups = context.client().Synonyms(name);
  return groups.ok() ? PrintSynonyms(context.out(), *groups) : context.FailCall();
}

}  // namespace trifecta::cmd

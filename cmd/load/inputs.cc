#include "cmd/load/inputs.h"

#include <sys/stat.h>

#include <algorithm>

#include "cmd/load/plan_notes.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// Inputs of which is said what they are.
constexpr size_t kToldMax = 20;

// A file as a shell argument that no program takes for an option; "" for standard input.
std::string FileArgument(const std::string& file) {
  if (file == "-") return "";
  return ShellWord(file.starts_with('-') ? "./" + file : file);
}

// A name in the working directory that a suggested command may write without overwriting a file.
std::string UnusedFileName() {
  std::string name = "converted.txt";
  struct stat status = {};
  for (int i = 2; lstat(name.c_str(), &status) == 0; ++i) name = StrCat("converted-", i, ".txt");
  return name;
}

// The input as messages name it.
std::string NameOf(const BegunInput& begun) {
  const std::string file = begun.input().FileName();
  return Escaped(file.empty() ? begun.input().name() : StrCat(begun.input().name(), ": ", file));
}

}  // namespace

std::optional<Error> Inputs::Check(Which which, Output* out) {
  auto refused = Look(which);
  // Where one input is refused, that alone matters.
  if (!refused && !out->json()) {
    for (const std::string& line : told_lines_) out->Note(line);
  }
  told_lines_.clear();
  return refused;
}

std::optional<Error> Inputs::Look(Which which) {
  for (size_t i = 0; i < options_.files.size(); ++i) {
    const std::string& file = options_.files[i];
    const bool is_pipe = file == "-" || IsPipe(file, process_.in_fd);
    if (is_pipe != (which == Which::kPipes)) continue;
    auto begun = Begin(i);
    if (!begun.ok()) return FailToBegin(i, begun.status());
    const bool keeps = is_pipe || (options_.files.size() == 1 && begun->input().FileName().empty());
    for (;;) {
      if (begun->plan().is_refused()) return Refuse(i, *begun);
      if ((begun->plan().has_items || options_.fields.items) && with_items_.empty())
        with_items_ = NameOf(*begun);
      Tell(*begun);
      Remember(begun->plan());
      if (keeps) break;
      begun->first_line = 1;
      const auto more = begun->input().NextFile();
      Status read = more.status();
      if (more.ok() && !*more) break;
      if (read.ok()) read = begun->ReadBegin(options_, process_, is_stored_);
      // What stands before damage is loaded.
      if (!read.ok()) break;
    }
    size_ += begun->input().size();
    pipes_ |= is_pipe;
    if (keeps) kept_.emplace(i, std::move(*begun));
  }
  return std::nullopt;
}

// Later inputs with the same columns must give the ids that the first one does.
void Inputs::Remember(const ImportPlan& plan) {
  LoadHistory& history = options_.target.history;
  const std::string chosen = plan.setting();
  if (chosen.empty()) return;
  all_chosen_.insert(chosen);
  if (!setting_.empty() || plan.choice.is_recalled || options_.op != net::BulkOp::kAdd) return;
  setting_ = chosen;
  unsearched_ = plan.choice.unsearched;
  offered_ = plan.choice.offered;
  if (!history.is_first || (history.stored && !history.starts_over)) return;
  history.first = FieldsOfSetting(setting_);
}

void Inputs::Tell(const BegunInput& begun) {
  // Said once of files that are alike, since there may be thousands of them.
  const ImportPlan& plan = begun.plan();
  const std::string kind = DescribePlan(begun);
  const std::vector<std::string> notes = NotesOnPlan(begun, options_);
  const bool tells = !kind.empty() && kind != told_;
  told_ = kind;
  if ((!tells && notes.empty()) || told_count_ > kToldMax) return;
  if (++told_count_ > kToldMax) {
    told_lines_.emplace_back("note: further inputs are not reported");
    return;
  }
  if (tells) told_lines_.push_back(StrCat(NameOf(begun), ": ", kind));
  if (tells && (plan.table() != nullptr || options_.fields.items || plan.sample))
    notes_.push_back(told_lines_.back());
  if (const auto columns = ColumnsOfPlan(plan, options_);
      tells && !columns.empty() && setting_.empty()) {
    told_lines_.back() = StrCat(NameOf(begun), ": ", DescribePlan(begun, true), '\n',
                                RoleTable(columns, FieldsOfSetting(plan.setting())).Format());
    told_lines_.back().pop_back();
  }
  for (const std::string& note : notes) {
    notes_.push_back(StrCat(NameOf(begun), ": ", note));
    told_lines_.push_back("note: " + notes_.back());
  }
}

Result<BegunInput> Inputs::Take(size_t index) {
  if (auto kept = kept_.extract(index)) return std::move(kept.mapped());
  return Begin(index);
}

Result<bool> Inputs::Next(BegunInput* begun, uint64_t first_line) const {
  const auto more = begun->input().NextFile();
  if (!more.ok() || !*more) return more;
  begun->first_line = first_line;
  TRIFECTA_RETURN_IF_ERROR(begun->ReadBegin(options_, process_, is_stored_));
  if (!begun->plan().is_refused()) return true;
  return InvalidArgument(StrCat(NameOf(*begun), ": ", ExplainRefusal(*begun).cause));
}

Result<BegunInput> Inputs::Begin(size_t index) const {
  auto input = Input::Open(options_.files[index], process_.in_fd, process_.cancel_fd);
  if (!input.ok()) return input.status();
  BegunInput begun(std::move(*input));
  begun.first_line = index == 0 ? options_.start_line : 1;
  TRIFECTA_RETURN_IF_ERROR(begun.ReadBegin(options_, process_, is_stored_));
  return begun;
}

std::string Inputs::Suggest(size_t index, const std::string& producer, std::string load) const {
  const std::string command = StrCat(options_.files[index] == "-" ? "... | " : "", producer);
  if (options_.continues) load += StrCat(" --start-line ", options_.start_line);
  // In a pipe, a converter that fails looks like the end of the list.
  const bool stdin_is_free =
      options_.files[index] == "-" || std::ranges::count(options_.files, "-") == 0;
  const bool piped = !options_.deletes_unlisted() && stdin_is_free;
  const std::string converted = piped ? "-" : UnusedFileName();
  for (size_t i = 0; i < options_.files.size(); ++i) {
    const std::string& file = options_.files[i];
    load +=
        StrCat(" ", i == index && !producer.empty() ? converted
                    : file == "-"                   ? file
                                  : FileArgument(IsUrl(file) ? WithoutCredentials(file) : file));
  }
  if (producer.empty()) return StrCat(" To load it, run:\n  ", command, load);
  if (piped) return StrCat(" To load its words, run:\n  ", command, " | ", load);
  return StrCat(" Write its words to a file first:\n  ", command, " > ", converted, "\n",
                options_.deletes_unlisted()
                    ? StrCat("Check that file, because ", options_.syncs ? "--sync" : "--replace",
                             " deletes every word that is not listed. ")
                    : "",
                "Then run:\n  ", load);
}

Error Inputs::FailToBegin(size_t index, const Status& status) const {
  if (status.code() == StatusCode::kCancelled) {
    return {kExitInterrupted, "interrupted", "interrupted", ""};
  }
  const std::string& file = options_.files[index];
  std::string producer;
  if (status.code() == StatusCode::kNotFound && IsUrl(file)) {
    const std::string url = WithoutCredentials(file);
    producer = StrCat("curl -fsSL ", url == file ? "" : "-u USER ", FileArgument(url));
  }
  std::string hint;
  if (!producer.empty() || status.code() == StatusCode::kDataDamaged) hint = "Nothing was sent.";
  if (!producer.empty()) hint += Suggest(index, producer, options_.command);
  return {kExitUsage, "input", Escaped(status.message()), hint};
}

Error Inputs::Refuse(size_t index, const BegunInput& begun) const {
  const PlanRefusal told = ExplainRefusal(begun);
  const Finding& refusal = begun.plan().refusal;
  const std::string& file = options_.files[index];
  std::string hint = "Nothing was sent.";
  if (!told.flags.empty()) {
    // Of a repeated option, the last one counts.
    const bool updates = told.flags.starts_with(kUpdateFlag);
    hint +=
        Suggest(index, "", (updates ? options_.command_for_update : options_.command) + told.flags);
  } else if (refusal.topic == Finding::kFilter &&
             (begun.input().is_packed() || begun.text().is_converted())) {
    hint += " Save it as a plain UTF-8 file, and convert that with: " + refusal.value;
  } else if (refusal.topic == Finding::kFilter) {
    hint +=
        Suggest(index, StrCat(refusal.value, file == "-" ? "" : " ", FileArgument(file)),
                refusal.value.starts_with("jq -r") ? options_.command_for_text : options_.command);
  }
  hint += told.advice;
  const bool is_text = !begun.text().sheet() && begun.text().archive() == nullptr;
  if (options_.null) {
    hint += "\nOmit -0.";
  } else if (is_text && options_.fields.empty() && !begun.plan().has_items &&
             refusal.role != "increment" && refusal.role != "on-repeat") {
    hint += "\nTo load each line as a word, unchanged, use --format lines";
  }
  return {kExitUsage, "not_a_list", StrCat(NameOf(begun), ": ", told.cause), hint};
}

}  // namespace trifecta::cmd

#include "cmd/load/inputs.h"

#include <sys/stat.h>

#include <algorithm>

#include "cmd/load/table_kind.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"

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

bool IsGuessedListOfTexts(const BegunInput& begun, const LoadOptions& options) {
  const ListKind& kind = begun.kind;
  const std::string_view sample = WithoutJsonSpace(begun.sample());
  if (kind.refused || kind.table || sample.empty() || options.format == LoadFormat::kLines)
    return false;
  if (kind.format == LoadFormat::kLines || kind.format == LoadFormat::kCounts) return true;
  return WithoutJsonSpace(sample.substr(sample.starts_with('[') ? 1 : 0)).starts_with('"');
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
      if (begun->kind.refused) return Refuse(i, *begun);
      if ((begun->kind.items || options_.fields.items) && with_items_.empty())
        with_items_ = NameOf(*begun);
      Tell(*begun);
      Remember(begun->kind);
      if (keeps) break;
      const auto more = begun->input().NextFile();
      Status read = more.status();
      if (more.ok() && !*more) break;
      if (read.ok()) read = ReadBegin(&*begun);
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
void Inputs::Remember(const ListKind& kind) {
  LoadHistory& history = options_.target.history;
  if (!kind.chosen.empty()) all_chosen_.insert(kind.chosen);
  if (!setting_.empty() || kind.setting.empty()) return;
  setting_ = kind.setting;
  unsearched_ = kind.unsearched;
  offered_ = kind.offered;
  if (!history.is_first || (history.stored && !history.starts_over)) return;
  history.first = FieldsOfSetting(setting_);
}

void Inputs::Tell(const BegunInput& begun) {
  // Said once of files that are alike, since there may be thousands of them.
  const std::string& kind = begun.kind.name;
  std::vector<std::string> notes = begun.kind.warnings;
  if (!begun.kind.note.empty()) notes.push_back(begun.kind.note);
  const bool tells = !kind.empty() && kind != told_;
  told_ = kind;
  if ((!tells && notes.empty()) || told_count_ > kToldMax) return;
  if (++told_count_ > kToldMax) {
    told_lines_.emplace_back("note: further inputs are not reported");
    return;
  }
  if (tells) told_lines_.push_back(StrCat(NameOf(begun), ": ", kind));
  if (tells && (begun.kind.is_table || options_.fields.items || begun.kind.fields.items))
    notes_.push_back(told_lines_.back());
  if (tells && !begun.kind.columns.empty() && setting_.empty()) {
    told_lines_.back() =
        StrCat(NameOf(begun), ": ", begun.kind.brief_name, '\n',
               RoleTable(begun.kind.columns, FieldsOfSetting(begun.kind.setting)).Format());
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

Result<bool> Inputs::Next(BegunInput* begun) const {
  const auto more = begun->input().NextFile();
  if (!more.ok() || !*more) return more;
  TRIFECTA_RETURN_IF_ERROR(ReadBegin(begun));
  if (!begun->kind.refused) return true;
  return InvalidArgument(StrCat(NameOf(*begun), ": ", begun->kind.name));
}

Result<BegunInput> Inputs::Begin(size_t index) const {
  auto input = Input::Open(options_.files[index], process_.in_fd, process_.cancel_fd);
  if (!input.ok()) return input.status();
  BegunInput begun(std::move(*input));
  TRIFECTA_RETURN_IF_ERROR(ReadBegin(&begun));
  return begun;
}

Status Inputs::ReadBegin(BegunInput* begun) const {
  TRIFECTA_RETURN_IF_ERROR(begun->ReadBegin(options_, process_));
  ListKind& kind = begun->kind;
  const LoadHistory& history = options_.target.history;
  // Each text of a list would also be an id, and so rename or duplicate an item.
  const bool needs_ids = history.must_fit && !history.stored->id.empty();
  if (needs_ids && IsGuessedListOfTexts(*begun, options_)) {
    kind = NotAList(Escaped(StrCat("a list of texts, but it lacks the collection's id '",
                                   history.stored->id, "'")),
                    "",
                    "Give it a header with the collection's columns. To change parts of the stored "
                    "items by their ids, add --update.");
  } else if (auto table = TableOf(*begun, begun->sample())) {
    kind = std::move(*table);
  } else if ((kind.refused || kind.is_table) && options_.format == LoadFormat::kAuto &&
             !needs_ids && options_.fields.empty() &&
             !(kind.table && kind.table->shape.has_header) &&
             IsDumpOfStoredWords(begun->sample(), is_stored_)) {
    kind = {};
    kind.name = "a dump of stored words";
    kind.keeps_marks = true;
  }
  return Status::Ok();
}

std::optional<ListKind> Inputs::TableOf(const BegunInput& begun, std::string_view sample) const {
  const bool guessed_lines = options_.format == LoadFormat::kAuto && !options_.null &&
                             !begun.kind.refused && begun.kind.format == LoadFormat::kLines;
  if (!options_.deletes_unlisted() || !guessed_lines) return std::nullopt;
  const std::string member = begun.input().FileName();
  std::optional<ListKind> table =
      RefuseRowLikeLines(sample, WithoutPacking(member.empty() ? begun.input().name() : member));
  return table && IsDumpOfStoredWords(sample, is_stored_) ? std::nullopt : table;
}

Status Inputs::CheckNoTable(const BegunInput& begun, std::string_view sample) const {
  const auto table = TableOf(begun, sample);
  if (!table) return Status::Ok();
  return InvalidArgument(StrCat(begun.input().name(), ": ", table->name,
                                "; if each line is a word, add --format lines"));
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
  const ListKind& kind = begun.kind;
  std::string hint = "Nothing was sent.";
  const bool is_plain = !begun.input().is_packed() && !begun.is_converted();
  if (!kind.flags.empty()) {
    // Of a repeated option, the last one counts.
    hint += Suggest(
        index, "",
        (kind.flags.starts_with(kUpdateFlag) ? options_.command_for_update : options_.command) +
            kind.flags);
  } else if (!kind.command.empty() && is_plain) {
    hint +=
        Suggest(index, WithFile(kind.command, FileArgument(options_.files[index])),
                kind.command.starts_with("jq -r") ? options_.command_for_text : options_.command);
  } else if (!kind.command.empty()) {
    hint += StrCat(" Save it as a plain UTF-8 file, and convert that with: ",
                   WithFile(kind.command, "FILE"));
  }
  if (!kind.advice.empty()) hint += StrCat("\n", kind.advice);
  const bool is_text = !begun.is_zip();
  if (!options_.null && is_text && options_.fields.empty() && !kind.items)
    hint += "\nTo load each line as a word, unchanged, use --format lines";
  return {kExitUsage, "not_a_list", StrCat(NameOf(begun), ": ", kind.name), hint};
}

}  // namespace trifecta::cmd

#include "storage/check/check.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cmd/cli/command.h"
#include "daemon/upgrade/converted_view.h"
#include "daemon/upgrade/directory_format.h"
#include "storage/base/clock.h"
#include "storage/base/decay.h"
#include "storage/base/expiry.h"
#include "storage/base/item.h"
#include "storage/base/remembered.h"
#include "storage/base/text.h"
#include "storage/record/entry_json.h"

namespace trifecta::cmd {
namespace {

// The files of a folder to be checked. Reads only, and reads nothing more once the user has
// interrupted, so that the check ends within the file that it is at.
class CheckedFiles : public FileSystem {
 public:
  CheckedFiles(const Context* context, const std::string& folder) : context_(*context) {
    if (std::optional<storage::Manifest> old = upgrade::FindManifest1a(files_, folder)) {
      converted_.emplace(folder, std::move(*old),
                         [this](const std::string& path) { return ReadFromDisk(path); });
    }
  }

  bool has_old_format() const { return converted_.has_value(); }

  Result<std::string> ReadAll(const std::string& path) override {
    return converted_ ? converted_->ReadAll(path) : ReadFromDisk(path);
  }
  Result<uint64_t> Size(const std::string& path) override { return files_->Size(path); }
  Result<std::vector<std::string>> List(const std::string& folder) override {
    return files_->List(folder);
  }
  Result<uint64_t> FreeBytes(const std::string& folder) override {
    return files_->FreeBytes(folder);
  }

  Result<std::unique_ptr<WritableFile>> Create(const std::string&) override { return Refused(); }
  Result<std::unique_ptr<WritableFile>> OpenForWriting(const std::string&) override {
    return Refused();
  }
  Status Remove(const std::string&) override { return Refused(); }
  Status Rename(const std::string&, const std::string&) override { return Refused(); }
  Status CreateFolder(const std::string&) override { return Refused(); }
  Status SyncFolder(const std::string&) override { return Refused(); }

 private:
  static Status Refused() { return {StatusCode::kPermissionDenied, "the check is read-only"}; }

  Result<std::string> ReadFromDisk(const std::string& path) const {
    if (context_.interrupted()) return Status(StatusCode::kCancelled, "interrupted");
    return files_->ReadAll(path);
  }

  const Context& context_;
  FileSystem* const files_ = PosixFileSystem();
  std::optional<upgrade::ConvertedView> converted_;
};

void WriteFault(JsonWriter* json, const storage::Fault& fault) {
  json->BeginObject().Key("path").String(Escaped(fault.path)).Key("offset").Number(fault.offset);
  json->Key("what").String(Escaped(fault.what)).EndObject();
}

std::string SummaryJson(const storage::CheckSummary& summary, JsonWriter* faults) {
  JsonWriter json;
  json.BeginObject().Key("sound").Bool(summary.faults == 0);
  json.Key("files").Number(summary.files).Key("bytes").Number(summary.bytes);
  json.Key("words").Number(summary.words).Key("tombstones").Number(summary.tombstones);
  json.Key("tablets").Number(summary.tablets).Key("log_segments").Number(summary.log_segments);
  json.Key("log_entries").Number(summary.log_entries);
  json.Key("collections").BeginArray();
  for (const storage::CollectionSummary& collection : summary.collections) {
    json.BeginObject().Key("name").String(collection.name).Key("words").Number(collection.words);
    json.Key("values").Number(collection.values).Key("blocks").Number(collection.blocks);
    json.Key("reclaimable").Number(collection.reclaimable);
    json.Key("unpublished").Number(collection.unpublished);
    json.Key("type").String(collection.has_items ? "items" : "words").EndObject();
  }
  json.EndArray();
  json.Key("faults").Raw(faults->EndArray().Take()).Key("notes").BeginArray();
  for (const std::string& note : summary.notes) json.String(Escaped(note));
  return json.EndArray().EndObject().Take() + "\n";
}

std::string SummaryText(const storage::CheckSummary& summary) {
  uint64_t items = 0;
  for (const storage::CollectionSummary& collection : summary.collections) {
    if (collection.has_items) items += collection.words;
  }
  return StrCat(CountedNoun(summary.words - items, "word"), ", ",
                items > 0 ? CountedNoun(items, "item") + ", " : "", Thousands(summary.tombstones),
                " deleted, in ", summary.files, summary.files == 1 ? " file" : " files", " of ",
                Bytes(summary.bytes), ": ",
                summary.faults == 0 ? "no fault" : CountedNoun(summary.faults, "fault"));
}

// A line per collection; none if the summary line says it all.
std::vector<std::string> CollectionLines(const storage::CheckSummary& summary) {
  std::vector<std::string> lines;
  for (const storage::CollectionSummary& collection : summary.collections) {
    const bool plain = collection.name.empty() && collection.values == 0 && collection.blocks == 0;
    if (plain && summary.collections.size() == 1) break;
    std::string line =
        collection.name.empty() ? "default collection" : "collection " + collection.name;
    if (collection.has_items) line += " (type items)";
    line += StrCat(": ", CountedNoun(collection.words, collection.has_items ? "item" : "word"),
                   ", ", CountedNoun(collection.values, "value"), ", ",
                   CountedNoun(collection.blocks, "block"));
    if (collection.reclaimable != 0)
      line += StrCat(", ", Thousands(collection.reclaimable), " reclaimable entries");
    if (collection.unpublished != 0)
      line += StrCat(", ", Thousands(collection.unpublished), " unpublished entries");
    lines.push_back(std::move(line));
  }
  return lines;
}

// Prints an entry as `load` reads it. Plain lines cannot hold values or blocks.
void PrintSalvaged(Output* out, const Entry& entry, bool ndjson) {
  if (ndjson) {
    WordObject word{std::string(entry.word), entry.weight, std::nullopt,
                    std::string(JsonValueOf(entry.value))};
    word.lifetime.expires = ExpiryOf(entry.value.bytes());
    if (IsRememberedAbsence(entry.value)) word = {word.word, {}, {}};
    if (entry.blocked) word.blocked = true;
    out->Json(WordJson(word) + "\n");
  } else if (!entry.blocked) {
    out->Word(entry.word, '\n', entry.weight);
  }
}

// The same for an item, with its weight as of now. A plain line holds the text.
void PrintSalvagedItem(Output* out, const Entry& entry, bool ndjson) {
  ItemObject object;
  object.item.id = entry.word;
  if (entry.blocked) object.blocked = true;
  if (!entry.blocked || IsItemBody(entry.value.bytes())) {
    object.item = ItemView(entry.word, entry.value.bytes()).ToItem();
    object.weight = Decay(HalfLifeOf(entry.value.bytes()))
                        .CountOf(entry.weight, SystemClock()->WallMilliseconds());
  }
  if (ndjson) {
    out->Json(ItemJson(object) + "\n");
  } else if (!entry.blocked) {
    out->Word(object.item.text, '\n', object.weight.value_or(0));
  }
}

// Says what plain lines have left out of the listed collection.
void WarnOfOmissions(Output* out, const storage::CheckSummary& summary, const std::string& name) {
  const auto listed =
      std::ranges::find(summary.collections, name, &storage::CollectionSummary::name);
  if (listed == summary.collections.end()) return;
  if (!listed->has_items && !listed->has_expiries && listed->values == 0 && listed->blocks == 0)
    return;
  out->Warn(StrCat(
      listed->has_items ? "ids, aliases, tags, " : "", listed->has_expiries ? "expiries, " : "",
      "values and blocks were not printed; use --ndjson instead of --words to keep them"));
}

}  // namespace

int RunCheck(Context& context) {
  Output& out = context.out();
  const std::string& folder = context.arguments().positional[0];
  const bool ndjson = context.arguments().Has("ndjson");
  const bool words = ndjson || context.arguments().Has("words");
  if (words && out.json()) {
    return out.Fail(
        {kExitUsage, "usage",
         ndjson ? "--ndjson and --json cannot be used together"
                : "--words cannot be combined with --json: it prints plain lines; omit --json",
         ""});
  }
  JsonWriter faults;
  faults.BeginArray();
  const auto report = [&](const storage::Fault& fault) {
    if (context.interrupted()) return;  // what could not be read any more is not a fault
    if (out.json()) return WriteFault(&faults, fault);
    const std::string line = Escaped(StrCat(fault.path, ":", fault.offset, ": ", fault.what));
    if (words) {
      out.Warn(line);
    } else {
      out.Data(line + "\n");
    }
  };
  storage::WordListing listing{nullptr, context.settings().collection};
  auto* print = &PrintSalvaged;
  listing.begin = [&print](const storage::CollectionSummary& collection) {
    if (collection.has_items) print = &PrintSalvagedItem;
  };
  if (words) listing.take = [&](const Entry& entry) { print(&out, entry, ndjson); };
  storage::CheckSummary summary;
  CheckedFiles files(&context, folder);
  Status checked = upgrade::RefuseNewerFormats(folder);
  if (checked.ok()) checked = storage::CheckFolder(&files, folder, report, &summary, listing);
  if (files.has_old_format()) {
    summary.notes.push_back(
        StrCat(folder, ": format 1a (Trifecta 0.1.0); trifectad converts it at its next start"));
  }
  if (context.interrupted()) {
    return out.Fail(
        {kExitInterrupted, "interrupted", "interrupted; not every file was checked", ""});
  }
  if (!checked.ok()) return out.Fail({kExitUsage, "check", Escaped(checked.message()), ""});
  if (out.json()) {
    out.Data(SummaryJson(summary, &faults));
  } else {
    for (const std::string& note : summary.notes) out.Note("note: " + Escaped(note));
    if (words && listing.collection.empty() &&
        std::ranges::any_of(summary.collections,
                            [](const auto& one) { return !one.name.empty(); })) {
      out.Warn("only the default collection was printed; add -C NAME for each of the others");
    }
    if (words && !ndjson) WarnOfOmissions(&out, summary, listing.collection);
    std::vector<std::string> lines = CollectionLines(summary);
    lines.push_back(SummaryText(summary));
    for (const std::string& line : lines) {
      if (words) {
        out.Note(line);
      } else {
        out.Data(line + "\n");
      }
    }
  }
  return summary.faults == 0 ? kExitDone : kExitNo;
}

}  // namespace trifecta::cmd

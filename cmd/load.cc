#include <algorithm>

#include "cmd/load/load_failure.h"
#include "cmd/load/load_job.h"
#include "cmd/tag_option.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/import/number_choice.h"

namespace trifecta::cmd {
namespace {

Status Usage(std::string text) { return {StatusCode::kInvalidArgument, std::move(text)}; }

FileFormat FormatOf(const Arguments& arguments) {
  using enum FileFormat;
  const std::string given = arguments.Value("format");
  for (const auto& [name, format] : {std::pair("lines", kLines),
                                     {"counts", kCounts},
                                     {"json", kJson},
                                     {"csv", kCsv},
                                     {"tsv", kTsv},
                                     {"xlsx", kXlsx},
                                     {"ndjson", kNdjson}}) {
    if (given == name) return format;
  }
  return kAuto;
}

// The flags that say how the numbers of a column are written.
Status ReadStyles(const Arguments& arguments, RecordRules* fields) {
  const Result<uint64_t> scale = arguments.Number("weight-scale", 1, 1, kWeightScaleMax);
  if (!scale.ok()) return scale.status();
  if (arguments.Has("weight-scale")) fields->weight_scale = static_cast<double>(*scale);
  for (const std::string& one : arguments.Values("style")) {
    const size_t at = one.rfind('=');
    if (at == 0 || at == std::string::npos ||
        std::ranges::count(kStyleWords, one.substr(at + 1)) == 0) {
      return Usage(StrCat("--style ", Quoted(one), ": expected COLUMN=STYLE, with one of ",
                          StrJoin(kStyleWords, ", ")));
    }
    fields->stated_styles.emplace_back(one.substr(0, at), one.substr(at + 1));
  }
  return Status::Ok();
}

RecordRules FieldsOf(const Arguments& arguments, bool of_items = false) {
  RecordRules fields{
      {arguments.Value("field"), arguments.Value("weight-field"), arguments.Value("id-field")}};
  fields.patches = fields.is_object_value = arguments.Has("update");
  fields.joined = arguments.Values("join-field");
  fields.merges = arguments.Has("records");
  fields.whole_record = arguments.Has("whole-record");
  if (arguments.Has("search-all")) fields.search = {std::string(kEveryPath)};
  fields.hidden = arguments.Values("hide-field");
  fields.discard = arguments.Values("discard-field");
  if (arguments.Has("no-records")) fields.discard = {std::string(kEveryPath)};
  fields.items = of_items || arguments.Has("items") || fields.patches || fields.whole_record ||
                 !fields.joined.empty() || arguments.Has(kDetailsMember.load_option.key()) ||
                 arguments.Has(kLocationMember.load_option.key()) ||
                 arguments.Has(kNumbersMember.load_option.key()) ||
                 arguments.Has("exact-tag-field") || fields.has_policy();
  for (const std::string& one : arguments.Values("rename"))
    fields.renames.emplace_back(one.substr(0, one.rfind('=')), one.substr(one.rfind('=') + 1));
  fields.list_separator = arguments.Value("list-separator");
  for (const ItemMember& member : kItemMembers) {
    fields.members[member] = arguments.Values(member.load_option.key());
    if ((!fields.items && member != kExpiresMember) || member == kValueMember) continue;
    fields.only_named[member] = std::erase(fields.members[member], "none") > 0;
  }
  for (const std::string& field : arguments.Values("exact-tag-field")) {
    fields.clears_exact |= field == "none";
    if (field == "none") continue;
    fields.exact.emplace_back(NameOfTag(field));
    if (std::ranges::count(fields.tags(), field) == 0) fields.members[kTagsMember].push_back(field);
  }
  return fields;
}

Status ReadNumbers(const Arguments& arguments, LoadOptions* options) {
  struct {
    const char* key;
    uint64_t* number;
    uint64_t max;
  } const numbers[] = {{"batch", &options->batch_lines, 1'000'000},
                       {"parallel", &options->parallel, 64},
                       {"start-line", &options->start_line, UINT64_MAX}};
  for (const auto& [key, number, max] : numbers) {
    auto given = arguments.Number(key, *number, 1, max);
    if (!given.ok()) return given.status();
    *number = *given;
  }
  return Status::Ok();
}

// What cannot go with --replace or --sync, with the reason.
Status CheckReplace(const Arguments& arguments) {
  const std::string_view mode = arguments.Has("sync") ? "sync" : "replace";
  if (!arguments.Has(mode)) {
    return arguments.Has("yes") ? Usage("--yes requires --replace or --sync") : Status::Ok();
  }
  for (const char* key : {"delete", "increment", "update", "replace"}) {
    if (key != mode && arguments.Has(key))
      return Usage(StrCat("--", mode, " and --", key, " cannot be used together"));
  }
  if (arguments.Has("start-line")) {
    return Usage(StrCat(
        "--", mode,
        " needs the whole list: with --start-line, the words before that line would be deleted"));
  }
  return Status::Ok();
}

Status ReadSyncOptions(const Arguments& arguments, LoadOptions* options) {
  options->syncs = arguments.Has("sync");
  for (const char* key : {"keep-weights", "tag"}) {
    if (arguments.Has(key) && !options->syncs) return Usage(StrCat("--", key, " requires --sync"));
  }
  if (arguments.Values("tag").size() > 1) return Usage("--sync takes only one --tag");
  options->sync.keep_weights = arguments.Has("keep-weights");
  options->sync.tag = arguments.Value("tag");
  if (!arguments.Has("expect")) return Status::Ok();
  if (!options->syncs && !arguments.Has("replace"))
    return Usage("--expect requires --sync or --replace");
  const auto rows = arguments.Number("expect", 0, 0, UINT64_MAX);
  if (rows.ok()) options->sync.expect = *rows;
  return rows.status();
}

Status CheckRecordOptions(const Arguments& arguments, const LoadOptions& options) {
  RecordRules roles = options.fields;
  roles.id.clear();
  if (roles.merges && !roles.patches)
    return Usage("--records requires --update; a load of items keeps records by itself");
  if (roles.merges && roles.has_column_flags())
    return Usage("with --records, the collection's fields decide; only --id-field may be given");
  if (roles.has_policy() && options.op != net::BulkOp::kAdd) {
    return Usage(
        "--search-all, --hide-field, --discard-field and --no-records apply only when items are "
        "added; use 'trifecta collection set NAME fields'");
  }
  if (arguments.Has("no-records") && (roles.whole_record || arguments.Has("discard-field")))
    return Usage("--no-records cannot be used with --whole-record or --discard-field");
  return Status::Ok();
}

Result<LoadOptions> ReadOptions(const Arguments& arguments) {
  LoadOptions options;
  const bool existing = arguments.Has("existing");
  if (arguments.Has("delete")) options.op = net::BulkOp::kDelete;
  if (arguments.Has("increment")) {
    if (arguments.Has("delete")) return Usage("--delete and --increment cannot be used together");
    options.op = existing ? net::BulkOp::kIncrementExisting : net::BulkOp::kIncrement;
  } else if (existing) {
    return Usage("--existing requires --increment");
  }
  if (arguments.Has("update")) {
    if (options.op != net::BulkOp::kAdd)
      return Usage("--update cannot be used with --delete or --increment");
    options.op = net::BulkOp::kUpdate;
  }
  TRIFECTA_RETURN_IF_ERROR(CheckReplace(arguments));
  TRIFECTA_RETURN_IF_ERROR(ReadSyncOptions(arguments, &options));
  options.replace = arguments.Has("replace");
  options.yes = arguments.Has("yes");
  options.skip_named = arguments.Value("on-error") == "skip";
  if (!arguments.positional.empty()) options.files = arguments.positional;
  options.format = FormatOf(arguments);
  options.is_ranked = arguments.Value("format") == "ranked";
  options.takes_last = arguments.Has("on-repeat");
  options.needs_records = arguments.Has("records");
  options.fields = FieldsOf(arguments);
  if (options.fields.whole_record && !options.fields.values().empty())
    return Usage("--whole-record and --value-field cannot be used together");
  TRIFECTA_RETURN_IF_ERROR(CheckRecordOptions(arguments, options));
  if (options.fields.IsExact(""))
    return Usage("--exact-tag-field needs a named tag: COLUMN or NAME=COLUMN");
  for (const std::string& one : arguments.Values("rename")) {
    if (const size_t at = one.rfind('='); at == 0 || at >= one.size() - 1 || !IsValidUtf8(one))
      return Usage(StrCat("--rename ", Quoted(one), ": expected OLD=NEW, as in Title=name"));
  }
  options.sheet = arguments.Value("sheet");
  for (const char* key : {"sheet", "list-separator", "join-field", "hide-field", "discard-field"}) {
    if (arguments.Has(key) && arguments.Value(key).empty())
      return Usage(StrCat("--", key, " must not be empty"));
  }
  options.encoding = arguments.Value("encoding");
  options.null = arguments.Has("null");
  options.stop = arguments.Value("on-error") == "stop";
  options.rejects = arguments.Value("rejects");
  options.continues = arguments.Has("start-line");
  options.command = CommandOf(arguments, {"start-line"});
  Arguments plain = arguments;
  for (const auto& member : kItemMembers)
    plain.options.erase(std::string(member.load_option.key()));
  options.command_for_text =
      CommandOf(plain, {"start-line", "encoding", "format", "field", "weight-field", "id-field",
                        "join-field", "whole-record", "exact-tag-field"});
  options.command_for_update =
      CommandOf(arguments, {"start-line", "sync", "replace", "yes", "keep-weights", "tag", "expect",
                            "search-all", "hide-field", "discard-field", "no-records"});
  options.dry_run = arguments.Has("dry-run");
  options.awaits_index = !arguments.Has("no-wait");
  options.progress = ParseProgress(arguments.Value("progress"));
  if (arguments.Values(kLocationMember.load_option.key()).size() > 2)
    return InvalidArgument(
        "--location-field takes one column, or two: the latitude and the longitude");
  if (Status read = ReadNumbers(arguments, &options); !read.ok()) return read;
  const bool lines = options.format == FileFormat::kLines || options.format == FileFormat::kCounts;
  if (options.null && !lines && options.format != FileFormat::kAuto) {
    return Usage(StrCat("-0 cannot be used with --format ", arguments.Value("format")));
  }
  if (!(options.fields.empty() && options.fields.renames.empty()) && (lines || options.null)) {
    return Usage(StrCat("fields apply only to tables and JSON, and cannot be used with ",
                        options.null ? "-0" : "--format lines or counts"));
  }
  if (std::count(options.files.begin(), options.files.end(), "-") > 1) {
    return Usage("standard input can be read only once, but '-' is given twice");
  }
  return options;
}

std::string ClusterOptionsOf(const Arguments& arguments) {
  std::string options;
  for (const char* key : {"node", "token-file", "ca", "config"}) {
    for (const std::string& value : arguments.Values(key))
      StrAppend(&options, " --", key, value.starts_with('-') ? '=' : ' ', ShellWord(value));
  }
  return options;
}

}  // namespace

int RunLoad(Context& context) {
  auto options = ReadOptions(context.arguments());
  if (!options.ok()) return context.FailUsage(options.status());
  if (const Status valid = CheckTagFilter(context); !valid.ok()) return context.FailUsage(valid);
  const std::string& name = context.settings().collection;
  if (options->syncs && !options->fields.items && !name.empty()) {
    // Read as words, the rows would lose their ids and tags.
    const auto found = context.client().FindCollection(name);
    if (!found.ok()) return context.FailCall();
    const bool of_items = found->has_value() ? (*found)->has_items() : !options->sync.tag.empty();
    options->fields = FieldsOf(context.arguments(), of_items);
  }
  if (const Status read = ReadStyles(context.arguments(), &options->fields); !read.ok())
    return context.FailUsage(read);
  if (context.arguments().Values("field").size() > 1 && !context.out().json())
    context.out().Note("note: only the last --field counts; to join columns, use --join-field");
  options->cluster_options = ClusterOptionsOf(context.arguments());
  if (!name.empty()) {
    options->command_to_drop =
        StrCat("trifecta collection drop ", name, options->cluster_options, " --yes");
  }
  options->atomic = options->replace && !options->dry_run && !name.empty();
  return RunLoadJob(context, *options);
}

}  // namespace trifecta::cmd

// `trifecta collection list`, `create`, `set`, `show` and `drop`.
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "cmd/cli/command.h"
#include "cmd/cli/table.h"
#include "cmd/load/settings_change.h"
#include "cmd/rederive.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"
#include "storage/record/fields_setting.h"

namespace trifecta::cmd {
namespace {

// The exit status, if the command's argument is not a valid name.
std::optional<int> RefuseCollectionName(Context& context) {
  const std::string& name = context.arguments().positional[0];
  const Status valid = ValidateCollectionName(name);
  if (valid.ok()) return std::nullopt;
  return context.out().Fail(
      {kExitRefused, "invalid_collection", StrCat(Quoted(name), ": ", valid.message()), ""});
}

// Such as "half-life".
std::string_view LabelOf(const net::Setting& setting) { return setting.flag().substr(2); }

// Leaves the object open.
JsonWriter CollectionJson(const net::CollectionInfo& collection) {
  JsonWriter json;
  net::WriteSettings(collection.settings, json.BeginObject().Key("name").String(collection.name));
  return json;
}

// Counting takes a request per collection, so only a terminal gets counts.
Status AddCollectionRow(net::Client* client, const net::CollectionInfo& listed, Table* table) {
  const auto shown = client->ShowCollection(listed.name);
  if (shown.ok())
    table->Add({Escaped(listed.name), Escaped(shown->type()), Thousands(shown->count)});
  const bool dropped = !shown.ok() && client->problem().code == "collection_not_found";
  return dropped ? Status::Ok() : shown.status();
}

}  // namespace

int RunCollectionList(Context& context) {
  Output& out = context.out();
  const auto& given = context.arguments().positional;
  const std::string prefix = given.empty() ? "" : given[0];
  Table table({{"NAME", TableColumn::kAlways},
               {"TYPE", TableColumn::kAlways},
               {"COUNT", TableColumn::kAlways, true}});
  JsonWriter json;
  json.BeginObject().Key("collections").BeginArray();
  std::string after;
  do {
    const auto page = context.client().ListCollections(prefix, after);
    if (!page.ok()) return context.FailCall();
    for (const net::CollectionInfo& collection : page->collections) {
      if (out.json()) {
        json.Raw(CollectionJson(collection).EndObject().Take());
      } else if (out.out_is_terminal()) {
        if (!AddCollectionRow(&context.client(), collection, &table).ok())
          return context.FailCall();
      } else if (!out.Word(collection.name, '\n')) {
        return kExitPipeClosed;
      }
    }
    after = page->next;
  } while (!after.empty());
  if (out.json()) {
    out.Data(json.EndArray().EndObject().Take() + "\n");
  } else if (out.out_is_terminal()) {
    out.Data(table.Format(SIZE_MAX));
  }
  return kExitDone;
}

int RunCollectionCreate(Context& context) {
  if (const auto refused = RefuseCollectionName(context)) return *refused;
  const Arguments& arguments = context.arguments();
  net::CollectionInfo collection{arguments.positional[0], net::ShownSettings({})};
  for (const net::Setting& setting : net::kSettings) {
    if (!arguments.Has(LabelOf(setting))) continue;
    const std::string text = arguments.Value(LabelOf(setting));
    if (text.empty() || !setting.IsWellFormed(text)) {
      return context.FailUsage(
          InvalidArgument(StrCat(setting.flag(), ": expected ", setting.Expected())));
    }
    collection.settings[std::string(setting.name)] = text;
  }
  const Result<bool> created = context.client().CreateCollection(collection);
  if (!created.ok()) return context.FailCall();
  Output& out = context.out();
  if (out.json()) {
    out.Data(CollectionJson(collection).Key("created").Bool(*created).EndObject().Take() + "\n");
  } else {
    out.Note(StrCat("collection '", collection.name, *created ? "' created" : "' already exists"));
  }
  return kExitDone;
}

int RunCollectionSet(Context& context) {
  if (const auto refused = RefuseCollectionName(context)) return *refused;
  const auto& given = context.arguments().positional;
  const std::string &name = given[0], &key = given[1], &value = given[2];
  const auto refuse = [&](std::string_view expected) {
    return context.FailUsage(
        InvalidArgument(StrCat("cannot set '", key, "' to '", value, "': expected ", expected)));
  };
  net::SettingValues values;
  std::vector<std::string> expected;
  for (const net::Setting& setting : net::kSettings) {
    if (key == setting.name || key == LabelOf(setting)) {
      if (!setting.can_change()) {
        return context.FailUsage(InvalidArgument(
            StrCat(setting.name, " is fixed when a collection is created; create another one with ",
                   setting.flag(), ", and load a dump into it")));
      }
      if (!setting.IsWellFormed(value)) return refuse(setting.Expected());
      values.emplace(setting.name, value);
    }
    if (!setting.can_change()) continue;
    expected.push_back(StrCat(setting.name, ' ',
                              setting.choices.empty() ? setting.placeholder() : setting.choices));
  }
  if (values.empty()) return refuse(StrJoin(expected, " or "));
  const Arguments& arguments = context.arguments();
  const bool sets_fields = key == net::kFieldsSetting.name && !value.empty();
  const bool rederives = arguments.Has("rederive");
  if ((rederives || arguments.Has("dry-run")) && !sets_fields)
    return context.FailUsage(InvalidArgument("--rederive and --dry-run need the setting fields"));
  std::string& text = values.begin()->second;
  if (rederives) text = WithMember(WithoutJsonSpace(text), "rederive", "true");
  if (arguments.Has("dry-run")) return PreviewFields(context, name, text);
  const std::string preview = sets_fields ? NoteOnFields(context, name, text) : "";
  text = WithStylesOf(preview, text);
  const auto changed = context.client().ChangeCollection(name, values);
  if (!changed.ok()) return context.FailCall();
  Output& out = context.out();
  if (!out.json()) {
    out.Note(StrCat("collection '", name, "': ", key, " is ",
                    text.empty() ? "not set" : Escaped(sets_fields ? changed->fields() : text)));
  }
  const bool derives =
      (sets_fields || key == net::kStaleItemsSetting.name) && Derives(*changed, &context.client());
  if (derives && !arguments.Has("no-wait")) {
    const int status =
        AwaitDerivation(context, name, changed->settings.contains(net::kWithheldSetting.name),
                        CollectionJson(*changed));
    WarnOfUnreadColumns(preview, &out);
    return status;
  }
  if (const std::string note = WithheldNote(*changed); sets_fields && !out.json() && !note.empty())
    out.Note("note: " + note);
  if (out.json()) {
    out.Data(CollectionJson(*changed).EndObject().Take() + "\n");
  } else if (sets_fields && !derives) {
    out.Note("note: the stored items do not follow these fields yet; add --rederive");
  }
  return kExitDone;
}

int RunCollectionShow(Context& context) {
  if (const auto refused = RefuseCollectionName(context)) return *refused;
  Output& out = context.out();
  auto shown = context.client().ShowCollection(context.arguments().positional[0]);
  if (!shown.ok()) {
    Error error = context.Explain(context.client().problem());
    if (error.code == "collection_not_found") {
      error.exit_status = kExitNo;
      error.message = StrCat("collection '", context.arguments().positional[0], "' does not exist");
    }
    return out.Fail(error);
  }
  shown->settings = net::EffectiveSettings(shown->settings);
  const std::vector<std::string> ignored =
      net::IndexSetting::Of(net::kIndexSetting.In(shown->settings)).Ignored();
  if (out.json()) {
    JsonWriter json = CollectionJson(*shown);
    if (!ignored.empty()) json.Key("ignored").Strings(ignored);
    if (shown->is_sealed) json.Key("sealed").Bool(true);
    if (!shown->moving_to.empty()) json.Key("moving_to").String(shown->moving_to);
    out.Data(json.Key("count").Number(shown->count).EndObject().Take() + "\n");
    return kExitDone;
  }
  const auto print = [&out](std::string_view label, std::string_view text) {
    constexpr size_t kWidth = 10;
    out.Data(StrCat(label, std::string(kWidth - std::min(kWidth, label.size()), ' '), ' ',
                    Escaped(text), '\n'));
  };
  print("name", shown->name);
  for (const net::Setting& setting : net::kSettings) {
    if (shown->settings.contains(setting.name))
      print(LabelOf(setting), setting.In(shown->settings));
  }
  if (!ignored.empty()) print("ignored", StrJoin(ignored, ", "));
  if (shown->is_sealed)
    print("sealed", shown->moving_to.empty() ? "by a move" : "by a move to " + shown->moving_to);
  print("count", StrCat(shown->count));
  return kExitDone;
}

int RunCollectionDrop(Context& context) {
  if (const auto refused = RefuseCollectionName(context)) return *refused;
  const std::string& name = context.arguments().positional[0];
  if (const auto declined = context.Confirm(StrCat("drop '", name, "' and all its entries"))) {
    return *declined;
  }
  net::Client& client = context.client();
  // An address at which no node runs is reported at once; from here on, nodes are waited for.
  if (!client.Ping().ok()) return context.FailCall();
  client.LearnNodes();
  Output& out = context.out();
  const Result<bool> existed = client.DropCollection(name, context.switch_patience(), [&] {
    if (!out.json()) out.Note(RetryNote("drop", client.problem(), context.switch_patience()));
  });
  if (!existed.ok()) {
    Error error = context.Explain(client.problem());
    if (client.unsure()) {
      error.hint += StrCat(error.hint.empty() ? "" : "\n",
                           "The drop may have taken effect; repeat the command until it succeeds.");
    }
    return out.Fail(error);
  }
  if (out.json()) {
    JsonWriter json;
    json.BeginObject().Key("name").String(name).Key("existed").Bool(*existed);
    out.Data(json.EndObject().Take() + "\n");
  } else {
    out.Note(StrCat("collection '", name, *existed ? "' dropped" : "' does not exist"));
  }
  return kExitDone;
}

}  // namespace trifecta::cmd

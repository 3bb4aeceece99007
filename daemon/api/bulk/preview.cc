// POST /api/v1/collections/NAME/preview: what fields would make of a file, or of the stored
// records. It writes nothing.
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "daemon/api/bulk/bulk_body.h"
#include "daemon/api/bulk/bulk_report.h"
#include "daemon/api/bulk/role_changes.h"
#include "daemon/api/bulk/trial_fields.h"
#include "daemon/api/bulk/upload_reader.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/entry_pages.h"
#include "daemon/api/parameters.h"
#include "net/limits.h"
#include "storage/base/decay.h"
#include "storage/base/text.h"
#include "storage/import/finding_log.h"
#include "storage/import/json_choice.h"
#include "storage/import/number_choice.h"
#include "storage/record/edit_sources.h"
#include "storage/record/fields_setting.h"
#include "storage/record/named_details.h"
#include "storage/record/rederive.h"
#include "storage/record/veil.h"

namespace trifecta::daemon {
namespace {

constexpr size_t kPreviewedItems = 10, kPlainColumnsMax = 256;
// Of the stored items that a preview holds.
constexpr size_t kPreviewBytesMax = size_t{16} << 20;

// Whether a collection of words would take all that the file has.
bool IsWordList(FileText* text) {
  Importer importer({.takes_last = true});
  const ImportPlan& plan = importer.plan();
  if (!importer.Open(text).ok() || plan.has_items || !plan.unread.empty()) return false;
  return std::holds_alternative<WordLines>(plan.shape) ||
         (!plan.is_refused() && (plan.table() == nullptr || plan.table()->Unused().empty()));
}

class Preview {
 public:
  // `given` is the checked parameter `fields`, or empty. `scope` may not exist.
  Preview(const ApiContext& context, const net::Request& request, const Scope& scope,
          std::string_view given, std::vector<RoleChange> changes)
      : context_(context),
        request_(request),
        scope_(scope),
        stored_(scope.record.mapping()),
        given_(given),
        changes_(std::move(changes)) {}

  // The body may be only the beginning of the file. `replaces` says that the file is to take the
  // place of all items.
  Status ReadFile(net::BodyReader* body, bool is_truncated, bool replaces) {
    replaces_ = replaces;
    UploadReader upload(context_, request_);
    TRIFECTA_RETURN_IF_ERROR(upload.OpenWhole(SourceOfBody(body), is_truncated));
    FileText& text = upload.text();
    has_file_ = !WithoutJsonSpace(text.sample()).empty();
    if (!has_file_) return Status::Ok();
    if (const Finding sheets = NoteOnSheets(text); !sheets.empty()) Note(sheets);
    if (const std::optional<OpenedSheet>& sheet = text.sheet()) {
      AppendJsonString(&(file_members_ = R"("sheet":)"), sheet->name);
      file_members_.append(R"(,"sheets":)").append(JsonWriter().Strings(sheet->names).Take());
    }
    if (IsWordList(&text))
      StrAppend(&file_members_, file_members_.empty() ? "" : ",", R"("words":true)");
    TRIFECTA_RETURN_IF_ERROR(ChooseForFile(&text));
    if (Adopt()) TRIFECTA_RETURN_IF_ERROR(DeriveFile(&upload));
    if (text.failure().code() != StatusCode::kDataDamaged) return text.failure();
    if (!is_truncated) Note({text.failure().message(), Finding::kLoss});
    return Status::Ok();
  }

  bool has_file() const { return has_file_; }
  // JSON members that tell how else the file can be read, without braces. They may be empty.
  const std::string& file_members() const { return file_members_; }

  Status ReadStored() {
    if (!scope_.exists) return InvalidArgument("the body is empty; send a CSV, JSON or xlsx file");
    std::vector<StoredItem> items;
    TRIFECTA_RETURN_IF_ERROR(ReadItems(&items));
    sample_.emplace(SampledPathsOf(Given(), History()));
    for (const StoredItem& one : items)
      sample_->AddObject(RecordOf(one.item).empty() ? one.item.value : RecordOf(one.item));
    setting_ = CheckFieldsSetting(given_).ok() ? given_ : stored_.fields;
    for (const MemberText& member : MembersOf(given_))
      setting_ = WithMember(setting_, member.name, member.value);
    if (!CheckFieldsSetting(setting_).ok() && stored_.fields.empty())
      TakeChoice(ChooseFields(*sample_, Given(), History(), TableUse::kAdd));
    NoteHeldPaths(items);
    TRIFECTA_RETURN_IF_ERROR(
        ApplyRoleChanges(changes_, *sample_, stored_.fields, &setting_, held_));
    if (!Adopt()) return Status::Ok();
    if (!items.empty() && AddStyles(Origin::Of(items[0].item).Has(Origin::kRow)) && !Adopt())
      return Status::Ok();
    NoteAbsentPaths();
    NoteUnreadNumbers(items);
    for (size_t i = 0; i < items.size(); ++i) {
      const std::vector<RecordFault> faults = Rederive(*fields_, &items[i]);
      if (RecordOf(items[i].item).empty() && fields_->has_records())
        Note({"some items keep no record, and so stay as they are; load them again"});
      if (!faults.empty())
        Reject(i + 1, faults[0].cause.WithContext(StrCat("item ", Shown(items[i].item.id))));
      Show(items[i].item, items[i].weight);
    }
    return Status::Ok();
  }

  std::string Json() const {
    JsonWriter json;
    json.BeginObject().Key("fields").Raw(setting_.empty() ? "{}" : setting_);
    json.Key("columns").BeginArray();
    if (sample_) WriteColumns(&json);
    json.EndArray().Key("items").Raw(StrCat('[', StrJoin(items_, ","), ']'));
    if (const std::string name = fields_ == nullptr ? "" : ValueNameOf(*fields_); !name.empty())
      json.Key("value_name").String(name);
    if (sample_ && fields_ != nullptr) {
      for (const std::string& price : OfferedNumbers(*sample_, *fields_, false))
        json.Key("price_column").String(price);
    }
    const std::string of_file = StrCat('{', file_members_, '}');
    for (const MemberText& member : MembersOf(of_file)) json.Key(member.name).Raw(member.value);
    WriteRejectedLines(rejected_, errors_, &json);
    std::vector<Finding> findings = findings_.All();
    if (!doubt_.empty()) findings.insert(findings.begin(), doubt_);
    WriteFindings(findings, &json);
    json.Key("doubt");
    return (doubt_.empty() ? json.Raw("null") : json.String(doubt_.sentence)).EndObject().Take();
  }

 private:
  // The changes of roles apply to what is chosen without them.
  Status ChooseForFile(FileText* text, bool has_changed_roles = false) {
    Importer importer(
        {.takes_last = true, .given = Given(), .are_records = true, .history = History()});
    TRIFECTA_RETURN_IF_ERROR(importer.Open(text));
    const ImportPlan& plan = importer.plan();
    if (plan.refusal.role == "encoding")
      AppendJsonString(&(file_members_ = R"("encoding":)"), plan.refusal.value);
    if (plan.name.empty()) TRIFECTA_RETURN_IF_ERROR(RefusalOf(importer));
    if (plan.sample && !changes_.empty() && !has_changed_roles) {
      TRIFECTA_RETURN_IF_ERROR(ApplyRoleChanges(changes_, *plan.sample, std::nullopt, &given_));
      return ChooseForFile(text, true);
    }
    sample_ = plan.sample;
    Doubt(plan.refusal);
    TakeChoice(plan.choice);
    return Status::Ok();
  }

  Status ReadItems(std::vector<StoredItem>* items) const {
    const CallOptions options =
        CallOptionsOf(request_, Consistency::kQuorum).ForPart(context_.request_timeout);
    const uint64_t now = context_.clock->WallMilliseconds();
    EntryPager pager(context_.coordinator, scope_);
    for (size_t bytes = 0;
         !pager.has_ended() && items->size() < kSampledRecords && bytes < kPreviewBytesMax;) {
      constexpr size_t kPageSize = 200;
      const Result<storage::Page> page = pager.Next(true, options, kPageSize);
      if (!page.ok()) return page.status();
      for (size_t i = 0; i < page->size(); ++i) {
        const std::string_view body = page->state(i).value.bytes();
        TRIFECTA_RETURN_IF_ERROR(request_.Reserve(body.size()));
        bytes += body.size();
        items->push_back({ItemView(TextOf(page->word(i)), body).ToItem(),
                          Decay(HalfLifeOf(body)).CountOf(page->state(i).weight, now)});
      }
    }
    return Status::Ok();
  }

  // Edits outlast a derivation unless their source is private. So does an item without a record.
  void NoteHeldPaths(std::span<const StoredItem> items) {
    bool lacks_record = false;
    for (const StoredItem& one : items) {
      AddEditedPaths(Origin::Of(one.item), &held_);
      lacks_record |= RecordOf(one.item).empty();
    }
    if (!lacks_record) return;
    for (const auto& [role, entries] :
         FieldsHistory(scope_.record.provenance().history).All().reads) {
      for (const std::string& entry : entries) held_[role].emplace(ColumnOfEntry(role, entry));
    }
  }

  // Returns whether the stored records have given the setting a further style.
  bool AddStyles(bool are_rows) {
    Fields styled = *fields_;
    std::vector<Finding> notes;
    sample_->usual_mark = are_rows ? styled.decimal : '.';
    AddNumberStyles(*sample_, &styled, &notes);
    for (const Finding& note : notes) note.kind == Finding::kAmbiguity ? Doubt(note) : Note(note);
    if (styled.styles == fields_->styles) return false;
    setting_ = WithMember(setting_, kStylesName, styled.styles.Json());
    return true;
  }

  void NoteUnreadNumbers(std::span<const StoredItem> items) {
    if (fields_->members[kNumbersMember].empty()) return;
    RecordRules of_numbers = RecordRules::Of(
        {.exact = fields_->exact, .decimal = fields_->decimal, .styles = fields_->styles});
    for (const ItemMember* member : {&kNumbersMember, &kTagsMember})
      of_numbers.members[*member] = fields_->members[*member];
    const NoteSink note = [this](const Finding& found) {
      if (found.role == kNumbersMember.name)
        Note({found.sentence, Finding::kRemark, {}, found.role, found.column});
    };
    for (const StoredItem& one : items) {
      const RecordText record = RecordText::Of(one.item);
      if (record.json.empty()) continue;
      if (const auto derived = Derive(record, of_numbers, Leniency::kAll, note); derived.ok())
        findings_.CountNumbers(*derived);
    }
  }

  RecordRules Given() const {
    RecordRules given = *Mapping{given_, WouldSplitTags(scope_)}.Parse();
    given.gives_leaves = stored_.gives_leaves;
    given.keeps_records = !scope_.exists || stored_.keeps_records || stored_.fields.empty();
    return given;
  }

  LoadHistory History() const {
    LoadHistory history{.starts_over = CheckFieldsSetting(given_).ok(), .creates = !scope_.exists};
    if (!stored_.fields.empty()) history.stored = FieldsOfSetting(stored_.fields);
    history.replaces = replaces_ && history.stored && !history.starts_over;
    history.must_fit = !replaces_ && history.stored && !history.starts_over;
    return history;
  }

  void TakeChoice(const FieldChoice& choice) {
    setting_ = SettingOfFields(choice.fields);
    // The parameter has the last word, also where it clears what the collection has.
    for (const MemberText& member : MembersOf(given_)) {
      if (member.name != "tags" && member.name != kStylesName)
        setting_ = WithMember(setting_, member.name, member.value);
    }
    for (const Finding& note : choice.notes) Note(note);
    Doubt(choice.doubt);
  }

  // Takes the setting as a collection would store it. False if none would.
  bool Adopt() {
    Result<std::string> text = SettingIn(scope_, setting_);
    if (!text.ok()) Doubt({text.status().message()});
    if (!text.ok()) return false;
    setting_ = std::move(*text);
    for (const std::string& path : LiftedPaths(stored_.fields, setting_))
      Note({StrCat('\'', path, "' is no longer hidden or discarded"), Finding::kRemark,
            Finding::kPublicValue, "value", path});
    Mapping mapping{setting_, WouldSplitTags(scope_), true, stored_.revision + 1};
    mapping.gives_leaves = stored_.gives_leaves;
    fields_ = mapping.Parse();
    veil_ = Veil(mapping, true);
    return true;
  }

  void NoteAbsentPaths() {
    std::vector<std::string> paths = fields_->Names();
    for (const auto* list : {&fields_->search, &fields_->hidden})
      paths.insert(paths.end(), list->begin(), list->end());
    // Every index reads these paths, which few records have.
    if (!scope_.record.Get(net::kIndexSetting).empty()) {
      for (const std::string& usual : FieldsOfSetting(net::kIndexFields).Names())
        std::erase(paths, usual);
    }
    for (const std::string& path : paths) {
      if (sample_->size() > 0 && !sample_->HasAnyAt(path))
        Note({StrCat("the first records lack '", path, "'; ", SpellingAdviceOn(path))});
    }
  }

  // As a bulk request would read it.
  Status DeriveFile(UploadReader* upload) {
    ImportOptions options{.are_records = true, .has_items = true};
    options.given.leniency = Leniency::kOptional;
    options.Follow(*fields_);
    Importer importer(std::move(options));
    TRIFECTA_RETURN_IF_ERROR(importer.Open(&upload->text()));
    const Finding& refusal = importer.plan().refusal;
    if (!refusal.empty()) {
      Doubt(refusal.topic == Finding::kGeneral ? Finding{RefusalOf(importer).message()} : refusal);
      return Status::Ok();
    }
    for (const Finding& remark : importer.plan().remarks) Note(remark);
    importer.ReadItems();
    importer.on_finding = [this](const Finding& found) { Note(found); };
    upload->Import(upload->text().Reread(), &importer);
    size_t count = 0, record_bytes = 0;
    while (count < kSampledRecords && importer.Next()) {
      if (importer.outcome() > Importer::kRejected) continue;
      ++count;
      const ItemObject& entry = importer.entry();
      const Status valid = importer.problem().ok() ? ValidateItem(entry.item) : importer.problem();
      if (!valid.ok()) {
        Reject(importer.line().number + importer.line().more, valid);
        continue;
      }
      Show(entry.item, entry.weight.value_or(0));
      findings_.CountNumbers(entry);
      record_bytes += entry.item.field(kRecordField).size();
    }
    // Otherwise, the text has failed, or only its beginning was read.
    if (const Status read = importer.status();
        upload->text().failure().ok() && read.code() != StatusCode::kCancelled)
      Doubt({read.message()});
    if (record_bytes > count * kCostlyRecordBytes)
      Note(
          {R"(the records are large, which slows loads and clicks; list long members in "discard")",
           Finding::kRemark, Finding::kOversizedRecord, "discard"});
    return Status::Ok();
  }

  void Show(const Item& item, uint64_t weight) {
    if (items_.size() == kPreviewedItems) return;
    Value body = EncodeItem(item);
    if (const std::optional<Item> shown = veil_.Cover(ItemView(item.id, body.bytes())))
      body = EncodeItem(*shown);
    std::string& json = items_.emplace_back("{");
    AppendShownMembers(&json, ItemView(item.id, body.bytes()),
                       veil_.hides_weights() ? std::nullopt : std::optional(weight));
    if (!item.field(kDetailNamesField).empty()) {
      const Value whole = EncodeItem(item);
      const std::vector<DetailView> details = veil_.ShownDetails(ItemView(item.id, whole.bytes()));
      if (!details.empty()) AppendNamedDetails(&json, details);
    }
    json += '}';
  }

  void Reject(uint64_t line, const Status& reason) {
    if (rejected_++ >= net::kBulkErrorsMax) return;
    errors_.push_back({line, reason});
  }

  void Note(const Finding& finding) { findings_.Add(finding); }

  void Doubt(const Finding& finding) {
    if (doubt_.empty()) (doubt_ = finding).kind = Finding::kAmbiguity;
  }

  void WriteColumns(JsonWriter* json) const {
    const ColumnRoles roles = RolesInSample(setting_, *sample_, !has_file_, held_);
    for (const SampledColumn& column : sample_->columns()) {
      // A stray cell gives a sheet thousands of these.
      if (column.name.empty() && column.filled == 0 && sample_->columns().size() > kPlainColumnsMax)
        continue;
      json->BeginObject().Key("name").String(column.field).Key("filled").Number(column.filled);
      json->Key("examples").Strings(sample_->ExamplesOf(column));
      WriteRolesOfColumn(roles, column.field, !has_file_, json);
      json->EndObject();
    }
  }

  const ApiContext& context_;
  const net::Request& request_;
  const Scope& scope_;
  const Mapping stored_;
  std::string given_;
  const std::vector<RoleChange> changes_;
  bool has_file_ = false, replaces_ = false;
  std::optional<RecordSample> sample_;
  std::string setting_, file_members_;
  RoleReads held_;  // by the stored items, whatever the setting says
  Finding doubt_;
  std::shared_ptr<const RecordRules> fields_;
  Veil veil_;
  std::vector<std::string> items_;
  uint64_t rejected_ = 0;
  std::vector<RejectedLine> errors_;
  FindingLog findings_;
};

void RunPreview(const ApiContext& context, const net::Request& request, net::Response& response) {
  Result<CollectionRef> collection = CollectionOf(request);
  const std::string_view given = WithoutJsonSpace(request.Query("fields").value_or(""));
  const Result<size_t> truncated = ChoiceParameter(request, "truncated", {"false", "true"});
  const Result<size_t> replace = ChoiceParameter(request, "replace", {"false", "true"});
  Result<std::vector<RoleChange>> changes =
      ParseRoleChanges(request.Query("roles").value_or("[]"), given);
  if (Refuses(&response, collection.status(), CheckTrialFields(given), truncated.status(),
              replace.status(), changes.status()))
    return;
  collection->type = CollectionType::kItems;
  Result<Scope> scope = context.coordinator->collections().ResolveAndWait(
      *collection, Access::kInspect,
      CallOptionsOf(request, Consistency::kQuorum).ForPart(context.request_timeout));
  if (scope.status().code() == StatusCode::kCollectionNotFound) scope = Scope{.exists = false};
  if (Refuses(&response, scope.status())) return;
  Preview preview(context, request, *scope, given, std::move(*changes));
  std::optional<DecompressingReader> plain;
  if (const BodyCoding coding = *BodyCodingOf(request); coding != BodyCoding::kNone)
    plain.emplace(request.body, coding);
  if (const Status read =
          preview.ReadFile(plain ? &*plain : request.body, *truncated == 1, *replace == 1);
      !read.ok()) {
    response = BodyProblem(read, preview.file_members());
  } else if (preview.has_file() || !Refuses(&response, preview.ReadStored())) {
    response.body = preview.Json();
  }
}

std::optional<net::Response> ProblemOfPreview(const net::HttpHead& head) {
  net::Request request;
  request.headers = head.headers;
  if (const Result<BodyCoding> coding = BodyCodingOf(request); !coding.ok())
    return net::ProblemResponse(415, "unsupported_media_type", coding.status().message());
  if (head.content_length > kUploadBytesMax) return BodyProblem(UploadTooLarge());
  return std::nullopt;
}

}  // namespace

std::vector<ApiRoute> PreviewRoutes() {
  ApiRoute route{"POST",
                 "/api/v1/collections/*/preview",
                 RunPreview,
                 {"fields", "roles", "sheet", "encoding", "truncated", "replace"},
                 net::Lane::kStream,
                 true};
  route.problem_of = ProblemOfPreview;
  route.needs_no_body = true;
  return OnCollection({route});
}

}  // namespace trifecta::daemon

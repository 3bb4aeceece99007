#include "cmd/words.h"

#include <algorithm>
#include <array>

#include "cmd/lifetime_options.h"
#include "cmd/load/begun_input.h"
#include "cmd/load/load_job.h"
#include "cmd/word_hints.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"
#include "storage/format/line_reader.h"
#include "storage/record/entry_json.h"
#include "storage/record/number_style.h"

namespace trifecta::cmd {
namespace {

// Up to this many words are sent one by one; more are sent as one bulk request.
constexpr size_t kSingleWordsMax = 4;

struct Refusal {
  std::string word, code, detail;
};

struct Tally {
  uint64_t changed = 0, unchanged = 0;
  uint64_t blocked = 0;  // adds and deletes that have only changed what a block remembers
  std::vector<Refusal> refused;
  uint64_t unlisted = 0;  // refused too, but the answer to a bulk request lists only the first ones
  std::string current;    // the word of the last single request

  uint64_t rejected() const { return refused.size() + unlisted; }
};

struct Names {
  const char* changed;       // member of the JSON object, as the API calls it
  const char* unchanged;     // null: every word is changed
  const char* changed_text;  // for people
  const char* unchanged_text;
};

Names NamesOf(WordChange change) {
  switch (change) {
    case WordChange::kDelete:
      return {"deleted", "missing", "deleted", "not found"};
    case WordChange::kBlock:
      return {"blocked", nullptr, "blocked", nullptr};
    case WordChange::kUnblock:
      return {"unblocked", "missing", "unblocked", "not blocked"};
    default:
      return {"added", "existing", "added", "already present"};
  }
}

// What is done to each word.
struct WordWrite {
  WordChange change;
  uint64_t weight = kNoWeight;
  std::string value{};          // JSON; empty: none
  std::optional<Item> parts{};  // of --id, --alias and --tag: each word is the text of an item
  Lifetime lifetime{};
  WordParts removed = 0;

  ItemObject ItemOf(const std::string& text) const {
    ItemObject object{*parts};
    if (weight != kNoWeight) object.weight = weight;
    if (parts->id.empty()) object.item.id = text;
    object.item.text = text;
    object.item.value = value;
    object.set_lifetime(lifetime);
    return object;
  }

  // What a bulk request of plain lines can do.
  bool IsPlain() const {
    return value.empty() && !parts && lifetime.empty() && removed == 0 &&
           (change == WordChange::kAdd || change == WordChange::kDelete);
  }
  net::BulkOp op() const {
    return change == WordChange::kDelete ? net::BulkOp::kDelete : net::BulkOp::kAdd;
  }
};

Result<std::optional<Item>> ItemPartsOf(const Context& context) {
  const Arguments& arguments = context.arguments();
  const bool names_one = arguments.Has("id") || arguments.Has("alias");
  Item parts{arguments.Value("id"), {}};
  bool is_item = names_one;
  std::vector<std::string_view> flags = {"--id"};
  for (const ItemMember& member : kItemMembers) {
    if (IsMemberOfWords(member)) continue;
    flags.push_back(member.option.flag);
    if (!arguments.Has(member.option.key())) continue;
    TRIFECTA_RETURN_IF_ERROR(ReadMemberOption(arguments, member, &parts));
    is_item = true;
  }
  if (arguments.Has("detail")) {
    Result<std::vector<Detail>> details = DetailsOfArguments(arguments);
    if (!details.ok()) return details.status();
    SetDetails(std::move(*details), &parts);
    if (!std::exchange(is_item, true)) flags.push_back("--detail");
  }
  if (!is_item) return std::optional<Item>();
  if (context.settings().collection.empty()) {
    return InvalidArgument(
        StrCat(StrJoin(std::span(flags).first(flags.size() - 1), ", "), " and ", flags.back(),
               " describe an item, but the default collection holds words; add -C NAME"));
  }
  if (names_one && arguments.positional.size() > 1) {
    return InvalidArgument(
        "--id and --alias describe one item, but several texts are given; quote a text that has "
        "spaces");
  }
  if (arguments.Has("id") && parts.id.empty()) return InvalidArgument("option --id is empty");
  return std::optional(std::move(parts));
}

// Whether the word was changed, as Tally counts it.
Result<bool> SendWord(net::Client* client, const WordWrite& write, const std::string& word) {
  if (write.parts) return client->AddItem(write.ItemOf(word), write.change != WordChange::kAdd);
  switch (write.change) {
    case WordChange::kAdd:
      return client->Add(word, write.weight, write.value, write.lifetime, write.removed);
    case WordChange::kAddIfAbsent:
      return client->AddIfAbsent(word, write.weight, write.value, write.lifetime);
    case WordChange::kDelete:
      return client->Delete(word);
    case WordChange::kUnblock:
      return client->Unblock(word);
    case WordChange::kBlock:
      break;
  }
  TRIFECTA_RETURN_IF_ERROR(client->Block(word));
  return true;
}

// The words that may be sent; the others are refused here, with the reason that the server gives.
std::vector<std::string> ValidWords(const WordWrite& write, const std::vector<std::string>& words,
                                    Tally* tally) {
  std::vector<std::string> valid;
  for (const std::string& word : words) {
    const Status status = write.parts ? ValidateItem(write.ItemOf(word).item) : ValidateWord(word);
    if (status.ok()) {
      valid.push_back(word);
    } else {
      tally->refused.push_back(
          {word, write.parts ? "invalid_item" : "invalid_word", status.message()});
    }
  }
  return valid;
}

// One request for each word. A word that the server refuses does not stop the others; any other
// failure does.
Status SendSingly(net::Client* client, const WordWrite& write,
                  const std::vector<std::string>& words, Tally* tally) {
  for (const std::string& word : words) {
    tally->current = word;
    auto changed = SendWord(client, write, word);
    if (changed.ok() && client->met_block()) {
      ++tally->blocked;
    } else if (changed.ok()) {
      ++(*changed ? tally->changed : tally->unchanged);
    } else if (client->problem().http_status == 422) {
      tally->refused.push_back({word, client->problem().code, client->problem().detail});
    } else {
      return changed.status();
    }
  }
  return Status::Ok();
}

Status SendTogether(net::Client* client, const WordWrite& write,
                    const std::vector<std::string>& words, Tally* tally) {
  const std::string end = write.weight == kNoWeight ? "\n" : StrCat("\t", write.weight, "\n");
  std::string body;
  for (const std::string& word : words) body += word + end;
  auto summary = client->Bulk(write.op(), body, false, false, std::chrono::milliseconds(0));
  if (!summary.ok()) return summary.status();
  tally->changed += summary->changed;
  tally->unchanged += summary->unchanged - std::min(summary->unchanged, summary->blocked);
  tally->unlisted += summary->rejected - std::min(summary->rejected, summary->errors.size());
  for (const net::BulkError& error : summary->errors) {
    if (error.line == 0 || error.line > words.size()) continue;
    tally->refused.push_back({words[error.line - 1], error.code, error.detail});
  }
  tally->blocked += summary->blocked;
  return Status::Ok();
}

LoadOptions OptionsOfStandardInput(const WordWrite& write) {
  LoadOptions options;
  options.op = write.op();
  options.format = FileFormat::kLines;
  options.takes_last = true;
  options.progress = ProgressKind::kNone;
  options.terse = true;
  options.weight = write.weight;
  return options;
}

void PrintJson(Output* out, const Tally& tally, const Names& names) {
  JsonWriter json;
  json.BeginObject();
  json.Key(names.changed).Number(tally.changed);
  if (names.unchanged != nullptr) json.Key(names.unchanged).Number(tally.unchanged);
  if (tally.blocked > 0) json.Key("blocked").Number(tally.blocked);
  json.Key("rejected").Number(tally.rejected());
  json.Key("errors").BeginArray();
  for (const Refusal& refusal : tally.refused) {
    // JSON has its own escapes, but none for bytes that are no UTF-8.
    const bool is_text = IsValidUtf8(refusal.word);
    json.BeginObject().Key("word").String(is_text ? refusal.word : Escaped(refusal.word));
    json.Key("code").String(refusal.code);
    json.Key("detail").String(Escaped(refusal.detail)).EndObject();
  }
  out->Data(json.EndArray().EndObject().Take() + "\n");
}

// `weight`: what all words were given; kNoWeight: none.
void PrintText(Output* out, const Tally& tally, const Names& names, uint64_t weight) {
  for (const Refusal& refusal : tally.refused) {
    out->Warn(StrCat(Quoted(refusal.word), ": ", Escaped(refusal.detail)));
  }
  if (tally.unlisted > 0) {
    out->Warn(StrCat(Thousands(tally.unlisted), " more words were refused"));
  }
  if (tally.changed + tally.unchanged + tally.blocked == 0) return;
  std::string line;
  if (tally.changed > 0 || weight == kNoWeight) {
    line = StrCat(Thousands(tally.changed), " ", names.changed_text);
  }
  if (tally.unchanged > 0) {
    line += StrCat(line.empty() ? "" : ", ", Thousands(tally.unchanged), " ", names.unchanged_text);
    if (weight != kNoWeight) line += StrCat(", weight set to ", weight);
  }
  if (tally.blocked > 0) {
    StrAppend(&line, line.empty() ? "" : ", ", Thousands(tally.blocked),
              " still blocked, until 'trifecta unblock'");
  }
  out->Note(line);
}

int ExitStatusOf(const Tally& tally, WordChange change) {
  const uint64_t taken = tally.changed + tally.unchanged + tally.blocked;
  if (tally.rejected() > 0) return taken > 0 ? kExitPartial : kExitRefused;
  if (change == WordChange::kAddIfAbsent) return tally.unchanged > 0 ? kExitNo : kExitDone;
  return change != WordChange::kAdd && tally.changed + tally.blocked == 0 ? kExitNo : kExitDone;
}

int FailToSend(Context& context, WordChange change, const Tally& tally) {
  const net::Problem& problem = context.client().problem();
  if (problem.code != "unknown") return context.FailCall();
  const bool unblocks = change == WordChange::kUnblock;
  return context.out().Fail({kExitPartial, "unknown",
                             StrCat(Quoted(tally.current), " may or may not have been ",
                                    NamesOf(change).changed_text, ": ", Escaped(problem.detail)),
                             unblocks ? "Run the same command again."
                                      : "Check with 'trifecta get --value' before you retry."});
}

// Puts each NAME=VALUE into the form that Item::Set takes. An empty value gives no number.
Status ReadNumberOptions(std::vector<std::string>* strings) {
  for (const std::string& given : std::exchange(*strings, {})) {
    const size_t sign = given.rfind('=');
    const std::string name = given.substr(0, sign), value = given.substr(sign + 1);
    const std::optional<double> number = NumberOfText(value);
    if (sign == std::string::npos || !ValidateNumberName(name).ok() ||
        (!number && !value.empty())) {
      return InvalidArgument(StrCat("option --number: ", Quoted(given),
                                    " is not NAME=VALUE, such as price=9.5 or added=2027-01-31"));
    }
    if (number) strings->push_back(StrCat(name, '=', FormatNumber(*number)));
  }
  return Status::Ok();
}

}  // namespace

Result<bool> ReadsWordsFromInput(const Arguments& arguments) {
  const std::span<const std::string> words = arguments.positional;
  const bool reads = std::ranges::count(words.first(arguments.before_dashes), "-") > 0;
  if (reads && words.size() > 1) return InvalidArgument("'-' cannot be given together with words");
  return reads;
}

Status VisitInputLines(Context& context, const std::function<bool(const std::string&)>& visit) {
  const Process& process = context.process();
  auto input = Input::Open("-", process.in_fd, process.cancel_fd);
  if (!input.ok()) return input.status();
  LoadOptions options = OptionsOfStandardInput({WordChange::kAdd});
  options.is_stream = IsPipe("-", process.in_fd);
  BegunInput begun(std::move(*input));
  TRIFECTA_RETURN_IF_ERROR(begun.ReadBegin(options, process, nullptr));
  LineReader lines(begun.Take(), '\n');
  for (Line line; lines.Next(&line);) {
    if (line.text.ends_with('\r')) line.text.remove_suffix(1);
    if (!line.text.empty() && !visit(std::string(line.text))) return Status::Ok();
  }
  return lines.status();
}

int FailToReadInput(Context& context, const Status& read) {
  return context.out().Fail(read.code() == StatusCode::kCancelled
                                ? Error{kExitInterrupted, "interrupted", "interrupted", ""}
                                : Error{kExitPartial, "input", Escaped(read.message()), ""});
}

void PrintValue(Output* out, const std::string& word, const std::string& value) {
  // Unlike ParseJson, this decodes any string, also one with \u0000.
  const auto text = ParseWordObject(StrCat(R"({"word":)", value, "}"));
  if (value.empty()) {
    out->Note(StrCat(Quoted(word), " has no value"));
  } else if (text.ok()) {
    out->Word(text->word, '\n');
  } else {
    out->Json(value + "\n");
  }
}

Result<std::string> ValueOfArguments(const Context& context) {
  const Arguments& arguments = context.arguments();
  // Only the node knows whether a named collection holds words.
  const ItemMember& member =
      context.settings().collection.empty() ? kWordValueMember : kValueMember;
  if (arguments.Has("value-json")) return ParseValue(arguments.Value("value-json"), member);
  if (!arguments.Has("value")) return std::string();
  const std::string text = arguments.Value("value");
  if (!IsValidUtf8(text)) return Status(StatusCode::kInvalidValue, "not valid UTF-8");
  return ParseValue(JsonWriter().String(text).Take(), member);
}

Status CheckValueOptions(const Arguments& arguments) {
  const auto is_given = [&arguments](const char* key) { return arguments.Has(key); };
  if (std::ranges::count_if(std::array{"value", "value-json", "no-value"}, is_given) <= 1)
    return Status::Ok();
  return InvalidArgument(arguments.Has("no-value")
                             ? "--no-value cannot be used with a value"
                             : "--value and --value-json cannot be used together");
}

Status ReadMemberOption(const Arguments& arguments, const ItemMember& member, Item* item) {
  std::vector<std::string> strings = arguments.Values(member.option.key());
  if (member.count_max == 1) strings = {strings.back()};
  if (member == kNumbersMember) TRIFECTA_RETURN_IF_ERROR(ReadNumberOptions(&strings));
  if (member.type == ItemMember::kJson) {
    const Result<std::string> json = ParseValue(strings[0], member);
    if (!json.ok()) return json.status().WithContext(StrCat("option ", member.option.flag));
    strings = {*json};
  }
  if (member.type == ItemMember::kLocation && !strings[0].empty()) {
    const Result<Location> location = Location::Parse(strings[0]);
    if (!location.ok()) return location.status().WithContext(StrCat("option ", member.option.flag));
  }
  item->Set(member, std::move(strings));
  return Status::Ok();
}

Result<std::vector<Detail>> DetailsOfArguments(const Arguments& arguments) {
  if (arguments.Has(kDetailsMember.option.key()))
    return InvalidArgument("--detail and --details cannot be used together; name each detail");
  std::vector<Detail> details;
  for (const std::string& given : arguments.Values("detail")) {
    const size_t sign = given.find('=');
    if (sign == 0 || sign == std::string::npos || !IsValidUtf8(given)) {
      return InvalidArgument(StrCat("option --detail: ", Quoted(given),
                                    " is not NAME=TEXT in UTF-8, such as author=Tolkien"));
    }
    details.push_back({given.substr(0, sign), given.substr(sign + 1)});
  }
  return details;
}

int ChangeWords(Context& context, WordChange change) {
  const std::vector<std::string>& words = context.arguments().positional;
  const Result<bool> has_dash = ReadsWordsFromInput(context.arguments());
  if (!has_dash.ok()) return context.FailUsage(has_dash.status());
  const bool reads_input = *has_dash;
  if (reads_input && IsPipe("-", context.process().in_fd)) context.FinishCallsDespiteInterrupts();
  WordWrite write{change};
  if (context.arguments().Has("weight")) {
    const Result<uint64_t> given = ParseWeight(context.arguments().Value("weight"));
    if (!given.ok()) return context.FailUsage(given.status().WithContext("option --weight"));
    write.weight = *given;
  }
  if (const Status valid = CheckValueOptions(context.arguments()); !valid.ok())
    return context.FailUsage(valid);
  write.removed = RemovedPartsOf(context.arguments());
  Result<std::string> value = ValueOfArguments(context);
  if (!value.ok()) {
    return context.out().Fail({kExitRefused, "invalid_value",
                               StrCat("invalid value: ", Escaped(value.status().message())), ""});
  }
  write.value = std::move(*value);
  const Result<Lifetime> lifetime = LifetimeOf(context.arguments());
  if (!lifetime.ok()) return context.FailUsage(lifetime.status());
  write.lifetime = *lifetime;
  Result<std::optional<Item>> parts = ItemPartsOf(context);
  if (!parts.ok()) return context.FailUsage(parts.status());
  write.parts = std::move(*parts);
  if (!write.parts && write.value.size() > kValueBytesMax) {
    // The route of words would refuse the value before it tells that the collection holds items.
    const Result<bool> items = context.HoldsItems();
    if (!items.ok()) return context.FailCall();
    if (*items) write.parts.emplace();
  }
  if (reads_input && (context.arguments().Has("id") || context.arguments().Has("alias")))
    return context.FailUsage(InvalidArgument(
        "--id and --alias describe one item, so its text cannot come from standard input"));
  if (reads_input && write.IsPlain()) return RunLoadJob(context, OptionsOfStandardInput(write));
  Tally tally;
  const auto valid = reads_input ? std::vector<std::string>() : ValidWords(write, words, &tally);
  if (change == WordChange::kBlock && !valid.empty()) NoteOnBlockInAdvance(&context, valid[0]);
  const bool adds = change == WordChange::kAdd || change == WordChange::kAddIfAbsent;
  const bool creates = adds && (reads_input || !valid.empty()) && IsNewCollection(&context);
  Status sent, read;
  if (reads_input) {
    read = VisitInputLines(context, [&](const std::string& word) {
      sent = SendSingly(&context.client(), write, ValidWords(write, {word}, &tally), &tally);
      return sent.ok();
    });
  } else if (valid.size() <= kSingleWordsMax || !write.IsPlain()) {
    sent = SendSingly(&context.client(), write, valid, &tally);
  } else {
    sent = SendTogether(&context.client(), write, valid, &tally);
  }
  if (!sent.ok()) return FailToSend(context, change, tally);
  if (creates && tally.changed > 0) {
    context.out().Note(StrCat("created collection '", context.settings().collection, "' of ",
                              write.parts ? "items" : "words"));
  }
  if (context.out().json()) {
    PrintJson(&context.out(), tally, NamesOf(change));
  } else {
    PrintText(&context.out(), tally, NamesOf(change),
              change == WordChange::kAdd ? write.weight : kNoWeight);
  }
  if (!read.ok()) return FailToReadInput(context, read);
  if (change == WordChange::kDelete && tally.changed == 0 && tally.unchanged > 0)
    NoteOnIds(&context, "del");
  if (change == WordChange::kAdd && tally.unchanged > 0 &&
      (write.parts || context.client().scope().items) && HasPrivateRecords(&context))
    context.out().Note(
        "note: a whole item replaces the stored one and its record; to change only some parts, use "
        "'update'");
  if (change == WordChange::kAdd && write.parts &&
      !write.parts->field(kDetailsMember.number).empty())
    NoteOnUnsearchedDetails(&context);
  return ExitStatusOf(tally, change);
}

}  // namespace trifecta::cmd

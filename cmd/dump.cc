#include "cmd/cli/command.h"
#include "cmd/tag_option.h"
#include "cmd/word_hints.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/record/entry_json.h"

namespace trifecta::cmd {
namespace {

const char* DumpJsonBegin(bool items) { return items ? R"({"items":[)" : R"({"words":[)"; }

// Prints every word in order, as they come.
class Dump {
 public:
  Dump(Context* context, std::string prefix)
      : context_(*context), out_(context->out()), prefix_(std::move(prefix)) {
    terminator_ = context->arguments().Has("null") ? '\0' : '\n';
    ndjson_ = context->arguments().Has("ndjson");
    weights_ = ndjson_ || context->arguments().Has("weights");
    values_ = context->arguments().Has("values");
  }

  int Run() {
    context_.client().LearnNodes();
    const Status status = context_.client().ExportAll(
        prefix_, weights_ || values_,
        [this](const net::ExportedEntry& word) { return Print(word); },
        context_.arguments().Has("blocked"));
    if (!out_.status().ok()) return kExitPipeClosed;  // the caller finds out when the disk is full
    if (!status.ok()) return Fail();
    if (out_.json() && count_ == 0) {
      const Result<bool> items = context_.HoldsItems();
      if (!items.ok()) return context_.FailCall();
      out_.Data(DumpJsonBegin(*items));
    }
    if (out_.json()) out_.Data(StrCat("],\"count\":", count_, "}\n"));
    if (has_items_ && !context_.arguments().Has("records") && HasPrivateRecords(&context_))
      out_.Note("note: the items' records are left out; to print them too, add --records");
    if (count_ == 0) NoteOnPattern(&context_, "dump", prefix_);
    return kExitDone;
  }

 private:
  Status Print(const net::ExportedEntry& word) {
    bool printed;
    if (word.is_item()) {
      has_items_ = true;
      printed = out_.json() ? out_.Data(StrCat(count_ > 0 ? "," : DumpJsonBegin(true), word.line))
                            : out_.Json(word.line) && out_.Data({&terminator_, 1});
    } else if (ndjson_) {
      printed = out_.Json(word.line) && out_.Data("\n");
    } else if (out_.json()) {
      std::string text(count_ > 0 ? "," : DumpJsonBegin(false));
      if (weights_ || values_) {
        text += WordJson(
            {word.word, word.weight.value_or(0), {}, values_ ? word.value : "", {}, word.lifetime});
      } else {
        AppendJsonString(&text, word.word);
      }
      printed = out_.Data(text);
    } else {
      printed = out_.Word(word.word, values_ ? '\t' : terminator_,
                          weights_ ? word.weight.value_or(0) : kNoWeight) &&
                (!values_ || out_.Json((word.value.empty() ? "null" : word.value) + terminator_));
    }
    ++count_;
    return printed ? Status::Ok() : out_.status();
  }

  int Fail() {
    const net::Problem& problem = context_.client().problem();
    if (count_ == 0 || problem.code == "interrupted") return context_.FailCall();
    const Error reason = context_.Explain(problem);
    return out_.Fail(
        {kExitServerError, "incomplete",
         StrCat("the dump is incomplete after ", Thousands(count_), " words: ", reason.message),
         reason.hint, problem.http_status});
  }

  Context& context_;
  Output& out_;
  const std::string prefix_;
  char terminator_ = '\n';
  bool weights_ = false, values_ = false, ndjson_ = false, has_items_ = false;
  uint64_t count_ = 0;
};

}  // namespace

int RunDump(Context& context) {
  for (const char* other : {"json", "null"}) {
    if (!context.arguments().Has("ndjson") || !context.arguments().Has(other)) continue;
    return context.FailUsage(
        InvalidArgument(StrCat("--ndjson and --", other, " cannot be used together")));
  }
  const auto& words = context.arguments().positional;
  const std::string prefix = words.empty() ? "" : words[0];
  if (Status valid = ValidatePrefix(prefix); !valid.ok()) {
    return context.FailWord(prefix, valid);
  }
  if (const Status valid = SelectByTags(context); !valid.ok()) return context.FailUsage(valid);
  net::Scope& scope = context.client().mutable_scope();
  scope.records = context.arguments().Has("records");
  scope.names_hidden = true;
  // JSON lines are printed as they arrive, with any members that a later release has added.
  scope.unparsed_exports = !context.arguments().Has("values") && !context.out().json();
  return Dump(&context, prefix).Run();
}

}  // namespace trifecta::cmd

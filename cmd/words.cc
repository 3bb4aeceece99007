#include "cmd/words.h"

#include <algorithm>

#include "cmd/load/load_job.h"
#include "net/json.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"

namespace trifecta::cmd {
namespace {

// Up to this many words are sent one by one; more are sent as one bulk request.
constexpr size_t kSingleWordsMax = 4;

struct Refusal {
  std::string word, code, detail;
};

struct Tally {
  uint64_t changed = 0, unchanged = 0;
  std::vector<Refusal> refused;
  uint64_t unlisted = 0;  // refused too, but the answer to a bulk request lists only the first ones

  uint64_t rejected() const { return refused.size() + unlisted; }
};

struct Names {
  const char* changed;  // member of the JSON object, as the API calls it
  const char* unchanged;
  const char* changed_text;  // for people
  const char* unchanged_text;
};

Names NamesOf(net::BulkOp op) {
  if (op == net::BulkOp::kAdd) return {"added", "existing", "added", "already present"};
  return {"deleted", "missing", "deleted", "not found"};
}

// The words that may be sent; the others are refused here, with the reason that the server gives.
std::vector<std::string> ValidWords(const std::vector<std::string>& words, Tally* tally) {
  std::vector<std::string> valid;
  for (const std::string& word : words) {
    if (Status status = ValidateWord(word); status.ok()) {
      valid.push_back(word);
    } else {
      tally->refused.push_back({word, "invalid_word", status.message()});
    }
  }
  return valid;
}

// One request for each word. A word that the server refuses does not stop the others; any other
// failure does.
Status SendSingly(net::Client* client, net::BulkOp op, const std::vector<std::string>& words,
                  uint64_t weight, Tally* tally) {
  for (const std::string& word : words) {
    auto changed = op == net::BulkOp::kAdd ? client->Add(word, weight) : client->Delete(word);
    if (changed.ok()) {
      ++(*changed ? tally->changed : tally->unchanged);
    } else if (client->problem().http_status == 422) {
      tally->refused.push_back({word, client->problem().code, client->problem().detail});
    } else {
      return changed.status();
    }
  }
  return Status::Ok();
}

Status SendTogether(net::Client* client, net::BulkOp op, const std::vector<std::string>& words,
                    uint64_t weight, Tally* tally) {
  const std::string end = weight == kNoWeight ? "\n" : StrCat("\t", weight, "\n");
  std::string body;
  for (const std::string& word : words) body += word + end;
  auto summary = client->Bulk(op, body, false, false, std::chrono::milliseconds(0));
  if (!summary.ok()) return summary.status();
  tally->changed += summary->changed;
  tally->unchanged += summary->unchanged;
  tally->unlisted += summary->rejected - std::min(summary->rejected, summary->errors.size());
  for (const net::BulkError& error : summary->errors) {
    if (error.line == 0 || error.line > words.size()) continue;
    tally->refused.push_back({words[error.line - 1], error.code, error.detail});
  }
  return Status::Ok();
}

void PrintJson(Output* out, const Tally& tally, const Names& names) {
  net::JsonWriter json;
  json.BeginObject();
  json.Key(names.changed).Number(tally.changed);
  json.Key(names.unchanged).Number(tally.unchanged);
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
  if (tally.changed + tally.unchanged == 0) return;
  std::string line;
  if (tally.changed > 0 || weight == kNoWeight) {
    line = StrCat(Thousands(tally.changed), " ", names.changed_text);
  }
  if (tally.unchanged > 0) {
    line += StrCat(line.empty() ? "" : ", ", Thousands(tally.unchanged), " ", names.unchanged_text);
    if (weight != kNoWeight) line += StrCat(", weight set to ", weight);
  }
  out->Note(line);
}

int ExitStatusOf(const Tally& tally, net::BulkOp op) {
  const uint64_t taken = tally.changed + tally.unchanged;
  if (tally.rejected() > 0) return taken > 0 ? kExitPartial : kExitRefused;
  return op == net::BulkOp::kDelete && tally.changed == 0 ? kExitNo : kExitDone;
}

}  // namespace

int ChangeWords(Context& context, net::BulkOp op) {
  const std::vector<std::string>& words = context.arguments().positional;
  uint64_t weight = kNoWeight;
  if (context.arguments().Has("weight")) {
    const Result<uint64_t> given = ParseWeight(context.arguments().Value("weight"));
    if (!given.ok()) return context.FailUsage(given.status().WithContext("option --weight"));
    weight = *given;
  }
  const auto dashes = words.begin() + static_cast<ptrdiff_t>(context.arguments().before_dashes);
  if (std::find(words.begin(), dashes, "-") != dashes) {
    if (words.size() > 1) {
      return context.FailUsage(
          {StatusCode::kInvalidArgument, "'-' cannot be given together with words"});
    }
    LoadOptions options;
    options.op = op;
    options.format = LoadFormat::kLines;
    options.progress = ProgressKind::kNone;
    options.terse = true;
    options.weight = weight;
    return RunLoadJob(context, options);
  }
  Tally tally;
  const std::vector<std::string> valid = ValidWords(words, &tally);
  Status sent;
  if (valid.size() <= kSingleWordsMax) {
    sent = SendSingly(&context.client(), op, valid, weight, &tally);
  } else {
    sent = SendTogether(&context.client(), op, valid, weight, &tally);
  }
  if (!sent.ok()) return context.FailCall();
  if (context.out().json()) {
    PrintJson(&context.out(), tally, NamesOf(op));
  } else {
    PrintText(&context.out(), tally, NamesOf(op), weight);
  }
  return ExitStatusOf(tally, op);
}

}  // namespace trifecta::cmd

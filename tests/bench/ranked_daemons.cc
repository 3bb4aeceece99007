#include "tests/bench/ranked_daemons.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>
#include <memory>

#include "net/url.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/load_generator.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/support/daemon_process.h"
#include "tests/support/raw_client.h"

namespace trifecta::bench {
namespace {

constexpr size_t kClients = 64;
constexpr double kSeconds = 1;
constexpr int kTurns = 5;        // of searches, within these
constexpr size_t kChecks = 100;  // of each length
// Best first as quick as alphabetically, and increments a second on three nodes.
constexpr double kWantedShare = 0.95, kWantedIncrements = 50'000;

// What /search has to answer, with weights.
std::string Answer(const PhraseList& list, std::string_view prefix) {
  std::string words, weights;
  for (const size_t i : list.Top(prefix, 10, true)) {
    words += words.empty() ? "\"" : ",\"";
    for (const char c : list.phrases()[i]) words += c == '\\' ? "\\\\" : std::string(1, c);
    words += '"';
    weights += (weights.empty() ? "" : ",") + std::to_string(list.weight(i));
  }
  return "{\"results\":[" + words + "],\"weights\":[" + weights + "]}";
}

class Nodes {
 public:
  Nodes(const WorkFolder& folder, const std::string& phrases, size_t count,
        const std::string& program = "trifectad") {
    for (size_t i = 0; i < count; ++i) {
      test::DaemonProcessOptions options;
      options.program = program;
      options.data_dir =
          folder.Fresh((program.starts_with('/') ? "other" : "node") + std::to_string(i));
      options.flags = {"--zone", "z" + std::to_string(i)};
      if (i > 0) options.flags.insert(options.flags.end(), {"--seeds", nodes_[0]->address()});
      nodes_.push_back(std::make_unique<test::DaemonProcess>(options));
      if (!nodes_.back()->running()) Die("a node did not start: " + nodes_.back()->Wait().error);
    }
    LoadByTool(nodes_[0]->address(), phrases);
  }

  // Dies unless each node answers what the list says.
  void Check(const PhraseList& list, const TypedByLength& typed) {
    std::map<std::string, std::string> answers;
    for (const auto& [length, group] : typed) {
      for (size_t i = 0; i < std::min(kChecks, group.prefixes.size()); ++i) {
        const std::string_view prefix = group.prefixes[i];
        answers["/search?weights=true&q=" + net::PercentEncode(prefix)] = Answer(list, prefix);
      }
    }
    for (const auto& node : nodes_) {
      test::RawClient client(node->port());
      for (const auto& [target, right] : answers) {
        const std::string body = client.Get(target).body;
        if (body != right) Die(target + " gives " + body + ", not " + right);
      }
    }
  }

  // Requests a second from all clients.
  double Rate(const std::function<void(std::string*)>& request, double seconds = kSeconds) {
    const LoadResult result = GenerateLoad({nodes_[0]->port(), kClients, seconds, {}, request});
    if (result.failures > 0) Die("an answer was not 2xx: " + result.first_failure);
    answers_ += result.answers;
    return result.rate();
  }

  double Searches(const std::vector<std::string>& targets, const std::string& parameters,
                  double seconds = kSeconds / kTurns) {
    return Rate(
        [&, next = size_t{0}](std::string* text) mutable {
          AppendGet(targets[next++ % targets.size()] + parameters, text);
        },
        seconds);
  }

  // New words, one a request: what a durable write costs at all.
  double Adds(double seconds = kSeconds) {
    return Rate(
        [this](std::string* text) {
          const std::string word = "added " + std::to_string(++added_);
          AppendPost("/api/v1/words", R"({"word":")" + word + R"("})", text);
        },
        seconds);
  }

  // All clients choose the same phrase, and no click that was acknowledged may be lost.
  double Increments(double seconds = kSeconds) {
    answers_ = 0;
    const double rate = Rate(
        [](std::string* text) {
          AppendPost("/api/v1/words", R"({"word":"chosen again and again","increment":1})", text);
        },
        seconds);
    const std::string target = "/api/v1/words/chosen%20again%20and%20again";
    const std::string body = test::RawClient(nodes_.back()->port()).Get(target).body;
    const size_t at = body.find("\"weight\":");
    clicks_ += answers_;
    if (at == std::string::npos || std::stoull(body.substr(at + 9)) < clicks_) {
      Die("increments were lost: " + std::to_string(clicks_) + " acknowledged, then " + body);
    }
    return rate;
  }

 private:
  std::vector<std::unique_ptr<test::DaemonProcess>> nodes_;
  uint64_t answers_ = 0, clicks_ = 0, added_ = 0;
};

std::vector<std::string> SearchTargets(const TypedByLength& typed) {
  std::vector<std::string> targets;
  for (size_t i = 0; i < typed.begin()->second.prefixes.size(); ++i) {
    for (const auto& [length, group] : typed) {
      targets.push_back("/search?q=" + net::PercentEncode(group.prefixes[i]));
    }
  }
  return targets;
}

}  // namespace

void MeasureDaemons(const WorkFolder& folder, const std::string& phrases, const PhraseList& list,
                    const TypedByLength& typed, size_t rounds) {
  const std::vector<std::string> targets = SearchTargets(typed);
  // Increments on three nodes wake a sleeping processor several times a millisecond: a host that is
  // slow to give it back costs them far more than the time that it takes.
  Table each({"increments/s on three nodes", "taken by the host"});
  Table table(
      {"requests/s, 64 clients", "best first", "alphabetical", "share", "adds", "increments"});
  for (const size_t count : {1, 3}) {
    Nodes nodes(folder, phrases, count);
    nodes.Check(list, typed);
    std::vector<double> best, alphabetical, shares, adds, increments;
    for (size_t round = 0; round < rounds; ++round) {
      // The machine changes its speed by more than 5% from round to round, and within one: the two
      // take turns, and are compared round by round.
      double ranked = 0, ascending = 0;
      for (int turn = 0; turn < kTurns; ++turn) {
        ranked += nodes.Searches(targets, "") / kTurns;
        ascending += nodes.Searches(targets, "&order=asc") / kTurns;
      }
      best.push_back(ranked);
      alphabetical.push_back(ascending);
      shares.push_back(ranked / ascending);
      adds.push_back(nodes.Adds());
      const double stolen = StolenSeconds();
      increments.push_back(nodes.Increments());
      const double percent = 100 * (StolenSeconds() - stolen) / kSeconds;
      if (count > 1) each.Add({Figure(increments.back()), Figure(percent, 1) + "%"});
    }
    table.Add({count == 1 ? "one node" : "three nodes", Figure(Median(best)),
               Figure(Median(alphabetical)), AtLeast(Median(shares), kWantedShare),
               Figure(Median(adds)),
               count == 1 ? Figure(Median(increments))
                          : AtLeast(Median(increments), kWantedIncrements, 0)});
  }
  table.Add({"  wanted", "", "", ">= " + Figure(kWantedShare, 2), "",
             ">= " + Figure(kWantedIncrements) + " on three"});
  table.Print();
  std::puts("");
  each.Print();
}

void CompareDaemons(const WorkFolder& folder, const std::string& phrases,
                    const TypedByLength& typed, const std::string& other, size_t rounds) {
  constexpr size_t kTurnsOfRound = 20;
  constexpr double kTurnSeconds = 0.1;
  Nodes ours(folder, phrases, 3), theirs(folder, phrases, 3, std::filesystem::absolute(other));
  Table table({"requests/s, 64 clients, three nodes", "this build", "the other", "ratio"});
  const auto compare = [&](const std::string& name, const std::function<double(Nodes*)>& rate) {
    std::vector<double> our_rates, their_rates, ratios;
    for (size_t turn = 0; turn < rounds * kTurnsOfRound; ++turn) {
      our_rates.push_back(rate(&ours));
      their_rates.push_back(rate(&theirs));
      ratios.push_back(our_rates.back() / their_rates.back());
    }
    table.Add(
        {name, Figure(Median(our_rates)), Figure(Median(their_rates)), Figure(Median(ratios), 2)});
  };
  const std::vector<std::string> targets = SearchTargets(typed);
  compare("searches", [&](Nodes* nodes) { return nodes->Searches(targets, "", kTurnSeconds); });
  compare("increments", [&](Nodes* nodes) { return nodes->Increments(kTurnSeconds); });
  compare("adds", [&](Nodes* nodes) { return nodes->Adds(kTurnSeconds); });
  table.Print();
}

}  // namespace trifecta::bench

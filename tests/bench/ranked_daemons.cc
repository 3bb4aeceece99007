#include "tests/bench/ranked_daemons.h"

#include <algorithm>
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

constexpr size_t kClients = 64, kFewClients = 4;
constexpr double kSeconds = 1;
constexpr int kTurns = 5;        // of searches, within these
constexpr size_t kChecks = 100;  // of each length
constexpr size_t kMistypedBytesMin = 3;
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
  using Request = std::function<void(std::string*)>;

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
    const Timer timer;
    LoadByTool(nodes_[0]->address(), phrases);
    load_seconds_ = timer.Seconds();
  }

  double load_seconds() const { return load_seconds_; }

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
  double Rate(const Request& request, double seconds = kSeconds) {
    return Generate(request, kClients, seconds).rate();
  }

  double Searches(const std::vector<std::string>& targets, const std::string& parameters,
                  double seconds = kSeconds / kTurns) {
    return Rate(SearchRequest(targets, parameters), seconds);
  }

  Latencies SearchLatencies(const std::vector<std::string>& targets) {
    return Generate(SearchRequest(targets, ""), kFewClients, kSeconds).latencies;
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
  LoadResult Generate(const Request& request, size_t clients, double seconds) {
    LoadResult result = GenerateLoad({nodes_[0]->port(), clients, seconds, {}, request});
    if (result.failures > 0) Die("a response was not 2xx: " + result.first_failure);
    answers_ += result.answers;
    return result;
  }

  // Continues where the previous turn stopped, so that short turns do not repeat the same searches.
  Request SearchRequest(const std::vector<std::string>& targets, const std::string& parameters) {
    return [this, &targets, parameters](std::string* text) {
      AppendGet(targets[searched_++ % targets.size()] + parameters, text);
    };
  }

  std::vector<std::unique_ptr<test::DaemonProcess>> nodes_;
  uint64_t answers_ = 0, clicks_ = 0, added_ = 0, searched_ = 0;
  double load_seconds_ = 0;
};

std::vector<std::string> SearchTargets(const TypedByLength& typed, unsigned typos = 0) {
  std::vector<std::string> targets;
  for (size_t i = 0; i < typed.begin()->second.prefixes.size(); ++i) {
    for (const auto& [length, group] : typed) {
      if (typos > 0 && length < kMistypedBytesMin) continue;
      targets.push_back("/search?q=" + net::PercentEncode(Mistyped(group.prefixes[i], typos, i)));
    }
  }
  return targets;
}

// The results of one round. Rates are per second.
struct HttpRound {
  double load = 0;
  double ranked = 0, ascending = 0, at_one = 0, search_box = 0, mistyped = 0;
  double ranked_share = 0;  // ranked / ascending
  double p50_ms = 0, p99_ms = 0;
  double adds = 0, increments = 0;
  double steal_percent = 0;  // during the increments
};

HttpRound MeasureRound(Nodes* nodes, size_t phrases, const std::vector<std::string>& targets,
                       const std::vector<std::string>& mistyped) {
  HttpRound round;
  round.load = static_cast<double>(phrases) / nodes->load_seconds();
  nodes->Searches(targets, "");  // warm-up
  // The machine's speed drifts within a round, so these three kinds of search alternate.
  for (int turn = 0; turn < kTurns; ++turn) {
    round.ranked += nodes->Searches(targets, "") / kTurns;
    round.ascending += nodes->Searches(targets, "&order=asc") / kTurns;
    round.at_one += nodes->Searches(targets, "&consistency=one") / kTurns;
  }
  round.ranked_share = round.ranked / round.ascending;
  const Latencies latencies = nodes->SearchLatencies(targets);
  round.p50_ms = latencies.Percentile(0.5) / 1e6;
  round.p99_ms = latencies.Percentile(0.99) / 1e6;
  // Not in the turns above: slow searches still in flight would delay the next short turn.
  round.search_box = nodes->Searches(targets, "&fold=true&typos=auto", kSeconds);
  round.mistyped = nodes->Searches(mistyped, "&fold=true&typos=auto", kSeconds);
  round.adds = nodes->Adds();
  const double stolen = StolenSeconds();
  round.increments = nodes->Increments();
  round.steal_percent = 100 * (StolenSeconds() - stolen) / kSeconds;
  return round;
}

double MedianOf(const std::vector<HttpRound>& rounds, double HttpRound::*figure) {
  std::vector<double> values;
  for (const HttpRound& round : rounds) values.push_back(round.*figure);
  return Median(values);
}

void PrintRounds(const std::vector<HttpRound>& one, const std::vector<HttpRound>& three) {
  Table table({"Workload", "1 node", "3 nodes"});
  const auto row = [&](const std::string& name, double HttpRound::*figure, int decimals = 0) {
    table.Add(
        {name, Figure(MedianOf(one, figure), decimals), Figure(MedianOf(three, figure), decimals)});
  };
  row("Bulk load, phrases/s", &HttpRound::load);
  row("Top-10 searches/s", &HttpRound::ranked);
  row("Searches/s with `order=asc`", &HttpRound::ascending);
  row("Searches/s with `consistency=one`", &HttpRound::at_one);
  row("Searches/s with `fold=true&typos=auto`", &HttpRound::search_box);
  row("Searches/s with `fold=true&typos=auto`, one typo", &HttpRound::mistyped);
  row("Top-10 search latency, 4 clients, p50, ms", &HttpRound::p50_ms, 3);
  row("Top-10 search latency, 4 clients, p99, ms", &HttpRound::p99_ms, 3);
  row("Durable adds/s", &HttpRound::adds);
  row("Durable increments/s of one phrase", &HttpRound::increments);
  table.Print();

  Table targets({"Targets", "1 node", "3 nodes"});
  targets.Add({"Top 10 / byte order (>= " + Figure(kWantedShare, 2) + ")",
               AtLeast(MedianOf(one, &HttpRound::ranked_share), kWantedShare),
               AtLeast(MedianOf(three, &HttpRound::ranked_share), kWantedShare)});
  targets.Add({"Increments/s (>= " + Figure(kWantedIncrements) + ")", "",
               AtLeast(MedianOf(three, &HttpRound::increments), kWantedIncrements, 0)});
  targets.Print();

  // Increments on three nodes wake a sleeping processor several times a millisecond: a host that is
  // slow to give it back costs them far more than the time that it takes.
  Table each({"Increments/s on 3 nodes, by round", "CPU steal"});
  for (const HttpRound& round : three) {
    each.Add({Figure(round.increments), Figure(round.steal_percent, 1) + "%"});
  }
  each.Print();
}

}  // namespace

void MeasureDaemons(const WorkFolder& folder, const std::string& phrases, const PhraseList& list,
                    const TypedByLength& typed, size_t rounds) {
  const std::vector<std::string> targets = SearchTargets(typed), mistyped = SearchTargets(typed, 1);
  std::map<size_t, std::vector<HttpRound>> by_nodes;
  for (size_t round = 0; round < rounds; ++round) {
    for (const size_t count : {1, 3}) {
      Nodes nodes(folder, phrases, count);
      nodes.Check(list, typed);
      by_nodes[count].push_back(MeasureRound(&nodes, list.size(), targets, mistyped));
    }
  }
  PrintRounds(by_nodes[1], by_nodes[3]);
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

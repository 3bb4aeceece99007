#include "tests/bench/growing_node.h"

#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>

#include "net/url.h"
#include "storage/base/text.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/load_generator.h"
#include "tests/bench/common/measure.h"

namespace trifecta::bench {
namespace {

constexpr std::chrono::hours kPatience{12};

// Of the child processes that have exited.
double ChildrenCpuSeconds() {
  rusage usage{};
  getrusage(RUSAGE_CHILDREN, &usage);
  return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

}  // namespace

GrowingNode::GrowingNode(const HostUrls& urls, const WorkFolder& folder, double seconds)
    : urls_(urls),
      seconds_(seconds),
      daemon_(test::DaemonProcessOptions{folder.Fresh("daemon"), {}, {}}) {
  if (!daemon_.running()) Die("the daemon did not start: " + daemon_.Wait().error);
}

NodeFigures GrowingNode::Grow(uint64_t keys) {
  NodeFigures figures;
  figures.keys = static_cast<double>(keys);
  const double cpu_before = ChildrenCpuSeconds() + ProcessorSeconds(daemon_.process().pid());
  Load(keys, &figures);
  figures.stop_seconds = Stop();
  cpu_seconds_ += ChildrenCpuSeconds() - cpu_before;
  figures.cpu_us = cpu_seconds_ * 1e6 / figures.keys;
  figures.bytes_per_key =
      static_cast<double>(SizeOfFolder(daemon_.data_dir()).bytes) / figures.keys;

  constexpr size_t kStarts = 3;
  std::vector<double> starts = {Start()};
  while (starts.size() < kStarts) {
    Stop();
    starts.push_back(Start());
  }
  figures.ready_ms = Median(starts) * 1e3;
  Search(&figures);
  return figures;
}

void GrowingNode::Load(uint64_t keys, NodeFigures* figures) {
  constexpr size_t kPieceBytes = size_t{256} << 10;
  test::ProcessOptions options;
  options.command = {test::DaemonProgram("trifecta"),
                     "--config",
                     "/dev/null",
                     "--node",
                     daemon_.address(),
                     "load",
                     "--progress",
                     "none",
                     "-"};
  options.keep_input_open = true;
  const Timer timer;
  test::Process load(options);
  std::string piece, url;
  uint64_t peak = 0;
  for (bool open = true; open && loaded_ < keys; piece.clear()) {
    for (; loaded_ < keys && piece.size() < kPieceBytes; ++loaded_) {
      urls_.Make(loaded_, &url);
      piece.append(url).push_back('\n');
    }
    open = load.WriteInput(piece);
    peak = std::max(peak, AnonymousBytes(daemon_.process().pid()));
  }
  load.CloseInput();
  const test::ProcessResult result = load.Wait(kPatience);
  if (result.status != 0) Die("trifecta load failed: " + result.error);
  load_seconds_ += timer.Seconds();
  figures->load_rate = figures->keys / load_seconds_;
  figures->peak_mib = static_cast<double>(peak) / 0x1p20;
}

// Returns the seconds that it took, like Start.
double GrowingNode::Stop() {
  const Timer timer;
  daemon_.process().Signal(SIGTERM);
  if (daemon_.process().Wait(kPatience).status != 0) Die("the daemon did not stop cleanly");
  return timer.Seconds();
}

double GrowingNode::Start() {
  const Timer timer;
  daemon_.Start();
  const double seconds = timer.Seconds();
  if (!daemon_.running()) Die("the daemon did not start again: " + daemon_.Wait().error);
  const std::string ready = daemon_.process().WaitForError("ready on ");
  if (ready.find(StrCat(": ", loaded_, " words")) == std::string::npos) {
    Die(StrCat("the node does not hold the ", loaded_, " URLs that were loaded: ", ready));
  }
  return seconds;
}

void GrowingNode::Search(NodeFigures* figures) {
  constexpr size_t kClients = 4, kQueries = 500'000;
  const PackedWords queries = urls_.Draw(std::min<size_t>(kQueries, loaded_), loaded_);
  size_t next = 0;
  const auto request = [&](std::string* text) {
    std::string_view url = queries[next++ % queries.size()];
    size_t half = url.size() / 2;
    while ((url[half] & 0xc0) == 0x80) --half;  // not within a character
    AppendGet("/search?q=" + net::PercentEncode(url.substr(0, half)), text);
  };
  LoadPlan plan{daemon_.port(), kClients, seconds_ / 3, {}, request};
  GenerateLoad(plan);
  plan.seconds = seconds_;
  const LoadResult result = GenerateLoad(plan);
  if (result.failures > 0) Die("a search failed: " + result.first_failure);
  figures->search_p50_ms = result.latencies.Percentile(0.5) / 1e6;
  figures->search_p99_ms = result.latencies.Percentile(0.99) / 1e6;
}

}  // namespace trifecta::bench

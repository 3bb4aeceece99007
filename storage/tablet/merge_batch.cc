#include "storage/tablet/merge_batch.h"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <thread>
#include <utility>

namespace trifecta::storage {
namespace {

// One tablet that is rewritten, or neighbors that get deltas.
using Job = std::span<const MergeInput>;

std::vector<Job> JobsOf(std::span<const MergeInput> inputs) {
  std::vector<Job> jobs;
  while (!inputs.empty()) {
    const auto rewritten = std::ranges::find(inputs, 0U, &MergeInput::kept_layers);
    jobs.emplace_back(inputs.begin(), std::max(rewritten, inputs.begin() + 1));
    inputs = inputs.subspan(jobs.back().size());
  }
  return jobs;
}

// What the threads share: they take the jobs in order, until one fails.
struct Work {
  const MergeBatchOptions& options;
  std::span<const Job> jobs;
  std::vector<std::vector<TabletPtr>> made;
  std::vector<Status> statuses;
  std::atomic<size_t> next = 0;
  std::atomic<bool> failed = false;
  std::atomic<uint64_t> written_bytes = 0;
};

void MergeSome(Work* work) {
  TabletMerger merger(work->options.file_system, work->options.folder, work->options.tablet_bytes,
                      work->options.next_file);
  while (!work->failed) {
    const size_t i = work->next++;
    if (i >= work->jobs.size()) break;
    const Job job = work->jobs[i];
    work->statuses[i] = job[0].kept_layers == 0 ? merger.Merge(job[0], &work->made[i])
                                                : merger.MergeDeltas(job, &work->made[i]);
    if (!work->statuses[i].ok()) work->failed = true;
  }
  work->written_bytes += merger.written_bytes();
}

}  // namespace

MergedBatch MergeBatch(const MergeBatchOptions& options, std::span<const MergeInput> inputs) {
  const std::vector<Job> jobs = JobsOf(inputs);
  Work work{options, jobs, std::vector<std::vector<TabletPtr>>(jobs.size()),
            std::vector<Status>(jobs.size())};
  std::vector<std::thread> helpers;
  const size_t threads = std::min<size_t>(options.threads, jobs.size());
  for (size_t i = 1; i < threads; ++i) helpers.emplace_back(MergeSome, &work);
  MergeSome(&work);
  for (std::thread& helper : helpers) helper.join();

  MergedBatch merged;
  merged.written_bytes = work.written_bytes;
  // All before the first one that failed were taken before it, and have been waited for.
  for (size_t i = 0; i < jobs.size(); ++i) {
    if (merged.status.ok()) merged.status = work.statuses[i];
    if (merged.status.ok()) {
      merged.inputs += jobs[i].size();
      std::move(work.made[i].begin(), work.made[i].end(), std::back_inserter(merged.made));
    } else if (!work.made[i].empty()) {
      std::vector<TabletPtr> old;
      for (const MergeInput& input : jobs[i]) old.push_back(input.tablet);
      RemoveNewFiles(options.file_system, work.made[i], old);
    }
  }
  return merged;
}

}  // namespace trifecta::storage

#include "tests/bench/common/host_urls.h"

#include "tests/bench/common/random_words.h"

namespace trifecta::bench {
namespace {

// More than Debian has.
constexpr size_t kAllPaths = 100'000'000;

}  // namespace

HostUrls::HostUrls(size_t paths_max)
    : hosts_(DataSetFile("hosts")),
      paths_(Shuffled(WordList(DataSetFile("paths", kAllPaths), paths_max), 1)) {}

void HostUrls::Make(uint64_t number, std::string* url) const {
  const uint64_t path = number % paths_.size(), pass = number / paths_.size();
  // The step has no divisor in common with the 200 hosts.
  const uint64_t host = (Scatter(path) % hosts_.size() + 77 * pass) % hosts_.size();
  url->assign(hosts_.words()[host]).append(paths_[path]);
}

PackedWords HostUrls::Range(uint64_t begin, uint64_t end) const {
  PackedWords urls;
  std::string url;
  for (uint64_t number = begin; number < end; ++number) {
    Make(number, &url);
    urls.Add(url);
  }
  return urls;
}

PackedWords HostUrls::Draw(size_t count, uint64_t among) const {
  PackedWords urls;
  std::string url;
  for (uint64_t i = 0; i < count; ++i) {
    Make(Scatter(i) % among, &url);
    urls.Add(url);
  }
  return urls;
}

}  // namespace trifecta::bench

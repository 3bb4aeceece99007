// Many small collections of phrases, and the searches of their users.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/random.h"
#include "tests/bench/common/phrase_list.h"
#include "tests/bench/http_workloads.h"

namespace trifecta::bench {

class Tenants {
 public:
  static constexpr size_t kWordsEach = 100;
  // The collection that holds the phrases of all tenants, each preceded by its tenant's number.
  static constexpr std::string_view kMerged = "merged";

  enum class Layout { kSeparate, kMerged };

  // The list must outlive the object.
  Tenants(const PhraseList& list, size_t count);

  size_t words() const { return count_ * kWordsEach; }

  void LoadSeparate(const LoadedCluster& cluster) const;
  void LoadMerged(const LoadedCluster& cluster, const std::string& generation) const;

  // Sends one search for each tenant.
  void SearchEach(const LoadedCluster& cluster, Layout layout);
  // Runs one round of search-box queries for the first `tenants` tenants, chosen at random. Exits
  // if a sampled response is empty or, in a separate collection, holds another tenant's phrase.
  RoundResult Search(const LoadedCluster& cluster, Layout layout, size_t tenants, double seconds);

 private:
  // The positions of a tenant's phrases in the list, ascending.
  std::vector<size_t> PhrasesOf(size_t tenant) const;
  size_t PhraseAt(size_t tenant, size_t index) const;
  void AppendLines(size_t tenant, Layout layout, std::string* body) const;
  std::string NextSearch(size_t tenant, Layout layout);
  void Check(const LoadSample& sample, Layout layout) const;

  const PhraseList& list_;
  const size_t count_;
  Random random_{3};
};

}  // namespace trifecta::bench

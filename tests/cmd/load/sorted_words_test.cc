#include "cmd/load/sorted_words.h"

#include <csignal>
#include <filesystem>

#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {
namespace {

std::vector<std::string> Rest(SortedWords* words) {
  std::vector<std::string> rest;
  for (;;) {
    const auto next = words->Next();
    REQUIRE(next.ok());
    if (next->empty()) return rest;
    rest.emplace_back(*next);
  }
}

TEST_CASE("words come in the order of their bytes, each once, whatever the locale") {
  test::TempDir folder;
  const auto words = SortedWords::Begin(folder.path());
  REQUIRE(words.ok());
  for (const char* word : {"b", "\U0001F600", "a b", "B", "\u00e9", "b", "ab", " b", "a"}) {
    REQUIRE((*words)->Add(word).ok());
  }
  CHECK(Rest(words->get()) ==
        std::vector<std::string>{" b", "B", "a", "a b", "ab", "b", "\u00e9", "\U0001F600"});
  CHECK((*words)->Next()->empty());
}

// 80 MB, more than is sorted in memory.
Status AddMany(SortedWords* words) {
  for (int i = 80'000; i > 0; --i) {
    const std::string number = std::to_string(100'000 + i);
    TRIFECTA_RETURN_IF_ERROR(words->Add(number + std::string(1000, 'x')));
  }
  return Status::Ok();
}

TEST_CASE("more words than fit into memory are sorted in the folder, and leave nothing there") {
  test::TempDir folder;
  {
    const auto words = SortedWords::Begin(folder.path());
    REQUIRE(words.ok());
    REQUIRE(AddMany(words->get()).ok());
    const auto sorted = Rest(words->get());
    CHECK(sorted.size() == 80'000);
    CHECK(std::is_sorted(sorted.begin(), sorted.end()));
  }
  CHECK(std::filesystem::is_empty(folder.path()));
}

TEST_CASE("a list that cannot be sorted never looks like one that ends") {
  signal(SIGPIPE, SIG_IGN);
  const auto words = SortedWords::Begin("/no/such/folder");
  REQUIRE(words.ok());
  Status status = AddMany(words->get());
  if (status.ok()) status = (*words)->Next().status();
  CHECK(status.code() == StatusCode::kIoError);
  CHECK(status.message().starts_with("cannot sort the words: sort: "));
  CHECK(status.message().find("/no/such/folder") != std::string::npos);
}

}  // namespace
}  // namespace trifecta::cmd

// Random sets of entries that are hard on ordered structures, from a seed: tiny alphabets, words
// that are prefixes of others, characters at the ends of every UTF-8 length, long shared
// beginnings, words of 1,024 bytes; versions of every kind that a base file packs in its own way.
#pragma once

#include <cstdint>
#include <map>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/entry.h"
#include "storage/tablet/base_file_builder.h"

namespace trifecta::test {

using Stored = WordState;
using EntryMap = std::map<std::string, Stored, std::less<>>;
using Twister = std::mt19937_64;

// Below `bound`.
inline uint64_t Below(Twister* random, uint64_t bound) { return (*random)() % bound; }

// Makes words of one kind; which one comes from the seed. All are valid.
class WordMaker {
 public:
  explicit WordMaker(Twister* random);
  std::string Word();

 private:
  Twister* const random_;
  std::vector<std::string> characters_;
  std::vector<std::string> beginnings_;
  size_t length_max_;  // in characters, behind the beginning
};

// Up to `count` words with versions and tombstones; never empty.
EntryMap RandomEntries(Twister* random, size_t count);

// A lead of one of a few key spaces (storage/base/key.h): empty, or up to the longest possible.
std::string RandomLead(Twister* random);

// Blocks some tombstones, and gives some live states a value of 1 to kValueBytesMax arbitrary
// bytes.
void AddValueOrBlock(Twister* random, WordState* state);

// Like RandomEntries, with leads, values, blocks and partial words: on all entries, or on few.
EntryMap RandomExtendedEntries(Twister* random, size_t count);

// For BuildBaseFile; the words are the map's.
std::vector<Entry> EntriesIn(const EntryMap& entries);

// A value that takes its full size on disk.
inline Value IncompressibleValue(uint64_t seed, size_t bytes) {
  Twister random(seed);
  std::string noise(bytes, 'v');
  for (size_t i = 1; i < bytes; ++i) noise[i] = static_cast<char>(random());
  return Value(noise);
}

// Keys worth seeking: words, what lies just beside them, and strings that are no word.
std::vector<std::string> Probes(Twister* random, const EntryMap& entries, size_t count);

// The number of live words below `key`, counted one by one.
uint64_t RankIn(const EntryMap& entries, std::string_view key);

}  // namespace trifecta::test

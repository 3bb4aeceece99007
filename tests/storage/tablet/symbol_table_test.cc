#include "storage/tablet/symbol_table.h"

#include <optional>
#include <string>
#include <vector>

#include "storage/tablet/symbol_encoder.h"
#include "storage/tablet/symbol_trainer.h"
#include "tests/support/catch.h"
#include "tests/support/entry_sets.h"

namespace trifecta::storage {
namespace {

using test::Twister;

// A text with the readable bytes after it that the encoder and the decoder require.
class Padded {
 public:
  explicit Padded(std::string text) : bytes_(std::move(text).append(kSymbolBytesMax, '?')) {}
  std::string_view view() const { return {bytes_.data(), bytes_.size() - kSymbolBytesMax}; }

 private:
  std::string bytes_;
};

SymbolList Learnt(const std::vector<std::string>& texts) {
  const std::vector<Padded> padded(texts.begin(), texts.end());
  std::vector<std::string_view> views;
  for (const Padded& text : padded) views.push_back(text.view());
  return TrainSymbols(views, 1);
}

// An encoder, and the table that is read from what it writes.
struct Codec {
  explicit Codec(const std::vector<std::string>& texts)
      : encoder(Learnt(texts)), section(encoder.Serialize()) {
    const auto parsed = SymbolTable::Parse(section.view(), Encoding::kCompact);
    REQUIRE(parsed.ok());
    table = *parsed;
  }

  SymbolEncoder encoder;
  Padded section;
  SymbolTable table;
};

std::string Encoded(const SymbolEncoder& encoder, const std::string& text) {
  std::vector<uint8_t> codes(2 * text.size());
  ParsedTexts scratch;
  return {codes.data(), encoder.Encode(Padded(text).view(), &scratch, codes.data())};
}

// Decodes into room for `most` bytes; nothing when the table refuses.
std::optional<std::string> Decoded(const SymbolTable& table, const std::string& codes,
                                   size_t most) {
  std::string room(most + kSymbolBytesMax, '\0');  // what the contract lets it overwrite
  const char* end = table.Decode(reinterpret_cast<const uint8_t*>(codes.c_str()), codes.size(),
                                 room.data(), room.data() + most);
  if (end == nullptr) return std::nullopt;
  room.resize(static_cast<size_t>(end - room.data()));
  return room;
}

std::vector<std::string> Texts(uint64_t seed, size_t count) {
  Twister random(seed);
  test::WordMaker words(&random);
  std::vector<std::string> texts;
  for (size_t i = 0; i < count; ++i) texts.push_back(words.Word());
  return texts;
}

// Paths of four components, drawn from 2,000 random names.
std::vector<std::string> RandomPaths(size_t count) {
  Twister random(1);
  std::vector<std::string> names(2'000, "/"), paths(count);
  for (std::string& name : names) {
    for (size_t i = 4 + test::Below(&random, 10); i > 0; --i) {
      name.push_back(static_cast<char>('a' + test::Below(&random, 26)));
    }
  }
  for (std::string& path : paths) {
    for (int i = 0; i < 4; ++i) path += names[test::Below(&random, names.size())];
  }
  return paths;
}

size_t EncodedBytes(const Codec& codec, const std::vector<std::string>& texts) {
  size_t bytes = codec.section.view().size();
  for (const std::string& text : texts) bytes += Encoded(codec.encoder, text).size();
  return bytes;
}

TEST_CASE("What was encoded is decoded, for texts that were learnt from and for others") {
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    INFO("seed " << seed);
    const auto learnt = Texts(seed, 300), others = Texts(seed + 1'000, 100);
    const Codec codec(learnt);
    for (const auto* texts : {&learnt, &others}) {
      for (const std::string& text : *texts) {
        const std::string codes = Encoded(codec.encoder, text);
        REQUIRE(Decoded(codec.table, codes, text.size()) == text);
        REQUIRE(codec.table.FirstByte(reinterpret_cast<const uint8_t*>(codes.c_str())) ==
                static_cast<uint8_t>(text[0]));
      }
    }
  }
}

TEST_CASE("Every byte can be encoded, also where nothing was learnt") {
  std::string all;
  for (int byte = 0; byte < 256; ++byte) all.push_back(static_cast<char>(byte));
  const Codec codec(std::vector<std::string>{});
  CHECK(Decoded(codec.table, Encoded(codec.encoder, all), all.size()) == all);
  CHECK(codec.section.view() == std::string(2, '\0'));
  CHECK(Encoded(codec.encoder, "").empty());
}

TEST_CASE("Text like the sample shrinks to less than half") {
  std::vector<std::string> urls;
  size_t before = 0;
  for (int i = 0; i < 1'000; ++i) {
    before +=
        urls.emplace_back("https://www.example.org/articles/" + std::to_string(i * 7'919)).size();
  }
  const Codec codec(urls);
  CHECK(EncodedBytes(codec, urls) * 2 < before);
}

TEST_CASE("Text with thousands of recurring parts gets two-byte codes, which a copy keeps") {
  const std::vector<std::string> paths = RandomPaths(30'000);
  const Codec compact(paths);
  REQUIRE(compact.table.symbols().size() > compact.table.short_codes());

  // An encoder made from the table, as a merge makes it, gives the same section and codes.
  const SymbolEncoder copy(SymbolList::Of(compact.table));
  CHECK((copy.Serialize() == compact.section.view()));
  for (size_t i = 0; i < paths.size(); i += 10) {
    REQUIRE(Encoded(copy, paths[i]) == Encoded(compact.encoder, paths[i]));
    REQUIRE(Decoded(compact.table, Encoded(copy, paths[i]), paths[i].size()) == paths[i]);
  }
}

TEST_CASE("A batch of texts is parsed as each would be alone, whatever follows it in memory") {
  std::vector<std::string> texts = Texts(7, ParsedTexts::kTextsMax);
  texts[3].clear();
  const Codec codec(texts);
  std::string joined;
  for (const std::string& text : texts) joined += text;
  const Padded padded(joined);
  std::vector<std::string_view> batch;
  for (size_t at = 0; const std::string& text : texts) {
    batch.push_back(padded.view().substr(std::exchange(at, at + text.size()), text.size()));
  }
  ParsedTexts parsed;
  codec.encoder.parser().Parse(batch, &parsed);
  for (size_t i = 0; i < texts.size(); ++i) {
    std::vector<uint8_t> codes(2 * texts[i].size());
    REQUIRE(std::string(codes.data(), codec.encoder.WriteCodes(parsed[i], codes.data())) ==
            Encoded(codec.encoder, texts[i]));
  }
}

TEST_CASE("A decoder writes no more than it is allowed to, and says so") {
  const auto texts = Texts(5, 200);
  const Codec codec(texts);
  for (const std::string& text : texts) {
    const std::string codes = Encoded(codec.encoder, text);
    for (size_t most = 0; most < text.size(); ++most) {
      REQUIRE(Decoded(codec.table, codes, most) == std::nullopt);
    }
  }
}

TEST_CASE("Codes that mean nothing are refused") {
  const SymbolTable none;
  CHECK(Decoded(none, std::string(1, '\0'), 100) == std::nullopt);
  CHECK(Decoded(none, std::string(1, static_cast<char>(kEscape)), 100) == std::nullopt);
  CHECK(Decoded(none, std::string{static_cast<char>(kEscape), 'a'}, 100) == "a");

  // The symbol "a", and a group of "bc" and "de".
  const Padded section({1, 1, 1, 2, 1, 'a', 'b', 'c', 'd', 'e'});
  const auto table = SymbolTable::Parse(section.view(), Encoding::kCompact);
  REQUIRE(table.ok());
  CHECK(Decoded(*table, {1, 1, 0, 1, 0}, 100) == "deabc");
  CHECK(Decoded(*table, {1, 2}, 100) == std::nullopt);
  CHECK(Decoded(*table, {2, 0}, 100) == std::nullopt);
  CHECK(Decoded(*table, {0, 1}, 100) == std::nullopt);
}

TEST_CASE("A table that breaks its format is refused") {
  const Encoding encoding = GENERATE(Encoding::kCompatible, Encoding::kCompact);
  const bool compact = encoding == Encoding::kCompact;
  const auto code_of = [&](std::string_view bytes) {
    return SymbolTable::Parse(bytes, encoding).status().code();
  };
  const std::string good = compact ? std::string{1, 1, 1, 2, 1, 'a', 'b', 'c', 'd', 'e'}
                                   : std::string{2, 1, 3, 'a', 'b', 'c', 'd'};
  CHECK(code_of(good) == StatusCode::kOk);
  for (size_t size = 0; size < good.size(); ++size) {
    CHECK(code_of(std::string_view(good).substr(0, size)) == StatusCode::kDataDamaged);
  }
  CHECK(code_of(good + "x") == StatusCode::kDataDamaged);
  const std::string one_symbol = compact ? std::string{1, 0} : std::string{1};
  for (const int length : {0, compact ? 17 : 9}) {
    CHECK(code_of(one_symbol + static_cast<char>(length) + std::string(length, 'a')) ==
          StatusCode::kDataDamaged);
  }
  // The last first byte is the escape.
  CHECK(code_of("\xff\x01" + std::string(255 + 2 + 255 + 2, '\x01')) == StatusCode::kDataDamaged);
}

}  // namespace
}  // namespace trifecta::storage

// The format of backups, written and read.
#include "cmd/backup/backup_writer.h"

#include <fstream>

#include "storage/base/entry.h"
#include "storage/base/text.h"
#include "tests/cmd/backup/backup_text.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

void CheckGoldenBackup(std::string_view name, const std::string& text) {
  const std::string path = StrCat(TRIFECTA_SOURCE, "/tests/golden/", name);
  std::ifstream file(path);
  CHECK(text == std::string(std::istreambuf_iterator<char>(file), {}));
  CHECK(RewrittenBackup(text) == text);
}

// Words that look like something else here: JSON, the last line, a number; and those at the edges.
const WeightedWords kOddWords = {
    {" ", 1},
    {"7", 7},
    {"PS 5", 0},
    {R"({"words":0,"finished":"","crc32c":"00000000"})", 3},
    {"\xef\xbb\xbf", 2},  // the byte order mark
    {"caf\xc3\xa9", kWeightMax},
    {std::string(1024, 'z'), 5},
};

std::string LinesOf(const WeightedWords& words) {
  std::string lines;
  for (const auto& [word, weight] : words) lines += word + "\t" + std::to_string(weight) + "\n";
  return lines;
}

TEST_CASE("the golden backup of format 1 is read without loss") {
  std::ifstream file(TRIFECTA_SOURCE "/tests/golden/backup-1");
  const ReadBackup read = ReadPlainBackup(std::string(std::istreambuf_iterator<char>(file), {}));
  CHECK(read.status.ok());
  CHECK(read.head.format == 1);
  CHECK(read.lines == LinesOf(kOddWords));
}

std::string BackupOfCollections() {
  std::string packed;
  BackupHead head = kSomeHead;
  head.format = 2;
  BackupWriter writer(head, [&](std::string_view piece) {
    packed += piece;
    return Status::Ok();
  });
  for (const Status& status :
       {writer.Add("trial", 120), writer.Add(kBlocksLine, 1, R"({"n":1.50,"s":"\t\u0000"})"),
        writer.Add("spam", 3, "[]", true), writer.BeginCollection({"empty"}),
        writer.BeginCollection({"links"}), writer.Add("sale", 0, R"("https://example.org/x")"),
        writer.Add("a", 0, "", true),
        writer.BeginCollection({"shop", {{"type", "items"}, {"half_life", "7d"}}}),
        writer.Finish("2026-12-23T16:30:02Z")}) {
    REQUIRE(status.ok());
  }
  return Unpacked(packed);
}

TEST_CASE("a backup of format 2 is the golden file, and is read without loss") {
  CheckGoldenBackup("backup-2", BackupOfCollections());
}

TEST_CASE("a backup of items is the golden file, and is read without loss") {
  Item munich;
  munich.text = "Munich \"M\"";
  munich.aliases = {"München", "Monaco"};
  munich.tags = {"country=DE", "big"};
  munich.value = R"({"n":1.50,"s":"\t\u0000"})";
  Item spam;
  spam.text = "Spam";
  const std::string text = SealedBackup(StrCat(
      CollectionLine({"places", {{"type", "items"}, {"half_life", "7d"}}}), "2867714\t1260391\t",
      ItemField(munich), "\n", kBlocksLine, "\nspam\t3\t", ItemField(spam), "\nunknown\t0\n"));
  CheckGoldenBackup("backup-2-items", text);
}

TEST_CASE("a backup of format 3 is the golden file, and no cut or changed byte of it passes") {
  BackupHead head = kSomeHead;
  head.format = 3;
  const BackupCollection shop{
      "shop",
      {{"type", "items"}, {"half_life", "7d"}, {"ranking", "relevance"}, {"clicks", "true"}},
      {net::RuleGroups{{"sofa", "couch"}, {"5\"", "fünf Zoll"}}}};
  std::string text = HeadLine(head) + CollectionLine(shop) + RuleMemberLines(shop);
  text += EndLine({0, "", 0, 1}, Crc32c(text));
  CheckGoldenBackup("backup-3", text);
  for (size_t i = 0; i + 1 < text.size(); ++i) {
    CHECK_FALSE(ReadPlainBackup(text.substr(0, i)).status.ok());
    CHECK_FALSE(ReadPlainBackup(std::string(text).replace(i, 1, "~")).status.ok());
  }
}

TEST_CASE(
    "a backup of format 4 is the golden file, and its weights do not fade until the restore") {
  BackupHead head = kSomeHead;
  head.format = 4;
  const BackupCollection trend{.name = "trend",
                               .settings = {{"type", "items"}, {"half_life", "10s"}},
                               .raw_weights_at = 1'798'043'400'000};
  std::string text =
      HeadLine(head) + CollectionLine(trend) + "q\t1798043371000000\t{\"text\":\"q\"}\n";
  text += EndLine({1, "", 0, 1}, Crc32c(text));
  CheckGoldenBackup("backup-4", text);
  CHECK(trend.WeightAt(9'000, trend.raw_weights_at + 5) == 14'000);
  CHECK(trend.WeightAt(9'000, trend.raw_weights_at - 5) == 4'000);
  CHECK(trend.WeightAt(9'000, 0) == 1);
  CHECK(trend.WeightAt(0, trend.raw_weights_at + 5) == 0);
}

TEST_CASE("a backup of format 5 is the golden file, and has the lines of the earlier formats") {
  BackupHead head = kSomeHead;
  head.format = 5;
  std::string text = HeadLine(head) +
                     CollectionLine({"shop", {{"type", "items"}, {"clicks", "true"}}}) +
                     "1\t2\t{\"text\":\"q\"}\n";
  text += EndLine({1, "", 0, 1}, Crc32c(text));
  CheckGoldenBackup("backup-5", text);
}

TEST_CASE("a backup of format 6 is the golden file, and only it has the expiries of words") {
  const std::string lines =
      "a\t1\t\texpires=2027-01-31T00:00:00Z\nb\t2\t7\texpires=2027-01-31T00:00:01Z\nc\t3\n";
  CheckGoldenBackup("backup-6", SealedBackup(lines, 6));
  CHECK_FALSE(ReadPlainBackup(SealedBackup(lines, 5)).status.ok());
  CHECK_FALSE(ReadPlainBackup(SealedBackup("a\t1\t\texpires=soon\n", 6)).status.ok());
}

TEST_CASE("a backup of format 7 with pins is the golden file") {
  const BackupCollection shop{"shop",
                              {{"type", "items"}, {"query_log", "searches"}},
                              {net::RuleGroups{{"sofa", "couch"}, {"tv", "telly"}},
                               net::RuleGroups{{"iphone case", "42", "7"}, {"tv", "1"}}}};
  BackupHead head = kSomeHead;
  head.format = 7;
  const std::string text = HeadLine(head) + CollectionLine(shop) + RuleMemberLines(shop);
  CheckGoldenBackup("backup-7", text + EndLine({0, "", 0, 1}, Crc32c(text)));
}

TEST_CASE("a backup of format 8 with exact tags and whole strings is the golden file") {
  const BackupCollection docs{
      "docs",
      {{"type", "items"},
       {"fields", R"({"exact":["team"],"split":["l"],"tags":["team","l"],"text":"a"})"},
       {"tag_strings", "whole"}}};
  BackupHead head = kSomeHead;
  head.format = 8;
  const std::string text = HeadLine(head) + CollectionLine(docs);
  CheckGoldenBackup("backup-8", text + EndLine({0, "", 0, 1}, Crc32c(text)));
}

TEST_CASE("a backup of an index with the id of a synonym is the golden file") {
  BackupCollection shop{
      "shop", {{"type", "items"}}, {net::RuleGroups{{"sofa", "couch", "\x1fs1"}}}};
  shop.settings["fields"] = R"({"id":"objectID","order":["-sales"],"search":"*","value":"*"})";
  shop.settings["algolia"] = R"x({"name":"Shop","settings":{"customRanking":["desc(sales)"]}})x";
  BackupHead head = kSomeHead;
  head.format = 8;
  const std::string text = HeadLine(head) + CollectionLine(shop) + RuleMemberLines(shop);
  CheckGoldenBackup("backup-8-index", text + EndLine({0, "", 0, 1}, Crc32c(text)));
}

TEST_CASE("a backup with records is the golden file, and is read without loss") {
  const BackupCollection shop{
      "shop",
      {{"type", "items"},
       {"fields", R"({"hidden":["cost"],"id":"sku","rederive":true,"text":"name"})"},
       {"records", "true"}}};
  BackupHead head = kSomeHead;
  head.format = 8;
  const std::string text = HeadLine(head) + CollectionLine(shop) + "D1\t97\t" +
                           R"({"text":"Drill","record":{"sku":"D1","name":"Drill","cost":"4"},)"
                           R"("origin":{"row":true,"weight":90,"edited":["+team=red"]}})"
                           "\n";
  CheckGoldenBackup("backup-8-records", text + EndLine({1, "", 0, 1}, Crc32c(text)));
}

TEST_CASE("a backup of format 9 with withheld and own paths is the golden file") {
  BackupCollection shop{
      "shop", {{"type", "items"}, {"algolia", R"({"name":"Shop","own":{"hidden":["cost"]}})"}}};
  CHECK(ReadPlainBackup(SealedBackup(CollectionLine(shop), 8)).status.ok());  // as 0.5.0 wrote it
  shop.settings["withheld"] = R"({"value":["cost"]})";
  BackupHead head = kSomeHead;
  head.format = 9;
  const std::string text = HeadLine(head) + CollectionLine(shop);
  CheckGoldenBackup("backup-9", text + EndLine({0, "", 0, 1}, Crc32c(text)));
}

TEST_CASE("a backup with named details is the golden file, and is read without loss") {
  const std::string lines =
      CollectionLine({"books", {{"type", "items"}}}) + "1\t0\t" +
      R"({"text":"Dune","details":"Herbert epic saga 4","named_details":{"author":"Herbert",)"
      R"("genres":["epic","saga"],"cost":"4"},"origin":{"private_details":["cost"]}})"
      "\n";
  BackupHead head = kSomeHead;
  head.format = 9;
  const std::string text = HeadLine(head) + lines;
  CheckGoldenBackup("backup-9-details", text + EndLine({1, "", 0, 1}, Crc32c(text)));
}

TEST_CASE("a backup with numbers and a replica is the golden file") {
  const BackupCollection shop{
      "shop",
      {{"type", "items"},
       {"fields", R"({"numbers":["price"],"text":"name"})"},
       {"key_reach", "500"},
       {"algolia", R"({"name":"Shop","settings":{"replicas":["shop_asc"]},"sorted":["price"]})"}}};
  const BackupCollection replica{
      "shop_asc",
      {{"type", "items"},
       {"algolia",
        R"*({"name":"shop_asc","primary":"Shop","settings":{"ranking":["asc(price)"]}})*"}}};
  BackupHead head = kSomeHead;
  head.format = 9;
  const std::string text = HeadLine(head) + CollectionLine(shop) + "1\t0\t" +
                           R"({"text":"Boot","numbers":{"price":9.5,"size":[38,44]}})" + "\n" +
                           CollectionLine(replica);
  CheckGoldenBackup("backup-9-numbers", text + EndLine({1, "", 0, 2}, Crc32c(text)));
}

TEST_CASE("a backup with max_loss is the golden file") {
  const BackupCollection cities{"cities", {{"type", "words"}, {"max_loss", "0.25"}}};
  const std::string text = HeadLine(kSomeHead) + CollectionLine(cities) + "Paris\t3\n";
  CheckGoldenBackup("backup-10", text + EndLine({1, "", 0, 1}, Crc32c(text)));
}

TEST_CASE("a backup with styles of numbers is the golden file") {
  const BackupCollection shop{
      "shop",
      {{"type", "items"},
       {"fields", R"({"numbers":["price"],"styles":{"price":{"decimal":","}},"text":"name"})"}}};
  const std::string text = HeadLine(kSomeHead) + CollectionLine(shop) + "1\t0\t" +
                           R"({"text":"Boot","numbers":{"price":[9.5,12,20]}})" + "\n";
  CheckGoldenBackup("backup-10-styles", text + EndLine({1, "", 0, 1}, Crc32c(text)));
}

TEST_CASE("a backup with the ends of a list is the golden file") {
  const std::string field =
      R"({"text":"Boot","numbers":{"size":[38,44],"width":[1,2]},"origin":{"only_ends":["size"]}})";
  const std::string text =
      HeadLine(kSomeHead) + CollectionLine({"shop", {{"type", "items"}}}) + "1\t0\t" + field + "\n";
  CheckGoldenBackup("backup-10-ends", text + EndLine({1, "", 0, 1}, Crc32c(text)));
}

TEST_CASE("a backup with a large item is the golden file") {
  Item item{"1", "Post"};
  while (item.tags.size() < 65) item.tags.push_back(StrCat('t', item.tags.size()));
  const std::string text = HeadLine(kSomeHead) + CollectionLine({"shop", {{"type", "items"}}}) +
                           "1\t0\t" + ItemField(item) + "\n";
  CheckGoldenBackup("backup-10-large", text + EndLine({1, "", 0, 1}, Crc32c(text)));
}

TEST_CASE("a backup with the block of an absent word is the golden file") {
  const auto text_in = [](uint64_t format) {
    std::string packed;
    BackupHead head = kSomeHead;
    head.format = format;
    BackupWriter writer(head, [&](std::string_view piece) {
      packed += piece;
      return Status::Ok();
    });
    for (const Status& status : {writer.Add("absent", kNoWeight, "", true),
                                 writer.Add("spam", 0, "", true), writer.Finish("")})
      REQUIRE(status.ok());
    return Unpacked(packed);
  };
  CheckGoldenBackup("backup-11", text_in(11));
  CHECK(ReadPlainBackup(text_in(10)).lines == "absent\t0\nspam\t0\n");
}

TEST_CASE("a backup with blocked terms and a minimum weight is the golden file") {
  const BackupCollection queries{
      "queries",
      {{"type", "items"}, {"min_weight", "3"}},
      {net::RuleGroups(), net::RuleGroups(), net::RuleGroups{{"casino"}, {"free money"}}}};
  BackupHead head = kSomeHead;
  head.format = 11;
  const std::string text = HeadLine(head) + CollectionLine(queries) + RuleMemberLines(queries);
  CheckGoldenBackup("backup-11-terms", text + EndLine({0, "", 0, 1}, Crc32c(text)));
}

TEST_CASE("a backup refuses an item that is invalid or not as it is written") {
  const auto read = [](const std::string& field) {
    return ReadPlainBackup(
               SealedBackup(CollectionLine({"a", {{"type", "items"}}}) + "1\t0\t" + field + "\n"))
        .status;
  };
  REQUIRE(read(R"({"text":"a","tags":["t"]})").ok());
  for (const char* field :
       {"", "{}", R"("a")", R"({"text":""})", R"({"text":"a\n"})", R"({"text": "a"})",
        R"({"id":"2","text":"a"})", R"({"text":"a","weight":1})", R"({"text":"a","tags":[]})",
        R"({"text":"a","blocked":true})", R"({"text":"a","url":"/"})"}) {
    INFO(field);
    CHECK(read(field).code() == StatusCode::kDataDamaged);
  }
}

TEST_CASE("a backup of format 2 refuses invalid values, sections and order despite its checksum") {
  const std::string a = R"({"collection":"a","type":"words"})"
                        "\n";
  const std::string blocks = std::string(kBlocksLine) + "\n";
  REQUIRE(
      ReadPlainBackup(SealedBackup("b\t1\t2\n" + blocks + "a\t1\n" + a + "a\t1\n")).status.ok());
  for (const std::string& lines : std::vector<std::string>{
           "a\t1\t\n", "a\t1\tnull\n", "a\t1\t{\n", "a\t1\t[ 1]\n", "a\t1\t1\t1\n",
           "a\t1\t\"" + std::string(4095, 'x') + "\"\n", a + a, blocks + blocks,
           blocks + "b\t1\na\t1\n", "{\"collection\":\"../a\",\"type\":\"words\"}\n",
           "{\"collection\":\"a\",\"type\":\"other\"}\n",
           "{\"collection\":\"a\",\"type\":\"words\",\"more\":1}\n",
           "{\"collection\":\"a\",\"type\":\"items\"}\na\t1\n"}) {
    INFO(lines);
    CHECK(ReadPlainBackup(SealedBackup(lines)).status.code() == StatusCode::kDataDamaged);
  }
}

TEST_CASE("what is written is read again, whatever the words are") {
  const WeightedWords words = GENERATE(true, false) ? kOddWords : WeightedWords{};
  const size_t piece = GENERATE(1, 7, 4096);
  const ReadBackup read = ReadPlainBackup(PlainBackup(words), piece);
  CHECK(read.status.ToString() == "ok");
  CHECK(read.lines == LinesOf(words));
  CHECK(read.head.cluster == "words");
  CHECK(read.head.cluster_id == "46a7c62a");
  CHECK(read.head.started == "2026-12-23T16:30:00Z");
  CHECK(read.end.finished == "2026-12-23T16:30:02Z");
  CHECK(read.end.words == words.size());
}

TEST_CASE("a backup that is cut anywhere is not whole") {
  const std::string text = GENERATE(PlainBackup(kOddWords), BackupOfCollections());
  // Without its last newline nothing is missing.
  REQUIRE(ReadPlainBackup(text.substr(0, text.size() - 1)).status.ok());
  for (size_t size = 0; size < text.size() - 1; ++size) {
    INFO(size);
    REQUIRE_FALSE(ReadPlainBackup(std::string_view(text).substr(0, size)).status.ok());
  }
}

TEST_CASE("a backup in which any bit is another is not whole") {
  const std::string text = GENERATE(PlainBackup(kOddWords), BackupOfCollections());
  for (size_t bit = 0; bit < (text.size() - 1) * 8; ++bit) {
    std::string other = text;
    other[bit / 8] = static_cast<char>(other[bit / 8] ^ (1 << bit % 8));
    INFO("bit " << bit % 8 << " of byte " << bit / 8);
    REQUIRE_FALSE(ReadPlainBackup(other).status.ok());
  }
}

TEST_CASE("a backup from which lines are missing, or that has others, is not whole") {
  const std::string text = PlainBackup({{"a", 1}, {"b", 2}, {"c", 3}});
  const size_t b = text.find("b\t2\n");
  CHECK(ReadPlainBackup(text.substr(0, b) + text.substr(b + 4)).status.code() ==
        StatusCode::kDataDamaged);
  CHECK(ReadPlainBackup(text.substr(0, b) + text.substr(b, 4) + text.substr(b)).status.message() ==
        "text: line 4 is corrupt");
  CHECK(ReadPlainBackup(text + "d\t4\n").status.message() ==
        "text: unexpected data after the end of the backup");
  CHECK(ReadPlainBackup(text.substr(0, b)).status.message() ==
        "text: the backup is truncated after 1 words");
  CHECK(ReadPlainBackup(text.substr(0, b + 1)).status.message() ==
        "text: line 3: the backup is truncated or corrupt");
}

TEST_CASE("what is no backup, or one of a later format, is said to be that") {
  CHECK(ReadPlainBackup("trial\n").status.message() == "text: not a Trifecta backup");
  CHECK(ReadPlainBackup("").status.message() == "text: not a Trifecta backup");
  CHECK(
      ReadPlainBackup("{\"trifecta_backup\":12}\n").status.message() ==
      "text: the backup has format 12, but this version supports only formats 1 to 11; restore it "
      "with a "
      "newer trifecta");
}

TEST_CASE("words that do not come in their order are not written") {
  BackupWriter writer(kSomeHead, [](std::string_view) { return Status::Ok(); });
  CHECK(writer.Add("b", 1).ok());
  CHECK(writer.Add("b", 1).code() == StatusCode::kInternal);
  CHECK(writer.Add("a", 1).code() == StatusCode::kInternal);
}

TEST_CASE("a backup that cannot be written says why") {
  BackupWriter writer(kSomeHead,
                      [](std::string_view) { return Status(StatusCode::kDiskFull, "full"); });
  CHECK(writer.Finish("").message() == "full");
}

}  // namespace
}  // namespace trifecta::cmd

// What each kind of input is taken for: small samples of what files and programs hold and print.
#include <iconv.h>

#include <fstream>

#include "cmd/load/plan_notes.h"
#include "storage/base/text.h"
#include "storage/format/encoding.h"
#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {
namespace {

// The plan of a file, and what a load says about it.
struct Kind {
  ImportPlan plan;
  bool refused = false;
  std::string name{}, flags{}, command{}, advice{}, note{};

  FileFormat format() const {
    if (plan.layout.form == Layout::kJsonValues) return FileFormat::kJson;
    return std::holds_alternative<WordLines>(plan.shape) ? FileFormat::kLines : FileFormat::kNdjson;
  }
  bool count_behind() const { return std::get<WordLines>(plan.shape).number == WordLines::kBehind; }
};

Kind KindOf(std::string_view bytes, const LoadOptions& options = {},
            const std::string& file = "words") {
  const test::TempDir dir;
  std::ofstream(dir.File(file), std::ios::binary) << bytes;
  BegunInput begun(std::move(*Input::Open(dir.File(file), -1, -1)));
  Process process;
  process.environment = [](const auto&) { return std::nullopt; };
  REQUIRE(begun.ReadBegin(options, process, nullptr).ok());
  const ImportPlan& plan = begun.plan();
  if (!plan.is_refused())
    return {.plan = plan,
            .name = DescribePlan(begun),
            .note = StrJoin(NotesOnPlan(begun, options), "\n")};
  const PlanRefusal told = ExplainRefusal(begun);
  return {plan,
          true,
          told.cause,
          told.flags,
          plan.refusal.topic == Finding::kFilter ? plan.refusal.value : "",
          told.advice};
}

TEST_CASE("lists are recognised with the way in which they hold their words") {
  struct {
    std::string_view sample;
    FileFormat format;
    std::string_view name, member = "";
  } const rows[] = {
      {"trial\nzebra\n", FileFormat::kLines, "one word per line"},
      {"", FileFormat::kLines, ""},
      {"\n\n", FileFormat::kLines, ""},
      {"trial\t7\nzebra\t2\n", FileFormat::kLines, "a word, a tab and a weight per line"},
      {"trial", FileFormat::kLines, "one word per line"},
      {"1984\n2001\n", FileFormat::kLines, "one word per line"},
      {"[sic]\nzebra\n", FileFormat::kLines, "one word per line"},
      {"[\n\\\n]\n", FileFormat::kLines, "one word per line"},
      {"{brace\n{\"word\":\"c\"}\n", FileFormat::kLines, "one word per line"},
      {"\"Heroes\"\nLow\n", FileFormat::kLines, "one word per line"},
      {"and/or\neither/or\n", FileFormat::kLines, "one word per line"},
      {"https://x.org/a\nhttps://x.org/b\n", FileFormat::kLines, "one word per line"},
      {"iPhone 15\nGalaxy\n", FileFormat::kLines, "one word per line"},
      {"7 up\t120\n7 zip\t31\n", FileFormat::kLines, "a word, a tab and a weight per line"},
      {"na\xc3\xafve\ncaf\xc3\xa9\nbad\xff\n", FileFormat::kLines, "one word per line"},
      {"[\"trial\",\"triangle\"]", FileFormat::kJson, "a JSON array of strings"},
      {"[\n  \"trial\",\n  \"triangle\"\n]\n", FileFormat::kJson, "a JSON array of strings"},
      {"[]\n", FileFormat::kJson, "an empty JSON array"},
      {"[{\"word\":\"a\"}]", FileFormat::kJson, "a JSON array of objects"},
      {"{\n  \"word\": \"a\"\n}\n", FileFormat::kJson, "JSON objects"},
      {"{\"results\":[\"trial\"],\"next\":null,\"complete\":true}\n", FileFormat::kJson,
       "JSON with the words in \"results\"", "results"},
      {"{\"results\":[]}\n", FileFormat::kJson, "JSON with no words in \"results\"", "results"},
      {"{\"word\":\"a\"}\n{\"word\":7}\n", FileFormat::kNdjson, "JSON objects, one per line"},
      {"{\"end\":true,\"count\":0}\n", FileFormat::kNdjson, ""},  // an export of no words
      {"\"trial\"\n\"zebra\"\n", FileFormat::kNdjson, "quoted strings, one per line"},  // jq
      {"\"trial\",\"zebra\"\n", FileFormat::kJson, "quoted strings"},  // redis-cli --csv
  };
  for (const auto& row : rows) {
    INFO(row.sample);
    const Kind kind = KindOf(row.sample);
    CHECK_FALSE(kind.refused);
    CHECK(kind.format() == row.format);
    CHECK(kind.name == row.name);
    CHECK(kind.plan.layout.member == row.member);
  }
}

TEST_CASE("what is not a list of words is refused, with the command or flags that load it") {
  const std::string_view binary =
      "binary data, or text in UTF-16 without a byte order mark, whose encoding must be named";
  const std::string_view hunspell =
      R"(sed -E -e 1d -e 's,(^|[^\\])/.*,\1,; s,(\t| [a-z]{2}:).*,,; s,\\/,/,g')";
  const std::string_view bullets = R"(sed -E 's/^([-*]|[0-9]+[.)]) +//')";
  struct {
    std::string_view sample, name, command;
    std::string file = "words";
  } const rows[] = {
      {"      2 trial\n      1 zebra\n", "a number and a word per line, as from uniq -c",
       " --format counts"},
      {"trial 2\nzebra 2.5e+10\n", "a word and a number per line", " --format counts"},
      {"tri angle  120  \nzebra      7    \n", "a word and a number per line", " --format counts"},
      {"1 the\n2 of\n3 that\n", "a word and its rank per line", " --format ranked"},
      {"the\t1\nof\t2\nthat\t3\n", "a word and its rank per line", " --format ranked"},
      {"3\nab/69\t1\nab/69\t2\ncd/7\t3\n", "words with dictionary affix flags", hunspell, "hu.dic"},
      {"┌───────┐\n│ trial │\n└───────┘\n", "a table that is drawn for reading; export it as CSV",
       ""},
      {"red fox$99\nsea lion$12\n", "a word, a mark and a number per line",
       R"(sed -E 's/[^0-9]([0-9]+)$/\t\1/')"},
      {"Report\t\nlamp\t9\ndesk\t5\n", "only the first line has no weight, so it may be a title",
       " --start-line 2"},
      {"trial\tnoun\nzebra\tnoun\n", "TSV, but the table has no header with a usual name for words",
       " --field 1"},
      {"2\ntrial/MS\nzebra/SM\n", "words with dictionary affix flags", hunspell},
      {"9\t1\nABC\nGIF\n", "words with dictionary affix flags", hunspell, "vi.dic"},
      {"{\"city\":\"trial\",\"count\":3}\n",
       R"(JSON objects, one per line, but they have no string "word" or "text")", ""},
      {"{\"word\":\"trial\",\"weight\":-3}\n",
       "JSON objects, one per line, but most weights are invalid: weight '-3' is not a whole "
       "number from 0 to 9007199254740991",
       ""},
      {"{\"trial\":120,\"tri angle\":7}", "a JSON object with a number for each word",
       R"~(jq -r 'to_entries[] | "\(.key)\t\(.value)"')~"},
      {"{\n  \"trial\": 0.25,\n  \"zebra\": 1\n}\n", "a JSON object with a number for each word",
       "jq -r 'keys_unsorted[]'"},
      {"[1,2]", "a JSON array without strings", "jq -r '.. | strings'"},
      {"{\n \"all\": [\n  \"trial\",\n", "one long JSON object", "jq -r '.. | strings'"},
      {"{\"_id\":\"1\",\"_source\":{\"word\":\"trial\"}}\n",
       R"(JSON objects, one per line, but their records are in "_source")", "jq -c ._source"},
      {std::string_view("a\0b c\0", 6), "NUL-terminated words, not newline-terminated", " --null"},
      {std::string_view("a\0b\0\r\0\n\0", 8), binary, ""},
      {std::string_view("\0\0\0a\0\0\0b\0\0\0\n", 12), binary, ""},
      {std::string_view("\x01\x02\0\0\x07\0\0\x03\0\x04", 10), binary, ""},
      {"\x1b[0mtrial\x1b[0m\n\x1b[0mzebra\x1b[0m\n", binary, ""},
      {"\xd0\xcf\x11\xe0\xa1", "an xls or encrypted workbook; save it as CSV or xlsx", ""},
      {"<!DOCTYPE html>\n<html>\n", "an HTML page", ""},
      {"INSERT INTO words VALUES ('trial');\n", "SQL statements", ""},
      {"['trial', 'zebra']\n", "a Python list; save it as JSON", ""},
      {"a, b, c, d, e, f, g, h, i, j, k\n", "one long line", R"(sed 's/, */\n/g')"},
      {"# The list\nac\tx\ncom.ac\ty\n",
       "TSV, but the table has no header with a usual name for words", " --field 1"},
      {"7;trial;1e+06\n8;zebra;0\n",
       "CSV separated by ';', but the table has no header with a usual name for words",
       " --field 2"},
      {"---\n- trial\n- zebra\n", "a bulleted or numbered list", bullets},
      {"1. trial\n2. zebra\n", "a bulleted or numbered list", bullets},
  };
  for (const auto& row : rows) {
    INFO(row.sample);
    const Kind kind = KindOf(row.sample, {}, row.file);
    CHECK(kind.refused);
    CHECK(kind.name == row.name);
    CHECK(kind.command + kind.flags == row.command);
  }
  std::string line;
  for (int i = 0; i < 300; ++i) line += "trial ";
  CHECK(KindOf(line).command == R"(sed 's/  */\n/g')");
}

TEST_CASE("lists stay lists unless most of their lines have another reading") {
  for (const char* list :
       {"#trial\n#zebra\n", "2\ntrial\n", "42\ntrial\nzebra\n", "%s\n%d\n", "user:1\nuser:2\n"}) {
    INFO(list);
    CHECK_FALSE(KindOf(list).refused);
  }
  std::string rows_of_csv;
  for (int i = 0; i < 10; ++i) rows_of_csv += "a;b;c\n";
  CHECK(KindOf(rows_of_csv).flags == " --field 1");
  std::string ranked, flagged, paths;
  for (int i = 1; i <= 20; ++i) {
    ranked += StrCat(i, ",example", i, ".org\n");
    flagged += "Absto\u00df/JTp\naardvark/MS\nA's\n";
    paths += StrCat("text/css", i, "\nEurope/Rome", i, "\n/usr/share/doc/lib", i, "/NEWS\n");
  }
  CHECK(KindOf(ranked).flags == " --field 2 --format ranked");
  CHECK(KindOf(flagged).command ==
        R"(sed -E -e 's,(^|[^\\])/.*,\1,; s,(\t| [a-z]{2}:).*,,; s,\\/,/,g')");
  CHECK_FALSE(KindOf(paths).refused);
  CHECK(KindOf(paths).note.empty());
  CHECK_FALSE(KindOf("The Fellowship of the Ring, or the Hobbits\n").refused);
  rows_of_csv = "id,rank,word,x\n";
  for (int i = 0; i < 10; ++i) rows_of_csv += StrCat(i, ",", 7 * i, ",trial,y\n");
  CHECK(KindOf(rows_of_csv).name == "CSV; word: 'word'; not loaded: 'id', 'rank', 'x'");
  CHECK(KindOf(R"({"3166-1":[{"alpha_2":"AW","name":"Aruba"}]})").name ==
        R"(JSON objects in "3166-1"; word: 'name')");
}

TEST_CASE("a table of products is read by the column that has their names") {
  for (const char* table : {
           "id,name,price\n1,Red shoes,12.50\n2,Blue shoes,9.99\n",
           "id,name,price\n1,\"Red shoes\",12.50\n",
           "id,name,price\n1,\"Red, shoes\",12.50\n2,Blue shoes,9\n",
           "id,name,colour\n1,Red shoes,red\n2,Blue shoes,blue\n",
           "sku,name,colour\nA1,Red shoes,red\nA2,Blue shoes,blue\n",
           "brand,Title\nAcme,Red shoes\nAcme,Blue shoes\n",
           "sku,product_name,price\nA1,Red shoes,12.50\nA2,Blue shoes,9\n",
           "brand_name,name,price 2026 ($)\nAcme,Red shoes,$12\nAcme,Blue shoes,$9\n",
       }) {
    INFO(table);
    const Kind kind = KindOf(table);
    const TablePlan* const plan = kind.plan.table();
    CHECK((!kind.refused && plan && plan->word == 1 && !plan->weight));
  }
  CHECK(KindOf("1,Red shoes,12.50\n2,Blue shoes,9.99\n").flags.starts_with(" --field 2"));
  // Words with numbers before their commas.
  CHECK_FALSE(KindOf("N,N-dimethylaniline\n1,2-dichloroethane\n1,3-butadiene\n").refused);
  CHECK_FALSE(KindOf("1,1-dichloroethane\n1,2-dichloroethane\n").refused);
}

TEST_CASE(
    "weights behind tabs are kept where a line has none, or the first one names the columns") {
  CHECK(KindOf("word\tweight\napple\t12\n").name == "TSV; word: 'word', weight: 'weight'");
  CHECK(KindOf("id\tname\tkind\n1\tapple\tfruit\n").name.starts_with("TSV; word: 'name'; not"));
  CHECK(KindOf("word\tweight\napple\t12\npear\t2.5\n").plan.table());
  CHECK_FALSE(KindOf("a\t1\nb\tx\nc\ty\nd\t4\n").refused);
  // 2.5 alone is rejected.
  for (const char* list :
       {"a\t1\nb\t2.5\n", "a\t1\nb\nc\t3\n", "b\t2.5\na\t1\n", "7 up\t1\n7 b\t2\n7 c\n"}) {
    INFO(list);
    CHECK_FALSE(KindOf(list).refused);
  }
}

TEST_CASE("of columns with numbers at the end, these are loaded as weights") {
  const Kind kind = KindOf("word,weight\ntrial,120\n");
  CHECK(kind.name == "CSV; word: 'word', weight: 'weight'");
  CHECK(KindOf("word,kind\n\"trial\",noun\n").name == "CSV; word: 'word'; not loaded: 'kind'");
  // Words that have a comma, but no number alone behind it.
  CHECK_FALSE(KindOf("buta-1,3-diene\nhexa-1,5-diene\n").refused);
}

TEST_CASE("where a database has no weight for a word, there is nothing behind the tab") {
  CHECK(KindOf("trial\t\nzebra\t5\n").name == "a word, a tab and a weight per line");
}

TEST_CASE("a count without a word is an empty line, as uniq -c prints it") {
  LoadOptions options;
  options.format = FileFormat::kCounts;
  const char* before = "      1 \n      1 red shoes\n      2 shoes\n";
  CHECK_FALSE(KindOf(before, options).refused);
  CHECK_FALSE(KindOf(before, options).count_behind());
  CHECK_FALSE(KindOf("      1 \n", options).refused);
  CHECK(KindOf(" 1\nred shoes 1\n", options).count_behind());
  CHECK(KindOf(before).name == "a number and a word per line, as from uniq -c");
  CHECK_FALSE(KindOf("1984 \n2001 \n").refused);
}

TEST_CASE("the counts are on the side on which most lines have one") {
  LoadOptions options;
  options.format = FileFormat::kCounts;
  std::string numbered;
  for (int i = 0; i < 30; ++i) numbered += std::to_string(i) + " up 7\n";
  CHECK(KindOf(numbered + "trial 2\n", options).count_behind());
  CHECK_FALSE(KindOf(numbered + "2 trial\n", options).count_behind());
  // An early bad line costs that line alone, as a late one does.
  CHECK_FALSE(KindOf("a 5\nb 5\nbad -1\nc 3\n", options).refused);
  CHECK(KindOf("a 5\nb\nc\n", options).refused);
}

TEST_CASE(
    "where both sides are numbers, the counts are where uniq -c or a list of weights has them") {
  LoadOptions options;
  options.format = FileFormat::kCounts;
  const Kind printed = KindOf("      7 10115\n      3 80331\n", options);
  CHECK_FALSE(printed.count_behind());
  CHECK(printed.note.empty());
  const Kind weights = KindOf("10115\t7\n80331\t3\n", options);
  CHECK(weights.count_behind());
  CHECK(weights.note.find("the last one is used as the count") != std::string::npos);
  const Kind blanks = KindOf("7 10115\n3 80331\n", options);
  CHECK_FALSE(blanks.count_behind());
  CHECK(blanks.note.find("the first one is used as the count") != std::string::npos);
}

TEST_CASE("a named format is believed, and a field needs JSON or a header") {
  LoadOptions options;
  options.format = FileFormat::kLines;
  CHECK_FALSE(KindOf("      2 trial\n", options).refused);
  options.format = FileFormat::kNdjson;
  CHECK(KindOf("{\"term\":\"trial\"}\n", options).format() == FileFormat::kNdjson);
  options.format = FileFormat::kJson;
  CHECK(KindOf("trial\n", options).refused);
  options = {};
  options.fields.word = "term";
  CHECK(KindOf("trial\n", options).refused);
  CHECK(KindOf("{\"term\":\"trial\",\"count\":3}\n", options).format() == FileFormat::kNdjson);
  CHECK(KindOf("{\"term\":[\"trial\"]}\n", options).plan.layout.member == "term");
  options = {};
  options.null = true;
  CHECK_FALSE(KindOf(std::string_view("a\0b\0", 4), options).refused);
  CHECK(KindOf("a\nb\nc\n", options).refused);
}

TEST_CASE("strings between JSON objects do not hide the words of the objects") {
  CHECK(KindOf("{\"word\":\"trial\",\"weight\":120}\n{\"word\":\"triathlon\"}\n\"trident\"\n")
            .format() == FileFormat::kNdjson);
  // Pages and words in one input: JsonReader finds both.
  CHECK(KindOf("{\"word\":\"trial\"}\n{\"results\":[\"trident\"]}\n").plan.layout.member ==
        "results");
}

TEST_CASE("objects with both a word and results are refused until the user names one") {
  for (const char* text :
       {"{\"word\":\"trial\",\"results\":[\"trident\"]}\n", "{\"word\":\"trial\",\"results\":[]}\n",
        "{\"results\":[\"trident\"]}\n{\"results\":[\"a\"],\"word\":\"trial\"}\n"}) {
    const Kind kind = KindOf(text);
    CHECK(kind.refused);
    CHECK(kind.flags == " --field results");
    LoadOptions options;
    options.fields.word = "results";
    CHECK(KindOf(text, options).plan.layout.member == "results");
  }
  LoadOptions options;
  options.fields.word = "word";
  CHECK(KindOf("{\"word\":\"trial\",\"results\":[\"trident\"]}\n", options).format() ==
        FileFormat::kNdjson);
}

TEST_CASE(
    "words with their weights in another array are refused with the command that joins them") {
  for (const char* text : {"{\"results\":[\"trial\"],\"weights\":[120],\"next\":null}\n",
                           "{\"weights\":[120],\"results\":[\"trial\"]}\n"}) {
    const Kind kind = KindOf(text);
    CHECK(kind.refused);
    CHECK(kind.command == R"~(jq -r '[.results, .weights] | transpose[] | "\(.[0])\t\(.[1])"')~");
    LoadOptions options;
    options.fields.word = "results";
    CHECK(KindOf(text, options).plan.layout.member == "results");
  }
  CHECK_FALSE(KindOf("{\"results\":[],\"weights\":[],\"next\":null}\n").refused);
}

TEST_CASE("objects without a word are told with the members that could be it") {
  CHECK(KindOf("{\"city\":\"trial\",\"count\":3}\n")
            .advice.ends_with("To load a field of the objects, use --field city"));
  CHECK(KindOf("{\"items\":[\"trial\"],\"count\":3}\n")
            .advice.ends_with("To load a field of the objects, use --field items"));
  CHECK(KindOf("{\"name\":{\"common\":\"Aruba\"},\"id\":3}\n")
            .advice.ends_with("To load a field of the objects, use --field name.common"));
  CHECK(KindOf("{\"_id\":{\"$oid\":\"6b2b\"},\"name\":{\"first\":\"Ann\"}}\n")
            .advice.ends_with("To load a field of the objects, use --field name.first"));
}

TEST_CASE("words that are stored as they are though they look odd are noted") {
  CHECK(KindOf("b\n\"Heroes\"\na\n").note.starts_with("1 of 3 words are in quotes"));
  CHECK(KindOf("ps 5\nlamp\niphone 15\n").note.starts_with("2 of 3 words end with a number"));
  CHECK(KindOf("word\ntrial\n").note.starts_with("the first line is stored as a word"));
  std::string flagged = "TCP/IP\nand/or\n";  // words
  for (int i = 0; i < 20; ++i) flagged += "trial/MS\nzebra\ntriangle\na\nb\nc\n";
  CHECK(KindOf(flagged).note.starts_with("20 of 122 words end with dictionary affix flags"));
  std::string urls;
  for (int i = 0; i < 20; ++i) urls += StrCat("https://example.org/", i, "/INDEX\n");
  CHECK(KindOf(urls).note.empty());
  CHECK(KindOf("trial,noun\nzebra,noun\n")
            .note.starts_with("2 of 2 words contain a separator and are stored whole"));
  CHECK(KindOf("cafe\u0301\nna\u0131\u0308ve\nplain\n")
            .note.starts_with("2 of 3 words are in decomposed form (NFD), and will not match"));
  CHECK(KindOf("trial\nzebra\ncaf\u00e9\n\ud55c\uad6d\n").note.empty());
}

TEST_CASE("a bad line among thousands does not change what a list is") {
  std::string list;
  for (int i = 0; i < 5000; ++i) list += "word" + std::to_string(i) + "\n";
  CHECK_FALSE(KindOf(list + "caf\xe9\nna\xefve\na\tb\n\x01\x02\n").refused);
}

TEST_CASE("a Western list is decoded, and any other is refused with the name of its encoding") {
  const Kind western = KindOf(
      "caf\xe9\nna\xefve\n\xfc"
      "ber\ncr\xe8me br\xfbl\xe9"
      "e\n");
  CHECK(western.name == "WINDOWS-1252: one word per line");
  struct {
    std::string_view text, encoding;
  } const rows[] = {
      {"שלום עולם\nמנורה לשולחן\nכיסא משרדי\nספה גדולה\nשולחן עבודה\nארון בגדים\n", "WINDOWS-1255"},
      {"настольная лампа\nписьменный стол\nбольшой диван\nкнижный шкаф\n", "WINDOWS-1251"},
      {"настольная лампа\nписьменный стол\nбольшой диван\nкнижный шкаф\n", "KOI8-R"},
      {"さくらの花\nにほんの山\nとうきょうの駅\nおおさかの城\n", "SHIFT_JIS"},
      {"さくらの花\nにほんの山\nとうきょうの駅\nおおさかの城\n", "EUC-JP"},
  };
  for (const auto& row : rows) {
    std::string text(row.text), bytes(text.size(), '\0');
    char *from = text.data(), *to = bytes.data();
    size_t left = text.size(), room = bytes.size();
    iconv_t converter = iconv_open(std::string(row.encoding).c_str(), "UTF-8");
    REQUIRE(iconv(converter, &from, &left, &to, &room) == 0);
    iconv_close(converter);
    bytes.resize(bytes.size() - room);
    CHECK(KindOf(bytes).flags == StrCat(" --encoding ", row.encoding));
  }
}

}  // namespace
}  // namespace trifecta::cmd

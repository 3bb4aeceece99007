// What each kind of input is taken for: small samples of what files and programs hold and print.
#include "cmd/load/list_kind.h"

#include "cmd/load/text_line.h"
#include "storage/base/text.h"
#include "storage/format/encoding.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

ListKind KindOf(std::string_view sample, const LoadOptions& options = {}, bool whole = true) {
  return RecogniseList(sample, whole, "words", options);
}

TEST_CASE("lists are recognised with the way in which they hold their words") {
  struct {
    std::string_view sample;
    LoadFormat format;
    std::string_view name, member = "";
  } const rows[] = {
      {"trial\nzebra\n", LoadFormat::kLines, "one word per line"},
      {"", LoadFormat::kLines, ""},
      {"\n\n", LoadFormat::kLines, ""},
      {"trial\t7\nzebra\t2\n", LoadFormat::kLines, "a word, a tab and a weight per line"},
      {"trial", LoadFormat::kLines, "one word per line"},
      {"1984\n2001\n", LoadFormat::kLines, "one word per line"},
      {"[sic]\nzebra\n", LoadFormat::kLines, "one word per line"},
      {"[\n\\\n]\n", LoadFormat::kLines, "one word per line"},
      {"{brace\n{\"word\":\"c\"}\n", LoadFormat::kLines, "one word per line"},
      {"\"Heroes\"\nLow\n", LoadFormat::kLines, "one word per line"},
      {"and/or\neither/or\n", LoadFormat::kLines, "one word per line"},
      {"https://x.org/a\nhttps://x.org/b\n", LoadFormat::kLines, "one word per line"},
      {"iPhone 15\nGalaxy\n", LoadFormat::kLines, "one word per line"},
      {"7 up\t120\n7 zip\t31\n", LoadFormat::kLines, "a word, a tab and a weight per line"},
      {"na\xc3\xafve\ncaf\xc3\xa9\nbad\xff\n", LoadFormat::kLines, "one word per line"},
      {"[\"trial\",\"triangle\"]", LoadFormat::kJson, "a JSON array of strings"},
      {"[\n  \"trial\",\n  \"triangle\"\n]\n", LoadFormat::kJson, "a JSON array of strings"},
      {"[]\n", LoadFormat::kJson, "an empty JSON array"},
      {"[{\"word\":\"a\"}]", LoadFormat::kJson, "a JSON array of objects"},
      {"{\n  \"word\": \"a\"\n}\n", LoadFormat::kJson, "JSON objects"},
      {"{\"results\":[\"trial\"],\"next\":null,\"complete\":true}\n", LoadFormat::kJson,
       "JSON with the words in \"results\"", "results"},
      {"{\"results\":[]}\n", LoadFormat::kJson, "JSON with no words in \"results\"", "results"},
      {"{\"word\":\"a\"}\n{\"word\":7}\n", LoadFormat::kNdjson, "JSON objects, one per line"},
      {"{\"end\":true,\"count\":0}\n", LoadFormat::kNdjson, ""},  // an export of no words
      {"\"trial\"\n\"zebra\"\n", LoadFormat::kNdjson, "quoted strings, one per line"},  // jq
      {"\"trial\",\"zebra\"\n", LoadFormat::kJson, "quoted strings"},  // redis-cli --csv
  };
  for (const auto& row : rows) {
    INFO(row.sample);
    const ListKind kind = KindOf(row.sample);
    CHECK_FALSE(kind.refused);
    CHECK(kind.format == row.format);
    CHECK(kind.name == row.name);
    CHECK(kind.json_member == row.member);
  }
}

TEST_CASE("what is not a list of words is refused, with the command or flags that load it") {
  struct {
    std::string_view sample, name, command;
  } const rows[] = {
      {"      2 trial\n      1 zebra\n", "a number and a word per line, as from uniq -c",
       " --format counts"},
      {"trial 2\nzebra 2.5e+10\n", "a word and a number per line", " --format counts"},
      {"tri angle  120  \nzebra      7    \n", "a word and a number per line",
       R"(sed -E 's/ +([^ ]+) *$/\t\1/' %)"},
      {"trial\tnoun\nzebra\tnoun\n", "TSV, but the table has no header with a usual name for words",
       " --field 1"},
      {"2\ntrial/MS\nzebra/SM\n", "a Hunspell dictionary",
       R"(sed -E -e 1d -e 's/(^|[^\\])(\/|\t| [a-z]{2}:).*/\1/' -e 's,\\/,/,g' %)"},
      {"2\r\n\xe4rger/MS\r\n\xfc"
       "bel/SM\r\n",
       "text that is not UTF-8; it looks like ISO-8859-1", " --encoding ISO-8859-1"},
      {"{\"city\":\"trial\",\"count\":3}\n", "JSON objects without a string \"word\" or \"text\"",
       ""},
      {"{\"word\":\"trial\",\"weight\":-3}\n",
       "most weights are invalid: weight '-3' is not a whole number from 0 to 9007199254740991",
       ""},
      {"{\"trial\":120,\"tri angle\":7}", "a JSON object with a number for each word",
       R"~(jq -r 'to_entries[] | "\(.key)\t\(.value)"' %)~"},
      {"{\n  \"trial\": 0.25,\n  \"zebra\": 1\n}\n", "a JSON object with a number for each word",
       "jq -r 'keys_unsorted[]' %"},
      {"[1,2]", "a JSON array without strings", "jq -r '.. | strings' %"},
      {"{\"header\":{\"cluster_id\":1},\"kvs\":[]}", "etcdctl JSON with base64-encoded keys", ""},
      {"1) \"trial\"\n2) \"zebra\"\n", "a numbered redis-cli reply",
       "sed -E 's/^ *[0-9]+\\) \"(.*)\"$/\\1/' %"},
      {"1) \"trial\"\n2) \"caf\\xc3\\xa9\"\n", "a numbered redis-cli reply", ""},
      {"\"trial\"\n\"caf\\xc3\\xa9\"\n", "quoted words with \\x.. escapes", ""},
      {"\"a\",\"b\",\"caf\\xc3\"\n", "quoted words with \\x.. escapes", ""},
      {" word  | count \n-------+-------\n trial |   120\n(1 row)\n",
       "a table formatted for display", ""},
      {"word   count\n-----  -----\ntrial  120\n", "a table formatted for display", ""},
      {"┌───────┐\n│ word  │\n", "a table formatted for display", ""},
      {"\"ClusterID\" : 14841639068965178418\n\"Key\" : \"trial\"\n", "etcdctl field output", ""},
      {"VERSION=3\nformat=bytevalue\nHEADER=END\n 61\n \nDATA=END\n", "an LMDB or Berkeley DB dump",
       R"~(perl -ne 'print pack("H*", $1), "\n" if /^ (.*)/ && ($n ^= 1)' %)~"},
      {std::string_view("a\0b c\0", 6), "NUL-terminated words, not newline-terminated", ""},
      {std::string_view("a\0b\0\r\0\n\0", 8), "text that is not UTF-8; it looks like UTF-16LE",
       " --encoding UTF-16LE"},
      {std::string_view("a\0\0\0b\0\0\0\n\0\0\0", 12),
       "text that is not UTF-8; it looks like UTF-32LE", " --encoding UTF-32LE"},
      {std::string_view("\0\0\0a\0\0\0b\0\0\0\n", 12),
       "text that is not UTF-8; it looks like UTF-32BE", " --encoding UTF-32BE"},
      {"caf\xe9\nna\xefve\nplain\n", "text that is not UTF-8; it looks like ISO-8859-1",
       " --encoding ISO-8859-1"},
      {std::string_view("\x01\x02\0\0\x07\0\0\x03\0\x04", 10), "binary data", ""},
      {std::string_view("]\0\0\x80\0\xff\xff", 7), "legacy lzma data", "xz -dc %"},
      {"\xd0\xcf\x11\xe0\xa1", "an xls or encrypted workbook; save it as CSV or xlsx", ""},
      {"<!DOCTYPE html>\n<html>\n", "an HTML page", ""},
      {"\x1b[0mtrial\x1b[0m\n\x1b[0mzebra\x1b[0m\n", "text with terminal color codes",
       "sed 's/\\x1b\\[[0-9;]*[A-Za-z]//g' %"},
  };
  for (const auto& row : rows) {
    INFO(row.sample);
    const ListKind kind = KindOf(row.sample);
    CHECK(kind.refused);
    CHECK(kind.name == row.name);
    CHECK(kind.command + kind.flags == row.command);
  }
  std::string line;
  for (int i = 0; i < 300; ++i) line += "trial ";
  CHECK(KindOf(line).command == "tr -s '[:space:]' '\\n' < %");
  // A long object is JSON, though the sample does not reach its end.
  CHECK(KindOf("{\n \"all\": [\n  \"trial\",\n", {}, false).refused);
}

TEST_CASE(
    "dictionaries, thesauri and lists with comments are refused with what makes a list of them") {
  const std::string licence = "  1 This software and database is being provided to you\n  2 by\n";
  struct {
    std::string sample, file, name, command;
  } const rows[] = {
      // Words alone, words with fields, and multiword entries, which stay whole.
      {"3\nABC\nHK\nGIF\n", "-", "a Hunspell dictionary",
       R"(sed -E -e 1d -e 's/(^|[^\\])(\/|\t| [a-z]{2}:).*/\1/' -e 's,\\/,/,g' %)"},
      {"9\t1\nABC\nGIF\n", "vi.dic", "a Hunspell dictionary",
       R"(sed -E -e 1d -e 's/(^|[^\\])(\/|\t| [a-z]{2}:).*/\1/' -e 's,\\/,/,g' %)"},
      {"99\n1er/-- po:adj\n1re/-- po:adj\n", "-", "a Hunspell dictionary",
       R"(sed -E -e 1d -e 's/(^|[^\\])(\/|\t| [a-z]{2}:).*/\1/' -e 's,\\/,/,g' %)"},
      {"# rules\nSET UTF-8\nKEY abc\n", "-", "a Hunspell affix file", ""},
      {licence + "'hood n 1 2 @ ; 1 0 08641944\n", "-", "a WordNet index",
       "sed -e '/^  /d' -e 's/ .*//' -e 'y/_/ /' %"},
      {licence + "00001740 29 v 04 breathe 0\n", "-", "WordNet definitions", ""},
      {"UTF-8\n2\n.22|171\nabaci|9\n", "-", "a thesaurus index", "sed -e 1,2d -e 's/|.*//' %"},
      {"UTF-8\nabaci|1\n(noun)|abacus\n", "-", "a thesaurus",
       R"(sed -n -E '2,$s/^([^(|-][^|]*)\|[0-9]+$/\1/p' %)"},
      {"UTF-8\nLEFTHYPHENMIN 2\n.a2ch4\n", "-", "hyphenation patterns", ""},
      {"\u72ac [\u3044\u306c] /(n) dog/\n\u732b /cat/\n", "-",
       "words with definitions between slashes", "sed 's, .*,,' %"},
      {"\n00-database-info\nThis is\n", "-", "dictd definitions", ""},
      {"a, b, c, d, e, f, g, h, i, j, k\n", "-", "one long line", R"(sed 's/, */\n/g' %)"},
      {"// The list\n\nac\ncom.ac\n", "-", "a list with comments", "grep -v '^//' %"},
      {"# The list\nac\tx\ncom.ac\ty\n", "-",
       "TSV, but the table has no header with a usual name for words", " --field 1"},
      {"# The list\nna\xefve\ncaf\xe9\n", "-", "text that is not UTF-8; it looks like ISO-8859-1",
       " --encoding ISO-8859-1"},
      {"7;trial;1e+06\n8;zebra;0\n", "-",
       "CSV separated by ';', but the table has no header with a usual name for words",
       " --field 2"},
      {"+-------+\n| trial |\n+-------+\n", "-", "a table formatted for display", ""},
      {"INSERT INTO words VALUES ('trial');\n", "-", "SQL statements", ""},
      {"---\n- trial\n- zebra\n", "-", "a bulleted or numbered list",
       R"(sed -E 's/^([-*]|[0-9]+[.)]) +//' %)"},
      {"1. trial\n2. zebra\n", "-", "a bulleted or numbered list",
       R"(sed -E 's/^([-*]|[0-9]+[.)]) +//' %)"},
      {"['trial', 'zebra']\n", "-", "a Python list", ""},
      {"{\"_id\":\"1\",\"_source\":{\"word\":\"trial\"}}\n", "-",
       "JSON objects without a string \"word\" or \"text\"", "jq -c ._source %"},
      {std::string("\x02\0A", 3), "en.cwl.gz", "a compressed aspell word list",
       "prezip-bin -d < %"},
  };
  for (const auto& row : rows) {
    INFO(row.sample);
    const ListKind kind = RecogniseList(row.sample, true, row.file, {});
    CHECK(kind.refused);
    CHECK(kind.name == row.name);
    CHECK(kind.command + kind.flags == row.command);
  }
  // Words all the same.
  for (const char* list : {"#trial\n#zebra\n", "2\ntrial\n", "42\ntrial\nzebra\n", "%s\n%d\n"}) {
    INFO(list);
    CHECK_FALSE(KindOf(list).refused);
  }
  std::string rows_of_csv;
  for (int i = 0; i < 10; ++i) rows_of_csv += "a;b;c\n";
  CHECK(KindOf(rows_of_csv).flags == " --field 1");
  std::string ranked, flagged, paths;
  for (int i = 1; i <= 10; ++i) {
    ranked += StrCat(i, ",example", i, ".org\n");
    flagged += "Absto\u00df/JTp\naardvark/MS\nA's\n";
    paths += "text/css\nEurope/Rome\nusr/bin\n";
  }
  CHECK(KindOf(ranked).flags == " --field 2");
  CHECK(KindOf(flagged).command == "sed 's,/[A-Za-z]*$,,' %");
  CHECK_FALSE(KindOf(paths).refused);
  CHECK_FALSE(KindOf("The Fellowship of the Ring, or the Hobbits\n").refused);
  rows_of_csv = "id,rank,word,x\n";
  for (int i = 0; i < 10; ++i) rows_of_csv += StrCat(i, ",", 7 * i, ",trial,y\n");
  CHECK(KindOf(rows_of_csv).name == "CSV; word: 'word'; not loaded: 'id', 'rank', 'x'");
  CHECK(KindOf(R"({"3166-1":[{"alpha_2":"AW","name":"Aruba"}]})").name ==
        R"(JSON objects in "3166-1"; word: "name")");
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
    const auto plan = KindOf(table).table;
    CHECK((plan && plan->word == 1 && !plan->weight));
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
  CHECK(KindOf("word\tweight\napple\t12\npear\t2.5\n").table);
  CHECK(KindOf("a\t1\nb\tx\nc\ty\nd\t4\n").note ==
        "2 of 4 words have an invalid weight after a tab and are rejected");
  // 2.5 alone is rejected.
  for (const char* list :
       {"a\t1\nb\t2.5\n", "a\t1\nb\nc\t3\n", "b\t2.5\na\t1\n", "7 up\t1\n7 b\t2\n7 c\n"}) {
    INFO(list);
    CHECK_FALSE(KindOf(list).refused);
  }
}

TEST_CASE("of columns with numbers at the end, these are loaded as weights") {
  const ListKind kind = KindOf("word,weight\ntrial,120\n");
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
  options.format = LoadFormat::kCounts;
  const char* before = "      1 \n      1 red shoes\n      2 shoes\n";
  CHECK_FALSE(KindOf(before, options).refused);
  CHECK_FALSE(KindOf(before, options).count_behind);
  CHECK_FALSE(KindOf("      1 \n", options).refused);
  CHECK(KindOf(" 1\nred shoes 1\n", options).count_behind);
  CHECK(KindOf(before).name == "a number and a word per line, as from uniq -c");
  CHECK_FALSE(KindOf("1984 \n2001 \n").refused);
  CHECK(IsEmptyWithCount("      1 ", false));
  CHECK(IsEmptyWithCount(" 1", true));
  for (const char* word : {"1984", "1 a", "a ", "", " "}) {
    INFO(word);
    CHECK_FALSE(IsEmptyWithCount(word, false));
  }
}

TEST_CASE("the counts are on the side on which most lines have one") {
  LoadOptions options;
  options.format = LoadFormat::kCounts;
  std::string numbered;
  for (int i = 0; i < 30; ++i) numbered += std::to_string(i) + " up 7\n";
  CHECK(KindOf(numbered + "trial 2\n", options).count_behind);
  CHECK_FALSE(KindOf(numbered + "2 trial\n", options).count_behind);
  // An early bad line costs that line alone, as a late one does.
  CHECK_FALSE(KindOf("a 5\nb 5\nbad -1\nc 3\n", options).refused);
  CHECK(KindOf("a 5\nb\nc\n", options).refused);
}

TEST_CASE(
    "where both sides are numbers, the counts are where uniq -c or a list of weights has them") {
  LoadOptions options;
  options.format = LoadFormat::kCounts;
  const ListKind printed = KindOf("      7 10115\n      3 80331\n", options);
  CHECK_FALSE(printed.count_behind);
  CHECK(printed.note.empty());
  const ListKind weights = KindOf("10115\t7\n80331\t3\n", options);
  CHECK(weights.count_behind);
  CHECK(weights.note.find("the last one is used as the count") != std::string::npos);
  const ListKind blanks = KindOf("7 10115\n3 80331\n", options);
  CHECK_FALSE(blanks.count_behind);
  CHECK(blanks.note.find("the first one is used as the count") != std::string::npos);
}

TEST_CASE("a named format is believed, and a field needs JSON or a header") {
  LoadOptions options;
  options.format = LoadFormat::kLines;
  CHECK_FALSE(KindOf("      2 trial\n", options).refused);
  options.format = LoadFormat::kNdjson;
  CHECK(KindOf("{\"term\":\"trial\"}\n", options).format == LoadFormat::kNdjson);
  options.format = LoadFormat::kJson;
  CHECK(KindOf("trial\n", options).refused);
  options = {};
  options.fields.word = "term";
  CHECK(KindOf("trial\n", options).refused);
  CHECK(KindOf("{\"term\":\"trial\",\"count\":3}\n", options).format == LoadFormat::kNdjson);
  CHECK(KindOf("{\"term\":[\"trial\"]}\n", options).json_member == "term");
  options = {};
  options.null = true;
  CHECK_FALSE(KindOf(std::string_view("a\0b\0", 4), options).refused);
  CHECK(KindOf("a\nb\nc\n", options).refused);
}

TEST_CASE("strings between JSON objects do not hide the words of the objects") {
  CHECK(KindOf("{\"word\":\"trial\",\"weight\":120}\n{\"word\":\"triathlon\"}\n\"trident\"\n")
            .format == LoadFormat::kNdjson);
  // Pages and words in one input: JsonReader finds both.
  CHECK(KindOf("{\"word\":\"trial\"}\n{\"results\":[\"trident\"]}\n").json_member == "results");
}

TEST_CASE("objects with both a word and results are refused until the user names one") {
  for (const char* text :
       {"{\"word\":\"trial\",\"results\":[\"trident\"]}\n", "{\"word\":\"trial\",\"results\":[]}\n",
        "{\"results\":[\"trident\"]}\n{\"results\":[\"a\"],\"word\":\"trial\"}\n"}) {
    const ListKind kind = KindOf(text);
    CHECK(kind.refused);
    CHECK(kind.advice == "To choose one, use --field word or --field results");
    LoadOptions options;
    options.fields.word = "results";
    CHECK(KindOf(text, options).json_member == "results");
  }
  LoadOptions options;
  options.fields.word = "word";
  CHECK(KindOf("{\"word\":\"trial\",\"results\":[\"trident\"]}\n", options).format ==
        LoadFormat::kNdjson);
}

TEST_CASE(
    "words with their weights in another array are refused with the command that joins them") {
  for (const char* text : {"{\"results\":[\"trial\"],\"weights\":[120],\"next\":null}\n",
                           "{\"weights\":[120],\"results\":[\"trial\"]}\n"}) {
    const ListKind kind = KindOf(text);
    CHECK(kind.refused);
    CHECK(kind.command == R"~(jq -r '[.results, .weights] | transpose[] | "\(.[0])\t\(.[1])"' %)~");
    LoadOptions options;
    options.fields.word = "results";
    CHECK(KindOf(text, options).json_member == "results");
  }
  CHECK_FALSE(KindOf("{\"results\":[],\"weights\":[],\"next\":null}\n").refused);
}

TEST_CASE("objects without a word are told with the members that could be it") {
  CHECK(KindOf("{\"city\":\"trial\",\"count\":3}\n").advice ==
        "To load a field of the objects, use --field city");
  CHECK(KindOf("{\"items\":[\"trial\"],\"count\":3}\n").advice ==
        "To load a field of the objects, use --field items");
  CHECK(KindOf("{\"name\":{\"common\":\"Aruba\"},\"id\":3}\n").advice ==
        "To load a field of the objects, use --field name.common");
  CHECK(KindOf("{\"_id\":{\"$oid\":\"6b2b\"},\"name\":{\"first\":\"Ann\"}}\n").advice ==
        "To load a field of the objects, use --field name.first");
}

TEST_CASE("words that are stored as they are though they look odd are noted") {
  CHECK(KindOf("b\n\"Heroes\"\na\n").note.starts_with("1 of 3 words are in quotes"));
  CHECK(KindOf("ps 5\nlamp\niphone 15\n").note.starts_with("2 of 3 words end with a number"));
  CHECK(KindOf("word\ntrial\n").note.starts_with("the first line is stored as a word"));
  std::string flagged = "TCP/IP\nand/or\n";  // words
  for (int i = 0; i < 20; ++i) flagged += "trial/MS\nzebra\ntriangle\na\nb\nc\n";
  CHECK(KindOf(flagged).note ==
        "20 of 122 words end with dictionary affix flags; sed 's,/[A-Z]*$,,' removes them");
  std::string urls;
  for (int i = 0; i < 20; ++i) urls += "https://example.org/doc/INDEX\na\nb\nc\nd\ne\n";
  CHECK(KindOf(urls).note.empty());
  CHECK(KindOf("trial,noun\nzebra,noun\n")
            .note.starts_with("2 of 2 words contain a separator and are stored whole"));
  CHECK(KindOf("a\tb\nc\td\ne\nf\n").note ==
        "2 of 4 words contain a tab and are rejected; cut -f1 extracts the first column");
  CHECK(KindOf("cafe\u0301\nna\u0131\u0308ve\nplain\n")
            .note.starts_with("2 of 3 words are in decomposed form (NFD) and will not match"));
  CHECK(KindOf("trial\nzebra\ncaf\u00e9\n\ud55c\uad6d\n").note.empty());
}

TEST_CASE("a bad line among thousands does not change what a list is") {
  std::string list;
  for (int i = 0; i < 5000; ++i) list += "word" + std::to_string(i) + "\n";
  CHECK_FALSE(KindOf(list + "caf\xe9\nna\xefve\na\tb\n\x01\x02\n").refused);
}

TEST_CASE("encodings are told apart by the words of a list") {
  struct {
    std::string_view text, encoding;
  } const rows[] = {
      {"caf\xe9\nna\xefve\n\xfc"
       "ber\n",
       "ISO-8859-1"},
      {"\x8cuvre\nc\x9cur\n", "WINDOWS-1252"},
      {"\xb3\xf3"
       "d\xbc\nko\xb6"
       "ci\nz\xb3oty\nda\xb6\n",
       "ISO-8859-2"},
      // The same bytes are letters in ISO-8859-1 or Cyrillic, which no language has together.
      {"\xf0irdis\nk\353dainiai\n\xe8ia\n\xfem\xfb\n", "ISO-8859-13"},
      {"\xe7i\xe7"
       "ek\n\376ark\xfd\nd\xf0\n",
       "ISO-8859-9"},
      {"\xf8ojo\n\xbc"
       "afo\nanta\xfd\n",
       "ISO-8859-3"},
      {"\xeb\xfc\xe3\xef\xf2\n\xec\xde\xed\xe1\xf2\n", "ISO-8859-7"},
      {"\xa4\xb5\xa4\xaf\xa4\xe9\n\xb2\xd6\xa4\xd3\n", "EUC-JP"},
      {"\x82\xb3\x82\xad\x82\xe7\n\x89\xd4\x82\xd1\n", "SHIFT_JIS"},
      {"\xb3\xaa\xb9\xab\n\xb2\xc9\n", "EUC-KR"},
      {"\xd6\xd0\xb9\xfa\n\xc8\xcb\n", "GB18030"},
      {"\xf1\xeb\xee\xe2\xee\n\xe4\xee\xec\n", "WINDOWS-1251"},
      {"\xd3\xcc\xcf\xd7\xcf\n\xc4\xcf\xcd\n", "KOI8-R"},
  };
  for (const auto& row : rows) {
    INFO(row.encoding);
    CHECK(GuessEncoding(row.text) == row.encoding);
  }
}

}  // namespace
}  // namespace trifecta::cmd

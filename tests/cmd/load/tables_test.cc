// Tables, workbooks and JSON members, loaded into a real node.
#include <string>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "tests/cmd/bulk_node.h"
#include "tests/cmd/load/compressed.h"
#include "tests/cmd/load/table_loader.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

constexpr std::string_view kFurniture = "chair\t5\ndesk\t70\nlamp\t1234\n";

std::string Utf16Of(std::string_view ascii, bool little_endian) {
  std::string bytes = little_endian ? "\xff\xfe" : "\xfe\xff";
  for (const char c : ascii) bytes += little_endian ? std::string{c, '\0'} : std::string{'\0', c};
  return bytes;
}

// The sheet Data has `rows`. `before` precedes it in the list of sheets, and may refer to the parts
// "empty" and "chart".
std::string WorkbookOf(const std::string& rows, const std::string& strings = "",
                       const std::string& before = R"(<sheet name="Old" state="hidden" r:id="a"/>)",
                       const std::string& settings = "") {
  return Zip({{"xl/worksheets/data.xml",
               "<x:worksheet><x:sheetData>" + rows + "</x:sheetData></x:worksheet>"},
              {"xl/empty.xml", R"(<worksheet><row r="3"><c r="B3" s="1"/></row></worksheet>)"},
              {"xl/chart.xml", "<chartsheet><drawing/></chartsheet>"},
              {"xl/strings.xml", "<sst>" + strings + "</sst>"},
              {"xl/_rels/workbook.xml.rels",
               R"(<Relationships><Relationship Id="b" Target="/xl/worksheets/data.xml"/>
           <Relationship Id="empty" Target="empty.xml"/><Relationship Id="chart" Target="chart.xml"/>
           <Relationship Id="s" Type="x/sharedStrings" Target="strings.xml"/></Relationships>)"},
              {"xl/workbook.xml",
               StrCat("<workbook><sheets>", before, R"(<sheet name="Data" r:id="b"/></sheets>)",
                      settings, "</workbook>")}});
}

TEST_CASE("every ordinary variant of a table gives the same words, from a file or a pipe") {
  const std::string clean = "query,count\nlamp,1234\ndesk,70\nchair,5\n";
  const std::string variants[] = {
      clean,
      "\xef\xbb\xbfQuery,COUNT\r\nlamp,1234\r\ndesk,70\r\nchair,5",
      "query,count\rlamp,1234\rdesk,70\rchair,5\r",
      "query;count\nlamp;1.234\ndesk;70\nchair;5\n",
      "query\tcount\nlamp\t1 234\ndesk\t70\nchair\t5\n",
      "query|count\nlamp|1234\ndesk|70\nchair|5\n",
      "query, count\nlamp, 1234\ndesk, 70\nchair, 5\n",
      "\"query\",\"count\"\n\"lamp\",\"1,234\"\n\"desk\",\"70\"\n\"chair\",\"5\"\n",
      "count,query\n1234,lamp\n70,desk\n5,chair\n",
      "query,count,rank\nlamp,1234,1\ndesk,70,2\nchair,5,3\n",
      "sep=,\n" + clean,
      clean + "Total,1309\n",
      clean + ",\"2,000\"\n",
      "query,count\n,1309,Grand total\nlamp,1234\ndesk,70\nchair,5\n",
      "Top queries\n\n" + clean,
      "Report,\nPeriod,March\n,\n" + clean,
      "query,count\n   \nlamp,1234\n,\n\ndesk,70\nchair,5\n",
      "query,count,\nlamp,1234,\ndesk,70,\nchair,5,\n",
      "query,note,count\nlamp,\"one\ntwo\nthree\nfour\",1234\ndesk,,70\nchair,,5\n",
      "query,count\nlamp,1234\n\xef\xbb\xbfquery,count\ndesk,70\nchair,5\n",
      "Top queries,Clicks,Impressions,CTR\nlamp,1234,9000,5%\ndesk,70,80,1%\nchair,5,6,2%\n",
      "# ---\n# All users, March\n\n" + clean + "\nDay Index,Event count\n1/1/26,9\n",
      "Search term,Event count\nlamp,\"1,234\"\ndesk,70\nchair,5\n",
      "Suchbegriff;Anzahl\r\nlamp;1.234\r\ndesk;70\r\nchair;5\r\n",
      "lamp,1234\ndesk,70\nchair,5\n",
      "\"lamp\"\t1234\n\"desk\"\t70\n\"chair\"\t5\n",
      "lamp\t1,234\ndesk\t70\nchair\t5\n",
      "lamp\t1.234\r\n\ufeffdesk\t70\r\nchair\t5\r\n",
      Utf16Of("query\tcount\r\n\"lamp\"\t1234\r\ndesk\t70\r\nchair\t5\r\n", true),
      Compressed(Utf16Of(clean, false), Compression::kGzip),
      R"([{"word":"lamp","count":1234},{"word":"desk","count":70},{"word":"chair","count":5}])",
      R"({"name":"export","data":[{"query":"lamp","frequency":1234,"a":1,"a":2},
          {"query":"desk","frequency":70,"b":"\u0000"},{"query":"chair","frequency":5}]})",
  };
  TableLoader loader;
  for (const std::string& text : variants) {
    for (const char* name : {"", "table.csv"}) {
      const auto loaded = loader.Load(name, text);
      INFO(name << ": " << text << loaded.said);
      CHECK(loaded.status == 0);
      CHECK(loaded.dump == kFurniture);
    }
  }
}

TEST_CASE("the first line of output names the columns that are taken and what is skipped") {
  TableLoader loader;
  const std::string text = "Report\n\nTop queries,Clicks,CTR\nlamp,900,5%\n";
  CHECK(loader.Load("", text).said.starts_with(
      "standard input: CSV; word: 'Top queries', weight: 'Clicks'; skipped 2 lines above the "
      "header; not loaded: 'CTR'\n"));
  CHECK(loader.node.Ok({"load", "--json"}, text).find("not loaded: 'CTR'") != std::string::npos);
  const auto unweighted = loader.Load("", "query,rank\nlamp,1\ndesk,2\n");
  CHECK(unweighted.dump == "desk\t0\nlamp\t0\n");
  CHECK(unweighted.Says("no weights are loaded"));
  CHECK(loader.Load("", R"({"word":"lamp","hits":9})").Says(R"(not loaded: "hits")"));
}

TEST_CASE("an ambiguous table sends nothing, and the message lists its columns and the flags") {
  const std::pair<std::string, std::string> tables[] = {
      {"name,title,count\nlamp,Lamp,900\n", "--field name"},
      {"query,clicks,views\nlamp,900,9\n", "--weight-field clicks"},
      {"1\tMunich\tDE\t1260391\n2\tYork\tGB\t153717\n", "--field 2"},
      {"city,country name,population\nParis,France,2000\n", "--field city"},
      {"Artikel;Preis\nLampe;20\nTisch;70\n", "--field Artikel"},
      {"Gran Via, 12\nCalle Mayor, 1\n", "--format lines"},
      {"900,lamp\n70,desk\n", "--field 2 --weight-field 1"},
      {"en Lamp 900 0\nen Desk 70 0\n", "--field 2 --weight-field 3"},
      {"lamp 900 n\ndesk 70 n\n", "--field 1 --weight-field 2"},
      {"Category: All\n\nTOP\nlamp,100\ndesk,70\n\nRISING\nchair,Breakout\n", "--field 1"},
      {"it's $(a),name,title\n1,x,y\n", "--field name"},
  };
  TableLoader loader;
  for (const auto& [text, flags] : tables) {
    const auto loaded = loader.Load("", text, {"--increment"});
    INFO(text << loaded.said);
    CHECK(loaded.status == 2);
    CHECK(loaded.dump.empty());
    CHECK(loaded.Says("The columns are: 1"));
    CHECK(loaded.Says("trifecta load --increment --collection c"));
    CHECK(loaded.Says(flags));
  }
  CHECK(loader.Load("", "query,count\nlamp,9\n", {"--field", "qeury"}).Says("no column 'qeury'"));
  const auto fractions = loader.Load("", "query,weight\nlamp,0.9\ndesk,0.7\n");
  CHECK(fractions.status == 2);
  CHECK(fractions.Says("--weight-scale"));
}

TEST_CASE("a bad row costs that row, and the rejects have it unchanged") {
  const std::string bad =
      "\"floor\r\nlamp\",12\r\nshoes, red,9\r\n\"sofa,3\r\n=bed,2.5\r\n,7\r\nTotal\r\n";
  TableLoader loader;
  const auto loaded =
      loader.Load("a.csv", "query,count\r\nlamp,1234\r\n" + bad + "\"desk\",70\r\nchair,5",
                  {"--rejects", loader.files.dir.File("rejects")});
  INFO(loaded.said);
  CHECK(loaded.status == 6);
  CHECK(loaded.dump == kFurniture);
  CHECK(loaded.Says("a.csv:5: the row has 3 cells instead of 2"));
  CHECK(loader.files.Read("rejects") == bad);

  BulkNode node;
  const std::string rejects = loader.files.dir.File("of-node");
  CHECK(node.Run({"load", "--rejects", rejects}, {.input = "word;count\n\"!a\";1.000\nb;5\n"})
            .status == 6);
  CHECK(loader.files.Read("of-node") == "\"!a\";1.000\n");
}

TEST_CASE("--replace does not delete the rows between two stray quotes") {
  TableLoader loader;
  CHECK(loader.Load("", "desk\t1\nold\t1\n").status == 0);
  const auto tsv =
      loader.Again("", "name\tnote\tcount\nlamp\t\"new\t1234\ndesk\tx\t70\nchair\t27\"\t5\n",
                   {"--replace", "--format", "tsv"});
  CHECK(tsv.status == 0);
  CHECK(tsv.dump == kFurniture);
  const std::string rows = "lamp,\"new,1\ndesk,x,2\nchair,27\",3\n";
  const auto csv = loader.Again("", "name,note,count\nsofa,x,1\n" + rows,
                                {"--replace", "--rejects", loader.files.dir.File("rejects")});
  CHECK(csv.status == 6);
  CHECK(csv.Says("quotes join lines 3 to 5"));
  CHECK(csv.dump == kFurniture);
  CHECK(loader.files.Read("rejects") == rows);
  CHECK(loader.Load("", "name,count,p,q\na,1,\"x,x\nb,2,x,x\"\n").Says("quotes join lines 2 to 3"));
}

TEST_CASE("a bad first line or value of JSON costs that line alone") {
  const std::string good = R"({"word":"lamp","weight":1234}
{"word":"desk","weight":70}
{"word":"chair","weight":5}
)";
  TableLoader loader;
  for (const std::string& text :
       {R"({"word":null,"name":"x"})"
        "\n" +
            good,
        R"({"word":"a","weight":NaN})"
        "\n" +
            good,
        "exported today\n" + good,
        std::string("[\n\"a\\u0000\",\n") + good.substr(0, good.size() - 1) + "]\n"}) {
    const auto loaded = loader.Load("", text);
    INFO(text << loaded.said);
    CHECK(loaded.status == 6);
    CHECK(loaded.dump == kFurniture);
  }
}

TEST_CASE("tables work with --dry-run, --increment, --start-line, --replace and --delete") {
  const std::string text = "Report\nquery,note,count\nlamp,\"a\nb\",2\ndesk,,3\n";
  TableLoader loader;
  CHECK(loader.Load("", "lamp\t900\nold\t1\n").status == 0);
  CHECK(loader.Again("", text, {"--dry-run", "--replace"}).dump == "lamp\t900\nold\t1\n");
  CHECK(loader.Again("", text, {"--increment"}).dump == "desk\t3\nlamp\t902\nold\t1\n");
  CHECK(loader.Again("", text, {"--increment", "--start-line", "5"}).dump ==
        "desk\t6\nlamp\t902\nold\t1\n");
  CHECK(loader.Again("", text, {"--replace"}).dump == "desk\t3\nlamp\t2\n");
  CHECK(loader.Again("", text, {"--delete"}).dump.empty());
}

TEST_CASE("--on-repeat last takes the last line of a word, within a batch and across batches") {
  std::string text = "query,count\n";
  for (int weight = 300; weight > 0; --weight) text += StrCat("lamp,", weight, "\n");
  TableLoader loader;
  for (const char* batch : {"1000", "7"}) {
    CHECK(loader.Load("", text, {"--batch", batch, "--on-repeat=last"}).dump == "lamp\t1\n");
  }
}

TEST_CASE("the same flags make items and values of columns and of JSON members") {
  const std::vector<std::string> flags = {"--id-field",    "code",    "--alias-field", "OTHER",
                                          "--tag-field",   "country", "--tag-field",   "in=zone",
                                          "--value-field", "zone",    "--value-field", "code"};
  const std::string item =
      R"({"id":"muc","text":"Munich","weight":1260391,"aliases":["München","Monaco, IT"],)"
      R"("tags":["country=DE","in=CET"],"value":{"zone":"CET","code":"muc"}})"
      "\n";
  TableLoader loader;
  CHECK(loader
            .Load("",
                  "Code;Name;Other;Country;Zone;Population\n"
                  "muc;Munich;München,Munich,Monaco, IT;DE;CET;1.260.391\n",
                  flags)
            .dump == item);
  CHECK(loader
            .Load("", R"([{"code":"muc","name":"Munich","other":["München","Monaco, IT"],
                            "country":"DE","zone":"CET","population":1260391}])",
                  flags)
            .dump == item);
  CHECK(loader.Again("", "code,name\nmuc,x\n", {"--delete", "--id-field", "1"}).dump.empty());

  std::string names = "n0";
  for (int i = 1; i < 100; ++i) names += StrCat(",n", i);
  const auto many = loader.Load(
      "", "7\tMunich\t" + names + "\tDE\n",
      {"--id-field", "1", "--field", "2", "--alias-field", "3", "--tag-field", "country=4"});
  CHECK(many.Says("further aliases are skipped"));
  CHECK(many.dump.ends_with(R"("n15"],"tags":["country=DE"]})"
                            "\n"));

  loader.node.Ok({"load", "--value-field", "url"}, "name,url\nsale,\"/a,\"\"b\"\"\"\n");
  CHECK(loader.node.Ok({"dump", "--ndjson"})
            .starts_with(R"({"word":"sale","weight":0,"value":"/a,\"b\""})"));
}

TEST_CASE("a table from Western Excel is decoded, and other encodings are named by a flag") {
  TableLoader loader;
  const auto german = loader.Load("",
                                  "Gr\xf6\xdf"
                                  "e;Anzahl\r\nSt\xfchle f\xfcr 5 \x80;12.000\r\n",
                                  {"--field", "GRÖßE", "--weight-field", "2"});
  CHECK(german.dump == "Stühle für 5 €\t12000\n");
  CHECK(german.Says("WINDOWS-1252"));
  const std::string polish =
      "name;count\n\xb3\xf3"
      "d\xbc;5\nz\xb3oty;7\nda\xb6;1\n";
  CHECK(loader.Load("", polish).Says(" --encoding ISO-8859-2 -\n"));
  CHECK(loader.Load("", polish, {"--encoding", "ISO-8859-2"}).dump.ends_with("łódź\t5\n"));
  CHECK(loader.Load("", "name;count\n\xddstanbul;5\nMu\xf0la;3\n").Says("--encoding ISO-8859-9"));
  CHECK(loader
            .Load("",
                  "name;count\nPlze\xf2;5\n\x8e"
                  "atec;3\nP\xf8"
                  "erov;2\nBud\xecjovice;1\n")
            .Says("--encoding "));
  CHECK(loader.Load("", polish, {"--encoding", "Klingon"}).status == 2);
}

TEST_CASE("a table with one column loses its quotes") {
  TableLoader loader;
  CHECK(loader.Load("", "lamp\n\"shoes, red\"\ndesk\n").dump ==
        "desk\t0\nlamp\t0\nshoes, red\t0\n");
  CHECK(loader.Load("", "\"lamp\"\n\"27\"\" monitor\"\n").dump == "27\" monitor\t0\nlamp\t0\n");
  CHECK(loader.Load("a.csv", "Query\nlamp\ndesk\n").dump == "desk\t0\nlamp\t0\n");
}

TEST_CASE("a dump loads again, whatever its words look like") {
  std::string paths = "404\n";
  for (int i = 1000; i < 1300; ++i) paths += StrCat("usr/share", i, "\n");
  const std::string lists[] = {
      paths,
      "3 body problem\nabc\ndef\nghi\n",
      "#title\nlamp\nquery,count\n",
      "\"Heroes\"\n\"shoes, red\"\nlamp\n",
      "<html>\nlamp,900\nname\n",
      "[\"a\"]\nb\nc\n{\"word\":\"d\"}\n\xef\xbb\xbfmark\n",
      "Austin, TX\nParis, TX\nRome, GA\n",
      "Calle Mayor, 1\nCalle Mayor, 10\nCalle Mayor, 2\n",
      "suv under 20,000\ncars under 5,000\n",
      "Name, The\nMatrix, The\nGodfather, The\n",
      "May 8, 1945\nJuly 4, 1776\n",
      "Ubuntu\nWindows 10\nWindows 11\n",
  };
  TableLoader loader;
  for (const std::string& list : lists) {
    INFO(list.substr(0, 80));
    const std::string dump = loader.Load("", list, {"--format", "lines"}).dump;
    CHECK(loader.Load("", list).dump == dump);
    CHECK(loader.Load("", dump).dump == dump);
  }
  // Only the node can tell this word from a comment.
  const std::string titled = "# title\t0\nlamp\t0\nsofa\t0\n";
  CHECK(loader.Load("", titled).dump == titled);
  CHECK(loader.Again("", "# title\nlamp\nsofa\n", {}).status == 0);
  // Only the node can tell these words from rows.
  const std::string rows = "desk,70\nlamp,900\n";
  CHECK(loader.Load("", "desk,70\t0\nlamp,900\t0\n").status == 0);
  CHECK(loader.Again("", rows, {}).dump == "desk,70\t0\nlamp,900\t0\n");
}

TEST_CASE("documents and counted words under a header are refused, and spaces are trimmed") {
  TableLoader loader;
  for (const char* text : {"{\\rtf1\\ansi\nlamp\\par\n}", "word count\nlamp 900\ndesk 70\n"}) {
    CHECK(loader.Load("", text).status == 2);
  }
  CHECK(loader.Load("", "f\ne\nd\nlamp \nb\na\n").dump.ends_with("lamp\t0\n"));
  const auto zip = loader.Load("a.zip", Zip({{"Filters.csv", "a"}, {"Queries.csv", "b"}}));
  CHECK(zip.status == 2);
  CHECK(zip.Says("one of its files: Filters.csv, Queries.csv"));
}

TEST_CASE("a workbook's numeric cell keeps its value, whatever the style of the typed ones") {
  const auto row = [](const char* name, const char* price) {
    return StrCat(R"(<row><c t="str"><v>)", name, "</v></c>", price, "</row>");
  };
  const std::string workbook = WorkbookOf(row("name", R"(<c t="str"><v>price</v></c>)") +
                                              row("Bolt", "<c><v>1.299</v></c>") +
                                              row("Mug", R"(<c t="str"><v>9,50</v></c>)"),
                                          "");
  const std::string dump = CatalogLoader().Items(workbook, {"--number-field", "price"}).dump;
  CHECK(dump == DumpedItem("Bolt", "Bolt", R"("numbers":{"price":1.299})") +
                    DumpedItem("Mug", "Mug", R"("numbers":{"price":9.5})"));
}

TEST_CASE("the first visible sheet of a workbook is read like CSV, by its row numbers") {
  const std::string workbook = WorkbookOf(
      R"(<row r="2"><c r="B2" t="inlineStr"><is><t>Report</t></is></c></row>
         <row r="4"><c r="B4" t="s"><v>0</v></c><c r="D4" t="s"><v>1</v></c></row>
         <row><c r="B5" t="s"><v>2</v></c><c t="str"><v>two_x000A_lines</v></c>
              <c><f>A1+1</f><v>1.234E3</v></c></row>
         <row><c r="B6" t="s"><v>3</v></c><c r="D6"><v>70.000000000000014</v></c></row>
         <row r="9"><c r="B9" t="str"><v>a, "b"</v></c><c r="D9"><v>1.234</v></c></row>
         <row><c r="B10" t="str"><v>chair</v></c><c r="D10" t="str"><v>5</v></c></row>)",
      R"(<si><t>Query</t></si><si><t>Count</t></si><si><r><t>la</t></r><r><t>mp</t></r></si>
         <si><t>desk</t><rPh><t>reading</t></rPh></si>)");
  TableLoader loader;
  for (const auto& [name, bytes] : {std::pair("a.xlsx", workbook), std::pair("", workbook),
                                    std::pair("a.gz", Compressed(workbook, Compression::kGzip))}) {
    const auto loaded = loader.Load(name, bytes, {"--rejects", loader.files.dir.File("rejects")});
    INFO(name << loaded.said);
    CHECK(loaded.dump == kFurniture);
    CHECK(loaded.Says("sheet 'Data' of a workbook with 2 sheets; word: 'Query', weight: 'Count'"));
    CHECK(loaded.Says(":9: weight '1.234'"));
    CHECK(loader.files.Read("rejects") == ",\"a, \"\"b\"\"\",,1.234\n");
  }
}

TEST_CASE("an error or a formula without a result rejects its row if the cell is read") {
  const std::pair<const char*, const char*> cells[] = {
      {"<c><f>1+2</f><v/></c>", "is a formula without a stored result; recalculate"},
      {R"(<c t="str"><f t="shared" si="0"/></c>)", "is a formula without a stored result"},
      {R"(<c t="e"><v>#N/A</v></c>)", "has the error #N/A"},
  };
  TableLoader loader;
  for (const auto& [cell, cause] : cells) {
    INFO(cell);
    const std::string workbook = WorkbookOf(SheetRows({{"name", "count", "other"},
                                                       {"lamp", "1234", "1"},
                                                       {"desk", "70", cell},
                                                       {"chair", "5", "2"},
                                                       {"", "", cell}}));
    CHECK(loader.Load("", workbook).status == 0);
    for (const char* flag : {"--field", "--weight-field", "--value-field"}) {
      const auto loaded = loader.Again("", workbook, {"--replace", flag, "other"});
      CHECK(loaded.status == 6);
      CHECK(loaded.Says(StrCat(":3: 'other' ", cause)));
      CHECK(loaded.dump == kFurniture);
    }
    for (const char* flag : {"--id-field", "--tag-field", "--alias-field"}) {
      const auto loaded = loader.LoadWithoutFields(
          workbook, {flag, "other", "--rejects", loader.files.dir.File("rejects")});
      CHECK(loaded.Says(StrCat(":3: 'other' ", cause)));
      CHECK(loader.files.Read("rejects").starts_with("desk,70,#"));
    }
  }
}

TEST_CASE("a column that has only formulas without results is still chosen by its name") {
  const std::string rows = SheetRows({{"name", "Event count"}, {"lamp", "<c><f>1+2</f></c>"}});
  CHECK(TableLoader().Load("", WorkbookOf(rows)).Says(":2: 'Event count' is a formula without"));
}

TEST_CASE("an empty result, and text that resembles an error or rows, are ordinary cells") {
  const auto loaded =
      TableLoader().Load("", WorkbookOf(SheetRows({{"name", "note", "count"},
                                                   {"#N/A", "", R"(<c t="str"><f>""</f><v/></c>)"},
                                                   {"lamp", "a,1\nb,c,2\nd,e", "3"}})));
  CHECK(loaded.status == 0);
  CHECK(loaded.dump == "#N/A\t0\nlamp\t3\n");
}

TEST_CASE("a result of 0 is a placeholder if the workbook asks to be recalculated") {
  const std::string rows = SheetRows(
      {{"name", "count"}, {"desk", "<c><f>C1</f><v>0</v></c>"}, {"lamp", "<c><v>0</v></c>"}});
  TableLoader loader;
  CHECK(loader.Load("", WorkbookOf(rows)).dump == "desk\t0\nlamp\t0\n");
  const auto stale = loader.Load("", WorkbookOf(rows, "", "", R"(<calcPr fullCalcOnLoad="1"/>)"));
  CHECK(stale.Says(":2: 'count' is a formula without a stored result"));
  CHECK(stale.dump == "lamp\t0\n");
}

TEST_CASE("charts and empty sheets before the table are skipped") {
  const std::string before = R"(<sheet name="A" r:id="empty"/><sheet name="B" r:id="chart"/>)";
  const std::string rows = SheetRows({{"lamp", "1234"}, {"desk", "70"}, {"chair", "5"}});
  TableLoader loader;
  const auto loaded = loader.Load("", WorkbookOf(rows, "", before));
  CHECK(loaded.Says("sheet 'Data' of a workbook with 3 sheets"));
  CHECK(loaded.dump == kFurniture);
  CHECK(loader.Load("", WorkbookOf("", "", "")).status == 0);
}

TEST_CASE(
    "a workbook that is corrupt, past a limit or begins with a cover is refused before anything is "
    "sent") {
  const std::string row = R"(<row><c t="str"><v>lamp</v></c></row>)", whole = WorkbookOf(row);
  const std::pair<std::string, std::string> workbooks[] = {
      {whole.substr(0, whole.size() / 2), "corrupt or truncated"},
      {whole, "if the table is on another sheet"},
      {WorkbookOf(SheetRows({{"name", "count"}})), "it has no rows; if the table is on another"},
      {WorkbookOf(""), "not read: 'Old' (hidden)"},
      {WorkbookOf(row + "<row>"), "invalid XML"},
      {WorkbookOf(row + R"(<row r="1048577"/>)"), "more than 1,048,576 rows"},
      {WorkbookOf(row + R"(<row><c r="ZZZZ2"/></row>)"), "invalid column"},
      {WorkbookOf(row + R"(<row><c t="s"><v>7</v></c></row>)"), "lacks a shared string"},
      {WorkbookOf(row, "<si><t>" + std::string(200'000, 'x') + "</t></si>"), "longer than 128 KiB"},
      {WorkbookOf(row + std::string(size_t{65} << 20, ' ')), "more than 100 times its size"},
      {Zip({{"xl/workbook.xml", "<!DOCTYPE a [<!ENTITY b 'c'>]><a>&b;</a>"}}), "DOCTYPE"},
  };
  TableLoader loader;
  for (const auto& [bytes, cause] : workbooks) {
    const auto loaded = loader.Load("a.xlsx", bytes);
    INFO(loaded.said);
    CHECK(loaded.status == 2);
    CHECK(loaded.Says(cause));
    CHECK(loaded.dump.empty());
  }
}

}  // namespace
}  // namespace trifecta::cmd

// Catalogs as databases, shops and spreadsheets export them, loaded as items.
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "tests/cmd/load/compressed.h"
#include "tests/cmd/load/table_loader.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

// Has the sheets Data and Other. Part names differ in case, and one target leaves its directory.
std::string CatalogWorkbook(const std::string& sheet, const std::string& styles = "",
                            const std::string& settings = "") {
  return Zip({{"xl/worksheets/Sheet1.xml", "<worksheet>" + sheet + "</worksheet>"},
              {"xl/other.xml",
               "<worksheet>" + SheetRows({{"sku", "name"}, {"a", "Sofa"}}) + "</worksheet>"},
              {"xl/styles.xml", "<styleSheet>" + styles + "</styleSheet>"},
              {"xl/_rels/workbook.xml.rels",
               R"(<Relationships><Relationship Id="a" Target="../xl/worksheets/sheet1.xml"/>
          <Relationship Id="b" Target="other.xml"/>
          <Relationship Id="c" Type="x/styles" Target="styles.xml"/></Relationships>)"},
              {"xl/Workbook.xml",
               "<workbook>" + settings +
                   R"(<sheet name="Data" r:id="a"/><sheet name="Other" r:id="b"/></workbook>)"}});
}

TEST_CASE(
    "a load creates a collection that ranks by relevance, and leaves an existing one's ranking") {
  CatalogLoader loader;
  const auto is_relevance = [&loader](const char* name) {
    return loader.node.Ok({"collection", "show", name, "--json"}).find("relevance") !=
           std::string::npos;
  };
  CHECK(loader.Items("id,name\n1,Lamp\n", {"--replace"}).Says("ranked by relevance"));
  CHECK(loader.Again("", "id,name\n2,Desk\n", {"--items", "--replace"}).dump ==
        DumpedItem("2", "Desk"));
  CHECK(is_relevance("c1"));
  CHECK(loader.Load("", R"({"text":"Lamp"})").Says("ranked by relevance"));
  loader.node.Ok({"collection", "set", "c2", "ranking", "weight"});
  CHECK(loader.Again("", "Desk\n", {"--items"}).status == 0);
  CHECK_FALSE(is_relevance("c2"));
}

TEST_CASE("--items reads lists and words as items, and needs a collection that can hold them") {
  CatalogLoader loader;
  for (const char* text : {"Oak Desk\n", R"(["Oak Desk"])", R"({"word":"Oak Desk"})"}) {
    CHECK(loader.Items(text).dump == DumpedItem("Oak Desk", "Oak Desk"));
  }
  CHECK(loader.node.Run({"load", "--items"}, {.input = "Lamp\n"}).status == 2);
  CHECK(loader.Load("", "Lamp\n").status == 0);
  CHECK(loader.Again("", "Desk\n", {"--items"}).status == 4);
}

TEST_CASE("--items takes the same usual fields from a table and from JSON, and says which") {
  CatalogLoader loader;
  const std::string item =
      DumpedItem("1", "New York", R"("aliases":["NYC"],"tags":["country=US"])", 5);
  const std::string table = "id,text,weight,tags,aliases\n1,New York,5,country=US,NYC\n";
  for (const std::string& text : {table, item}) {
    const auto loaded = loader.Items(text);
    CHECK(loaded.dump == item);
    for (const std::string role : {"id", "text", "weight", "aliases", "tags"})
      CHECK(loaded.RolesOf(role) == (text == table ? role + ": yes" : ""));
    CHECK(loader.Again("", text, {"--items"})
              .Says("; id: 'id', text: 'text', weight: 'weight', alias: 'aliases', tag: 'tags'\n"));
    CHECK(loader.Items(text, {"--tag-field", "none", "--alias-field", "none"}).dump ==
          DumpedItem("1", "New York", "", 5));
  }
  CHECK(
      loader.Items(R"({"ID":1,"Name":"New York","Views":5,"Tags":"country=US","Aliases":["NYC"]})")
          .dump == item);
  const auto words = loader.Load("", table);
  CHECK(words.dump == "New York\t5\n");
  CHECK(words.Says("add --items"));
}

TEST_CASE("--items finds the id by its usual names, also to increment and to delete") {
  CatalogLoader loader;
  for (const char* name : {"id", "_id", "objectID", "SKU", "Handle", "book_id", "movieId"}) {
    INFO(name);
    const std::string rest = std::string_view(name) == "SKU" ? DumpedDetails({{name, "a"}}) : "";
    CHECK(loader.Items(StrCat(name, ",product\na,Lamp\n")).dump == DumpedItem("a", "Lamp", rest));
    const std::string object = StrCat("{\"", name, R"(":"a")");
    CHECK(loader.Items(object + R"(,"name":"Lamp"})").dump == DumpedItem("a", "Lamp", rest));
    CHECK(loader.Again("", StrCat(name, ",clicks\na,3\n"), {"--items", "--increment"}).dump ==
          DumpedItem("a", "Lamp", rest, 3));
    CHECK(loader.Again("", object + "}", {"--items", "--delete"}).dump.empty());
  }
  CHECK(loader.Items("paid,name,shop_id\n1,Lamp,2\n").dump == DumpedItem("Lamp", "Lamp"));
  CHECK(loader.Load("", "movieId,title,genres\n1,Toy Story,Comedy\n").Says("--id-field movieId"));
}

TEST_CASE(
    "--items keeps the values and blocks of a dump, and members that only late objects have") {
  CatalogLoader loader;
  std::string dump;
  for (int id = 100; id < 300; ++id) dump += DumpedItem(StrCat(id), "Lamp");
  dump += DumpedItem("a", "Desk", R"("aliases":["a,b"],"tags":["{c}"],"value":[1.0])");
  const auto loaded = loader.Items(dump + R"({"text":"b"})"
                                          "\n"
                                          R"({"id":"b","blocked":true})");
  CHECK(loaded.dump == dump);
  CHECK(loaded.Says("1 blocked"));
}

TEST_CASE("rows with the same text stay apart by their ids, and merge only on request") {
  CatalogLoader loader;
  const std::vector<std::string> flags = {"--tag-field", "state"};
  for (
      const char* text :
      {"id,name,state\n1,Springfield,IL\n2,Springfield,MA\n",
       R"([{"id":1,"name":"Springfield","state":"IL"},{"id":2,"name":"Springfield","state":"MA"}])"}) {
    CHECK(loader.Items(text, flags).dump ==
          DumpedItem("1", "Springfield", R"("tags":["state=IL"])") +
              DumpedItem("2", "Springfield", R"("tags":["state=MA"])"));
    const auto refused = loader.LoadWithoutFields(text, flags);
    CHECK((refused.status == 2 && refused.dump.empty()));
    CHECK(refused.Says("--id-field"));
  }
  const char* const table = "name,state\nSpringfield,IL\nSpringfield,MA\n";
  CHECK(loader.Items(table, {"--id-field", "name"}, 2).Says("--on-repeat last"));
  CHECK(loader.Items(table, {"--id-field", "name", "--on-repeat=last"})
            .Says(":3: rows with the same text are merged"));
  CHECK(loader.Items("id,name\n1,Lamp\n1,Desk\n", {"--id-field", "id", "--on-repeat=last"})
            .Says(":3: rows with the same id are merged"));
}

TEST_CASE("--list-separator splits cells, and a note names it") {
  CatalogLoader loader;
  const std::pair<const char*, const char*> lists[] = {
      {"id,name,g\n1,Ring,Gem|Gold\n", "|"},
      {"id,name,g\n1,Ring,\"Gem, Gold,\"\n", ","},
      {R"({"id":1,"name":"Ring","g":"Gem; Gold"})", ";"}};
  for (const auto& [text, separator] : lists) {
    CHECK(loader.Items(text, {"--tag-field", "g"})
              .Says(StrCat("--list-separator '", separator, "'")));
    CHECK(
        loader
            .Items(text, {"--tag-field", "g", "--alias-field", "g", "--list-separator", separator})
            .dump ==
        DumpedItem("1", "Ring", R"("aliases":["Gem","Gold"],"tags":["g=Gem","g=Gold"])"));
  }
}

TEST_CASE("--items splits cells that are PostgreSQL or JSON arrays, and skips nested ones") {
  const std::string text = R"(id,name,aka,cat
1,Oak Desk,"{bureau,""writing table""}","{office,wood}"
2,Lamp,{},"[""a,b"", 7]"
3,TV,"{""27\"", flat"",NULL,""NULL""}",[new]
)";
  const std::vector<std::string> flags = {"--alias-field", "aka", "--tag-field", "cat"};
  CatalogLoader loader;
  CHECK(loader.Items(text, flags).dump ==
        DumpedItem("1", "Oak Desk",
                   R"("aliases":["bureau","writing table"],"tags":["cat=office","cat=wood"])") +
            DumpedItem("2", "Lamp", R"("tags":["cat=a,b","cat=7"])") +
            DumpedItem("3", "TV", R"("aliases":["27\", flat","NULL"],"tags":["cat=[new]"])"));
  const auto whole = loader.LoadWithoutFields(text, flags);
  CHECK(whole.dump.find("cat={office,wood}") != std::string::npos);
  CHECK(whole.Says("'cat' has an array; to read its elements, add --items"));
  for (const char* nested : {"name,tags\nLamp,{{a}}\n", R"({"name":"Lamp","tags":{"a":1}})"}) {
    const auto loaded = loader.Load("", nested, {"--items"});
    CHECK(loaded.dump == DumpedItem("Lamp", "Lamp"));
    CHECK(loaded.Says("--tag-field none"));
  }
}

TEST_CASE("only --items makes ids integers, composes tags, and takes no page count as the weight") {
  const std::string text = R"({"id":1239.0,"title":"OSGi","pageCount":325,"c":"e\u0301"})";
  const std::vector<std::string> flags = {"--id-field", "id", "--tag-field", "c"};
  const std::string item = DumpedItem("1239", "OSGi", "\"tags\":[\"c=\u00e9\"]");
  CatalogLoader loader;
  CHECK(loader.Items(text, flags).dump == item);
  CHECK(loader.Items("id,title,pageCount,c\n1239,OSGi,325,e\u0301\n", flags).dump == item);
  CHECK(loader.Items("title,pageCount,ratings_count\nUp,325,7\n").dump ==
        DumpedItem("Up", "Up", "", 7));
  const auto plain = loader.LoadWithoutFields(text, flags);
  CHECK(plain.dump == DumpedItem("1239.0", "OSGi", "\"tags\":[\"c=e\u0301\"]", 325));
  CHECK(plain.Says("--items stores it as 7"));
  CHECK(plain.Says("add --items or --weight-field none"));
  CHECK(plain.Says("id: 'id', text: 'title', weight: 'pageCount', tag: 'c'"));
}

TEST_CASE("the ordinary rows of exports are items, with or without --items") {
  const std::pair<std::string, std::string> exports[] = {
      {R"([{"_id":{"$oid":"55f1"},"name":"Thai"},{"_id":7,"name":"Deli"}])",
       DumpedItem("55f1", "Thai") + DumpedItem("7", "Deli")},
      {R"([{"_id":1,"name":"Up"},{"_id":2,"name":300}])",
       DumpedItem("1", "Up") + DumpedItem("2", "300")},
      {R"({"_id":1,"text":"Lamp","weight":"9"})", DumpedItem("1", "Lamp", "", 9)},
      {"_id,Title\nring,Ring\nring,\nring,\n", DumpedItem("ring", "Ring")},
      {"_id,name\n1,\"Lamp \r\nred\"\n", DumpedItem("1", "Lamp red")},
      {R"({"_id":1,"text":"Lamp\nred"})"
       "\n  \n",
       DumpedItem("1", "Lamp red")},
  };
  CatalogLoader loader;
  for (const auto& [text, dump] : exports) {
    INFO(text);
    CHECK(loader.Items(text).dump == dump);
    const auto plain = loader.Load("", text, {"--id-field", "_id"});
    CHECK(plain.status == 0);
    CHECK(plain.dump == dump);
  }
  const auto variants =
      loader.Load("", "Handle,Title\nring,Ring\nring,\nring,\nhat,\n", {"--items"});
  CHECK(variants.Says(":2: the rows of this product's variants are gathered"));
  CHECK_FALSE(variants.Says(":4:"));
  CHECK(variants.Says(":5: 'Title' is empty"));
}

TEST_CASE("--items finds the id and weight of a GeoJSON feature, and names its other properties") {
  CatalogLoader loader;
  const auto loaded = loader.Items(R"({"type":"FeatureCollection","features":[
      {"properties":{"id":1,"name":"Paris","population":5,"state":"TX"},"geometry":null},
      {"properties":{"id":2,"name":"Paris","population":9},"geometry":null}]})");
  CHECK(loaded.dump == DumpedItem("1", "Paris", "", 5) + DumpedItem("2", "Paris", "", 9));
  for (const char* member : {"geometry", "properties.state"})
    CHECK(loaded.RolesOf(member) == "-: no");
  CHECK(loaded.RolesOf("properties") == "-: partly");
}

TEST_CASE("--items needs no flags for GeoJSON, Algolia's tags and Shopify's newer headers") {
  CatalogLoader loader;
  CHECK(
      loader
          .Items(
              R"({"name":"towns","features":[{"id":1,"properties":{"NAME":"Rome"},"geometry":null}]})")
          .dump == DumpedItem("1", "Rome"));
  CHECK(loader.Items(R"({"hits":[{"name":"Lamp","_tags":["x"],"objectID":"1"}]})").dump ==
        DumpedItem("1", "Lamp", R"("tags":["x"])"));
  CHECK(loader.Items("Title,URL handle,SKU\nRing,ring,R-1\n,ring,R-2\n").dump ==
        DumpedItem("ring", "Ring", R"("details":"R-1 R-2","named_details":{"SKU":["R-1","R-2"]})"));
  CHECK(loader.Items("zip_code,city,state\n00501,Holtsville,NY\n00601,Adjuntas,PR\n")
            .RolesOf("city") == "text: yes");
}

TEST_CASE("--items takes an item from a JSON record of up to 16 MiB") {
  const auto record = [](size_t bytes) {
    return StrCat(R"({"id":2,"name":"Chile","border":")", std::string(bytes, 'x'), "\"}\n");
  };
  const std::string first = R"({"id":1,"name":"Peru"})", large = record(2 << 20);
  CatalogLoader loader;
  for (const std::string& text :
       {StrCat(first, '\n', large), StrCat('[', first, ',', large, ']')}) {
    CHECK(loader.Items(text, {}, 6).dump == DumpedItem("1", "Peru") + DumpedItem("2", "Chile"));
  }
  CHECK(loader.Load("", StrCat(first, '\n', record(16 << 20)), {"--items"})
            .Says(":2: the line is longer than 16777216 bytes"));
}

TEST_CASE("a tag may have 64 characters of any script") {
  CatalogLoader loader;
  const std::string tags[] = {"category=Мелкая бытовая техника для кухни", std::string(256, 't')};
  loader.Items(StrCat("name,tags\nKettle,", tags[0], "\nLamp,", tags[1], "\n"));
  CHECK(loader.node.Ok({"-C", "c1", "search", "", "--tag", tags[0]}) == "Kettle\n");
  CHECK(loader.node.Ok({"-C", "c1", "search", "", "--tag", tags[1]}) == "Lamp\n");
}

TEST_CASE("advice on JSON names nested members, and counts the members that it omits") {
  CatalogLoader loader;
  CHECK(loader.Load("", R"([{"name":{"common":"Aruba"},"cca2":"AW"}])", {"--items"})
            .Says("--field cca2, or --field name.common"));
  const std::string places =
      R"({"type":"FeatureCollection","features":[{"id":"a","properties":{"place":"Anza"}}]})";
  CHECK(loader.Load("", places, {"--items"}).Says("--field properties.place"));
  CHECK(loader.Items(places, {"--field", "properties.place"}).dump == DumpedItem("a", "Anza"));
  std::string wide = R"({"name":"Lamp")";
  for (char name = 'a'; name <= 'm'; ++name) StrAppend(&wide, ",\"", name, "\":1");
  loader.Items(wide + "}");
  CHECK(loader.Again("", wide + "}", {"--items"}).Says("\"j\" and 3 more"));
  for (int name = 0; name < 30; ++name) StrAppend(&wide, ",\"n", name, "\":1");
  CHECK(loader.Items(wide + "}").Says("\nand 3 more without a role"));
}

TEST_CASE("--items reads a workbook's leading zeros, dates and times") {
  struct {
    const char *format, *stored, *shown, *settings = "";
  } const cells[] = {{"00000", "501", "00501"},
                     {R"("A"00\-00)", "12345", "A123-45"},
                     {"", "45292", "2024-01-01"},
                     {"", "43830", "2024-01-01", R"(<workbookPr date1904="1"/>)"},
                     {"[$-409]d mmm yy;@", "59", "1900-02-28"},
                     {"yyyy-mm-dd h:mm", "45292.75", "2024-01-01T18:00:00"},
                     {"h:mm AM/PM", "0.75", "18:00:00"},
                     {"[h]:mm", "1.5", "36:00:00"},
                     {R"([Red]#,##0.00 "days")", "1234", "1234"},
                     {"General", "7", "7"}};
  CatalogLoader loader;
  for (const auto& [format, stored, shown, settings] : cells) {
    const std::string cell = StrCat(R"(<c s="1"><v>)", stored, "</v></c>");
    const std::string workbook = CatalogWorkbook(
        SheetRows({{"x", "name"}, {cell.c_str(), "Lamp"}}),
        StrCat("<numFmts><numFmt numFmtId='164' formatCode='", format,
               "'/></numFmts><cellStyleXfs><xf/></cellStyleXfs><cellXfs><xf/><xf numFmtId='",
               *format == 0 ? 14 : 164, "'/></cellXfs>"),
        settings);
    CHECK(loader.Items(workbook, {"--id-field", "x", "--tag-field", "x", "--value-field", "x"})
              .dump == DumpedItem(shown, "Lamp",
                                  StrCat(R"("tags":["x=)", shown, R"("],"value":")", shown, '"')));
    const auto plain = loader.LoadWithoutFields(workbook, {"--id-field", "x"});
    CHECK(plain.dump == DumpedItem(stored, "Lamp"));
    CHECK(plain.Says("only with --items") == (std::string_view(stored) != shown));
  }
}

TEST_CASE("a number has the value of a workbook's cell, whatever its format shows") {
  const auto [format, stored] = GENERATE(table<const char*, const char*>(
      {{R"("$"00)", "1299"}, {R"("No. "00000)", "1299"}, {"[h]:mm:ss", "1.5"}}));
  const std::string cell = StrCat(R"(<c s="1"><v>)", stored, "</v></c>");
  const std::string workbook =
      CatalogWorkbook(SheetRows({{"name", "x"}, {"Lamp", cell.c_str()}}),
                      StrCat("<numFmts><numFmt numFmtId='164' formatCode='", format,
                             "'/></numFmts><cellXfs><xf/><xf numFmtId='164'/></cellXfs>"));
  CHECK(CatalogLoader().Items(workbook, {"--number-field", "x"}).dump ==
        DumpedItem("Lamp", "Lamp", StrCat(R"("numbers":{"x":)", stored, '}')));
}

TEST_CASE("a workbook's long whole numbers keep their digits, and get no exponent") {
  const auto [stored, shown] =
      GENERATE(table<const char*, const char*>({{"2.017769741882E+16", "20177697418820000"},
                                                {"1.234567890123456E+15", "1234567890123456"},
                                                {"8.9E+19", "89000000000000000000"},
                                                {"6.02E+23", "6.02e+23"}}));
  const std::string cell = StrCat("<c><v>", stored, "</v></c>");
  const std::string workbook =
      CatalogWorkbook(SheetRows({{"id", "name"}, {cell.c_str(), "Lamp"}}), "");
  CHECK(CatalogLoader().Items(workbook).dump == DumpedItem(shown, "Lamp"));
}

TEST_CASE("--items reads the built-in dates and times of Asian workbooks") {
  CatalogLoader loader;
  for (const auto& [format, stored, shown] : {std::tuple(34, "0.75", "18:00:00"),
                                              {55, "0.75", "18:00:00"},
                                              {55, "45292", "2024-01-01"},
                                              {81, "45292", "2024-01-01"}}) {
    const std::string cell = StrCat(R"(<c s="1"><v>)", stored, "</v></c>");
    CHECK(
        loader
            .Items(CatalogWorkbook(SheetRows({{"id", "name"}, {cell.c_str(), "Lamp"}}),
                                   StrCat("<cellXfs><xf/><xf numFmtId='", format, "'/></cellXfs>")))
            .dump == DumpedItem(shown, "Lamp"));
  }
}

TEST_CASE("--items gives a merged cell to each of its rows") {
  const std::string workbook = CatalogWorkbook(
      SheetRows({{"tags", "name", "aliases", "size"},
                 {"", "", "", "cm"},
                 {"x", "a"},
                 {"", "b", "y"},
                 {"", "c"},
                 {"", "d"}}) +
      R"(<mergeCell ref="B1:B2"/><mergeCell ref="A3:A5"/><mergeCell ref="C4:C5"/>)");
  const std::string both = R"("aliases":["y"],"tags":["x"])";
  CatalogLoader loader;
  CHECK(loader.Items(workbook).dump == DumpedItem("a", "a", R"("tags":["x"])") +
                                           DumpedItem("b", "b", both) + DumpedItem("c", "c", both) +
                                           DumpedItem("d", "d"));
  CHECK(loader.Load("", workbook).Says("merged cells"));
}

TEST_CASE("every escape in a workbook's cell is decoded once") {
  const std::string rows =
      SheetRows({{"name"}, {"caf_x00E9_ _xD83D__xDE00_ _x005F_x0041_ _xD83D_"}});
  CHECK(TableLoader().Load("", CatalogWorkbook(rows)).dump == "café 😀 _x0041_ _xD83D_\t0\n");
}

TEST_CASE("--sheet chooses a sheet by name or number, and a refusal lists the sheets") {
  const std::string workbook = CatalogWorkbook(SheetRows({{"Catalog"}}));
  CatalogLoader loader;
  for (const char* sheet : {"other", "2"}) {
    CHECK(loader.Items(workbook, {"--sheet", sheet}).dump ==
          DumpedItem("a", "Sofa", DumpedDetails({{"sku", "a"}})));
  }
  for (const char* flag : {"--id-field", "--sheet"}) {
    const auto refused = loader.Load("", workbook, {flag, "sku"});
    CHECK(refused.status == 2);
    CHECK(refused.Says("1 'Data', 2 'Other'"));
  }
  CHECK(loader.Load("", "name\nLamp\n", {"--sheet", "1"}).Says("no sheet to name"));
}

TEST_CASE("a workbook whose XML exceeds the parser's memory budget is refused") {
  std::string elements;
  for (int i = 0; i < 600'000; ++i) StrAppend(&elements, "<e", i, "/>");
  const auto loaded = TableLoader().Load("", CatalogWorkbook(elements));
  CHECK(loaded.status == 2);
  CHECK(loaded.Says("more than 32 MiB"));
}

}  // namespace
}  // namespace trifecta::cmd

// Files that must not publish a private column or a draft, and whose ids must last.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "tests/cmd/load/compressed.h"
#include "tests/cmd/load/table_loader.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

std::string Found(TableLoader* loader, const std::string& collection, const std::string& query) {
  return loader->node.Run({"-C", collection, "search", query}).output;
}

TEST_CASE("a header such as Product name needs no column of numbers") {
  CatalogLoader loader;
  CHECK(loader.Items("Price list,\nProduct name,Pack size\nRice,1 kg\nOats,5 kg\n").dump ==
        DumpedItem("Oats", "Oats") + DumpedItem("Rice", "Rice"));
}

TEST_CASE("a first row without usual names is the header if the other rows repeat cells") {
  TableLoader loader;
  std::string rows;
  for (char c = 'a'; c <= 'l'; ++c) StrAppend(&rows, "Laulu ", c, c < 'g' ? ",Aino\n" : ",Eino\n");
  const auto loaded = loader.Load("a.csv", "Kappale,Esittäjä\n" + rows, {"--items"});
  CHECK(loaded.RolesOf("Kappale") == "id, text: yes");
  CHECK(std::ranges::count(loaded.dump, '\n') == 12);
  CHECK(loader.Load("b.csv", rows, {"--items"}).status == 2);
  const auto by_number = loader.Load("c.csv", "Valssi,Oiva\n" + rows, {"--items", "--field", "1"});
  CHECK(std::ranges::count(by_number.dump, '\n') == 13);
}

TEST_CASE("a first load searches long lists of ingredients, and part numbers under P/N") {
  CatalogLoader loader;
  const std::string rest(200, 'x');
  loader.Items(StrCat("name,ingredients\nGyros,yogurt ", rest, "\nSoup,leek ", rest, '\n'));
  CHECK(Found(&loader, "c1", "yogurt") == "Gyros\n");
  loader.Items("name,shelf,OEM P/N\nShaft,a,7431-0420\nBelt,b,5120-0031\n");
  CHECK(Found(&loader, "c2", "7431-0420") == "Shaft\n");
}

TEST_CASE("the printed command searches a column that is named like a public one, never a fax") {
  CatalogLoader loader;
  const auto loaded = loader.Items(
      "name,fax,customer,glass,type_of_food\nAda,ask Bo,Ann Lee,tall,Thai\nBea,ask Cy,Bo "
      "Wu,flat,Greek\n");
  CHECK(loaded.Says("--add search=type_of_food"));
  CHECK(loaded.RolesOf("type_of_food") == "-: no");
}

TEST_CASE("a database's NULL is not searched") {
  CatalogLoader loader;
  loader.Items("name,brand\nLamp,NULL\nDesk,Oakley\nSofa,\\N\n");
  CHECK(Found(&loader, "c1", "null").empty());
  CHECK(Found(&loader, "c1", "oakley") == "Desk\n");
}

TEST_CASE("a table with an odd row is never stored as whole lines") {
  TableLoader loader;
  const auto ragged =
      loader.Load("a.csv", "ID,Name,Cost\nP1,Drill,12.50\nP2,Desk, oak,4.10\n", {"--items"});
  CHECK(ragged.status == 6);
  CHECK(ragged.Says("a.csv:3"));
  CHECK(ragged.dump == DumpedItem("P1", "Drill"));
  const std::string people = R"("id","name","salary")"
                             "\n1,\"Ann Lee\",51000\n2,\"Bo Wu\"\n3,\"Cy Day\",40000\n";
  for (const char* name : {"b.csv", ""}) {
    CHECK(loader.Load(name, people, {"--items"}).dump ==
          DumpedItem("1", "Ann Lee") + DumpedItem("3", "Cy Day"));
  }
  CHECK(loader.Load("c.csv", "ID;Name;Price;Stock;\n1;Drill;5;7\n2;Saw;6;8\n", {"--items"}).dump ==
        DumpedItem("1", "Drill") + DumpedItem("2", "Saw"));
}

TEST_CASE("a short row is rejected if a private cell may have shifted into a public column") {
  TableLoader loader;
  const std::string header = "id,name,position,department,salary\n1,Ann,Clerk,Sales,51000\n";
  const auto shifted =
      loader.Load("", header + "2,Bo,Sales,75000\n3,Cy,Cook,Bar,40000\n", {"--items"});
  CHECK((shifted.status == 6 && !Mentions(shifted.dump, "75000")));
  CHECK(shifted.Says("only 4 of 5 cells, so 'name' may hold the private 'position'"));
  const std::string sparse =
      "id,name,department,salary,note\n1,Ann,Bar,1,\n2,Bo,Bar,2,\n3,Cy,Inn,3,\n";
  CHECK(loader.Load("", sparse + "4,Di,Inn,4", {"--items"}).status == 0);
  CHECK(loader.Load("", sparse + "4,Di,75000,\n", {"--items"}).Says("'department' may hold"));
  // Some programs omit the last empty cells of every row.
  CHECK(
      loader
          .Load("",
                header + "2,Bo,Cook\n3,Cy,Cook\n4,Di,Cook,Bar\n5,Ed,Cook,Bar,1\n6,Flo,Cook,Bar,1\n",
                {"--items"})
          .status == 0);
}

TEST_CASE("a figure in a column of figures shows that a short row lacks only a later text") {
  TableLoader loader;
  const auto load = [&loader](const std::string& table) {
    return loader.Load("", table, {"--items", "--value-field", "price"});
  };
  const std::string full = "sku,name,price,note\nA1,Drill,5,new\nS1,Saw,6,old\nH1,Hat,8,worn\n";
  const auto trimmed = load(full + "L1,Lamp,7\nM1,Mug,9,new\n");
  CHECK((trimmed.status == 0 && Mentions(trimmed.dump, "Lamp")));
  CHECK(load(full + "L1,Lamp,late payer\nM1,Mug,9,new\n").Says("'price' may hold the private"));
  CHECK(load("sku,name,secret,price,note\nA1,Drill,x,5,new\nS1,Saw,y,6,old\nL1,Lamp,z,7\nH1,Hat,w,"
             "8,worn\nM1,Mug,v,9,new\n")
            .status == 0);
  CHECK(load("sku,name,price,cost\nA1,Drill,5,1\nS1,Saw,6,2\nL1,Lamp,7\nH1,Hat,8,3\nM1,Mug,9,4\n")
            .Says("'price' may hold the private 'cost'"));
}

TEST_CASE("a table that ends within a row replaces nothing") {
  CatalogLoader loader;
  const std::string table = "id,name,brand\n1,Drill,Acme\n2,Saw,Lux\n3,Socks,Oak\n4,Hat,Elm\n";
  const std::string before = loader.Items(table).dump;
  const auto cut = loader.Again("", table.substr(0, table.find("cks")), {"--replace"});
  CHECK((cut.status != 0 && cut.dump == before));
  CHECK(cut.Says("the input ends in the middle of this row"));
}

TEST_CASE("a table without a usual header is refused, and --format lines stores its lines") {
  TableLoader loader;
  for (const char* text : {"Naam, Mail\nAnn Lee, ann@example.com\nCy Day, cy@example.com\n",
                           "Ann,7\nBo,8,x\nCy,9,x,y\nDi,1,x,y,z\nEd,2,3,4,5,6\n"}) {
    const auto refused = loader.Load("staff.csv", text, {"--items"});
    CAPTURE(refused.said);
    CHECK((refused.status == 2 && refused.dump.empty()));
    CHECK(refused.Says("--field 1"));
    CHECK(loader.Again("staff.csv", text, {"--items", "--format", "lines"}).status == 0);
  }
}

TEST_CASE("a shop's unpublished products are skipped in any format") {
  CatalogLoader loader;
  for (const char* file :
       {R"({"id":1,"title":"Lamp","handle":"a","status":"active"})"
        "\n"
        R"({"id":2,"title":"Launch","handle":"l","vendor":"Lux","status":"draft","variants":[]})",
        R"([{"id":1,"name":"Lamp","regular_price":"1","catalog_visibility":"visible"},
               {"id":2,"name":"Launch","regular_price":"1","catalog_visibility":"hidden"}])",
        "sku,name,product_type,product_online\n1,Lamp,simple,1\n2,Launch,simple,2\n",
        "sku,name,product_type,visibility\n2,Launch,simple,Not Visible "
        "Individually\n1,Lamp,simple,Catalog\n",
        "ID,Name,Regular price,Visibility in catalog\n1,Lamp,5,visible\n2,Launch,5,hidden\n",
        "ID,Tipo,REF,Nome,Publicado,Destaque,Visibilidade\n1,simple,,Lamp,1,0,visible\n2,simple,,"
        "Launch,0,0,visible\n"}) {
    const auto loaded = loader.Items(file);
    CAPTURE(file);
    CHECK(loaded.Says("is a draft or not published"));
    CHECK((Mentions(loaded.dump, "Lamp") && !Mentions(loaded.dump, "Launch")));
  }
  CHECK(loader.compared == 6);
}

TEST_CASE("a tag of the state keeps the drafts of JSON, but not those of Shopify's table") {
  CatalogLoader loader;
  const std::vector<std::string> flags = {"--tag-field", "status"};
  CHECK(loader.Items(R"({"id":2,"title":"Launch","handle":"l","status":"draft"})", flags).dump ==
        DumpedItem("2", "Launch", R"("tags":["status=draft"])"));
  CHECK(loader.Items("Handle,Title,Status\nl,Launch,draft\n", flags).dump.empty());
}

TEST_CASE("the default row of a Magento product is its text, and not a translation") {
  CatalogLoader loader;
  const std::string header = "sku,store_view_code,name,product_type\n";
  const auto loaded = loader.Items(header + "B1,,Duffle Bag,simple\nB1,fr,Sac marin,simple\n");
  CHECK((Mentions(loaded.dump, "Duffle Bag") && loaded.Says("translates a product")));
  CHECK(Mentions(loader.Items(header + "B1,fr,Sac marin,simple\n").dump, "Sac marin"));
}

TEST_CASE("a private column with the state -1 gets a note that names the value") {
  CatalogLoader loader;
  CHECK(loader.Items("ID,Name,Veröffentlicht\n1,Lampe,1\n2,Neu,-1\n").Says("is '-1' in 1 of 2"));
}

TEST_CASE("a dotted column changes the nested member, and the last write counts") {
  CatalogLoader loader;
  loader.Items(R"({"id":1,"name":"Chips","brand":{"name":"Hodko"},"stock":{"qty":1,"cost":3}})",
               {"--detail-field", "brand.name", "--value-field", "stock"});
  const auto merge = [&loader](const std::string& text) {
    return loader.Again("", text, {"--update", "--records"});
  };
  CHECK(Mentions(merge("id,stock.qty\n1,9\n").dump, R"("value":{"qty":9,"cost":3})"));
  merge("id,brand.name\n1,Rempel\n");
  CHECK(Found(&loader, "c1", "rempel") == "Chips\n");
  merge(R"({"id":1,"brand":{"name":"Third"}})");
  CHECK(Found(&loader, "c1", "third") == "Chips\n");
  CHECK(Found(&loader, "c1", "rempel").empty());
  CHECK_FALSE(Mentions(loader.node.Ok({"-C", "c1", "dump", "--records"}), R"("stock.qty")"));
  merge(R"({"id":1,"sizes":[{"name":"S"}]})");
  CHECK(merge("id,sizes.name\n1,M\n").Says("leads through an array"));
}

TEST_CASE("a dotted name is the nested member if there is one, and otherwise the flat one") {
  CatalogLoader loader;
  const std::string tag = R"("tags":["c.lvl0=Food"])";
  const std::string flat = R"({"id":1,"name":"A","c.lvl0":"Food"})";
  const std::string both = R"({"id":1,"name":"A","c.lvl0":"Flat","c":{"lvl0":"Food"}})";
  for (const std::string& record : {flat, both})
    CHECK(loader.Items(record, {"--tag-field", "c.lvl0"}).dump == DumpedItem("1", "A", tag));
  const std::vector<std::string> exact = {"--exact-tag-field", "c.lvl0"};
  CHECK(loader.Items(flat, exact).dump == DumpedItem("1", "A", tag));
  const auto refused = loader.Load("", both, exact);
  CHECK((refused.dump.empty() && refused.Says(R"(has both "c" and "c.lvl0")")));
}

TEST_CASE("a hidden path that covers nothing gets a note") {
  CatalogLoader loader;
  const auto hiding = [&loader](const char* path) {
    return loader.Items(R"({"id":1,"name":"Chips","stock":{"cost":3,"bins":[{"at":1}]}})",
                        {"--whole-record", "--hide-field", path});
  };
  CHECK(hiding("stock.*").Says("so write 'stock'"));
  CHECK(hiding("stock.cots").Says("lacks 'stock.cots', so nothing is private by it"));
  CHECK_FALSE(hiding("stock.bins.at").Says("lacks"));
  CHECK(Mentions(loader.node
                     .Run({"collection", "set", "c3", "fields",
                           R"({"id":"id","text":"name","hidden":["stock.cots"]})"})
                     .error,
                 "lack 'stock.cots'"));
}

// Forty numbered parts, of which two have one name. `first` precedes them.
std::string NumberedParts(const std::string& header, bool has_codes, int first) {
  std::string table = header;
  for (int part = first; part <= 40; ++part) {
    StrAppend(&table, part - first + 1, ";Bolt M", part == 8 ? 7 : part);
    StrAppend(&table, has_codes ? StrCat(";BX-", 100 + part) : "", '\n');
  }
  return table;
}

TEST_CASE("a column that counts the rows is no id, so a new row at the top changes no id") {
  CatalogLoader loader;
  CHECK(Mentions(loader.Items(NumberedParts("Lp;Nazwa;Kod\n", true, 1)).dump, R"("id":"BX-108")"));
  loader.Again("", NumberedParts("Lp;Nazwa;Kod\n", true, 0), {"--items"});
  CHECK(loader.node.Ok({"-C", "c1", "count"}) == "41\n");
  CHECK(Mentions(loader.Items(NumberedParts("No.;Name\n", false, 1)).dump, R"("id":"Bolt M7")"));
  CHECK(Mentions(loader.Items(NumberedParts("id;Name\n", false, 1)).dump, R"("id":"8")"));
}

TEST_CASE("an id that a spreadsheet has rounded rejects its row") {
  TableLoader loader;
  const auto loaded = loader.Load(
      "a.csv", "sku,name\n4.03601E+12,Hook 1.5\n\"4,03601E+12\",Hook 3\n1E5,Nut\n", {"--items"});
  CHECK(loaded.status == 6);
  CHECK(loaded.Says("a.csv:2"));
  CHECK(loaded.Says("the id 4.03601E+12 in 'sku' is a long number that a spreadsheet has rounded"));
  CHECK((Mentions(loaded.dump, "Nut") && !Mentions(loaded.dump, "Hook")));
  CHECK(loader.Load("", "id,name,ean\n1,Hook,4.03601E+12\n2,Nut,4036010000017\n", {"--items"})
            .Says("'ean' has long numbers that a spreadsheet has rounded"));
}

TEST_CASE("codes that are the id or come first are searched, whatever their header") {
  CatalogLoader loader;
  size_t loads = 0;
  for (const char* header :
       {"Part Number,Description", "id,name", "Item No.,name", "Product Code,name",
        "Artikel-Nr.,Bezeichnung", "Код,name", "IPN,name"}) {
    CAPTURE(header);
    loader.Items(StrCat(header, "\nAB-1042,Hinge\nAB-1043,Latch\n"));
    CHECK(Found(&loader, StrCat("c", ++loads), "AB-1042") == "Hinge\n");
  }
  loader.Items(R"({"products":[
      {"id":1,"title":"Lamp","handle":"a","vendor":"Lumen","variants":[{"sku":"LA-7"},{"sku":"LA-8"}]},
      {"id":2,"title":"Desk","handle":"b","vendor":"Oaken","variants":[{"sku":"DE-1"}]}]})");
  for (const char* query : {"lumen", "LA-8"})
    CHECK(Found(&loader, StrCat("c", loads + 1), query) == "Lamp\n");
}

TEST_CASE("dates, amounts, keys of a database and the codes of people are not searched") {
  CatalogLoader loader;
  for (const char* table :
       {"day,name\n2026-01-02,Ann\n2026-01-03,Bo\n", "cost,name\n12.50,Ann\n13.75,Bo\n",
        "id,name\n20417,Ann\n20533,Bo\n", "badge,name,salary\nK-104,Ann,1\nK-221,Bo,2\n",
        "badge,name,mail\nK-104,Ann,a@b.org\nK-221,Bo,b@b.org\n",
        "name,supplier part\nAnn,K-104\nBo,K-221\n"}) {
    CAPTURE(table);
    CHECK_FALSE(Mentions(loader.Items(table).dump, "details"));
  }
}

TEST_CASE("HTML tags are not searched") {
  CatalogLoader loader;
  const std::string record =
      R"({"id":1,"name":"Post","body":"<p class=\"lead\">Any <strong>kind</strong></p>"})";
  loader.Items(record, {"--search-all"});
  loader.Items(record, {"--detail-field", "body"});
  for (const char* collection : {"c1", "c2"}) {
    CHECK(Found(&loader, collection, "kind") == "Post\n");
    for (const char* word : {"strong", "class", "lead"})
      CHECK(Found(&loader, collection, word).empty());
  }
}

std::string WorkbookAt(const std::string& main_part, const std::string& sheet) {
  return Zip({{"_rels/.rels",
               StrCat(R"(<Relationships><Relationship Type="x/officeDocument" Target="/xl/)",
                      main_part, R"("/></Relationships>)")},
              {"xl/" + main_part, R"(<workbook><sheet name="Data" r:id="a"/></workbook>)"},
              {StrCat("xl/_rels/", main_part, ".rels"),
               R"(<Relationships><Relationship Id="a" Target="sheet.xml"/></Relationships>)"},
              {"xl/sheet.xml", "<worksheet>" + sheet + "</worksheet>"}});
}

TEST_CASE("a workbook's main part may have any name, and its booleans may be words") {
  CatalogLoader loader;
  const std::string rows = SheetRows({{"id", "name", "sale"},
                                      {"1", "Lamp", R"(<c t="b"><v>false</v></c>)"},
                                      {"2", "Desk", R"(<c t="b"><v>true</v></c>)"}});
  CHECK(loader.Items(WorkbookAt("workbook2.xml", rows), {"--tag-field", "sale"}).dump ==
        DumpedItem("1", "Lamp", R"("tags":["sale=FALSE"])") +
            DumpedItem("2", "Desk", R"("tags":["sale=TRUE"])"));
}

TEST_CASE("a column that its sheet hides stays private, unless a flag names it") {
  CatalogLoader loader;
  const std::string workbook =
      WorkbookAt("workbook.xml", R"(<cols><col min="2" max="4" hidden="1"/></cols>)" +
                                     SheetRows({{"name", "category", "sku", "tags", "brand"},
                                                {"Lamp", "Slow", "A-1", "x", "Lux"},
                                                {"Desk", "Dead", "A-2", "y", "Oak"}}));
  CHECK(loader.Items(workbook).dump ==
        DumpedItem("Desk", "Desk", DumpedDetails({{"brand", "Oak"}})) +
            DumpedItem("Lamp", "Lamp", DumpedDetails({{"brand", "Lux"}})));
  CHECK(Mentions(loader.Items(workbook, {"--tag-field", "category"}).dump, "category=Slow"));
}

TEST_CASE("a stray cell in the last column does not make a workbook too large") {
  CatalogLoader loader;
  std::string rows = SheetRows({{"id", "name", R"(<c r="XFD1" t="str"><v>x</v></c>)"}});
  for (int id = 0; id < 5'000; ++id) rows += SheetRows({{StrCat(id).c_str(), "Lamp"}});
  loader.Items(WorkbookAt("workbook.xml", rows), {"--timeout", "30s"});
  CHECK(loader.node.Ok({"-C", "c1", "count"}) == "5000\n");
}

TEST_CASE("an upload is charged for the memory of a workbook's empty strings") {
  LiveNode node;
  std::string strings = "<sst>";
  for (int i = 0; i < 13'000'000; ++i) strings += "<si/>";
  const std::string workbook = Zip(
      {{"xl/workbook.xml", R"(<workbook><sheet name="Data" r:id="a"/></workbook>)"},
       {"xl/_rels/workbook.xml.rels", R"(<Relationships><Relationship Id="a" Target="sheet.xml"/>
               <Relationship Id="b" Type="x/sharedStrings" Target="strings.xml"/></Relationships>)"},
       {"xl/sheet.xml", "<worksheet/>"},
       {"xl/strings.xml", strings + "</sst>"}});
  CHECK(PostFile(&node, "c/preview", workbook).status == 413);
}

TEST_CASE("the album is the text of a list of albums") {
  const auto loaded = CatalogLoader().Items(
      "Year,Album,Artist,Subgenre\n1971,Blue,Joni Mitchell,Folk\n1969,Abbey Road,The Beatles,Pop\n"
      "1977,Low,David Bowie,Ambient\n");
  CHECK(loaded.RolesOf("Album").ends_with("text: yes"));
}

}  // namespace
}  // namespace trifecta::cmd

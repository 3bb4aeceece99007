// Kept records, as a user of the CLI meets them.
#include <regex>
#include <string>
#include <vector>

#include "cmd/cli/shell_line.h"
#include "storage/json/json_source.h"
#include "tests/cmd/backup/backup_text.h"
#include "tests/cmd/load/table_loader.h"

namespace trifecta::cmd {
namespace {

struct KeptShop {
  static constexpr const char* kTable =
      "sku,name,supplier,sales,views,cost\n"
      "D1,Drill,Nordwerk,90,200,secret4\n"
      "L1,Lamp,Luxor,5,7,secret9\n";

  explicit KeptShop(std::vector<std::string> flags = {"--weight-field", "sales"}) {
    flags.insert(flags.begin(), {"load", "--items", "--detail-field", "none"});
    Ok(flags, kTable);
  }

  ToolResult Run(std::vector<std::string> arguments, std::string input = "") {
    arguments.insert(arguments.begin(), {"-C", "shop"});
    return node.Run(std::move(arguments), {.input = std::move(input)});
  }
  std::string Ok(std::vector<std::string> arguments, std::string input = "") {
    arguments.insert(arguments.begin(), {"-C", "shop"});
    return node.Ok(std::move(arguments), std::move(input));
  }
  // `members` follow the id and the text.
  ToolResult Set(const std::string& members, std::vector<std::string> flags = {"--rederive"}) {
    flags.insert(flags.begin(), {"collection", "set", "shop", "fields",
                                 R"({"id":"sku","text":"name")" + members + "}"});
    return node.Run(std::move(flags));
  }
  std::string Drill() { return Ok({"dump", "D1"}); }

  LiveNode node;
};

TEST_CASE_METHOD(KeptShop, "other fields apply to the stored items, unless it is a dry run") {
  const std::string members = R"(,"tags":["supplier"],"weight":"sales")";
  CHECK(Mentions(Set(members, {"--dry-run"}).output, R"("tags":["supplier=Luxor"])"));
  CHECK(Ok({"count", "--tag", "supplier=Luxor"}) == "0\n");
  CHECK(Set(members, GENERATE(std::vector<std::string>{}, std::vector<std::string>{"--no-wait"}))
            .status == 0);
  CHECK(Ok({"count", "--tag", "supplier=Luxor"}) == "1\n");
}

TEST_CASE_METHOD(KeptShop,
                 "an order overwrites weights, and later loads of tables and JSON follow it") {
  Ok({"increment", "D1", "7"});
  CHECK(Set(R"(,"order":["views"])").status == 0);
  Ok({"load"}, "sku,name,views\nS1,Saw,50.5\n");
  Ok({"load"}, R"({"sku":"A1","name":"Axe","views":-1})"
               "\n");
  Ok({"load"}, "sku,name,views,maker\nB1,Bit,900,Acme\n");
  CHECK(Ok({"search", ""}) == "Axe\nLamp\nSaw\nDrill\nBit\n");
  CHECK(Mentions(Run({"load", "--sync", "--dry-run", "--yes"}, kTable).error, "2 unchanged"));
  CHECK(Mentions(node.Run({"collection", "set", "shop", "clicks", "true"}).error, "order"));
}

TEST_CASE_METHOD(KeptShop,
                 "search prints one item of each text or tag, and show lists ignored settings") {
  Ok({"add", "--id", "D2", "--tag", "a=1", "drill"});
  Ok({"add", "--id", "D3", "--tag", "a=1", "Drill bit"});
  CHECK(Ok({"search", "--ids", "--distinct", "--after", "d1", "dri"}) == "D3\tDrill bit\n");
  CHECK(Ok({"search", "--ids", "--distinct-tag", "a", "dri"}) == "D1\tDrill\nD2\tdrill\n");
  node.Ok({"collection", "set", "shop", "algolia",
           R"({"name":"Shop","settings":{"a":1,"distinct":1}})"});
  CHECK(Mentions(node.Ok({"collection", "show", "shop"}), "\nignored    a\n"));
}

TEST_CASE_METHOD(KeptShop, "deriving again keeps clicks, patches and expiries") {
  Ok({"increment", "D1", "7"});
  Ok({"update", "D1", "--add-tag", "team=red", "--text", "Best drill", "--expires",
      "2090-01-01T00:00:00Z"});
  CHECK(Set(R"(,"weight":"views","tags":["supplier"])").status == 0);
  CHECK(Drill() == DumpedItem("D1", "Best drill",
                              R"("tags":["supplier=Nordwerk","team=red"],)"
                              R"("expires":"2090-01-01T00:00:00Z")",
                              207));
}

TEST_CASE_METHOD(KeptShop,
                 "a part that the fields cannot give stays, and the command exits with 6") {
  const ToolResult result = Set(R"(,"weight":"cost","tags":["supplier"])");
  CHECK(result.status == 6);
  CHECK(Mentions(result.error, "item 'D1', weight: "));
  CHECK(Drill() == DumpedItem("D1", "Drill", R"("tags":["supplier=Nordwerk"])", 90));
  CHECK(Set(R"(,"weight":"views")").status == 0);
  CHECK(Drill() == DumpedItem("D1", "Drill", "", 200));
}

TEST_CASE_METHOD(KeptShop, "a blocked item follows the new fields once it is unblocked") {
  Ok({"block", "D1"});
  CHECK(Set(R"(,"weight":"views")").status == 0);
  Ok({"unblock", "D1"});
  CHECK(Drill() == DumpedItem("D1", "Drill", "", 200));
}

TEST_CASE_METHOD(KeptShop, "a discarded path leaves what blocks remember, and their backups") {
  Ok({"block", "D1", "unknown"});
  // After a publish, only the index of blocks remembers the item.
  if (GENERATE(false, true)) Ok({"load", "--replace"}, kTable);
  REQUIRE(Mentions(Ok({"dump", "--blocked", "--records"}), "secret4"));
  CHECK(Set(R"(,"discard":["cost"])").status == 0);
  const std::string blocks = Ok({"dump", "--blocked", "--records"});
  CHECK(Mentions(blocks, "Nordwerk"));
  CHECK_FALSE(Mentions(blocks, "secret4"));
  const std::string backup = Unpacked(node.Ok({"backup", "-"}));
  CHECK(Mentions(backup, "Nordwerk"));
  CHECK_FALSE(Mentions(backup, "secret4"));
  CHECK(Run({"get", "D1"}).error == "'D1' is blocked\n");
}

TEST_CASE_METHOD(KeptShop, "a load changes what a block remembers, but restore --merge does not") {
  const std::string backup = node.Ok({"backup", "-"});
  Ok({"block", "D1"});
  Ok({"load"}, "sku,name,sales\nD1,Hammer,3\n");
  node.Ok({"restore", "--merge", "-"}, backup);
  Ok({"unblock", "D1"});
  CHECK(Drill() == DumpedItem("D1", "Hammer", "", 3));
}

TEST_CASE_METHOD(KeptShop, "another id is refused, and a dump with records takes it") {
  Ok({"increment", "D1", "7"});
  const ToolResult refused = node.Run(
      {"collection", "set", "shop", "fields", R"({"id":"supplier","text":"name"})", "--rederive"});
  CHECK(refused.status == 4);
  CHECK(Mentions(refused.error, "dump --records"));
  CHECK(Set(R"(,"weight":"sales")").status == 0);
  Ok({"load", "--replace", "--id-field", "supplier"}, Ok({"dump", "--records"}));
  CHECK(Ok({"dump"}) ==
        DumpedItem("Luxor", "Lamp", "", 5) + DumpedItem("Nordwerk", "Drill", "", 97));
}

TEST_CASE_METHOD(KeptShop, "a dump has records only on request, and then loads without loss") {
  Ok({"update", "D1", "--add-tag", "team=red"});
  const ToolResult plain = Run({"dump"});
  CHECK_FALSE(Mentions(plain.output, "secret"));
  CHECK(Mentions(plain.error, "add --records"));
  const std::string dump = Ok({"dump", "--records"});
  CHECK(dump.starts_with(Ok({"get", "--records", "D1"})));
  CHECK(Mentions(dump,
                 R"("cost":"secret4"},"origin":{"row":true,"weight":90,"edited":["+team=red"],)"
                 R"("sources":[]})"));
  node.Ok({"-C", "a", "load"}, dump);
  node.Ok({"-C", "b", "load", "--items"}, dump);
  CHECK(node.Ok({"-C", "a", "dump", "--records"}) == dump);
  CHECK(node.Ok({"-C", "b", "dump", "--records"}) == dump);
}

TEST_CASE_METHOD(KeptShop, "only a single whole item removes the record, and a sync supplies it") {
  CHECK(Mentions(Run({"add", "--id", "L1", "Lamp"}).error, "use 'update'"));
  Ok({"load"}, Drill());
  CHECK(Mentions(Set(R"(,"weight":"sales")").error, "1 item without a record"));
  Ok({"load", "--sync", "--keep-weights"}, kTable);
  CHECK(Mentions(Run({"load", "--sync", "--keep-weights"}, kTable).error, "2 unchanged"));
  CHECK(Mentions(Ok({"dump", "--records"}), "secret9"));
}

TEST_CASE_METHOD(KeptShop,
                 "a sync writes a record that alone has changed, and a plain dump removes none") {
  std::string table = kTable;
  table.replace(table.find("secret9"), 7, "secret8");
  CHECK(Mentions(Run({"load", "--sync"}, table).error, "1 changed, 1 unchanged"));
  CHECK(Mentions(Run({"load", "--sync"}, Ok({"dump"})).error, "2 unchanged"));
  CHECK(Mentions(Ok({"get", "--records", "L1"}), "secret8"));
}

TEST_CASE_METHOD(KeptShop, "a partial file is refused with the command that merges it") {
  const std::string stock = "sku,supplier,stock\nD1,Südwerk,4\nX9,None,1\n";
  const ToolResult refused = Run({"load"}, stock);
  CHECK(refused.status == 2);
  CHECK(Mentions(refused.error, " --update -\n"));
  CHECK(Set(R"(,"tags":["supplier"],"weight":"sales")").status == 0);
  Ok({"load", "--update", "--records"}, stock);
  Ok({"load", "--update", "--records"}, R"({"sku":"D1","sales":3})");
  CHECK(Drill() == DumpedItem("D1", "Drill", R"("tags":["supplier=Südwerk"])", 3));
  CHECK(Mentions(Ok({"get", "--records", "D1"}), R"("cost":"secret4","stock":"4"})"));
  CHECK(Ok({"count"}) == "2\n");
}

TEST_CASE_METHOD(KeptShop, "a plain update changes the record too") {
  CHECK(Set(R"(,"tags":["supplier","views"])").status == 0);
  Ok({"load", "--update"}, "sku,views\nD1,8\n");
  CHECK(Mentions(Ok({"get", "--records", "D1"}), R"("views":"8","cost")"));
  CHECK(Mentions(Drill(), R"(["supplier=Nordwerk","views=8"])"));
}

TEST_CASE_METHOD(KeptShop, "the tag of a sync outlasts other fields") {
  Ok({"load", "--sync", "--tag", "feed=a"}, "sku,name,views\nS1,Saw,3\n");
  CHECK(Set(R"(,"weight":"views")").status == 0);
  CHECK(Drill() == DumpedItem("D1", "Drill", "", 200));
  CHECK(Ok({"dump", "S1"}) == DumpedItem("S1", "Saw", R"("tags":["feed=a"])", 3));
}

TEST_CASE("searched, hidden and discarded columns are not shown, also after later loads") {
  KeptShop shop(
      {"--whole-record", "--search-all", "--hide-field", "cost", "--discard-field", "views"});
  const auto check = [&shop] {
    const std::string found = shop.Ok({"search", "nordwerk", "--json", "--values"});
    CHECK(Mentions(found, "Drill"));
    CHECK_FALSE(Mentions(found, "secret"));
    CHECK_FALSE(Mentions(shop.Ok({"dump", "--records"}), R"("views":)"));
  };
  check();
  shop.Ok({"load", "--items", "--replace", "--whole-record", "--tag-field", "cost"}, shop.kTable);
  check();
  CHECK(shop.Ok({"count", "--tag", "cost=secret4"}) == "1\n");
}

TEST_CASE_METHOD(KeptShop, "a column that cannot be hidden stops the load before it sends") {
  const ToolResult result =
      Run({"load", "--replace", "--hide-field", GENERATE("cots", "name")}, "sku,name\nS1,Saw\n");
  CHECK(result.status == 2);
  CHECK(Ok({"count"}) == "2\n");
}

TEST_CASE("a dump brings no discarded column, and shows no searched one in another collection") {
  KeptShop shop({"--whole-record"});
  shop.node.Ok({"collection", "create", "a", "--type", "items", "--fields",
                R"({"id":"sku","text":"name","value":"*","discard":["cost"]})"});
  for (const std::string& dump : {shop.Ok({"dump"}), shop.Ok({"dump", "--records"})}) {
    for (const char* flag : {"--replace", "--items"}) {
      shop.node.Ok({"-C", "a", "load", flag}, dump);
      CHECK_FALSE(Mentions(shop.node.Ok({"-C", "a", "dump", "--records"}), "secret"));
    }
  }
  CHECK(shop.Set(R"(,"search":["cost"])").status == 0);
  shop.node.Ok({"-C", "b", "load", "--items"}, shop.Ok({"dump"}));
  CHECK(shop.node.Ok({"-C", "b", "search", "secret4"}) == "Drill\n");
  CHECK_FALSE(Mentions(shop.node.Ok({"-C", "b", "search", "drill", "--json"}), "secret"));
}

TEST_CASE("whatever would show a hidden column again says so") {
  KeptShop shop({"--whole-record"});
  const std::string backup = shop.Ok({"backup", "-"});
  shop.Ok({"collection", "fields", "--add", "hidden=cost"});
  CHECK(shop.Run({"load", "--rename", "cost=ek"}, shop.kTable).status == 4);
  CHECK(shop.Run({"load"}, "sku,name,cost,cost\nD1,Drill,1,2\n").status == 2);
  CHECK(Mentions(shop.Run({"load"}, "sku,name,Cost (EUR)\nD1,Drill,1\n").error, "lacks 'cost'"));
  const std::string said = shop.Set(R"(,"value":"*","hidden":["cots"])").error;
  CHECK(Mentions(said, "'cost' is no longer hidden"));
  CHECK(Mentions(said, "lack 'cots'"));
  CHECK(Mentions(shop.Run({"restore", "--replace", "--replace-policy", "-"}, backup).error,
                 "hidden 'cots', which --replace-policy removes"));
}

TEST_CASE_METHOD(KeptShop, "what a value has shown can be discarded, and then stays out") {
  CHECK(Set(R"(,"value":"cost")").status == 0);
  Ok({"load", "--update", "--value-field", "cost"}, "sku,cost\nD1,secret5\n");
  CHECK(Set(R"(,"discard":["cost"])").status == 0);
  Ok({"load", "--update"}, "sku,cost,stock\nD1,secret6,1\n");
  CHECK_FALSE(Mentions(Ok({"dump", "--records"}), "secret"));
}

TEST_CASE_METHOD(KeptShop, "new ids that would merge the items of a dump are refused") {
  Ok({"load", "--update", "--records"}, "sku,supplier\nD1,Luxor\n");
  CHECK(Run({"load", "--replace", "--id-field", "supplier"}, Ok({"dump", "--records"})).status ==
        2);
  CHECK(Ok({"count"}) == "2\n");
}

TEST_CASE("--no-records stores only the mapped columns") {
  KeptShop shop({"--no-records"});
  CHECK(shop.Ok({"dump", "--records"}) == shop.Ok({"dump"}));
}

TEST_CASE_METHOD(KeptShop, "an oversized record is not kept, and its item is") {
  const ToolResult result =
      Run({"load"}, "sku,name,html\nS1,Saw," + std::string(103'000, 'x') + "\n");
  CHECK(result.status == 6);
  CHECK(Mentions(result.error, "--discard-field"));
  CHECK(Ok({"dump", "--records", "S1"}) == DumpedItem("S1", "Saw"));
}

TEST_CASE_METHOD(KeptShop, "--replace-policy gives a live collection all that its backup has") {
  CHECK(Set(R"(,"weight":"sales","hidden":["cost"])").status == 0);
  Ok({"update", "D1", "--add-tag", "team=red"});
  const std::string contents = node.Contents(), backup = Ok({"backup", "-"});
  CHECK(Set(R"(,"tags":["supplier"],"hidden":["views"],"discard":["cost"])").status == 0);
  node.Ok({"collection", "set", "shop", "clicks", "true"});
  Ok({"synonyms", "-"}, "lamp, light\n");
  Ok({"add", "Saw"});
  CHECK(Run({"restore", "-"}, backup).status == 4);
  for (int i = 0; i < 2; ++i) {
    Ok({"restore", "--replace", "--replace-policy", "-"}, backup);
    CHECK(node.Contents() == contents);
  }
}

TEST_CASE("a collection from the backup of an earlier release keeps records only with rederive") {
  LiveNode node;
  node.Ok({"restore", "-"},
          SealedBackup(CollectionLine({"old", {{"type", "items"}}}) + "1\t0\t{\"text\":\"a\"}\n"));
  const std::string fields = R"({"id":"id","text":"name"})",
                    table = "id,name,cost\n1,Drill,secret\n";
  node.Ok({"collection", "set", "old", "fields", fields});
  node.Ok({"-C", "old", "load"}, table);
  CHECK_FALSE(Mentions(node.Ok({"-C", "old", "dump", "--records"}), "secret"));
  node.Ok({"collection", "set", "old", "fields", fields, "--rederive"});
  node.Ok({"-C", "old", "load"}, table);
  CHECK(Mentions(node.Ok({"-C", "old", "dump", "--records"}), "secret"));
}

TEST_CASE("the command that a first load prints makes a column searchable, and shows it nowhere") {
  CatalogLoader loader;
  const auto loaded = loader.Items("name,Critic's pick\nNoma,Nordic\nLa Pergola,Italian\n");
  CHECK((loaded.RolesOf("name") == "id, text: yes" && loaded.RolesOf("Critic's pick") == "-: no"));
  std::smatch command;
  REQUIRE(std::regex_search(loaded.said, command, std::regex("\n  trifecta (.*)")));
  loader.node.Ok(ParseShellLine(command[1].str()).words);
  const std::string found = loader.node.Ok({"-C", "c1", "search", "nordic", "--json"});
  CHECK(Mentions(found, "Noma"));
  CHECK_FALSE(Mentions(found, "Nordic"));
}

TEST_CASE("a first load of a table without a header lists the visible columns by number") {
  CatalogLoader loader;
  const auto loaded =
      loader.Items("AAL,Aalborg,x\nAAR,Aarhus,y\n", {"--id-field", "1", "--field", "2"});
  CHECK((loaded.RolesOf("1") == "id: yes" && loaded.RolesOf("3") == "-: no"));
  CHECK(Mentions(
      loader.node.Ok({"--json", "-C", "json", "load", "--items", "--id-field", "1", "--field", "2"},
                     "AAL,Aalborg,x\nAAR,Aarhus,y\n"),
      R"("visitors can see only column 2, column 1")"));
}

TEST_CASE("a first row that names several codes is a header") {
  CatalogLoader loader;
  const auto loaded =
      loader.Items("Airport Code,Airport,Country Code\nAAL,Aalborg,DK\nAAR,Aarhus,DK\n",
                   {"--id-field", "1", "--field", "2"});
  CHECK(Mentions(loaded.dump, "Aalborg"));
  CHECK_FALSE(Mentions(loaded.dump, R"("text":"Airport")"));
}

TEST_CASE("a first load searches public columns, and no others") {
  CatalogLoader loader;
  const auto first = [&loader](const std::string& table) {
    const std::string dump = loader.Items(table).dump;
    return dump.substr(0, dump.find('\n') + 1);
  };
  CHECK(first("Title,Author Name,Genres,blood_type,Publisher\nA,Orwell,Satire,0,x@y.org\n"
              "B,Austen,Satire,B,y@y.org\nC,Mann,Drama,A,z@y.org\nD,Zola,Drama,0,w@y.org\n") ==
        DumpedItem("A", "A",
                   R"("tags":["Genres=Satire"],)" +
                       DumpedDetails({{"Author Name", "Orwell"}, {"Genres", "Satire"}})));
  CHECK(first("Künstler;Titel;Produktkategorie;Einkauf\nKlee;Engel;Bild;teuer\n"
              "Arp;Wolke;Plastik;billig\n") ==
        DumpedItem("Engel", "Engel",
                   DumpedDetails({{"Künstler", "Klee"}, {"Produktkategorie", "Bild"}})));
  CHECK(first("Nom du produit,Catégorie,País\nBrie,Fromage,FR\nCidre,Boisson,ES\n") ==
        DumpedItem("Brie", "Brie", DumpedDetails({{"Catégorie", "Fromage"}, {"País", "FR"}})));
  CHECK(first("nombre,estado\r\r\nAda,activo\r\r\nBo,anulado\r\r\nCy,activo\r\r\n") ==
        DumpedItem("Ada", "Ada"));
  CHECK(first("name,state\nA,OR\nB,WA\nC,CA\nD,NV\nE,UT\nF,ID\n") ==
        DumpedItem("A", "A", DumpedDetails({{"state", "OR"}})));
  CHECK(first("name,lat,lng\nLima,-12,-77\n") ==
        DumpedItem("Lima", "Lima", R"("location":{"lat":-12,"lon":-77})"));
  CHECK(
      first(
          "first_name,last_name,city,team,lat,lon\nAda,King,York,Red,1,2\nBo,Li,Rome,Blue,3,4\n") ==
      DumpedItem("Ada King", "Ada King", DumpedDetails({{"team", "Red"}})));
  CHECK(first(R"([{"film":"Alien","cast":["Weaver"],"note":"x","votes":9},)"
              R"({"film":"Heat","cast":["Pacino"],"note":"x","votes":7}])") ==
        DumpedItem("Alien", "Alien", DumpedDetails({{"cast", "Weaver"}}), 9));
}

TEST_CASE("a load with column flags, or into a collection that exists, takes no public columns") {
  CatalogLoader loader;
  const std::string table = "title,author\nA,Orwell\nB,Austen\n";
  const std::string bare = DumpedItem("A", "A") + DumpedItem("B", "B");
  CHECK(loader.Items(table, {"--field", "title"}).dump == bare);
  loader.node.Ok({"collection", "create", "c2", "--type", "items"});
  CHECK(loader.Items(table).dump == bare);
}

TEST_CASE("repeated texts get a listed id from public columns, which later loads keep") {
  CatalogLoader loader;
  const std::string table = "title,year,cost\nDune,1984,1\nDune,2021,2\n";
  const std::string dump = DumpedItem("Dune|1984", "Dune") + DumpedItem("Dune|2021", "Dune");
  CHECK(loader.Items(table).dump == dump);
  CHECK(loader.Again("", table, {"--sync"}).Says("2 unchanged"));
  CHECK(loader.Again("", "title,cost\nDune,3\n", {}).status == 2);
}

TEST_CASE("a repeated name publishes no code that follows it under another header") {
  CatalogLoader loader;
  for (const char* header : {"passport", "door code", "coupon", "license key"}) {
    CHECK(loader.Items(StrCat("name,", header, "\nAnn Lee,X4410021\nAnn Lee,X9983310\n")).dump ==
          DumpedItem("Ann Lee", "Ann Lee") + DumpedItem("Ann Lee|2", "Ann Lee"));
  }
}

TEST_CASE("namesakes are told apart by a record's number, but not by a private number") {
  CatalogLoader loader;
  const std::string rows = ";Vorname;Nachname\n7;Ada;King\n9;Ada;King\n";
  for (const char* header :
       {"PERS_NR", "ID Funcionário", "Personalnummer", "Item no.", "Número de empleado"}) {
    CHECK(loader.Items(header + rows).dump ==
          DumpedItem("7", "Ada King") + DumpedItem("9", "Ada King"));
  }
  for (const char* header : {"Telefonnummer", "Passport no."}) {
    const auto loaded = loader.Items(header + rows);
    CHECK(std::ranges::count(loaded.dump, '\n') == 2);
    CHECK(loaded.dump.find_first_of("79") == std::string::npos);
  }
}

TEST_CASE(
    "an article number that some records share completes a listed id, but no unknown number") {
  CatalogLoader loader;
  std::string numbered = "ArtikelNr,Bezeichnung,Kategorie\n", serial = "tombo,titulo\n";
  for (int i = 0; i < 40; ++i) {
    StrAppend(&numbered, 70'000 + std::max(i, 1), ",Kekse,", i == 0 ? "Hund" : "Katze", "\n");
    StrAppend(&serial, 10 + i, ",Iracema\n");
  }
  CHECK(loader.Load("", numbered, {"--items"}).Says("40 added"));
  const auto loaded = loader.Items(serial);
  CHECK(loaded.RolesOf("tombo") == "-: no");
  CHECK(std::ranges::count(loaded.dump, '\n') == 40);
  CHECK_FALSE(loaded.Says("no column has a usual name"));
}

TEST_CASE("a supplier's name is not the text, however varied it is beside the product's") {
  const std::string table =
      "Product_ID,Product_Name,Supplier_Name\n1,Rice,Ax\n2,Rice,Bo\n3,Rice,Cy\n4,Rice,Di\n5,Tea,"
      "Ed\n";
  CHECK(CatalogLoader().Items(table).dump.starts_with(DumpedItem("1", "Rice")));
}

TEST_CASE("no advice publishes a private column to tell records apart") {
  CatalogLoader loader;
  const auto loaded = loader.Load("",
                                  GENERATE("name,cost\nBolt,1.20\nBolt,1.35\nNut,0.40\n",
                                           "email,name\na1@x.org,Ada\na2@x.org,Ada\nb3@x.org,Bo\n"),
                                  {"--items"});
  CHECK(std::ranges::count(loaded.dump, '\n') == 3);
  CHECK_FALSE((Mentions(loaded.dump, "1.35") || Mentions(loaded.dump, "x.org")));
  CHECK_FALSE((loaded.Says("field cost") || loaded.Says("field email")));
}

TEST_CASE("a bad optional cell is reported by its line, and costs neither the row nor a deletion") {
  CatalogLoader loader;
  const std::vector<std::string> flags = {"--location-field", "lat", "--location-field", "lon",
                                          "--tag-field",      "tag"};
  loader.Items("id,name,views,lat,lon,tag\n1,A,N/A,,,\n2,B,-1,,,\n3,C,3,,,\n4,D,4,,,\n", flags);
  const auto synced = loader.Again(
      "", "id,name,views,lat,lon,tag\n1,A,100+,,,\n2,B,2,95,1,\n3,C,3,1,,a\x01\n", {"--sync"});
  CHECK(synced.status == 6);
  CHECK(synced.Says(":2: the item is stored without its weight"));
  CHECK(synced.Says(":4: the item is stored without a tag"));
  CHECK(synced.dump ==
        DumpedItem("1", "A") + DumpedItem("2", "B", "", 2) + DumpedItem("3", "C", "", 3));
}

TEST_CASE("a table's id 1.0 is 1, unless the collection has it as it is written") {
  CatalogLoader loader;
  loader.Items("id,name\n1,Drill\n");
  CHECK(loader.Again("", "id,name\n1.0,Saw\n", {}).dump == DumpedItem("1", "Saw"));
  CHECK(loader.Items("id,name\n1.0,Old\n1.1,New\n").dump.starts_with(DumpedItem("1.0", "Old")));
  CHECK(loader.Again("", "id,name\n1.0,Older\n", {}).dump.starts_with(DumpedItem("1.0", "Older")));
}

TEST_CASE("a row's weight with groups of digits is the same when it is derived again") {
  CatalogLoader loader;
  const std::string dump = loader
                               .Items(GENERATE("id;name;views\n1;A;1.234\n2;B;12\n",
                                               "id,name,views\n1,A,1.234\n2,B,1.234.567\n"))
                               .dump;
  CHECK(dump.starts_with(DumpedItem("1", "A", "", 1234)));
  const std::string shown = loader.node.Ok({"collection", "show", "c1", "--json"});
  loader.node.Ok({"collection", "set", "c1", "fields", std::string(JsonMember(shown, "fields")),
                  "--rederive"});
  CHECK(loader.node.Ok({"-C", "c1", "dump"}) == dump);
}

}  // namespace
}  // namespace trifecta::cmd

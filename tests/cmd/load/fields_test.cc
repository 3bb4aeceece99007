// How a load of items chooses its fields, and how the collection remembers them.
#include <algorithm>
#include <sstream>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "tests/cmd/load/table_loader.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

using InputAndDump = std::pair<std::string, std::string>;

void CheckItemLoadsAndSyncs(const std::vector<InputAndDump>& cases, int status = 0) {
  CatalogLoader loader;
  for (const auto& [text, dump] : cases) {
    INFO(text);
    CHECK(loader.Items(text, {}, status).dump == dump);
    const auto synced = loader.Again("", text, {"--sync"});
    INFO(synced.said);
    CHECK(synced.status == status);
    CHECK(synced.dump == dump);
  }
}

std::string NumberedTags(int count) {
  std::string json = R"("tags":["t0")";
  for (int i = 1; i < count; ++i) StrAppend(&json, ",\"t", i, '"');
  return json + ']';
}

TEST_CASE("an id that would merge different records loses to one that is unique") {
  const std::string tools = DumpedItem("10", "Hammer") + DumpedItem("11", "Saw");
  CheckItemLoadsAndSyncs({
      {"category_id,product_id,name\n1,10,Hammer\n1,11,Saw\n", tools},
      {R"([{"category_id":1,"product_id":10,"name":"Hammer"},
           {"category_id":1,"product_id":11,"name":"Saw"}])",
       tools},
      {R"([{"id":1,"objectID":"10","name":"Hammer"},{"id":1,"objectID":"11","name":"Saw"}])",
       tools},
      {R"([{"id":10,"objectID":"a","name":"Hammer"},{"id":11,"objectID":"b","name":"Saw"}])",
       tools},
      {"name,country,geonameid\nParis,FR,7\nParis,US,9\n",
       DumpedItem("7", "Paris", DumpedDetails({{"country", "FR"}})) +
           DumpedItem("9", "Paris", DumpedDetails({{"country", "US"}}))},
  });
}

TEST_CASE("the choice is checked against records beyond the first MiB") {
  const std::string filler(4000, 'x');
  std::string table = "name,product_id,note,popularity\n", lines;
  for (int i = 100; i < 400; ++i) {
    StrAppend(&table, 'n', i, ',', i, ',', filler, ",\n");
    StrAppend(&lines, R"({"name":"n)", i, R"(","product_id":)", i, R"(,"note":")", filler, "\"}\n");
  }
  CatalogLoader loader;
  for (const std::string& text :
       {table + "n100,999,,5\n", lines + R"({"name":"n100","product_id":999,"popularity":5})"}) {
    const std::string dump = loader.Items(text).dump;
    CHECK(std::ranges::count(dump, '\n') == 301);
    CHECK(dump.ends_with(DumpedItem("999", "n100", "", 5)));
  }
}

TEST_CASE("a doubtful catalog is refused with flags that lose nothing and are remembered") {
  const std::pair<const char*, std::string> cases[] = {
      {"sku,description,brand_name\nA1,Hammer 16 oz,Acme\nA2,Hand saw,Acme\n",
       "--field description"},
      {R"([{"sku":"A","description":"Hammer","brand_name":"Acme"},
           {"sku":"B","description":"Saw","brand_name":"Acme"}])",
       "--field description"},
      {"id,first_name,last_name,title\n1,Ada,Lovelace,CTO\n2,Alan,Turing,CEO\n",
       "--field first_name --join-field last_name"},
      {"A00,\"Cholera\"\nA01,\"Typhoid fever\"\n", "--id-field 1 --field 2"},
      {"Symbol,Security,Sector\nMMM,3M Company,Industrials\nABT,Abbott,Health\n",
       "--id-field Symbol --field Security"},
      {"1,\"Central Airport\",\"Rome\",52\n2,\"Central Airport\",\"Rome\",20\n",
       "--id-field 1 --field 2"},
      {"name,state\nSpringfield,Illinois\nSpringfield,Ohio\n", "--id-field name,state"},
      {"id,name\n-99,Northern Cyprus\n-99,Somaliland\n", "--id-field name"},
      {"shop_id,name\n1,Lamp\n1,Desk\n", "--id-field name"},
      {"id,name,weight\n1,Lamp,0.5\n2,Desk,12.5\n", "--weight-field none"},
  };
  CatalogLoader loader;
  for (const auto& [text, suggested] : cases) {
    // With a header, a load that creates its collection takes that advice itself.
    if (text[0] != '1' && !std::string_view(text).starts_with("A00"))
      CHECK(std::ranges::count(loader.Items(text).dump, '\n') == 2);
    loader.Load("", "", {"--items"});
    const auto refused = loader.Again("", text, {"--items"});
    INFO(text << refused.said);
    CHECK(refused.status == 2);
    CHECK(refused.dump.empty());
    CHECK(refused.Says(suggested + " -\n"));
    std::vector<std::string> flags;
    std::istringstream words(suggested);
    for (std::string word; words >> word;) flags.push_back(word);
    CHECK(std::ranges::count(loader.Items(text, flags).dump, '\n') == 2);
    CHECK(loader.Again("", text, {"--sync"}).Says("0 added, 0 changed, 2 unchanged, 0 deleted"));
  }
}

TEST_CASE("the exports of shops load with their SKUs, and without drafts or shipping weights") {
  const std::string sku = DumpedDetails({{"sku", "R-1"}});
  const auto tagged = [](std::string_view column) {
    return R"("tags":["sale","new"],)" + DumpedDetails({{column, "R-1"}});
  };
  CheckItemLoadsAndSyncs({
      {"sku,name,weight\nR-1,Ring,9\n", DumpedItem("R-1", "Ring", sku, 9)},
      {"sku,product_type,name,weight,price\nR-1,simple,Ring,1,5\n", DumpedItem("R-1", "Ring", sku)},
      {"Handle,Title,Tags,Variant SKU,Status\nring,Ring,\"sale, new\",R-1,active\n"
       "hat,Hat,,H-1,draft\nhat,,,H-2,\n",
       DumpedItem("ring", "Ring", tagged("Variant SKU"))},
      {"ID,Type,SKU,Name,Published,Tags\n1,simple,R-1,Ring,1,\"sale, new\"\n2,simple,H,Hat,-1,\n",
       DumpedItem("1", "Ring", tagged("SKU"))},
      {"ID,SKU,Name,Published,Regular price,Parent\n1,R-1,Ring,1,5,\n2,,Hat,0,,\n3,C,Cap,0,,\n"
       "4,,Hat - Red,1,5,id:2\n5,,Cap - Red,1,5,C\n",
       DumpedItem("1", "Ring", DumpedDetails({{"SKU", "R-1"}}))},
      {"name,slug,optionValues,sku\nRing,ring,S,R-1\n,,M,R-2\n",
       DumpedItem("R-1", "Ring", R"("details":"R-1 R-2","named_details":{"sku":["R-1","R-2"]})")},
      {"Product ID;Active (0/1);Name *;Reference #;Weight\n1;1;Ring;R-1;2\n",
       DumpedItem("1", "Ring", DumpedDetails({{"Reference #", "R-1"}}))},
  });
}

TEST_CASE("an optional part does not cost the item") {
  CheckItemLoadsAndSyncs(
      {
          {R"({"id":1,"name":"A",)" + NumberedTags(1'010) + '}',
           DumpedItem("1", "A", NumberedTags(1'000))},
          {"id,name,tags\n1,A," + std::string(1'100, 't') + '\n', DumpedItem("1", "A")},
      },
      6);
  CheckItemLoadsAndSyncs({
      {R"({"id":1,"name":"A","tags":[{"id":3,"name":"t0"}]})",
       DumpedItem("1", "A", NumberedTags(1))},
      {"id,name,tags\n1,A,\"[0:1]={t0,t1}\"\n", DumpedItem("1", "A", NumberedTags(2))},
      {R"({"id":1,"name":"A","popularity":21.94})", DumpedItem("1", "A", "", 22)},
      {"id,name,popularity\n1,A,21.94\n", DumpedItem("1", "A", "", 22)},
  });
}

TEST_CASE("both modes of MongoDB's Extended JSON give the same ids") {
  CheckItemLoadsAndSyncs({
      {R"({"_id":{"$binary":{"base64":"c//SZESzTGmQ6OfR38A11A==","subType":"04"}},"name":"A"})",
       DumpedItem("73ffd264-44b3-4c69-90e8-e7d1dfc035d4", "A")},
      {R"({"_id":{"$numberDouble":"7.0"},"name":"A"})", DumpedItem("7", "A")},
      {R"({"_id":{"$date":{"$numberLong":"1704067200050"}},"name":"A"})",
       DumpedItem("2024-01-01T00:00:00.050Z", "A")},
  });
}

TEST_CASE("of several arrays, a load takes the features or the one with the field, or refuses") {
  CatalogLoader loader;
  const std::string links = R"({"links":[{"href":"x","title":"Next page"}],"features":[)";
  CHECK(loader.Items(links + R"({"id":1,"geometry":null,"properties":{"name":"Bonn"}}]})").dump ==
        DumpedItem("1", "Bonn"));
  CHECK(loader.Again("", links + "]}", {"--items", "--replace"}).dump == DumpedItem("1", "Bonn"));
  const std::string two = R"({"shops":[{"title":"Acme"}],"goods":[{"name":"Saw"}]})";
  CHECK(loader.Load("", two, {"--items"}).Says(R"(several arrays: "shops", "goods")"));
  CHECK(loader.Items(two, {"--field", "name"}).dump == DumpedItem("Saw", "Saw"));
}

TEST_CASE("fenced JSON is refused, and entities, a repeated --field and overwriting are noted") {
  CatalogLoader loader;
  CHECK(loader.Load("", "```json\n[\n  {\n    \"name\": \"A\"\n  }\n]\n```\n", {"--items"})
            .Says("code fence"));
  CHECK(loader.Items("id,a,b\n1,x,y\n", {"--field", "a", "--field", "b"}).Says("--join-field"));
  CHECK(loader.Items("id,name\n1,Salt &amp; Pepper\n").Says("HTML entities"));
  CHECK(loader.Again("", "id,name\n1,Salt\n", {}).Says("overwritten"));
}

TEST_CASE("--whole-record keeps a record as it came, and a path finds tags in arrays of objects") {
  const std::string record = R"({"id":7,"objectID":"1","query":"drill","a":[{"v":"x"},{"v":2.0}]})";
  CatalogLoader loader;
  const auto plain = loader.Items('[' + record + ']');
  for (const char* member : {"a", "objectID"}) CHECK(plain.RolesOf(member) == "-: no");
  CHECK(loader.Items(record, {"--whole-record", "--tag-field", "t=a.v"}).dump ==
        DumpedItem("1", "drill", R"("tags":["t=x","t=2.0"],"value":)" + record));
  CHECK(Mentions(loader.node.Ok({"collection", "show", "c2"}),
                 R"({"id":"objectID","tags":["t=a.v"],"text":"query","value":"*"})"));
  CHECK(loader.Items("id,name\n1,Saw\n", {"--whole-record"}).dump ==
        DumpedItem("1", "Saw", R"("value":{"id":"1","name":"Saw"})"));
  CHECK(loader.Again("", "ID,NAME\n1,Axe\n", {"--update"}).dump ==
        DumpedItem("1", "Axe", R"("value":{"id":"1","name":"Axe"})"));
}

TEST_CASE("later loads use the stored fields in any letter case, and a dump loads as it is") {
  CatalogLoader loader;
  const std::string dump = loader
                               .Items("no,label,brand,price,views\n1,Saw,Acme,3,9\n",
                                      {"--id-field", "1", "--field", "label", "--tag-field",
                                       "brand", "--value-field", "price", "--weight-field", "none"})
                               .dump;
  CHECK(dump == DumpedItem("1", "Saw", R"("tags":["brand=Acme"],"value":"3")"));
  CHECK(loader.Again("", dump, {"--items", "--replace"}).dump == dump);
  for (const char* mode : {"--format=auto", "--sync", "--replace"}) {
    for (const char* text :
         {"id,name,Price,BRAND,Label,No,views\n5,x,3,Acme,Saw,1,9\n",
          R"({"id":5,"text":"x","No":1,"label":"Saw","brand":"Acme","price":"3"})"}) {
      const auto loaded = loader.Again("", text, {mode});
      INFO(mode << text << loaded.said);
      CHECK(loaded.status == 0);
      CHECK(loaded.dump == dump);
    }
  }
  CHECK(loader.Again("", "no,label,price\n1,Saw,3\n", {"--sync"})
            .Says("lacks the column 'brand', which has the role tags"));
  CHECK(loader.Again("", "no,label\n1,Saw\n", {"--items", "--delete"}).dump.empty());
  CHECK(loader.Again("", "id,name\n1,Saw\n", {"--items"}).status == 0);
  CHECK(Mentions(loader.node.Ok({"collection", "show", "c1"}), R"({"id":"id","text":"name"})"));
}

TEST_CASE("a sync of the same records in another order changes nothing") {
  std::vector<std::string> records = {R"({"id":0,"name":"A","_tags":["x"]})"};
  for (int id = 1; id < 150; ++id) records.push_back(StrCat(R"({"id":)", id, R"(,"name":"A"})"));
  CatalogLoader loader;
  loader.Items(StrJoin(records, "\n"));
  std::ranges::reverse(records);
  CHECK(loader.Again("", StrJoin(records, "\n"), {"--sync"}).Says("150 unchanged"));
}

TEST_CASE("an update keeps the text, and the spelling and types of the value") {
  CatalogLoader loader;
  loader.Items(R"({"id":1,"name":"Lamp","value":{"price":3}})", {"--no-records"});
  for (const auto& [text, name, value] :
       {std::tuple("id,Price\n1,4\n", "Lamp", R"({"price":4})"),
        {R"({"id":1,"name":"New"})", "New", R"({"price":4})"},
        {R"({"objectID":"1","price":7})", "New", R"({"price":7})"},
        {"id,brand_name\n1,Acme\n", "New", R"({"price":7})"}}) {
    CHECK(loader.Again("", text, {"--update"}).dump ==
          DumpedItem("1", name, StrCat(R"("value":)", value)));
  }
  CHECK(loader.Again("", "id,brand_name\n1,Acme\n", {"--items"}).Says("add --update"));
  loader.Items("id,name,a,b\n1,Lamp,x,y\n",
               {"--tag-field", "a", "--tag-field", "b", "--no-records"});
  CHECK(Mentions(loader.Again("", "id,a\n1,z\n", {"--update"}).dump, R"(["a=x","b=y"])"));
  CHECK(Mentions(loader.Again("", "id,a,b\n1,z,z\n", {"--update"}).dump, R"(["a=z","b=z"])"));
}

TEST_CASE("an update with a part of a joined text names the column that it lacks") {
  CatalogLoader loader;
  loader.Items("id,name,city\n1,Old,York\n", {"--join-field", "city", "--no-records"});
  CHECK(loader.Again("", "id,name\n1,New\n", {"--update"})
            .Says("lacks 'city', so the texts are not updated"));
  CHECK_FALSE(loader.Again("", "id,price\n1,4\n", {"--update"}).Says("not updated"));
  CHECK(Mentions(loader.Again("", "id,name,city\n1,New,York\n", {"--update"}).dump, "New York"));
}

TEST_CASE("a query that is pasted with a tab or a line break finds its item") {
  CatalogLoader loader;
  loader.Items("id,name\n1,Desk Lamp\n");
  CHECK(Mentions(loader.node.Ok({"-C", "c1", "search", "desk\tlamp\r\n"}), "Desk Lamp"));
}

TEST_CASE("a collection without fields keeps its ids, and gains neither details nor fields") {
  CatalogLoader loader;
  const std::string dump = loader.Load("", DumpedItem("1", "Saw", "", 5)).dump;
  CHECK(loader.Again("", "id,sku,name\n1,A,Hammer\n1,B,Saw\n", {"--sync"}).dump == dump);
  CHECK(Mentions(loader.Again("", "id,Meta title\n1,Buy\n", {"--update"}).dump, R"("text":"Saw")"));
  CHECK_FALSE(Mentions(loader.node.Ok({"collection", "show", "c1"}), "fields"));
}

TEST_CASE("records under their ids get a command that keeps all, and invalid ones are no list") {
  CatalogLoader loader;
  for (const char* text : {R"({"a":{"name":"A"},"b":{"name":"B"},"c":{"name":"C"}})",
                           R"({"AL":"Albania","BE":"Belgium","CL":"Chile"})"}) {
    CHECK(loader.Load("", text, {"--items"}).Says("jq -c 'to_entries[] | {id: .key"));
  }
  CHECK(loader.Load("", R"([{"name":"A","price":NaN}])", {"--items"}).Says("not valid JSON"));
}

TEST_CASE("a load with a wrong token reports the token, and gives no advice on columns") {
  test::CannedServer node([](const test::CannedRequest&) {
    return test::Answer(401, R"({"code":"unauthorized","detail":"the token is wrong"})");
  });
  Files files;
  const std::string path = files.Write("a.csv", "YEAR,ALBUM,ARTIST\n1971,Blue,Joni Mitchell\n");
  const ToolResult result = RunAt(node, {"-C", "c", "load", "--items", path});
  CHECK(result.status != 0);
  CHECK(Mentions(result.error, "token"));
  CHECK_FALSE(Mentions(result.error, "--field"));
}

TEST_CASE("the value that a column gives a word has at most 4 KiB") {
  CHECK(TableLoader()
            .Load("", "name,v\na," + std::string(5000, 'v'), {"--value-field", "v", "--dry-run"})
            .Says("the limit is 4096"));
}

}  // namespace
}  // namespace trifecta::cmd

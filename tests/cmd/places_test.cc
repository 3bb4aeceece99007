// Locations in loads, and the options of searches that use context.
#include <string>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "storage/record/entry_json.h"
#include "tests/cmd/live_node.h"
#include "tests/support/canned_server.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

struct PlacesNode : LiveNode {
  ToolResult In(std::vector<std::string> arguments, std::string input = "") {
    arguments.insert(arguments.begin(), {"-C", collection});
    return Run(std::move(arguments), {.input = std::move(input)});
  }
  // "ID=LAT,LON " for each item.
  std::string Places() {
    std::string places;
    std::istringstream lines(In({"dump"}).output);
    for (std::string line; std::getline(lines, line);) {
      const Item item = ParseItemObject(line)->item;
      StrAppend(&places, item.id, '=', StrJoin(item.Get(kLocationMember), ""), ' ');
    }
    return places;
  }

  std::string collection = "c";
};

TEST_CASE(
    "beside other flags, two columns become a location only by theirs, which later loads "
    "remember") {
  PlacesNode node;
  const std::string table = "id;name;Lng;Lat\r\n1;Lima;-77,03;-12,04\r\n2;Online;;\r\n";
  CHECK(Mentions(node.In({"load", "--items", "--field=name"}, table).error,
                 "add --location-field Lat --location-field Lng"));
  CHECK(node.Places() == "1= 2= ");
  CHECK(Mentions(node.In({"load", "--replace", "--location-field=Lat"}, table).error,
                 "is one coordinate"));
  CHECK(Mentions(node.In({"load", "--location-field=lat,lng"}, table).error,
                 "--add location=lat --add location=lng"));
  node.Ok({"collection", "fields", "c", "--add", "location=Lat", "--add", "location=Lng"});
  CHECK(node.In({"load", "--location-field=lat,lng"}, table).status == 0);
  CHECK(node.Places() == "1=-12.04,-77.03 2= ");

  node.collection = "d";
  CHECK(node.In({"load", "--location-field=Lng", "--location-field=Lat", "--no-records"}, table)
            .status == 0);
  CHECK(node.Places() == "1=-12.04,-77.03 2= ");
  CHECK(node.In({"load", "--sync"}, "id,name,lat,lng\n1,Lima,1,2\n2,Online,0,0\n").status == 0);
  CHECK(node.Places() == "1=1,2 2=0,0 ");
  CHECK(node.In({"load", "--update"}, "id,lat,lng\n1,3,4\n2,,\n").status == 0);
  CHECK(Mentions(node.In({"load", "--update"}, "id,name,lat\n1,Lima,5\n").error,
                 "location is not updated"));
  CHECK(node.Places() == "1=3,4 2=0,0 ");
  const ToolResult invalid =
      node.In({"load"}, "id,name,lat,lng\n1,Lima,95,2\n2,Online,1,\n3,Rome,5,6\n");
  CHECK(Mentions(
      invalid.error,
      R"(:2: the item is stored without its location: the location in "Lat" and "Lng" is invalid: the latitude)"));
  CHECK(node.Places() == "1= 2= 3=5,6 ");
  node.In({"load"}, "id,name,lat,lng\n1,Lima,3,4\n2,Online,0,0\n");
  CHECK(Mentions(node.In({"load"}, "id;name;lat\n1;Lima;5,5\n").error, "lacks the column 'Lng'"));
  CHECK(node.Places() == "1=3,4 2=0,0 3=5,6 ");
}

TEST_CASE("a path finds members whose names have dots, and a note names the path of a property") {
  PlacesNode node;
  const ToolResult loaded = node.In(
      {"load", "--items", "--tag-field=t=a.b.c.value", "--tag-field=t=d.e.f", "--tag-field=net"},
      R"([{"name":"x","a":{"b.c":[{"value":"v"}]},"d.e":{"f":"w"},"properties":{"net":"ak"}}])");
  CHECK(Mentions(loaded.error, R"(did you mean "properties.net"?)"));
  CHECK(node.In({"tags", "t"}).output == "v\t1\nw\t1\n");
}

TEST_CASE("only a new collection takes GeoJSON points, _geoloc and _geo, and loses no record") {
  PlacesNode node;
  for (const char* input : {
           R"({"type":"FeatureCollection","features":[
       {"id":2,"properties":{"name":"B"},"geometry":{"type":"Polygon","coordinates":[[[1,2]]]}},
       {"id":1,"properties":{"name":"A"},"geometry":{"type":"Point","coordinates":[2,1]}}]})",
           R"([{"objectID":"1","name":"A","_geoloc":{"lat":1,"lng":2}},
        {"objectID":"2","name":"B","_geoloc":{"lat":100,"lng":2}}])",
           R"([{"id":1,"text":"A","_geo":{"lat":"1","lng":"2"}},{"id":2,"text":"B"}])"}) {
    CAPTURE(input);
    node.collection += 'n';
    for (const char* mode : {"--items", "--sync"}) {
      CHECK(node.In({"load", mode}, input).status == (Mentions(input, R"("lat":100)") ? 6 : 0));
      CHECK(node.Places() == "1=1,2 2= ");
    }
    CHECK(node.In({"load", "--location-field=none"}, input).status == 0);
    CHECK(node.Places() == "1= 2= ");
    node.collection += 'o';
    node.In({"add", "A", "--id=1"});
    CHECK(Mentions(node.In({"load", "--items"}, input).error, "add --location-field"));
    CHECK(node.Places() == "1= 2= ");
  }
}

TEST_CASE("search takes a place, boosts and exclusions, and prints distances") {
  PlacesNode node;
  node.Ok({"collection", "create", "c", "--type=items", "--ranking=relevance"});
  node.In({"add", "shop a", "--location", "-33,-70", "--tag=k=x", "--tag=k=y"});
  node.In({"add", "shop b", "--location", "-33.01,-70", "--tag=k=x"});
  node.In({"add", "shop c", "--tag=k=caf\u00e9"});
  const auto search = [&](std::vector<std::string> flags) {
    flags.insert(flags.begin(), {"search", "sh"});
    return node.In(std::move(flags)).output;
  };
  CHECK(search({"--near", "-33.01,-70"}) == "shop b\t0\nshop a\t1112\nshop c\t\n");
  CHECK(search({"--near", "-33,-70", "--within", "1000", "--values"}) == "shop a\t0\tnull\n");
  CHECK(Mentions(search({"--near=-33,-70", "--json"}), R"("distance":1112)"));
  CHECK(Mentions(node.OnTerminal({"-C", "c", "search", "", "--near=-33,-70"}).output, "\t1.1 km"));
  CHECK(search({"--not-tag=k=cafe\u0301", "--not-id=shop a"}) == "shop b\n");
  CHECK(search({"--tag=k=x", "--and-tag=k=y"}) == "shop a\n");
  CHECK(Mentions(search({"--boost=k=cafe\u0301:2.5", "-n1", "--explain"}), "boost x2.5"));

  for (const char* flag : {"--near=91,0", "--near=", "--within=5"})
    CHECK(node.In({"search", "sh", flag}).status == 2);
  CHECK(node.Run({"search", "sh", "--not-id=1"}).status == 2);
  for (const char* command : {"add", "update"})
    CHECK(Mentions(node.In({command, "shop a", "--location=1"}).error, "option --location"));
  node.In({"update", "shop b", "--location="});
  CHECK(node.Places() == "shop a=-33,-70 shop b= shop c= ");
}

TEST_CASE("search --facet and tags print counts, commonest first") {
  PlacesNode node;
  node.In({"load", "--items", "--tag-field=brand", "--tag-field=size"},
          "id,name,brand,size\n1,tv a,Sony,s\n2,tv b,Sony,m\n3,tv c,Big Acme,m\n");
  const ToolResult counted = node.In({"search", "tv", "-n1", "--facet=brand"});
  CHECK(counted.output == "tv a\n\nbrand=Sony\t2\nbrand=Big Acme\t1\n");
  CHECK(Mentions(counted.error, "3 matches"));
  CHECK(Mentions(node.In({"search", "tv", "--facet=size", "--json"}).output,
                 R"(,"facets":{"size":{"m":2,"s":1}},"total":3,"exhaustive":true,)"));
  const ToolResult total = node.In({"search", "tv", "-n1", "--total"});
  CHECK(total.output == "tv a\n");
  CHECK(Mentions(total.error, "3 matches"));
  CHECK(Mentions(node.In({"search", "tv", "--total", "--json"}).output,
                 R"(],"total":3,"exhaustive":true,)"));
  CHECK(node.In({"tags", "brand", "-n1"}).output == "Sony\t2\n");
  CHECK(node.In({"tags", "brand", "--tag=size=s"}).output == "Sony\t1\n");
  CHECK(node.In({"tags", "brand", "acm", "--json"}).output ==
        StrCat(R"({"tags":[{"value":"Big Acme","count":1}]})", '\n'));
  CHECK(node.In({"tags", "brand", "x"}).status == 1);
  CHECK(node.Run({"tags", "brand"}).status == 2);
}

}  // namespace
}  // namespace trifecta::cmd

// The CLI, a preview and an upload read a file alike. TableLoader also compares the three for the
// files of the other tests here.
#include "tests/cmd/load/three_ways.h"

#include <string>
#include <utility>

#include "storage/json/json_source.h"
#include "tests/cmd/load/table_loader.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

std::string TextsIn(const std::string& dump) {
  std::string texts;
  std::istringstream lines(dump);
  for (std::string line; std::getline(lines, line);) texts += JsonMember(line, "text");
  return texts;
}

TEST_CASE("the CLI, a preview and an upload find the same records in each layout") {
  CatalogLoader loader;
  const std::string drill = R"({"id":1,"name":"Drill"})", saw = R"({"id":2,"name":"Saw"})";
  const std::string both = drill + "," + saw;
  for (const std::string& file : {
           R"({"id":"c","name":"Tools","products":[)" + both + "]}",
           R"({"total":2,"errors":[{"name":"none"}],"data":[)" + both + "]}",
           StrCat("{\"data\":[", drill, "]}\n{\"data\":[", saw, "]}\n"),
           "[" + both + "]",
           StrCat("[", drill, "]\n[", saw, "]"),
           StrCat("[\r\n", drill, ",\r\n", saw, "\r\n]\r\n"),
           StrCat("\xef\xbb\xbf", drill, "\r\n\r\n", saw),
           drill + saw,
           StrCat(drill, "\n{\"id\":1}\n", saw, "\n"),
           std::string(
               "{\n \"id\": 1,\n \"name\": \"Drill\"\n}\n{\n \"id\": 2,\n \"name\": \"Saw\"\n}\n"),
           std::string("id,name\n1,Drill\n1,\n2,Saw\n"),
           std::string("id;name\r1;Drill\r2;Saw\r"),
           std::string("id,name\r\r\n1,Drill\r\r\n2,Saw\r\r\n"),
           std::string("Report\n\nid\tname\n1\tDrill\n2\tSaw\n"),
           std::string("Handle,Title,Variant SKU\na,Drill,A1\na,,A2\nb,Saw,B1\n"),
           std::string("name,slug,sku,optionValues\nDrill,d,A1,s\n,,A2,m\nSaw,s,B1,\n"),
       }) {
    CAPTURE(file);
    CHECK(TextsIn(loader.Items(file).dump) == R"("Drill""Saw")");
  }
  CHECK(loader.compared == 16);
}

TEST_CASE("in all three ways, an object with its images is one record") {
  CatalogLoader loader;
  CHECK(loader.Items(R"({"id":1,"name":"Drill","images":[{"url":"a"},{"url":"b"}]})").dump ==
        DumpedItem("1", "Drill"));
  CHECK(loader.compared == 1);
}

TEST_CASE("in all three ways, an array of strings is a list of texts") {
  CatalogLoader loader;
  const std::string file = R"(["Drill","Saw"])";
  CHECK(loader.Items(file).dump == DumpedItem("Drill", "Drill") + DumpedItem("Saw", "Saw"));
  CheckPreviewAndUpload(&loader.node, "c1", file);
}

}  // namespace
}  // namespace trifecta::cmd

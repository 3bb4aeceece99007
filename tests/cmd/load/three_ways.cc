#include "tests/cmd/load/three_ways.h"

#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"

namespace trifecta::cmd {

test::RawAnswer PostFile(LiveNode* node, std::string_view path, std::string_view file) {
  return test::RawClient(node->port())
      .Ask(
          "POST", StrCat("/api/v1/collections/", path),
          StrCat("Content-Type: application/octet-stream\r\nContent-Length: ", file.size(), "\r\n"),
          file);
}

void CheckPreviewAndUpload(LiveNode* node, const std::string& loaded, const std::string& file) {
  INFO("the file begins: " << file.substr(0, 300));
  const std::string uploaded = loaded + "-uploaded";
  const auto post = [&](std::string_view route) {
    const test::RawAnswer answer = PostFile(node, StrCat(uploaded, '/', route), file);
    INFO(answer.body);
    CHECK(answer.status == 200);
    return answer.body;
  };
  const std::string preview = post("preview");
  INFO(preview);
  CHECK(JsonMember(preview, "doubt") == "null");
  if (JsonMember(preview, "doubt") != "null") return;
  const std::string fields(JsonMember(preview, "fields"));
  const std::string shown = node->Ok({"--json", "collection", "show", loaded});
  if (!JsonMember(shown, "fields").empty()) CHECK(JsonMember(shown, "fields") == fields);

  node->Ok({"collection", "create", uploaded, "--type", "items", "--fields", fields});
  post("bulk?records=true");
  const std::string dump = node->Ok({"-C", loaded, "dump", "-w"});
  CHECK(node->Ok({"-C", uploaded, "dump", "-w"}) == dump);
  const auto items = JsonParts(JsonMember(preview, "items"));
  CHECK(items.empty() == dump.empty());
  for (const std::string_view item : items)
    CHECK_THAT(dump, Catch::Contains(StrCat(R"({"id":)", JsonMember(item, "id"), ',')));
}

}  // namespace trifecta::cmd

#include "storage/format/json_reader.h"

#include "storage/import/json_words.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

using Texts = std::vector<std::string>;

// What a reader finds in `text`, given in pieces of `size` bytes; "!" at the end where it fails.
Texts ValuesOf(std::string_view text, size_t size, std::string_view member = "") {
  const auto source = [&]() -> Result<std::string_view> {
    const std::string_view piece = text.substr(0, size);
    text.remove_prefix(piece.size());
    return piece;
  };
  JsonReader reader(source, member);
  Texts values;
  for (Line value; reader.Next(&value);) {
    values.emplace_back(value.text);
    CHECK(value.number == values.size());
  }
  if (!reader.status().ok()) values.emplace_back("!");
  return values;
}

TEST_CASE("values are found however the JSON is laid out and cut into pieces") {
  struct {
    std::string_view text, member;
    Texts values;
  } const rows[] = {
      {R"(["a", "b\"]", {"word": "c,d"} ,7,["x"]])",
       "",
       {R"("a")", R"("b\"]")", R"({"word": "c,d"})", "7", R"(["x"])"}},
      {"[\r\n  \"a\",\r\n  \"b\"\r\n]\r\n", "", {"\"a\"", "\"b\""}},
      {"{\n \"word\": \"a\"\n}\n{\"word\":\"b\"}",
       "",
       {"{\n \"word\": \"a\"\n}", "{\"word\":\"b\"}"}},
      {"[]", "", {}},
      {R"({"n":1,"results":["a","b"],"next":"c","x":["d"],"y":{"results":["e"]}} {"results":["f"]})",
       "results",
       {"\"a\"", "\"b\"", "\"f\""}},
      {R"({"next":"results","x":["d"],"results":[]})", "results", {}},
      {R"({"word":"a","x":{"results":["y"]}} {"results":["b"]} "c" ["d"] {"a":{}})",
       "results",
       {R"({"word":"a","x":{"results":["y"]}})", "\"b\"", "\"c\"", "\"d\"", R"({"a":{}})"}},
      {R"({"a":["x"],"b":{"c":{"d":["y"],"a":["z"]},"a":["a","b"]},"b.a":["c"],"c":{"a":["x"]}})",
       "b.a",
       {"\"a\"", "\"b\"", "\"c\""}},
      {R"(["a","b)", "", {"\"a\"", "!"}},
      {R"(["a")", "", {"\"a\"", "!"}},
  };
  for (const auto& row : rows) {
    INFO(row.text);
    for (size_t size = 1; size <= row.text.size(); ++size) {
      CHECK(ValuesOf(row.text, size, row.member) == row.values);
    }
  }
}

TEST_CASE("truncated JSON is reported with the name of the input and the place") {
  std::string_view rest = R"(["a","b)";
  JsonReader reader([&]() -> Result<std::string_view> { return std::exchange(rest, {}); }, "", 100,
                    "cut.json");
  Line value;
  REQUIRE(reader.Next(&value));
  REQUIRE_FALSE(reader.Next(&value));
  CHECK(
      reader.status().message().starts_with("cut.json: unexpected end of JSON input at value 2;"));
}

TEST_CASE("of a long value only the beginning is held") {
  const std::string text = "[\"" + std::string(3 * kLineBytesMax, 'x') + "\",\"b\"]";
  std::string_view rest = text;
  JsonReader reader([&]() -> Result<std::string_view> { return std::exchange(rest, {}); }, "");
  Line value;
  REQUIRE(reader.Next(&value));
  CHECK(value.overlong());
  CHECK(value.text.size() == kLineBytesMax);
  REQUIRE(reader.Next(&value));
  CHECK(value.text == "\"b\"");
}

TEST_CASE("a word is a string, or a member of an object, which may have a weight too") {
  CHECK(WordOfJson(R"("a\u0062")", "")->word == "ab");
  CHECK(WordOfJson(R"({"word":"a","lang":"en"})", "")->word == "a");
  CHECK(WordOfJson(R"({"term":"a","count":3})", "term")->word == "a");
  CHECK(WordOfJson(R"({"word":"a","weight":3.0})", "word")->weight == 3);
  CHECK(WordOfJson(R"({"word":"a","weight":"120"})", "")->weight == 120);
  CHECK(WordOfJson(R"({"word":"a","weight":{"$numberLong":"120"}})", "")->weight == 120);
  CHECK(WordOfJson(R"({"word":"a","weight":{"$numberDouble":"1E+06"}})", "")->weight == 1'000'000);
  CHECK(WordOfJson(R"({"word":"a","weight":9007199254740993})", "")
            .status()
            .message()
            .find("'9007199254740993'") != std::string::npos);
  CHECK(WordOfJson(R"({"word":"a","weight":true})", "").status().code() ==
        StatusCode::kInvalidWeight);
  CHECK(WordOfJson(R"({"word":"a","weight":"x"})", "").status().code() ==
        StatusCode::kInvalidWeight);
  CHECK(WordOfJson(R"({"word":"a","weight":1e400})", "").status().code() ==
        StatusCode::kInvalidWeight);
  CHECK(WordOfJson(R"({"word":"a","id":123456789012345678901})", "")->word == "a");
  CHECK_FALSE(WordOfJson(R"({"term":"a"})", "").ok());
  CHECK(WordOfJson(R"({"a":{"b.c":"x","weight":4},"weight":5})", "a.b.c")->word == "x");
  CHECK(WordOfJson(R"({"a":{"b.c":"x","weight":4},"weight":5})", "a.b.c")->weight == 4);
  CHECK_FALSE(WordOfJson(R"({"a":{"b":"x"}})", "a.c").ok());
  CHECK_FALSE(WordOfJson(R"({"a":"x"})", "a.b").ok());
  CHECK_FALSE(WordOfJson("7", "").ok());
  CHECK_FALSE(WordOfJson("{", "").ok());
}

}  // namespace
}  // namespace trifecta::cmd

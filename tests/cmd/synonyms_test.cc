// Settings, synonyms and the options of a search by relevance.
#include <fstream>

#include "cmd/rules_file.h"
#include "storage/base/text.h"
#include "tests/cmd/live_node.h"
#include "tests/support/canned_server.h"
#include "tests/support/member_samples.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {
namespace {

std::string ReprintedSynonyms(std::string_view text) {
  TextInput input(text, 3);
  const auto groups = ReadRulesFile(net::kSynonymList, &input);
  if (!groups.ok()) return groups.status().message();
  std::string lines;
  for (const auto& group : *groups) lines += RuleLine(group) + "\n";
  return lines;
}

TEST_CASE("a file of synonyms may have comments, quotes, empty cells, any line ends and UTF-16") {
  CHECK(ReprintedSynonyms("\xef\xbb\xbf# x\r\n a ,b,,\r\n\rc#,c sharp # y, z") ==
        "a, b\n\"c#\", c sharp\n");
  const std::string quoted = "\"1,000\", \"5\"\"\", \"#1\"\n";
  CHECK(ReprintedSynonyms(quoted) == quoted);
  CHECK(ReprintedSynonyms({"\xff\xfex\0,\0y\0", 8}) == "x, y\n");
}

TEST_CASE("synonyms may have the separators and the encoding of any table, or be JSON") {
  for (const char* text : {"café;bistro;;\n;;;\n", "café\t\"bistro\"\t# x, y", "café | bistro",
                           "caf\xe9, bistro", "sep=;\r\ncafé;bistro", "café,\tbistro",
                           R"({"synonyms": [["café", "bistro"]]})", R"( [["café","bistro"]])"}) {
    CHECK(ReprintedSynonyms(text) == "café, bistro\n");
  }
  CHECK(ReprintedSynonyms("1,5 l;1500 ml\na;b") == "\"1,5 l\", 1500 ml\na, b\n");
  CHECK(ReprintedSynonyms("a\t\"b #2\"") == "a, \"b #2\"\n");
  for (const char* text : {R"({"sofa":["couch"]})", R"([["a","b"])", R"(["a","b"])"})
    CHECK(Mentions(ReprintedSynonyms(text), "JSON"));
  CHECK(Mentions(ReprintedSynonyms("PK\x03\x04"), "workbook"));
}

TEST_CASE("comments and marks within members keep their meaning, and printed synonyms read back") {
  for (const char* text : {"a,b #note", "a,b, #c, d", R"(a,"b"# 5")", "#1, \"x\na,b"})
    CHECK(ReprintedSynonyms(text) == "a, b\n");
  CHECK(ReprintedSynonyms(R"(k,"1,000")") == "k, \"1,000\"\n");
  CHECK(ReprintedSynonyms("16:9, std::map, Re:Zero") == "16:9, std::map, Re:Zero\n");
  for (const std::string member : {"a, b", "a -> b", "a → b", "a: b", "a=b", "a;b", "a|b", "a #2",
                                   "\"a\" #", " a ", "[", "a，b", "sep="}) {
    for (const net::RuleGroups& groups :
         {net::RuleGroups{{member, "x"}}, net::RuleGroups{{"x", member}}}) {
      const std::string line = RuleLine(groups[0]);
      TextInput input(line);
      const auto read = ReadRulesFile(net::kSynonymList, &input);
      CAPTURE(line);
      CHECK((read.ok() && *read == groups));
    }
  }
}

TEST_CASE("an invalid line of synonyms is named") {
  for (const std::string line : {"a", "a;b", "a, b => c", "a,\"b", "\"a\"b,c", "a,\xe9",
                                 "sofa -> couch", "sofa\tcouch, settee", "pencil #2, hb"}) {
    CAPTURE(line);
    CHECK(ReprintedSynonyms("é,y\r\n\r\n" + line).starts_with("text: line 3: "));
  }
}

TEST_CASE("only JSON gives a group of synonyms an id, which does not count as a member") {
  CHECK(ReprintedSynonyms("a, b, \037c").starts_with("text: line 1: control character U+001F"));
  CHECK(ReprintedSynonyms(R"({"synonyms":[["a","b"]],"ids":["c"]})") == "a, b\n");
  CHECK(ReprintedSynonyms(R"({"synonyms":[["a"]],"ids":["c"]})") ==
        "text: group 1: expected two or more members");
}

TEST_CASE("an ambiguous line of synonyms is read as in 0.3.0, with a warning") {
  for (const auto& [text, members] : {std::pair("p->x, arrow", "p->x/arrow"),
                                      {"a → b, c", "a → b/c"},
                                      {"sofa = couch, settee", "sofa = couch/settee"},
                                      {"sofa, couch = settee", "sofa/couch = settee"},
                                      {"sofa;couch, settee", "sofa;couch/settee"},
                                      {"hb pencil, pencil #2, graphite", "hb pencil/pencil"},
                                      {"energy, e = mc2", "energy/e = mc2"},
                                      {"Steins;Gate, sg", "Steins;Gate/sg"},
                                      {"手机，电话, phone", "手机，电话/phone"},
                                      {"sofa, couch #2024", "sofa/couch"},
                                      {"best, top, #1", "best/top"},
                                      {"red, color #f00, crimson", "red/color"}}) {
    CAPTURE(text);
    TextInput input(text);
    RuleSource source;
    const auto groups = ReadRulesFile(net::kSynonymList, &input, &source);
    REQUIRE(groups.ok());
    CHECK(StrJoin(groups->at(0), "/") == members);
    CHECK(source.doubts.at(0).starts_with("line 1: "));
  }
}

TEST_CASE("a comma in a file of synonyms with semicolons gets a warning") {
  TextInput input("a;b\nsofa;couch, settee");
  RuleSource source;
  REQUIRE(ReadRulesFile(net::kSynonymList, &input, &source).ok());
  CHECK(source.doubts.at(0).starts_with("line 2: "));
}

TEST_CASE("a synonym that may be a name or a list is stored as in 0.3.0, and its line is named") {
  LiveNode node;
  node.Ok({"collection", "create", "c", "--type", "items"});
  for (const std::string line : {"sofa -> couch, settee", "hb, pencil #2", "sofa=couch,settee",
                                 "sofa: couch, settee", "sofa,\"couch, settee\""}) {
    const auto ran = node.Run({"-C", "c", "synonyms", "-"}, {.input = "a,b\n" + line});
    CHECK(ran.status == 0);
    CHECK(Mentions(ran.error, "standard input: line 2: "));
  }
  CHECK(ReprintedSynonyms("Mission: Impossible, mi") == "\"Mission: Impossible\", mi\n");
  CHECK(ReprintedSynonyms("dc,\"Washington, DC\"") == "dc, \"Washington, DC\"\n");
}

TEST_CASE("a group of synonyms beyond a limit is named by its line") {
  LiveNode node;
  node.Ok({"collection", "create", "c", "--type", "items"});
  for (const std::string line : {"a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q,r", "a, b c d e f"}) {
    const auto ran = node.Run({"-C", "c", "synonyms", "-"}, {.input = "# x\na,b\n\n" + line});
    CHECK(ran.status == 4);
    CHECK(Mentions(ran.error, "standard input: line 4: expected"));
  }
}

TEST_CASE("a language is a code that is completed, corrected in errors, and can be removed") {
  LiveNode node;
  node.Ok({"collection", "create", "c", "--type", "items", "--language", "ru"});
  for (const auto& [typed, advice] : {std::pair("german", "write \"de\""),
                                      {"zh-CN", "write \"zh\""},
                                      {"FR", "write \"fr\""},
                                      {"xx", "ISO 639-1"}}) {
    CHECK(Mentions(node.Run({"collection", "set", "c", "language", typed}).error, advice));
  }
  CHECK(Mentions(node.Ok({"collection", "show", "c"}), "language   ru"));
  CHECK(node.Ok({"completion", "collections", "--", "collection", "set", "c", "language", "z"}) ==
        "za\nzh\nzu\n");
  node.Ok({"collection", "set", "c", "language", ""});
  CHECK_FALSE(Mentions(node.Ok({"collection", "show", "c"}), "language"));
}

TEST_CASE("settings and synonyms survive a replacement, a backup and a restore") {
  LiveNode node;
  node.Ok({"collection", "create", "c", "--type", "items", "--ranking", "relevance"});
  node.Ok({"collection", "set", "c", "clicks", "true"});
  CHECK(node.Run({"collection", "set", "c", "ranking", "best"}).status == 2);
  node.Ok({"-C", "c", "synonyms", "-"}, "sofa,couch\n");
  CHECK(node.Run({"-C", "c", "synonyms", "-"}, {.input = "a,b\nc\n"}).status == 2);
  node.Ok({"-C", "c", "load", "--replace"}, R"({"id":"1","text":"Sofa"})");
  const std::string backup = node.Ok({"backup", "-"});
  node.Ok({"collection", "drop", "c", "--yes"});
  if (GENERATE(false, true)) {
    node.Ok(
        {"collection", "create", "c", "--type", "items", "--records=false", "--tolerance=wide"});
  }
  node.Ok({"restore", "-"}, backup);
  CHECK(node.Ok({"-C", "c", "synonyms"}) == "sofa, couch\n");
  CHECK(node.Ok({"collection", "show", "c"})
            .ends_with("ranking    relevance\nclicks     true\ntag-strings split\nrecords    "
                       "true\ntolerance  "
                       "normal\nprivate-details false\nstale-items derive\ncount      1\n"));

  node.Ok({"collection", "set", "c", "ranking", "weight"});
  node.Ok({"-C", "c", "synonyms", "-"}, "tv,television\n");
  const std::string changed = node.Contents();
  node.Ok({"restore", "--merge", "-"}, backup);
  CHECK(node.Contents() == changed);
}

TEST_CASE("every setting survives a load, a sync, a replacement, a backup and a restore") {
  const net::Setting& setting =
      net::kSettings[GENERATE(range(size_t{1}, std::size(net::kSettings)))];
  const std::string type = GENERATE("items", "words");
  if (type == "words" && setting.applies_to == net::Setting::kItems) return;
  if (&setting == &net::kStaleItemsSetting) return;  // it is about the replaced items
  const std::string name(setting.name), example(setting.example);
  CAPTURE(name, type);
  LiveNode node;
  const auto shown = [&] {
    return net::SettingsOfJson(*ParseJson(node.Ok({"collection", "show", "c", "--json"})));
  };
  const net::SettingValues expected = net::EffectiveSettings({{"type", type}, {name, example}});
  std::vector<std::string> create = {"collection",      "create",          "c", "--type", type,
                                     "--records=false", "--tolerance=wide"};
  if (type == "items") create.emplace_back("--ranking=weight");
  if (!setting.can_change()) create.push_back(StrCat(setting.flag(), '=', example));
  node.Ok(create);
  CHECK(node.Run({"collection", "set", "c", name, example}).status ==
        (setting.can_change() ? 0 : 2));
  CHECK(Mentions(node.Ok({"completion", "collections", "--", "collection", "set", "c", name}),
                 name) == setting.can_change());
  for (const char* mode : {"--quiet", "--sync", "--replace"}) {
    node.Ok({"-C", "c", "load", mode}, type == "items" ? R"({"id":"1","text":"Sofa"})" : "sofa");
    CHECK(shown() == expected);
  }
  CHECK(Mentions(node.Ok({"collection", "list", "--json"}), setting.Json(example)));
  CHECK(Mentions(node.Ok({"collection", "show", "c"}), example));
  const std::string backup = node.Ok({"backup", "-"});
  for (const bool exists : {false, true}) {
    node.Ok({"collection", "drop", "c", "--yes"});
    if (exists) node.Ok(create);
    node.Ok({"restore", "-"}, backup);
    CHECK(shown() == expected);
  }
}

TEST_CASE("a backup has each member of an item") {
  LiveNode node;
  const test::TempDir dir;
  for (const ItemMember& member : kItemMembers) {
    const std::string name(member.name), json = test::MemberJson(member, "red");
    INFO(name);
    node.Ok(
        {"collection", "create", name, "--type", "items", "--records=false", "--tolerance=wide"});
    node.Ok({"-C", name, "load"}, StrCat(R"({"id":"1","text":"a","weight":1,)", json, "}\n"));
    node.Ok({"-C", name, "backup", dir.File(name)});
    std::ifstream file(dir.File(name));
    for (const std::string& backup : {node.Ok({"-C", name, "backup", "-"}),
                                      std::string(std::istreambuf_iterator<char>(file), {})}) {
      CHECK(Mentions(Unpacked(backup), json));
    }
  }
}

TEST_CASE("search passes ranking and match on, and prints an explanation below its item") {
  test::CannedServer node([](const test::CannedRequest&) {
    return test::Answer(
        200,
        R"({"results":["Firefox"],"items":[{"id":"1","missing":["drill"],"explain":{"exact_cost":3,)"
        R"("terms":[{"term":"fierfox","match":"typo","text":"Firefox","exact_cost":1},)"
        R"({"term":"drill","match":"missing","exact_cost":2}],)"
        R"("factors":{"phrase":4,"start":1.5}}}]})");
  });
  CHECK(RunTool({"--node", node.address(), "-C", "c", "search", "x", "--ranking", "relevance",
                 "--match", "most", "--explain"},
                {})
            .output ==
        "Firefox\n  fierfox: typo 'Firefox', cost 1\n  drill: missing, cost 2\n"
        "  total cost 3, phrase x4, start x1.5\n");
  CHECK(node.requests()[0].target.ends_with("&ranking=relevance&match=most&explain=true"));
}

}  // namespace
}  // namespace trifecta::cmd

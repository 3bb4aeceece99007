// A load guesses only what is certain. It refuses the rest, and prints the flag that decides.
#include <string>
#include <vector>

#include "storage/format/file_text.h"
#include "storage/json/json_source.h"
#include "tests/cmd/load/table_loader.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

using Flags = std::vector<std::string>;

class CertainLoader : public TableLoader {
 public:
  // The dump after a load that needs no further flag.
  std::string Plain(const std::string& text, Flags flags = {}) {
    const Loaded loaded = Load("file", text, std::move(flags));
    INFO(text << loaded.said);
    CHECK(loaded.status == 0);
    return loaded.dump;
  }

  // The same after a refusal that has printed `decisive`, and a load with those flags.
  std::string Decided(const std::string& text, const Flags& decisive, Flags flags = {}) {
    const Loaded refused = Load("file", text, flags);
    INFO(text << refused.said);
    CHECK(refused.status == 2);
    CHECK(refused.dump.empty());
    CHECK(refused.Says(StrCat(' ', StrJoin(decisive, " "))));
    flags.insert(flags.end(), decisive.begin(), decisive.end());
    return Plain(text, flags);
  }
};

// The member of each line of a dump, with spaces between them.
std::string Each(const std::string& dump, std::string_view name, std::string_view inner = "") {
  std::vector<std::string> found;
  for (const std::string& line : SplitCell(dump, "\n")) {
    const std::string_view member = JsonMember(line, name);
    found.emplace_back(inner.empty() ? member : JsonMember(member, inner));
    if (found.back().empty()) found.back() = "-";
  }
  return StrJoin(found, " ");
}

std::string Priced(const std::vector<std::string>& cells, std::string_view header = "price") {
  std::string text = StrCat("id,name,", header, '\n');
  for (size_t i = 0; i < cells.size(); ++i)
    StrAppend(&text, i + 1, ",n", i, ",\"", cells[i], "\"\n");
  return text;
}

TEST_CASE("a word with two weights is refused until a flag adds them or takes the last") {
  CertainLoader loader;
  const std::string report = "date,query,searches\nMay 1,lamp,900\nMay 1,lace,10\nMay 2,lamp,2\n";
  CHECK(loader.Decided(report, {"--increment"}) == "lace\t10\nlamp\t902\n");
  CHECK(loader.Decided(report, {"--on-repeat", "last"}) == "lace\t10\nlamp\t2\n");
  CHECK(loader.Plain("lamp\t9\nlamp\t9\nlamp\n") == "lamp\t9\n");
  const auto log = loader.Load("log", "lamp\nlace\nlamp\nlamp\n");
  CHECK(log.Says("2 lines repeat an earlier word, such as 'lamp'"));
  CHECK(log.Says("add --increment"));
}

TEST_CASE("a second weight beyond the sample rejects its line, and the first one stays") {
  std::string list = "lamp\t900\n";
  for (int i = 0; list.size() <= kSampleBytes; ++i)
    StrAppend(&list, std::string(100, 'x'), i, "\t1\n");
  const auto loaded = CertainLoader().Load("list", list + "lamp\t2\n");
  CHECK(loaded.status == 6);
  CHECK(loaded.Says("'lamp' occurs with two weights"));
  CHECK(loaded.dump.starts_with("lamp\t900\n"));
}

TEST_CASE("the printed command keeps the targets of links, and skips their header") {
  CertainLoader loader;
  const auto targets = [&loader](const std::string& text, const char* word, const char* value) {
    const std::string words = loader.Decided(text, {"--field", word, "--value-field", value});
    const std::string dump = loader.node.Ok({"-C", loader.collection(), "dump", "--ndjson", "-w"});
    return StrJoin(std::vector{Each(dump, "word"), Each(dump, "value"), Each(dump, "weight")},
                   " | ");
  };
  const std::string redirects = R"("/a" "/old" | "/b" "/new" | 0 0)";
  CHECK(targets("from,to\n/old,/new\n/a,/b\n", "from", "to") == redirects);
  CHECK(targets("from;to;code\n/old;/new;301\n/a;/b;302\n", "from", "to") == redirects);
  CHECK(targets("/old    /new    301\n# moved\n/a      /b\n", "1", "2") == redirects);
  CHECK(targets("/old /new\n/a /b\n", "1", "2") == redirects);
  CHECK(targets("slug,url,title\nsale,https://example.org/s,Spring "
                "sale\njobs,https://example.org/j,Work here\n",
                "slug", "url") ==
        R"("jobs" "sale" | "https://example.org/j" "https://example.org/s" | 0 0)");
}

TEST_CASE("a comment above sorted words is refused, since a dump may have it") {
  const auto refused = CertainLoader().Load("file", "# words\napple\nbanana\n");
  CHECK((refused.status == 2 && refused.Says("grep -v '^#' ") && refused.Says("--format lines")));
}

TEST_CASE("a style for a column without numbers or locations is refused") {
  const Flags flags = {"--number-field=price", "--style=prize=dmy"};
  CHECK(CertainLoader().Load("file", "name,price\nMug,9\n", flags).status == 2);
}

TEST_CASE("a title above a plain list is refused, and so are fractions behind its words") {
  CertainLoader loader;
  for (const char* title : {"Most common words:\n", "Top 3 words\n\n"})
    CHECK(loader.Decided(StrCat(title, "lamp\ndesk\n"), {"--start-line", "2"}) ==
          "desk\t0\nlamp\t0\n");
  const std::string scores = "aaron 4.625\naback 0.11\nabaft 1.5\n";
  CHECK(loader.Load("file", scores).Says("--format counts"));
  CHECK(loader.Decided(scores, {"--weight-scale", "1000"}, {"--format=counts"}) ==
        "aaron\t4625\naback\t110\nabaft\t1500\n");
}

TEST_CASE("numbered rows keep their order, and the totals of a report are no words") {
  CertainLoader loader;
  CHECK(loader.Decided("1.\tthe\n2.\tof\n3.\tand\n", {"--field", "2", "--format", "ranked"}) ==
        "and\t999999998\nof\t999999999\nthe\t1000000000\n");
  CHECK(loader.Plain("Search term,Clicks\nlamp,3\nTotal: Search terms,3\nTotal: Account,9\n") ==
        "lamp\t3\n");
}

TEST_CASE("a map of redirects is refused with a filter that keeps its targets") {
  for (const char* map :
       {"/a /x;\n/b https://example.org/y;\n", R"({"a":"/x","b":"https://example.org/"})"}) {
    const auto refused = CertainLoader().Load("file", map);
    CHECK((refused.status == 2 && refused.Says("  jq -") && refused.Says("value")));
  }
}

TEST_CASE("reports keep their popularity, and ranks and codes never become weights") {
  CertainLoader loader;
  CHECK(loader.Plain("Requêtes,Clics,Impressions\npneu,900,9000\npile,7,80\n") ==
        "pile\t7\npneu\t900\n");
  CHECK(loader.Plain("Keyword,Volume,KD\nlamp,900,10\ndesk,80,9\n") == "desk\t80\nlamp\t900\n");
  CHECK(loader.Decided("city,zip\nAustin,73301\nBoston,02108\n", {"--field", "city"}) ==
        "Austin\t0\nBoston\t0\n");
  const std::string ranked = "of\t999999999\nthat\t999999998\nthe\t1000000000\n";
  CHECK(loader.Decided("1 the\n2 of\n3 that\n", {"--format", "ranked"}) == ranked);
  CHECK(loader.Decided("the\t1\nof\t2\nthat\t3\n", {"--format", "ranked"}) == ranked);
  CHECK(loader.Plain("the\nof\nthat\nthe\n", {"--format", "ranked"}) == ranked);
  CHECK(loader.Plain("rank,word\n1,the\n2,of\n3,that\n", {"--format", "ranked"}) == ranked);
  CHECK(loader.Decided("lamp\t0.5\ndesk\t1.25\n", {"--weight-scale", "1000"}) ==
        "desk\t1250\nlamp\t500\n");
}

TEST_CASE("--weight-scale 1 rounds the weights of words, and leaves those of items unscaled") {
  CertainLoader loader;
  CHECK(loader.Plain("lamp\t0.4\ndesk\t1.75\n", {"--weight-scale=1"}) == "desk\t2\nlamp\t0\n");
  const std::string table = Priced({"0.4", "1.75"}, "score");
  const auto items =
      loader.Load("", table, {"--items", "--weight-field=score", "--weight-scale=1"});
  CHECK(Each(items.dump, "weight") == "0 2");
}

TEST_CASE("a list with tabs is read with the care that a table gets") {
  CertainLoader loader;
  const std::string both = "desk\t5\nlamp\t9\n";
  CHECK(loader.Plain("lamp\t9\ndesk\t5\nTotal\t14\n") == both);
  CHECK(loader.Plain("```tsv\nlamp\t9\ndesk\t5\n```\n") == both);
  CHECK(loader.Plain("lamp \t9\n\t\n   \n desk\t5\n", {"--replace"}) == both);
  CHECK(loader.Decided("Report\t\nlamp\t9\ndesk\t5\n", {"--start-line", "2"}) == both);
  CHECK(loader.Load("", "lamp\t９００\ndesk\t70\nsofa\t5\n").status == 6);
  CHECK(loader.Load("", "lamp,many\ndesk,70\nsofa,5\n").status == 2);
  CHECK(loader.Plain("lamp \t9\n", {"--format", "lines"}) == "lamp \t9\n");
}

TEST_CASE("amounts keep their signs and scales, and foreign calendars give no date") {
  CertainLoader loader;
  const auto numbers = [&loader](const std::vector<std::string>& cells,
                                 const char* name = "price") {
    return Each(loader.Plain(Priced(cells, name), {"--number-field", name}), "numbers", name);
  };
  CHECK(numbers({"£1.2m", "£2.5m", "£950000"}) == "1200000 2500000 950000");
  CHECK(numbers({"Rp 150rb", "Rp 75rb", "Rp 1.200.000"}) == "150000 75000 1200000");
  CHECK(numbers({"50¢", "75¢", "99¢", "$1.25"}) == "0.5 0.75 0.99 1.25");
  CHECK(numbers({"19.7万円", "250 Tsd. 円"}) == "197000 250000");
  CHECK(numbers({"–5.50", "–12.00", "–3.25", "7.00"}) == "-5.5 -12 -3.25 7");
  CHECK(numbers({"18/09/2563", "1402/05/12"}, "date") == "- -");
  for (const char* day : {"20260301", "46082"}) CHECK(numbers({day}, "date") == "1772323200");
  CHECK(numbers({"1772359200000"}, "date") == "1772359200");
}

TEST_CASE("a column with two readings is refused until a flag states its style") {
  CertainLoader loader;
  const auto numbers = [&loader](const std::vector<std::string>& cells, const char* style) {
    return Each(loader.Decided(Priced(cells), {"--style", style}, {"--number-field", "price"}),
                "numbers", "price");
  };
  CHECK(numbers({"15.000", "2.500"}, "price=comma") == "15000 2500");
  CHECK(numbers({"03/04/2026", "05/06/2026"}, "price=dmy") == "1775174400 1780617600");
  CHECK(numbers({"$20", "¥500", "€30"}, "price=mixed") == "20 500 30");
  CHECK(numbers({"20 zz", "30 zz", "5"}, "price=mixed") == "20 30 5");
  const Flags located = {"--location-field", "at"};
  CHECK(Each(loader.Decided(Priced({"[2.35,48.85]"}, "at"), {"--style", "at=lon-first"}, located),
             "location", "lat") == "48.85");
  CHECK(Each(loader.Plain(Priced({"[2.35,48.85]", "[139.7,35.7]"}, "at"), located), "location",
             "lat") == "48.85 35.7");
}

TEST_CASE("the decimal mark that a column has shown never becomes a separator of thousands") {
  CertainLoader loader;
  loader.Plain("id;name;price\n1;a;9.50\n2;b;12.00\n", {"--number-field", "price"});
  CHECK(Each(loader.Again("", "id;name;price\n3;c;1.859\n", {}).dump, "numbers", "price") ==
        "9.5 12 1.859");
}

TEST_CASE("small scores are scaled, also when their items are derived again") {
  CertainLoader loader;
  CHECK(Each(loader.Plain(Priced({"0.12", "0.44", "0.3"}, "popularity"), {"--items"}), "weight") ==
        "120 440 300");
  loader.node.Ok({"collection", "fields", loader.collection(), "--add", "details=id"});
  CHECK(Each(loader.Again("", "id,name,popularity\n4,d,0.5\n", {}).dump, "weight") ==
        "120 440 300 500");
}

TEST_CASE("an id with two texts is refused, or rejects its row beyond the sample") {
  CertainLoader loader;
  std::string table = "id,name\n";
  for (int i = 0; i < 30; ++i) StrAppend(&table, i, ",name", i, '\n');
  table += "0,other\n";
  CHECK(loader.Decided(table, {"--on-repeat", "last"}, {"--items"})
            .starts_with(DumpedItem("0", "other")));
  table = "name,color\n";
  for (int i = 0; table.size() <= kSampleBytes; ++i)
    StrAppend(&table, std::string(60, 'n'), i, ",red\n");
  const auto late = loader.Load("", StrCat(table, std::string(60, 'n'), "0,blue\n"),
                                {"--items", "--field", "name"});
  CHECK(late.status == 6);
  CHECK(late.Says("1 rejected"));
}

TEST_CASE("a part that is not kept makes the load exit with 6") {
  CertainLoader loader;
  std::string aliases;
  for (int i = 0; i < 17; ++i) StrAppend(&aliases, 'a', i, ';');
  CHECK(loader.Load("", Priced({aliases}, "aliases"), {"--alias-field", "aliases"}).status == 6);
  CHECK(loader.Load("", Priced({std::string(120'000, 'x')}, "blob"), {"--id-field", "id"}).status ==
        6);
  CHECK(loader.Load("", Priced({"on request"}), {"--number-field", "price"}).status == 0);
}

TEST_CASE("an entry lasts through the day on which it expires") {
  const std::string dump = CertainLoader().Plain(Priced({"2999-03-01"}, "until"),
                                                 {"--items", "--expires-field", "until"});
  CHECK(Each(dump, "expires") == R"("2999-03-02T00:00:00Z")");
}

TEST_CASE("what a shop pays is never offered to visitors, and an amount is never the text") {
  CertainLoader loader;
  for (const char* header :
       {"buy price,sell price", "dealer price,retail price", "harga beli,harga jual"}) {
    const auto loaded = loader.Load(
        "", StrCat("id,name,", header, "\n1,Mug,2.10,9.50\n2,Cup,1.30,7.00\n"), {"--items"});
    CHECK(loaded.Says(StrCat("numbers=", SplitCell(header, ",")[1])));
  }
  std::string table = "range;finish;cost\n";
  for (int i = 0; i < 12; ++i)
    StrAppend(&table, i % 2 == 0 ? "Alpha;" : "Beta;",
              i % 3 == 0   ? "oak;"
              : i % 3 == 1 ? "ash;"
                           : "elm;",
              30 + i, " EUR\n");
  CHECK(loader.Load("", table, {"--items"}).dump.find("EUR") == std::string::npos);
}

TEST_CASE("a deletion reads its records by the collection's fields") {
  CertainLoader loader;
  loader.Plain("sku,name\na,Drill\nb,Saw\n", {"--items"});
  CHECK(Each(loader.Again("", "{\"sku\":\"a\"}\n", {"--delete"}).dump, "id") == R"("b")");
}

}  // namespace
}  // namespace trifecta::cmd

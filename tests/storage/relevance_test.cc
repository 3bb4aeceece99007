// The rules of relevance by example, in a store's index. item_search_test.cc holds the index
// against a scan.
#include <chrono>
#include <string>
#include <vector>

#include "storage/query/ranker.h"
#include "storage/query/synonyms.h"
#include "tests/storage/item_model.h"
#include "tests/storage/relevance_catalog.h"
#include "tests/support/graded_item.h"

namespace trifecta::storage {
namespace {

std::string WithoutBrackets(std::string text) {
  std::erase_if(text, [](char byte) { return byte == '[' || byte == ']'; });
  return text;
}

TEST_CASE("relevance finds and highlights other spellings and spacings") {
  const auto [typed, shown] = GENERATE(table<std::string, std::string>({
      {"128 gb", "iPhone 15 [128GB]"},
      {"ps 5", "[PS5] Slim"},
      {"ps-5", "[PS5] Slim"},
      {"5799", "WF-M[5799]DWF"},
      {"iphone15", "[iPhone 15] 128GB"},
      {"512gb", "SSD [512 GB]"},
      {"newyo", "[New Yo]rk"},
      {"spider-man", "[Spiderman]"},
      {"work week", "The 4-Hour [Workweek]"},
      {"core i7", "Intel® [Core]™[i7]"},
      {"black+", "[Black] + Decker"},
      {"black+decker", "[Black] + [Decker]"},
      {"nor070760", "[NOR.0707-60]"},
      {"editors", "Text [editor]"},
      {"boxes", "[Box] set"},
      {"cities", "[City] guide"},
      {"ython", "[Python]"},
      {"xpython", "[Python]"},
      {"ypthon", "[Python]"},
      {"sivergent", "[Divergent]"},
      {"dvierjent", "[Divergent]"},
      {"носква", "[Москва]"},
      {"mens tshirt", "[Men's] [T-Shirt]"},
      {"京都", "東[京都]"},
      {"क", "[कि]ताब घर"},
      {"无线耳机", "[无线]蓝牙[耳机]"},
      {"耳机蓝牙", "无线[蓝牙耳机]"},
      {"東京ホテル", "[東京]の[ホテル]"},
      {"รองเท้าผู้ชาย", "[รองเท้า]วิ่ง[ผู้ชาย]"},
      {"청소기", "진공[청소기]"},
      {"u7100", "UN55N[U7100]FXZA"},
      {"schuhe", "Lauf[schuhe]"},
      {"lederjacke", "[Jacke] aus [Leder]"},
      {"by id", "getElement[ById]"},
      {"element", "HTML[Element]"},
      {"かめｒ", "[カメ]ラ"},
      {"ノートpc", "[ノートPC]"},
  }));
  CHECK(RelevanceCatalog{{WithoutBrackets(shown)}, {"zzz"}}.Find(typed) == shown);
}

TEST_CASE("another spelling of the same words is found without any correction") {
  const auto [typed, shown] = GENERATE(table<std::string, std::string>({
      {"wi-fi", "[WiFi] Router"},
      {"iphone 15 128gb", "[iPhone] [15] [128 GB] Black"},
      {"aa battery", "[AA] [Batteries]"},
      {"t-shirts", "[Tshirt] Red"},
      {"wi-fi arm ban", "[WiFi] [Armban]d"},
      {"smartwatches", "[Smart Watch]"},
      {"9v", "Battery [9 V]"},
      {"140x200", "Mattress [140 x 200] cm"},
      {"m6x20", "Screw [M6 x 20] mm"},
      {"0451103316", "Filter [0 451 103 316]"},
      {"0 451 103 316", "Filter [0451103316]"},
      {"hp305xl", "Ink [HP 305 XL]"},
      {"10000mah", "Power Bank [10,000 mAh]"},
      {"10,000", "Power Bank [10000]mAh"},
      {"20555r16", "Tyre [205/55 R16]"},
      {"64314", "Part [0064314]"},
      {"0311", "My product [311]"},
      {"0.45", ".[45] ACP"},
      {"php8 2 curl", "[php8.2]-[curl]"},
      {"2x4", "Tile [2×4]"},
      {"h and m", "[H&M]"},
      {"black and decker", "[BLACK+DECKER]"},
      {"10uf", "Capacitor [10µF]"},
  }));
  RelevanceCatalog catalog{{WithoutBrackets(shown)}, {"zzz"}};
  catalog.options = RelevanceOptions{.match_all = true};
  catalog.typos = 0;
  catalog.tier_max = TierOf(0);
  CHECK(catalog.Find(typed) == shown);
}

TEST_CASE("an explanation names each match, and its cost in eighths") {
  const auto [typed, text, explained] = GENERATE(table<std::string, std::string, std::string>({
      {"无线耳机", "新无线蓝牙耳机", "partial 无线蓝牙耳机 10"},
      {"schuhe", "Laufschuhe", "partial schuhe 10"},
      {"kitaplarda", "Kitap", "partial Kitap 13"},
      {"lordoftherings", "Lord of the Rings", "partial Lord of the Rings 12"},
      {"2055516", "Tyre 205/55 R16", "partial 205/55 11"},
      {"diverjant", "Divergent", "typo Divergent 12"},
      {"newyork", "New York", "joined New York 2"},
      {"newyo", "New York", "joined New Yo 5"},
      {"fire fox", "Firefox", "split Firefox 2"},
      {"10000", "10,000", "digits 10,000 2"},
      {"15", "1.5", "digits 1.5 16"},
      {"5 mg", "50 mg", "prefix 5 5"},
  }));
  const auto query = *ItemQuery::Parse(typed, {}, RelevanceOptions());
  const Value body = EncodeItem({"id", text});
  const auto term = ItemMatcher(query.get(), 2).Explain({"id", body.bytes()}).terms.at(0);
  CHECK(StrCat(term.match, " ", term.found, " ", term.cost) == explained);
}

TEST_CASE("a partial match follows a typo, and needs typos and missing terms to be allowed") {
  RelevanceCatalog catalog{{"Schuhe rot"}, {"Schule", 9}, {"Laufschuhe", kWeightMax}};
  CHECK(catalog.Find("schuhe") == "[Schuhe] rot; [Schule]; Lauf[schuhe]");
  SECTION("match=all") { catalog.options = RelevanceOptions{.match_all = true}; }
  SECTION("typos=0") { catalog.typos = 0; }
  CHECK(catalog.Find("schuhe").find("Lauf") == std::string::npos);
}

TEST_CASE("a whole name beside an extra term is not displaced by partial matches") {
  RelevanceCatalog catalog{
      {"Gare du Nord"}, {"Aerogare du Nord, Paris", 99}, {"San"}, {"San Francisco"}};
  CHECK(catalog.Find("paris gare du nord", 1) == "[Gare] [du] [Nord] -paris");
  CHECK(catalog.Find("san fransisko", 1) == "[San] [Francisco]");
}

TEST_CASE("the typed number, and a word for each term, come first whatever the weights") {
  const auto [typed, first, heavier] = GENERATE(table<std::string, std::string, std::string>({
      {"warfarin 5 mg", "Warfarin 5 mg tablet", "Warfarin 50 mg tablet"},
      {"warfarin 5 ", "Warfarin 5mg", "Warfarin 5.5mg"},
      {"power bank 10000", "Power Bank 10,000 mAh", "Power Bank 5000 mAh"},
      {"timber 4 x 4", "Timber 4 x 4 Oak", "Timber 2 x 4"},
      {"4 x 4 oak", "Timber 4 x 4 Oak", "Timber 4 x 40 Oak"},
      {"john jo", "John Johnson", "John Stark"},
      {"ノートpc", "ノートPC", "ノート"},
      {"cola .5", "Cola 0.5 L", "Cola 5 L"},
  }));
  CHECK(WithoutBrackets(RelevanceCatalog{{first}, {heavier, kWeightMax}}.Find(typed, 1)) == first);
}

TEST_CASE("an alias and the end of a qualified name are names too") {
  CHECK(RelevanceCatalog{{"Nut", 0, {"AB-100"}}, {"Bolt", kWeightMax, {"AB-1000"}}}.Find(
            "AB-100") == "[AB]-[100]; [AB]-[100]0");
  CHECK(RelevanceCatalog{{"jQuery.ajax"}, {"ajaxSend"}}.Find("ajax") ==
        "jQuery.[ajax]; [ajax]Send");
  CHECK(RelevanceCatalog{{"example.com"}, {"comet.org"}}.Find("com", 1) == "[com]et.org");
}

TEST_CASE("an unfinished kana favors no Latin word that begins with it") {
  CHECK(RelevanceCatalog{{"myspell ゲール語"}, {"ゲーム"}}.Find("げーm") ==
        "[ゲー]ム; myspell [ゲー]ル語");
}

TEST_CASE("a language adds its readings to the same index") {
  const auto [code, typed, shown] = GENERATE(table<std::string, std::string, std::string>({
      {"ar", "قاهرة", "[القاهرة]"},
      {"ar", "الكتاب", "[كتاب]"},
      {"he", "הספר", "[ספר]"},
      {"zh", "電腦", "笔记本[电脑]"},
      {"ja", "东京", "[東京]"},
      {"ru", "yjen,er", "[Ноутбук]"},
      {"ru", "[kt, ,tksq", "[Белый] [хлеб]"},
  }));
  RelevanceCatalog catalog{{WithoutBrackets(shown)}};
  catalog.typos = 0;
  catalog.tier_max = TierOf(code == "ru" ? kCostUnit : 0);
  catalog.options = RelevanceOptions{.language = LanguageOf("de")};
  CHECK(catalog.Find(typed).empty());
  catalog.options = RelevanceOptions{.language = LanguageOf(code)};
  CHECK(catalog.Find(typed) == shown);
}

TEST_CASE("a synonym matches in the plural, half typed, mistyped and without spaces") {
  const auto synonyms = *Synonyms::Compile({{"sofa", "couch"},
                                            {"tv", "television"},
                                            {"trousers", "pants"},
                                            {"手机", "电话"},
                                            {"und", "&"},
                                            {"by", "×"}});
  RelevanceCatalog catalog{{"Garden Couches"}, {"4K TV"},          {"Cargo Pants"},
                           {"苹果手机壳"},     {"Salz & Pfeffer"}, {"2 × 3"}};
  const auto find = [&](std::string_view typed) {
    catalog.options = RelevanceOptions{.match_all = true, .synonyms = synonyms->For(typed)};
    return catalog.Find(typed);
  };
  for (const char* typed : {"sofa", "sofas"}) CHECK(find(typed) == "Garden [Couches]");
  for (const char* typed : {"trouse", "trouser", "trouesrs"}) CHECK(find(typed) == "Cargo [Pants]");
  CHECK(find("televisions") == "4K [TV]");
  CHECK(find("电话") == "苹果[手机]壳");
  CHECK(find("电话壳") == "苹果[手机壳]");
  CHECK(find("salz und pfeffer") == "[Salz] [&] [Pfeffer]");
  CHECK(find("2 by 3") == "[2] [×] [3]");
  catalog.typos = 0;
  CHECK(find("trouesrs").empty());
}

TEST_CASE("an item whose text is the query ranks first, from three characters") {
  RelevanceCatalog catalog{{"Bath"},   {"Bathurst", kWeightMax}, {"Ba"}, {"!!!"}, {"S.", 9},
                           {"Sun", 99}};
  CHECK(catalog.Find("bath ") == "[Bath]; [Bath]urst");
  CHECK(catalog.Find("ba") == "[Ba]thurst; [Ba]; [Ba]th");
  CHECK(catalog.Find("!!!", 2) == "!!!; Bathurst");
  CHECK(catalog.Find("s") == "[S]un; [S].");
}

TEST_CASE("names, beginnings, phrases and whole words outrank somewhat heavier items") {
  RelevanceCatalog catalog{{"red wine - dry", 10}, {"red wine glass", 11}, {"dry red wine", 12},
                           {"wine, red", 13},      {"winery, red", 14},    {"wine, reduced", 15},
                           {"red vine", 9'999}};
  CHECK(catalog.Find("red wine") ==
        "[red] [wine] - dry; [red] [wine] glass; dry [red] [wine]; [wine], [red]; [wine]ry, [red]; "
        "[wine], [red]uced; [red] [vine]");
  CHECK(RelevanceCatalog{{"Munich", 1, {"MUC"}}, {"Much", 9}}.Find("muc") == "[MUC]; [Muc]h");
}

TEST_CASE("an equal number ranks before one with the same digits, whatever the weights") {
  RelevanceCatalog catalog{{"Bolt 15 mm", 1},          {"Bolt 1.5 mm", 2'000},
                           {"Bolt 5.1 mm", 3'000'000}, {"Pipe 12 in"},
                           {"Pipe 1/2 in", 9'999},     {"Size 11"},
                           {"Size 1½", 9'999},         {"Nut 5 mm"}};
  CHECK(catalog.Find("15 mm", 1) == "Bolt [15] [mm]");
  CHECK(catalog.Find("1.5 mm", 1) == "Bolt [1.5] [mm]");
  CHECK(catalog.Find("12 in", 1) == "Pipe [12] [in]");
  CHECK(catalog.Find("11") == "Size [11]");
}

TEST_CASE("an item may lack half of the terms, but never a tag") {
  RelevanceCatalog catalog{
      {"Cordless saw", 9}, {"The cordless drill"}, {"The end", 0, {}, {"book"}}};
  CHECK(catalog.Find("cordless Drill") == "The [cordless] [drill]; [Cordless] saw -Drill");
  CHECK(catalog.Find("cordless blue hammer").empty());
  CHECK(catalog.Find("the drill") == "[The] cordless [drill]");
  SECTION("match=all drops no term") {
    catalog.options = RelevanceOptions{.match_all = true};
    CHECK(catalog.Find("cordless drill") == "The [cordless] [drill]");
  }
  SECTION("typos=0 allows no typo") {
    catalog.typos = 0;
    CHECK(catalog.Find("kordless").empty());
  }
  SECTION("filters hold") {
    catalog.filters = {Clause::AnyTag({"book"})};
    CHECK(catalog.Find("cordless drill").empty());
  }
}

TEST_CASE("a split word is not taken for two abbreviations") {
  CHECK(RelevanceCatalog{{"FoxyProxy for Firefox"}, {"Firefox ESR"}}.Find("fire fox") ==
        "[Firefox] ESR; FoxyProxy for [Firefox]");
}

TEST_CASE("an item with a word and its two halves matches its own text without a cost") {
  CHECK(RelevanceCatalog{{"Firefox", 1'000}, {"fire fox firefox"}}.Find("fire fox firefox", 1) ==
        "[fire] [fox] [firefox]");
}

TEST_CASE("lacking a much longer term is worse than lacking another") {
  CHECK(RelevanceCatalog{{"big red", 5}, {"red umbrella"}}.Find("big red umbrella") ==
        "[red] [umbrella] -big; [big] [red] -umbrella");
}

TEST_CASE("with a half-life, a factor of eight is worth three half-lives") {
  const Decay decay(3'600);
  const auto faded = [&](uint64_t count) { return decay.WeightOf(count, 1'700'000'000'000); };
  RelevanceCatalog catalog{
      {"lamp post", faded(10)}, {"red lamp", faded(79)}, {"oil lamp", faded(81)}};
  catalog.options = RelevanceOptions{.half_life_seconds = 3'600};
  CHECK(catalog.Find("lam") == "oil [lam]p; [lam]p post; red [lam]p");
}

TEST_CASE("words match their synonyms, after the typed form at equal weight") {
  const auto synonyms = *Synonyms::Compile({{"sofa", "Couch"}, {"nyc", "new york"}});
  RelevanceCatalog catalog{
      {"Couch"}, {"Leather sofa"}, {"Couchette"}, {"New York map"}, {"NYC map"}};
  const auto find = [&](std::string_view typed) {
    catalog.options = RelevanceOptions{.synonyms = synonyms->For(typed)};
    return catalog.Find(typed);
  };
  CHECK(find("sofa") == "Leather [sofa]; [Couch]");
  CHECK(find("sof") == "Leather [sof]a; [Couch]");
  CHECK(find("so") == "Leather [so]fa");
  CHECK(find("nyc ma") == "[NYC] [ma]p; [New York] [ma]p");
  CHECK(find("new york") == "[New] [York] map; [NYC] map");
}

TEST_CASE("synonyms that differ only in spaces stand for each other") {
  const auto synonyms = *Synonyms::Compile({{"newyorkcity", "new york city"}});
  const auto text = &RelevanceOptions::Synonym::text;
  CHECK(std::ranges::count(synonyms->For("new york city"), "newyorkcity", text) == 1);
  CHECK(std::ranges::count(synonyms->For("newyorkcity"), "new york city", text) == 1);
}

RelevanceCatalog::Row Detailed(const char* text, const char* details, uint64_t weight = 0) {
  return {.text = text, .weight = weight, .details = details};
}

TEST_CASE("a match in the details ranks after one in the text and before a typo, at any weight") {
  RelevanceCatalog catalog{
      {"Spare Battery"}, Detailed("Phone", "long battery life", 999), {"Buttery", kWeightMax}};
  catalog.options = RelevanceOptions{.half_life_seconds = GENERATE(0U, 60U)};
  CHECK(catalog.Find("battery") == "Spare [Battery]; Phone / long [battery] life; [Buttery]");
  catalog.tier_max = TierOf(0);
  CHECK(catalog.Find("phone battery") == "[Phone] / long [battery] life");
  catalog.options.reset();
  CHECK(catalog.Find("life").empty());
}

RelevanceCatalog::Row Book(const char* text, const char* author, uint64_t weight = 0) {
  return {.text = text, .weight = weight, .named = {{"author", author}}};
}

// Its dots make prose of any words.
std::string AsProse(std::string_view words) {
  return StrCat(words, ' ', std::string(kShortDetailBytesMax, '.'));
}

TEST_CASE("a short detail is found as a name is, and names its column") {
  const auto [typed, shown] = GENERATE(table<std::string, std::string>({
      {"tolkein", "J.R.R. [Tolkien]"},
      {"tolkjem", "[Tolkien]"},
      {"stephen ki", "[Stephen] [Ki]ng"},
      {"le", "Ursula K. [Le] Guin"},
      {"leguin", "Ursula K. [Le Guin]"},
      {"mc carthy", "Cormac [McCarthy]"},
      {"thrillers", "[Thriller]"},
      {"10000", "[10,000] Maniacs"},
      {"scifi", "[Science Fiction]"},
  }));
  RelevanceCatalog catalog{
      {.text = "Book", .named = {{"year", "1954"}, {"by", WithoutBrackets(shown)}}}, {"zzz"}};
  if (typed == "scifi") catalog.options->synonyms.push_back({0, 1, "science fiction"});
  CHECK(catalog.Find(typed) == "Book / by=" + shown);
}

TEST_CASE("a result that needs its details comes right after those that match as well by name") {
  RelevanceCatalog catalog{{"Tolkien: A Biography"},
                           Book("The Hobbit", "Tolkien", 9),
                           {"Tolkein Street", 99},
                           Book("Poems", "Tolkein", kWeightMax)};
  CHECK(catalog.Find("tolkien") ==
        "[Tolkien]: A Biography; The Hobbit / author=[Tolkien]; [Tolkein] Street; "
        "Poems / author=[Tolkein]");
}

TEST_CASE("the details cost the same for any number of terms, and any number of columns") {
  Item item{"id", "Inception"};
  SetDetails({{"genre", "Action"}, {"genre", "Thriller"}, {"director", "Christopher Nolan"}},
             &item);
  const Value body = EncodeItem(item);
  const auto query =
      *ItemQuery::Parse("inception christopher nolan thriller", {}, RelevanceOptions());
  const Explanation explained = ItemMatcher(query.get(), 2).Explain({"id", body.bytes()});
  CHECK(explained.cost == kDetailsCost);
  std::string fields;
  for (const Explanation::Term& term : explained.terms) StrAppend(&fields, term.field, ',');
  CHECK(fields == ",director,director,genre,");
}

TEST_CASE("a phrase lies within one detail, and a whole detail outranks heavier items") {
  RelevanceCatalog catalog{
      {.text = "A", .weight = 2, .named = {{"star", "Stephen"}, {"star", "King"}}},
      Book("B", "Stephen King and Peter Straub", 1),
      Book("C", "Stephen King")};
  CHECK(catalog.Find("stephen king") ==
        "C / author=[Stephen] [King]; B / author=[Stephen] [King] and Peter Straub; "
        "A / star=[Stephen] / star=[King]");
  CHECK(catalog.Find("stephenking").find("A /") == std::string::npos);
}

TEST_CASE("a phrase may begin with the ampersand that begins a detail") {
  RelevanceCatalog catalog{Book("A", "Hall Press & Sons", 4), Book("B", "&Sons Press Hall", 3)};
  CHECK(catalog.Find("quux and sons press", 1) == "B / author=[&Sons] [Press] Hall -quux");
}

TEST_CASE("details give no partial match, and no name for an extra term") {
  RelevanceCatalog catalog{Book("Nike", "Laufschuhe"), Book("Guide", "Gare du Nord")};
  CHECK(catalog.Find("schuhe").empty());
  CHECK(catalog.Find("zzz nord zzzz zzzzz").empty());
  catalog.tier_max = TierOf(kCostUnit);
  CHECK(catalog.Find("paris gare du nord").empty());
}

TEST_CASE("a misspelled author and a title outrank that title by another author") {
  RelevanceCatalog catalog{Book("Hobbit", "Chuck Dixon", kWeightMax), Book("Hobbit", "Tolkien")};
  CHECK(catalog.Find("tolkein hobbit") == "[Hobbit] / author=[Tolkien]; [Hobbit] -tolkein");
}

TEST_CASE("prose allows one typo in a whole word of five letters, and nothing across a space") {
  RelevanceCatalog catalog{
      {.text = "Film", .named = {{"plot", AsProse("A thief steals from the New York subway")}}}};
  for (const char* typed : {"theif", "subwya", "sub", "thiefs", "steal", "ne"})
    CHECK_THAT(catalog.Find(typed), Catch::StartsWith("Film / plot="));
  for (const char* typed : {"yrok", "sbuwya", "subvw", "sibwa", "newyork", "ubwa"})
    CHECK(catalog.Find(typed) == "");
}

TEST_CASE("each term that only prose has divides the factor short by four") {
  Item item{"id", "Film"};
  SetDetails({{"genre", "Crime"}, {"plot", AsProse("red green blue pink crime film")}}, &item);
  const Value body = EncodeItem(item);
  const auto short_of = [&](const char* typed) {
    const auto query = *ItemQuery::Parse(typed, {}, RelevanceOptions());
    const Factors all = ItemMatcher(query.get(), 2).Explain({"id", body.bytes()}).factors;
    return StrCat(1U << DoublingsOf(all & kAnyShort), (all & kPhrase) != 0 ? " phrase" : "");
  };
  CHECK(short_of("film") == "1 phrase");
  CHECK(short_of("crime") == "64 phrase");
  CHECK(short_of("film crime red") == "16");
  CHECK(short_of("red green") == "4");
  CHECK(short_of("red green blue") == "1");
  CHECK(short_of("red green blue pink") == "1");
}

TEST_CASE("the last word of 8 KiB of prose is found") {
  std::string prose;
  while (prose.size() + 20 < kDetailsMember.bytes_max) prose += "filler ";
  RelevanceCatalog catalog{{.text = "Manual", .named = {{"body", prose + "torque"}}}};
  CHECK_THAT(catalog.Find("torqeu"), Catch::EndsWith("filler [torque]"));
}

TEST_CASE("a whole SKU finds its product before somewhat heavier ones whose SKU goes on") {
  RelevanceCatalog catalog{Book("Cotton Shirt", "TS-100"), Book("Vest", "TS-1000", 30),
                           Book("Small Shirt", "TS-100-S", 30), Book("Shirt 100", "TS-101", 999)};
  CHECK(catalog.Find("TS-100", 1) == "Cotton Shirt / author=[TS]-[100]");
  CHECK(catalog.Find("ts100", 1) == "Cotton Shirt / author=[TS-100]");
}

TEST_CASE("an absent code finds no other code, in names or in details") {
  const auto row = [in_name = GENERATE(true, false)](const char* code) {
    return in_name ? RelevanceCatalog::Row{code} : Book("Part", code);
  };
  RelevanceCatalog catalog{row("CMC-001"), row("CMD-003"), row("LM358N"), row("1N4148")};
  catalog.options->strength_min = Strength::kWeak;
  for (const char* typed : {"CMC-003", "cmc003", "CMX-001", "LM359N", "1N4149", "LM358-X1"})
    CHECK(catalog.Find(typed) == "");
  for (const char* typed : {"CMC-001", "cmc001", "cmc-00", "lm358", "4148", "cmc 003"})
    CHECK(catalog.Find(typed) != "");
}

TEST_CASE("the terms of a code must be neighbors in one detail, be it short or prose") {
  RelevanceCatalog catalog{
      {.text = "Fast screw", .named = {{"id", "FAST-007"}, {"size", "8-32"}, {"ipn", "R-01-02"}}},
      {.text = "CMC board", .named = {{"notes", AsProse("It replaces CMC-003 and XY-004")}}}};
  for (const char* typed : {"FAST-032", "screw-32", "R-02-01", "CMC-004"})
    CHECK(catalog.Find(typed) == "");
  for (const char* typed : {"FAST-007", "fast-7", "8-32", "R-01", "CMC-003", "xy-00"})
    CHECK(catalog.Find(typed) != "");
}

TEST_CASE("a partial match of a term with digits is faint, unless it is inside a word") {
  RelevanceCatalog catalog{{"Bearing 62052RSH"}, {"UN55NU7100FXZA"}};
  catalog.options->strength_min = Strength::kWeak;
  CHECK(catalog.Find("u7100") == "UN55N[U7100]FXZA");
  CHECK(catalog.Find("62062rsh").empty());
}

TEST_CASE("a text that is no name of the hit is marked as a detail") {
  const auto query = *ItemQuery::Parse("tolkein schuhe", {}, RelevanceOptions());
  ItemMatcher matcher(query.get(), 2);
  Item item{"id", "Laufschuhe"};
  SetDetails({{"by", "Tolkien"}}, &item);
  const Value body = EncodeItem(item);
  const GradedItem hit(&matcher, "id", body.bytes());
  matcher.MarkLike({"id", body.bytes()}, &hit.grading);
  CHECK(Bracketed(matcher.Mark("Laufschuhe")) == "Lauf[schuhe]");
  CHECK(Bracketed(matcher.Mark("Tolkien, Hausschuhe")) == "[Tolkien], Hausschuhe");
  CHECK(Bracketed(matcher.Mark(AsProse("Tolkienesque"))) == AsProse("Tolkienesque"));
}

TEST_CASE("whole costs have the sort keys of release 0.3.0, and fractions lie between them") {
  const SortKey whole = Grade{LevelOf(2 * kCostUnit), 3}.Apply({0, 4}, Decay(0));
  CHECK(whole.tier == 3);
  CHECK(whole.score == std::bit_cast<uint64_t>(40.0));
  const Decay decay(GENERATE(0U, 1U, UINT32_MAX));
  for (unsigned level = LevelOf(0); level < LevelOf(kCostMax); ++level) {
    const SortKey worst = Grade{level}.Apply({}, decay);
    const SortKey next = Grade{level + 1, kDoublingsMax}.Apply({0, kWeightMax}, decay);
    CHECK(ComesFirst(worst, next));
    CHECK(Grade::LevelIn(worst, decay) == level);
    CHECK(Grade::LevelIn(next, decay) == level + 1);
    CHECK(next.score <= uint64_t{INT64_MAX});  // as a cursor requires
  }
}

TEST_CASE("any text is marked by itself in both rankings, whichever terms it lacks") {
  const auto options =
      GENERATE(false, true) ? std::optional(RelevanceOptions{.match_all = true}) : std::nullopt;
  const auto query = *ItemQuery::Parse("drill power", {}, options);
  ItemMatcher matcher(query.get(), 2);
  const std::string spaces(kItemValueBytesMax - 20, ' ');
  CHECK(Bracketed(matcher.Mark(spaces + "Pöwer\r\ndrills")) == spaces + "[Pöwer]\r\n[drill]s");
  CHECK(matcher.marked_all_terms());
  CHECK(Bracketed(matcher.Mark("Drill Bit")) == "[Drill] Bit");
  CHECK_FALSE(matcher.marked_all_terms());
  for (const char* text : {"", "Saw", "mandrill"}) CHECK(matcher.Mark(text).size() == 1);

  Value body;
  const auto mark_like = [&](const char* text) {
    body = EncodeItem({"id", text});
    const GradedItem hit(&matcher, "id", body.bytes());
    matcher.MarkLike({"id", body.bytes()}, &hit.grading);
  };
  mark_like("Power Drill");
  CHECK(Bracketed(matcher.Mark("Poker drill")) == "Poker [drill]");
  mark_like("Poker Drill");
  CHECK(Bracketed(matcher.Mark("Poker")) == "[Poker]");

  const auto many = *ItemQuery::Parse("a b c d e f g h i j saw", {}, options);
  CHECK(Bracketed(ItemMatcher(many.get(), 0).Mark("Saw")) == "[Saw]");
}

TEST_CASE("screening a text hides none of its marks") {
  test::Twister random(1);
  for (unsigned round = 0; round < 3'000; ++round) {
    const auto query =
        *ItemQuery::Parse(RandomItemText(&random, 2), {},
                          round % 2 == 0 ? std::optional(RelevanceOptions()) : std::nullopt);
    ItemMatcher matcher(query.get(), round % 3);
    std::string text = RandomItemText(&random, 4);
    std::erase_if(text, [](char byte) { return !isascii(byte); });
    const std::string wide_space = "\u3000", screened = Bracketed(matcher.Mark(text));
    CAPTURE(query->text());
    REQUIRE(screened + wide_space == Bracketed(matcher.Mark(text + wide_space)));
  }
}

TEST_CASE("a query of any length finds its item in both rankings, and obeys its deadline") {
  const std::string title =
      "Dr. Strangelove or: How I Learned to Stop Worrying and Love the Bomb (1964)";
  std::string costly, typed;
  while (costly.size() < 1'000) costly += "a-";
  for (size_t i = 0; typed.size() < 1'000; ++i) typed += std::string(8 + i % 20, 'a') + " ";
  typed += "aaaaab";
  RelevanceCatalog catalog{{title}, {title.substr(4), 99}, {costly}};
  if (GENERATE(false, true)) catalog.options.reset();
  CHECK(catalog.Find(title, 1).starts_with("[Dr]. [Strangelove] [or]"));
  SECTION("in time") { catalog.deadline = std::chrono::steady_clock::now(); }
  SECTION("in work") { catalog.deadline.budget = std::make_shared<WorkBudget>(1'000); }
  SECTION("for a client that has left") {
    catalog.deadline.budget =
        std::make_shared<WorkBudget>(WorkBudget::kUnlimited, 1, [](auto) { return true; });
  }
  CHECK(catalog.Find(typed) == "timeout");
}

TEST_CASE("a page carries the gradings that its items would get on arrival, also from the cache") {
  ItemModel model(1, 1, 1 << 20);
  REQUIRE(test::WriteAll(&model.store(), NumberedItems(50)).ok());
  if (GENERATE(false, true)) REQUIRE(model.store().Checkpoint().ok());
  const auto query = GENERATE(false, true) ? *ItemQuery::Parse("itme 1")
                                           : *ItemQuery::Parse("itme 1 zq", {}, RelevanceOptions());
  const SearchPlan plan{ItemLead(), TermQuery{query, {2}}, {}, 5, true};
  for (int round = 0; round < 3; ++round) {
    Page page, arrived;
    REQUIRE(model.store().Search(plan, &page).ok());
    REQUIRE(page.size() == 5);
    page.MoveUp(4, 1);
    page.Resize(4);
    for (size_t i = 0; i < page.size(); ++i)
      i == 2 ? arrived.AddFrom(page, i) : arrived.Add(page.entry(i));
    CHECK((arrived.is_graded(2) && !arrived.is_graded(1)));
    REQUIRE(GradePage(plan, arrived.size(), &arrived).ok());
    for (size_t i = 0; i < page.size(); ++i) {
      CHECK(page.grading(i) == arrived.grading(i));
      CHECK(std::ranges::equal(page.marks(i), arrived.marks(i)));
    }
  }
}

TEST_CASE("an item is a result if its strongest term is strong enough") {
  using enum Strength;
  const auto [typed, text, strength] = GENERATE(table<std::string, std::string, Strength>({
      {"lamps", "Lamp", kClose},
      {"耳机蓝牙", "无线耳机", kClose},
      {"schuhe", "Laufschuhe", kClose},
      {"kitaplarda", "Kitap", kClose},
      {"muller", "Mueller", kClose},
      {"dvierjent", "Divergent", kClose},
      {"jon", "John", kClose},
      {"tyre", "Tires", kClose},
      {"jewelry", "Jewellery", kClose},
      {"pensel", "Pencil", kClose},
      {"harts", "Heart", kClose},
      {"sulfur", "Sulphur", kClose},
      {"color", "Coloured", kClose},
      {"ёлко", "Ёлка", kClose},
      {"red sink", "Red Pink", kClose},
      {"sink", "Pink", kWeak},
      {"lamp", "Laminate", kWeak},
      {"the sink", "The Pink", kWeak},
      {"lederjacke", "Winterjacke", kWeak},
      {"stool", "Camp Stove", kFaint},
      {"heater", "Sweater", kFaint},
      {"motor", "Monitor", kFaint},
  }));
  RelevanceCatalog catalog{{text}};
  for (const Strength least : {kFaint, kWeak, kClose}) {
    CAPTURE(typed, NameOf(least));
    catalog.options->strength_min = least;
    CHECK(catalog.Find(typed).empty() == (strength < least));
  }
}

TEST_CASE("a query that is corrected less keeps other spellings, and words that contain the term") {
  const auto [typed, text, is_kept] = GENERATE(table<const char*, const char*, bool>({
      {"mohammed", "Muhammad", true},
      {"mohamed", "Muhamad", true},
      {"mohammed ali", "Ali, Muhammad", true},
      {"schuhe", "Laufschuhe", true},
      {"handschuhe", "Schuhe zur Hand", false},
      {"terminal", "Terminus", false},
      {"lederjacke", "Winterjacke", false},
  }));
  RelevanceCatalog catalog{{text}};
  catalog.options->strength_min = Strength::kWeak;
  CHECK_FALSE(catalog.Find(typed).empty());
  catalog.options->corrects_less = true;
  CHECK(catalog.Find(typed).empty() != is_kept);
  catalog.options->keeps_close_matches = true;
  CHECK(catalog.Find(typed).empty() == (std::string_view(text) == "Winterjacke"));
}

TEST_CASE("a word beside digits may have a typo, but the digits may not") {
  RelevanceCatalog catalog{
      {"iPhone 15"},      {"iPhone 14"},   {"COVID-19"}, {"Windows11 Pro"},
      {"Toyota 4Runner"}, {"Python 3.11"}, {"WDBGF-10"}, Book("Charger", "Galaxy 24")};
  catalog.options->strength_min = Strength::kClose;
  const auto [typed, found] = GENERATE(table<const char*, const char*>({
      {"iphoen15", "[iPhone 15]"},
      {"covdi-19", "[COVID]-[19]"},
      {"covdi19", "[COVID-19]"},
      {"windwos11pro", "[Windows11 Pro]"},
      {"4runer", "Toyota [4Runner]"},
      {"pyhton3.11", "[Python 3.11]"},
      {"galxay24", "Charger / author=[Galaxy 24]"},
      {"iphoen16", ""},
      {"iphoen1 ", ""},
      {"covdi-18", ""},
      {"pyhton311", ""},
      {"wdbgh-10", ""},
  }));
  CHECK(catalog.Find(typed) == found);
}

TEST_CASE("with the normal tolerance, an item that lacks a term must be close") {
  RelevanceCatalog catalog{{"Pink Socks"}, {"Sinks"}};
  CHECK(catalog.Find("kitchen sink") == "[Sink]s -kitchen; [Pink] Socks -kitchen");
  catalog.options->strength_min = Strength::kWeak;
  CHECK(catalog.Find("kitchen sink") == "[Sink]s -kitchen");
}

TEST_CASE("typed accents favor the items that have them, unless the tolerance is wide") {
  RelevanceCatalog catalog{
      {"Pâte", 1}, {"PÂTÉ", 1}, {"Pate", 2}, {"The Hobbit", 2}, {"The\u0301 vert", 1}};
  const auto first = [&](std::string_view typed) {
    return WithoutBrackets(catalog.Find(typed, 1));
  };
  CHECK(first("pâté") == "Pate");
  CHECK(first("thé") == "The Hobbit");
  catalog.options->strength_min = Strength::kWeak;
  for (const char* typed : {"pâté", "PA\u0302TE\u0301"}) CHECK(first(typed) == "PÂTÉ");
  CHECK(first("pâte") == "Pâte");
  CHECK(first("pate") == "Pate");
  CHECK(first("thé") == "The\u0301 vert");
  CHECK(first("the") == "The Hobbit");
}

TEST_CASE("a plan of several terms that finds nothing allows one correction, and then all") {
  SearchPlan plan{ItemLead(),
                  TermQuery{*ItemQuery::Parse("a b", {}, RelevanceOptions()), {2}, TierOf(0)}};
  for (const unsigned cost : {kCostUnit, kCostMax}) {
    plan = plan.Relaxed({}).value();
    CHECK(std::get<TermQuery>(plan.query).tier_max == TierOf(cost));
  }
}

TEST_CASE("repeated words and synonyms do not multiply the work of matching an item") {
  const Value body = EncodeItem({"id", "The Strange History of the House by the Northern Sea"});
  const auto steps = [&](const std::string& typed, const std::optional<RelevanceOptions>& options) {
    const auto query = *ItemQuery::Parse(typed, {}, options);
    ItemMatcher matcher(query.get(), 2);
    CHECK(matcher.KeyOf("id", 0, body.bytes()).matches());
    return matcher.TakeSteps();
  };
  const std::string repeated = StrJoin(std::vector<std::string>(15, "histroy"), " ");
  RelevanceOptions options;
  CHECK(steps(repeated, {}) < 2 * steps("histroy", {}));
  CHECK(steps(repeated, options) < 3 * steps("histroy", options));
  const size_t plain = steps("house night", options);
  options.synonyms.assign(kQuerySynonymsMax, {1, 2, "the dark hours"});
  CHECK(steps("house night", options) < 2 * plain);
}

TEST_CASE("a repeated word is half of a split one only before the other half") {
  CHECK(RelevanceCatalog{{"Firefox ESR Foxy"}}.Find("fire esr fire esr fire fox") ==
        "[Firefox] [ESR] Foxy");
}

}  // namespace
}  // namespace trifecta::storage

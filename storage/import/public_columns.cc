#include "storage/import/public_columns.h"

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "storage/record/cell_list.h"
#include "storage/record/column_names.h"

namespace trifecta {
namespace {

// Each list has words between spaces: in lower case, without accents, and in English, German,
// French, Spanish and Portuguese.
struct PublicKind {
  enum Group { kMaker, kClass, kPlace, kCode, kWording };
  Group group;
  bool may_be_tag;
  std::string_view words;
};

constexpr PublicKind kPublicKinds[] = {
    {PublicKind::kMaker, false,
     " author artist director actor cast manufacturer producer publisher model series"
     " writer illustrator composer singer performer studio developer brewery winery make"
     " company organization institution university instructor speaker creator designer"
     " lecturer professor narrator translator network franchise league club"
     " autor autoren autorin verfasser kunstler interpret regie regisseur darsteller schauspieler"
     " besetzung hersteller produzent erzeuger verlag modell serie reihe"
     " auteur artiste interprete realisateur acteur fabricant producteur editeur modele"
     " artista reparto fabricante productor produtor editorial modelo diretor realizador ator "
     "elenco editora "},
    {PublicKind::kMaker, true,
     " brand team department marke marken mannschaft abteilung marque equipe departement marca"
     " equipo departamento "},
    {PublicKind::kClass, true,
     " category subcategory genre type style color colour language platform stil estilo"
     " kategorie kategorien unterkategorie warengruppe gruppe rubrik sorte gattung typ farbe "
     "farben sprache sprachen"
     " categorie souscategorie rubrique couleur langue categoria subcategoria rubro genero tipo "
     "idioma lengua cor"
     " lingua "},
    {PublicKind::kClass, false,
     " ingredient cuisine topic subject keyword species variety material flavor flavour allergen "
     "breed "},
    {PublicKind::kPlace, true,
     " city town municipality county district state region province country continent subregion "
     "capital borough neighborhood neighbourhood stadt ort gemeinde "
     "bundesland kanton "
     "provinz land"
     " ville commune pays ciudad localidad municipio comuna concelho estado provincia pais cidade "
     "regiao uf "},
    {PublicKind::kCode, false,
     " sku isbn ean upc gtin barcode mpn iata icao symbol artikelnummer artikelnr strichcode "
     "reference"
     " barres referencia barras "},
    // These may also be an item's text.
    {PublicKind::kWording, false,
     " album subtitle tagline synonym description untertitel beschreibung descripcion descricao "},
};
constexpr std::string_view kFillerWords =
    " name list code product item variant main major liste produkt artikel haupt nom produit "
    "article"
    " nombre lista codigo producto articulo nome produto principal de du des del do da ";
// German joins them to the word, as in Produktkategorie and Herstellername.
constexpr std::string_view kFillerPrefixes[] = {"produkt", "artikel", "haupt"};
constexpr std::string_view kPersonalWords =
    " birth birthday birthdate dob gender sex salary surname geburtsdatum geburtstag geburtsort"
    " geschlecht gehalt nachname vorname naissance sexe salaire prenom nacimiento sexo salario"
    " sueldo apellido nascimento sobrenome employee hired ssn mitarbeiter personalnummer employe"
    " matricule embauche empleado legajo dni cuil funcionario cpf ";
// These also mean the status of a record, which has few values.
constexpr std::string_view kStatusWords = " state estado ";
// These also mean a person's gender.
constexpr std::string_view kGenreWords = " genre genero ";
// Their cells are lists, which may be long.
constexpr std::string_view kListWords = " author actor cast ingredient keyword subject ";
// Years and editions.
constexpr std::string_view kYearWords =
    " year release released published publication jahr erscheinungsjahr annee sortie ano anio"
    " lanzamiento lancamento edition volume auflage band tome edicion volumen tomo edicao ";
constexpr std::string_view kTitleWords =
    " titel bezeichnung produkt produktname artikelname artikeltext artikelbezeichnung titre nom "
    "designation"
    " libelle produit titulo nombre producto nome produto ";
// These only keep a column from being the example in a note.
constexpr std::string_view kConfidentialWords =
    " note comment remark internal private password secret token pin phone telephone mobile fax "
    "firstname lastname "
    "salutation contact customer client supplier buyer owner"
    " notiz bemerkung intern remarque commentaire interne nota comentario observacion observacao"
    " observacoes obs address street adresse strasse anschrift rue domicilio direccion endereco ";
// A header such as PERS_NR or "Item no." names an id. A phone's or a passport's number is none.
constexpr std::string_view kNumberWords =
    " no nr num number nummer numero cod codigo codice kod ref id legajo matricule ";
constexpr std::string_view kNumberedWords =
    " art part oem catalog catalogue stock inventory employee emp staff personnel serial"
    " katalog inventar lfd pers personal mitarbeiter employe inventaire empleado inventario"
    " funcionario ";
constexpr std::string_view kPriceWords =
    " price preis verkaufspreis listenpreis bruttopreis vk prix tarif precio pvp preco valor prezzo"
    " prijs pris cena hinta fiyat harga цена Цена 价格 価格 가격 ";
// Amounts that are not what a visitor pays.
constexpr std::string_view kOtherMoneyWords =
    " cost purchase wholesale supplier compare old original discount tax shipping margin fee salary"
    " revenue budget ek einkaufspreis kosten achat cout coste costo custo buy buying dealer"
    " trade compra acquisto beli inkoop ";
constexpr std::string_view kDateWords = " date datum fecha data created added posted ";
constexpr std::string_view kVoteWords = " votes reviews stimmen bewertungen avis votos ";

using HeaderWords = std::vector<std::string>;

HeaderWords WordsOfHeader(std::string_view header) {
  // For U+00C0 to U+00DF, and likewise for their small letters.
  constexpr std::string_view kBaseLetters = "aaaaaaaceeeeiiiidnooooo ouuuuyts";
  std::string plain;
  uint8_t lead = 0;
  for (const char c : WordsOfName(header)) {
    const auto byte = static_cast<uint8_t>(c);
    if (lead == 0xc3) {
      plain += kBaseLetters[byte % kBaseLetters.size()];
    } else if (byte < 0x80) {
      plain += c >= 'a' && c <= 'z' ? c : ' ';
      if (c == '#') plain += "no ";
    } else if (byte != 0xc3 && byte != 0xcc && lead != 0xcc) {  // 0xcc begins a loose accent
      plain += c;
    }
    lead = byte;
  }
  return SplitCell(plain, " ");
}

bool IsListed(std::string_view list, std::string_view word) {
  const auto has = [&](std::string_view ending, std::string_view singular) {
    return word.ends_with(ending) &&
           list.find(StrCat(' ', word.substr(0, word.size() - ending.size()), singular, ' ')) <
               list.size();
  };
  return has("", "") || has("s", "") || has("es", "") || has("ies", "y");
}

bool HasListedWord(std::string_view header, std::string_view list) {
  return std::ranges::any_of(WordsOfHeader(header),
                             [list](const auto& word) { return IsListed(list, word); });
}

// Null unless exactly one word remains without the fillers, so that blood_type is none.
const PublicKind* KindOfHeader(std::string_view header) {
  HeaderWords words = WordsOfHeader(header);
  std::erase_if(words,
                [](const auto& word) { return word == "s" || IsListed(kFillerWords, word); });
  if (words.size() == 2 && (words[0] == "sub" || words[0] == "sous")) words = {words[0] + words[1]};
  const bool is_of_name = words.size() == 2 && IsListed(" first last full ", words[1]);
  if (words.size() != 1 && !is_of_name) return nullptr;
  std::string_view stem = words[0];
  for (const std::string_view prefix : kFillerPrefixes) {
    if (stem.starts_with(prefix)) stem.remove_prefix(prefix.size());
  }
  if (stem.ends_with("name")) stem.remove_suffix(std::string_view("name").size());
  const auto* const kind = std::ranges::find_if(kPublicKinds, [&](const PublicKind& one) {
    return IsListed(one.words, words[0]) || IsListed(one.words, stem);
  });
  return kind == std::end(kPublicKinds) || (is_of_name && kind->group != PublicKind::kMaker)
             ? nullptr
             : kind;
}

bool NamesRecordNumber(std::string_view header) {
  HeaderWords words = WordsOfHeader(header);
  for (size_t i = 0; i < words.size(); ++i) {
    for (const std::string_view ending : {"nummer", "nr"}) {  // as in Personalnummer
      if (words[i].size() <= ending.size() || !words[i].ends_with(ending)) continue;
      words[i].erase(words[i].size() - ending.size());
      words.emplace_back(ending);
    }
  }
  return std::erase_if(words, [](const auto& word) { return IsListed(kNumberWords, word); }) > 0 &&
         std::ranges::all_of(words, [](const auto& word) {
           return IsListed(kNumberedWords, word) || IsListed(kFillerWords, word);
         });
}

// "Part no.", "OEM P/N" or "artnr", but not "No." or "Ref" alone.
bool NamesItemNumber(std::string_view header) {
  const HeaderWords words = WordsOfHeader(header);
  if (WordsOfName(header).ends_with("p/n")) return true;
  return NamesRecordNumber(header) && !HasListedWord(header, " id ") &&
         (words.size() > 1 || !IsListed(kNumberWords, words[0]));
}

bool HasPlainTexts(const SampledColumn& column) {
  return column.Mostly(column.texts + column.lists) &&
         !column.Mostly(column.links + column.objects + column.emails);
}

bool DescribesPeople(const RecordSample& sample, const Fields& fields) {
  return !fields.joined.empty() || std::ranges::any_of(sample.columns(), [](const auto& column) {
    return HasListedWord(column.name, kPersonalWords);
  });
}

bool IsSearched(const SampledColumn& column, const Fields& fields) {
  const auto has = [&column](const auto& paths) { return !FindName(paths, column.field).empty(); };
  return IsSameName(column.field, fields.word) || has(fields.joined) ||
         has(fields.members[kAliasesMember]) || has(fields.members[kDetailsMember]) ||
         AnyCovers(fields.search, column.field);
}

// A column that numbers the rows does not count.
bool ComesFirst(const RecordSample& sample, const SampledColumn& column) {
  const SampledColumn* const first = sample.columns().data();
  return &column == first || (&column == first + 1 && first->CountsRows());
}

bool HasUniqueCodes(const RecordSample& sample, const SampledColumn& column) {
  constexpr size_t kMeanBytesMin = 3, kDigitsMin = 5;
  if (column.part_codes == 0 || column.part_codes * 10 < column.judged * 9 ||
      column.bytes < column.judged * kMeanBytesMin || column.filled * 2 <= sample.size() ||
      column.CountDistinct() * 10 < column.filled * 9 || column.CountsRows() ||
      (HasListedWord(column.name, kConfidentialWords) && !NamesItemNumber(column.name)))
    return false;
  // Plain numbers are mostly amounts, or the keys of a database, which nobody types.
  const bool have_one_width =
      column.bytes_min >= kDigitsMin && column.bytes == column.judged * column.bytes_min;
  return !column.has_figures() || column.padded > 0 || column.Mostly(column.hyphenated) ||
         (MatchIdName(column.name) == NameMatch::kNone && !NamesOtherNumbers(column.name) &&
          MatchWeightName(column.name) == NameMatch::kNone && have_one_width) ||
         (NamesRecordNumber(column.name) && !HasListedWord(column.name, " id ")) ||
         HasListedWord(column.name, " code ");
}

void AddCoordinates(const RecordSample& sample, Fields* fields) {
  std::vector<std::string> pair;
  for (const LocationName name : {LocationName::kLatitude, LocationName::kLongitude}) {
    const auto found = std::ranges::find_if(sample.columns(), [&](const SampledColumn& one) {
      return one.location_name == name && one.has_figures() && !IsPrivate(one, *fields);
    });
    if (found != sample.columns().end()) pair.push_back(found->field);
  }
  if (pair.size() == 2) fields->members[kLocationMember] = std::move(pair);
}

}  // namespace

bool IsPrivate(const SampledColumn& column, const Fields& fields) {
  return AnyOverlaps(fields.hidden, column.field) ||
         AnyOverlaps(fields.discarded_paths(), column.field);
}

bool IsPublicId(const SampledColumn& column) {
  const PublicKind* const kind = KindOfHeader(column.name);
  const bool is_named = MatchIdName(column.name) != NameMatch::kNone ||
                        (kind != nullptr && kind->group == PublicKind::kCode) ||
                        NamesRecordNumber(column.name);
  return is_named && !column.CountsRows() && column.code_lists == 0 &&
         !column.Mostly(column.links + column.emails + column.fractions);
}

bool MayPublishCodes(const RecordSample& sample, const SampledColumn& column,
                     const Fields& fields) {
  const auto has_addresses = [](const SampledColumn& one) { return one.Mostly(one.emails); };
  return !column.name.empty() && HasUniqueCodes(sample, column) && !IsPrivate(column, fields) &&
         (ComesFirst(sample, column) || NamesItemNumber(column.name)) &&
         !DescribesPeople(sample, fields) && std::ranges::none_of(sample.columns(), has_addresses);
}

void AddPublicCodes(const RecordSample& sample, Fields* fields) {
  if (DescribesPeople(sample, *fields)) return;
  for (const SampledColumn& column : sample.columns()) {
    const bool is_id =
        IsSameName(column.field, fields->id) || !FindName(fields->id_parts, column.field).empty();
    const bool is_searched =
        is_id ? HasUniqueCodes(sample, column) : MayPublishCodes(sample, column, *fields);
    if (is_searched && !IsSearched(column, *fields) && !IsSameName(column.field, fields->weight))
      fields->members[kDetailsMember].push_back(column.field);
  }
}

bool NamesTitle(std::string_view header) { return HasListedWord(header, kTitleWords); }

bool NamesMakerOrClass(std::string_view header) {
  const PublicKind* const kind = KindOfHeader(header);
  return kind != nullptr && kind->group <= PublicKind::kClass;
}

bool NamesCatalogColumns(std::span<const std::string> cells) {
  const auto is_telling = [](std::string_view cell) {
    if (NamesItemNumber(cell) ||
        (HasListedWord(cell, kPriceWords) && WordsOfHeader(cell).size() == 1))
      return true;
    return NamesTitle(cell) && std::ranges::all_of(WordsOfHeader(cell), [](const auto& word) {
             return IsListed(kTitleWords, word) || IsListed(kFillerWords, word);
           });
  };
  const auto is_known = [](std::string_view cell) {
    const HeaderWords words = WordsOfHeader(cell);
    return KindOfHeader(cell) != nullptr || HasListedWord(cell, kPersonalWords) ||
           (!words.empty() && words.back() == "code");
  };
  return std::ranges::any_of(cells, is_telling) || std::ranges::count_if(cells, is_known) > 1;
}

bool NamesVotes(std::string_view header) {
  const HeaderWords words = WordsOfHeader(header);
  return !words.empty() && IsListed(kVoteWords, words.back());
}

bool NamesMoney(std::string_view header) {
  return HasListedWord(header, kPriceWords) || HasListedWord(header, kOtherMoneyWords);
}

int RankAsPrice(std::string_view header, bool has_currency) {
  if (HasListedWord(header, kOtherMoneyWords) || HasListedWord(header, kConfidentialWords))
    return 0;
  if (!HasListedWord(header, kPriceWords)) return has_currency ? 1 : 0;
  return WordsOfHeader(header).size() == 1 ? 3 : 2;
}

int RankAsDate(std::string_view header) {
  if (HasListedWord(header, kConfidentialWords) || HasListedWord(header, kPersonalWords)) return 0;
  return HasListedWord(header, kYearWords) ? 3 : HasListedWord(header, kDateWords) ? 2 : 1;
}

void AddPublicColumns(const RecordSample& sample, const KnownExport* source, Fields* fields) {
  constexpr size_t kMeanListBytesMax = 2'000, kStatusesMax = 5;
  const bool of_people = DescribesPeople(sample, *fields);
  for (const SampledColumn& column : sample.columns()) {
    const bool is_brand =
        source != nullptr && source->name == "Shopify" && IsSameName(column.name, "Vendor");
    const PublicKind* const kind = KindOfHeader(is_brand ? "brand" : column.name);
    if (kind == nullptr || IsSearched(column, *fields) || IsPrivate(column, *fields) ||
        (of_people &&
         (kind->group == PublicKind::kPlace || HasListedWord(column.name, kGenreWords))))
      continue;
    const size_t distinct = column.CountDistinct();
    const bool are_codes =
        kind->group == PublicKind::kCode && column.Mostly(column.figures + column.codes);
    const bool may_be_status = HasListedWord(column.name, kStatusWords) &&
                               distinct <= kStatusesMax && distinct < column.filled;
    const size_t bytes_max =
        HasListedWord(column.name, kListWords) ? kMeanListBytesMax : kShortCellBytes;
    if (distinct < 2 || may_be_status || column.bytes > column.judged * bytes_max ||
        !(HasPlainTexts(column) || (are_codes && !column.Mostly(column.links + column.emails))))
      continue;
    fields->members[kDetailsMember].push_back(column.field);
    if (kind->may_be_tag && distinct * 2 <= column.filled)
      fields->members[kTagsMember].push_back(column.field);
  }
  if (!of_people && fields->members[kLocationMember].empty()) AddCoordinates(sample, fields);
}

size_t ChooseListedId(const RecordSample& sample, Fields* fields) {
  const SampledColumn& text = *sample.Find(fields->word);
  SampledColumns key = {&text}, further;
  for (const std::string& field : fields->joined) key.push_back(sample.Find(field));
  std::erase(key, nullptr);
  // An id that some records share still separates most.
  for (const SampledColumn& column : sample.columns()) {
    if (&column != &text && (IsPublicId(column) || MayPublishCodes(sample, column, *fields)) &&
        10 * column.CountDistinct() >= 9 * sample.size())
      further.push_back(&column);
  }
  for (const SampledColumn& column : sample.columns()) {
    const HeaderWords words = WordsOfHeader(column.name);
    const auto is_of_date = [](const std::string& word) {
      return IsListed(kYearWords, word) || IsListed(kFillerWords, word) ||
             IsListed(" date datum fecha data of original ", word);
    };
    if (HasListedWord(column.name, kYearWords) && std::ranges::all_of(words, is_of_date) &&
        !DescribesPeople(sample, *fields) && !IsPrivate(column, *fields))
      further.push_back(&column);
  }
  const std::vector<std::string>& location = fields->members[kLocationMember];
  for (const std::string& field : fields->members[kDetailsMember]) {
    const SampledColumn* const column = sample.Find(field);
    // Longer cells would exceed the limit of an id.
    if (column != nullptr && column->is_short()) further.push_back(column);
  }
  for (size_t i = 0; location.size() == 2 && i < 2; ++i)
    further.push_back(sample.Find(location[i]));
  const auto count_merged = [&] {
    return sample.CheckKey(key, text, sample.Find(fields->weight)).merged;
  };
  size_t merged = count_merged();
  for (const SampledColumn* column : further) {
    if (column == nullptr || IsPrivate(*column, *fields)) continue;
    key.push_back(column);
    const size_t left = count_merged();
    // Places beyond the sample may have no other difference.
    const bool may_help = sample.is_partial && !FindName(location, column->field).empty();
    if (left == merged && !may_help) key.pop_back();
    merged = left;
  }
  fields->id = key.size() > 1 + fields->joined.size() ? text.field : "";
  for (size_t i = 1; !fields->id.empty() && i < key.size(); ++i)
    fields->id_parts.push_back(key[i]->field);
  return merged;
}

std::string UnsearchedColumn(const RecordSample& sample, const Fields& fields) {
  constexpr size_t kVariedCells = 10;
  const SampledColumn* best = nullptr;
  const auto promise = [](const SampledColumn* one) {
    const auto is_in_header = [one](const PublicKind& kind) {
      return HasListedWord(one->name, kind.words);
    };
    return std::tuple(std::ranges::any_of(kPublicKinds, is_in_header), !one->Mostly(one->codes),
                      one->is_short(), std::min(one->CountDistinct(), size_t{kVariedCells}));
  };
  for (const SampledColumn& column : sample.columns()) {
    // Unlike "10 mins", "PT1H" or a pair of coordinates.
    const auto is_name_or_prose = [](std::string_view cell) {
      const auto digits = std::ranges::count_if(cell, IsDecimalDigit);
      return std::ranges::count_if(cell, [](uint8_t c) { return c >= 'A'; }) > 2 + 2 * digits &&
             !IsDecimalDigit(cell[0]);
    };
    if (column.name.empty() || column.has_locations ||
        2 * std::ranges::count_if(column.examples, is_name_or_prose) <=
            std::ssize(column.examples) ||
        HasListedWord(column.name, kConfidentialWords) ||
        HasListedWord(column.name, kPersonalWords) || column.Mostly(column.links + column.emails) ||
        !column.Mostly(column.texts + column.lists + column.objects) ||
        IsSearched(column, fields) || IsPrivate(column, fields) || column.numbers.has_currency() ||
        IsSameName(column.field, fields.id))
      continue;
    if (best == nullptr || promise(&column) > promise(best)) best = &column;
  }
  return best == nullptr ? "" : best->field;
}

}  // namespace trifecta

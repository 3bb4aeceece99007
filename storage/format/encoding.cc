#include "storage/format/encoding.h"

#include <iconv.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <span>
#include <string>

namespace trifecta {
namespace {

bool IsWithin(uint8_t byte, uint8_t low, uint8_t high) { return byte >= low && byte <= high; }

// The small letters beyond ASCII that a language writes, and the encodings that its lists are found
// in. Which bytes stand for letters tells encodings of one script apart: the bytes of a Lithuanian
// list are letters in ISO-8859-1 too, but no language has those together.
struct Alphabet {
  const char* letters;
  const char* encodings[4];
};

// The more widespread ones first, since the first of equals is taken.
constexpr Alphabet kLatinAlphabets[] = {
    // What English borrows, with French, Italian, Dutch, German and Spanish.
    {"éèêëáàâäíìîïóòôöúùûüçñßœ’", {"ISO-8859-1", "WINDOWS-1252", "ISO-8859-15"}},
    {"æøåäöéèêóòôü’", {"ISO-8859-1", "WINDOWS-1252"}},            // Nordic
    {"áâãàéêíóôõúüç’", {"ISO-8859-1", "WINDOWS-1252"}},           // Portuguese
    {"áéíóúýðþæöø’", {"ISO-8859-1", "WINDOWS-1252"}},             // Icelandic, Faroese
    {"ąćęłńóśźż’", {"ISO-8859-2", "WINDOWS-1250"}},               // Polish
    {"áäčďéěíĺľňóôŕřšťúůýž’", {"ISO-8859-2", "WINDOWS-1250"}},    // Czech, Slovak
    {"áéíóöőúüű’", {"ISO-8859-2", "WINDOWS-1250"}},               // Hungarian
    {"čćđšž’", {"ISO-8859-2", "WINDOWS-1250"}},                   // Croatian, Slovene
    {"ăâîşţ’", {"ISO-8859-2", "WINDOWS-1250"}},                   // Romanian
    {"çğıöşüâîû’", {"ISO-8859-9", "WINDOWS-1254"}},               // Turkish
    {"ąčęėįšųūž’", {"ISO-8859-13", "WINDOWS-1257"}},              // Lithuanian
    {"āčēģīķļņšūž’", {"ISO-8859-13", "WINDOWS-1257"}},            // Latvian
    {"äõöüšž’", {"ISO-8859-15", "ISO-8859-13", "WINDOWS-1252"}},  // Estonian
    {"ĉĝĥĵŝŭ", {"ISO-8859-3"}},                                   // Esperanto
};

constexpr Alphabet kOtherAlphabets[] = {
    {"абвгдежзийклмнопрстуфхцчшщъыьэюяё", {"WINDOWS-1251", "KOI8-R", "ISO-8859-5", "CP866"}},
    {"абвгдежзийклмнопрстуфхцчшщьюяіїєґ’", {"WINDOWS-1251", "KOI8-U"}},  // Ukrainian
    {"αβγδεζηθικλμνξοπρσςτυφχψωάέήίόύώϊϋΐΰ", {"ISO-8859-7", "WINDOWS-1253"}},
    {"אבגדהוזחטיךכלםמןנסעףפץצקרשת", {"ISO-8859-8"}},
    {"ءآأؤإئابةتثجحخدذرزسشصضطظعغفقكلمنهوىي", {"ISO-8859-6", "WINDOWS-1256"}},
    {"กขคฆงจฉชซญฎฏฐฑฒณดตถทธนบปผฝพฟภมยรลวศษสหฬอฮะัาำิีึืุูเแโใไๆ็่้๊๋์", {"TIS-620"}},
};

// The bytes above 0x7f of a text, each with how often it occurs.
struct HighBytes {
  uint64_t all = 0, ascii_letters = 0;
  std::array<uint64_t, 128> of{};
};

HighBytes CountHighBytes(std::string_view text) {
  HighBytes count;
  for (const char c : text) {
    const auto byte = static_cast<uint8_t>(c);
    count.ascii_letters += IsWithin(byte | 0x20, 'a', 'z');
    if (byte < 0x80) continue;
    ++count.all;
    ++count.of[byte - 0x80];
  }
  return count;
}

// The bytes of the letters in an encoding of one byte a character; letters that it lacks are left
// out.
std::string Encode(std::string_view letters, const char* encoding) {
  std::string bytes;
  const iconv_t converter = iconv_open(encoding, "UTF-8");
  if (converter == reinterpret_cast<iconv_t>(-1)) return bytes;  // the system does not know it
  while (!letters.empty()) {
    size_t length = 1;
    while (length < letters.size() && (letters[length] & 0xc0) == 0x80) ++length;
    std::string letter(letters.substr(0, length));
    letters.remove_prefix(length);
    char byte = 0;
    char *from = letter.data(), *to = &byte;
    size_t room = 1;
    if (iconv(converter, &from, &length, &to, &room) == 0) bytes.push_back(byte);
    iconv(converter, nullptr, nullptr, nullptr, nullptr);
  }
  iconv_close(converter);
  return bytes;
}

// The encoding in which most of the bytes are letters of one language. Of equals the one of which
// fewer letters are missing, where the text is long enough to have them all: Hebrew has no byte
// that Russian lacks.
std::string_view GuessByLetters(const HighBytes& bytes, std::span<const Alphabet> alphabets,
                                uint64_t enough_bytes) {
  std::string_view best = alphabets[0].encodings[0];
  uint64_t most = 0, fewest_missing = 0;
  for (const Alphabet& alphabet : alphabets) {
    for (const char* encoding : alphabet.encodings) {
      if (encoding == nullptr) break;
      // In ISO 8859 these bytes are control characters.
      const bool has_controls = std::any_of(bytes.of.begin(), bytes.of.begin() + 0x20,
                                            [](uint64_t times) { return times > 0; });
      if (has_controls && std::string_view(encoding).starts_with("ISO") &&
          alphabet.encodings[1] != nullptr)
        continue;
      uint64_t letters = 0, missing = 0;
      for (const char letter : Encode(alphabet.letters, encoding)) {
        const uint64_t times = bytes.of[static_cast<uint8_t>(letter) - 0x80];
        letters += times;
        missing += times == 0 && bytes.all >= enough_bytes;
      }
      if (letters < most || (letters == most && missing >= fewest_missing)) continue;
      best = encoding;
      most = letters;
      fewest_missing = missing;
    }
  }
  return best;
}

// The characters of two bytes, when the text is read in an encoding that has such.
struct Pairs {
  uint64_t all = 0, broken = 0;
  uint64_t kana = 0;    // in the rows of Japanese syllables
  uint64_t hangul = 0;  // in the rows of Korean syllables

  // A text that is cut in the middle of a character, or has a line in another encoding, still
  // counts.
  bool Fit() const { return broken * 50 <= all; }
};

enum class Read { kSingle, kPair, kBroken };

// Goes through the characters that are no ASCII. `read` says of a first byte and the one behind it
// (0 at the end) what they are, and counts them by script.
template <typename ReadBytes>
Pairs CountPairs(std::string_view text, const ReadBytes& read) {
  Pairs pairs;
  for (size_t i = 0; i < text.size(); ++i) {
    const auto lead = static_cast<uint8_t>(text[i]);
    if (lead < 0x80) continue;
    const uint8_t trail = i + 1 < text.size() ? static_cast<uint8_t>(text[i + 1]) : 0;
    const Read what = read(lead, trail, &pairs);
    if (what == Read::kSingle) continue;
    ++pairs.all;
    pairs.broken += what == Read::kBroken;
    i += what == Read::kPair;
  }
  return pairs;
}

// EUC-JP, EUC-KR and GB2312: both bytes are above 0xa0.
Read ReadEuc(uint8_t lead, uint8_t trail, Pairs* pairs) {
  if ((lead < 0xa1 && lead != 0x8e && lead != 0x8f) || trail < 0xa1) return Read::kBroken;
  pairs->kana += lead == 0xa4 || lead == 0xa5;
  pairs->hangul += IsWithin(lead, 0xb0, 0xc8);
  return Read::kPair;
}

Read ReadShiftJis(uint8_t lead, uint8_t trail, Pairs* pairs) {
  if (IsWithin(lead, 0xa1, 0xdf)) return Read::kSingle;  // a half-width syllable
  if (lead == 0x80 || lead == 0xa0 || lead > 0xfc || trail < 0x40 || trail == 0x7f) {
    return Read::kBroken;
  }
  pairs->kana += lead == 0x82 || lead == 0x83;
  return Read::kPair;
}

// BIG5 and BIG5-HKSCS: half of the second bytes are ASCII, but never a newline or a digit.
Read ReadBig5(uint8_t lead, uint8_t trail, Pairs*) {
  const bool fits = IsWithin(lead, 0x81, 0xfe) && (IsWithin(trail, 0x40, 0x7e) || trail >= 0xa1);
  return fits ? Read::kPair : Read::kBroken;
}

}  // namespace

std::string_view GuessEncoding(std::string_view text) {
  const HighBytes bytes = CountHighBytes(text);
  const Pairs euc = CountPairs(text, ReadEuc);
  // Latin script is ASCII with some letters more; in other scripts hardly a letter is ASCII, but
  // for translations beside the words. Of 100 letters of Latin script some always stand alone.
  if (bytes.all < bytes.ascii_letters && (euc.all < 100 || !euc.Fit())) {
    return GuessByLetters(bytes, kLatinAlphabets, std::numeric_limits<uint64_t>::max());
  }
  if (euc.Fit()) {
    // Chinese has hardly any character of the Japanese rows, Japanese some in most words.
    if (euc.kana * 20 > euc.all) return "EUC-JP";
    return euc.hangul * 20 > euc.all * 19 ? "EUC-KR" : "GB18030";
  }
  if (const Pairs jis = CountPairs(text, ReadShiftJis); jis.Fit() && jis.kana * 10 > jis.all) {
    return "SHIFT_JIS";
  }
  if (bytes.ascii_letters * 10 > bytes.all && CountPairs(text, ReadBig5).Fit()) return "BIG5";
  return GuessByLetters(bytes, kOtherAlphabets, 1000);
}

std::string_view GuessCodePage(std::string_view text) {
  const std::string_view guess = GuessEncoding(text);
  if (guess != "ISO-8859-1" && guess != "ISO-8859-15" && guess != kWesternCodePage) return guess;
  // These are Icelandic letters in Windows-1252, and far more often Turkish ones.
  return text.find_first_of("\xd0\xdd\xde\xf0\xfd\xfe") == std::string_view::npos ? kWesternCodePage
                                                                                  : "WINDOWS-1254";
}

size_t CountLetterParts(std::string_view text) {
  size_t parts = 0;
  for (size_t i = 0; i + 1 < text.size(); ++i) {
    const auto byte = static_cast<uint8_t>(text[i]), next = static_cast<uint8_t>(text[i + 1]);
    const auto last = i + 2 < text.size() ? static_cast<uint8_t>(text[i + 2]) : uint8_t{0};
    const bool is_mark = byte == 0xcc || (byte == 0xcd && next < 0xb0);  // U+0300..U+036F
    const bool is_korean =                                               // U+1160..U+11FF
        byte == 0xe1 && ((next == 0x85 && last >= 0xa0) || next == 0x86 || next == 0x87);
    parts += is_mark || is_korean;
  }
  return parts;
}

}  // namespace trifecta

#!/usr/bin/env python3
"""Writes fold_table.inc: what each character becomes when case and accents do not matter.

Usage: fold_table.py [FOLDER with the Unicode data files] > fold_table.inc
Data: UnicodeData, CaseFolding, DerivedCoreProperties, IndicSyllabicCategory and allkeys (the default
collation), all 15.0.0, as Debian's unicode-data 15.0.0-1 ships them. What is decided here and not in
the data stands in OWN, with the reason.

Two tables, each a row of bytes in runs of characters that change alike (storage/match/fold_table.cc
reads them):
  varint  characters before the run that stay as they are
  varint  4 * (characters in the run - 1) + 2 if only every other one changes + 1 if the text's one
          letter moves on as the characters do
  u8      bytes of the text
  ...     what the first character becomes, in UTF-8
Korean syllables are left out: each becomes what its letters do.
"""
import re
import sys

FOLDER = sys.argv[1] if len(sys.argv) > 1 else "/usr/share/unicode"


def rows(name):
    with open(f"{FOLDER}/{name}", encoding="utf-8") as file:
        for line in file:
            line = line.split("#")[0].strip()
            if line:
                yield [field.strip() for field in line.split(";")]


def span(field):
    first, _, last = field.partition("..")
    return range(int(first, 16), int(last or first, 16) + 1)


def text(field):
    return "".join(chr(int(part, 16)) for part in field.split())


NAME, CATEGORY, DECOMPOSED, CANONICAL, DIGIT = {}, {}, {}, {}, {}
for row in rows("UnicodeData.txt"):
    char = chr(int(row[0], 16))
    NAME[char], CATEGORY[char] = row[1], row[2]
    if row[5]:
        DECOMPOSED[char] = text(re.sub("<.*> ", "", row[5]))
        if "<" not in row[5]:
            CANONICAL[DECOMPOSED[char]] = char
    if row[2] == "Nd":
        DIGIT[char] = row[6]
CASE = {chr(int(row[0], 16)): text(row[2]) for row in rows("CaseFolding.txt") if row[1] in "CF"}
IGNORABLE = {chr(code) for row in rows("DerivedCoreProperties.txt")
             if row[1] == "Default_Ignorable_Code_Point" for code in span(row[0])}
INDIC = {chr(code): row[1] for row in rows("IndicSyllabicCategory.txt") for code in span(row[0])}
# Marks that the default collation passes over at its first level: accents, points, tones. Vowel signs and
# viramas are not among them.
ACCENT = {text(row[0]) for row in rows("allkeys.txt")
          if len(row) > 1 and " " not in row[0] and re.match(r"(\[\.0000\.[^]]*\])+$", row[1])}
ACCENT = {char for char in ACCENT if CATEGORY.get(char, "")[:1] == "M"}
# ... but these are sounds of their own, with a key of their own, and never left out in writing.
ACCENT -= {char for char in ACCENT if INDIC.get(char) in ("Bindu", "Visarga", "Gemination_Mark")}

OWN = {}


def own(pairs):
    for pair in pairs.split():
        char, _, folded = pair.partition("=")
        OWN[char] = folded


def drop(*chars):
    OWN.update(dict.fromkeys(chars, ""))


# Latin letters that have no parts in the data. As ICU's Latin-ASCII has them; of schwa and open o, which it
# leaves alone, Azerbaijani and West African typists write e and o.
own("æ=ae œ=oe ð=d þ=th ı=i ȷ=j ŋ=n ĸ=q ə=e ǝ=e ɔ=o ɛ=e ɩ=i ʊ=u ʒ=z ƿ=w ȣ=ou ƣ=g ƕ=hv ɑ=a ɣ=g ʋ=v ɵ=o ꞌ='")
# Cyrillic letters that a Russian keyboard lacks and its users write so (Kazakh, Tatar, Mongolian).
own("ә=а ө=о ү=у һ=х")
# Letters that old and new spellings share, or that are written with two.
own("װ=וו ױ=וי ײ=יי")
# Arabic: one letter, several keys (Persian, Urdu, Kurdish, Egyptian habits); the alef with a wasla.
own("ٱ=ا ى=ي ی=ي ک=ك ڪ=ك ة=ه ہ=ه ھ=ه ە=ه ۃ=ه ڕ=ر ڵ=ل ۆ=و ێ=ي")
drop("\u0640", "\u0674")  # tatweel only stretches a word; a high hamza goes as the other hamzas do
# Hindi, Marathi, Nepali, Gujarati: n before t and d is written with anusvara or with na and virama, both
# right and both common; candrabindu passes for anusvara. So all are na. Bengali leaves candrabindu out.
own("\u0900=न \u0901=न \u0902=न \u0a81=ન \u0a82=ન \u0a01=\u0a02 \u0a70=\u0a02")
drop("\u0981")
# Bengali and Odia letters with a dot below are letters of their own: the dot stays, as a second character.
own("\u09bc=\u09bc \u0b3c=\u0b3c")
# Virama, from Devanagari to Sinhala: who types Latin letters for them has one in the box after each
# consonant until its vowel comes. And the letters that stand for a consonant with one.
drop(*(char for char, kind in INDIC.items() if kind == "Virama" and "\u0900" <= char < "\u0e00"))
drop("\u0d3b", "\u0d3c", "\u0dca")
own("ൺ=ണ ൻ=ന ർ=ര ൽ=ല ൾ=ള ൿ=ക ൔ=മ ൕ=യ ൖ=ഴ ൎ=ര ৎ=ত")
# Ethiopic syllables: the consonant (what is typed first), then the vowel as a Latin letter.
ORDER = {"A": "e", "U": "u", "I": "i", "AA": "a", "EE": "ie", "O": "o", "OA": "oa"}
SYLLABLE = {name: char for char, name in NAME.items() if name.startswith("ETHIOPIC SYLLABLE ")}
for name, char in SYLLABLE.items():
    match = re.fullmatch("(.* .+?)(W?)(AA|EE|OA|A|U|I|E|O)", name)
    consonant = SYLLABLE.get(match[1] + "E") if match else None
    if consonant and consonant != char:
        OWN[char] = consonant + match[2].lower() + ORDER.get(match[3], "")
# Kana: katakana as hiragana (what stands in the box before it is converted), small as large; the two
# sound marks stay, as a second character: か begins が, and は is not ぱ.
own("\u3099=\u3099 \u309a=\u309a ゛=\u3099 ゜=\u309a ー=ー")
for char, name in NAME.items():
    if "\u3041" <= char <= "\u30fa" or "\u31f0" <= char <= "\u31ff":
        plain = name.replace("KATAKANA", "HIRAGANA").replace("SMALL ", "")
        for other in map(chr, range(0x3041, 0x3097)):
            if plain == NAME[other] and other != char:
                OWN[char] = other
# Marks of punctuation that are not on the keys, and programs put in for those that are.
own("‘=' ’=' ‛=' ′=' ´=' ʹ=' ʻ=' ʼ=' ʽ=' ˈ=' ׳=' “=\" ”=\" „=\" ‟=\" ″=\" ״=\" ‐=- ‑=- ‒=- –=- —=- ―=- −=- ־=- ⁄=/")
drop("ʾ", "ʿ", "·", "・")  # half rings of transliteration; dots of Catalan l·l and of foreign names in Japanese
own("ﷺ=ﷺ")  # a phrase of 33 bytes in one character

# Korean: the letters in the order in which they are typed. A double one is two, since input methods join
# two that meet: 금쪽같다 passes through 금쪾.
FIRST = "ㄱ ㄱㄱ ㄴ ㄷ ㄷㄷ ㄹ ㅁ ㅂ ㅂㅂ ㅅ ㅅㅅ ㅇ ㅈ ㅈㅈ ㅊ ㅋ ㅌ ㅍ ㅎ".split()
VOWEL = "ㅏ ㅐ ㅑ ㅒ ㅓ ㅔ ㅕ ㅖ ㅗ ㅗㅏ ㅗㅐ ㅗㅣ ㅛ ㅜ ㅜㅓ ㅜㅔ ㅜㅣ ㅠ ㅡ ㅡㅣ ㅣ".split()
LAST = ("", *"ㄱ ㄱㄱ ㄱㅅ ㄴ ㄴㅈ ㄴㅎ ㄷ ㄹ ㄹㄱ ㄹㅁ ㄹㅂ ㄹㅅ ㄹㅌ ㄹㅍ ㄹㅎ ㅁ ㅂ ㅂㅅ ㅅ ㅅㅅ ㅇ ㅈ ㅊ ㅋ ㅌ ㅍ ㅎ".split())
for base, letters in ((0x1100, FIRST), (0x1161, VOWEL), (0x11A7, LAST)):
    OWN.update({chr(base + place): letter for place, letter in enumerate(letters) if letter})
for code in range(0x3131, 0x3164):  # letters typed alone: single ones stay, double ones are split
    OWN[chr(code)] = OWN.get(DECOMPOSED[chr(code)], chr(code))
own("ᄚ=ㄹㅎ ᄡ=ㅂㅅ")  # where the compatibility letters of those two point to
for place in range(11172):
    OWN[chr(0xAC00 + place)] = FIRST[place // 588] + VOWEL[place // 28 % 21] + LAST[place % 28]

BY_NAME = {name: char for char, name in NAME.items()}


def plain_letter(char):
    """o for o with stroke, ka for ka with descender: Latin and Cyrillic letters 'X WITH ...' are X."""
    match = re.match(r"((?:LATIN|CYRILLIC) SMALL LETTER .+?) WITH ", NAME.get(char, ""))
    return BY_NAME.get(match.group(1), char) if match else char


def step(char):
    if char in OWN:
        return OWN[char]
    if char in IGNORABLE or char in ACCENT:
        return ""
    if char in DIGIT:
        return DIGIT[char]
    if char in DECOMPOSED:
        parts = DECOMPOSED[char]
        return char if parts[0] == " " and len(parts) > 1 else parts  # an accent on a blank stays
    return CASE.get(char) or plain_letter(char)


def fold(word):
    while True:
        folded = "".join(map(step, word))
        if folded == word:
            return word
        word = folded


def varint(number):
    low = []
    while number >= 0x80:
        low.append(number & 0x7F | 0x80)
        number >>= 7
    return [*low, number]


def runs(table):
    """The table of code points and texts as bytes: of each run that is possible the longest."""
    codes, written, at, end = sorted(table), [], 0, 0
    while at < len(codes):
        first = codes[at]
        best, shape = 1, 0
        for step in (1, 2):
            for moves in (0, 1):
                if moves and len(table[first]) != 1:
                    continue
                count = 1
                while at + count < len(codes) and codes[at + count] == first + count * step:
                    folded = table[first + count * step]
                    if folded != (chr(ord(table[first]) + count * step) if moves else table[first]):
                        break
                    count += 1
                if count > best:
                    best, shape = count, (step - 1) * 2 + moves
        text_bytes = table[first].encode()
        written += varint(first - end) + varint(4 * (best - 1) + shape)
        written += [len(text_bytes), *text_bytes]
        end = codes[at + best - 1] + 1
        at += best
    return written


def print_table(name, table):
    written = runs(table)
    print(f"constexpr unsigned char {name}[] = {{")
    for at in range(0, len(written), 24):
        print(",".join(map(str, written[at:at + 24])) + ",")
    print("};")


if __name__ == "__main__":
    print("// Written by storage/match/fold_table.py from Unicode's data files, version 15.0.0: see")
    print("// storage/match/UNICODE-LICENSE. clang-format off")
    full = {ord(char): fold(char) for char in {*NAME, *OWN} if not "\ud800" <= char <= "\udfff"}
    for parts in CANONICAL:  # whether a letter comes in one character or in its parts
        assert fold(parts) == full[ord(CANONICAL[parts])], parts
    print_table("kFullRuns", {code: folded for code, folded in full.items()
                              if folded != chr(code) and not 0xAC00 <= code <= 0xD7A3})
    print_table("kCaseRuns", {int(row[0], 16): text(row[2]) for row in rows("CaseFolding.txt")
                              if row[1] in "CS"})

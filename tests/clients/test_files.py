"""Real files, each loaded as a new user would: by its name alone, and where that is refused, by the
command that the refusal gives. In the end the right words are stored, or a sentence says what to do.

The words that are right are found here by other means than the tool's.
"""
import glob
import gzip
import json
import re
import unittest

from world import World

DICT, HUNSPELL, WORDNET = "/usr/share/dict/", "/usr/share/hunspell/", "/usr/share/wordnet/"
ISO_CODES, ZONEINFO = "/usr/share/iso-codes/json/", "/usr/share/zoneinfo/"


def read(path, encoding="utf-8"):
    opened = gzip.open if path.endswith(".gz") else open
    with opened(path, "rb") as file:
        return file.read().decode(encoding)


def lines(path, encoding="utf-8"):
    return [line.rstrip("\r") for line in read(path, encoding).split("\n") if line.strip("\r")]


def hunspell(path, encoding="utf-8"):
    """Words end where their flags or fields begin; a slash of a word has a backslash before it."""
    words = []
    for line in lines(path, encoding)[1:]:
        word = re.split(r"(?<!\\)/|\t", line)[0].replace("\\/", "/")
        while re.search(r" [a-z][a-z]:", word):
            word = word[:re.search(r" [a-z][a-z]:", word).start()]
        words.append(word.strip(" "))
    return words


def without_comments(path, mark, separator=None):
    words = [line for line in lines(path) if not line.startswith(mark)]
    return [line.split(separator)[0] for line in words] if separator else words


def iso_names(path):
    (rows,) = json.loads(read(path)).values()
    return [row["name"] for row in rows]


def columns(path, separator, encoding="utf-8"):
    return [line.split(separator)[0] for line in lines(path, encoding)]


# A file, and its words; or a piece of the sentence that says why it has none.
FILES = [
    *((DICT + name, lines) for name in (
        "american-english-huge", "brazilian", "bulgarian", "catalan", "connectives.gz", "danish", "dutch",
        "esperanto", "faroese", "french", "galician-minimos", "german-medical", "irish", "italian",
        "ngerman", "ogerman", "polish", "portuguese", "propernames.gz", "spanish", "swiss", "ukrainian",
        "web2", "web2a.gz")),
    *((DICT + name, lambda path: lines(path, "latin-1")) for name in ("bokmaal", "manx", "nynorsk", "swedish")),
    *((HUNSPELL + name + ".dic", hunspell) for name in (
        "ar", "de_DE", "en_US", "fr", "hu_HU", "it_IT", "ko", "nl", "ru_RU", "vi_VN")),
    *((HUNSPELL + name, "Save it as a plain UTF-8 file, and convert that with: sed")
      for name in ("pl_PL.dic", "lt_LT.dic")),
    ("/usr/share/mythes/th_en_US_v2.idx", lambda path: columns(path, "|")[2:]),
    (WORDNET + "noun.exc", lines),
    ("/usr/share/aspell/en-common.cwl.gz", "binary data"),
    ("/usr/share/publicsuffix/public_suffix_list.dat", lambda path: without_comments(path, "//")),
    *((ISO_CODES + name, iso_names) for name in (
        "iso_3166-1.json", "iso_3166-2.json", "iso_639-3.json", "iso_4217.json")),
    ("/usr/share/xml/iso-codes/iso_3166.xml", "an XML document"),
    *((f"/usr/share/mecab/dic/ipadic/{name}.csv", lambda path: columns(path, ",", "euc-jp"))
      for name in ("Adj", "Noun", "Verb")),
    (ZONEINFO + "zone.tab", lambda path: without_comments(path, "#", "\t")),
    (ZONEINFO + "iso3166.tab", lambda path: without_comments(path, "#", "\t")),
    ("/usr/share/unicode/UnicodeData.txt", lambda path: [line.split(";")[1] for line in lines(path)]),
    ("/etc/services", lambda path: without_comments(path, "#", "\t")),
    ("/etc/mime.types", lambda path: without_comments(path, "#", "\t")),
    ("/usr/bin/env", "binary data"),
]

# What packs a list: the words inside stay the same.
PACKERS = [
    "gzip -c list", "bgzip -c list", "dictzip -k list; cat list.dz", "xz -c list",
    "bzip2 -c list", "lz4 -c list", "lzip -c list", "zstd -c list", "zstd --long=27 -c list",
    "zstd --long=31 -c list", "pzstd -c list", "split -b 100000 --filter='gzip -c' list", "tar -c list",
    "tar -cz list", "tar -cJ list", "tar -cj list", "tar -c --zstd list", "tar -c --format=v7 list",
]
# What must be unpacked first, and a piece of the sentence that refuses it.
OTHER_PACKERS = [
    ("xz --format=lzma -c list", "binary data"),
    ("zstd --ultra --long=31 -c <list", "unpack it first"),
    ("zip -q - list", "unpack it, and load one of its files: list"),
]


class FilesOfDebian(World):
    def check_words(self, expected):
        found = self.words()
        expected = {word for word in expected if word and len(word.encode()) <= 1024}
        self.assertEqual(sorted(found - expected)[:5], [], "not in the file")
        self.assertEqual(sorted(expected - found)[:5], [], "not stored")

    def test_files(self):
        for path, expected in FILES:
            with self.subTest(path):
                self.empty()
                self.assertTrue(glob.glob(path), "not installed")
                said = self.load(path)
                if isinstance(expected, str):
                    self.assertIn(expected, said)
                    self.assertEqual(self.words(), set())
                else:
                    self.check_words(expected(path))

    def test_another_list_each_day(self):
        for name in ("american-english-huge", "french", "italian"):
            with self.subTest(name):
                self.run_ok(f"shuf {DICT}{name} | gzip > today.gz && trifecta load --replace --yes today.gz")
                self.check_words(lines(DICT + name))

    def test_words_that_nobody_could_type(self):
        """All of hunspell-ko has its syllables in parts, which no keyboard gives."""
        said = self.load(HUNSPELL + "ko.dic")
        self.assertEqual(self.run_line("trifecta search 한국")[0], 1)
        self.assertIn("in decomposed form (NFD), and will not match typed text", said)

    def test_packers(self):
        words = lines(DICT + "french")[::10]
        self.write("list", "\n".join(words) + "\n")
        for packer in PACKERS:
            with self.subTest(packer):
                self.empty()
                self.run_ok(f"({packer}) > packed")
                self.load("packed")
                self.check_words(words)
        self.empty()
        for packer, refusal in OTHER_PACKERS:
            with self.subTest(packer):
                self.run_ok(f"({packer}) > packed")
                self.assertIn(refusal, self.load("packed"))
                self.assertEqual(self.words(), set())

    def test_thousands_of_files_in_one_call(self):
        words = lines(DICT + "french")
        for i in range(5000):
            self.write(f"part{i}", "\n".join(words[i::5000]))
        self.assertLess(len(self.run_ok("trifecta load part*").splitlines()), 30)
        self.check_words(words)

    def test_outputs_of_programs(self):
        self.write("log", "trial\ntri angle\ntrial\n")
        self.write("words.sql", "CREATE TABLE w (word); INSERT INTO w VALUES ('trial'), ('tri angle');")
        for line in (
            "sort log | uniq -c",
            "jq -R . log",
            "jq -R . log | jq -s .",
            "jq -R '{word: .}' log",
            "sort -u log | tr '\\n' '\\0'",
            "sqlite3 -init words.sql :memory: 'SELECT word FROM w'",
            "sqlite3 -json -init words.sql :memory: 'SELECT word FROM w'",
            "sed 's/$/\\r/' log",
            "sed 's/^/- /' log",
            "sort -u log | cat -n | sed -E 's/^ +([0-9]+)\t/\\1. /'",
            "sed -E 's/.*/\"&\",7/' log",
            "sqlite3 -csv -init words.sql :memory: 'SELECT word, 1, 2 FROM w'",
            "jq -cR '{_index: \"words\", _source: {word: .}}' log",
            "jq -R '{key: ., value: 1}' log | jq -s from_entries",
            "iconv -t UTF-16 log",
            "cat log log log log | paste -sd,",
        ):
            with self.subTest(line):
                self.empty()
                self.run_ok(f"{line} > output")
                said = self.load("output")
                if "Add -0 to load them." in said:
                    self.run_ok("trifecta load -0 output")
                self.check_words(["trial", "tri angle"])


if __name__ == "__main__":
    unittest.main()

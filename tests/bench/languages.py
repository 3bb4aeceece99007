#!/usr/bin/env -S python3 -B
"""Makes data sets in other languages for datasets.sh. The seed is fixed.

  languages.py zh|de COUNT <TEXT                  items, from HTML, roff or plain text
  languages.py typed-zh COUNT DICTIONARY <ITEMS   their queries
  languages.py typed-de COUNT <ITEMS
  languages.py annotations XML...                 lines of language, name and keywords, from CLDR
"""

import collections
import html
import itertools
import random
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

from catalogs import sometimes_mistyped

HAN = "\u4e00-\u9fff"
STRAY_WORD_SHARE = 0.15
COMPOUND_PART_MIN = 4


def without_markup(text: str) -> str:
    text = re.sub(r"</?(?:a|span|em|strong|code)\b[^<>]*>|\\f[A-Z]|\\(?=-)", "", text)
    return html.unescape(re.sub(r"<[^<>]*>|\n\.\w*|\n\s*\n", "|", text))


def chinese_clauses(text: str) -> Iterator[str]:
    """Runs of 4 to 40 characters between punctuation, at least half of them Han."""
    text = re.sub(f"(?<=[{HAN}])\\s+(?=[{HAN}])", "", text)
    for run in re.findall(f"[{HAN}A-Za-z0-9 、]{{4,}}", text):
        if run.isascii():
            continue
        clause = " ".join(run.strip("、 ").split())
        if 4 <= len(clause) <= min(40, 2 * len(re.findall(f"[{HAN}]", clause))):
            yield clause


def german_clauses(text: str) -> Iterator[str]:
    """Runs of 3 to 14 words between punctuation that have a noun and do not look English."""
    for run in re.findall(r"[A-Za-zÄÖÜäöüß][A-Za-zÄÖÜäöüß0-9\s-]{14,}", text):
        words = run.split()
        if (3 <= len(words) <= 14 and len(run) <= 160 and nouns_of(words[1:])
                and {"the", "of", "to", "and", "is", "for", "with"}.isdisjoint(words)):
            yield " ".join(words)


def item_lines(clauses: Iterator[str], comma: str, count: int) -> Iterator[str]:
    """If there are too few clauses, the remaining items join two random ones."""
    texts = sorted(set(clauses))
    print(f"languages.py: {len(texts):,} clauses for {count:,} items", file=sys.stderr)
    texts += [comma.join(random.sample(texts, 2)) for _ in range(count - len(texts))]
    random.shuffle(texts)
    return (f"{text}\t0\t{number:09}\tgroup={number % 100}" for number, text in enumerate(texts))


def nouns_of(words: list[str]) -> list[str]:
    return [word.lower() for word in words
            if len(word) >= COMPOUND_PART_MIN and word.isalpha() and word.istitle()]


def some_of(words: list[str], count: int) -> list[str]:
    """Keeps their order."""
    return [words[i] for i in sorted(random.sample(range(len(words)), min(count, len(words))))]


def chinese_words(text: str, dictionary: set[str]) -> list[str]:
    """Takes the longest known word at each position."""
    words = []
    for run in re.findall(f"[{HAN}]+|[a-z0-9]+", text.lower()):
        while run:
            known = (run[:size] for size in (4, 3, 2) if run[:size] in dictionary)
            words.append(run if run.isascii() else next(known, run[0]))
            run = run[len(words[-1]):]
    return words


def typed_chinese(texts: list[str], dictionary: set[str]) -> Iterator[str]:
    def draw() -> tuple[list[str], list[str]]:
        while True:
            words = chinese_words(random.choice(texts), dictionary)
            keywords = [word for word in words if len(word) > 1]
            if len(keywords) > 1:
                return words, keywords

    while True:
        kind, = random.choices(("adjacent", "skipped", "reordered", "spaced"), (35, 30, 25, 10))
        count = random.choice((2, 2, 3, 3, 4))
        words, keywords = draw()
        if kind == "adjacent":
            words = words[words.index(random.choice(keywords[:-1])):][:count]
        else:
            words = some_of(keywords, count)
        if kind == "reordered":
            words.insert(0, words.pop())
        if random.random() < STRAY_WORD_SHARE:
            words[random.randrange(len(words))] = random.choice(draw()[1])
        query = " ".join(words)
        yield query if kind == "spaced" else re.sub(f"(?<=[{HAN}]) | (?=[{HAN}])", "", query)


def typed_german(texts: list[str]) -> Iterator[str]:
    items = [re.findall(r"\w+", text) for text in texts]
    known = collections.Counter(noun for words in items for noun in nouns_of(words[1:]))
    all_nouns = list(known.elements())

    def spellings(kind: str, nouns: list[str]) -> Iterator[tuple[str, tuple[str, ...]]]:
        """What may be typed, and the nouns that it stands for."""
        if kind == "joined":
            yield from ((b + a, (a, b)) for a, b in zip(nouns, nouns[1:]) if len(a + b) <= 20)
        for noun in nouns:
            if kind == "plain":
                yield noun, (noun,)
            for at in range(COMPOUND_PART_MIN, len(noun)):
                head, end = noun[:at], noun[at:]
                if kind == "end" and end in known:
                    yield end, (noun,)
                if kind == "split" and end in known and head in known:
                    yield f"{head} {end}", (noun,)

    while True:
        kind, = random.choices(("plain", "end", "joined", "split"), (50, 20, 20, 10))
        while not (found := list(spellings(kind, nouns_of((item := random.choice(items))[1:])))):
            pass
        typed, used = random.choice(found)
        others = [word for word in map(str.lower, item) if len(word) > 4 and word not in used]
        words = [typed, *some_of(others, random.choice((0, 1, 1, 2)))]
        if random.random() < STRAY_WORD_SHARE:
            words.append(random.choice(all_nouns))
        random.shuffle(words)
        yield sometimes_mistyped(" ".join(words))


def annotation_lines(path: Path) -> Iterator[str]:
    texts = {(element.get("cp"), element.get("type")): element.text or ""
             for element in ElementTree.parse(path).iter("annotation")}
    for (symbol, kind), name in texts.items():
        if kind == "tts":
            keywords = texts.get((symbol, None), name).split(" | ")
            yield "\t".join((path.stem, name, *keywords))


def make_lines(name: str, arguments: list[str]) -> Iterator[str]:
    if name == "annotations":
        return (line for path in arguments for line in annotation_lines(Path(path)))
    source = sys.stdin.buffer.read().decode(errors="replace")
    if name in ("zh", "de"):
        clauses, comma = (chinese_clauses, "，") if name == "zh" else (german_clauses, ", ")
        lines = item_lines(clauses(without_markup(source)), comma, int(arguments[0]))
    else:
        texts = [line.partition("\t")[0] for line in source.splitlines()]
        lines = typed_german(texts) if name == "typed-de" else typed_chinese(
            texts, set(Path(arguments[1]).read_text(encoding="utf-8").split()))
    return itertools.islice(lines, int(arguments[0]))


if __name__ == "__main__":
    random.seed(sys.argv[1])
    sys.stdout.buffer.writelines(
        f"{line}\n".encode() for line in make_lines(sys.argv[1], sys.argv[2:]))

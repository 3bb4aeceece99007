#!/usr/bin/env -S python3 -B
"""Generates catalogs and their queries for datasets.sh: catalogs.py NAME COUNT <SOURCE.

The source has a text and a weight per line, with a tab between. The seed is fixed, so a larger
set begins with the smaller one.
"""

import itertools
import random
import re
import string
import sys
import unicodedata
from collections.abc import Iterator

Source = list[tuple[str, int]]

STREET_KINDS = [("Street", 30), ("Road", 25), ("Avenue", 15), ("Drive", 10), ("Lane", 8),
                ("Court", 4), ("Way", 3), ("Place", 3), ("Boulevard", 2)]
TYPO_SHARE, TYPO_SHARE_OF_PLACES = 0.1, 0.2
STRAY_WORD_SHARE = 0.3  # makes a good third of the searches of titles relax
REARRANGED_SHARE = 0.25


def by_weight(source: Source) -> Iterator[str]:
    sums = list(itertools.accumulate(weight for _, weight in source))
    while True:
        yield random.choices(source, cum_weights=sums)[0][0]


def addresses(cities: Source) -> Iterator[tuple[str, int]]:
    """A street has the name of a place and up to 20 houses, which weigh as much as their town."""
    towns = sorted(cities, key=lambda city: -city[1])
    names = by_weight([(name, 1_000_000 // (rank + 10))
                       for rank, (name, _) in enumerate(random.sample(cities, len(cities) // 4))])
    for name, kind in zip(names, by_weight(STREET_KINDS)):
        rank = int(len(towns) // 8 * random.random() ** 3)
        town, population = towns[rank]
        code = 10_000 + (rank * 7_919 + random.randrange(5)) % 90_000
        houses = range(1, random.choice((50, 200, 2_000)))
        for house in random.sample(houses, random.randint(1, 20)):
            yield f"{house} {name} {kind}, {town} {code}", population


def places(cities: Source) -> Iterator[tuple[str, int]]:
    while True:
        (first, population), (second, _) = random.choices(cities, k=2)
        yield f"{first} {second}", population


def prose(counts: Source) -> Iterator[tuple[str, int]]:
    words = by_weight(counts)
    while True:
        text = " ".join(itertools.islice(words, random.randint(4, 10)))
        yield text, int(20_000 ** random.random())


def typed_words(text: str) -> list[str]:
    letters = unicodedata.normalize("NFKD", text.lower())
    return re.findall(r"[^\W_]+", re.sub("[\u0300-\u036f'‘’]", "", letters))


def typed_cities(cities: Source) -> Iterator[list[str]]:
    return map(typed_words, by_weight(cities))


def typed_titles(titles: Source) -> Iterator[list[str]]:
    """Two to five words of a description in any order, of which one may be from another."""
    def description() -> list[str]:
        text = random.choice(titles)[0]
        return typed_words(text.partition(": ")[2]) or typed_words(text)

    while True:
        words = description()
        words = random.sample(words, min(len(words), random.choice((2, 2, 2, 3, 3, 3, 4, 5))))
        if random.random() < STRAY_WORD_SHARE:
            words[random.randrange(len(words))] = random.choice(description())
        yield words


def typed_addresses(items: Source) -> Iterator[list[str]]:
    """An address without its postal code, in which a word may be skipped or moved."""
    while True:
        words = typed_words(random.choice(items)[0])[:-1]
        if random.random() < REARRANGED_SHARE:
            word = words.pop(random.randrange(len(words) - 1))
            if random.random() < 0.5:
                words.append(word)
        yield words


def typed_places(items: Source) -> Iterator[list[str]]:
    """One to three words of any item, in any order."""
    while True:
        words = typed_words(random.choice(items)[0])
        yield random.sample(words, min(len(words), random.randint(1, 3)))


def sometimes_mistyped(text: str, share: float = TYPO_SHARE) -> str:
    if len(text) < 3 or random.random() >= share:
        return text
    at, wrong = random.randrange(1, len(text) - 1), random.choice(string.ascii_lowercase)
    one, two = text[at], text[at + 1]
    typo = random.choice((wrong + two, wrong + one + two, two, two + one))
    return text[:at] + typo + text[at + 2:]


CATALOGS = {"addresses": addresses, "places": places, "prose": prose}
QUERIES = {"typed-cities": typed_cities, "typed-titles": typed_titles,
           "typed-addresses": typed_addresses, "typed-places": typed_places}


def main(name: str, count: int) -> None:
    random.seed(name)
    rows = (line.decode().split("\t") for line in sys.stdin.buffer)
    source = [(row[0], int(row[1])) for row in rows]
    if name in CATALOGS:
        lines = (f"{text}\t{weight}\t{number:09}\tgroup={number % 100}\n"
                 for number, (text, weight) in enumerate(CATALOGS[name](source)))
    else:
        share = TYPO_SHARE_OF_PLACES if name == "typed-places" else TYPO_SHARE
        lines = (sometimes_mistyped(" ".join(words), share) + "\n"
                 for words in QUERIES[name](source))
    sys.stdout.buffer.writelines(line.encode() for line in itertools.islice(lines, count))


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))

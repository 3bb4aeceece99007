#!/usr/bin/env python3
"""Writes han_variants.inc from Unihan's kSimplifiedVariant, as in Debian's unicode-data.

Usage: han_variants.py > han_variants.inc
"""
import bz2

PAIRS_PER_LINE = 24


def read_variants() -> dict[str, str]:
    """The first simplified variant of each character, other than itself."""
    variants: dict[str, str] = {}
    with bz2.open("/usr/share/unicode/Unihan_Variants.txt.bz2", "rt", encoding="utf-8") as file:
        for line in file:
            if line.startswith("U+") and "kSimplifiedVariant" in line:
                own, *others = (chr(int(code[2:], 16)) for code in line.split() if code[0] == "U")
                for other in others:
                    if other != own:
                        variants.setdefault(own, other)
    return variants


def main() -> None:
    variants = read_variants()
    pairs = []
    for own, simplest in sorted(variants.items()):
        while simplest in variants:
            simplest = variants[simplest]
        pairs.append(own + simplest)
    print("// Written by han_variants.py from Unihan, version 15.0.0: see")
    print("// storage/match/UNICODE-LICENSE. Each character precedes its simplified variant.")
    for first in range(0, len(pairs), PAIRS_PER_LINE):
        print(f'U"{"".join(pairs[first:first + PAIRS_PER_LINE])}"')


if __name__ == "__main__":
    main()

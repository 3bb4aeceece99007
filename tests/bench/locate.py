#!/usr/bin/env -S python3 -B
"""Gives addresses a location and their town's tag for datasets.sh: locate.py CITIES <ADDRESSES.

Streets begin at normally distributed offsets from the town's center, and run straight.
"""

import cmath
import itertools
import math
import random
import sys

METERS_PER_DEGREE = 111_195
METERS_PER_HOUSE_NUMBER = 2
DEVIATION_METERS = 5  # times the root of the population: 5 km for a million people


def main(cities: str) -> None:
    random.seed("locate")
    with open(cities, encoding="utf-8") as lines:
        rows = (line.rstrip("\n").split("\t") for line in lines)
        towns = {(name, weight): (tag, center) for name, weight, _, tag, center in rows}
    rows = (line.decode().split("\t") for line in sys.stdin.buffer)
    for (street, population), houses in itertools.groupby(
            rows, lambda row: (row[0].partition(" ")[2], row[1])):
        town = street.rpartition(" ")[0]
        while town and (town, population) not in towns:  # names may contain commas
            town = town.partition(", ")[2]
        tag, center = towns[town, population]
        lat, lon = map(float, center.split(","))
        deviation = DEVIATION_METERS * math.sqrt(int(population))
        begin = complex(random.gauss(0, deviation), random.gauss(0, deviation))
        step = cmath.rect(METERS_PER_HOUSE_NUMBER, random.uniform(0, math.tau))
        for text, _, number, _ in houses:
            offset = (begin + step * int(text.partition(" ")[0])) / METERS_PER_DEGREE
            east = math.remainder(lon + offset.real / math.cos(math.radians(lat)), 360)
            location = f"{lat + offset.imag:.6f},{east:.6f}"
            sys.stdout.buffer.write(f"{text}\t{population}\t{number}\t{tag}\t{location}\n".encode())


if __name__ == "__main__":
    main(sys.argv[1])

#!/usr/bin/env python3
"""Prints the bytes that a load of random links writes per link under three designs.

Every tablet receives the same share of each flush, so one stack of layers stands for all.
The rules for deltas are those of storage/tablet/delta_policy.h. The log is not counted.
"""

KEY_BYTES, VALUE_BYTES, POINTER_BYTES = 12, 42, 5
FLUSH_LINKS = 2_500_000  # in one round of all memtables, at the default size


def rewrites(flushes: int, deltas_max: int) -> float:
    """How often a link is written, on average."""
    layers, written = [0], 0
    for _ in range(flushes):
        kept = 0
        if deltas_max > 0 and 2 * (sum(layers[1:]) + 1) < layers[0]:
            ratios = {i: (sum(layers[i + 1:]) + 1) / layers[i] for i in range(1, len(layers))}
            kept = min((i for i in ratios if ratios[i] >= 1.5), default=len(layers))
            if kept > deltas_max:
                kept = max(ratios, key=lambda i: ratios[i])
        layers[kept:] = [sum(layers[kept:]) + 1]
        written += layers[-1]
    return written / flushes


def main() -> None:
    print("| Links | One level | Values in files of their own | Up to 4 deltas | Up to 8 deltas |")
    print("|---:|---:|---:|---:|---:|")
    for links in (10**7, 10**8, 10**9, 10**10):
        costs = [rewrites(links // FLUSH_LINKS, n) * (KEY_BYTES + VALUE_BYTES) for n in (0, 4, 8)]
        keys = rewrites(links // FLUSH_LINKS, 0) * (KEY_BYTES + POINTER_BYTES)
        costs.insert(1, keys + VALUE_BYTES)
        print("|", " | ".join(f"{number:,.0f}" for number in [links, *costs]), "|")


if __name__ == "__main__":
    main()

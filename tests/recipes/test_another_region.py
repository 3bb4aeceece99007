#!/usr/bin/env python3
"""Checks tests/recipes/another-region.md. manual_test.sh runs this after the page's examples."""

import contextlib
import http.client
import statistics
import time
import unittest
from pathlib import Path

from recipe import Page, as_backend, fetch, ids

BOX = Page().boxes[0]
LOCAL = 'trifecta_searches_total{route="local"}'
PEER_REQUESTS = "trifecta_peer_requests_total"
BATCH = 50


def metric(prefix):
    lines = fetch("http://127.0.0.1:8001/metrics")[1].splitlines()
    return sum(float(line.split()[-1]) for line in lines if line.startswith(prefix))


def visit(path):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", 8081, timeout=60)) as client:
        client.request("GET", path)
        response = client.getresponse()
        return response.status, response.getheader("Location")


class AnotherRegion(unittest.TestCase):
    def assert_local(self, request, expected, searches):
        """The requests are sequential, so each that waited would add a request to the peer.

        A busy machine can delay the background rounds, so one clean batch is enough.
        """
        for _ in range(20):
            local, sent, seconds = metric(LOCAL), metric(PEER_REQUESTS), []
            for _ in range(BATCH):
                begin = time.monotonic()
                self.assertEqual(request(), expected)
                seconds.append(time.monotonic() - begin)
            local, sent = metric(LOCAL) - local, metric(PEER_REQUESTS) - sent
            print(f"median {statistics.median(seconds) * 1000:.1f} ms, {sent:.0f} peer requests")
            if local == searches and sent < BATCH / 2:
                return
        self.fail(f"{BATCH} requests: {local} local searches, {sent} requests to the peer")

    def test_keystrokes_wait_for_no_peer(self):
        self.assert_local(lambda: sorted(ids(BOX, "dri")), ["D1", "D2"], searches=BATCH)

    def test_redirects_wait_for_no_peer(self):
        self.assert_local(lambda: visit("/sale"), (302, "https://example.org/spring-sale"),
                          searches=0)

    def test_a_new_link_works_at_once(self):
        self.assertEqual(visit("/new")[0], 404)
        as_backend("links/words", {"word": "new", "value": "https://example.org/new"})
        self.assertEqual(visit("/new"), (302, "https://example.org/new"))

    def test_an_exact_search_has_a_new_product_at_once(self):
        as_backend("shop/items", {"id": "S1", "text": "Hand Saw", "weight": 1})
        token = {"Authorization": "Bearer " + Path("token").read_text().strip()}
        _, text = fetch(BOX["url"] + "/search?q=saw&consistency=quorum", headers=token)
        self.assertIn("Hand Saw", text)


unittest.main(verbosity=2)

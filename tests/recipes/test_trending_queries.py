#!/usr/bin/env python3
"""Checks docs/recipes/trending-queries.md. manual_test.sh runs this after the page's examples."""

import json
import time
import unittest
import urllib.parse

from recipe import COLLECTIONS, Page, as_backend, fetch

[BOX] = Page().boxes


def submit(typed):
    return fetch("http://127.0.0.1:8080/results?" + urllib.parse.urlencode({"q": typed}))


def suggested(typed):
    query = urllib.parse.urlencode({"q": typed, "key": BOX["key"]})
    return json.loads(fetch(f"{BOX['url']}/suggest?{query}")[1])["results"]


class TrendingQueries(unittest.TestCase):
    def test_a_query_is_suggested_from_its_second_visitor_on_unless_it_is_blocked(self):
        self.assertEqual(suggested("aur"), [])
        self.assertEqual(submit(" AURORA"), (200, "Solar eclipse and aurora"))
        deadline = time.monotonic() + 60
        while "aurora" not in suggested("aur"):
            self.assertLess(time.monotonic(), deadline)
        self.assertCountEqual(suggested(""), ["aurora", "cheap flights", "solar eclipse"])

    def test_the_key_of_the_page_cannot_read_the_log(self):
        self.assertEqual(fetch(f"{COLLECTIONS}searches/search?key={BOX['key']}")[0], 403)

    def test_a_very_long_query_still_gets_results(self):
        self.assertEqual(submit("x" * 3000)[0], 200)

    def test_one_new_search_outranks_several_old_ones(self):
        self.assertEqual(as_backend("searches")[1]["half_life"], "1d")
        # The same requests, with a half-life that a test can wait for.
        settings = {"type": "items", "half_life": "1s"}
        self.assertEqual(as_backend("brief", settings, "PUT")[0], 200)
        as_backend("brief/items", {"text": "old", "increment": 3})
        deadline = time.monotonic() + 60
        while as_backend("brief/items/old")[1]["weight"] > 0:
            self.assertLess(time.monotonic(), deadline)
        as_backend("brief/items", {"text": "new", "increment": 1})
        self.assertEqual(as_backend("brief/search")[1]["results"], ["new", "old"])


unittest.main(verbosity=2)

#!/usr/bin/env python3
"""Checks docs/recipes/city-picker.md. manual_test.sh runs this after the page's examples."""

import unittest

from recipe import Page, fetch, ids, search

PAGE = Page()
IN_THE_US, ANYWHERE = PAGE.boxes


class CityPicker(unittest.TestCase):
    def test_the_only_script_is_the_component_and_needs_no_token(self):
        [script] = PAGE.scripts
        status, source = fetch(script["src"])
        self.assertEqual(status, 200)
        self.assertIn("customElements.define('trifecta-search'", source)

    def test_two_springfields_have_their_own_ids_and_regions(self):
        for typed in ("spring", "SPRINGFIELD", "sprnigfeild"):
            self.assertEqual(
                [(item["id"], item["value"]) for item in search(ANYWHERE, typed)],
                [("us-sgf", "Missouri"), ("us-spi", "Illinois")])

    def test_an_alias_finds_the_city_once_and_is_what_matched(self):
        for typed in ("München", "munchen"):
            (item,) = search(ANYWHERE, typed)  # Muncie is too faint
            self.assertEqual((item["text"], item["matched"]), ("Munich", ["", "München"]))
        self.assertEqual(ids(ANYWHERE, "mun"), ["de-muc", "us-mie"])

    def test_a_region_puts_the_smaller_namesake_first(self):
        self.assertEqual(ids(ANYWHERE, "paris"), ["fr-par", "us-prx"])
        for typed in ("paris texas", "Paris, Tex", "texas paris"):
            self.assertEqual(ids(ANYWHERE, typed)[0], "us-prx")

    def test_the_first_box_finds_only_one_country(self):
        self.assertEqual(ids(ANYWHERE, "york"), ["gb-yrk", "us-nyc"])
        self.assertEqual(ids(IN_THE_US, "york"), ["us-nyc"])
        self.assertEqual(ids(IN_THE_US, "köln"), [])

    def test_the_published_key_neither_writes_nor_exports(self):
        url, key = ANYWHERE["url"], ANYWHERE["key"]
        self.assertEqual(fetch(f"{url}/items?key={key}", {"text": "Atlantis"})[0], 403)
        self.assertEqual(fetch(f"{url}/export?key={key}")[0], 403)


unittest.main(verbosity=2)

#!/usr/bin/env python3
"""Checks docs/recipes/product-search.md. manual_test.sh runs this after the page's examples."""

import subprocess
import unittest

from recipe import Page, as_backend, fetch, ids, search

[BOX] = Page("site/index.html").boxes


def click(sku):
    return fetch(f"{BOX['url']}/click?key={BOX['key']}", {"id": sku},
                 {"Origin": "https://example.org"})[0]


def clicks(sku):
    return as_backend("products/items/" + sku)[1]["weight"]


def trifecta(*arguments):
    subprocess.run(["trifecta", "-C", "products", *arguments], check=True)


class ProductSearch(unittest.TestCase):
    def test_the_suggested_queries_find_their_products(self):
        self.assertCountEqual(ids(BOX, "tshirt"), ["TS-100", "TS-200"])
        self.assertEqual(ids(BOX, "mens tee"), ["TS-100", "TS-200"])
        self.assertEqual(ids(BOX, "snaekers"), ["SH-300"])

    def test_the_site_serves_each_thumbnail_and_no_secret(self):
        site = "http://127.0.0.1:8080/"
        self.assertEqual([fetch(site + item["value"]["image"])[0] for item in search(BOX, "")],
                         [200] * 6)
        self.assertEqual(fetch(site + "data/token")[0], 404)

    def test_a_click_raises_the_product_and_a_repeat_does_not_count(self):
        self.assertEqual(ids(BOX, "tshirt"), ["TS-100", "TS-200"])
        self.assertEqual([click("TS-200"), click("TS-200")], [204, 204])
        self.assertEqual(clicks("TS-200"), 1)
        self.assertEqual(ids(BOX, "tshirt"), ["TS-200", "TS-100"])

    def test_a_click_on_an_unknown_id_creates_nothing(self):
        self.assertEqual(click("XX-1"), 404)
        self.assertEqual(as_backend("products/items/XX-1")[0], 404)

    def test_a_sold_out_product_stays_hidden_and_returns_with_its_clicks_and_new_price(self):
        click("SH-300")
        trifecta("update", "SH-300", "--remove-tag", "stock=in")
        trifecta("update", "SH-300", "--value-json", '{"price":"$55"}')
        self.assertEqual(ids(BOX, "sneakers"), [])
        trifecta("update", "SH-300", "--add-tag", "stock=in")
        [item] = search(BOX, "sneakers")
        self.assertEqual((item["weight"], item["value"]["price"]), (1, "$55"))

    def test_clicks_survive_a_sync_of_the_catalog(self):
        click("SH-400")
        trifecta("load", "--items", "--sync", "--tag-field", "stock", "--value-field", "price",
                 "--value-field", "image", "--tag-field", "category", "products.csv")
        [item] = search(BOX, "leather")
        self.assertEqual((item["weight"], item["value"]["price"]), (1, "$139"))


unittest.main(verbosity=2)

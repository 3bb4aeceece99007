#!/usr/bin/env python3
"""Checks docs/recipes/url-shortener.md. manual_test.sh runs this after the page's examples."""

import contextlib
import http.client
import json
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

INSTANCES = (8081, 8082, 8083)  # each uses a different node
NODE = 8101
WORDS = "/api/v1/collections/links/words"


def request(port, method, path, body=None):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as client:
        client.request(method, path, body)
        response = client.getresponse()
        return response.status, response.getheader("Location"), response.read()


def on_all_instances_at_once(action):
    barrier = threading.Barrier(len(INSTANCES))

    def run(port):
        barrier.wait()
        return action(port)

    with ThreadPoolExecutor(len(INSTANCES)) as pool:
        return dict(zip(INSTANCES, pool.map(run, INSTANCES)))


class UrlShortener(unittest.TestCase):
    def test_of_simultaneous_claims_one_wins_and_every_click_counts(self):
        for race in range(50):
            path = f"/race-{race}"
            claims = on_all_instances_at_once(
                lambda port: request(port, "POST", path, f"https://example.org/{port}")[0])
            self.assertCountEqual(claims.values(), [201, 409, 409])
            target = f"https://example.org/{min(claims, key=claims.get)}"
            clicks = on_all_instances_at_once(lambda port: request(port, "GET", path)[:2])
            self.assertEqual(list(clicks.values()), [(302, target)] * 3)
            link = json.loads(request(NODE, "GET", WORDS + path)[2])
            self.assertEqual(link, {"word": path[1:], "weight": 3, "value": target})

    def test_a_deleted_link_is_gone_and_its_path_starts_again_at_zero(self):
        self.assertEqual(request(8081, "POST", "/brief", "https://example.org/old")[0], 201)
        self.assertEqual(request(8082, "GET", "/brief")[0], 302)
        self.assertEqual(request(NODE, "DELETE", WORDS + "/brief")[0], 200)
        self.assertEqual(request(8083, "GET", "/brief")[0], 404)
        self.assertEqual(request(8082, "POST", "/brief", "https://example.org/new")[0], 201)
        link = json.loads(request(NODE, "GET", WORDS + "/brief")[2])
        self.assertEqual(link, {"word": "brief", "weight": 0, "value": "https://example.org/new"})

    def test_a_query_string_is_ignored_and_head_redirects_without_counting(self):
        target = "https://example.org/fair"
        self.assertEqual(request(8081, "POST", "/fair", target)[0], 201)
        self.assertEqual(request(8082, "GET", "/fair?utm_source=x")[:2], (302, target))
        self.assertEqual(request(8083, "HEAD", "/fair")[:2], (302, target))
        self.assertEqual(json.loads(request(NODE, "GET", WORDS + "/fair")[2])["weight"], 1)

    def test_a_link_covers_its_subpaths_and_counts_them(self):
        self.assertEqual(request(8081, "POST", "/wiki/", "https://example.org?a=1")[0], 201)
        for rest, target in [("a%20b/c", "/a%20b/c"), ("@evil.example", "/%40evil.example"),
                             ("/evil.example", "/evil.example")]:
            self.assertEqual(request(8082, "GET", "/wiki/" + rest)[:2],
                             (302, f"https://example.org{target}?a=1"))
        self.assertEqual(request(8083, "GET", "/wikis")[0], 404)
        self.assertEqual(json.loads(request(NODE, "GET", WORDS + "?word=wiki/")[2])["weight"], 3)

    def test_a_path_is_stored_decoded(self):
        self.assertEqual(request(8081, "POST", "/caf%C3%A9", "https://example.org/menu")[0], 201)
        self.assertEqual(request(8082, "GET", "/%63af%c3%a9")[0], 302)
        self.assertEqual(json.loads(request(NODE, "GET", WORDS + "/caf%C3%A9")[2])["word"], "café")

    def test_an_invalid_target_does_not_claim_the_path(self):
        for target, status in [
            ("javascript:alert(1)", 400),
            ("https://example.org/\r\nSet-Cookie: a=b", 400),
            ("https://example.org/" + "x" * 4096, 422),
        ]:
            self.assertEqual(request(8081, "POST", "/invalid", target)[0], status)
            self.assertEqual(request(8082, "GET", "/invalid")[0], 404)


unittest.main(verbosity=2)

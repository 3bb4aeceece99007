#!/usr/bin/env python3
"""Checks docs/recipes/mentions.md. manual_test.sh runs this after the page's examples."""

import http.client
import importlib
import json
import os
import sys
import unittest
import urllib.parse

sys.path.insert(0, os.getcwd())
users = importlib.import_module("users")
backend = importlib.import_module("backend")
TENANTS = list(users.TENANTS)
NODES = [http.client.HTTPConnection("127.0.0.1", port, timeout=60) for port in (8000, 8001, 8002)]


def request(node, path, tenant, method="GET", **query):
    """Sends a request with the key of `tenant`."""
    query["key"] = backend.search_key(tenant)
    connection = NODES[node % len(NODES)]
    connection.request(method, f"/api/v1/{path}?{urllib.parse.urlencode(query)}")
    response = connection.getresponse()
    return response.status, json.load(response)


class Mentions(unittest.TestCase):
    def search(self, node, tenant, **query):
        status, body = request(node, f"collections/{tenant}/search", tenant, **query)
        self.assertEqual(status, 200, body)
        return [{name: item[name] for name in ("id", "text", "aliases", "tags", "value")}
                for item in body["items"]]

    def test_a_user_is_found_by_first_name_surname_or_handle(self):
        for typed in ("alicia", "chen", "achen"):
            self.assertEqual(self.search(0, "tenant-1", q=typed)[0]["id"], "achen")

    def test_the_boosted_team_comes_first_and_the_other_follows(self):
        for team, handles in ("design", ["abarker", "achen"]), ("sales", ["achen", "abarker"]):
            found = self.search(0, "tenant-1", q="ali", boost=f"team={team}:10", limit=2)
            self.assertEqual([user["id"] for user in found], handles)

    def test_each_tenant_finds_exactly_its_own_users(self):
        self.assertEqual(len(TENANTS), 1000)
        for n, tenant in enumerate(TENANTS):
            self.assertCountEqual(self.search(n, tenant, limit=100), users.users_of(tenant))

    def test_typo_correction_never_finds_a_user_of_another_tenant(self):
        corrected = 0
        for n, tenant in enumerate(TENANTS):
            handle = users.users_of(TENANTS[n - 1])[0]["id"]
            for user in self.search(n, tenant, q=handle[:3].upper(), typos=2):
                self.assertIn(user, users.users_of(tenant))
                corrected += user["id"][:3] != handle[:3]
        self.assertGreater(corrected, 500)

    def test_a_key_is_refused_on_every_other_route(self):
        for node in range(len(NODES)):
            for method, path in [
                ("GET", "collections/tenant-2/search"),
                ("GET", "collections/tenant-10/search"),
                ("GET", "collections/tenant-/search"),
                ("GET", "search"),
                ("GET", "collections"),
                ("GET", "collections/tenant-1"),
                ("GET", "collections/tenant-1/count"),
                ("GET", "collections/tenant-1/export"),
                ("GET", "collections/tenant-1/items/abarker"),
                ("PUT", "collections/tenant-1/items/new.user"),
                ("DELETE", "collections/tenant-1"),
            ]:
                status, body = request(node, path, "tenant-1", method)
                self.assertEqual((status, body["code"]), (403, "search_key_forbidden"), path)


unittest.main(verbosity=2)

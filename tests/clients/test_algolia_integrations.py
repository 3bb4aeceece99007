"""Algolia's clients and integrations from npm, unmodified, through their whole cycle.

Three nodes serve them over TLS, and each has a scoped token.
"""
import json
import os
import unittest

from world import SOURCE, World

MODULES = f"{SOURCE}/build/clients/node_modules"
HOSTS = [f"127.0.0.1:{port}" for port in (8101, 8102, 8103)]
APPLICATION_ID = HOSTS[0] + "/"
TOKEN, SEARCH_SECRET = "site" * 8, "search" * 6


class Integrations(World):
    def setUp(self):
        super().setUp()
        self.run_ok("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "
                    "-subj /CN=nodes -addext subjectAltName=IP:127.0.0.1 -keyout key -out cert")
        self.write("token", "admin\n")
        self.write("teams", f"{TOKEN} write site*\n")
        self.write("search-secret", SEARCH_SECRET)
        for n, host in enumerate(HOSTS):
            self.start(["trifectad", "--config", "trifectad.toml", "--data-dir", f"node{n}",
                        "--listen", host, "--seeds", ",".join(HOSTS), "--token-file", "token",
                        "--scoped-token-file", "teams", "--search-key-file", "search-secret",
                        "--tls-cert-file", "cert", "--tls-key-file", "key",
                        "--tls-ca-file", "cert"])
        self.cli = "trifecta --token-file token --ca cert --node https://"
        for host in HOSTS:
            self.run_ok(f"{self.cli}{host} health --wait 1m")
        self.environment |= {
            "NODE_PATH": MODULES, "NODE_EXTRA_CA_CERTS": self.path("cert"),
            "ALGOLIA_APP_ID": APPLICATION_ID, "ALGOLIA_INDEX_NAME": "Site",
            "ALGOLIA_ADMIN_KEY": TOKEN, "ALGOLIA_ADMIN_API_KEY": TOKEN,
            "HEXO_ALGOLIA_INDEXING_KEY": TOKEN, "SEARCH_SECRET": SEARCH_SECRET}

    def found(self, query):
        return self.run_line(f"{self.cli}{HOSTS[2]} -C site search '{query}'")[1].decode()

    def cycle(self, name):
        self.run_ok(f"node {SOURCE}/tests/clients/test_algolia_cycles.js {name} {' '.join(HOSTS)}")

    def test_javascript_5(self):
        self.cycle("version5")

    def test_javascript_4(self):
        self.cycle("version4")

    def test_gatsby_sends_its_settings_after_its_records(self):
        self.cycle("gatsby")

    def test_atomic_algolia_writes_only_what_has_changed(self):
        def update(*titles):
            self.write("index.json", json.dumps(
                [{"objectID": title.split()[0], "title": title} for title in titles]))
            return self.run_ok(
                f"ALGOLIA_INDEX_FILE=index.json node {MODULES}/atomic-algolia/lib/index.js")

        self.run_ok(f"curl -f --cacert cert -X POST -H 'X-Algolia-API-Key: {TOKEN}' "
                    f"https://{HOSTS[0]}/1/indexes/Site/clear")
        pages = [f"{n} page" for n in range(1200)]
        update("a drill", "b saw", *pages)
        said = update("a hammer", *pages)
        for line in ("Updating 1 hits", "Removing 1 hits", "1200 hits unchanged"):
            self.assertIn(line, said)
        self.assertEqual([self.found(word) for word in ("hammer", "saw")], ["a hammer\n", ""])

    def index_blog_twice(self, plugin, flags):
        os.symlink(MODULES, self.path("node_modules"))
        os.makedirs(self.path("source/_posts"))
        self.write("package.json", json.dumps({
            "hexo": {"version": "7.3.0"},
            "dependencies": {"hexo": "*", "hexo-renderer-marked": "*", plugin: "*"}}))
        self.write("_config.yml", json.dumps({"url": "https://blog.example", "algolia": {
            "applicationID": APPLICATION_ID, "indexName": "Site",
            "fields": ["title", "content:strip", "tags", "permalink"]}}))
        for title in ("Drilling", "Sawing"):
            self.write(f"source/_posts/{title}.md",
                       f"---\ntitle: {title}\ntags: [woodwork]\n---\nHow to do it.\n")
        program = f"node {MODULES}/hexo/bin/hexo"
        hexo = f"{program} generate && {program} algolia {flags}"
        self.run_ok(hexo)
        self.assertEqual(sorted(self.found("woodw").split()), ["Drilling", "Sawing"])
        os.remove(self.path("source/_posts/Sawing.md"))
        self.run_ok(hexo)
        self.assertEqual(self.found("woodw"), "Drilling\n")

    def test_hexo_algolia(self):
        self.index_blog_twice("hexo-algolia", "--flush true")

    def test_hexo_algoliasearch(self):
        self.index_blog_twice("hexo-algoliasearch", "")


if __name__ == "__main__":
    unittest.main()

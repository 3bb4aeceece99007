"""HTTP clients of Debian, each used as its own manual begins, and the examples of the manual."""
import json
import os
import unittest

from world import SOURCE, World, literals, section

WORD = "Zürich/a b"
BODY = json.dumps({"word": WORD}, ensure_ascii=False)
URL = "http://127.0.0.1:8000"
WORDS = URL + "/api/v1/words"

# Each adds the word, by whatever means its client has.
CLIENTS = {
    "curl": f"curl -sS --fail-with-body -d '{BODY}' {WORDS}",
    "curl --json": f"curl -sS --fail-with-body --json '{BODY}' {WORDS}",
    "curl -T": f"echo '{BODY}' | curl -sS --fail-with-body -X POST -T - {WORDS}",
    "wget": f"wget -qO- --post-data='{BODY}' {WORDS}",
    "busybox": f"busybox wget -qO- --post-data '{BODY}' {WORDS}",
    "httpie": f"http --ignore-stdin --check-status {WORDS} word='{WORD}'",
    "requests": f"""/usr/bin/python3 -c 'import requests
requests.post("{WORDS}", json={BODY}).raise_for_status()'""",
    "perl": f"""perl -MHTTP::Tiny -e 'my $r = HTTP::Tiny->new->post("{WORDS}",
  {{content => q({BODY})}}); die $r->{{content}} unless $r->{{success}}'""",
    "ruby": f"""ruby -rnet/http -rjson -e 'r = Net::HTTP.post(URI("{WORDS}"), {BODY}.to_json)
abort r.body unless r.is_a?(Net::HTTPSuccess)'""".replace('"word":', '"word" =>'),
    "php": f"""php -r '$c = stream_context_create(["http" => ["method" => "POST",
  "header" => "Content-Type: application/json", "content" => "{BODY.replace('"', chr(92) + '"')}"]]);
  exit(file_get_contents("{WORDS}", false, $c) === false ? 1 : 0);'""",
    "node": f"""node -e 'fetch("{WORDS}", {{method: "POST", body: JSON.stringify({BODY})}})
  .then((r) => process.exit(r.ok ? 0 : 1))'""",
}


class Programs(World):
    def test_clients(self):
        for name, line in CLIENTS.items():
            with self.subTest(name):
                self.run_ok(line)
                self.assertEqual(self.words(), {WORD})
                self.run_ok(f"trifecta del '{WORD}'")

    def test_files_by_curl(self):
        self.write("words.txt", "trial\nzebra\n")
        bulk = URL + "/api/v1/bulk"
        for line in (f"--data-binary @words.txt {bulk}", f"-X POST -T words.txt {bulk}"):
            with self.subTest(line):
                self.run_ok("curl -sS --fail-with-body " + line)
                self.assertEqual(self.words(), {"trial", "zebra"})
                self.empty()
        # Files that are no list as they stand, each with what the answer says to add.
        self.run_ok("gzip -k words.txt && zstd -q words.txt && jq -cR '{word: .}' words.txt > words.json")
        for name, header in (("words.txt.gz", "Content-Encoding: gzip"),
                             ("words.txt.zst", "Content-Encoding: zstd"),
                             ("words.json", "Content-Type: application/x-ndjson")):
            with self.subTest(name):
                said = json.loads(self.run_ok(f"curl -sS --data-binary @{name} {bulk}"))
                self.assertEqual(said["status"], 415)
                self.assertIn(header, said["detail"])
                self.assertEqual(self.words(), set())
                self.run_ok(f"curl -sS --fail-with-body -H '{header}' --data-binary @{name} {bulk}")
                self.assertEqual(self.words(), {"trial", "zebra"})
                self.empty()
        # curl takes the newlines out of it, which shows where the line gets too long for a word.
        self.write("long.txt", "trial\n" * 1000)
        said = self.run_ok(f"curl -sS -d @long.txt {bulk}")
        self.assertIn("--data-binary", said)
        said = self.run_line(f"curl -sS -F file=@words.txt {bulk}")[1].decode()
        self.assertEqual(json.loads(said)["status"], 415)
        self.assertEqual(self.words(), set())

    def test_the_examples(self):
        self.run_ok("trifecta add trial 'tri angle' zebra")
        shell, python, javascript = literals(section("trifecta-clients.7", "FROM A PROGRAM"))
        self.write("example.py", python)
        self.write("example.js", javascript)
        for line in (shell, "/usr/bin/python3 example.py", "node example.js"):
            with self.subTest(line):
                self.assertEqual(self.run_ok(line), "tri angle\ntrial\n")

    def test_the_example_that_writes(self):
        self.write("example.mjs", literals(section("trifecta-clients.7", "Writing"))[0])
        self.assertEqual(self.run_ok("node example.mjs"), "D-18 Cordless drill\nS-2 Hand saw\n")

    def test_the_typed_client_compiles_and_searches(self):
        generate, program = literals(section("trifecta-clients.7", "A typed client"))
        os.symlink(f"{SOURCE}/build/clients/node_modules", self.path("node_modules"))
        self.write("search.mts", program)
        self.run_ok("trifecta -C shop add 'Cordless drill' --id D-18")
        self.run_ok(generate)
        self.run_ok("npx tsc --strict --module nodenext --target es2022 search.mts")
        self.assertEqual(self.run_ok("node search.mjs"), "D-18 Cordless drill\n")


if __name__ == "__main__":
    unittest.main()

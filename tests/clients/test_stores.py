"""Every line of "Coming from another store" in trifecta-clients(7), with the real stores behind it."""
import json
import os
import re
import shutil
import unittest

from world import SOURCE, World, literals, section

WORDS = {"trial": 120, "tri angle": 7, "zürich": 0}
# Where ./dev clients installs it, unless the system has it.
MONGODB_PATH = f"{os.environ['PATH']}:{SOURCE}/build/mongodb/bin"
PAGE = literals(section("trifecta-clients.7", "COMING FROM ANOTHER STORE"))


def lines_with(program):
    """The lines of the page that run a program."""
    lines = [line for block in PAGE for line in re.findall(r"^\$ (.*(?:\n +.*)*)", block, re.M)]
    found = [line for line in lines if line.startswith(program + " ")]
    assert found, program
    return found


class Stores(World):
    def check_outputs(self, *outputs):
        """What the store's own tool prints ends as all the words, or is refused with this sentence."""
        for line, refusal in outputs:
            with self.subTest(line):
                self.empty()
                self.run_ok(line + " > output")
                said = self.load("output")
                if refusal:
                    self.assertIn(refusal, said)
                self.assertEqual(self.words(), set() if refusal else set(WORDS))

    def check_weights(self, weights=True):
        dumped = self.run_ok("trifecta dump --weights").splitlines()
        found = {word: int(weight) for word, weight in (line.split("\t") for line in dumped)}
        self.assertEqual(found, WORDS if weights else dict.fromkeys(WORDS, 0))

    def test_the_commands(self):
        for line in lines_with("trifecta"):
            with self.subTest(line):
                self.run_ok(line)

    def test_redis(self):
        self.start(["redis-server", "--save", "", "--dir", self.folder], 6379)
        for word, weight in WORDS.items():
            self.run_ok(f"redis-cli ZADD words {weight} '{word}'; redis-cli SADD names '{word}'")
        sorted_set, plain_set = lines_with("redis-cli")
        self.run_ok(sorted_set)
        self.check_weights()
        self.empty()
        self.run_ok(plain_set)
        self.check_weights(False)
        self.check_outputs(
            ("redis-cli SMEMBERS names", None),
            ("redis-cli --json SMEMBERS names", None))

    def test_etcd(self):
        self.start(["etcd", "--data-dir", "etcd"], 2379)
        for word, weight in WORDS.items():
            self.run_ok(f"etcdctl put '{word}' {weight}")
        self.run_ok(lines_with("etcdctl")[0])
        self.check_weights(False)
        self.check_outputs(("etcdctl get --prefix '' -w json", "--field key"))

    def table(self):
        rows = ", ".join(f"('{word}', {weight})" for word, weight in WORDS.items())
        return f"CREATE TABLE words (word text, count integer); INSERT INTO words VALUES {rows};"

    def test_sqlite(self):
        self.run_ok(f'sqlite3 words.db "{self.table()}"')
        self.run_ok(lines_with("sqlite3")[0])
        self.check_weights()
        self.check_outputs(
            ("sqlite3 words.db 'SELECT word FROM words'", None),
            ("sqlite3 -json words.db 'SELECT * FROM words'", None),
            ("sqlite3 -column words.db 'SELECT * FROM words'", None),
            *((f"sqlite3 -{mode} -header words.db 'SELECT * FROM words'", "export it as CSV")
              for mode in ("box", "table")),
            ("sqlite3 -markdown -header words.db 'SELECT * FROM words'", None))

    @unittest.skipIf(os.getuid() != 0, "PostgreSQL needs a user of its own")
    def test_postgresql(self):
        self.start_postgresql()
        self.run_ok(f'psql -qc "{self.table()}"')
        self.run_ok(lines_with("psql")[0])
        self.check_weights()
        self.check_outputs(
            ("psql -c 'SELECT * FROM words'", None),
            ("psql -At -c 'SELECT word FROM words'", None),
            ("psql --csv -t -c 'SELECT word FROM words'", None),
            ("psql -c 'COPY words TO STDOUT'", None))

    @unittest.skipUnless(shutil.which("mongod", path=MONGODB_PATH) and
                         shutil.which("mongoexport", path=MONGODB_PATH), "MongoDB is not installed")
    def test_mongodb(self):
        self.environment["PATH"] += ":" + MONGODB_PATH
        os.mkdir(self.path("mongodb"))
        self.start(["mongod", "--dbpath", "mongodb", "--bind_ip", "127.0.0.1", "--nounixsocket"], 27017)
        for word, weight in WORDS.items():
            number = {"$numberLong": str(weight)}
            self.write("word", json.dumps({"word": word, "weight": number}))
            self.write("person", json.dumps({"name": {"first": word, "last": "Li"}, "born": number}))
            self.run_ok("mongoimport --db app --collection words word")
            self.run_ok("mongoimport --db app --collection people person")
        words, people = lines_with("mongoexport")
        self.run_ok(people)
        self.check_weights(False)
        export = words.partition(" | ")[0]
        for form in ("", "--jsonArray", "--pretty", "--jsonArray --pretty", "--jsonFormat canonical"):
            with self.subTest(form):
                self.empty()
                self.run_ok(words.replace(export, f"{export} {form}"))
                self.check_weights()
        self.check_outputs(
            (people.partition(" | ")[0], "--field name.first"),
            (f"{export} --type csv --fields word --noHeaderLine", None),
            (f"{export} --type csv --fields word,weight --noHeaderLine", None),
            (f"{export} --type csv --fields word,weight", None))
        self.check_weights()

    def test_lmdb(self):
        # Sets have no values.
        pairs = "".join(f" {word}\n {weight or ''}\n" for word, weight in WORDS.items())
        self.write("dump", "VERSION=3\nformat=print\ntype=btree\nHEADER=END\n" + pairs + "DATA=END\n")
        self.run_ok("mdb_load -nf dump words.mdb")
        self.run_ok(lines_with("mdb_dump")[0])
        self.check_weights()
        self.check_outputs(*((f"mdb_dump {flags} words.mdb", "a dump of LMDB") for flags in ("-n", "-np")))

    def test_a_log_of_queries(self):
        self.write("queries.log", "trial\ntri angle\ntrial\n")
        self.run_ok(lines_with("sort")[0])
        self.assertEqual(self.run_ok("trifecta dump --weights"), "tri angle\t1\ntrial\t2\n")


if __name__ == "__main__":
    unittest.main()

#!/usr/bin/env -S python3 -B
"""Tests of the benchmark report, with scripts in place of the benchmark programs."""

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

import report
import report_tables as tables

TYPOS = """
| Misspellings | Searches | Intended word first, % | In the top 10, % | Target | Met |
| ------------ | -------: | ---------------------: | ---------------: | -----: | --: |
| All          |    1,234 |                   56.0 |             78.0 |     92 |  NO |
"""


class Comparisons(unittest.TestCase):
    def ahead(self, measure, ours, theirs, name="LMDB"):
        rows = [{"": "Trifecta", measure: ours}, {"": name, measure: theirs}]
        return f"{name} is ahead" in tables.comparison("Engine", rows)

    def test_a_peer_is_ahead_with_a_higher_rate_or_share_of_hits(self):
        for measure in ("Per second", "Scan, M/s", "Plural, first, %", "Split word, in top 5, %"):
            self.assertTrue(self.ahead(measure, "900", "1,000"), measure)
            self.assertFalse(self.ahead(measure, "1,000", "900"), measure)

    def test_a_peer_is_ahead_with_a_lower_cost_or_share_of_misses(self):
        for measure in ("Hit, ns", "Disk, MiB", "Keystrokes to the top 5, uniformly",
                        "Full name not in top 5, by weight, %"):
            self.assertTrue(self.ahead(measure, "10.0", "9.5"), measure)
            self.assertFalse(self.ahead(measure, "9.5", "10.0"), measure)

    def test_ties_missing_figures_and_our_own_variants_are_not_ahead(self):
        self.assertFalse(self.ahead("Hit, ns", "5", "5"))
        self.assertFalse(self.ahead("Hit, ns", "5", "-"))
        self.assertFalse(self.ahead("Hit, ns", "5", "4", "`ranking=weight`"))

    def test_only_the_row_of_a_peer_may_be_missing(self):
        self.assertEqual(tables.select([], {"Meilisearch.*": ""}), [])
        self.assertRaises(tables.ReportError, tables.select, [], {"Add": ""})

    def test_half_the_cpu_at_the_busiest_node_is_twice_the_capacity(self):
        gain = tables.search_node_gain({"nodes": tables.table("Ratio", [
            {"": f"Busiest node, 6 search nodes / none: {mode}", "Measured": ratio}
            for mode, ratio in (("bounded", "0.50"), ("exact", "0.67"))])})
        self.assertEqual(gain["Trifecta"], "1.5 times, or 2.0 with results up to 1 s old")


class Pages(unittest.TestCase):
    def test_every_block_appears_once_in_the_manual(self):
        text = "".join(page.read_text(encoding="utf-8") for page in report.PAGES)
        for marker in ("begin", "end"):
            self.assertCountEqual(re.findall(rf"<!-- {marker} report: (\S+) -->", text),
                                  [*tables.BLOCKS, "setup", "runs"])

    def test_the_readme_repeats_the_figures_of_words_from_the_benchmarks(self):
        self.assertIn(tables.table("Measure", tables.word_headlines(), align="---"),
                      (report.ROOT / "README.md").read_text(encoding="utf-8"))

    def test_only_the_text_between_markers_is_replaced(self):
        page = "a\n<!-- begin report: x -->\n{}\n\n<!-- end report: x -->\nb\n"
        self.assertEqual(report.fill(page.format("old"), {"x": "new"}), page.format("new"))

    def test_a_block_without_an_end_is_an_error(self):
        self.assertRaises(tables.ReportError, report.fill, "<!-- begin report: x -->", {"x": ""})


class Runs(unittest.TestCase):
    def setUp(self):
        self.build = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.program = self.build / "bin/bench_typos"
        self.program.parent.mkdir()
        self.program.write_text(f"#!/bin/sh\necho '{TYPOS}'\n")
        self.program.chmod(0o755)

    def report(self, flags, status=0):
        result = subprocess.run([report.__file__, self.program.parent, *flags.split()],
                                env=os.environ | {"XDG_CACHE_HOME": str(self.build)},
                                capture_output=True, text=True)
        self.assertEqual(result.returncode, status, result.stderr)
        return result

    def test_saved_output_gives_the_same_tables_without_the_programs(self):
        measured = self.report("--only typos").stdout
        self.program.unlink()
        self.assertEqual(self.report("--render").stdout, measured)

    def test_a_failed_run_does_not_stop_the_others(self):
        result = self.report("--only links --only typos", 1)
        self.assertIn("| All | 1,234 | 56.0 | 78.0 |\n", result.stdout)
        self.assertIn("## links\n\nNot measured.", result.stdout)
        self.assertIn("--only links", result.stderr)

    def test_a_failed_run_discards_its_earlier_figures(self):
        self.report("--only typos")
        self.program.write_text("#!/bin/sh\nexit 1\n")
        self.assertNotIn("1,234", self.report("--only typos", 1).stdout)

    def test_a_flag_is_passed_only_to_the_programs_that_take_it(self):
        for name in ("items", "relevance", "typos"):
            program = self.program.with_name(f"bench_{name}")
            program.write_text(f'#!/bin/sh\necho {name} "$@" >&2\n')
            program.chmod(0o755)
        calls = self.report("--only context --only relevance --only typos "
                            "--meilisearch m --keep k", 1).stderr
        self.assertIn("items --parts context --meilisearch m --keep k --dir", calls)
        self.assertIn("relevance --meilisearch m --dir", calls)
        self.assertIn("typos --dir", calls)

    def test_a_smoke_test_never_becomes_a_measurement(self):
        self.report("--only typos --quick")
        self.assertIn("has no output", self.report("--render", 1).stderr)

    def test_runs_of_different_commits_are_reported(self):
        self.report("--only typos")
        record = json.loads((self.build / "report/typos.json").read_text())
        record["setup"]["Commit"] = "another"
        (self.build / "report/links.json").write_text(json.dumps(record))
        (self.build / "report/links.txt").touch()
        self.assertIn("different commits", self.report("--render", 1).stderr)


if __name__ == "__main__":
    unittest.main()

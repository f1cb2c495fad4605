#!/usr/bin/env python3
"""The documentation site builds strictly, and works in Chromium from files and over HTTP.

Usage: site_test.py OUTPUT_DIRECTORY NODE_MODULES [UNITTEST OPTION]…
The site and screenshots of it are left in OUTPUT_DIRECTORY.
"""
import functools
import http.server
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import threading
import unittest

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]


def run(*command, **environment):
    return subprocess.run(command, env={**os.environ, **environment}, text=True,
                          capture_output=True, check=False, timeout=600)


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Site(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = OUTPUT / "site"
        built = run(ROOT / "deploy/site.sh", cls.site)
        assert built.returncode == 0, built.stderr

    def check_in_browser(self, url, name):
        done = run("node", HERE / "browse.mjs", shutil.which("chromium"), url, OUTPUT / name,
                   NODE_PATH=NODE_MODULES)
        self.assertEqual(done.returncode, 0, done.stderr)
        found = json.loads(done.stdout)
        self.assertEqual((found["errors"], found["outside_requests"]), ([], []))
        for query in "non-IID", "reject":
            results = found["searches"][query]
            self.assertIn(query.lower(), results["first_text"].lower())
            self.assertTrue(any("/docs/" in page for page in results["pages"]), results["pages"])
        self.assertIn("byzantine: 2", found["example"])
        self.assertIn("Swarm", found["python"])
        self.assertIn("starling::training Class Reference", found["cpp"])
        self.assertIn("Getting started", found["index"])
        self.assertEqual(set(found["phone_widths"].values()), {380}, found["phone_widths"])

    def test_it_works_from_files(self):
        self.check_in_browser(f"{self.site.as_uri()}/", "file")

    def test_it_works_over_http(self):
        handler = functools.partial(QuietHandler, directory=OUTPUT)
        with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
            threading.Thread(target=server.serve_forever).start()
            try:
                self.check_in_browser(f"http://127.0.0.1:{server.server_port}/site/", "http")
            finally:
                server.shutdown()


class SmallRepository(unittest.TestCase):
    """The real configuration and hooks, on a repository of two pages."""

    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "docs/site", self.root / "docs/site")
        self.config = self.root / "docs/site/mkdocs.yml"
        settings = self.config.read_text().split("\nnav:\n")[0]
        self.config.write_text(settings + "\nnav: [README.md, docs/page.md]\n")
        (self.root / "README.md").write_text("# Home\n")
        (self.root / "cpp").mkdir()

    def build(self, page):
        (self.root / "docs/page.md").write_text(page)
        environment = run(ROOT / "deploy/environment.sh", ROOT / "docs/site/site.txt")
        return run(f"{environment.stdout.strip()}/bin/mkdocs", "build", "--strict", "--config-file",
                   self.config, "--site-dir", self.root / "out",
                   STARLING_CPP_REFERENCE=str(self.root / "cpp"))

    def test_anchors_tables_and_links_to_sources_are_as_on_github(self):
        (self.root / "examples").mkdir()
        (self.root / "examples/a.yaml").write_text("fenced: '```'\n")
        built = self.build("# `run.json` & more\n\n## Use\n\n## Use\n\n"
                           "[a](#runjson--more) [b](#use-1) [c](../examples/)\n\n"
                           "| key |\n|---|\n| `x\\|y` |\n")
        self.assertEqual(built.returncode, 0, built.stderr)
        page = (self.root / "out/docs/page.html").read_text()
        self.assertIn("<code>x|y</code>", page)
        self.assertIn('href="../examples/index.html"', page)
        self.assertIn('href="a.yaml.html"', (self.root / "out/examples/index.html").read_text())
        self.assertIn("```", (self.root / "out/examples/a.yaml.html").read_text())

    def test_each_fault_is_reported_and_fails_the_build(self):
        (self.root / "docs/unlisted.md").write_text("# Unlisted\n")
        built = self.build("# Page\n\n[a](../gone.cpp) [b](../README.md#no-anchor)\n- glued item\n")
        self.assertNotEqual(built.returncode, 0)
        for fault in "../gone.cpp", "#no-anchor", "- glued item", "docs/unlisted.md":
            self.assertIn(fault, built.stderr)
        self.assertIn("4 warnings", built.stdout + built.stderr)

    def test_the_script_does_not_overwrite_other_files(self):
        built = run(ROOT / "deploy/site.sh", self.root)
        self.assertEqual(built.returncode, 2)
        self.assertIn("name a new or empty directory", built.stderr)
        self.assertTrue((self.root / "README.md").exists())


if __name__ == "__main__":
    OUTPUT, NODE_MODULES = pathlib.Path(sys.argv[1]).resolve(), os.path.abspath(sys.argv[2])
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])

#!/usr/bin/env python3
"""Every page of the manual is in its index, docs/README.md, and in the site's navigation."""
import pathlib
import re
import unittest

DOCS = pathlib.Path(__file__).resolve().parents[3] / "docs"
PAGES = {path.relative_to(DOCS).as_posix() for path in DOCS.rglob("*.md")} - {"site/README.md"}


class Index(unittest.TestCase):
    def test_the_index_links_to_every_page(self):
        linked = re.findall(r"\]\(([^)#]+)", (DOCS / "README.md").read_text("utf-8"))
        records = (DOCS / "decisions/README.md").read_text("utf-8")
        linked += [f"decisions/{name}" for name in re.findall(r"\]\((\d[^)#]+)", records)]
        self.assertIn("guides/getting-started.md", PAGES)
        self.assertEqual(PAGES - {"README.md", *linked}, set(), "missing from docs/README.md")

    def test_the_navigation_lists_every_page_once(self):
        navigation = (DOCS / "site/mkdocs.yml").read_text("utf-8").split("\nnav:\n")[1]
        listed = re.findall(r" docs/(\S+\.md)$", navigation, re.M)
        self.assertCountEqual(listed, PAGES, "`nav` in docs/site/mkdocs.yml differs from docs/")


if __name__ == "__main__":
    unittest.main()

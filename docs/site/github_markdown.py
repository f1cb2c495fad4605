"""MkDocs hook: renders pages as GitHub does, and warns where Python-Markdown cannot."""
import collections
import logging
import re
from collections.abc import Callable

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import Files
from mkdocs.structure.pages import Page

log = logging.getLogger("mkdocs.hooks.github_markdown")

TABLE_CELL = re.compile(r"<td\b.*?</td>", re.S)
PARAGRAPH = re.compile(r"<p>(.*?)</p>", re.S)
UNRENDERED_BLOCK = re.compile(r"^ *(?:[-*] |1\. |\||```).*", re.M)


def on_page_markdown(markdown: str, page: Page, config: MkDocsConfig, files: Files) -> str:
    config.mdx_configs.setdefault("toc", {})["slugify"] = anchor_maker()
    return markdown


def anchor_maker() -> Callable[[str, str], str]:
    """Returns the function that names the anchors of one page. Repeats get -1, -2 and so on."""
    uses: collections.Counter[str] = collections.Counter()

    def anchor(heading: str, separator: str) -> str:
        name = re.sub(r"[^\w\- ]", "", heading.strip().lower()).replace(" ", separator)
        earlier = uses[name]
        uses[name] += 1
        return f"{name}-{earlier}" if earlier else name

    return anchor


def on_page_content(html: str, page: Page, config: MkDocsConfig, files: Files) -> str:
    for paragraph in PARAGRAPH.findall(html):
        if block := UNRENDERED_BLOCK.search(paragraph):
            log.warning("%s: a list, table or code block is rendered as running text; it needs a "
                        "blank line before it: %.60s", page.file.src_uri, block[0])
    # GitHub needs \| for a bar in a table, even inside code, and does not show the backslash.
    return TABLE_CELL.sub(lambda cell: cell[0].replace(r"\|", "|"), html)

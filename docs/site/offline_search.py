"""MkDocs hook: makes the search work when the site is opened from files, without a network.

Browsers do not start a web worker from a file:// address. The theme's `offline` plugin would load
a workaround from a public server. This hook starts the theme's worker from a blob instead.
"""
import json
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig

SCRIPT_PATH = "assets/offline_search.js"
SCRIPT = """\
if (location.protocol === 'file:') {
  const source = new Blob([%s], { type: 'text/javascript' });
  window.Worker = class extends Worker {
    constructor() { super(URL.createObjectURL(source)); }
  };
}
"""


def on_config(config: MkDocsConfig) -> MkDocsConfig:
    config.extra["polyfills"] = [SCRIPT_PATH]  # Hooks run after plugins, so this replaces theirs.
    return config


def on_post_build(config: MkDocsConfig) -> None:
    site = Path(config.site_dir)
    [worker] = site.glob("assets/javascripts/workers/search.*.js")
    (site / SCRIPT_PATH).write_text(SCRIPT % json.dumps(worker.read_text("utf-8")), "utf-8")

"""MkDocs hook: gives the site the layout of the repository, so that relative links work in both.

The site holds every page of docs/, and whatever those pages link to, directly or indirectly:
other Markdown files, images, source files (as highlighted pages) and directories (as listings).
A link to something that does not exist is left unchanged, and MkDocs reports it.
"""
import os
import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files, InclusionLevel

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
EXAMPLES = ROOT / "examples"
RELATIVE_LINK = re.compile(r"(?<=\]\()[^)#:\s]+(?=(#[^)\s]*)?\))")
COPIED_SUFFIXES = {".png", ".jpg", ".svg", ".ipynb"}
LANGUAGES = {".hpp": "cpp", ".mjs": "js", ".yml": "yaml", ".wat": "wast", ".txt": "text"}
NOT_SEARCHED = "---\nsearch: {exclude: true}\nhide: [navigation, toc]\n---\n"
SEARCHED_LAST = "---\nsearch: {boost: 0.1}\n---\n"
INTERNALS = {"benchmarks", "decisions", "protocols"}


def on_files(files: Files, config: MkDocsConfig) -> Files:
    manual = {path for path in DOCS.rglob("*.md") if path.parent != Path(__file__).parent}
    pending = [*sorted(manual), ROOT / "README.md"]
    while pending:
        path = pending.pop()
        name = site_path(path).relative_to(ROOT).as_posix()
        if files.get_file_from_path(name):
            continue
        content, targets = convert(path)
        pending.extend(targets)
        # MkDocs reports each page of the manual that the navigation lacks.
        inclusion = InclusionLevel.INCLUDED if path in manual else InclusionLevel.NOT_IN_NAV
        files.append(File.generated(config, name, content=content, inclusion=inclusion))
    add_cpp_reference(files, config)
    return files


def add_cpp_reference(files: Files, config: MkDocsConfig) -> None:
    """Copies the pages that Doxygen wrote to cpp/."""
    reference = Path(config.extra["cpp_reference"])
    for path in sorted(reference.rglob("*")):
        if path.is_file():
            name = f"cpp/{path.relative_to(reference).as_posix()}"
            files.append(File.generated(config, name, abs_src_path=str(path)))


def site_path(path: Path) -> Path:
    """Returns the name under which MkDocs knows a file or directory of the repository."""
    if path.is_dir():
        return path / "README.md"
    if path.suffix == ".md" or is_copied(path):
        return path
    return path.with_name(f"{path.name}.md")


def is_copied(path: Path) -> bool:
    try:
        return path.suffix in COPIED_SUFFIXES or "\0" in path.read_text("utf-8")
    except UnicodeDecodeError:
        return True


def convert(path: Path) -> tuple[str | bytes, list[Path]]:
    """Returns the content for the site, and the files and directories that it links to."""
    if path.is_dir() or path.name == "README.md":
        directory = path if path.is_dir() else path.parent
        return rewrite_links(directory_page(directory), directory)
    if path.suffix == ".md":
        rank = SEARCHED_LAST if path.parent.name in INTERNALS else ""
        return rewrite_links(rank + path.read_text("utf-8"), path.parent)
    if is_copied(path):
        return path.read_bytes(), []
    return source_page(path), []


def rewrite_links(text: str, directory: Path) -> tuple[str, list[Path]]:
    targets = []

    def rewrite(link: re.Match[str]) -> str:
        target = Path(os.path.normpath(directory / link[0]))
        if not target.exists() or not target.is_relative_to(ROOT):
            return link[0]
        targets.append(target)
        return os.path.relpath(site_path(target), directory)

    return RELATIVE_LINK.sub(rewrite, text), targets


def directory_page(directory: Path) -> str:
    """Returns the directory's README, with a listing if there is none or it holds examples."""
    readme = directory / "README.md"
    if not readme.exists():
        return f"{NOT_SEARCHED}# `{directory.relative_to(ROOT)}/`\n\n{listing(directory)}"
    text = readme.read_text("utf-8")
    if directory.is_relative_to(EXAMPLES):
        return f"{text}\n## Files in this directory\n\n{listing(directory)}"
    if directory in (ROOT, DOCS) or directory.is_relative_to(DOCS):
        return text
    return NOT_SEARCHED + text


def listing(directory: Path) -> str:
    names = [path.name + "/" * path.is_dir() for path in sorted(directory.iterdir())
             if not path.name.startswith((".", "__pycache__", "README.md"))]
    return "".join(f"- [`{name}`]({name})\n" for name in names)


def source_page(path: Path) -> str:
    text = path.read_text("utf-8").rstrip("\n")
    language = LANGUAGES.get(path.suffix, path.suffix[1:] or "text")
    if path.name == "CMakeLists.txt":
        language = "cmake"
    longest_fence = max((len(run) for run in re.findall("`+", text)), default=0)
    fence = "`" * max(3, longest_fence + 1)
    return f"{NOT_SEARCHED}# `{path.relative_to(ROOT)}`\n\n{fence}{language}\n{text}\n{fence}\n"

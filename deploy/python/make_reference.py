#!/usr/bin/env python3
"""Writes docs/reference/python.md from the docstrings of the package's public modules.

Usage: make_reference.py [--check]      --check writes nothing, and fails if the page is outdated
It reads the sources and imports nothing, so it needs neither a build nor PyTorch or Flower.
"""
from __future__ import annotations

import argparse
import ast
import re
import textwrap
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
PAGE = HERE.parents[1] / "docs" / "reference" / "python.md"
HEAD = """# Python API

This page is generated from the docstrings by `deploy/python/make_reference.py`.
The [Python guide](../guides/python.md) shows how to use the package."""
COLUMNS_MAX = 100
SECTION = re.compile(r"([A-Z]\w+):\n( .*)", re.S)
#: The start of an item that describes a parameter or an exception: "rounds: ", "low, high: ".
ENTRY = re.compile(r"^(\**[\w.]+(?:, \**[\w.]+)*): +")

Definition = ast.ClassDef | ast.FunctionDef | ast.Assign | ast.AnnAssign


class Module:
    """The top-level definitions and imports of a source file."""

    def __init__(self, path: Path) -> None:
        parts = path.relative_to(HERE).with_suffix("").parts
        self.name = ".".join(parts).removesuffix(".__init__")
        self.tree = ast.parse(path.read_text(encoding="utf-8"))
        self.definitions: dict[str, Definition] = {}
        self.imports: dict[str, tuple[str, str]] = {}  # local name: module, name there
        for node in self.tree.body:
            if isinstance(node, Definition):
                self.definitions[name_of(node)] = node
        for found in ast.walk(self.tree):
            if isinstance(found, ast.ImportFrom):
                base = parts[:-found.level] if found.level else ()
                source = ".".join(filter(None, [*base, found.module]))
                self.imports.update({alias.asname or alias.name: (source, alias.name)
                                     for alias in found.names})

    def exports(self) -> list[str]:
        """The names in `__all__`; without it, the public classes and functions."""
        listed = self.definitions.get("__all__")
        if isinstance(listed, ast.Assign | ast.AnnAssign) and listed.value is not None:
            return list(ast.literal_eval(listed.value))
        return [name for name, node in self.definitions.items()
                if isinstance(node, ast.ClassDef | ast.FunctionDef) and not name.startswith("_")]


def name_of(node: Definition) -> str:
    if isinstance(node, ast.ClassDef | ast.FunctionDef):
        return node.name
    return ast.unparse(node.targets[0] if isinstance(node, ast.Assign) else node.target)


def resolve(modules: dict[str, Module], module: Module, name: str) -> Definition | None:
    """Follows imports to a definition; None for a submodule or a name from another package."""
    if name in module.definitions:
        return module.definitions[name]
    source, original = module.imports.get(name, ("", ""))
    if source not in modules or (source, original) == (module.name, name):
        return None
    return resolve(modules, modules[source], original)


def escape(text: str) -> str:
    """Keeps Markdown from reading markup into plain text; `code` stays as it is."""
    pieces = re.split(r"(`[^`]*`)", text)
    pieces[::2] = [re.sub(r"[*<\[]|__", lambda mark: "\\" + mark[0], one) for one in pieces[::2]]
    return "".join(pieces)


def section(title: str, body: str) -> str:
    """A section such as "Args:" as a list; an item's further lines are indented deeper."""
    body = textwrap.dedent(body)
    if not ENTRY.match(body):
        return f"{title}: {escape(body)}"
    items = [ENTRY.sub(r"`\1`: ", item) for item in re.split(r"\n(?=\S)", body)]
    return f"{title}:\n\n" + "\n".join("- " + re.sub(r"\n +", "\n  ", escape(one)) for one in items)


def docstring(node: ast.Module | ast.ClassDef | ast.FunctionDef) -> Iterator[str]:
    for paragraph in filter(None, re.split(r"\n\s*\n", ast.get_docstring(node) or "")):
        text, prompt, example = paragraph.partition(">>>")
        if titled := SECTION.fullmatch(text.rstrip()):
            yield section(titled[1], titled[2])
        elif text.strip() and text.startswith("  "):
            yield f"```text\n{textwrap.dedent(text).rstrip()}\n```"
        elif text.strip():
            yield escape(text.rstrip())
        if prompt:
            indent = text.rpartition("\n")[2]
            yield f"```pycon\n{textwrap.dedent(indent + prompt + example)}\n```"


def signature(name: str, function: ast.FunctionDef) -> str:
    """The call without `self`, wrapped between parameters."""
    text = re.sub(r"^(self|cls)\b(, )?", "", ast.unparse(function.args))
    returns = function.returns if function.name != "__init__" else None
    text = f"{name}({text})" + (f" -> {ast.unparse(returns)}" if returns else "")
    unbroken = re.sub(r"(?<!,) |(?<=,) (?!\*|\w+[:=,)])", "\0", text)
    lines = textwrap.fill(unbroken, COLUMNS_MAX, subsequent_indent="    ", break_long_words=False,
                          break_on_hyphens=False)
    return "```text\n" + lines.replace("\0", " ") + "\n```"


def describe_class(node: ast.ClassDef) -> Iterator[str]:
    methods = {one.name: one for one in node.body if isinstance(one, ast.FunctionDef)}
    if "__init__" in methods:
        yield signature(node.name, methods["__init__"])
    if node.bases:
        yield "Extends " + ", ".join(f"`{ast.unparse(base)}`" for base in node.bases) + "."
    yield from docstring(node)
    if "__init__" in methods:
        yield from docstring(methods["__init__"])
    fields = [f"`{name_of(one)}: {ast.unparse(one.annotation)}`" for one in node.body
              if isinstance(one, ast.AnnAssign) and not name_of(one).startswith("_")]
    if fields:
        yield "Attribute types: " + ", ".join(fields) + "."
    for method in methods.values():
        if method.name.startswith("_"):
            continue
        yield f"#### `{node.name}.{method.name}`"
        if any(ast.unparse(one).endswith("property") for one in method.decorator_list):
            yield f"Property of type `{ast.unparse(method.returns or ast.Name('Any'))}`."
        else:
            yield signature(method.name, method)
        yield from docstring(method)


def describe(name: str, node: Definition) -> Iterator[str]:
    yield f"### `{name}`"
    if isinstance(node, ast.ClassDef):
        yield from describe_class(node)
    elif isinstance(node, ast.FunctionDef):
        yield signature(node.name, node)
        yield from docstring(node)
    else:
        yield f"```text\n{ast.unparse(node)}\n```"


def link(name: str) -> str:
    return f"[`{name}`](#{name.replace('.', '').lower()})"


def page() -> str:
    """Each definition is described once, under the shortest name that it can be imported by."""
    modules = {one.name: one for one in map(Module, (HERE / "starling").rglob("*.py"))}
    public = sorted(name for name in modules if "._" not in name)
    blocks = [HEAD, "Modules: " + ", ".join(map(link, public)) + "."]
    described: dict[Definition, str] = {}
    for module in (modules[name] for name in public):
        blocks += [f"## `{module.name}`", *docstring(module.tree)]
        found = {name: node for name in module.exports()
                 if (node := resolve(modules, module, name))}
        if earlier := [link(described[node]) for node in found.values() if node in described]:
            blocks.append("See " + ", ".join(earlier) + ".")
        for name, node in found.items():
            if node not in described:
                described[node] = f"{module.name}.{name}"
                blocks += describe(described[node], node)
    return "\n\n".join(blocks) + "\n"


def main() -> None:
    parser = argparse.ArgumentParser(description="Writes docs/reference/python.md.")
    parser.add_argument("--check", action="store_true", help="fail if the page is outdated")
    if not parser.parse_args().check:
        PAGE.write_text(page(), encoding="utf-8")
    elif not PAGE.exists() or PAGE.read_text(encoding="utf-8") != page():
        raise SystemExit("docs/reference/python.md is outdated: "
                         "run deploy/python/make_reference.py")


if __name__ == "__main__":
    main()

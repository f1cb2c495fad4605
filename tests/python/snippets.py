"""Finds and runs the Python blocks of the documents and the examples in docstrings.

Each page and module belongs to exactly one folder of tests, by the libraries that it names.
As a program, this runs the blocks of one page in order, in one namespace.
"""
import ast
import doctest
import importlib
import pathlib
import re
import subprocess
import sys
import textwrap

SOURCE = pathlib.Path(__file__).resolve().parents[2]
PACKAGE = SOURCE / "deploy" / "python" / "starling"
BLOCK = re.compile(r"^( *)```python\n(.*?)^\1```", re.M | re.S)


def folder_for(code):
    def names(pattern):
        return re.search(pattern, re.sub(r"#.*", "", code), re.I)

    torch, flower = names(r"torch\b"), names(r"\bflwr\b|starling\.flower|import.*\bflower\b")
    if names(r"starling\.federation"):  # it needs a hub: tests/integration/federation
        return "federation"
    if names(r"transformers|\bpeft\b|lightning|tensorboard|mlflow|\bray\b") or (torch and flower):
        return "extras"
    if names(r"(import|from) (safetensors|gymnasium)"):
        return "extras" if torch else "flower"
    return "torch" if torch else "flower" if flower else "numpy"


def blocks(page):
    """The code of each block, after empty lines that give it the line numbers of the page."""
    text = (SOURCE / page).read_text(encoding="utf-8")
    return ["\n" * text.count("\n", 0, found.start(2)) + textwrap.dedent(found[2])
            for found in BLOCK.finditer(text)]


def pages(folder):
    paths = [SOURCE / "README.md", *sorted((SOURCE / "docs").rglob("*.md"))]
    names = [str(path.relative_to(SOURCE)) for path in paths]
    return [name for name in names if blocks(name) and folder_for("".join(blocks(name))) == folder]


def modules(folder):
    """Those with examples; what counts are these examples and the module's top-level imports."""
    found = []
    for path in sorted(PACKAGE.rglob("*.py")):
        name = ".".join(path.relative_to(PACKAGE.parent).with_suffix("").parts)
        text = path.read_text(encoding="utf-8")
        examples = re.findall(r'^ *(?:""")?(?:>>>|\.\.\.) .*', text, re.M)
        imports = [ast.unparse(node) for node in ast.parse(text).body
                   if isinstance(node, (ast.Import, ast.ImportFrom))]
        if ">>>" in text and folder_for("\n".join([name, *imports, *examples])) == folder:
            found.append(name.removesuffix(".__init__"))
    return found


def cases(folder):
    return pages(folder) + modules(folder)


def check(case, directory):
    """Runs a page or the examples of a module, in a process of its own."""
    done = subprocess.run([sys.executable, __file__, case], cwd=directory, text=True, timeout=600,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    assert done.returncode == 0, done.stdout


def run(case):
    if not case.endswith(".md"):
        failed, _ = doctest.testmod(importlib.import_module(case))
        sys.exit(1 if failed else 0)
    # As in a script: the working directory can be imported from, and classes are of __main__.
    main = sys.modules["__main__"] = type(sys)("__main__")
    sys.path[0], sys.argv[1:] = "", []
    for code in blocks(case):
        exec(compile(code, str(SOURCE / case), "exec"), vars(main))


if __name__ == "__main__":
    run(sys.argv[1])

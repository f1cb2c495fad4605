"""The `starling` command of a wheel, and `python -m starling`: both start the native program."""
from __future__ import annotations

import os
import signal
import sys
from pathlib import Path

from starling import _native


def _find_program() -> Path | None:
    """Returns the program that was built with this package, whatever is on PATH."""
    package = Path(_native.__file__).resolve().parent
    places = ("bin",  # a wheel
              "../../bin")  # a build folder, which has python/starling
    for place in places:
        program = (package / place / "starling").resolve()
        if program.is_file():
            return program
    return None


def main() -> None:
    """Replaces this process with the program, which gets its arguments, streams and signals."""
    program = _find_program()
    if program is None:
        sys.exit("starling: this Python package was installed without the program; "
                 "install the wheel")
    # Python ignores these, and the program would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.environ["STARLING_INTERPRETER"] = sys.executable  # for --script
    try:
        os.execv(program, [str(program), *sys.argv[1:]])
    except OSError as error:
        sys.exit(f"starling: cannot start {program}: {error.strerror}")


if __name__ == "__main__":
    main()

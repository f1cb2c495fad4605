"""A script's side of a run. docs/protocols/scripts.md has what it says to the host."""

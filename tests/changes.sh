# shellcheck shell=bash
# Which code is new. Sourced by the linters and .ci/run, in the root of the repository.

# The last commit that an earlier clang-format laid out; its code is not new.
checks_begin_after=d02e95c8

# Prints the commit after which code is new: where the branch left origin/main, or, on main itself,
# the last commit that is a day older than HEAD.
base_commit() {
  local base head
  head=$(git rev-parse HEAD)
  base=$(git merge-base HEAD origin/main 2>/dev/null) || base=$head
  if [ "$base" = "$head" ]; then
    base=$(git rev-list -1 --before="@$(($(git log -1 --format=%ct) - 86400))" HEAD)
    : "${base:=$(git rev-list --max-parents=0 HEAD | tail -n 1)}"
  fi
  if git merge-base --is-ancestor "$base" "$checks_begin_after" 2>/dev/null; then
    base=$checks_begin_after
  fi
  git rev-parse "$base"
}

# changed_files BASE: prints the files that were added or changed since, committed or not.
changed_files() {
  git diff --name-only --diff-filter=d "$1"
  git ls-files --others --exclude-standard
}

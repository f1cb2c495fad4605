#!/usr/bin/env bash
# Builds the documentation site, with the C++ and Python references, and prints its first page.
# A broken link or anchor fails the build. docs/site/README.md describes the parts.
# Usage: deploy/site.sh [DIRECTORY]   build/site unless given; its contents are replaced
set -euo pipefail
site=${1:+$(realpath -m "$1")}
cd "$(dirname "$(readlink -f "$0")")/.."
source deploy/packages.sh

site=${site:-$PWD/build/site}
if [ -n "$(ls -A "$site" 2>/dev/null)" ] && [ ! -f "$site/starling.css" ]; then
  say "$site is not empty and holds no earlier site: name a new or empty directory"
  exit 2
fi
require_toolchains python
install_missing doxygen
environment=$(deploy/environment.sh docs/site/site.txt)

reference=$(mktemp -d)
trap 'rm -rf "$reference"' EXIT
doxygen - <<END
@INCLUDE = docs/Doxyfile
OUTPUT_DIRECTORY = "$reference"
LAYOUT_FILE = docs/site/doxygen_layout.xml
END

STARLING_CPP_REFERENCE=$reference/html NO_MKDOCS_2_WARNING=1 PYTHONDONTWRITEBYTECODE=1 \
  "$environment/bin/mkdocs" build --strict --config-file docs/site/mkdocs.yml --site-dir "$site"
echo "$site/index.html"

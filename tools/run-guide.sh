#!/usr/bin/env bash
# Runs the commands of one section of a guide, and fails if there are none: tools/run-guide.sh PAGE HEADING
set -euo pipefail
commands=$(awk -v heading="## $2" '
  /^## / { inSection = $0 == heading }
  /^```/ { inBlock = $0 == "```console" }
  inSection && inBlock && (sub(/^\$ /, "") || continues) { print; continues = /\\$/ }' "$1")
bash -euxo pipefail -c "${commands:?$1 has no commands under \"$2\"}"

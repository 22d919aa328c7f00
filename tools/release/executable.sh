#!/usr/bin/env bash
# Writes the bundle in $DIST (default: dist) and a Node.js as one executable: tools/release/executable.sh FILE [NODE]
# NODE may be for another platform, but needs the version of the Node.js in the PATH.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# A package manager's Node.js may need shared libraries.
PATH=${OFFICIAL_NODE:+${OFFICIAL_NODE%/*}:}$PWD/node_modules/.bin:$PATH
file=$1
node=${2:-$(node --print process.execPath)}
config=$(mktemp)
trap 'rm -f "$config"' EXIT

# Without execArgv, each start would warn of the way in which executable.cjs loads the bundle.
node --print 'const [executable, output, bundle] = process.argv.slice(1);
JSON.stringify({
  main: "tools/release/executable.cjs",
  executable,
  output,
  disableExperimentalSEAWarning: true,
  execArgv: ["--disable-warning=ExperimentalWarning"],
  assets: { bundle },
})' "$node" "$file" "${DIST:-dist}/audit-policy-operator.mjs" > "$config"
node --build-sea "$config"
# macOS starts no program without a signature. This one names nobody.
if [ "$(uname)" = Darwin ]; then codesign --sign - "$file"; fi

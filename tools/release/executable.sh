#!/usr/bin/env bash
# Writes the bundle in $DIST (default: dist) and a Node.js as one executable: tools/release/executable.sh FILE [NODE]
# NODE may be for another platform, but needs the version of the Node.js in the PATH.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# The machine's own Node.js may be too old for the program.
PATH=${OFFICIAL_NODE:+${OFFICIAL_NODE%/*}:}$PWD/node_modules/.bin:$PATH
file=$1
node=${2:-$(node --print process.execPath)}
blob=$(mktemp)
trap 'rm -f "$blob" "$blob.json"' EXIT

# Without the option, each start would warn of the way in which executable.cjs loads the bundle.
cat > "$blob.json" <<END
{
  "main": "tools/release/executable.cjs",
  "output": "$blob",
  "disableExperimentalSEAWarning": true,
  "execArgv": ["--disable-warning=ExperimentalWarning"],
  "assets": { "bundle": "${DIST:-dist}/audit-policy-operator.mjs" }
}
END
node --experimental-sea-config "$blob.json"
install -m 755 "$node" "$file"
if [ "$(uname)" = Darwin ]; then codesign --remove-signature "$file"; fi
node node_modules/postject/dist/cli.js "$file" NODE_SEA_BLOB "$blob" --macho-segment-name NODE_SEA \
  --sentinel-fuse NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2
# macOS starts no program without a signature. This one names nobody.
if [ "$(uname)" = Darwin ]; then codesign --sign - "$file"; fi

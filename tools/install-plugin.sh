#!/usr/bin/env bash
# Installs the standalone kubectl plugin and its completion: npm run install-plugin [-- FOLDER]
set -euo pipefail
if [[ $# -gt 1 || ${1:-} == -* ]]; then
  echo 'Usage: npm run install-plugin [-- FOLDER]. The default folder is ~/.local/bin.' >&2
  exit 2
fi
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# npm starts scripts in the package's folder, but FOLDER is relative to the user's.
cd "${INIT_CWD:-.}"
folder=${1:-$HOME/.local/bin}
mkdir -p "$folder"
folder=$(cd "$folder" && pwd)
plugin=$folder/kubectl-audit_policy
# An installed plugin is replaced only by a complete one.
work=$(mktemp -d "$folder/.audit-policy-XXXXXX")
trap 'rm -rf "$work"' EXIT

cd "$root"
[ -x node_modules/.bin/node ] || npm ci --include=dev --no-audit
node_modules/.bin/node build.mjs "$work"
# The build's output matters only if it fails.
if ! output=$(DIST=$work tools/release/executable.sh "$work/plugin" 2>&1 && "$work/plugin" --version 2>&1); then
  echo "$output" >&2
  exit 1
fi
mv -f "$work/plugin" "$plugin"
ln -sf kubectl-audit_policy "$folder/kubectl_complete-audit_policy"
echo "Installed $plugin and its completion."

IFS=: read -ra entries <<< "$PATH"
for entry in "${entries[@]}"; do
  if [ "$entry" -ef "$folder" ]; then exit 0; fi
done
echo "$folder is not on your PATH. Add this line to your shell's profile, and open a new shell:"
printf '  export PATH=%q:"$PATH"\n' "$folder"

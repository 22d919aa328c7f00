#!/usr/bin/env bash
# Builds a release into a folder, and publishes nothing: tools/release/build.sh FOLDER [PART...]
#
#   executable  the plugin for this platform, with Node.js built in
#   image       an OCI archive for amd64 and arm64; needs Docker, and is not built by default
#   packages    the npm package, the bundle, the page and the SBOM
#   charts      all charts, and the operator's values files; needs Helm. The operator's chart pins the image, if FOLDER has one.
#   index       the release notes, the krew manifest and the checksums of FOLDER/files
#
# IMAGE is the repository that the image will be pushed to, and RELEASES is the address of the releases page.
# OFFICIAL_NODE is the Node.js for the executable and the SBOM. The default is npm's repackaging, which must not be published.
set -euo pipefail
mkdir -p "${1:?Usage: tools/release/build.sh FOLDER [PART...]}/files"
out=$(cd "$1" && pwd)
shift
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
PATH=${OFFICIAL_NODE:+${OFFICIAL_NODE%/*}:}$PWD/node_modules/.bin:$PATH
version=$(node --print 'require("./package.json").version')
prefix=$out/files/audit-policy-operator-$version
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

build_executable() {
  local folder=$work/executable node platform
  node=$(node --print process.execPath)
  platform=$(node --print 'process.platform + "-" + process.arch.replace("x64", "amd64")')
  mkdir "$folder"
  DIST=$work/dist tools/release/executable.sh "$folder/audit-policy-operator"
  env -i "$folder/audit-policy-operator" validate examples/recording
  cp LICENSE "$work/dist/THIRD_PARTY_LICENSES.txt" "$folder"
  # The npm package "node" has no licence file. That is acceptable only for a local build.
  cp "${node%/bin/node}/LICENSE" "$folder/NODE_LICENSE" || [ -z "${CI:-}" ]
  tar -czf "$prefix-$platform.tar.gz" -C "$folder" .
}

build_image() {
  local base node_digest base_digest digest revision
  tag() { sed -n "s/^ARG $1_TAG=//p" Dockerfile; }
  resolve() { docker buildx imagetools inspect "$1" --format '{{json .Manifest}}' | jq -er .digest; }
  base=$(sed -n 's/^FROM \([^ :]*\):.*/\1/p' Dockerfile)
  node_digest=$(resolve "node:$(tag NODE)")
  base_digest=$(resolve "$base:$(tag BASE)")
  revision=$(git rev-parse HEAD)
  docker buildx build . --platform linux/amd64,linux/arm64 --sbom true --provenance mode=max \
    --tag "${IMAGE:?}:$version" --annotation "index:org.opencontainers.image.source=${RELEASES%/releases}" \
    --build-arg NODE_DIGEST="$node_digest" --build-arg BASE_DIGEST="$base_digest" \
    --build-arg VERSION="$version" --build-arg REVISION="$revision" \
    --output "type=oci,dest=$out/image.tar"
  digest=$(tar -xOf "$out/image.tar" index.json | jq -er '.manifests[0].digest')
  echo "$IMAGE@$digest" > "$out/image.txt"
}

build_packages() {
  cp -R package.json README.md LICENSE bin examples "$work"
  # npm's trusted publishing requires the address of the repository that publishes.
  (cd "$work" && npm pkg set repository.type=git "repository.url=git+${RELEASES%/releases}.git")
  (cd "$work" && npm pack --ignore-scripts --loglevel=error --pack-destination "$out/files")
  # These options of GNU tar produce the same bytes from the same commit.
  "$(command -v gtar || echo tar)" --sort=name --mtime=2000-01-01Z --owner=0 --group=0 --numeric-owner -C "$work" \
    -c bin dist/audit-policy-operator.mjs dist/THIRD_PARTY_LICENSES.txt LICENSE | gzip -n > "$prefix.tar.gz"
  node tools/build-page.mjs "$work"
  mv "$work/page.html" "$out/files/audit-policy-page-$version.html"
  cp "$work/dist/sbom.spdx.json" "$prefix.spdx.json"
}

build_charts() {
  local chart=$work/audit-policy-operator
  cp -R charts/audit-policy-operator "$chart"
  if [ -f "$out/image.txt" ]; then node tools/release/pin-image.ts "$chart" "$(cat "$out/image.txt")"; fi
  helm lint --strict "$chart"
  # Helm cannot read a values file inside a packaged chart, so the guide passes its address.
  cp "$chart"/values-*.yaml "$out/files"
  for file in "$chart/Chart.yaml" charts/cluster-templates/*/Chart.yaml; do
    grep -qxF "version: $version" "$file" || fail "Set the version in $file to $version."
    helm package "${file%/Chart.yaml}" --destination "$out/charts"
  done
}

build_index() {
  awk -v version="$version" '/^## / { found = $2 == version; next } found' CHANGELOG.md > "$out/notes.md"
  [ -s "$out/notes.md" ] || fail "Add the section \"## $version\" to CHANGELOG.md."
  node tools/release/krew.ts "$version" "$RELEASES" "$prefix"-*-*.tar.gz > "$out/files/audit-policy.yaml"
  (cd "$out/files" && sha256sum -- audit-policy* values-* > SHA256SUMS)
}

fail() {
  echo "$1" >&2
  exit 1
}

RELEASES=${RELEASES:-https://example.com/releases}
[ $# -gt 0 ] || set -- executable packages charts index
for part; do declare -F "build_$part" > /dev/null || fail "Choose executable, image, packages, charts or index, not \"$part\"."; done
node build.mjs "$work/dist"
for part; do "build_$part"; done

#!/bin/bash
# Builds the project's Dockerfile, and installs the plugin. Usage: operator.sh WORKSPACE IMAGE
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/functions.sh"
operator_image=$2

# The stand-in for the base image of the build stage.
begin_image
add_shell
add_program "$workspace/bin/node" /usr/local/bin/node
ln -s /bin/env "$root/usr/bin/env"
cp -rL "$(dirname "$(realpath "$(command -v npm)")")/.." "$root/npm"
ln -s /npm/bin/npm-cli.js "$root/usr/local/bin/npm"
cp "${NODE_EXTRA_CA_CERTS:-/etc/ssl/certs/ca-certificates.crt}" "$root/etc/ca.crt"
commit_image docker.io/library/node:26-trixie-slim \
  --env NODE_EXTRA_CA_CERTS=/etc/ca.crt --env "NPM_CONFIG_REGISTRY=$(npm config get registry --logs-max=0)"

# The stand-in for the final base image. Like the original, it has no shell.
begin_image
add_program "$workspace/bin/node" /nodejs/bin/node
echo 'nonroot:x:65532:65532::/home/nonroot:/sbin/nologin' >"$root/etc/passwd"
commit_image gcr.io/distroless/nodejs26-debian13:nonroot --user 65532

buildah build --pull-never --isolation chroot --tag "$operator_image" .
export_image "$operator_image"

# The kubectl plugin is the same bundle as the operator.
cp "$(buildah mount "$(buildah from --pull-never "$operator_image")")/app/audit-policy-operator.mjs" "$workspace/"
printf '#!/bin/sh\nexec node "%s/audit-policy-operator.mjs" "$@"\n' "$workspace" >"$workspace/bin/kubectl-audit_policy"
chmod +x "$workspace/bin/kubectl-audit_policy"

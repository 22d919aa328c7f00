#!/bin/bash
# Builds the project's Dockerfile, and assembles the images of a node from local programs. No image is pulled.
# workspace.ts runs this script in private mount and PID namespaces.
# Usage: build-images.sh WORKSPACE OPERATOR_IMAGE KUBERNETES_IMAGE...
set -euo pipefail
workspace=$1 operator_image=$2
export TMPDIR=$workspace/build
mkdir "$TMPDIR" "$workspace/images"

# buildah writes locks and caches to these folders, even with its own storage.
for dir in etc run var/lib; do
  mkdir -p "$TMPDIR/$dir"/{upper,work}
  mount --no-mtab -t overlay overlay -o "lowerdir=/$dir,upperdir=$TMPDIR/$dir/upper,workdir=$TMPDIR/$dir/work" "/$dir"
done

buildah() { command buildah --root "$TMPDIR/storage" --runroot "$TMPDIR/state" --storage-driver overlay "$@"; }

begin_image() {
  container=$(buildah from scratch)
  root=$(buildah mount "$container")
  mkdir -p "$root"/{etc,tmp,usr/bin}
}

# Usage: add_program SOURCE PATH_IN_IMAGE
add_program() {
  install -D "$1" "$root$2"
  # The programs of conda-forge need the loader, although ldd reports them as static.
  for library in /lib64/ld-linux-x86-64.so.2 $(ldd "$1" 2>/dev/null | grep -o '/[^ ]*'); do
    install -D "$library" "$root$library"
  done
}

add_shell() {
  add_program "$(command -v busybox)" /bin/busybox
  chroot "$root" /bin/busybox --install -s /bin
}

# Usage: commit_image NAME [OPTION_OF_BUILDAH_CONFIG...]
commit_image() {
  buildah config --env PATH=/usr/local/bin:/usr/sbin:/usr/bin:/bin "${@:2}" "$container"
  buildah commit --quiet --rm "$container" "$1"
}

export_image() { buildah push --quiet "$1" "docker-archive:$workspace/images/${1//[\/:]/_}.tar:$1"; }

for image in "${@:3}"; do
  name=$(basename "${image%:*}")
  begin_image
  if [ "$name" = pause ]; then
    # The shell also makes this image a target for "kubectl exec".
    add_shell
    buildah config --entrypoint '["/bin/sh","-c","trap exit TERM INT; sleep 9999999 & wait"]' "$container"
  else
    add_program "$workspace/bin/$name" "/usr/local/bin/$name"
  fi
  if [ "$name" = kube-proxy ]; then
    add_program "$(command -v nft)" /usr/sbin/nft
    cp /etc/protocols "$root/etc/"
  fi
  commit_image "$image"
  export_image "$image"
done

# The stand-in for the base image of the build stage.
begin_image
add_shell
add_program "$workspace/bin/node" /usr/local/bin/node
ln -s /bin/env "$root/usr/bin/env"
cp -rL "$(dirname "$(realpath "$(command -v npm)")")/.." "$root/npm"
ln -s /npm/bin/npm-cli.js "$root/usr/local/bin/npm"
cp "${NODE_EXTRA_CA_CERTS:-/etc/ssl/certs/ca-certificates.crt}" "$root/etc/ca.crt"
commit_image docker.io/library/node:24-trixie-slim \
  --env NODE_EXTRA_CA_CERTS=/etc/ca.crt --env "NPM_CONFIG_REGISTRY=$(npm config get registry --logs-max=0)"

# The stand-in for the final base image. Like the original, it has no shell.
begin_image
add_program "$workspace/bin/node" /nodejs/bin/node
echo 'nonroot:x:65532:65532::/home/nonroot:/sbin/nologin' >"$root/etc/passwd"
commit_image gcr.io/distroless/nodejs24-debian13:nonroot --user 65532

buildah build --pull-never --isolation chroot --tag "$operator_image" .
export_image "$operator_image"

# The kubectl plugin is the same bundle as the operator.
cp "$(buildah mount "$(buildah from --pull-never "$operator_image")")/app/audit-policy-operator.mjs" "$workspace/"
printf '#!/bin/sh\nexec node "%s/audit-policy-operator.mjs" "$@"\n' "$workspace" >"$workspace/bin/kubectl-audit_policy"
chmod +x "$workspace/bin/kubectl-audit_policy"

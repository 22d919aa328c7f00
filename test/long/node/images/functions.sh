# shellcheck shell=bash
# Functions that assemble images from local programs. No image is pulled.
# workspace.ts runs each script of this folder in private mount and PID namespaces, with the workspace as its first argument.
set -euo pipefail
workspace=$1
TMPDIR=$(mktemp -d -p "$workspace")
export TMPDIR
mkdir -p "$workspace/images"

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
  install -D /lib64/ld-linux-x86-64.so.2 "$root/lib64/ld-linux-x86-64.so.2"
  # The image has no ld.so.cache, so the loader searches only its default folders.
  for library in $(ldd "$1" 2>/dev/null | grep -o '/[^ ]*'); do
    install -D "$library" "$root/usr/lib/${library##*/}"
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

#!/bin/bash
# Assembles the images of a hosted control plane. Usage: k0s.sh WORKSPACE K0S_IMAGE ETCD_IMAGE
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/functions.sh"

begin_image
add_shell
for name in tini getent; do add_program "$(command -v "$name")" "/usr/bin/$name"; done
for name in k0s kube-apiserver; do add_program "$workspace/k0s/$name" "/usr/local/bin/$name"; done
printf '%s\n' root:x:0:0::/:/bin/sh kube-apiserver:x:101:101::/var/lib/k0s:/bin/false >"$root/etc/passwd"
commit_image "$2" --entrypoint '["/usr/bin/tini","--"]'
export_image "$2"

begin_image
add_shell
for name in bash etcdctl; do add_program "$(command -v "$name")" "/bin/$name"; done
add_program "$workspace/bin/etcd" /bin/etcd
commit_image "$3" --env ETCD_UNSAFE_NO_FSYNC=true
export_image "$3"

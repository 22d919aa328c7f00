#!/bin/bash
# Assembles the images that kubeadm needs. Usage: kubernetes.sh WORKSPACE IMAGE...
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/functions.sh"

for image in "${@:2}"; do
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

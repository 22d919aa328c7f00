#!/bin/sh
# Checks that this node's kube-apiserver runs with a policy file, is ready, and writes a new request to its audit log.
# Usage, as root: sh check.sh POLICY LOG KUBECTL...
# The script changes nothing. TRIES limits the attempts.
# SERVER is the address of this node's kube-apiserver, and SERVER_NAME is a name in its certificate.
set -u
policy=$1 log=$2
shift 2
# The kubeconfig may point to a load balancer, where another node would answer.
set -- "$@" --server="${SERVER:-https://127.0.0.1:6443}" --tls-server-name="${SERVER_NAME:-kubernetes}" --request-timeout=10s

print_flags() {
  if pid=$(pgrep -nx kube-apiserver); then
    tr '\0' ' ' <"/proc/$pid/cmdline"
  else
    # k3s runs kube-apiserver inside its own process.
    journalctl -u k3s | grep 'Running kube-apiserver' | tail -n 1
  fi
}

check() {
  # If a flag is repeated, the last one counts.
  running=$(print_flags 2>/dev/null | grep -o 'audit-policy-file=[^ "]*' | tail -n 1 | cut -d= -f2)
  problem="the policy file of kube-apiserver is ${running:-not set, or kube-apiserver is not running}"
  [ "$running" = "$policy" ] || return
  name=audit-check-$(date +%s)-$$
  if ! answer=$("$@" get --raw /readyz 2>&1 && "$@" get secret "$name" --ignore-not-found 2>&1); then
    problem="kube-apiserver is not ready: $answer"
    return 1
  fi
  sleep 1 # kube-apiserver may answer before it writes the event.
  problem="the request for the Secret $name is not in $log"
  grep -qs "$name" "$log"
}

tries=${TRIES:-90}
until check "$@"; do
  tries=$((tries - 1))
  if [ "$tries" -le 0 ]; then
    echo "FAILED: do not change the next node, because $problem" >&2
    exit 1
  fi
  sleep 2
done
echo "OK: kube-apiserver is ready, and has logged a new request."

# Supervises the StatefulSet $NAME. Its disruption budget has the same name.
trap exit TERM
kube() { timeout 60 kubectl "$@"; }

# Sets whether a drain may evict pods that are not ready, and notes the last update that began with a ready pod.
budget() {
  kube patch pdb "$NAME" --type merge --patch "
    spec: {unhealthyPodEvictionPolicy: $1}
    metadata: {annotations: {quorate.io/rolling: $2}}"
}

# The cluster exists, so pods that lose their volumes must not begin another one.
with_ready_pods() {
  budget IfHealthyBudget "$1" &&
    kube patch configmap "$NAME-bootstrap" --patch '{"data": {"QUORATE_MEMBER_BOOTSTRAP": "false"}}'
}

# Kubernetes would update one pod and wait until it is ready, which it cannot become alone.
without_ready_pods() {
  rolling=$(kube get pdb "$NAME" -o 'jsonpath={.metadata.annotations.quorate\.io/rolling}') || return
  if [ "$1" = "$rolling" ]; then
    # This update is older than the outage, and may be its cause.
    budget AlwaysAllow "$rolling"
    return
  fi
  budget AlwaysAllow none || return
  # Only the first seven pods can vote.
  outdated=$(kube get pod $(printf "$NAME-%s " 0 1 2 3 4 5 6) --ignore-not-found \
    -o "jsonpath={.items[?(@.metadata.labels.controller-revision-hash!='$1')].metadata.name}") || return
  [ -z "$outdated" ] || kube delete pod $outdated --ignore-not-found --wait=false
}

handled=
while sleep 5; do
  state=$(kube get statefulset "$NAME" -o 'jsonpath={.status.updateRevision}/{.status.readyReplicas}') || continue
  case $state in
    "$handled" | /*) continue ;;
    */ | */0) without_ready_pods "${state%/*}" ;;
    *) with_ready_pods "${state%/*}" ;;
  esac && handled=$state && echo "handled revision/ready pods: $state"
done

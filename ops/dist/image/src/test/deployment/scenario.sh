# Takes a cluster of three nodes through its life. The file of a target sets CLIENT to a client's
# directory, and defines these functions:
#
#   set_up              starts the hosts or the container runtime
#   install_cluster     installs and bootstraps the nodes, and starts an archiver
#   operator ARGUMENTS  runs a synod command as an operator
#   archive COMMAND     runs synod archive COMMAND on the archive
#   kill_node ID        sends SIGKILL to a node, and waits until its supervisor has restarted it
#   lose_disk           restarts node 3 without its data
#   upgrade             restarts the nodes one at a time with another copy of the release
#   restore             restores the archive as a new cluster with the id 8
#   further_steps       runs the steps that only this target has
#   save_logs           writes the nodes' logs to standard output
set -Eeuo pipefail
shopt -s inherit_errexit
TESTS=$(dirname "${BASH_SOURCE[0]}")
CHECKOUT=$(cd "$TESTS/../../../../../.." && pwd)
IMAGE_FILE=$CHECKOUT/ops/dist/image/target/jib-image.tar
WORK=$PWD
PATH=$WORK/release/bin:$PATH
# The timeouts are long, because all nodes share a machine that may be busy.
SETTINGS=(profile=small election.timeout.ms=2s session.timeout.ms=120s)
ENDPOINTS=()

fail() { echo "$*" >&2 && return 1; }

# Prints the block of an operations page that contains a text, with pairs of texts replaced.
page() {
  local name=$1 block
  block=$(awk -v text="$2" '
    /^```sh/ { block = ""; next }
    /^```/ && index(block, text) { printf "%s", block; exit }
    /^```/ { block = "" }
    { block = block $0 "\n" }' "$CHECKOUT/engine/docs/operations/$name.md")
  [ -n "$block" ] || fail "$name.md has no commands with: $2"
  shift 2
  while [ $# -gt 0 ]; do
    [[ $block == *"$1"* ]] || fail "these commands of $name.md lack '$1': $block"
    block=${block//"$1"/"$2"}
    shift 2
  done
  echo "$block"
}

# Runs such a block in this shell.
follow() {
  local block
  block=$(page "$@")
  echo "$block"
  eval "$block"
}

sudo() { "$@"; }

await() {
  local deadline=$((SECONDS + 240))
  until "$@" >"$WORK/await.log" 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "timed out: $* $(tail -n 20 "$WORK/await.log")"
    sleep 1
  done
}

# Succeeds if the output of a command has a pattern, whatever its exit code.
prints() {
  local output
  output=$("${@:2}" 2>&1) || :
  grep -qE -- "$1" <<<"$output" || fail "expected '$1' from ${*:2}: $output"
}

# Runs a function while a client trades. The client checks every order of this and earlier steps.
trading() {
  rm -f "$WORK/client.log"
  PYTHONPATH=$CHECKOUT/engine/clients/python python3 -B "$TESTS/client.py" "$CLIENT" "$WORK/orders" \
    "${ENDPOINTS[@]}" >"$WORK/client.log" &
  local client=$!
  until [ -s "$WORK/client.log" ]; do kill -0 $client && sleep 0.2 || fail "the client failed"; done
  "$@"
  await operator status
  kill $client
  wait $client
}

step() {
  local start=$SECONDS
  echo "=== $1"
  "${@:2}"
  printf '  %3d s  %s (%d orders)\n' $((SECONDS - start)) "$1" "$(<"$WORK/orders")" >&3
}

kill_leader() {
  [[ $(operator status || :) =~ node\ ([123])\ leads ]]
  kill_node "${BASH_REMATCH[1]}"
}

replace_node() {
  lose_disk
  operator members replace 3 --timeout 4m | tee "$WORK/replace.log"
  grep -E 'node 4 (to|as) server' "$WORK/replace.log"
}

is_archived() { [[ $(archive list) =~ to\ instance\ ([0-9]+) ]] && [ "${BASH_REMATCH[1]}" -ge "$1" ]; }

# A backup names an instance after the last order.
back_up() {
  operator backup - >"$WORK/backup.zip" 2>"$WORK/backup.log" || fail "$(<"$WORK/backup.log")"
  [[ $(<"$WORK/backup.log") =~ instance\ ([0-9]+) ]]
  await is_archived "${BASH_REMATCH[1]}"
  prints intact archive verify
}

restore_cluster() {
  back_up
  restore
  sed -i 's/^cluster.id=.*/cluster.id=8/' "$CLIENT/cluster.properties"
  trading :
  await prints 'to instance' archive list
}

ARCHIVE_FILE=$(ls -t "$CHECKOUT"/ops/dist/target/synod-*.tar.gz | sed -n 1p)
mkdir release && tar -xzf "$ARCHIVE_FILE" -C release --strip-components=1
VERSION=$(basename "$ARCHIVE_FILE" .tar.gz) && VERSION=${VERSION#synod-}
echo 0 >orders
. "$TESTS/$1.sh"
trap 'echo "failed at ${BASH_SOURCE[0]##*/}:$LINENO: $BASH_COMMAND" >&2' ERR
trap 'save_logs >"$WORK/nodes.log" 2>&1 || :' EXIT

step "set up" set_up
step "install" install_cluster
step "load" trading prints durability=durable operator settings list
step "kill the leader" trading kill_leader
step "replace a node that has lost its disk" trading replace_node
step "upgrade" trading upgrade
step "restore the archive" restore_cluster
further_steps

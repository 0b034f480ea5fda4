# Docker's client and Compose, with Podman as the daemon.
CLIENT=$WORK/release/deploy/compose/secrets/cluster/client-operator
ENDPOINTS=(127.0.0.1:9000 127.0.0.1:9100 127.0.0.1:9200)

set_up() {
  cat >containers.conf <<END
[containers]
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=$(ulimit -Hu):$(ulimit -Hu)"]
log_driver = "k8s-file"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "crun"
[network]
network_backend = "netavark"
network_config_dir = "$WORK/networks"
END
  export CONTAINERS_CONF=$WORK/containers.conf DOCKER_HOST=unix:///run/podman.sock \
    DOCKER_BUILDKIT=0 DOCKER_CONFIG=$WORK/docker
  mkdir -p docker/cli-plugins && ln -s "$(command -v docker-compose)" docker/cli-plugins
  podman system service --time 0 $DOCKER_HOST &>podman.log &
  await docker version
  docker load -i "$IMAGE_FILE"
  # Podman has named it localhost/synod.
  podman tag "localhost/synod:$VERSION" "docker.io/library/synod:$VERSION"
  mkdir release/deploy/image/app && cp release/examples/synod-examples.jar release/deploy/image/app
  docker build --build-arg "SYNOD_IMAGE=synod:$VERSION" -t ledger:1 release/deploy/image
  cd release/deploy/compose
}

relax_timeouts() {
  for n in 1 2 3; do printf '%s\n' "${SETTINGS[@]:1}" >>secrets/cluster/node-$n/node.properties; done
}

install_cluster() {
  follow containers 'run --rm init' 'docker compose up' 'relax_timeouts; docker compose up'
  operator cert issue client operator --dir /secrets/cluster
}

operator() { docker compose run --rm -T operator "$@"; }
archive() { operator archive "$1" /archive/current; }
inspect() { docker inspect -f "{{$2}}" "synod-node$1-1"; }

# Docker would not restart the container after "docker kill".
kill_node() {
  kill -KILL "$(inspect "$1" .State.Pid)"
  await prints '^1$' inspect "$1" .RestartCount
}

lose_disk() { follow containers 'docker volume rm'; }

upgrade() {
  follow containers 'export IMAGE'
  for n in 1 2 3; do prints ledger:1 inspect $n .Config.Image; done
}

restore() { follow containers 'down -v'; }

# The console asks the node that has served the page, and that node relays the requests.
read_console() {
  local files=secrets/cluster/operator
  local get=(curl -fsS --cacert $files/ca.crt -H "Authorization: Bearer $(<$files/read.token)")
  prints '<html' "${get[@]}" -L https://127.0.0.1:9001/
  for n in 1 2 3; do
    await prints "\"node.id\":\"$n\"" "${get[@]}" https://127.0.0.1:9001/relay/$n/v1/status
  done
  docker compose exec -T node2 synod status
}

# The container's memory has no room for a second heap.
run_one_node() {
  save_logs >"$WORK/compose.log" 2>&1
  docker compose down -v
  synod init "$WORK/one" --hosts 127.0.0.1 --data-dir /var/lib/synod --example "${SETTINGS[@]/#/--set=}"
  chown -R 10001 "$WORK/one/node-1"
  follow containers 'docker run' '-v /etc/synod:' "-m 1200m --memory-swap 1200m -v $WORK/one/node-1:" \
    -Xmx512m "'-Xms640m -Xmx640m -XX:+AlwaysPreTouch'"
  synod bootstrap --identity "$WORK/one/operator"
  docker exec synod synod status
  docker exec synod jcmd 1 VM.uptime
  prints '^0$' docker inspect -f '{{.RestartCount}}' synod
}

further_steps() {
  step "read all nodes through the console's API" read_console
  step "run one node with docker run, and synod beside it" run_one_node
}

save_logs() { for each in $(docker ps -a --format '{{.Names}}'); do echo "== $each" && docker logs "$each"; done; }

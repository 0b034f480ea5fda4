# A Kubernetes with one host: the control plane, a kubelet, containerd and CoreDNS, and an S3 server.
CLIENT=$WORK/release/cluster/client-operator
CHART=deploy/helm/synod
GATEWAY=10.88.0.1
ARCHIVE=s3://ledger-history/cluster-7
export KUBECONFIG=$WORK/kubeconfig

daemon() { "$@" &>"$WORK/$1.log" & }

# Shows another text in a file, only within these namespaces.
cover() { echo "$2" >"/run/${1##*/}" && mount --bind "/run/${1##*/}" "$1"; }

start_containerd() {
  ip link add cni0 address 02:00:00:00:00:01 up type bridge
  ip address add $GATEWAY/24 dev cni0
  mkdir cni pause
  echo '{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni0",
    "isDefaultGateway": true, "ipam": {"type": "host-local", "subnet": "10.88.0.0/24"}}]}' >cni/10.conflist
  cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "$WORK/cni" }
END
  daemon containerd --config containerd.toml
  # The static catatonit serves as the pause image, so no registry is needed.
  tar -cf pause/layer.tar -C "$(dirname "$(command -v catatonit)")" catatonit
  echo "{\"architecture\": \"$(dpkg --print-architecture)\", \"os\": \"linux\",
    \"config\": {\"Entrypoint\": [\"/catatonit\", \"-P\"]}, \"rootfs\": {\"type\": \"layers\",
    \"diff_ids\": [\"sha256:$(sha256sum <pause/layer.tar | cut -c 1-64)\"]}}" >pause/config.json
  echo '[{"Config": "config.json", "RepoTags": ["localhost/pause:1"], "Layers": ["layer.tar"]}]' >pause/manifest.json
  await ctr version
  tar -c -C pause manifest.json config.json layer.tar | ctr -n k8s.io images import -
  ctr -n k8s.io images import "$IMAGE_FILE"
  ctr -n k8s.io images tag "docker.io/library/synod:$VERSION" registry.example.com/ledger:{1,2}
}

start_api_server() {
  echo secret,admin,1,system:masters >tokens
  openssl genrsa -out accounts.key 2048
  kubectl config set-cluster test --server https://127.0.0.1:6443 --insecure-skip-tls-verify
  kubectl config set-credentials test --token secret
  kubectl config set-context test --cluster test --user test --namespace trading
  kubectl config use-context test
  daemon etcd --data-dir /run/etcd
  daemon kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=certificates \
    --advertise-address=$GATEWAY --token-auth-file=tokens --service-account-issuer=test \
    --service-account-{,signing-}key-file=accounts.key --service-cluster-ip-range=10.89.0.0/24 \
    --kubelet-preferred-address-types=InternalIP
}

start_kubelet() {
  local each options=(--kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0)
  daemon kube-scheduler "${options[@]}"
  daemon kube-controller-manager "${options[@]}" --flex-volume-plugin-dir=/run/plugins \
    --controllers=statefulset,deployment,replicaset,job,garbagecollector,serviceaccount \
    --controllers=endpoint,endpointslice,disruption,pvc-protection,persistentvolume-binder
  # The kubelet insists on these values, which would apply to the whole machine.
  for each in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    cover "/proc/sys/${each%=*}" "${each#*=}"
  done
  cat >kubelet.yaml <<END
---
{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, cgroupDriver: cgroupfs,
 authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}, authorization: {mode: AlwaysAllow},
 clusterDNS: [$GATEWAY], clusterDomain: cluster.local, resolvConf: "", protectKernelDefaults: true,
 oomScoreAdj: 0, maxOpenFiles: $(ulimit -Hn), makeIPTablesUtilChains: false, failSwapOn: false,
 imageGCHighThresholdPercent: 100, evictionHard: {memory.available: 100Mi}, volumePluginDir: /run/plugins}
END
  daemon kubelet --config=kubelet.yaml --kubeconfig="$KUBECONFIG" --node-ip=$GATEWAY
  # A usual installation also caches for 30 seconds.
  printf '%s\n' '.:53 {' "bind $GATEWAY" 'kubernetes cluster.local in-addr.arpa {' \
    "kubeconfig $KUBECONFIG test" 'ttl 30' '}' 'cache 30' '}' >Corefile
  daemon coredns
  cover /etc/resolv.conf "nameserver $GATEWAY"
  await kubectl wait --for=condition=Ready node/machine --timeout=5s
  # The controller that would remove this taint does not run.
  kubectl taint node machine node.kubernetes.io/not-ready-
  for each in {1..13}; do
    mkdir -p "/var/lib/volumes/$each"
    echo "---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: volume-$each}, spec: {capacity: {storage: 2Gi},
 accessModes: [ReadWriteOnce], local: {path: /var/lib/volumes/$each}, nodeAffinity: {required:
 {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: Exists}]}]}}}}"
  done | kubectl create -f -
}

set_up() {
  start_containerd
  start_api_server
  mkdir s3
  echo '{"identities": [{"name": "test", "actions": ["Admin"],
    "credentials": [{"accessKey": "key", "secretKey": "secret"}]}]}' >s3.json
  daemon weed server -s3 -dir=s3 -s3.config=s3.json -ip=$GATEWAY -master.telemetry=false \
    -master.volumeSizeLimitMB=64 -volume.minFreeSpace=0
  await kubectl get --raw /readyz
  start_kubelet
  await curl -fsS -X POST http://$GATEWAY:8888/buckets/ledger-history/
  cd release
  cp $CHART/values-demo.yaml values.yaml
  for each in "${SETTINGS[@]:1}"; do sed -i "/^settings:/a\\  ${each/=/: }" values.yaml; done
}

install_cluster() {
  follow kubernetes 'create namespace' 'synod init cluster' 'synod init cluster --clients operator' \
    'helm install synod' 'helm install -f values.yaml synod'
  follow kubernetes 'create secret generic s3' KEY_ID=... KEY_ID=key \
    KEY=... "KEY=secret --from-literal=AWS_ENDPOINT_URL=http://$GATEWAY:8333" \
    'kubectl exec deploy' 'await kubectl exec deploy'
}

operator() { kubectl exec synod-0 -c node -- synod "$@"; }
archive() { kubectl exec deploy/synod-archiver -- synod archive "$1" $ARCHIVE; }
container() { kubectl get pod "synod-$1" -o "jsonpath={.status.containerStatuses[0].$2}"; }

kill_node() {
  local id
  id=$(container $(($1 - 1)) containerID)
  ctr -n k8s.io tasks kill -s KILL "${id#*//}"
  await prints '^1$' container $(($1 - 1)) restartCount
}

lose_disk() { follow kubernetes 'delete pvc data-synod-2'; }

upgrade() {
  follow kubernetes 'set image.tag=2'
  for n in 0 1 2; do prints ledger:2 kubectl get pod synod-$n -o 'jsonpath={.spec.containers[0].image}'; done
}

restore() {
  save_logs >"$WORK/before-restore.log" 2>&1
  follow kubernetes restore.from= restore.secret=s3 restore.secret=s3,archiver.secret=s3
  ARCHIVE=${ARCHIVE%7}8
}

# The init container must not restore this pod, which would make it forget its votes.
lose_restored_disk() {
  lose_disk
  await prints 'run synod members replace 3' kubectl logs synod-2 -c node
  operator members replace 3 --timeout 4m
}

# No install may create a cluster by default, because it cannot tell that the volumes were lost.
restore_backup() {
  operator backup - >backup.zip
  helm uninstall synod
  kubectl delete pvc -l app.kubernetes.io/instance=synod
  helm install synod $CHART -f values.yaml --set clusterId=9
  prints 'No resources found' kubectl get jobs
  for n in 0 1 2; do await prints bootstrap kubectl logs synod-$n; done
  follow kubernetes 'restore --from -'
  follow backup 'cluster/*/*.properties' id=8 id=9
  trading :
}

evict() {
  echo "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}}" |
    kubectl create --raw "/api/v1/namespaces/trading/pods/$1/eviction" -f -
}

evict_two() {
  await evict synod-1
  prints 'disruption budget' evict synod-2
  await kubectl wait --for=condition=Ready pod/synod-1
}

scale() {
  follow kubernetes replicas=5
  operator members add synod-{3,4}.synod.trading.svc.cluster.local:9000
  operator members promote 4 5 --timeout 4m
  await prints '5 of 5 members' operator status
  for id in 4 5; do operator members remove $id; done
  await prints 'stays idle' kubectl logs synod-4
  prints '^0$' container 4 restartCount
  helm upgrade synod $CHART --reuse-values --set replicas=3 --wait
}

# Checks the values that the other steps do not use.
check_chart() {
  local each values=(--set secret=a --set-json 'settings={"feed.max.bytes":2000000000,"driver.tuning":false}'
    --set archiver.to=/archive/a,archiver.claim=b,restore.from=/archive/a,restore.claim=c)
  helm lint --strict $CHART
  # Tools such as Argo CD apply this output again and again.
  helm template other $CHART "${values[@]}" >rendered.yaml
  prints '^0$' grep -c 'kind: Job' rendered.yaml
  helm template other $CHART "${values[@]}" --set bootstrap=true >rendered.yaml
  for each in 'TUNING: "false"' 'BYTES: "2000000000"' 'kind: NetworkPolicy' 'kind: Job'; do grep "$each" rendered.yaml; done
  kubectl apply --dry-run=server --warnings-as-errors -f rendered.yaml
  for each in --set --set-json; do prints ':20270101"' helm template x $CHART $each image.tag=20270101; done
  for each in settings.bootstrap=true 'settings.node\.id=1' replica=5 replicas=0 archiver.to=/archive/a; do
    prints "meet the specifications of the schema" helm template x $CHART --set "$each"
  done
  prints 'data-synod-2 is left from an earlier cluster' \
    helm install synod $CHART --dry-run=server --take-ownership --set replicas=2,bootstrap=true
}

further_steps() {
  step "check the chart's other values" check_chart
  step "replace a node of the restored cluster" trading lose_restored_disk
  step "restore a backup" restore_backup
  step "evict only one pod at a time" trading evict_two
  step "grow to five nodes, and shrink again" trading scale
}

save_logs() {
  kubectl get pods,pvc,events
  kubectl logs -l app.kubernetes.io/instance=synod --all-containers --prefix --tail=-1 --ignore-errors || :
}

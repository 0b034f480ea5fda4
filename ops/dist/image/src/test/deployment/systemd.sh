# Three hosts at 10.0.0.N, with systemd as process 1. They borrow this machine's /usr.
CLIENT=$WORK/cluster/client-operator
ARCHIVE=/var/lib/synod-archive/cluster-7

# Runs commands as root on a host, in the working directory that all hosts share.
on() {
  nsenter -t "$(head -n 1 "/sys/fs/cgroup/host$1/payload/init.scope/cgroup.procs")" -a \
    env -i PATH=/usr/local/bin:/usr/bin:/usr/sbin LANG=C.UTF-8 \
    bash -ec "cd /share; sudo() { \"\$@\"; }; ${*:2}"
}

follow_on() {
  local block
  block=$(page "${@:2}")
  echo "host$1: $block"
  on "$1" "$block"
}

boot() {
  local host=host$1 root=/var/lib/host$1 each
  mkdir -p "$root"/{usr,etc/systemd/system,var/log/journal,opt/ledger,home,local/bin} "/sys/fs/cgroup/$host"
  for each in bin sbin lib lib64; do ln -s usr/$each "$root/$each"; done
  cp -a /etc/{alternatives,java*,os-release,nsswitch.conf,ld.so.cache,pam.d,login.defs} "$root/etc"
  cp release/examples/synod-examples.jar "$root/opt/ledger/ledger.jar"
  systemd-sysusers --root "$root" --inline 'u root 0 - / /bin/bash' 'g systemd-journal -'
  systemd-id128 new >"$root/etc/machine-id"
  printf '127.0.0.1 localhost\n10.0.0.%s %s\n' "$1" "$host" >"$root/etc/hosts"
  for each in systemd-logind dbus console-getty; do ln -s /dev/null "$root/etc/systemd/system/$each.service"; done
  mount --bind --make-private -o ro /usr "$root/usr"

  ip netns add "$host"
  ip link add "$host" type veth peer name eth0 netns "$host"
  ip link set "$host" master hosts up
  ip -n "$host" address add "10.0.0.$1/24" dev eth0
  for each in eth0 lo; do ip -n "$host" link set $each up; done
  (
    echo $BASHPID >"/sys/fs/cgroup/$host/cgroup.procs"
    SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 exec systemd-nspawn -q -b -D "$root" -M "$host" --register=no \
      --keep-unit --console=passive --link-journal=no --resolv-conf=off --timezone=off \
      --network-namespace-path="/run/netns/$host" --bind="$root/local:/usr/local" \
      --bind="$WORK/share:/share" --bind="$WORK/archive:/var/lib/synod-archive" -- --unit=multi-user.target
  ) &>"$host.log" &
  await prints 'running|degraded' on "$1" systemctl is-system-running
}

set_up() {
  mkdir share archive
  cp "$ARCHIVE_FILE" share
  ip link add hosts up type bridge
  ip address add 10.0.0.254/24 dev hosts
  for n in 1 2 3; do boot $n; done
}

install_cluster() {
  follow install '--hosts 10.0.0.1' gateway,risk "operator --example ${SETTINGS[*]/#/--set }"
  cp -r cluster/{node-*,archiver,operator} share
  for n in 1 2 3; do
    follow_on $n install 'mkdir /opt/synod'
    follow_on $n install systemd-sysusers node-1 node-$n
  done
  follow install 'synod bootstrap'
  follow_on 1 backup 'cp -r archiver'
}

operator() { synod "$@"; }
archive() { on 1 synod archive "$1" $ARCHIVE; }
property() { on "$1" systemctl show --value -p "$2" synod; }

kill_node() {
  on "$1" systemctl kill -s KILL synod
  await prints '^1$' property "$1" NRestarts
}

lose_disk() {
  follow_on 3 replace-a-node 'systemctl stop synod
mkdir'
  on 3 rm -r /var/lib/synod/.old
}

upgrade() {
  local before
  for n in 1 2 3; do
    before=$(property $n MainPID)
    on $n 'mv /opt/synod /opt/synod.old; rm /usr/local/bin/synod'
    follow_on $n install 'mkdir /opt/synod'
    follow_on $n upgrade ok-to-stop 'synod members ok' 'export SYNOD_IDENTITY=operator; synod members ok'
    [ "$(property $n MainPID)" != "$before" ]
  done
}

restore() {
  on 1 systemctl stop synod-archiver
  for n in 1 2 3; do on $n systemctl stop synod; done
  for n in 1 2 3; do follow_on $n backup 'synod restore' s3://ledger-history/cluster-7 $ARCHIVE; done
  follow backup 'cluster/*/*.properties'
  ARCHIVE=${ARCHIVE%7}8
  on 1 "sed -i 's/^cluster.id=.*/cluster.id=8/' /etc/synod-archiver/cluster.properties
    echo ARCHIVE=$ARCHIVE >/etc/synod-archiver/archiver.env
    systemctl start synod-archiver"
}

use_tools() {
  on 2 synod status
  prints '"synod-' on 2 jcmd "$(property 2 MainPID)" Thread.print
  prints 'synod' on 1 'jcmd $(systemctl show --value -p MainPID synod-archiver) VM.command_line'
}

# systemd only warns of an unknown key, and does not mind a weak sandbox.
check_units() {
  for unit in /etc/systemd/system/synod{,-archiver}.service; do
    on 1 systemd-analyze verify --recursive-errors=no $unit
    on 1 systemd-analyze security --offline=true --threshold=20 $unit >/dev/null
  done
}

further_steps() {
  step "run synod and jcmd on a node's host" use_tools
  step "analyse the units" check_units
}

save_logs() { for n in 1 2 3; do on $n journalctl -u synod -u synod-archiver; done; }

# needs: openssl
# replace: 10.0.0. => 127.0.0.
# replace: sudo /usr/lib/fairlead/bin/ => sudo ../bin/
# replace: '1i initial-backup-file: /var/lib/fairlead/restore.db' => "1i initial-backup-file: $host/restore.db"
# replace: /var/lib/fairlead => $host
# replace: /etc/fairlead/member => $host
# replace: fairlead.yaml => local.yaml
# replace: install -o fairlead => install
# replace: user passwd root => user passwd root --interactive=false <<< changed
# replace: --revision 1200 => --revision 2
# replace: REVISION => 2
# replace: ID1,ID2 => $(cat lost)
# reject: timed out:
unset ETCDCTL_ENDPOINTS
export KVCTL_COMMAND_TIMEOUT=60s KVCTL_DIAL_TIMEOUT=60s

# on N: selects the host of the following sudo commands.
on() { n=$1 host=$PWD/fairlead-cluster/hosts/127.0.0.$1; }
sudo() { if [ "$1" = systemctl ]; then "$2"; else env -u KVCTL_USER -u KVCTL_TOKEN "$@"; fi; }
start() {
  kv-server --config-file "$host/local.yaml" &
  process[n]=$!
}
stop() { kill "${process[n]}" && wait "${process[n]}"; }
restart() { stop; start; }
ready() { await curl -fsS -m 5 --cacert "$KVCTL_CACERT" "${@:2}" "https://127.0.0.$1:2381/readyz"; }
start_all() {
  for i in 1 2 3; do on $i && start; done
  for i in 1 2 3; do ready $i; done
}

kvctl cluster init 127.0.0.1 127.0.0.2 127.0.0.3 --client-port 2379 --peer-port 2380 --metrics-port 2381 > /dev/null
# shellcheck source=/dev/null
. fairlead-cluster/kvctl.env
# Elections on a busy machine would fail the page's commands, which run only once.
for i in 1 2 3; do on $i && echo 'election-timeout: 3000' >> "$host/local.yaml"; done
start_all
kvctl put /shop/color blue
echo 'pool: 10' > orders.yml
kvctl config put orders.yml -n prod
kvctl --endpoints https://127.0.0.1:2379 snapshot save backup.db
kvctl put /shop/color red
kvctl put /shop/size 4
kvctl namespace delete prod --yes
# run: kvctl compaction
# expect: +pool: 10
# expect: replace   /shop/color\n- red\n+ blue\nkeep      /shop/size: not in the backup
# expect: Changed 1 document in namespace prod.
# expect: compacted revision

on 1
# run: openssl req
ready 1 --cert "$host/root.crt" --key "$host/root.key"
# run: sudo rm $dir
# expect: Password updated
ready 1
export KVCTL_USER=root:changed

on 3
# run: systemctl start
ready 3
# run: endpoint health
# expect: is healthy:
raftlog verify "$host/data"
# expect: raft/1/log: ok

kvctl member list | grep -v //127.0.0.1: | cut -d, -f1 | paste -sd, > lost
crash 3 2 1
on 1
# run: --lost ID1,ID2 --yes
# expect: are not accounted for:
# expect: Nothing was changed.
# expect: The new cluster ID is
ready 1
# run: member add
# expect: added to cluster
on 2
rm -r "$host/data"
start
ready 2

# run: kv-backup verify
# expect: backup.db: ok, revisions 1 to
for i in 1 2 3; do
  on $i
# run: sudo install
done
start_all
for i in 1 2 3; do
  on $i
# run: sudo rm
done
# shellcheck source=/dev/null
. fairlead-cluster/kvctl.env
kvctl get /shop/color
# expect: /shop/color\nblue\n

crash 1 2 3
# run: snapshot restore
# expect: created restored/127.0.0.1

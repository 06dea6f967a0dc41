# needs: etcd etcdctl
old_etcd() {
  etcd --data-dir old.etcd --listen-client-urls http://127.0.0.1:32379 --advertise-client-urls http://127.0.0.1:32379 \
    --listen-peer-urls http://127.0.0.1:32380 --initial-advertise-peer-urls http://127.0.0.1:32380 \
    --initial-cluster default=http://127.0.0.1:32380 2> old.log &
  old=$!
  ETCDCTL_ENDPOINTS=127.0.0.1:32379 await etcdctl put moved "$1"
}
has_value() { etcdctl get moved | grep "$1"; }

single_member --enable-v2
# run: /v2/keys
# expect: "value":"MTI3LjAuMC4xOjgwODE="
# expect: "created":true
# expect: compareAndSwap
# expect: /services/orders/a\n10.0.0.2:8080
# reject: errorCode
await grep 'keepalived with TTL(10)' ../output

old_etcd first
kill "$old"
wait "$old"
# replace: n1=https://10.0.0.1:2380,n2=https://10.0.0.2:2380,n3=https://10.0.0.3:2380 => n2=http://127.0.0.2:2380
# replace: hashkv old.etcd => hashkv old.etcd | tee old.hash
# run: --all restored
mv restored/n2 n2
member 2 --initial-cluster n2=http://127.0.0.2:2380
await_ready 2
ETCDCTL_ENDPOINTS=127.0.0.2:2379 has_value first
hash=$(cut -d, -f1 old.hash)
ETCDCTL_ENDPOINTS=127.0.0.2:2379 kvctl endpoint hashkv | grep ", ${hash:?}," && echo 'same hash'
# expect: first\n
# expect: same hash

old_etcd second
# run: make-mirror
await has_value second
ETCDCTL_ENDPOINTS=127.0.0.1:32379 etcdctl put moved third
await has_value third
# expect: Snapshot saved at fairlead.db
# expect: added member

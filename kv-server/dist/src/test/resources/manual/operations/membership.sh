# replace: 10.0.0. => 127.0.0.
# replace: /var/lib/fairlead/ => ./
# replace: member replace => member replace --yes
# reject: Error:
three_members
await kvctl put greeting hello
# run: member add
# expect: ETCD_NAME="n4"
{ :
# run: kv-server
} &
await_ready 4
KVCTL_ENDPOINTS=127.0.0.4:2379 kvctl get greeting
# expect: greeting\nhello\n
# run: member remove
# expect: removed from cluster

crash 3
await_ready 1 2
# run: member replace
# expect: n5
member 5 --initial-cluster n1=http://127.0.0.1:2380,n2=http://127.0.0.2:2380,n5=http://127.0.0.5:2380
await_ready 5
KVCTL_ENDPOINTS=127.0.0.5:2379 kvctl get greeting
# expect: greeting\nhello\n

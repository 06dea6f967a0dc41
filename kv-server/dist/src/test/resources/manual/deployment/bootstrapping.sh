# replace: 10.0.0. => 127.0.0.
# replace: /var/lib/fairlead/ => ./
# reject: Error:
unset ETCDCTL_ENDPOINTS
for number in 2 3; do
  member $number --initial-cluster n1=http://127.0.0.1:2380,n2=http://127.0.0.2:2380,n3=http://127.0.0.3:2380
done
{ :
# run: kv-server
} &
await_ready 1 2 3
# expect: IS LEADER

# needs: etcdctl
# replace: 10.0.0. => 127.0.0.
# replace: /var/lib/fairlead/data => n1
# replace: --revision 1200 => --revision 2
# replace: ID1,ID2 => $(cat lost)
single_member --backup-dir backups --backup-interval 15m --backup-keep 100
etcdctl put greeting hello
await compgen -G 'backups/*.db'
kv-backup verify backups/*.db
# expect: .db: ok, revisions 1 to
kvctl snapshot status backups/*.db -w fields
# expect: "HistoryID" :
etcdctl put greeting mistake
# run: snapshot restore
# expect: backup.db: ok, revisions 1 to 3
# expect: restored/n3
crash 1
mv n1 old
mv restored/* .
three_members
etcdctl get greeting
# expect: greeting\nhello\n

# run: raftlog verify
# expect: raft/1/log: ok
etcdctl member list | grep -v //127.0.0.1: | cut -d, -f1 | paste -sd, > lost
crash 3 2 1
# run: force-new-cluster
# expect: Nothing was changed.
# expect: The new cluster ID is
member 1 --initial-cluster n1=http://127.0.0.1:2380,n2=http://127.0.0.2:2380,n3=http://127.0.0.3:2380
await_ready 1
etcdctl get greeting
# expect: greeting\nhello\n

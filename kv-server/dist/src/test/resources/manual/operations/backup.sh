# needs: etcdctl
single_member --backup-dir backups --backup-interval 15m --backup-keep 100
etcdctl put greeting hello
await compgen -G 'backups/*.db'
kv-backup verify backups/*.db
# expect: .db: ok, revisions 1 to
kvctl snapshot status backups/*.db -w fields
# expect: "HistoryID" :
# expect: backup.db: ok, revisions 1 to 2
